//! Maps whose keys merge independently.

use super::{Mergeable, Versioned};
use crate::event::Data;
use crate::shared_map::SharedMap;
use imbl::ordmap::DiffItem;

/// A [`Mergeable`] map, which [`StateBased::merkle`](super::state_based::StateBased::merkle) can compare and send key
/// by key.
///
/// The result of a merge for a key must depend only on the two entries of that key and on the two versions. A key with
/// equal entries must stay unchanged.
pub trait MergeableMap: Mergeable {
    /// A key.
    type Key: Data;
    /// All that the map stores for a key, including timestamps and tombstones.
    type Entry: Data;

    /// Returns the entries.
    fn entries(&self) -> &SharedMap<Self::Key, Self::Entry>;

    /// Creates a map from its entries.
    fn from_entries(entries: SharedMap<Self::Key, Self::Entry>) -> Self;

    /// Returns the keys whose entries differ in `other`. The entries that two clones share are not visited.
    fn differing_keys<'a>(&'a self, other: &'a Self) -> impl Iterator<Item = &'a Self::Key> {
        self.entries().diff(other.entries()).map(|difference| match difference {
            DiffItem::Add(key, _) | DiffItem::Remove(key, _) | DiffItem::Update { new: (key, _), .. } => key,
        })
    }
}

impl<T: MergeableMap> Versioned<T> {
    /// Like [`merge`](Self::merge), but visits only the [differing keys](MergeableMap::differing_keys).
    pub fn merge_differing(&mut self, other: &Self) -> Vec<T::Change> {
        let keys = Vec::from_iter(self.value.differing_keys(&other.value).cloned());
        let part = |Versioned { version, value }: &Self| {
            let entries = keys.iter().filter_map(|key| Some((key.clone(), value.entries().get(key)?.clone())));
            Versioned { version: version.clone(), value: T::from_entries(entries.collect()) }
        };
        let (mut merged, mut entries) = (part(self), self.value.entries().clone());
        let changes = merged.merge(&part(other));
        keys.iter().for_each(|key| entries.set(key.clone(), merged.value.entries().get(key).cloned()));
        *self = Versioned { version: merged.version, value: T::from_entries(entries) };
        changes
    }
}
