//! Journal entries and their weights, which determine when changes are compacted into a whole value.

use super::Fault;
use super::record::{Kind, Sealed};
use crate::encoding::cause;
use crate::runtime::env::Tunable;
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::fmt::Display;

/// The longest body of a record that is written for the database, in bytes. That gives each large record its own
/// allocation, whose size is a power of two and which is held in memory at once. This length just fills 256 KiB.
pub(super) const LONGEST: usize = (1 << 18) - 64;

/// The length at which an entry is split. A reader accepts parts of any length.
const PART: Tunable<usize> = Tunable::new("store record", LONGEST, 512..=32 << 10);

/// The tag of self-described CBOR. It begins a whole value in that encoding, which applies to the changes after it.
/// In postcard, a whole value begins with 0 or 1.
pub(super) const CBOR: [u8; 3] = [0xd9, 0xd9, 0xf7];

/// The weight of an entry without its body.
pub(super) const ENTRY: usize = 64;

/// Changes below this weight are never compacted, however small the value.
const LIGHT: Tunable<usize> = Tunable::new("store uncompacted weight", 1 << 16, 256..=16 << 10);

/// Changes below this weight to a value in pieces are never compacted: it usually gets new pieces first.
const HEAVY: Tunable<usize> = Tunable::new("store uncompacted weight after pieces", 64 << 20, 4 << 10..=1 << 20);

/// The position and the weight of the journal, which are known without reading it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Extent {
    /// The number of the first record.
    pub first: u64,
    /// The number of the last record, which is also the number of records ever written; 0 in a new store.
    pub last: u64,
    /// The incarnation that wrote the last record.
    pub incarnation: u64,
    /// The number of the last entry that a value in pieces replaces; 0 if there is no such value.
    pub settled: u64,
    /// The weight of the first entry, or of the value in pieces, and that of the entries after it.
    pub weights: (usize, usize),
}

impl Extent {
    /// Returns whether the next save has to write a whole value.
    pub fn is_long(&self) -> bool {
        self.weights.1 > self.weights.0.max(if self.settled > 0 { HEAVY.get() } else { LIGHT.get() })
    }

    /// Returns whether there are replaced entries.
    pub fn has_settled(&self) -> bool {
        self.first <= self.settled
    }

    /// Returns the next entry.
    pub fn next(&self, kind: Kind, incarnation: u64, body: impl Serialize) -> Result<Entry, Fault> {
        let body = encode(&body)?;
        Ok(Entry { first: self.last + 1, kind, incarnation, body, part: PART.get() })
    }

    /// Returns the extent after this entry.
    pub fn with(self, entry: &Entry) -> Self {
        self.grown((entry.first, entry.last()), entry.kind, entry.incarnation, entry.body.len())
    }

    pub fn grown(self, (first, last): (u64, u64), kind: Kind, incarnation: u64, length: usize) -> Self {
        let weight = ENTRY + length;
        match kind {
            Kind::Whole => Extent { first, last, incarnation, settled: 0, weights: (weight, 0) },
            _ => Extent { last, incarnation, weights: (self.weights.0, self.weights.1 + weight), ..self },
        }
    }
}

/// An entry that is to be written.
pub(super) struct Entry {
    /// The number of its first record.
    pub first: u64,
    kind: Kind,
    incarnation: u64,
    body: Vec<u8>,
    /// The length at which the body is split into records.
    part: usize,
}

impl Entry {
    /// Returns the serialised value or change.
    pub fn body(&self) -> &[u8] {
        &self.body
    }

    /// Returns the entry with another body.
    pub fn with_body(self, body: Vec<u8>) -> Self {
        Entry { body, ..self }
    }

    /// Returns the entry as a single record, if it has at most this many bytes.
    pub fn unsplit_up_to(self, bytes: usize) -> Self {
        if self.body.len() <= bytes { Entry { part: self.part.max(bytes), ..self } } else { self }
    }

    /// Returns the entry in records that suit the database.
    pub fn split(self) -> Self {
        Entry { part: PART.get(), ..self }
    }

    /// Returns whether the entry has a whole value.
    pub fn is_whole(&self) -> bool {
        self.kind == Kind::Whole
    }

    /// Returns whether the entry has a single record.
    pub fn is_short(&self) -> bool {
        self.parts() == 0
    }

    /// Returns the number of records before the last.
    fn parts(&self) -> usize {
        self.body.len().saturating_sub(1) / self.part
    }

    /// Returns the number of the last record.
    fn last(&self) -> u64 {
        self.first + self.parts() as u64
    }

    /// Returns the records of the entry.
    pub fn records(&self) -> impl Iterator<Item = Sealed> {
        let (parts, rest) = self.body.split_at(self.parts() * self.part);
        let bodies = parts.chunks(self.part).map(|part| (Kind::Part, part)).chain([(self.kind, rest)]);
        let numbered = (self.first..=self.last()).zip(bodies);
        numbered.map(|(number, (kind, body))| Sealed::new(number, kind, self.incarnation, body))
    }
}

/// Serialises a value.
pub(super) fn encode(value: &impl Serialize) -> Result<Vec<u8>, Fault> {
    postcard::to_vec(value).map_err(unwritable)
}

pub(super) fn unwritable(what: impl Display) -> Fault {
    Fault::Unwritable { what: what.to_string() }
}

pub(super) fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, Fault> {
    let mistyped = |what: String| Fault::Mistyped { what };
    match postcard::take_from_bytes(bytes) {
        Ok((value, [])) => Ok(value),
        Ok((_, left)) => Err(mistyped(format!("{} of {} bytes were left over", left.len(), bytes.len()))),
        Err(error) => Err(mistyped(cause(&error).into())),
    }
}
