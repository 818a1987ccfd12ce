//! Last-writer-wins (LWW) map: each key keeps the write with the largest timestamp. With one key it is an LWW register.
//!
//! Use it for data such as settings, where losing one of two concurrent writes is acceptable.
//!
//! ```
//! use synod::crdt::{Put, Versioned, last_writer::LastWriter};
//!
//! let [mut here, mut there] = [(); 2].map(|()| Versioned::new(LastWriter::default()));
//! here.edit(0.into(), Put { key: "drink", value: Some("tea") })?;
//! there.edit(1.into(), Put { key: "drink", value: Some("coffee") })?;
//! here.merge(&there);
//! assert_eq!(here.value.get(&"drink"), Some(&"coffee")); // The higher process ID breaks the tie.
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! **Guarantees**:
//!
//! - `convergence`: replicas that have seen the same edits have the same value.
//! - `removed values stay removed`: a replica contains nothing that an edit it has seen removed or replaced.
//!
//! Of concurrent writes to a key all but one are lost.
//!
//! **Model**: a reliable broadcast in any order, or [whole states](super::state_based).
//!
//! **Faults**: crash, restart; others as the module below, except Byzantine.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), slides 92 to 95 and 144 to 146.
//!
//! **Cost** of an edit: a timestamp, and time logarithmic in the number of keys. A removed key keeps a *tombstone*
//! forever; otherwise a delayed earlier write would restore it.
//!
//! **Deviations.** The source allows any unique timestamp, so a write can lose to one that its author has already seen.
//! Here a write gets a larger timestamp than the key's current one. No physical clock is read, so none can go
//! backwards.
//!
//! **Checked by** systems of two and three processes, with recoveries and snapshots; conformance of its edits and
//! merges to `tla/crdt/LastWriter.tla`, and of the indications to `tla/crdt/Convergence.tla`; the harnesses
//! `proofs/crdt/last_writer.rs` and `proofs/crdt.rs`; and mutation testing.
//! [Counterexamples](crate::counterexamples::last_writer) show what it does not guarantee.

#![doc(alias("LWW", "LWW map", "LWW register", "last writer wins"))]

use crate::crdt::{BlindEdits, Crdt, Dot, Mergeable, MergeableMap, Put, Refusal, Versioned, in_bounded_parts};
use crate::event::Data;
use crate::patch::{MapChange, Patch};
use crate::shared_map::SharedMap;
use crate::time::lamport::Timestamp;
use crate::time::vector::VectorClock;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

/// A last-writer-wins map from keys `K` to values `V`. Cloning takes constant time.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct LastWriter<K: Ord + Clone, V: Clone>(SharedMap<K, Write<V>>);

/// The value of a key, or its tombstone.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Write<V> {
    /// The timestamp that orders the writes to a key.
    pub timestamp: Timestamp,
    /// The value, or `None` for a tombstone.
    pub value: Option<V>,
}

impl<V> Write<V> {
    /// Returns whether this write wins against `other`, a write to the same key.
    pub fn replaces(&self, other: &Self) -> bool {
        // Without this: mutant no_tie_break.
        self.timestamp > other.timestamp
    }
}

impl<K: Data, V: Data> Default for LastWriter<K, V> {
    fn default() -> Self {
        LastWriter(SharedMap::default())
    }
}

/// Creates an initial value, which must be the same at all replicas. Of equal keys, the last counts.
impl<K: Data, V: Data> FromIterator<(K, V)> for LastWriter<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        let write = |value| Write { timestamp: Timestamp { time: 0, process: 0.into() }, value: Some(value) };
        LastWriter(entries.into_iter().map(|(key, value)| (key, write(value))).collect())
    }
}

impl<K: Data, V: Data> LastWriter<K, V> {
    /// Returns the value of a key.
    pub fn get(&self, key: &K) -> Option<&V> {
        self.0.get(key)?.value.as_ref()
    }

    /// Returns an iterator over the entries, in key order.
    pub fn iter(&self) -> impl Iterator<Item = (&K, &V)> {
        self.0.iter().filter_map(|(key, write)| Some((key, write.value.as_ref()?)))
    }

    fn write(&mut self, key: &K, write: &Write<V>) -> Option<Put<K, V>> {
        if self.0.get(key).is_some_and(|kept| !write.replaces(kept)) {
            return None;
        }
        self.0.insert(key.clone(), write.clone());
        Some(Put { key: key.clone(), value: write.value.clone() })
    }
}

impl<K: Data, V: Data> Crdt for LastWriter<K, V> {
    type Edit = Put<K, V>;
    type Update = (K, Write<V>);
    type Change = Put<K, V>;

