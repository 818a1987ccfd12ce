//! The memory of a table: its records as bytes, in sorted chunks.
//!
//! A tree with a node and two allocations for each record takes several times the size of a small record. Here only a
//! chunk has those. It also knows its first expiry, so the order of expiry needs no second copy of the keys.

use imbl::{OrdMap, OrdSet};
use std::cmp::Ordering;
use std::hash::{Hash, Hasher};
use std::iter;
use std::ops::Bound::{Excluded, Unbounded};
use std::ops::Range;
use std::sync::Arc;

/// The bytes above which a chunk is split, unless it has only one entry. Each change copies its chunk.
const CHUNK: usize = 2048;

/// The most bytes that the four numbers of an entry take.
const HEAD: usize = 40;

/// A record with its key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Entry<'b> {
    pub key: &'b [u8],
    pub index: u64,
    pub expires: u64,
    pub output: &'b [u8],
}

/// Entries in the order of their keys. Clones share the chunks, and no comparison depends on where those end.
#[derive(Clone, Default)]
pub struct Records {
    /// Non-empty chunks, each under a lower bound of its keys that exceeds all keys of the chunk before it.
    chunks: OrdMap<Arc<[u8]>, Chunk>,
    /// The first expiry and the bound of each chunk.
    by_expiry: OrdSet<(u64, Arc<[u8]>)>,
}

#[derive(Clone)]
struct Chunk {
    bytes: Arc<[u8]>,
    first_expiry: u64,
}

impl Records {
    pub fn get(&self, key: &[u8]) -> Option<Entry<'_>> {
        let (_, chunk) = self.chunks.get_prev(key)?;
        locate(&chunk.bytes, key).1
    }

    pub fn iter(&self) -> impl Iterator<Item = Entry<'_>> {
        self.chunks.values().flat_map(|chunk| entries(&chunk.bytes))
    }

    /// Returns the entries whose keys are greater than this one.
    pub fn after<'r>(&'r self, key: &'r [u8]) -> impl Iterator<Item = Entry<'r>> {
        let first = self.chunks.get_prev(key).map(|(_, chunk)| chunk);
        let rest = self.chunks.range::<_, [u8]>((Excluded(key), Unbounded)).map(|(_, chunk)| chunk);
        first.into_iter().chain(rest).flat_map(|chunk| entries(&chunk.bytes)).skip_while(move |entry| entry.key <= key)
    }

    pub fn first_expiry(&self) -> Option<u64> {
        self.by_expiry.get_min().map(|(expires, _)| *expires)
    }

    /// Adds an entry. If it replaces one with the same key, that is passed to `on_replaced`.
    pub fn insert(&mut self, entry: Entry<'_>, on_replaced: impl FnOnce(Entry<'_>)) {
        let (bound, old) = match self.chunks.get_prev(entry.key) {
            Some((bound, chunk)) => (bound.clone(), chunk.bytes.clone()),
            None => Default::default(),
        };
        let (place, replaced) = locate(&old, entry.key);
        if let Some(replaced) = replaced {
            on_replaced(replaced);
        }
        let numbers = (entry.key.len(), entry.output.len(), entry.index, entry.expires);
        let mut buffer = [0; HEAD];
        let head = postcard::to_slice(&numbers, &mut buffer).expect("any numbers fit");
        self.store(bound, &[&old[..place.start], head, entry.key, entry.output, &old[place.end..]].concat());
    }

    /// Removes the entry that expires first, and passes it to `on_removed`. In a tie that is the one with the lowest
    /// key, wherever the chunks end: replicas that have built their tables differently must remove the same entries.
    pub fn remove_first(&mut self, on_removed: impl FnOnce(Entry<'_>)) {
        let Some((expires, bound)) = self.by_expiry.get_min().cloned() else { return };
        let old = self.chunks[&bound].bytes.clone();
        let (place, entry) = places(&old).find(|(_, entry)| entry.expires == expires).expect("it is the chunk's first");
        on_removed(entry);
        let rest = [&old[..place.start], &old[place.end..]].concat();
        if rest.is_empty() {
            self.discard(&bound);
        } else if let Some((previous, merged)) = self.merged_with_previous(&bound, &rest) {
            self.discard(&bound);
            self.store(previous, &merged);
        } else {
            self.store(bound, &rest);
        }
    }

    /// Returns the bound of the chunk before a small one, and the bytes of both, if they fit into one chunk.
    fn merged_with_previous(&self, bound: &[u8], bytes: &[u8]) -> Option<(Arc<[u8]>, Vec<u8>)> {
        if bytes.len() >= CHUNK / 4 {
            return None;
        }
        let (previous, chunk) = self.chunks.range::<_, [u8]>((Unbounded, Excluded(bound))).next_back()?;
        (chunk.bytes.len() + bytes.len() <= CHUNK).then(|| (previous.clone(), [&chunk.bytes, bytes].concat()))
    }

    /// Sets the entries of the chunk with this bound, and splits it as often as necessary.
    fn store(&mut self, bound: Arc<[u8]>, bytes: &[u8]) {
        if bytes.len() > CHUNK
            && let Some((middle, upper_bound)) = division(bytes)
        {
            self.store(bound, &bytes[..middle]);
            return self.store(upper_bound, &bytes[middle..]);
        }
        let first_expiry = entries(bytes).map(|entry| entry.expires).min().expect("a chunk has an entry");
        let before = self.chunks.insert(bound.clone(), Chunk { bytes: bytes.into(), first_expiry });
        if let Some(before) = before {
            if before.first_expiry == first_expiry {
                return;
            }
            self.by_expiry.remove(&(before.first_expiry, bound.clone()));
        }
        self.by_expiry.insert((first_expiry, bound));
    }

    fn discard(&mut self, bound: &Arc<[u8]>) {
        let chunk = self.chunks.remove(bound).expect("the bound is that of a chunk");
        self.by_expiry.remove(&(chunk.first_expiry, bound.clone()));
    }
}

