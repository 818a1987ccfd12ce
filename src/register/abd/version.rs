//! Versions of a register's value, and the timestamps that order them.

use crate::rename::Rename;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::fmt;

/// The logical time of a write. Timestamps are totally ordered, first by number, then by writer, so that no two writers
/// ever use the same one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Timestamp {
    /// The sequence number of the write, starting at 1.
    pub number: u64,
    /// The process that issued the write.
    pub writer: Id,
}

impl Timestamp {
    /// Returns the smallest timestamp of `writer` whose number is greater than that of `latest`.
    ///
    /// # Panics
    ///
    /// Panics if the number overflows, which takes more than 2⁶⁴-1 writes.
    pub fn after(latest: Option<Timestamp>, writer: Id) -> Timestamp {
        let number = latest.map_or(0, |timestamp| timestamp.number);
        let number = number.checked_add(1).expect("2^64 writes are beyond any run");
        Timestamp { number, writer }
    }
}

impl fmt::Debug for Timestamp {
    /// Prints only the number and the writer, to keep states readable.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if f.sign_minus() {
            return f.debug_struct("Timestamp").field("number", &self.number).field("writer", &self.writer).finish();
        }
        write!(f, "{}.{:?}", self.number, self.writer)
    }
}

/// A value, and the logical time at which it was written.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Version<V> {
    /// The timestamp of the write.
    pub timestamp: Timestamp,
    /// The value.
    pub value: V,
}

/// Returns the timestamp of `version`, or `None` if there is no version. `None` orders before every timestamp.
pub fn timestamp<V>(version: &Option<Version<V>>) -> Option<Timestamp> {
    version.as_ref().map(|version| version.timestamp)
}
