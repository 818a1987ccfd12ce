//! Message digests, which let a signature or a vote stand for a large value.

use super::Ideal;
use crate::merkle;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::hash::Hash;

/// The digest of a value.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Digest([u8; 32]);

impl From<[u8; 32]> for Digest {
    fn from(bytes: [u8; 32]) -> Self {
        Digest(bytes)
    }
}

impl fmt::Debug for Digest {
    /// Shows the first three bytes.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "x{:02x}{:02x}{:02x}", self.0[0], self.0[1], self.0[2])
    }
}

/// A collision-resistant hash function, which must be the same at all processes.
pub trait Digests {
    /// Returns the digest of `value`.
    fn digest<T: Serialize + Hash>(&self, value: &T) -> Digest;
}

/// A 64-bit hash, which does not resist chosen collisions.
impl Digests for Ideal {
    fn digest<T: Serialize + Hash>(&self, value: &T) -> Digest {
        let mut bytes = [0; 32];
        bytes[..8].copy_from_slice(&merkle::digest(value).to_le_bytes());
        Digest(bytes)
    }
}
