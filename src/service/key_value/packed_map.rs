//! A persistent ordered map with little overhead per entry.
//!
//! The nodes of an [`OrdMap`] have a fixed size, and are half empty after insertions in order. This map stores its
//! entries in sorted chunks without spare capacity, and uses an `OrdMap` only to find the chunk. A
//! [slice](PackedMap::slice) shares the chunks too, so a snapshot of the store costs almost no memory.

use imbl::OrdMap;
use serde::ser::SerializeSeq;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::borrow::Borrow;
use std::cmp::Ordering;
use std::fmt::{self, Debug, Formatter};
use std::hash::{Hash, Hasher};
use std::mem;
use std::ops::Bound::{self, Excluded, Included, Unbounded};
use std::sync::Arc;

/// The maximum number of entries in a chunk. A write copies its chunk if a clone shares it.
const CHUNK: usize = 32;

type Chunk<K, V> = Arc<Vec<(K, V)>>;

/// An ordered map that clones in constant time.
#[derive(Clone)]
pub struct PackedMap<K: Ord, V> {
    /// Non-empty chunks, each under a lower bound of its keys that exceeds all keys of the chunk before it.
    chunks: OrdMap<K, Chunk<K, V>>,
    len: usize,
}

impl<K: Ord, V> Default for PackedMap<K, V> {
    fn default() -> Self {
        PackedMap { chunks: OrdMap::new(), len: 0 }
    }
}

impl<K: Ord, V> PackedMap<K, V> {
    pub fn len(&self) -> usize {
        self.len
    }

    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    pub fn iter(&self) -> impl Iterator<Item = &(K, V)> {
        self.chunks.values().flat_map(|chunk| chunk.iter())
    }

    pub fn first(&self) -> Option<&(K, V)> {
        self.chunks.get_min()?.1.first()
    }

    pub fn last(&self) -> Option<&(K, V)> {
        self.chunks.get_max()?.1.last()
    }

    pub fn get<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        let (_, chunk) = self.chunks.get_prev(key)?;
        position(chunk, key).ok().map(|index| &chunk[index].1)
    }

    /// Returns the entries from a lower bound on, in order.
    pub fn range<'a, Q: Ord + ?Sized>(
        &'a self,
        from: Bound<&Q>,
    ) -> impl DoubleEndedIterator<Item = &'a (K, V)> + use<'a, K, V, Q>
    where
        K: Borrow<Q>,
    {
        self.chunks_from(from).flat_map(|(chunk, start)| &chunk[start..])
    }

    /// Returns the chunks from a lower bound on, each with the index of its first entry within the bound.
    fn chunks_from<'a, Q: Ord + ?Sized>(
        &'a self,
        from: Bound<&Q>,
    ) -> impl DoubleEndedIterator<Item = (&'a Chunk<K, V>, usize)> + use<'a, K, V, Q>
    where
        K: Borrow<Q>,
    {
        let first = match from {
            Included(key) | Excluded(key) => self.chunks.get_prev(key).map(|(bound, chunk)| {
                let skip = usize::from(matches!(from, Excluded(_)));
                (bound, chunk, position(chunk, key).map_or_else(|next| next, |found| found + skip))
            }),
            Unbounded => None,
        };
        let rest = self.chunks.range::<_, K>((first.map_or(Unbounded, |(bound, ..)| Excluded(bound)), Unbounded));
        first.map(|(_, chunk, start)| (chunk, start)).into_iter().chain(rest.map(|(_, chunk)| (chunk, 0)))
    }
}

