//! Hybrid logical clocks (HLC): timestamps that respect happens-before and stay close to physical time.
//!
//! **Guarantees**: if event a happened before event b, then a has the smaller timestamp. Every process must timestamp
//! its events with [`tick`], attach the timestamp to each message, and timestamp each receipt with [`receive`]. A
//! timestamp's physical time is at least the local clock's reading, and at most the largest reading of any clock so
//! far. So if every clock is accurate to within e, every timestamp is too.
//!
//! **Model**: any network, any timing. Clocks may be wrong, stop or jump backward, which affects accuracy but never the
//! order. A process that recovers from a crash must have persisted its last timestamp, or wait until its clock has
//! passed it.
//!
//! **Source**: named in Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 4.1; described in the
//! documentation of CockroachDB's package `hlc`.
//!
//! **Cost**: two numbers in each message.
//!
//! **Bad input**: a timestamp far in the future would permanently advance every clock that it reaches. It is rejected
//! with an error, and the caller should drop the message that carried it.

#![doc(alias("HLC", "hybrid logical clock"))]

use serde::{Deserialize, Serialize};
use std::fmt;

/// A hybrid logical timestamp.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
pub struct Stamp {
    /// The physical component, in the same unit as the clock readings.
    pub time: u64,
    /// The logical component, which orders causally related events with the same `time`.
    pub count: u64,
}

/// The error returned when a timestamp is too far ahead of the receiver's clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Ahead {
    /// How far the timestamp is ahead of the clock.
    pub by: u64,
    /// The maximum allowed offset.
    pub tolerance: u64,
}

impl fmt::Display for Ahead {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Ahead { by, tolerance } = self;
        write!(
            f,
            "timestamp is {by} ahead of the local clock, but the tolerance is {tolerance}: synchronize the clocks"
        )
    }
}

impl std::error::Error for Ahead {}

/// Returns the timestamp of a process's next event, given its `last` timestamp and its physical clock's `reading`.
///
/// # Panics
///
/// Panics if the logical counter overflows, which takes 2⁶⁴ events with the same physical time.
pub fn tick(last: Stamp, reading: u64) -> Stamp {
    if reading > last.time {
        Stamp { time: reading, count: 0 }
    } else {
        Stamp { count: last.count.checked_add(1).expect("the logical counter overflowed u64"), ..last }
    }
}

/// Returns the timestamp for receiving a message with timestamp `sent`. `tolerance` is the maximum offset between any
/// two clocks.
///
/// ```
/// use synod::time::hybrid::{Stamp, receive, tick};
///
/// let sent = tick(Stamp::default(), 1_005);
/// // The receiver's clock is behind, and its event is stamped after the sending all the same.
/// assert_eq!(receive(Stamp::default(), sent, 1_000, 10), Ok(Stamp { time: 1_005, count: 1 }));
/// let refused = receive(Stamp::default(), sent, 900, 10).unwrap_err();
/// let why = "timestamp is 105 ahead of the local clock, but the tolerance is 10: synchronize the clocks";
/// assert_eq!(refused.to_string(), why);
/// ```
///
/// # Errors
///
/// Returns [`Ahead`] if `sent` is more than `tolerance` ahead of `reading`.
///
/// # Panics
///
/// Panics if the logical counter overflows, which takes 2⁶⁴ events with the same physical time.
pub fn receive(last: Stamp, sent: Stamp, reading: u64, tolerance: u64) -> Result<Stamp, Ahead> {
    let by = sent.time.saturating_sub(reading);
    if by > tolerance { Err(Ahead { by, tolerance }) } else { Ok(tick(last.max(sent), reading)) }
}
