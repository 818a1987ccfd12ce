//! The table of idempotency keys. It also holds the last output of each session.
//!
//! Which names it has depends only on the log. An output is an attachment that no decision depends on, because two
//! programs of a rolling upgrade may encode it differently, or not at all.

use crate::random::Random;
use crate::runtime::env::invariant;
use crate::runtime::replica::values::encoding::Blob;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The bytes of memory that a record is assumed to take besides its key and its output.
const OVERHEAD: u64 = 200;

/// The most records that one command removes, which bounds its work. All replicas must use the same number.
const REMOVALS: usize = 1024;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum Name {
    Key(Blob),
    Session(u64),
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Record {
    /// The index of the command that was applied.
    pub index: u64,
    /// The replicated time from which the record no longer counts.
    pub expires: u64,
    pub output: Option<Blob>,
}

#[derive(Default)]
pub(crate) struct Keys {
    records: BTreeMap<Name, Record>,
    by_expiry: BTreeSet<(u64, Name)>,
    bytes: u64,
    checksum: u64,
}

impl Keys {
    /// Returns the record with this name, unless it has expired at this time.
    pub fn get(&self, name: &Name, time: u64) -> Option<&Record> {
        self.records.get(name).filter(|record| time < record.expires)
    }

    /// Adds a record, in place of any other with its name.
    pub fn insert(&mut self, name: Name, record: Record) {
        self.remove(&name);
        self.bytes += weight(&name, &record);
        self.checksum = self.checksum.wrapping_add(checksum(&record));
        self.by_expiry.insert((record.expires, name.clone()));
        self.records.insert(name, record);
        invariant!(self.records.len() == self.by_expiry.len(), "each record must expire once");
    }

    /// Frees the oldest of the records that have expired at this time.
    pub fn remove_expired(&mut self, time: u64) {
        for _ in 0..REMOVALS {
            let Some((_, name)) = self.by_expiry.first().filter(|(expires, _)| *expires <= time) else { return };
            self.remove(&name.clone());
        }
    }

    pub fn iter(&self) -> impl Iterator<Item = (&Name, &Record)> {
        self.records.iter()
    }

    /// Returns the bytes that count towards the limit. They may differ between replicas.
    pub fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Returns a number that is equal on all replicas.
    pub fn checksum(&self) -> u64 {
        self.checksum
    }

    fn remove(&mut self, name: &Name) {
        let Some((name, record)) = self.records.remove_entry(name) else { return };
        self.bytes -= weight(&name, &record);
        self.checksum = self.checksum.wrapping_sub(checksum(&record));
        self.by_expiry.remove(&(record.expires, name));
    }
}

/// Returns the bytes that a record counts for.
pub(crate) fn weight(name: &Name, record: &Record) -> u64 {
    let key = match name {
        Name::Key(key) => key.bytes().len(),
        Name::Session(_) => 0,
    };
    let output = record.output.as_ref().map_or(0, |output| output.bytes().len());
    OVERHEAD + (key + output) as u64
}

/// The index identifies the command, and with it the name.
fn checksum(record: &Record) -> u64 {
    Random::new(Random::new(record.index).next_number() ^ record.expires).next_number()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn record(index: u64, expires: u64) -> Record {
        Record { index, expires, output: Some([0; 5][..].into()) }
    }

    #[test]
    fn a_record_stops_counting_when_it_expires_and_is_freed_in_bounded_steps() {
        let mut keys = Keys::default();
        let count = REMOVALS as u64 + 1;
        for session in 1..=count {
            keys.insert(Name::Session(session), record(session, 10));
        }
        keys.remove_expired(9);
        assert_eq!(keys.bytes(), count * (OVERHEAD + 5));
        keys.remove_expired(10);
        assert_eq!(keys.bytes(), OVERHEAD + 5);
        assert!(keys.get(&Name::Session(count), 9).is_some() && keys.get(&Name::Session(count), 10).is_none());
        keys.remove_expired(10);
        assert_eq!((keys.bytes(), keys.checksum()), (0, 0));
    }

    #[test]
    fn a_record_that_replaces_another_has_its_own_expiry() {
        let mut keys = Keys::default();
        keys.insert(Name::Session(1), record(1, 10));
        keys.insert(Name::Session(1), record(2, 20));
        keys.remove_expired(15);
        assert_eq!(keys.get(&Name::Session(1), 15).map(|record| record.index), Some(2));
        assert_eq!(keys.bytes(), OVERHEAD + 5);
    }
}
