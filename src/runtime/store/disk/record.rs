//! Journal records, each with a checksum. A start or a save writes one, or several if its entry is long.
//!
//! | bytes | contents |
//! | --- | --- |
//! | 1 | the kind |
//! | 8 | the incarnation that wrote it |
//! | … | the body |
//! | 4 | a checksum of the record's sequence number and all preceding bytes |

use crc32fast::Hasher;

const BEFORE_BODY: usize = 9;
const CHECKSUM: usize = 4;

/// The kinds of records.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    /// The body is the whole value, or says that there is none. Earlier entries are not needed any more.
    Whole,
    /// The body is the change since the entry before.
    Change,
    /// The process has started; the value is as before.
    Start,
    /// The body continues in the next record, and the entry has the kind of its last record.
    Part,
    /// The body is the [delta](super::delta) to the encoded value of the entry before.
    Delta,
}

/// A record, whose body is borrowed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Record<'a> {
    pub kind: Kind,
    pub incarnation: u64,
    pub body: &'a [u8],
}

/// A record as it is written, with its number and its kind.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Sealed {
    pub number: u64,
    pub kind: Kind,
    pub bytes: Vec<u8>,
}

impl Sealed {
    pub fn new(number: u64, kind: Kind, incarnation: u64, body: &[u8]) -> Self {
        let mut bytes = Vec::with_capacity(BEFORE_BODY + body.len() + CHECKSUM);
        bytes.push(kind as u8);
        bytes.extend(incarnation.to_le_bytes());
        bytes.extend(body);
        seal(number, &mut bytes);
        Sealed { number, kind, bytes }
    }
}

fn seal(number: u64, bytes: &mut Vec<u8>) {
    let checksum = checksum(number, bytes);
    bytes.extend(checksum.to_le_bytes());
}

impl<'a> Record<'a> {
    /// Reads the record with this number; `None` if the bytes are not what was written. Allocates nothing.
    pub fn read(number: u64, bytes: &'a [u8]) -> Option<Self> {
        let (content, sum) = bytes.split_last_chunk::<CHECKSUM>()?;
        if checksum(number, content) != u32::from_le_bytes(*sum) {
            return None;
        }
        let (before, body) = content.split_first_chunk::<BEFORE_BODY>()?;
        let [kind, incarnation @ ..] = *before;
        let kind = *[Kind::Whole, Kind::Change, Kind::Start, Kind::Part, Kind::Delta].get(usize::from(kind))?;
        Some(Record { kind, incarnation: u64::from_le_bytes(incarnation), body })
    }
}

fn checksum(number: u64, content: &[u8]) -> u32 {
    let mut hasher = Hasher::new();
    hasher.update(&number.to_le_bytes());
    hasher.update(content);
    hasher.finalize()
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn arbitrary_bytes_are_not_a_record(number: u64, bytes in proptest::collection::vec(any::<u8>(), 0..200)) {
            prop_assert_eq!(Record::read(number, &bytes), None);
        }

        #[test]
        fn bytes_with_the_right_checksum_are_read_without_a_panic(
            number: u64,
            mut bytes in proptest::collection::vec(prop_oneof![0..6u8, any::<u8>()], 0..50),
        ) {
            let content = bytes.clone();
            seal(number, &mut bytes);
            let known = content.len() >= BEFORE_BODY && content[0] <= Kind::Delta as u8;
            let read = Record::read(number, &bytes);
            prop_assert_eq!(read.map(|record| record.body), known.then(|| &content[BEFORE_BODY..]));
        }

        #[test]
        fn a_record_round_trips_and_any_change_is_detected(
            number: u64, other: u64, incarnation: u64, at: usize, by in 1..=255u8,
            kind in prop_oneof![Just(Kind::Whole), Just(Kind::Change), Just(Kind::Start), Just(Kind::Part)],
            body in proptest::collection::vec(any::<u8>(), 0..50),
        ) {
            let record = Record { kind, incarnation, body: &body };
            let mut bytes = Sealed::new(number, kind, incarnation, &body).bytes;
            prop_assert_eq!(Record::read(number, &bytes), Some(record));
            prop_assert_eq!(Record::read(other, &bytes).is_some(), other == number);
            let at = at % bytes.len();
            bytes[at] ^= by;
            prop_assert_eq!(Record::read(number, &bytes), None);
        }
    }
}
