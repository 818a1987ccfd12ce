//! An interner that all threads share: assigns a numeric ID to each value.

use super::hash::Mix;
use super::hash_order::has_hash_map;
use std::collections::HashMap;
use std::hash::{BuildHasher, BuildHasherDefault, Hash};
use std::sync::{Arc, PoisonError, RwLock, RwLockReadGuard};

/// A pool of values. Equal values have equal numbers, in the order in which they were added.
///
/// Values are found by their hashes and then compared, so collisions cost time, and nothing else.
pub(super) struct Pool<T: ?Sized> {
    entries: RwLock<Entries<T>>,
}

/// The values of a pool.
pub(super) struct Entries<T: ?Sized> {
    /// The values, by number.
    pub values: Vec<Arc<T>>,
    index: Index,
    /// Whether a value replaces an equal one.
    renews: bool,
}

/// Finds numbers by hashes. It does not depend on the type of the values, so it is compiled once.
#[derive(Default)]
struct Index {
    /// For each hash, the last number with it …
    latest: HashMap<u64, u32, BuildHasherDefault<Mix>>,
    /// … and for each number, the number before it with the same hash.
    earlier: Vec<Option<u32>>,
}

impl Index {
    fn latest(&self, hash: u64) -> Option<u32> {
        self.latest.get(&hash).copied()
    }

    /// Returns the next number, for a value with this hash.
    fn add(&mut self, hash: u64) -> u32 {
        let number =
            u32::try_from(self.earlier.len()).expect("a system must have fewer than 2^32 distinct local values");
        self.earlier.push(self.latest.insert(hash, number));
        number
    }
}

impl<T: PartialEq + Hash + ?Sized> Pool<T> {
    pub fn new() -> Self {
        Pool { entries: RwLock::new(Entries { values: Vec::new(), index: Index::default(), renews: false }) }
    }

    /// Returns the number of a value, which is added if it is new.
    pub fn number(&self, value: T) -> u32
    where
        T: Sized,
    {
        self.number_shared(Arc::new(value))
    }

    /// Returns the number of a shared value, which is added if it is new.
    pub fn number_shared(&self, value: Arc<T>) -> u32 {
        let hash = BuildHasherDefault::<Mix>::default().hash_one(&*value);
        let mut entries = self.entries.write().unwrap_or_else(PoisonError::into_inner);
        let mut candidate = entries.index.latest(hash);
        while let Some(number) = candidate {
            if *entries.values[number as usize] == *value {
                if entries.renews {
                    entries.values[number as usize] = value;
                }
                return number;
            }
            candidate = entries.index.earlier[number as usize];
        }
        entries.values.push(value);
        entries.index.add(hash)
    }

    /// Returns the numbers of values, most of which have one of `numbers`, in the same order: those are found without
    /// hashing.
    pub fn number_among(&self, values: Vec<Arc<T>>, numbers: &[u32]) -> Vec<u32> {
        let entries = self.read();
        let mut rest = numbers.iter();
        let mut found = Vec::with_capacity(values.len());
        for value in values {
            let mut ahead = rest.clone();
            let number = ahead.find(|number| *entries.values[**number as usize] == *value).copied();
            if number.is_some() {
                rest = ahead;
            }
            found.push(number.ok_or(value));
        }
        // Adding a value takes the lock for writing.
        drop(entries);
        found.into_iter().map(|found| found.unwrap_or_else(|value| self.number_shared(value))).collect()
    }

    /// Makes each value from now on replace an equal one, from which it may differ in the order of a hash map. Returns
    /// whether a value seems to contain such a map.
    pub fn renew(&self) -> bool {
        let mut entries = self.entries.write().unwrap_or_else(PoisonError::into_inner);
        entries.renews = true;
        entries.values.iter().any(has_hash_map)
    }

    pub fn read(&self) -> RwLockReadGuard<'_, Entries<T>> {
        self.entries.read().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn get(&self, number: u32) -> Arc<T> {
        self.read().values[number as usize].clone()
    }

    pub fn get_all(&self, numbers: &[u32]) -> Vec<Arc<T>> {
        let entries = self.read();
        numbers.iter().map(|number| entries.values[*number as usize].clone()).collect()
    }

    /// Extends `copies`, which has a `copy` of each of the first values, so that it covers these numbers.
    #[inline]
    pub fn copy_up_to<U>(&self, numbers: &[u32], copies: &mut Vec<U>, copy: impl Fn(Arc<T>) -> U) {
        let known = copies.len() as u32;
        if numbers.iter().fold(false, |is_missing, number| is_missing | (*number >= known)) {
            self.tell(copies, |value| copy(value.clone()));
        }
    }

    /// Extends `known` with `of` each value that it does not cover yet.
    pub fn tell<U>(&self, known: &mut Vec<U>, of: impl Fn(&Arc<T>) -> U) {
        let entries = self.read();
        let unknown = &entries.values[known.len()..];
        known.extend(unknown.iter().map(of));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::hash::Hasher;

    /// All of these have the same hash.
    #[derive(PartialEq)]
    struct Colliding(u8);

    impl Hash for Colliding {
        fn hash<H: Hasher>(&self, _: &mut H) {}
    }

    #[test]
    fn equal_hashes_do_not_make_values_equal() {
        let pool = Pool::new();
        let numbers = [7, 8, 9, 8, 7, 9].map(|value| pool.number(Colliding(value)));
        assert_eq!(numbers, [0, 1, 2, 1, 0, 2]);
        assert_eq!(pool.get(1).0, 8);
    }

    #[test]
    fn number_among_reuses_known_ids_and_interns_new_values() {
        let pool = Pool::new();
        let numbers = ["a", "b", "c"].map(|value| pool.number(value));
        let among = |values: &[&'static str]| {
            pool.number_among(values.iter().map(|value| Arc::new(*value)).collect(), &numbers)
        };
        assert_eq!(among(&["a", "b", "c"]), [0, 1, 2]);
        assert_eq!(among(&["a", "c"]), [0, 2]);
        assert_eq!(among(&["c", "new", "a", "new", "b"]), [2, 3, 0, 3, 1]);
    }
}
