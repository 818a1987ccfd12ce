//! Fast, deterministic hashes of small numbers. Collisions are resolved by comparing keys.

use std::hash::{BuildHasherDefault, Hasher};

const MULTIPLIER: u64 = 0x9E37_79B9_7F4A_7C15;

/// A hasher for keys that consist of a few integers.
#[derive(Clone, Copy, Default)]
pub(super) struct Mix(u64);

impl Hasher for Mix {
    #[inline]
    fn finish(&self) -> u64 {
        avalanche(self.0)
    }

    #[inline]
    fn write(&mut self, bytes: &[u8]) {
        let (words, rest) = bytes.as_chunks();
        for word in words {
            self.write_u64(u64::from_le_bytes(*word));
        }
        if !rest.is_empty() {
            // A copy of unknown length would call `memcpy`.
            self.write_u64(rest.iter().rev().fold(0, |word, byte| word << 8 | u64::from(*byte)));
        }
    }

    #[inline]
    fn write_u8(&mut self, number: u8) {
        self.write_u64(number.into());
    }

    #[inline]
    fn write_u16(&mut self, number: u16) {
        self.write_u64(number.into());
    }

    #[inline]
    fn write_usize(&mut self, number: usize) {
        self.write_u64(number as u64);
    }

    #[inline]
    fn write_u128(&mut self, number: u128) {
        self.write_u64(number as u64);
        self.write_u64((number >> u64::BITS) as u64);
    }

    #[inline]
    fn write_u32(&mut self, number: u32) {
        self.write_u64(number.into());
    }

    #[inline]
    fn write_u64(&mut self, number: u64) {
        self.0 = fold(self.0, number);
    }
}

/// Maps whose keys consist of a few integers.
pub(super) type Map<K, V> = std::collections::HashMap<K, V, BuildHasherDefault<Mix>>;

/// Sets whose members consist of a few integers.
pub(super) type Set<K> = std::collections::HashSet<K, BuildHasherDefault<Mix>>;

/// Returns the hash of one number.
#[inline]
pub(super) fn of_word(number: u64) -> u64 {
    let product = u128::from(number) * u128::from(MULTIPLIER);
    (product >> u64::BITS) as u64 ^ product as u64
}

/// Returns the hash of a row's quads, which depends on the seed.
#[inline]
pub(super) fn of_quads(seed: u64, quads: impl Iterator<Item = u64>) -> u64 {
    avalanche(quads.fold(seed, fold))
}

/// Returns the hash of two numbers, which depends on their order.
#[inline]
pub(super) fn pair(one: u64, other: u64) -> u64 {
    avalanche(fold(one, other))
}

#[inline]
fn fold(hash: u64, number: u64) -> u64 {
    (hash.rotate_left(23) ^ number).wrapping_mul(MULTIPLIER)
}

#[inline]
fn avalanche(mut hash: u64) -> u64 {
    hash ^= hash >> 32;
    hash = hash.wrapping_mul(0xD6E8_FEB8_6659_FD93);
    hash ^= hash >> 32;
    hash
}
