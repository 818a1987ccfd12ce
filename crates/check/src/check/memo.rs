//! Lookup tables on the hot path of every step: maps from one-word keys to small integers, and sets of pairs.

use super::hash;

/// The key of an empty slot.
const NONE: u64 = u64::MAX;

/// A hash table with open addressing, from which nothing is removed.
pub(super) struct Memo<V = u32> {
    slots: Vec<(u64, V)>,
    count: usize,
}

impl<V: Copy + Default> Memo<V> {
    pub fn new() -> Self {
        Memo { slots: vec![(NONE, V::default()); 64], count: 0 }
    }

    #[inline]
    pub fn get(&self, key: u64) -> Option<V> {
        let (found, value) = self.slots[self.slot(key)];
        (found != NONE).then_some(value)
    }

    pub fn len(&self) -> usize {
        self.count
    }

    /// Returns the value of a key, which is added with the default value if it is new.
    pub fn entry(&mut self, key: u64) -> &mut V {
        if self.get(key).is_none() {
            self.insert(key, V::default());
        }
        let slot = self.slot(key);
        &mut self.slots[slot].1
    }

    /// Adds a key that is not there yet. The key must not be 2^64 - 1.
    pub fn insert(&mut self, key: u64, value: V) {
        // A collision costs a mispredicted branch, so tables that fit into the cache are kept emptier.
        let spread = if self.slots.len() < 1 << 14 { 8 } else { 2 };
        if self.count * spread >= self.slots.len() {
            let larger = vec![(NONE, V::default()); self.slots.len() * 2];
            for entry in std::mem::replace(&mut self.slots, larger) {
                if entry.0 != NONE {
                    let slot = self.slot(entry.0);
                    self.slots[slot] = entry;
                }
            }
        }
        let slot = self.slot(key);
        self.slots[slot] = (key, value);
        self.count += 1;
    }

    /// Returns the slot of a key, or the empty slot where it belongs.
    #[inline]
    fn slot(&self, key: u64) -> usize {
        let mask = self.slots.len().wrapping_sub(1);
        let mut slot = hash::of_word(key) as usize & mask;
        while self.slots[slot].0 != key && self.slots[slot].0 != NONE {
            slot = (slot + 1) & mask;
        }
        slot
    }
}

/// A set of pairs of small numbers, with a bit for each pair.
pub(super) struct Pairs {
    bits: Vec<u64>,
    /// The number of words for each first number, a power of two.
    words: usize,
}

impl Pairs {
    pub fn new() -> Self {
        Pairs { bits: Vec::new(), words: 1 }
    }

    #[inline]
    pub fn has(&self, first: u32, second: u32) -> bool {
        let word = second as usize / 64;
        let bits = self.bits.get(first as usize * self.words + word);
        word < self.words && bits.is_some_and(|bits| bits >> (second % 64) & 1 == 1)
    }

    /// Returns, as bits, which of the 64 second numbers from `64 * index` on are paired with `first`.
    #[inline]
    pub fn word(&self, first: u32, index: usize) -> u64 {
        self.bits.get(first as usize * self.words + index).filter(|_| index < self.words).map_or(0, |bits| *bits)
    }

    pub fn insert(&mut self, first: u32, second: u32) {
        *self.word_mut(first, second as usize / 64) |= 1 << (second % 64);
    }

    fn word_mut(&mut self, first: u32, word: usize) -> &mut u64 {
        if word >= self.words {
            self.widen((word + 1).next_power_of_two());
        }
        let place = first as usize * self.words + word;
        if place >= self.bits.len() {
            self.bits.resize((first as usize + 1) * self.words, 0);
        }
        &mut self.bits[place]
    }

    /// Returns whether `first` is paired with all numbers in the bit set `seconds`.
    #[inline]
    pub fn has_all(&self, first: u32, seconds: &[u64]) -> bool {
        seconds.iter().enumerate().all(|(index, bits)| bits & !self.word(first, index) == 0)
    }

    /// Pairs `first` with all numbers in the bit set `seconds`.
    pub fn insert_all(&mut self, first: u32, seconds: &[u64]) {
        seconds.iter().enumerate().for_each(|(index, bits)| *self.word_mut(first, index) |= bits);
    }

    fn widen(&mut self, words: usize) {
        let narrow = std::mem::take(&mut self.bits);
        for old in narrow.chunks(self.words) {
            self.bits.extend_from_slice(old);
            self.bits.resize(self.bits.len() + words - self.words, 0);
        }
        self.words = words;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pairs_survive_resizing() {
        let mut pairs = Pairs::new();
        let is_in = |first: u32, second: u32| (first * 7 + second).is_multiple_of(3);
        for second in (0..300).rev() {
            for first in (0..20).filter(|first| is_in(*first, second)) {
                pairs.insert(first, second);
            }
        }
        assert!((0..25).all(|first| {
            (0..700).all(|second| pairs.has(first, second) == (first < 20 && second < 300 && is_in(first, second)))
        }));
        assert!((0..25).all(|first| {
            (0..700).all(|second| {
                pairs.has(first, second) == (pairs.word(first, second as usize / 64) >> (second % 64) & 1 == 1)
            })
        }));
    }

    #[test]
    fn entries_survive_resizing() {
        let mut memo = Memo::new();
        for key in 0..1_000 {
            assert_eq!(memo.get(key << 40), None);
            memo.insert(key << 40, key as u32 + 1);
        }
        assert!((0..1_000).all(|key| memo.get(key << 40) == Some(key as u32 + 1)));
        assert_eq!(memo.get(1), None);
    }
}
