//! The messages with which replicas read each other's clocks. Times are milliseconds since the Unix epoch.

use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) enum ClockNote {
    Request,
    Response(Reading),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) struct Reading {
    /// The sender's clock.
    pub own: u64,
    /// The time that the clocks of a majority have reached, if the sender has read that many.
    pub agreed: Option<u64>,
}
