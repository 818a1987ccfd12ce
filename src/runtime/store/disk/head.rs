//! The header page of the storage: its owner, format version, commit witnesses, failed-sync marker, and the starting
//! positions of incarnations.
//!
//! | bytes | contents |
//! | --- | --- |
//! | 0 .. 20 | the magic bytes, the format version, and a checksum of both; the same in every format |
//! | 20 .. 1024 | the [`Owner`], and a checksum of all preceding bytes, computed with the first format's version |
//! | 1024 .. 1044 | after a failed sync: 16 zeros, and a checksum |
//! | 1044 .. 2048 | the [starting positions](History) of the latest incarnations, and a checksum |
//! | 2048 .. 2060, 3072 .. 3084 | two witnesses |
//!
//! A **witness** contains the number of the last durable record. After each save and each commit, it overwrites the
//! older of the two witnesses. It becomes durable with the next commit, so nothing waits for it. This suffices to
//! distinguish corruption from a crash: an incomplete record is discarded as truncated by a crash, unless a witness
//! shows that it was durable. A torn witness is ignored.
//!
//! The second **format** allows values in [pieces](super::pieces), the third has a [log](super::log), and the fourth
//! aligns the log's records to 4 KiB. The fifth has [deltas](super::delta) and shortened changes. In the sixth, the log
//! is a ring. Only the sixth is written. Whatever an earlier one holds is valid in it, so such storage needs only the
//! new number, which it gets before its first write. A version of Synod rejects formats that it does not support.
//!
//! The marker of a **failed sync** is written like a witness, after the failure, and may reach the disk late or never.
//! It is read back from the operating system's page cache, and stays until the storage is [repaired](super::repair).
//! Any 16 bytes with their checksum count as the marker, since earlier versions wrote a boot ID there. Versions of
//! Synod that support neither this marker nor the starting positions write zeros there, or leave those bytes unchanged.

use super::{Fault, Owner};
use crate::encoding::cause;
#[cfg(doc)]
use crate::runtime::store::History;
use crate::runtime::store::Moment;
use redb::StorageBackend;
use std::io;

/// The number of bytes of the head.
pub(super) const LENGTH: u64 = 4096;

/// The number of the format that this version writes.
pub(super) const FORMAT: u32 = 6;

/// The number of the first format.
pub(super) const FIRST: u32 = 1;

/// The longest name of a cluster or of an algorithm, in bytes.
pub(super) const LONGEST_NAME: usize = 255;

const MAGIC: [u8; 12] = *b"synod store\n";
const FORMAT_AT: usize = MAGIC.len();
const FORMAT_CHECKSUM_AT: usize = FORMAT_AT + 4;
const OWNER_AT: usize = FORMAT_CHECKSUM_AT + 4;
const OWNER_CHECKSUM_AT: usize = 1020;
const UNSYNCED_AT: usize = 1024;
const UNSYNCED_LENGTH: usize = 20;
const BEGINNINGS_AT: usize = UNSYNCED_AT + UNSYNCED_LENGTH;
const BEGINNINGS_LENGTH: usize = WITNESSES_AT[0] - BEGINNINGS_AT;
const WITNESSES_AT: [usize; 2] = [2048, 3072];
const WITNESS_LENGTH: usize = 12;

/// The content of the head.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Head {
    pub format: u32,
    pub owner: Owner,
    /// The number of the last commit that is known to have been durable.
    pub witnessed: u64,
    /// Whether a sync has failed since the last repair.
    pub unsynced: bool,
    /// The starting positions of the latest incarnations.
    pub beginnings: Vec<Moment>,
}

/// Returns the head of a new store.
pub(super) fn encode(owner: &Owner) -> Result<Vec<u8>, Fault> {
    if owner.cluster.len().max(owner.algorithm.len()) > LONGEST_NAME {
        return Err(Fault::NameTooLong { limit: LONGEST_NAME });
    }
    let mut page = vec![0; LENGTH as usize];
    page[..OWNER_AT].copy_from_slice(&mark(FIRST));
    postcard::to_slice(owner, &mut page[OWNER_AT..OWNER_CHECKSUM_AT])
        .map_err(|_| Fault::Unwritable { what: "the owner field does not fit into the header".into() })?;
    seal(&mut page, OWNER_CHECKSUM_AT);
    page[..OWNER_AT].copy_from_slice(&mark(FORMAT));
    Ok(page)
}

