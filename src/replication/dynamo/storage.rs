//! The durable state of a node, and the functions that change it.

use super::{Entries, Step, Versions};
use crate::event::Data;
use crate::merkle::digest;
use crate::shared_map::SharedMap;
use crate::size;
use crate::time::vector::VectorClock;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::sync::Arc;

/// What a node saves. It clones without copying its keys, and a store of changes writes only those that have changed.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Storage<K: Ord + Clone, V> {
    /// The number of starts.
    pub incarnation: u64,
    /// For each node, the number of times that it has joined or left.
    pub membership: VectorClock,
    /// The keys that the node replicates, or has yet to transfer.
    pub data: SharedMap<K, Arc<Versions<V>>>,
    /// The hints, by the replica that they are meant for. The key is never `None`, which only bounds a range.
    pub hints: SharedMap<(Id, Option<K>), Arc<Versions<V>>>,
    /// The node's last counter for each key that it has coordinated as a fallback, or has transferred since.
    pub counters: SharedMap<K, u64>,
}

impl<K: Ord + Clone, V> Default for Storage<K, V> {
    fn default() -> Self {
        let (membership, data, hints, counters) = Default::default();
        Storage { incarnation: 0, membership, data, hints, counters }
    }
}

/// Returns the merge of `new` into `old`, or `None` if it changes nothing.
fn merged<V: Clone>(old: Option<&Arc<Versions<V>>>, new: &Arc<Versions<V>>) -> Option<Arc<Versions<V>>> {
    match old {
        None => (!new.clock().runs().is_empty()).then(|| new.clone()),
        Some(old) if old.covers(new) => None,
        Some(old) => {
            let mut both = Versions::clone(old);
            both.merge(new);
            Some(Arc::new(both))
        }
    }
}

impl<K: Data, V: Data> Step<'_, K, V> {
    /// Returns the storage for a change, which is saved at the end of the step.
    pub(super) fn storage(&mut self) -> &mut Storage<K, V> {
        self.must_save = true;
        &mut self.state.storage
    }

    pub(super) fn store(&mut self, key: K, versions: &Arc<Versions<V>>) {
        if let Some(versions) = merged(self.state.storage.data.get(&key), versions) {
            self.state.index(key.clone(), &versions);
            self.storage().data.insert(key, versions);
        }
    }

    /// Stores versions for `replica`: as data if that is this node, and otherwise as a hint.
    pub(super) fn store_for(&mut self, replica: Id, key: K, versions: &Arc<Versions<V>>) {
        if replica == self.id {
            return self.store(key, versions);
        }
        let place = (replica, Some(key));
        if let Some(versions) = merged(self.state.storage.hints.get(&place), versions) {
            self.storage().hints.insert(place, versions);
        }
    }

    /// Returns the merge of the data and the hints for `key`.
    pub(super) fn versions(&self, key: &K) -> Versions<V> {
        let Storage { data, hints, .. } = &self.state.storage;
        let mut all = data.get(key).map(|versions| Versions::clone(versions)).unwrap_or_default();
        for replica in self.replicas(digest(key)) {
            hints.get(&(replica, Some(key.clone()))).into_iter().for_each(|hint| all.merge(hint));
        }
        all
    }
}

/// The entries of one message.
pub(super) struct Batch<K, V> {
    pub entries: Entries<K, V>,
    bytes: u64,
    limit: u64,
}

impl<K: Data, V: Data> Batch<K, V> {
    pub fn new(limit: u64) -> Self {
        Batch { entries: Vec::new(), bytes: 0, limit }
    }

    /// Takes entries until the batch is full, but at least one.
    pub fn of<'a>(limit: u64, entries: impl Iterator<Item = (&'a K, &'a Arc<Versions<V>>)>) -> Entries<K, V> {
        let mut batch = Batch::new(limit);
        for (key, versions) in entries {
            batch.push(key, versions);
            if batch.is_full() {
                break;
            }
        }
        batch.entries
    }

    pub fn push(&mut self, key: &K, versions: &Arc<Versions<V>>) {
        self.bytes += size::of(&(key, versions));
        self.entries.push((key.clone(), versions.clone()));
    }

    pub fn is_full(&self) -> bool {
        self.bytes > self.limit
    }
}
