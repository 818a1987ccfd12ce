//! The storage of the instances of all keys.

use imbl::OrdMap;
use serde::{Deserialize, Serialize};
use std::hash::{Hash, Hasher};
use std::sync::Arc;

/// The storage of a process that runs one instance per key.
///
/// Clones share structure: cloning takes constant time, and comparing two versions visits only their differences.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(bound(
    serialize = "K: Ord + Serialize, S: Serialize",
    deserialize = "K: Ord + Clone + Deserialize<'de>, S: Deserialize<'de>"
))]
pub struct Stored<K: Ord, S> {
    /// The number of times that the process has started or has exhausted the start numbers for its instances. It never
    /// decreases.
    pub incarnation: u64,
    /// The storage of each instance that has saved something.
    pub instances: OrdMap<K, Arc<S>>,
}

impl<K: Ord, S> Default for Stored<K, S> {
    fn default() -> Self {
        Stored { incarnation: 0, instances: OrdMap::new() }
    }
}

impl<K: Ord, S: PartialEq> Stored<K, S> {
    /// Returns whether the instance of `key` has saved this.
    pub(super) fn holds(&self, key: &K, saved: Option<&S>) -> bool {
        self.instances.get(key).map(|stored| &**stored) == saved
    }
}

impl<K: Ord + Clone, S> Stored<K, S> {
    /// Keeps the storage of the instance of `key`.
    pub(super) fn keep(&mut self, key: &K, saved: Option<S>) {
        match saved {
            Some(saved) => _ = self.instances.insert(key.clone(), Arc::new(saved)),
            None => _ = self.instances.remove(key),
        }
    }
}

impl<K: Ord + Hash, S: Hash> Hash for Stored<K, S> {
    /// Hashes length and entries, because the map's own implementation leaves out the length.
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.incarnation.hash(hasher);
        self.instances.len().hash(hasher);
        self.instances.iter().for_each(|entry| entry.hash(hasher));
    }
}
