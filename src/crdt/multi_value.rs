//! Multi-value map: it keeps concurrent writes as siblings. A write replaces only the values that its author has seen.
//!
//! Use it when the application must see and resolve conflicting writes.
//!
//! ```
//! use synod::crdt::{Put, Versioned, multi_value::MultiValue};
//!
//! let [mut here, mut there] = [(); 2].map(|()| Versioned::new(MultiValue::default()));
//! here.edit(0.into(), Put { key: "drink", value: Some("coffee") })?;
//! there.edit(1.into(), Put { key: "drink", value: Some("tea") })?;
//! here.merge(&there);
//! assert_eq!(here.value.get(&"drink"), ["coffee", "tea"]);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! **Guarantees**:
//!
//! - `convergence`: replicas that have seen the same edits have the same value.
//! - `removed values stay removed`: a replica contains nothing that an edit it has seen removed or replaced.
//! - `no added element is lost`: a replica keeps what the edits it has seen added, unless one removed or replaced it. A
//!   write survives a concurrent removal.
//!
//! **Model**: a broadcast in causal order, or [whole states](super::state_based).
//!
//! **Faults**: crash, restart; others as the module below, except Byzantine.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), slide 95 and exercise 22.
//!
//! **Cost** of an edit: the IDs of the writes that it replaces. A key has at most one value per process, and one more
//! for each edit from an [outdated read](Rebase).
//!
//! **Deviations.** The source gives each value a vector clock. Here a value carries the ID (dot) of its write, and the
//! replica's version vector shows which writes were replaced. So a removed key leaves no tombstone.
//!
//! **Checked by** systems of two and three processes, with recoveries and snapshots; conformance of its edits and
//! merges to `tla/crdt/MultiValue.tla`, and of the indications to `tla/crdt/Convergence.tla`; the harness
//! `proofs/crdt.rs`; and mutation testing. [Counterexamples](crate::counterexamples::multi_value) show what it does not
//! guarantee.

#![doc(alias("MV register", "multi-value register", "siblings"))]

use crate::crdt::{Crdt, Dot, Mergeable, MergeableMap, Put, Rebase, Refusal, Versioned, in_bounded_parts};
use crate::event::Data;
use crate::patch::{MapChange, Patch};
use crate::shared_map::SharedMap;
use crate::time::vector::VectorClock;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// A multi-value map from keys `K` to one or more values `V`. Cloning takes constant time.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct MultiValue<K: Ord + Clone, V: Ord + Clone>(SharedMap<K, Siblings<V>>);

/// The concurrent values of a key, each with the ID of its write.
pub type Siblings<V> = BTreeSet<(Dot, V)>;

impl<K: Data, V: Data> Default for MultiValue<K, V> {
    fn default() -> Self {
        MultiValue(SharedMap::default())
    }
}

impl<K: Data, V: Data> MultiValue<K, V> {
    /// Returns the values of a key, ordered by author.
    pub fn get(&self, key: &K) -> Vec<V> {
        self.siblings(key).into_iter().map(|(_, value)| value).collect()
    }

    /// Returns the keys that have a value, in order.
    pub fn keys(&self) -> impl Iterator<Item = &K> {
        self.0.keys()
    }

    fn siblings(&self, key: &K) -> Siblings<V> {
        self.0.get(key).cloned().unwrap_or_default()
    }

    /// Gives a key these values; returns the change, if it is one.
    fn replace(&mut self, key: &K, siblings: Siblings<V>) -> Option<(K, Vec<V>)> {
        let before = if siblings.is_empty() { self.0.remove(key) } else { self.0.insert(key.clone(), siblings) };
        (before.as_ref() != self.0.get(key)).then(|| (key.clone(), self.get(key)))
    }
}

impl<K: Data, V: Data> Crdt for MultiValue<K, V> {
    type Edit = Put<K, V>;
    /// The edit, and the writes that it replaces.
    type Update = (Put<K, V>, Vec<Dot>);
    /// A key, and all its values.
    type Change = (K, Vec<V>);

    fn prepare(&self, _dot: Dot, put: Put<K, V>) -> Result<Self::Update, Refusal> {
        let seen = self.siblings(&put.key).iter().map(|(dot, _)| *dot).collect();
        Ok((put, seen))
    }

