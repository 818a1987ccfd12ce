//! The diffs that a process has made or received.

use crate::event::Data;
use crate::shared_memory::multiple_writer::Diff;
use crate::shared_memory::release::Address;
use crate::time::lamport::Timestamp;
use crate::time::vector::VectorClock;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::collections::BTreeMap;

/// A diff with its origin.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Entry<V> {
    /// The author, and the sum of the author's vector clock. A diff that happens before another has a smaller one.
    pub timestamp: Timestamp,
    /// The author's sequence number for the diff, starting at 1.
    pub number: u64,
    /// The changed words.
    pub diff: Diff<V>,
}

/// The diffs that a process has applied. It keeps them for other processes until they are garbage-collected.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Log<V> {
    clock: VectorClock,
    entries: BTreeMap<(Id, u64), Entry<V>>,
    /// For each word, the largest timestamp of a diff that contains it.
    timestamps: BTreeMap<Address, Timestamp>,
}

impl<V> Default for Log<V> {
    fn default() -> Self {
        Log { clock: VectorClock::default(), entries: BTreeMap::new(), timestamps: BTreeMap::new() }
    }
}

impl<V: Data> Log<V> {
    /// Returns the number of applied diffs of each author.
    pub fn clock(&self) -> &VectorClock {
        &self.clock
    }

    /// Returns the diffs that have not been discarded.
    pub fn entries(&self) -> impl ExactSizeIterator<Item = &Entry<V>> {
        self.entries.values()
    }

    /// Returns the largest timestamp of a diff that contains the word.
    pub fn timestamp(&self, address: Address) -> Option<Timestamp> {
        self.timestamps.get(&address).copied()
    }

    /// Adds a diff of this process, `me`.
    pub fn append(&mut self, me: Id, diff: Diff<V>) {
        let timestamp = Timestamp { time: self.clock.events() + 1, process: me };
        self.merge(Entry { timestamp, number: self.clock.get(me) + 1, diff }, |_, _| {});
    }

    /// Adds a diff unless it is known, and calls `apply` for each of its words that no known diff supersedes. The diffs
    /// of one author must be merged in order; the result does not depend on the order among authors.
    pub fn merge(&mut self, entry: Entry<V>, mut apply: impl FnMut(Address, &V)) {
        let author = entry.timestamp.process;
        // Without this: mutant merges_a_diff_twice.
        if entry.number <= self.clock.get(author) {
            return;
        }
        for (address, value) in &entry.diff {
            // Without this: mutant applies_diffs_in_arrival_order.
            if self.timestamp(*address) < Some(entry.timestamp) {
                self.timestamps.insert(*address, entry.timestamp);
                apply(*address, value);
            }
        }
        self.clock.tick(author);
        self.entries.insert((author, entry.number), entry);
    }

    /// Returns the diffs that `target` includes and `known` does not, each author's in order.
    pub fn between(&self, known: &VectorClock, target: &VectorClock) -> impl Iterator<Item = &Entry<V>> {
        target.iter().flat_map(move |(author, last)| {
            let unknown = self.entries.range((author, known.get(author) + 1)..);
            unknown.take_while(move |(key, _)| **key <= (author, last)).map(|(_, entry)| entry)
        })
    }

    /// Discards the diffs of `author` up to the sequence number `last`.
    pub fn discard(&mut self, author: Id, last: u64) {
        while let Some((&key, _)) = self.entries.range((author, 0)..=(author, last)).next() {
            self.entries.remove(&key);
        }
    }
}