impl<K: Ord + Clone, V: Clone> PackedMap<K, V> {
    /// Sets the value of a key, and returns the previous one.
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        let bound = self.chunks.get_prev(&key).map(|(bound, _)| bound.clone()).unwrap_or_else(|| {
            // The key precedes all others, so it becomes the bound of the first chunk.
            let first = self.chunks.get_min().map(|(bound, _)| bound.clone());
            let chunk = first.and_then(|bound| self.chunks.remove(&bound)).unwrap_or_default();
            self.chunks.insert(key.clone(), chunk);
            key.clone()
        });
        let chunk = Arc::make_mut(self.chunks.get_mut(&bound).expect("the bound was just found"));
        let index = match position(chunk, &key) {
            Ok(index) => return Some(mem::replace(&mut chunk[index], (key, value)).1),
            Err(index) => index,
        };
        chunk.reserve_exact(1);
        chunk.insert(index, (key, value));
        self.len += 1;
        if chunk.len() > CHUNK {
            let upper = chunk.split_off(CHUNK / 2);
            chunk.shrink_to_fit();
            self.chunks.insert(upper[0].0.clone(), Arc::new(upper));
        }
        None
    }

    /// Removes a key, and returns its value.
    pub fn remove(&mut self, key: &K) -> Option<V> {
        let (bound, chunk) = self.chunks.get_prev(key)?;
        let (bound, index) = (bound.clone(), position(chunk, key).ok()?);
        let chunk = Arc::make_mut(self.chunks.get_mut(&bound)?);
        let (_, value) = chunk.remove(index);
        chunk.shrink_to_fit();
        self.len -= 1;
        match chunk.len() {
            0 => _ = self.chunks.remove(&bound),
            len if len < CHUNK / 4 => self.merge_into_previous(&bound, len),
            _ => {}
        }
        Some(value)
    }

    /// Appends a small chunk of `len` entries to the chunk before it, if that has room.
    fn merge_into_previous(&mut self, bound: &K, len: usize) {
        let previous = self.chunks.range::<_, K>((Unbounded, Excluded(bound))).next_back();
        let previous = previous.filter(|(_, chunk)| chunk.len() + len <= CHUNK);
        if let Some((previous, chunk)) = previous.map(|(bound, chunk)| (bound.clone(), chunk.clone()))
            && let Some(small) = self.chunks.remove(bound)
        {
            self.chunks.insert(previous, Arc::new([&chunk[..], &small[..]].concat()));
        }
    }

    /// Returns the first `count` entries from a lower bound on, as a map that shares whole chunks with this one.
    pub fn slice(&self, from: Bound<&K>, count: usize) -> Self {
        let mut slice = PackedMap::default();
        for (chunk, start) in self.chunks_from(from) {
            let end = chunk.len().min(start + count - slice.len);
            slice.add(if end - start == chunk.len() { chunk.clone() } else { Arc::new(chunk[start..end].to_vec()) });
            if slice.len == count {
                break;
            }
        }
        slice
    }

    /// Inserts all entries of `other`, sharing its chunks if its keys come after those of this map.
    pub fn append(&mut self, other: &Self) {
        other.chunks.values().for_each(|chunk| self.add(chunk.clone()));
    }

    fn add(&mut self, chunk: Chunk<K, V>) {
        let Some((first, _)) = chunk.first() else { return };
        if self.last().is_none_or(|(last, _)| last < first) && chunk.is_sorted_by(|a, b| a.0 < b.0) {
            self.len += chunk.len();
            self.chunks.insert(first.clone(), chunk);
        } else {
            chunk.iter().for_each(|(key, value)| _ = self.insert(key.clone(), value.clone()));
        }
    }
}

fn position<K: Borrow<Q>, V, Q: Ord + ?Sized>(chunk: &[(K, V)], key: &Q) -> Result<usize, usize> {
    chunk.binary_search_by(|(other, _)| other.borrow().cmp(key))
}

impl<K: Ord, V: PartialEq> PartialEq for PackedMap<K, V> {
    fn eq(&self, other: &Self) -> bool {
        self.len == other.len && (self.chunks.ptr_eq(&other.chunks) || self.iter().eq(other.iter()))
    }
}

impl<K: Ord, V: Eq> Eq for PackedMap<K, V> {}

