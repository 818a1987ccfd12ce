//! A map for a few entries, used for the timers of a process.
//!
//! The standard library's map is optimized for many entries, and monomorphizes several thousand lines of code per key
//! type. With one actor type per mutant, that would be a tenth of the models' code. A process has only a few timers.

use crate::rename::{Rename, Renaming};
use std::fmt;

/// A map for few entries, stored as a sorted vector. Insertion and removal take linear time.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct SmallMap<K, V> {
    entries: Vec<(K, V)>,
}

impl<K, V> SmallMap<K, V> {
    /// Creates an empty map.
    pub const fn new() -> Self {
        SmallMap { entries: Vec::new() }
    }

    /// Returns the number of entries.
    pub fn len(&self) -> usize {
        self.entries.len()
    }

    /// Returns whether there is no entry.
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Removes all entries.
    pub fn clear(&mut self) {
        self.entries.clear();
    }

    /// Returns the entries, in the order of their keys.
    pub fn iter(&self) -> impl ExactSizeIterator<Item = (&K, &V)> {
        self.entries.iter().map(|(key, value)| (key, value))
    }

    /// Returns the keys, in their order.
    pub fn keys(&self) -> impl ExactSizeIterator<Item = &K> {
        self.entries.iter().map(|(key, _)| key)
    }

    /// Returns the values, in the order of their keys.
    pub fn values(&self) -> impl ExactSizeIterator<Item = &V> {
        self.entries.iter().map(|(_, value)| value)
    }

    /// Returns the values, in the order of their keys, to be changed.
    pub fn values_mut(&mut self) -> impl ExactSizeIterator<Item = &mut V> {
        self.entries.iter_mut().map(|(_, value)| value)
    }
}

impl<K: Ord, V> SmallMap<K, V> {
    /// Returns the place of a key, or the place where it would be inserted.
    fn place(&self, key: &K) -> Result<usize, usize> {
        self.entries.binary_search_by(|(other, _)| other.cmp(key))
    }

    /// Returns the value of a key, if it has one.
    pub fn get(&self, key: &K) -> Option<&V> {
        self.place(key).ok().map(|place| &self.entries[place].1)
    }

    /// Returns whether a key has a value.
    pub fn contains_key(&self, key: &K) -> bool {
        self.place(key).is_ok()
    }

    /// Sets the value of a key, in place of the one that it has.
    pub fn insert(&mut self, key: K, value: V) {
        match self.place(&key) {
            Ok(place) => self.entries[place].1 = value,
            Err(place) => self.entries.insert(place, (key, value)),
        }
    }

    /// Removes a key and its value, if it has one.
    pub fn remove(&mut self, key: &K) {
        if let Ok(place) = self.place(key) {
            self.entries.remove(place);
        }
    }
}

impl<K, V> Default for SmallMap<K, V> {
    fn default() -> Self {
        SmallMap::new()
    }
}

impl<K: fmt::Debug, V: fmt::Debug> fmt::Debug for SmallMap<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.iter()).finish()
    }
}

impl<K, V> IntoIterator for SmallMap<K, V> {
    type Item = (K, V);
    type IntoIter = std::vec::IntoIter<(K, V)>;

    fn into_iter(self) -> Self::IntoIter {
        self.entries.into_iter()
    }
}

impl<K: Ord, V> FromIterator<(K, V)> for SmallMap<K, V> {
    /// Creates a map. If a key has several values, the last one counts.
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        let mut few = SmallMap::new();
        for (key, value) in entries {
            few.insert(key, value);
        }
        few
    }
}

impl<K: Rename + Ord, V: Rename> Rename for SmallMap<K, V> {
    fn rename(&self, to: &Renaming) -> Self {
        to.unordered(self.iter(), |(key, value)| (key.rename(to), value.rename(to))).into_iter().collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_are_sorted_and_unique() {
        let mut few: SmallMap<char, u8> = [('c', 3), ('a', 1), ('b', 2), ('a', 4)].into_iter().collect();
        assert_eq!(format!("{few:?}"), "{'a': 4, 'b': 2, 'c': 3}");
        assert_eq!((few.get(&'b'), few.get(&'d'), few.contains_key(&'c'), few.len()), (Some(&2), None, true, 3));
        few.remove(&'b');
        few.remove(&'d');
        assert!(few.keys().eq(&['a', 'c']) && few.values().eq(&[4, 3]));
        few.clear();
        assert!(few.is_empty() && few == SmallMap::default());
    }
}