/// Parses a head.
pub(super) fn decode(page: &[u8]) -> Result<Head, Fault> {
    let Some(page) = page.get(..LENGTH as usize) else {
        return Err(Fault::torn("the header is truncated"));
    };
    if !page.starts_with(&MAGIC) {
        return Err(Fault::torn("the file is not Synod storage"));
    }
    if !sealed(page, FORMAT_CHECKSUM_AT) {
        return Err(Fault::torn("checksum mismatch in the format version"));
    }
    let format = u32::from_le_bytes(array(page, FORMAT_AT));
    if !(FIRST..=FORMAT).contains(&format) {
        return Err(Fault::Newer { found: format, known: FORMAT });
    }
    let mut as_made = page[..OWNER_CHECKSUM_AT + 4].to_vec();
    as_made[..OWNER_AT].copy_from_slice(&mark(FIRST));
    if !sealed(&as_made, OWNER_CHECKSUM_AT) {
        return Err(Fault::torn("checksum mismatch in the owner field"));
    }
    let owner = postcard::from_bytes(&page[OWNER_AT..OWNER_CHECKSUM_AT])
        .map_err(|error| Fault::torn(format!("cannot decode the owner field: {}", cause(&error))))?;
    let witnessed = WITNESSES_AT.into_iter().filter_map(|place| witness(&page[place..])).max();
    let unsynced = sealed(&page[UNSYNCED_AT..], 16);
    let beginnings = &page[BEGINNINGS_AT..WITNESSES_AT[0]];
    let beginnings = match sealed(beginnings, BEGINNINGS_LENGTH - 4) {
        true => postcard::take_from_bytes(beginnings).map(|(beginnings, _)| beginnings).unwrap_or_default(),
        false => Vec::new(),
    };
    Ok(Head { format, owner, witnessed: witnessed.unwrap_or(0), unsynced, beginnings })
}

/// Returns the prefix of every store, in any format: the magic bytes and the format version.
fn mark(format: u32) -> [u8; OWNER_AT] {
    let mut mark = [0; OWNER_AT];
    mark[..FORMAT_AT].copy_from_slice(&MAGIC);
    mark[FORMAT_AT..FORMAT_CHECKSUM_AT].copy_from_slice(&format.to_le_bytes());
    seal(&mut mark, FORMAT_CHECKSUM_AT);
    mark
}

/// Sets the format. The change is within one sector, so a loss of power leaves either the old format or the new one.
pub(super) fn note_format(medium: &dyn StorageBackend, format: u32) -> io::Result<()> {
    Ok(medium.write(0, &mark(format))?)
}

/// Writes a witness of the commit with this number.
pub(super) fn testify(medium: &dyn StorageBackend, commit: u64) -> io::Result<()> {
    let witness_at = |place: usize| -> io::Result<_> {
        let mut bytes = [0; WITNESS_LENGTH];
        medium.read(place as u64, &mut bytes)?;
        Ok((witness(&bytes), place))
    };
    let (_, earlier) = witness_at(WITNESSES_AT[0])?.min(witness_at(WITNESSES_AT[1])?);
    let mut bytes = [0; WITNESS_LENGTH];
    bytes[..8].copy_from_slice(&commit.to_le_bytes());
    seal(&mut bytes, 8);
    Ok(medium.write(earlier as u64, &bytes)?)
}

/// Sets or clears the marker of a failed sync.
pub(super) fn note_unsynced(medium: &dyn StorageBackend, is_unsynced: bool) -> io::Result<()> {
    let mut bytes = [0; UNSYNCED_LENGTH];
    if is_unsynced {
        seal(&mut bytes, 16);
    }
    Ok(medium.write(UNSYNCED_AT as u64, &bytes)?)
}