    fn prepare(&self, dot: Dot, Put { key, value }: Put<K, V>) -> Result<Self::Update, Refusal> {
        let seen = self.0.get(&key).map(|kept| kept.timestamp.time).unwrap_or_default();
        let time = seen.checked_add(1).ok_or(Refusal::Overflow)?;
        Ok((key, Write { timestamp: Timestamp { time, process: dot.author }, value }))
    }

    fn apply(&mut self, _dot: Dot, (key, write): Self::Update) -> Vec<Put<K, V>> {
        Vec::from_iter(self.write(&key, &write))
    }

    fn edit_of((key, write): &Self::Update) -> Option<Put<K, V>> {
        Some(Put { key: key.clone(), value: write.value.clone() })
    }
}

/// The last write wins, whether or not its author has read the one before.
impl<K: Data, V: Data> BlindEdits for LastWriter<K, V> {}

impl<K: Data, V: Data> Mergeable for LastWriter<K, V> {
    type Part = Vec<(K, Write<V>)>;

    fn merge(&mut self, _version: &VectorClock, other: &Versioned<Self>) -> Vec<Put<K, V>> {
        other.value.0.iter().filter_map(|(key, write)| self.write(key, write)).collect()
    }

    fn parts(&self) -> Vec<Self::Part> {
        in_bounded_parts(self.0.iter().map(|(key, write)| (key.clone(), write.clone())))
    }

    fn from_parts(parts: &[Self::Part]) -> Self {
        let mut map = LastWriter::default();
        // Stored keys can have become equal, such as two orders of one wrapped map.
        for (key, write) in parts.iter().flatten() {
            map.write(key, write);
        }
        map
    }
}

impl<K: Data, V: Data> MergeableMap for LastWriter<K, V> {
    type Key = K;
    type Entry = Write<V>;

    fn entries(&self) -> &SharedMap<K, Write<V>> {
        &self.0
    }

    fn from_entries(entries: SharedMap<K, Write<V>>) -> Self {
        LastWriter(entries)
    }
}

/// A save writes the keys that have changed.
impl<K: Data + Serialize + DeserializeOwned, V: Data + Serialize + DeserializeOwned> Patch for LastWriter<K, V> {
    type Change = MapChange<K, Write<V>>;

    fn change_since(&self, before: &Self) -> Option<MapChange<K, Write<V>>> {
        self.0.change_since(&before.0)
    }

    fn apply(&mut self, change: MapChange<K, Write<V>>) {
        self.0.apply(change);
    }

    fn follow(&mut self, now: &Self, _: MapChange<K, Write<V>>) {
        *self = now.clone();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Slide 92: one replica has x and the other does not, because it has either removed x or missed its addition.
    #[test]
    fn a_tombstone_distinguishes_a_lost_removal_from_a_lost_addition() {
        let [mut removed, mut unaware] = [(); 2].map(|()| Versioned::new(LastWriter::default()));
        removed.edit(0.into(), Put { key: 'x', value: Some(()) }).unwrap();
        let added = removed.clone();
        removed.edit(0.into(), Put { key: 'x', value: None }).unwrap();
        assert_eq!([removed.merge(&added).len(), unaware.merge(&added).len(), unaware.merge(&added).len()], [0, 1, 0]);
        assert_eq!([removed.value.get(&'x'), unaware.value.get(&'x')], [None, Some(&())]);
    }

    #[test]
    fn a_key_with_the_largest_time_refuses_edits() {
        let write = Write { timestamp: Timestamp { time: u64::MAX - 1, process: 1.into() }, value: Some(1) };
        let mut copy = Versioned::new(LastWriter::from_parts(&[vec![((), write)]]));
        assert_eq!(
            [2, 3].map(|value| copy.edit(0.into(), Put { key: (), value: Some(value) }).err()),
            [None, Some(Refusal::Overflow)]
        );
    }

    #[test]
    fn applying_a_change_reproduces_the_edited_map() {
        let mut copy = Versioned::new(LastWriter::default());
        let [mut patched, mut follower] = [copy.value.clone(), copy.value.clone()];
        copy.edit(0.into(), Put { key: 'x', value: Some(1) }).unwrap();
        let change = copy.value.change_since(&patched).unwrap();
        follower.follow(&copy.value, change.clone());
        Patch::apply(&mut patched, change);
        assert_eq!((&patched, &follower), (&copy.value, &copy.value));
    }

    #[test]
    fn initial_content_precedes_all_writes() {
        let first = LastWriter::from_iter([(1, 'a'), (1, 'b')]);
        assert_eq!(first.0[&1], Write { timestamp: Timestamp { time: 0, process: 0.into() }, value: Some('b') });
    }
}
