//! Detects the hash maps that user code creates or stores. Their iteration order depends on a random seed.

use std::fmt::{self, Write};
use std::hash::{BuildHasher, Hash, Hasher, RandomState};

/// Returns the result of `compute`, and whether it has created one of the standard library's hash maps or sets.
pub(super) fn creates_hasher<T>(compute: impl FnOnce() -> T) -> (T, bool) {
    let before = next_hasher_key();
    let result = compute();
    (result, next_hasher_key().zip(before).is_some_and(|(now, before)| now != before.wrapping_add(1)))
}

/// Returns the key of a new hasher. The standard library adds one for each hasher that a thread creates, and shows the
/// key only in `Debug` output. If that changes, a test fails, and calls are merely repeated less often.
fn next_hasher_key() -> Option<u64> {
    let mut key = FirstNumber(None);
    let _ = write!(key, "{:?}", RandomState::new().build_hasher());
    key.0
}

/// Keeps the first number that is written, and then fails, which ends the formatting.
struct FirstNumber(Option<u64>);

impl Write for FirstNumber {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        self.0 = self.0.or_else(|| text.parse().ok());
        if self.0.is_some() { Err(fmt::Error) } else { Ok(()) }
    }
}

/// Returns whether `value` seems to contain a `HashableHashMap` or `HashableHashSet` with several entries. Those feed
/// the sorted hashes of their entries to a hasher. A false positive only costs time.
pub(super) fn has_hash_map(value: &(impl Hash + ?Sized)) -> bool {
    let mut probe = Probe::default();
    value.hash(&mut probe);
    probe.has_sorted_hashes
}

#[derive(Default)]
struct Probe {
    last_hash: Option<u64>,
    has_sorted_hashes: bool,
}

impl Hasher for Probe {
    fn write(&mut self, _: &[u8]) {
        self.last_hash = None;
    }

    fn write_u64(&mut self, word: u64) {
        // A hash has this many bits set, unlike a counter, a flag or a limit.
        let hash = (word >> 40 != 0 && (12..=52).contains(&word.count_ones())).then_some(word);
        self.has_sorted_hashes |= self.last_hash.is_some() && self.last_hash < hash;
        self.last_hash = hash;
    }

    fn finish(&self) -> u64 {
        0
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use stateright::util::{HashableHashMap, HashableHashSet};
    use std::collections::{BTreeSet, HashSet};

    #[test]
    fn the_creation_of_a_hash_map_is_noticed() {
        assert!(creates_hasher(HashSet::<u8>::new).1 && !creates_hasher(BTreeSet::<u8>::new).1);
    }

    #[test]
    fn the_collections_of_stateright_are_recognized() {
        assert!(has_hash_map(&(7, HashableHashSet::<_>::from_iter([1, 2]))));
        assert!(has_hash_map(&Some(HashableHashMap::<_, _>::from_iter([(1, 1), (2, 1)]))));
        assert!(!has_hash_map(&BTreeSet::from([1, 2, 1 << 63, u64::MAX])));
    }
}
