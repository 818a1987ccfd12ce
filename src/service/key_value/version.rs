//! Versions for the register-based store.

use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::fmt;

/// The unique ID of a write. Equal versions of a key therefore have equal values. Comparing two versions does not show
/// which write came later.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Version {
    /// The process that performed the write.
    pub writer: Id,
    /// The incarnation of that process.
    pub incarnation: u64,
    /// The sequence number of the write within that incarnation, starting at 1.
    pub number: u64,
}

impl fmt::Display for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}-{}", usize::from(self.writer), self.incarnation, self.number)
    }
}
