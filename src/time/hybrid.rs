//! Hybrid logical clocks (HLC): timestamps that respect happens-before and stay close to physical time.
//!
//! **Guarantees**, when every process stamps each of its events with [`tick`], sends the stamp along with each message,
//! and stamps the receipt with [`receive`]: if event a happened before event b, then a's stamp is smaller. The time of
//! a stamp is what the clock of its process showed or later, and never later than what some process's clock had shown.
//! So if no clock is wrong by more than e, no stamp is.
//!
//! **Model**: any network, any timing. Clocks may be wrong, stand still and jump back: that costs accuracy, and never
//! the order. A process that crashes and recovers must have saved its stamp, or wait until its clock has passed it.
//!
//! **Source**: named in Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 4.1; described in the
//! documentation of CockroachDB's package `hlc`.
//!
//! **Cost**: two numbers in each message.
//!
//! **Bad input**: a stamp from the far future would take all others with it, and no clock would bring them back. It is
//! refused, with the reason; the message that carried it is best dropped.

#![doc(alias("HLC", "hybrid logical clock"))]

use serde::{Deserialize, Serialize};
use std::fmt;

/// The stamp of an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
pub struct Stamp {
    /// The time, in the unit of the readings.
    pub time: u64,
    /// The number of the event among those of this time that follow one another.
    pub count: u64,
}

/// Why a stamp is refused: it is too far ahead of the clock of the receiver.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Ahead {
    /// By how much the stamp is ahead of the clock.
    pub by: u64,
    /// By how much it may be.
    pub tolerance: u64,
}

impl fmt::Display for Ahead {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Ahead { by, tolerance } = self;
        write!(
            f,
            "a message is stamped {by} ahead of this clock, and {tolerance} is allowed: set the clock that is wrong"
        )
    }
}

impl std::error::Error for Ahead {}

/// Returns the stamp of the next event of a process whose last one had the stamp `last`, and whose clock shows
/// `reading`.
///
/// # Panics
///
/// At event number 2⁶⁴ of one time.
pub fn tick(last: Stamp, reading: u64) -> Stamp {
    if reading > last.time {
        Stamp { time: reading, count: 0 }
    } else {
        Stamp { count: last.count.checked_add(1).expect("fewer than 2^64 events have one time"), ..last }
    }
}

/// Returns the stamp of the receipt of a message that was stamped `sent`, which may be ahead of the clock by
/// `tolerance`: by as much as two clocks may differ.
///
/// ```
/// use synod::time::hybrid::{Stamp, receive, tick};
///
/// let sent = tick(Stamp::default(), 1_005);
/// // The receiver's clock is behind, and its event is stamped after the sending all the same.
/// assert_eq!(receive(Stamp::default(), sent, 1_000, 10), Ok(Stamp { time: 1_005, count: 1 }));
/// let refused = receive(Stamp::default(), sent, 900, 10).unwrap_err();
/// let why = "a message is stamped 105 ahead of this clock, and 10 is allowed: set the clock that is wrong";
/// assert_eq!(refused.to_string(), why);
/// ```
///
/// # Errors
///
/// [`Ahead`] when the stamp is further ahead.
///
/// # Panics
///
/// At event number 2⁶⁴ of one time.
pub fn receive(last: Stamp, sent: Stamp, reading: u64, tolerance: u64) -> Result<Stamp, Ahead> {
    let by = sent.time.saturating_sub(reading);
    if by > tolerance { Err(Ahead { by, tolerance }) } else { Ok(tick(last.max(sent), reading)) }
}
