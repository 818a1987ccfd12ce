//! Idempotency keys: the table in which the key-value store and `Replicated` keep the outputs of requests for retries.
//!
//! A key lasts for its whole [`Retention`]. It is never forgotten to make room, and the date has no effect on it.
//!
//! The [`Table`] has a [`Clock`] of its own, which only a [`Tick`] in the log advances. Every replica measures with a
//! [`Timer`], on its monotonic clock, how long it has seen the current reading. The leader proposes that time as the
//! next tick. A tick applies only to the reading that it was measured from, so no time is counted twice. A restart
//! loses the time since the last tick, which only makes keys last longer.

mod clock;
mod records;
mod table;
#[cfg(test)]
mod tests;

pub use clock::{Clock, Schedule, Tick, Timer};
pub use table::{Packed, Record, Table};

use serde::{Deserialize, Serialize};
use std::time::Duration;

/// How long, and up to which size, a replica asks its cluster to keep keys and outputs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Retention {
    /// The minimum time for which a key is kept.
    pub time: Duration,
    /// The [size](Table::bytes) of the table from which new keys are refused.
    pub bytes: u64,
}

impl Retention {
    /// The default time: a day.
    pub const DEFAULT_TIME: Duration = Duration::from_secs(24 * 3600);

    /// Returns the default limit for a process with this much memory: a sixteenth of it, up to 1 GiB. The rest is for
    /// the state, the log, and a second copy of the table and the state while a replica receives a snapshot.
    pub fn default_bytes(memory: u64) -> u64 {
        (memory / 16).min(1 << 30)
    }

    /// Keeps each key for `time`, and refuses new keys once the table has `bytes`.
    pub const fn new(time: Duration, bytes: u64) -> Self {
        Retention { time, bytes }
    }

    /// Returns the time in milliseconds.
    pub fn millis(self) -> u64 {
        u64::try_from(self.time.as_millis()).unwrap_or(u64::MAX)
    }
}
