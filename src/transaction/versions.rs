//! Multi-version concurrency control (MVCC): the versions of a key over time, so that a snapshot read needs no lock.
//!
//! Source: Kleppmann, *Distributed Systems* (Cambridge 2021/22), slide 155. Checked by `proofs/versions.rs`.
//!
//! ```
//! use synod::transaction::versions::Versions;
//!
//! let mut versions = Versions::default();
//! versions.put(10, "old");
//! versions.put(20, "new");
//! assert_eq!([5, 19, 25].map(|time| versions.at(time)), [None, Some((10, &"old")), Some((20, &"new"))]);
//! ```

#![doc(alias("MVCC", "multi-version concurrency control"))]

use std::collections::BTreeMap;

/// Values `V`, each since a time `T`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Versions<T, V>(BTreeMap<T, V>);

impl<T, V> Default for Versions<T, V> {
    fn default() -> Self {
        Versions(BTreeMap::new())
    }
}

impl<T: Ord + Copy, V> Versions<T, V> {
    /// Adds a version, in place of one of the same time.
    pub fn put(&mut self, since: T, value: V) {
        self.0.insert(since, value);
    }

    /// Returns the version that a reader of this time sees: the last that is not later.
    pub fn at(&self, time: T) -> Option<(T, &V)> {
        self.0.range(..=time).next_back().map(|(since, value)| (*since, value))
    }

    /// Forgets the versions that only readers before this time would see.
    pub fn forget_before(&mut self, time: T) {
        if let Some((since, _)) = self.at(time) {
            self.0 = self.0.split_off(&since);
        }
    }
}