    fn apply(&mut self, dot: Dot, (Put { key, value }, seen): Self::Update) -> Vec<Self::Change> {
        let mut siblings = self.siblings(&key);
        // Every author has seen the initial content, although earlier releases may have named it differently.
        siblings.retain(|(written, _)| written.number > 0 && !seen.contains(written));
        siblings.extend(value.map(|value| (dot, value)));
        Vec::from_iter(self.replace(&key, siblings))
    }

    fn edit_of((put, _): &Self::Update) -> Option<Put<K, V>> {
        Some(put.clone())
    }

    fn into_initial(mut self) -> Self {
        for (key, siblings) in self.0.clone().iter() {
            let mut initial = Siblings::new();
            initial.extend(siblings.iter().map(|(dot, value)| (Dot { number: 0, ..*dot }, value.clone())));
            self.0.insert(key.clone(), initial);
        }
        self
    }
}

impl<K: Data, V: Data> Rebase for MultiValue<K, V> {
    /// Replaces the values of the key that `read` has. Any others stay, as if their writes were concurrent.
    fn prepare_from(&self, read: &Self, _dot: Dot, put: Put<K, V>) -> Result<Self::Update, Refusal> {
        // An ID alone is not enough, because a cluster that was restored from a backup uses the IDs again.
        let known = read.siblings(&put.key);
        let current = self.siblings(&put.key);
        // Every update replaces the initial content.
        if current.difference(&known).any(|(dot, _)| dot.number == 0) {
            return Err(Refusal::Unread);
        }
        Ok((put, current.intersection(&known).map(|(dot, _)| *dot).collect()))
    }
}

/// Creates an initial value, which must be the same at all replicas. Of equal keys, the last counts.
impl<K: Data, V: Data> FromIterator<(K, V)> for MultiValue<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        MultiValue(entries.into_iter().map(|(key, value)| (key, [(Dot::default(), value)].into())).collect())
    }
}

impl<K: Data, V: Data> Mergeable for MultiValue<K, V> {
    type Part = Vec<(K, Siblings<V>)>;

    /// A value counts as replaced if a replica's version includes its write but the replica lacks the value.
    fn merge(&mut self, version: &VectorClock, other: &Versioned<Self>) -> Vec<Self::Change> {
        let differs = |key: &&K| self.0.get(*key) != other.value.0.get(*key);
        let keys: BTreeSet<K> = self.keys().chain(other.value.keys()).filter(differs).cloned().collect();
        let merged = |key| {
            let (mut own, theirs) = (self.siblings(key), other.value.siblings(key));
            own.retain(|sibling| theirs.contains(sibling) || !sibling.0.is_in(&other.version));
            own.extend(theirs.into_iter().filter(|(dot, _)| !dot.is_in(version)));
            self.replace(key, own)
        };
        keys.iter().filter_map(merged).collect()
    }

    fn parts(&self) -> Vec<Self::Part> {
        in_bounded_parts(self.0.iter().map(|(key, siblings)| (key.clone(), siblings.clone())))
    }

    fn from_parts(parts: &[Self::Part]) -> Self {
        let mut map = SharedMap::<K, Siblings<V>>::default();
        // Stored keys can have become equal, such as two orders of one wrapped map.
        for (key, siblings) in parts.iter().flatten() {
            map.entry(key.clone()).or_default().extend(siblings.iter().cloned());
        }
        MultiValue(map)
    }
}

impl<K: Data, V: Data> MergeableMap for MultiValue<K, V> {
    type Key = K;
    type Entry = Siblings<V>;

    fn entries(&self) -> &SharedMap<K, Siblings<V>> {
        &self.0
    }

    fn from_entries(entries: SharedMap<K, Siblings<V>>) -> Self {
        MultiValue(entries)
    }
}

/// A save writes the keys that have changed.
impl<K: Data + Serialize + DeserializeOwned, V: Data + Serialize + DeserializeOwned> Patch for MultiValue<K, V> {
    type Change = MapChange<K, Siblings<V>>;

    fn change_since(&self, before: &Self) -> Option<MapChange<K, Siblings<V>>> {
        self.0.change_since(&before.0)
    }

