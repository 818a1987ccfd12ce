//! What Viewstamped Replication and Zab share. Both replace a backup's log as a whole when the primary changes.
//!
//! Public only because mutants of the protocols are compiled outside this crate: not a stable interface.

mod acknowledgements;
mod client;
mod transfer;

pub use acknowledgements::{Acknowledgements, majority_index};
pub use client::{Client, Forwarded};
pub use transfer::{Piece, Transfer};

use crate::broadcast::Deliver;
use crate::consensus::replicated_log::{self, Payload, limits::Limits};
use std::ops::Range;
use std::time::Duration;

/// A log of broadcasts. An entry's term is the view or epoch in which it was created, so two logs that contain the same
/// position are equal up to it.
pub type Log<P> = replicated_log::Log<Payload<Deliver<P>>>;
pub type Entries<P> = replicated_log::Run<Payload<Deliver<P>>>;

#[derive(Clone, Debug)]
pub struct Settings {
    pub timeout: Range<Duration>,
    pub heartbeat: Duration,
    pub limits: Limits,
}

impl Default for Settings {
    fn default() -> Self {
        Settings {
            timeout: Duration::from_millis(500)..Duration::from_secs(1),
            heartbeat: Duration::from_millis(50),
            limits: Limits { batch_bytes: 256 << 10, flight_bytes: 1 << 20, ..Limits::default() },
        }
    }
}

impl Settings {
    /// # Panics
    ///
    /// Panics if the timeout could expire between two heartbeats.
    pub fn with_timeouts(self, heartbeat: Duration, timeout: Range<Duration>) -> Self {
        assert!(
            Duration::ZERO < heartbeat && heartbeat < timeout.start && timeout.start <= timeout.end,
            "the heartbeat interval ({heartbeat:?}) must be positive, and below an ascending timeout ({timeout:?})"
        );
        Settings { heartbeat, timeout, ..self }
    }

    pub fn with_message_bytes(self, batch_bytes: u64) -> Self {
        Settings { limits: Limits { batch_bytes, ..self.limits }, ..self }
    }
}
