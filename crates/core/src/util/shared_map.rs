//! A persistent map with structural sharing, for large state that is saved on every change.

use crate::patch::{MapChange, Patch};
use imbl::OrdMap;
use imbl::ordmap::DiffItem;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::{Deref, DerefMut};

/// An ordered map that clones in constant time. Comparing two clones skips the entries that they share.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct SharedMap<K: Ord, V>(OrdMap<K, V>);

impl<K: Ord, V> Default for SharedMap<K, V> {
    fn default() -> Self {
        SharedMap(OrdMap::new())
    }
}

impl<K: Ord, V: PartialEq> SharedMap<K, V> {
    /// Returns the entries whose keys are not in `before`, without visiting the entries that the two maps share.
    pub fn added_since<'a>(&'a self, before: &'a Self) -> impl Iterator<Item = (&'a K, &'a V)> {
        before.0.diff(&self.0).filter_map(|difference| match difference {
            DiffItem::Add(key, value) => Some((key, value)),
            _ => None,
        })
    }
}

impl<K: Ord + Clone, V: Clone + PartialEq> SharedMap<K, V> {
    /// Sets the value of `key`, or removes the key if `value` is `None`. A call that changes nothing preserves
    /// structural sharing.
    pub fn set(&mut self, key: K, value: Option<V>) {
        match value {
            _ if self.get(&key) == value.as_ref() => {}
            Some(value) => _ = self.insert(key, value),
            None => _ = self.remove(&key),
        }
    }
}

impl<K: Ord, V> Deref for SharedMap<K, V> {
    type Target = OrdMap<K, V>;

    fn deref(&self) -> &OrdMap<K, V> {
        &self.0
    }
}

impl<K: Ord, V> DerefMut for SharedMap<K, V> {
    fn deref_mut(&mut self) -> &mut OrdMap<K, V> {
        &mut self.0
    }
}

impl<K: Ord + Clone, V: Clone> FromIterator<(K, V)> for SharedMap<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        SharedMap(entries.into_iter().collect())
    }
}

impl<K: Ord + fmt::Debug, V: fmt::Debug> fmt::Debug for SharedMap<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl<K: Ord + Hash, V: Hash> Hash for SharedMap<K, V> {
    /// Hashes length and entries, because the inner map leaves out the length.
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.len().hash(hasher);
        self.iter().for_each(|entry| entry.hash(hasher));
    }
}

/// Serializes the map as a list of pairs, because recordings are JSON, which allows only strings as keys.
impl<K: Ord + Serialize, V: Serialize> Serialize for SharedMap<K, V> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        Vec::from_iter(self.iter()).serialize(serializer)
    }
}

impl<'d, K: Ord + Clone + Deserialize<'d>, V: Clone + Deserialize<'d>> Deserialize<'d> for SharedMap<K, V> {
    fn deserialize<D: Deserializer<'d>>(deserializer: D) -> Result<Self, D::Error> {
        Vec::deserialize(deserializer).map(Self::from_iter)
    }
}

impl<K, V> Patch for SharedMap<K, V>
where
    K: Ord + Clone + Serialize + DeserializeOwned,
    V: PartialEq + Clone + Serialize + DeserializeOwned,
{
    type Change = MapChange<K, V>;

    fn change_since(&self, before: &Self) -> Option<Self::Change> {
        Some(MapChange::between(before, self))
    }

    fn apply(&mut self, change: Self::Change) {
        change.apply_to(self);
    }

    fn follow(&mut self, now: &Self, _: Self::Change) {
        *self = now.clone();
    }
}
