//! The messages with which replicas read each other's dates, and the leader's monotonic clock.

use crate::runtime::replica::values::reading;
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) enum ClockNote {
    Request,
    Response(Reading),
    LeaderRequest(Asked),
    LeaderResponse(Asked, reading::Reading),
}

/// The moment of a request, which only its sender can interpret.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) struct Asked {
    /// A random number for each run of the sender.
    pub incarnation: u64,
    pub uptime_millis: u64,
}

/// Its times are milliseconds since the Unix epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) struct Reading {
    /// The sender's clock.
    pub own: u64,
    /// The time that the clocks of a majority have reached, if the sender has read that many.
    pub agreed: Option<u64>,
}