impl<K: Ord, V: Ord> PartialOrd for PackedMap<K, V> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<K: Ord, V: Ord> Ord for PackedMap<K, V> {
    fn cmp(&self, other: &Self) -> Ordering {
        self.iter().cmp(other.iter())
    }
}

impl<K: Ord + Hash, V: Hash> Hash for PackedMap<K, V> {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.len.hash(hasher);
        self.iter().for_each(|entry| entry.hash(hasher));
    }
}

impl<K: Ord + Debug, V: Debug> Debug for PackedMap<K, V> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.iter().map(|(key, value)| (key, value))).finish()
    }
}

/// Serializes the map like a `Vec` of pairs, which is the stored format of snapshots.
impl<K: Ord + Serialize, V: Serialize> Serialize for PackedMap<K, V> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut entries = serializer.serialize_seq(Some(self.len))?;
        self.iter().try_for_each(|entry| entries.serialize_element(entry))?;
        entries.end()
    }
}

impl<'d, K: Ord + Clone + Deserialize<'d>, V: Clone + Deserialize<'d>> Deserialize<'d> for PackedMap<K, V> {
    fn deserialize<D: Deserializer<'d>>(deserializer: D) -> Result<Self, D::Error> {
        let mut map = PackedMap::default();
        Vec::deserialize(deserializer)?.chunks(CHUNK).for_each(|chunk| map.add(Arc::new(chunk.to_vec())));
        Ok(map)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use std::collections::BTreeMap;

    fn pairs<'a>(entries: impl Iterator<Item = (&'a u16, &'a usize)>) -> Vec<(u16, usize)> {
        entries.map(|(key, value)| (*key, *value)).collect()
    }

    #[test]
    fn slices_and_their_union_share_the_chunks() {
        let mut map = PackedMap::default();
        (0..1000).for_each(|key| _ = map.insert(key, ()));
        let mut union = map.slice(Unbounded, 500);
        union.append(&map.slice(Excluded(&499), 500));
        assert_eq!(union, map);
        let copied = union.chunks.values().filter(|chunk| Arc::strong_count(chunk) == 1);
        assert_eq!(copied.count(), 2, "only the chunk at the boundary is split");
        assert!(map.chunks.values().all(|chunk| chunk.capacity() == chunk.len()));
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(32))]

        /// Each step inserts or removes a run of keys, so that chunks split, merge and disappear.
        #[test]
        fn it_behaves_like_a_btree_map(
            steps in proptest::collection::vec((any::<bool>(), 0..1000_u16, 1..400_u16, 1..4_usize), 1..16),
        ) {
            let (mut map, mut model) = (PackedMap::default(), BTreeMap::new());
            for (step, (inserts, first, count, stride)) in steps.into_iter().enumerate() {
                let (clone, before) = (map.clone(), pairs(model.iter()));
                for key in (first..first + count).step_by(stride) {
                    prop_assert_eq!(map.get(&key), model.get(&key));
                    match inserts {
                        true => prop_assert_eq!(map.insert(key, step), model.insert(key, step)),
                        false => prop_assert_eq!(map.remove(&key), model.remove(&key)),
                    }
                }
                prop_assert!(clone.iter().eq(&before));
                prop_assert_eq!(map.len(), model.len());
                for from in [Unbounded, Included(&count), Excluded(&count), Excluded(&first)] {
                    let expected = pairs(model.range((from, Unbounded)));
                    prop_assert!(map.range(from).eq(&expected));
                    prop_assert!(map.range(from).rev().eq(expected.iter().rev()));
                    prop_assert!(map.slice(from, 70).iter().eq(expected.iter().take(70)));
                }
            }
            let mut entries = pairs(model.iter());
            prop_assert_eq!(serde_json::to_string(&map)?, serde_json::to_string(&entries)?);
            entries.reverse();
            prop_assert_eq!(serde_json::from_str::<PackedMap<_, _>>(&serde_json::to_string(&entries)?)?, map);
        }
    }
}