/// Returns the entries of a chunk, each with the bytes that it takes.
fn places(chunk: &[u8]) -> impl Iterator<Item = (Range<usize>, Entry<'_>)> {
    let mut end = 0;
    iter::from_fn(move || {
        let start = end;
        if start == chunk.len() {
            return None;
        }
        let ((key_length, output_length, index, expires), rest) =
            postcard::take_from_bytes(&chunk[start..]).expect("an entry begins with its numbers");
        let (key, rest) = rest.split_at(key_length);
        let (output, rest) = rest.split_at(output_length);
        end = chunk.len() - rest.len();
        Some((start..end, Entry { key, index, expires, output }))
    })
}

fn entries(chunk: &[u8]) -> impl Iterator<Item = Entry<'_>> {
    places(chunk).map(|(_, entry)| entry)
}

/// Returns the place of a key in a chunk, which is empty unless there is an entry with that key.
fn locate<'b>(chunk: &'b [u8], key: &[u8]) -> (Range<usize>, Option<Entry<'b>>) {
    match places(chunk).find(|(_, entry)| entry.key >= key) {
        Some((place, entry)) if entry.key == key => (place, Some(entry)),
        Some((place, _)) => (place.start..place.start, None),
        None => (chunk.len()..chunk.len(), None),
    }
}

/// Returns the start of the entry that divides a chunk most evenly, and a bound for the upper part.
fn division(chunk: &[u8]) -> Option<(usize, Arc<[u8]>)> {
    let neighbors = entries(chunk).zip(places(chunk).skip(1));
    let (lower, (place, upper)) = neighbors.min_by_key(|(_, (place, _))| place.start.abs_diff(chunk.len() / 2))?;
    // The keys between the parts go to the smaller one, so that a large output is not copied for each of them.
    let bound = if place.start > chunk.len() / 2 { [lower.key, &[0]].concat().into() } else { upper.key.into() };
    Some((place.start, bound))
}

impl PartialEq for Records {
    fn eq(&self, other: &Self) -> bool {
        self.chunks.ptr_eq(&other.chunks) || self.iter().eq(other.iter())
    }
}

impl Eq for Records {}

impl PartialOrd for Records {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Records {
    fn cmp(&self, other: &Self) -> Ordering {
        self.iter().cmp(other.iter())
    }
}

impl Hash for Records {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.iter().map(Some).chain([None]).for_each(|entry| entry.hash(hasher));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::random::Random;
    use std::collections::BTreeMap;
    use std::hash::{BuildHasher, RandomState};

