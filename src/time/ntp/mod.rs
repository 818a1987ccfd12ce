//! The Network Time Protocol (NTP): a client polls several servers, and bounds the true time although some of them are
//! wrong.
//!
//! Use it to get the clock readings that leases and commit wait need.
//!
//! ```
//! use std::time::Duration;
//! use synod::stack::Either::{First, Second};
//! use synod::time::ntp::{Client, Indication, Request, Server, ServerTime};
//! use synod::{by_hand::Cluster, stack::Role};
//!
//! let mut cluster = Cluster::new(vec![Role::First(Client::new([1.into()])), Role::Second(Server)]);
//! cluster.request(0, First(Request::Read(Duration::from_secs(100)))); // The local clock is a minute behind.
//! cluster.settle();
//! let Some(Second(query)) = cluster.pop_indication(1) else { panic!("no query") };
//! cluster.request(1, Second((query, ServerTime::new(Duration::from_millis(160_010), 1))));
//! cluster.settle();
//! let Some(First(Indication::Arrived(response))) = cluster.pop_indication(0) else { panic!("no response") };
//! cluster.request(0, First(Request::Timestamp(response, Duration::from_millis(100_020))));
//! let Some(First(Indication::Time(Ok(time)))) = cluster.pop_indication(0) else { panic!("not synchronized") };
//! assert!(time.reading.contains(Duration::from_millis(160_020)));
//! ```
//!
//! A [`Client`] keeps the best sample of each [`Server`], widens it as it ages, and [intersects](intersection) the
//! samples. It also disciplines a clock of its own, which it [slews or steps](correction). It never reads or sets the
//! machine's clock. `runtime::clock` runs it against real servers.
//!
//! **Guarantees**:
//!
//! - `the interval contains the true time`: every reported interval contains the true time at which the request's local
//!   time was read.
//! - `the clock runs backward only in a step`: between steps, the client's clock never decreases.
//! - `the client gets synchronized`: the client reports intervals once a majority of correct servers has responded.
//!
//! **Model**: crash-recovery processes, and fair-loss links with any delay. A majority of the configured servers must
//! be correct: within their stated error, or silent. The others (falsetickers) may send anything. Between restarts, the
//! local clock must stay within the configured [drift](Client::drift). The client saves only its incarnation number.
//!
//! **Faults**: crash, restart, Byzantine, loss, duplication, reordering.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 3.2, slides 54 to 57, exercise 7; Mills et
//! al., RFC 5905, sections 9.2 to 11.2.
//!
//! **Cost**: one round trip to each server per poll. A request takes time quadratic in the number of servers.
//!
//! **Deviations.** The RFC takes a majority of the servers that respond, which two falsetickers of five can be. Here a
//! server without a sample counts as agreeing with every time. There are no jitter statistics, clustering or frequency
//! correction, so the bound is a worst case. The filter keeps one sample rather than eight, because all samples age at
//! the same rate. A server's processing time counts as network delay.
//!
//! **Bad input**: a response is ignored if its stratum is not [usable](is_usable), or if it answers a query of another
//! incarnation or from the future. A local time below an earlier one is [refused](Unsynchronized::ClockWentBack).
//!
//! **Checked by** systems of one client and up to five servers, with clocks that tick; conformance to
//! `tla/time/Ntp.tla`; the harness `proofs/time/ntp.rs`; and mutation testing.
//! [Counterexamples](crate::counterexamples::ntp) show what it does not guarantee.

#![doc(alias("clock synchronization", "Marzullo"))]

mod arithmetic;
pub mod client;
mod interface;
mod selection;
mod server;
#[cfg(test)]
mod tests;

pub use arithmetic::{
    Correction, Estimate, Exchange, Impossible, PANIC, SLEW, STEP, UNSYNCHRONISED, correction, estimate, is_usable,
    slewed, stratum,
};
pub use client::Client;
pub use interface::{Arrival, Indication, Request, Time, Unsynchronized};
pub use selection::intersection;
pub use server::{Query, Server};

use serde::{Deserialize, Serialize};
use std::time::Duration;

/// A message between client and server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Message {
    /// To a server: asks for the time.
    Query(Origin),
    /// To a client: the server's time at some moment between the query and this response.
    Response(Origin, ServerTime),
}

/// Identifies a query. The server returns it unchanged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Origin {
    /// The client's incarnation. Local times of different incarnations are unrelated.
    pub incarnation: u64,
    /// The client's local time before it sent the query.
    pub asked: Duration,
}

impl Origin {
    /// Creates an origin.
    pub fn new(incarnation: u64, asked: Duration) -> Self {
        Origin { incarnation, asked }
    }
}

/// A server's time. The server claims that it is off by at most half the root delay plus the root dispersion.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ServerTime {
    /// The time on the server's clock.
    pub time: Duration,
    /// The number of hops from the server to a reference clock.
    pub stratum: u8,
    /// The round-trip delay from the server to the reference clock.
    pub root_delay: Duration,
    /// The error that the server's clock has accumulated otherwise.
    pub root_dispersion: Duration,
}

impl ServerTime {
    /// Creates the time of a server that claims to be exact.
    pub fn new(time: Duration, stratum: u8) -> Self {
        ServerTime { time, stratum, root_delay: Duration::ZERO, root_dispersion: Duration::ZERO }
    }

    /// Sets the root delay and the root dispersion.
    pub fn with_root(self, root_delay: Duration, root_dispersion: Duration) -> Self {
        ServerTime { root_delay, root_dispersion, ..self }
    }
}
