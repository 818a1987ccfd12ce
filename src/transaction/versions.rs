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

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The versions of one key: values `V`, each valid from a timestamp `T` onward.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(bound(deserialize = "T: Ord + Deserialize<'de>, V: Deserialize<'de>"))]
pub struct Versions<T, V>(BTreeMap<T, V>);

impl<T, V> Default for Versions<T, V> {
    fn default() -> Self {
        Versions(BTreeMap::new())
    }
}

impl<T: Ord + Copy, V> Versions<T, V> {
    /// Adds a version, replacing any version with the same timestamp.
    pub fn put(&mut self, since: T, value: V) {
        self.0.insert(since, value);
    }

    /// Returns the latest version at or before `time`, with its timestamp.
    pub fn at(&self, time: T) -> Option<(T, &V)> {
        self.0.range(..=time).next_back().map(|(since, value)| (*since, value))
    }

    /// Returns the number of versions.
    pub fn count(&self) -> usize {
        self.0.len()
    }

    /// Discards the versions that are visible only to reads before `time`.
    pub fn forget_before(&mut self, time: T) {
        if let Some((since, _)) = self.at(time) {
            self.0 = self.0.split_off(&since);
        }
    }
}
