//! A stored value, and its size.

use super::{Bytes, Key};
use serde::{Deserialize, Serialize};

/// The memory that a command or a key takes in addition to its bytes.
const BESIDE: u64 = 256;

/// A value and its version.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Held {
    /// The sequence number of the write that set the value.
    pub version: u64,
    /// The value.
    pub value: Bytes,
}

/// Returns the weight of a key with its value, in bytes.
pub(super) fn weight(key: &Key, value: &[u8]) -> u64 {
    (key.len() + value.len()) as u64 + BESIDE
}
