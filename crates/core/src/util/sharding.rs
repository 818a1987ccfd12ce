//! Consistent hashing: a key belongs to the server that owns the next point on a hash ring.
//!
//! **Guarantees** that adding or removing a server moves only the keys that it gains or loses. The same servers produce
//! the same ring in any insertion order, on every machine and in every version. The hash does not protect against keys
//! chosen to collide.
//!
//! **Source**: Rudder, *Distributed Systems* (BU CS351, 2025), §2.9. **Checked by** the harness `proofs/sharding.rs`.
//!
//! ```
//! use synod::sharding::{Ring, hash};
//!
//! let mut ring = Ring::default();
//! ["a", "b", "c"].into_iter().for_each(|server| ring.add(server, hash(server), 100));
//! let copies: Vec<&str> = ring.servers(hash("cart/7")).take(2).copied().collect();
//! ring.remove(&copies[0]);
//! assert_eq!(ring.owner(hash("cart/7")), Some(&copies[1]));
//! ```

#![doc(alias("consistent hashing"))]

use crate::random::Random;
use std::collections::BTreeSet;

/// Returns the position of a key on the ring: its 64-bit FNV-1a hash, mixed with SplitMix64. Unlike the standard
/// library's hashers, this function does not change between Rust versions.
pub fn hash(key: impl AsRef<[u8]>) -> u64 {
    let folded = key
        .as_ref()
        .iter()
        .fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| (hash ^ u64::from(*byte)).wrapping_mul(0x100_0000_01b3));
    Random::new(folded).next_number()
}

/// A hash ring of points (virtual nodes), each owned by a server `S`. At equal points, the smaller server comes first.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Ring<S>(Vec<(u64, S)>);

impl<S> Default for Ring<S> {
    fn default() -> Self {
        Ring(Vec::new())
    }
}

impl<S: Ord + Clone> Ring<S> {
    /// Adds `points` virtual nodes for `server`, derived from `seed`, which must be unique to it. Its share of the keys
    /// is proportional to `points`, with a relative error of about `1 / √points`.
    pub fn add(&mut self, server: S, seed: u64, points: usize) {
        let mut random = Random::new(seed);
        self.add_at(server, (0..points).map(|_| random.next_number()));
    }

    /// Adds virtual nodes for `server` at the given positions.
    pub fn add_at(&mut self, server: S, points: impl IntoIterator<Item = u64>) {
        self.0.extend(points.into_iter().map(|point| (point, server.clone())));
        self.0.sort();
        self.0.dedup();
    }

    /// Removes all points of `server`.
    pub fn remove(&mut self, server: &S) {
        self.0.retain(|(_, other)| other != server);
    }

    /// Returns the server that owns `hash`, or `None` if the ring is empty. Takes logarithmic time.
    pub fn owner(&self, hash: u64) -> Option<&S> {
        self.clockwise(hash).next()
    }

    /// Returns each server once, starting with the owner of `hash`: the preference list for its replicas.
    pub fn servers(&self, hash: u64) -> impl Iterator<Item = &S> {
        let mut met = BTreeSet::new();
        self.clockwise(hash).filter(move |server| met.insert(*server))
    }

    fn clockwise(&self, hash: u64) -> impl Iterator<Item = &S> {
        let (before, after) = self.0.split_at(self.0.partition_point(|(point, _)| *point < hash));
        after.iter().chain(before).map(|(_, server)| server)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Figures 2.49 and 2.50.
    #[test]
    fn removing_one_of_four_servers_moves_a_quarter_of_keys_but_modulo_hashing_three_quarters() {
        let mut ring = Ring::default();
        (0..4).for_each(|server| ring.add_at(server, [128 * server + 127]));
        ring.remove(&1);
        assert_eq!(
            [0, 1, 2, 3].map(|server| (0..512).filter(|hash| ring.owner(*hash) == Some(&server)).count()),
            [128, 0, 256, 128]
        );
        assert_eq!((0..12).filter(|hash| hash % 4 != hash % 3).count(), 9);
    }

    #[test]
    fn many_points_share_the_keys_evenly() {
        let (mut ring, mut keys) = (Ring::default(), [0; 4]);
        (0..4).for_each(|server| ring.add(server, server as u64, 400));
        (0..40_000).for_each(|key| keys[*ring.owner(hash(key.to_string())).unwrap()] += 1);
        assert!(keys.iter().all(|count| (8_500..11_500).contains(count)), "{keys:?}");
    }

    /// Stored data depends on it.
    #[test]
    fn the_hash_does_not_change() {
        assert_eq!(hash("a"), 0x5f29_c2aa_dd9b_8527);
    }
}
