//! The requests and indications of the client.

use super::{Origin, PANIC, ServerTime};
use crate::time::clock::Reading;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::fmt;
use std::time::Duration;

/// A request to the client. Each carries the time on the local clock, and is answered with [`Indication::Time`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Request {
    /// Asks for the time. The client polls only when it has a request, so make one at least once per poll interval.
    Read(Duration),
    /// Returns an arrival, with a local time that was read after its indication. The sooner, the smaller the error.
    Timestamp(Arrival, Duration),
}

/// An indication of the client.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Indication {
    /// The time at which the local clock showed the request's time.
    Time(Result<Time, Unsynchronized>),
    /// A response has arrived, and needs a [timestamp](Request::Timestamp).
    Arrived(Arrival),
}

/// A response that waits for its time of arrival.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Arrival {
    /// The sender.
    pub server: Id,
    /// The query that it answers.
    pub origin: Origin,
    /// The server's time.
    pub time: ServerTime,
}

/// The time of a synchronized client.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Time {
    /// The bounds on the true time.
    pub reading: Reading,
    /// The disciplined clock, for display and logs. While it slews, it may be outside the bounds.
    pub clock: Duration,
    /// Whether the clock was stepped just now.
    pub stepped: bool,
    /// One more than the lowest stratum of the servers that agree.
    pub stratum: u8,
    /// The servers that the majority has outvoted.
    pub falsetickers: Vec<Id>,
}

/// The reason why a client does not know the time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Unsynchronized {
    /// No majority of the servers agrees on a time.
    NoMajority {
        /// The number of servers that have sent a valid response.
        responded: usize,
        /// The size of a majority.
        needed: usize,
    },
    /// The client's clock is off by this much, which is at least [`PANIC`].
    Panic(Duration),
    /// The local time is below that of an earlier request.
    ClockWentBack,
}

impl fmt::Display for Unsynchronized {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Unsynchronized::NoMajority { responded, needed } if responded < needed => {
                write!(f, "too few NTP servers have responded ({responded}, but {needed} must agree)")
            }
            Unsynchronized::NoMajority { responded, needed } => {
                write!(f, "the NTP servers disagree ({responded} have responded, and {needed} must agree)")
            }
            Unsynchronized::Panic(skew) => write!(
                f,
                "the local clock is {skew:.0?} off the NTP servers, and the limit is {PANIC:?}; check the servers, or \
                 set the machine's clock"
            ),
            Unsynchronized::ClockWentBack => f.write_str("the local clock went back; it must be monotonic"),
        }
    }
}

impl std::error::Error for Unsynchronized {}
