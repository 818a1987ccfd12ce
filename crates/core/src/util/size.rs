//! Estimates the size of a value in bytes, so that a handler can bound its messages without serializing them.

use std::hash::{Hash, Hasher};

/// Returns an estimate of the number of bytes in `value`: the number that it feeds to a [`Hasher`].
///
/// The result is deterministic, so handlers may depend on it. Strings and slices of integers are measured in constant
/// time, other collections in time linear in their length. Integers count with their full width, so the estimate is
/// usually above the encoded size. It is too low for a type whose [`Hash`] leaves out part of its data.
///
/// Lengths, enum tags and `usize` count as eight bytes on every target. The exception is a slice, array or `Vec` of
/// `usize` or `isize`, which the standard library hashes as raw memory.
///
/// ```
/// let command = ("key".to_string(), vec![0_u8; 1000]);
/// assert!((1003..1020).contains(&synod::size::of(&command)));
/// ```
#[inline]
pub fn of<T: Hash + ?Sized>(value: &T) -> u64 {
    let mut counter = Counter(0);
    value.hash(&mut counter);
    counter.0
}

struct Counter(u64);

impl Hasher for Counter {
    #[inline]
    fn write(&mut self, bytes: &[u8]) {
        self.0 = self.0.saturating_add(bytes.len() as u64);
    }

    #[inline]
    fn write_usize(&mut self, word: usize) {
        self.write_u64(word as u64);
    }

    fn finish(&self) -> u64 {
        self.0
    }
}
