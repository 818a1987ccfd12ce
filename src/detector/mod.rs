//! Failure detectors: they report to each process which other processes appear to have crashed.
//!
//! On a real network, start with [`eventually_perfect`], which withdraws a false suspicion.
//!
//! | property | meaning |
//! | --- | --- |
//! | completeness | every crashed process is eventually and permanently suspected by every live process |
//! | accuracy | no live process is suspected |
//!
//! All three detectors have completeness, and emit an indication only when a suspicion changes.
//!
//! | detector | accuracy | message delay | runs |
//! | --- | --- | --- | --- |
//! | [`ping`] (perfect, P) | yes | at most a known bound | on nodes |
//! | [`eventually_perfect`] (◇P) | eventually | eventually bounded | on nodes |
//! | [`oracle`] | yes; eventually if it is set to err | unbounded | only in models |
//!
//! **A suspicion may be false** if messages exceed the assumed delay or a process is paused. An algorithm that acts on
//! a suspicion, for example by handing a lock to the next holder, must stay safe in that case. It can use fencing
//! tokens or majority quorums.
//!
//! **Run a detector directly on the network**, and not inside [`linked`](crate::stack::linked()). It needs no
//! retransmission, because every round pings again. [`eventually_perfect`] also pings a crashed process, which may
//! restart, and perfect links would keep each of those pings until it does. If an algorithm needs both a detector and
//! reliable links, put them side by side with [`Both`](crate::stack::Both):
//!
//! ```
//! use std::time::Duration;
//! use synod::detector::eventually_perfect::EventuallyPerfect;
//! use synod::election::ring::Ring;
//! use synod::stack::{Both, Stack};
//! use synod::{by_hand::Cluster, link::perfect::PerfectLinks, size};
//!
//! let detector = EventuallyPerfect::new(3, Duration::from_millis(100), Duration::from_secs(1));
//! let mut cluster = Cluster::new(vec![Stack::new(Ring::new(3), Both::new(detector, PerfectLinks::new())); 3]);
//! cluster.crash(2);
//! cluster.run_for(Duration::from_secs(5));
//! let before = size::of(&cluster.processes[0].state);
//! cluster.run_for(Duration::from_secs(60));
//! assert_eq!(size::of(&cluster.processes[0].state), before); // No pings are queued for process 2.
//! ```
//!
//! Source: Kleppmann, *Distributed Systems* (Cambridge 2021/22), slides 40 and 41; Cachin, Guerraoui, Rodrigues,
//! *Introduction to Reliable and Secure Distributed Programming*, section 2.6, for the names of the properties.

#![doc(alias = "failure detector")]

use crate::rename::Rename;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;

pub mod eventually_perfect;
pub mod oracle;
pub mod ping;
#[cfg(test)]
mod tests;

/// A request to a detector. The type is empty, because a detector takes no requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Request {}

impl Rename for Request {
    fn rename(&self, _to: &crate::rename::Renaming) -> Self {
        match *self {}
    }
}

/// An indication from a detector to its application.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Indication {
    /// The process appears to have crashed.
    Suspect(Id),
    /// The suspected process is alive, so the suspicion is withdrawn.
    Restore(Id),
}

/// A message between two detectors.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Message {
    /// A heartbeat request (ping).
    Ask,
    /// A heartbeat reply.
    Answer,
}