/// Writes the starting positions of incarnations, which become durable with the next commit.
pub(super) fn note_beginnings(medium: &dyn StorageBackend, beginnings: &[Moment]) -> io::Result<()> {
    let mut bytes = [0; BEGINNINGS_LENGTH];
    postcard::to_slice(beginnings, &mut bytes[..BEGINNINGS_LENGTH - 4]).map_err(io::Error::other)?;
    seal(&mut bytes, BEGINNINGS_LENGTH - 4);
    Ok(medium.write(BEGINNINGS_AT as u64, &bytes)?)
}

fn witness(bytes: &[u8]) -> Option<u64> {
    sealed(bytes, 8).then(|| u64::from_le_bytes(array(bytes, 0)))
}

/// Appends the checksum of all bytes before `at`.
fn seal(bytes: &mut [u8], at: usize) {
    let checksum = crc32fast::hash(&bytes[..at]);
    bytes[at..at + 4].copy_from_slice(&checksum.to_le_bytes());
}

fn sealed(bytes: &[u8], at: usize) -> bool {
    u32::from_le_bytes(array(bytes, at)) == crc32fast::hash(&bytes[..at])
}

fn array<const N: usize>(bytes: &[u8], at: usize) -> [u8; N] {
    std::array::from_fn(|place| bytes[at + place])
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runtime::store::history::REMEMBERED;
    use proptest::prelude::*;
    use redb::backends::InMemoryBackend;
    use stateright::actor::Id;

    fn owner() -> Owner {
        let longest = "x".repeat(LONGEST_NAME);
        Owner { cluster: longest.clone(), node: Id::from(usize::MAX), algorithm: longest }
    }

    fn with(page: &[u8], changed: impl Fn(&mut [u8])) -> Result<Head, Fault> {
        let mut page = page.to_vec();
        changed(&mut page);
        decode(&page)
    }

    #[test]
    fn a_header_round_trips_and_rejects_long_names() {
        let page = encode(&owner()).expect("the longest name fits");
        assert_eq!(
            decode(&page).expect("a head"),
            Head { format: FORMAT, owner: owner(), witnessed: 0, unsynced: false, beginnings: Vec::new() }
        );
        let longer = "x".repeat(LONGEST_NAME + 1);
        for owner in [Owner { cluster: longer.clone(), ..owner() }, Owner { algorithm: longer, ..owner() }] {
            assert!(matches!(encode(&owner), Err(Fault::NameTooLong { limit: LONGEST_NAME })));
        }
    }

    /// Every version of Synod must find these at the same offsets, to identify the format.
    #[test]
    fn the_magic_bytes_and_format_version_are_at_fixed_offsets() {
        let page = encode(&owner()).expect("the longest name fits");
        assert_eq!(page[..16], *b"synod store\n\x06\x00\x00\x00");
        assert_eq!(page[16..20], crc32fast::hash(&page[..16]).to_le_bytes());
    }

    #[test]
    fn a_later_format_is_distinguished_from_corruption() {
        let page = encode(&owner()).expect("the longest name fits");
        let newer = with(&page, |page| {
            page[FORMAT_AT] = 7;
            seal(page, FORMAT_CHECKSUM_AT);
            page[OWNER_AT..].fill(7); // Whatever a later version puts there.
        });
        assert!(matches!(newer, Err(Fault::Newer { found: 7, known: FORMAT })), "{newer:?}");
        assert!(matches!(with(&page, |page| page[FORMAT_AT] = 5), Err(Fault::Torn { .. })));
    }

    #[test]
    fn the_format_can_change_without_the_owners_checksum() {
        let medium = InMemoryBackend::new();
        medium.set_len(LENGTH).expect("there is memory");
        let mut page = encode(&owner()).expect("the longest name fits");
        medium.write(0, &page).expect("there is memory");
        note_format(&medium, FIRST).expect("there is memory");
        medium.read(0, &mut page).expect("it was written");
        let head = decode(&page).expect("a head");
        assert_eq!((head.format, head.owner), (FIRST, owner()));
    }

    #[test]
    fn the_latest_witness_counts_and_a_torn_one_is_ignored() {
        let medium = InMemoryBackend::new();
        medium.set_len(LENGTH).expect("there is memory");
        medium.write(0, &encode(&owner()).expect("the longest name fits")).expect("there is memory");
        for commit in [1, 2, 4, 6, 8] {
            testify(&medium, commit).expect("there is memory");
        }
        let mut page = vec![0; LENGTH as usize];
        medium.read(0, &mut page).expect("it was written");
        let witnessed = |changed: &dyn Fn(&mut [u8])| with(&page, changed).expect("a head").witnessed;
        assert_eq!(witnessed(&|_| ()), 8);
        assert_eq!(witnessed(&|page| page[WITNESSES_AT[0]] ^= 2), 6);
        assert_eq!(witnessed(&|page| page[WITNESSES_AT[1] + 11] ^= 1), 8);
        assert_eq!(witnessed(&|page| page[WITNESSES_AT[0]..].fill(255)), 0);
    }

    #[test]
    fn the_failed_sync_marker_is_set_and_cleared() {
        let medium = InMemoryBackend::new();
        medium.set_len(LENGTH).expect("there is memory");
        medium.write(0, &encode(&owner()).expect("the longest name fits")).expect("there is memory");
        for unsynced in [false, true, false] {
            note_unsynced(&medium, unsynced).expect("there is memory");
            testify(&medium, 7).expect("there is memory");
            let mut page = vec![0; LENGTH as usize];
            medium.read(0, &mut page).expect("it was written");
            let expected = Head { format: FORMAT, owner: owner(), witnessed: 7, unsynced, beginnings: Vec::new() };
            assert_eq!(decode(&page).expect("a head"), expected);
        }
    }

    #[test]
    fn the_boot_id_of_an_earlier_release_counts_as_the_marker() {
        let page = encode(&owner()).expect("the longest name fits");
        let head = with(&page, |page| {
            page[UNSYNCED_AT..][..16].fill(7);
            seal(&mut page[UNSYNCED_AT..], 16);
        });
        assert!(head.expect("a head").unsynced);
    }

    #[test]
    fn the_longest_history_fits_and_a_torn_one_is_ignored() {
        let medium = InMemoryBackend::new();
        medium.set_len(LENGTH).expect("there is memory");
        medium.write(0, &encode(&owner()).expect("the longest name fits")).expect("there is memory");
        let longest = vec![Moment { incarnation: u64::MAX, mark: u32::MAX, record: u64::MAX }; REMEMBERED];
        note_beginnings(&medium, &longest).expect("it fits");
        testify(&medium, 7).expect("there is memory");
        let mut page = vec![0; LENGTH as usize];
        medium.read(0, &mut page).expect("it was written");
        let head = decode(&page).expect("a head");
        assert_eq!((head.beginnings, head.witnessed, head.unsynced), (longest, 7, false));
        let torn = with(&page, |page| page[BEGINNINGS_AT + 500] ^= 1).expect("a head");
        assert_eq!((torn.beginnings, torn.witnessed), (Vec::new(), 7));
    }

    proptest! {
        #[test]
        fn arbitrary_bytes_are_not_a_valid_header(bytes in proptest::collection::vec(any::<u8>(), 0..5000)) {
            prop_assert!(decode(&bytes).is_err());
        }

        #[test]
        fn one_changed_byte_is_noticed_or_harmless(at in 0..LENGTH as usize, by in 1..=255u8) {
            let page = encode(&owner()).expect("the longest name fits");
            match with(&page, |page| page[at] ^= by) {
                Ok(head) => prop_assert_eq!(
                    head,
                    Head { format: FORMAT, owner: owner(), witnessed: 0, unsynced: false, beginnings: Vec::new() }
                ),
                Err(Fault::Torn { .. }) => prop_assert!(at < OWNER_CHECKSUM_AT + 4),
                Err(other) => prop_assert!(false, "{}", other),
            }
        }
    }
}
