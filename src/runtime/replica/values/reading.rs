//! A reading of a leader's monotonic clock, from which the log derives the [elapsed time](super::Context::elapsed).

use serde::{Deserialize, Serialize};

/// Only readings of one tenure can be compared.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) struct Reading {
    pub tenure: Tenure,
    pub millis: u64,
}

/// One leadership. A later one is greater.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) struct Tenure {
    /// The number of restores and recoveries that have led to the cluster. Each of them starts the terms again.
    pub restores: u32,
    pub term: u64,
    pub leader: u8,
}