    type Owned = (Vec<u8>, (u64, u64, Vec<u8>));

    fn owned(entry: Entry<'_>) -> Owned {
        (entry.key.into(), (entry.expires, entry.index, entry.output.into()))
    }

    fn add(records: &mut Records, (key, (expires, index, output)): &Owned) -> Option<Owned> {
        let mut replaced = None;
        records.insert(Entry { key, index: *index, expires: *expires, output }, |old| replaced = Some(owned(old)));
        replaced
    }

    fn numbered(number: u32, expires: u64, output_bytes: usize) -> Owned {
        (number.to_be_bytes().into(), (expires, u64::MAX, vec![7; output_bytes]))
    }

    /// The table grows and shrinks in turns. Keys are prefixes of each other, and many expire together.
    #[test]
    fn it_behaves_like_a_btree_map() {
        let mut random = Random::new(1);
        let mut below = |limit: u64| random.next_number() % limit;
        let mut records = Records::default();
        let mut model = BTreeMap::<Vec<u8>, _>::new();
        for step in 0..6000 {
            let key = Vec::from_iter((0..below(7)).map(|_| below(3) as u8));
            assert_eq!(records.get(&key).map(|entry| owned(entry).1).as_ref(), model.get(&key));
            let later = model.range((Excluded(key.clone()), Unbounded)).map(|(key, _)| &key[..]);
            assert!(records.after(&key).map(|entry| entry.key).take(3).eq(later.take(3)));
            if below(10) < [9, 2][step / 500 % 2] {
                let length = if below(30) == 0 { below(3 * CHUNK as u64) } else { below(150) };
                let value = (below(20), below(u64::MAX), vec![step as u8; length as usize]);
                let replaced = add(&mut records, &(key.clone(), value.clone()));
                assert_eq!(replaced.map(|(_, value)| value), model.insert(key, value));
            } else {
                let first = model.iter().map(|(key, value)| (value.0, key)).min();
                assert_eq!(records.first_expiry(), first.map(|(expires, _)| expires));
                let first = first.map(|(_, key)| key.clone());
                let mut removed = None;
                records.remove_first(|entry| removed = Some(owned(entry)));
                assert_eq!(removed, first.and_then(|key| model.remove_entry(&key)));
            }
            assert_eq!(records.by_expiry.len(), records.chunks.len());
        }
        assert!(records.iter().map(owned).eq(model));
    }

    #[test]
    fn the_order_of_insertion_affects_no_comparison_and_no_clone() {
        let mut ascending = Records::default();
        let mut descending = Records::default();
        for number in 0..100 {
            add(&mut ascending, &numbered(number, 0, 100));
            add(&mut descending, &numbered(99 - number, 0, 100));
        }
        assert!(!ascending.chunks.keys().eq(descending.chunks.keys()));
        let clone = ascending.clone();
        ascending.remove_first(|_| {});
        assert!(clone == descending && clone < ascending);
        let hasher = RandomState::new();
        assert_eq!(hasher.hash_one(&clone), hasher.hash_one(&descending));
    }

    #[test]
    fn chunks_are_merged_as_their_entries_expire() {
        let mut records = Records::default();
        (0..2000).for_each(|number| _ = add(&mut records, &numbered(number, (number % 20).into(), 30)));
        (0..1900).for_each(|_| records.remove_first(|_| {}));
        let bytes: usize = records.chunks.values().map(|chunk| chunk.bytes.len()).sum();
        assert!(bytes / records.chunks.len() >= CHUNK / 4, "{bytes} bytes in {} chunks", records.chunks.len());
    }

    #[test]
    fn a_large_output_is_not_copied_for_each_key_beside_it() {
        let mut records = Records::default();
        let large = numbered(1000, 0, 10 * CHUNK);
        for entry in [&large, &numbered(0, 0, 1), &numbered(2000, 0, 1)] {
            add(&mut records, entry);
        }
        let chunk = |records: &Records| records.chunks.get_prev(&large.0[..]).unwrap().1.bytes.clone();
        let before = chunk(&records);
        for number in [1, 999, 1999, 1001] {
            add(&mut records, &numbered(number, 0, 1));
        }
        assert!(Arc::ptr_eq(&before, &chunk(&records)));
    }
}