    fn apply(&mut self, change: MapChange<K, Siblings<V>>) {
        self.0.apply(change);
    }

    fn follow(&mut self, now: &Self, _: MapChange<K, Siblings<V>>) {
        *self = now.clone();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn concurrent_values_are_kept_and_a_removal_leaves_no_trace() {
        let [mut here, mut there] = [(); 2].map(|()| Versioned::new(MultiValue::default()));
        here.edit(0.into(), Put { key: 'x', value: Some(1) }).unwrap();
        there.edit(1.into(), Put { key: 'x', value: Some(2) }).unwrap();
        assert_eq!(here.merge(&there), [('x', vec![1, 2])]);
        here.edit(0.into(), Put { key: 'x', value: None }).unwrap();
        assert_eq!((here.merge(&there), here.value), (vec![], MultiValue::default()));
    }

    fn put(value: Option<u8>) -> Put<char, u8> {
        Put { key: 'x', value }
    }

    /// Applies an edit of process 0 that was computed from `read`, and returns the values.
    fn edit_from(
        copy: &mut Versioned<MultiValue<char, u8>>,
        read: &MultiValue<char, u8>,
        value: Option<u8>,
    ) -> Vec<u8> {
        let update = copy.value.prepare_from(read, copy.next_of(0.into()), put(value)).unwrap();
        copy.apply(0.into(), update);
        copy.value.get(&'x')
    }

    #[test]
    fn an_edit_from_a_read_replaces_only_the_values_that_were_read() {
        let mut copy = Versioned::new(MultiValue::from_iter([('x', 1)]));
        let mut peer = copy.clone();
        let read = copy.value.clone();
        assert_eq!(edit_from(&mut copy, &read, Some(2)), [2]);
        assert_eq!(edit_from(&mut copy, &read, Some(3)), [2, 3]);
        assert_eq!(edit_from(&mut copy, &read, None), [2, 3]);
        peer.merge(&copy);
        assert_eq!(peer, copy);
        assert_eq!(edit_from(&mut copy, &peer.value, Some(4)), [4]);
    }

    #[test]
    fn a_read_of_another_cluster_replaces_nothing_that_it_lacks() {
        let mut other = Versioned::new(MultiValue::default());
        other.edit(0.into(), put(Some(1))).unwrap();
        let mut copy = Versioned::new(MultiValue::from_iter([('x', 2)]));
        assert_eq!(copy.value.prepare_from(&other.value, Dot::default(), put(None)), Err(Refusal::Unread));
        copy.edit(0.into(), put(Some(3))).unwrap();
        assert_eq!(edit_from(&mut copy, &other.value, None), [3]);
    }

    #[test]
    fn an_edit_names_no_write_that_has_not_arrived() {
        let mut ahead = Versioned::new(MultiValue::default());
        ahead.edit(1.into(), put(Some(1))).unwrap();
        let update = MultiValue::default().prepare_from(&ahead.value, Dot::default(), put(None));
        assert_eq!(update, Ok((put(None), Vec::new())));
    }

    #[test]
    fn applying_a_change_reproduces_the_edited_map() {
        let mut copy = Versioned::new(MultiValue::default());
        let [mut patched, mut follower] = [copy.value.clone(), copy.value.clone()];
        copy.edit(0.into(), Put { key: 'x', value: Some(1) }).unwrap();
        let change = copy.value.change_since(&patched).unwrap();
        follower.follow(&copy.value, change.clone());
        Patch::apply(&mut patched, change);
        assert_eq!((&patched, &follower), (&copy.value, &copy.value));
    }

    #[test]
    fn an_edit_replaces_initial_content_under_any_id() {
        let mut built = Versioned::new(MultiValue::from_iter([(1, 'a'), (1, 'b')]));
        built.edit(0.into(), Put { key: 2, value: Some('c') }).unwrap();
        let mut copy = Versioned::new(built.value);
        assert_eq!([1, 2].map(|key| copy.value.get(&key)), [['b'], ['c']]);
        assert_eq!(copy.apply(1.into(), (Put { key: 2, value: None }, Vec::new())), [(2, Vec::new())]);
    }
}
