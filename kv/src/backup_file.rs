//! The backup file format.
//!
//! | bytes | content |
//! | --- | --- |
//! | 13 | `synod backup\n` |
//! | 4 | the format version |
//! | … | sections: the [`Head`], the parts of the store, and in format 2 the replies |
//!
//! A section consists of the length of its content (4 bytes), the content encoded with postcard, and a checksum of both
//! (4 bytes). Integers are little-endian.

use serde::{Deserialize, Serialize, de::DeserializeOwned};
use synod::consensus::raft::StateMachine;
use synod::service::key_value::keyspace::{Beside, Keyspace, Portion};
use synod::service::key_value::{KeyValue, Part};

const MAGIC: &[u8] = b"synod backup\n";

/// The format of a backup without replies, which Synod 0.1.1 can restore.
const FORMAT: u32 = 1;

/// The format in which sections with the replies to idempotency keys follow. A section with `None` ends them.
const WITH_REPLIES: u32 = 2;

/// The header of a backup.
#[derive(Debug, Serialize, Deserialize)]
struct Head {
    /// The name of the cluster.
    cluster: String,
    /// How many parts follow.
    parts: u64,
}

/// The contents of a backup.
#[derive(Debug, PartialEq, Eq)]
pub struct Copy {
    /// The name of the source cluster.
    pub cluster: String,
    /// All keys.
    pub store: KeyValue,
    /// The parts of a snapshot that have the idempotency keys.
    pub replies: Vec<Beside>,
}

/// Encodes a backup file, one section at a time. Leases are valid only in their cluster, so their keys are omitted.
pub fn sections(cluster: &str, store: &Keyspace) -> impl Iterator<Item = Vec<u8>> + Send + use<> {
    let parts = store.lasting().snapshot();
    let replies = store.key_schedule().map(|_| store.parts().filter_map(with_replies).map(Some).chain([None]));
    let format = if replies.is_some() { WITH_REPLIES } else { FORMAT };
    let head = Head { cluster: cluster.to_owned(), parts: parts.len() as u64 };
    let beginning = [MAGIC, &format.to_le_bytes(), &section(&head)].concat();
    let replies = replies.into_iter().flatten().map(|part| section(&part));
    std::iter::once(beginning).chain(parts.into_iter().map(|part| section(&part))).chain(replies)
}

fn with_replies(part: Portion) -> Option<Beside> {
    match part {
        Portion::Beside(part @ (Beside::Forgotten(_) | Beside::Retention(..) | Beside::Retained(_))) => Some(part),
        _ => None,
    }
}

/// Decodes and verifies a whole backup file.
pub fn read(file: &[u8]) -> Result<Copy, String> {
    let rest = file.strip_prefix(MAGIC).ok_or("not a Synod backup file")?;
    let (format, mut rest) = rest.split_first_chunk().ok_or(CUT)?;
    let format = u32::from_le_bytes(*format);
    if ![FORMAT, WITH_REPLIES].contains(&format) {
        return Err(format!("the backup format is {format}, but this version supports at most {WITH_REPLIES}"));
    }
    let Head { cluster, parts } = next(&mut rest)?;
    let mut read: Vec<Part> = Vec::new();
    for _ in 0..parts {
        read.push(next(&mut rest)?);
    }
    let mut replies = Vec::new();
    while format == WITH_REPLIES
        && let Some(part) = next(&mut rest)?
    {
        replies.push(part);
    }
    if !rest.is_empty() {
        return Err("unexpected data after the end of the backup".to_string());
    }
    let mut store = KeyValue::default();
    store.restore(read.iter());
    Ok(Copy { cluster, store, replies })
}

const CUT: &str = "the backup is truncated";

fn section(content: &impl Serialize) -> Vec<u8> {
    let content = postcard::serialize_with_flavor(content, vec![0; 4]).expect("it is written as it is in the store");
    sealed(content)
}

/// Writes the length into the first four bytes, and appends the checksum of the section.
fn sealed(mut section: Vec<u8>) -> Vec<u8> {
    let length = u32::try_from(section.len() - 4).expect("a part is about as long as the longest value");
    section[..4].copy_from_slice(&length.to_le_bytes());
    let checksum = crc32fast::hash(&section);
    section.extend(checksum.to_le_bytes());
    section
}

/// Takes the next section.
fn next<T: DeserializeOwned>(rest: &mut &[u8]) -> Result<T, String> {
    let (length, _) = rest.split_first_chunk().ok_or(CUT)?;
    let end = 4 + u32::from_le_bytes(*length) as usize;
    let (section, after) = rest.split_at_checked(end).ok_or(CUT)?;
    let (checksum, after) = after.split_first_chunk().ok_or(CUT)?;
    if crc32fast::hash(section) != u32::from_le_bytes(*checksum) {
        return Err("the backup is damaged: checksum mismatch".to_string());
    }
    *rest = after;
    postcard::from_bytes(&section[4..])
        .map_err(|error| format!("cannot decode the backup: {}", synod::encoding::cause(&error)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use synod::service::key_value::{Bytes, Command, Condition};

    fn store(keys: usize) -> Keyspace {
        let mut store = Keyspace::default();
        for key in 0..keys {
            let (key, value) = (key.to_string().into(), Bytes::from(vec![key as u8; 700_000]));
            store.apply(&Command::Put { key, value, condition: Condition::Always }.into());
        }
        store
    }

    #[test]
    fn a_backup_round_trips() {
        for keys in [0, 1, 5] {
            let file: Vec<u8> = sections("shop", &store(keys)).flatten().collect();
            assert_eq!(
                read(&file),
                Ok(Copy { cluster: "shop".to_string(), store: store(keys).lasting(), replies: vec![] })
            );
        }
    }

    /// Written by a version without transactions.
    #[test]
    fn a_backup_of_an_earlier_version_is_read() {
        let file = b"synod backup\n\x01\0\0\0\x07\0\0\0\x05synod\x01\x01\xe4\x14\x87\"\0\0\0\x04\x02\
            \tbreakfast\x01\x04milk\x08\
            greeting\x03\x05helloq\xeeq\xc9";
        let Copy { cluster, store, .. } = read(file).expect("it is whole");
        let value = |key: &str| store.get(key).map(|held| (held.version, held.value.to_vec()));
        assert_eq!((cluster.as_str(), store.len(), store.version()), ("synod", 2, 4));
        assert_eq!(value("breakfast"), Some((1, b"milk".to_vec())));
        assert_eq!(value("greeting"), Some((3, b"hello".to_vec())));
    }

    #[test]
    fn a_corrupt_or_truncated_backup_is_rejected() {
        let file: Vec<u8> = sections("shop", &store(2)).flatten().collect();
        let refused = |file: &[u8], why: &str| assert!(read(file).is_err_and(|said| said.contains(why)), "{why}");
        for length in [0, 5, MAGIC.len() + 2, MAGIC.len() + 6, 700_000, file.len() - 1] {
            refused(&file[..length], if length < MAGIC.len() { "not a Synod backup" } else { "truncated" });
        }
        for at in (MAGIC.len() + 8..file.len()).step_by(100_003) {
            let mut file = file.clone();
            file[at] ^= 4;
            // A section whose corrupt length is too large looks truncated.
            let why = read(&file).expect_err("it is damaged");
            assert!(why.contains("damaged") || why == CUT, "{at}: {why}");
        }
        refused(&[&file[..], b"x"].concat(), "unexpected data");
        let mut later = file;
        later[MAGIC.len()] = 3;
        refused(&later, "format is 3");
    }
}
