//! Distributed snapshots: record a consistent global state of all processes and channels while the system keeps
//! running.
//!
//! [`chandy_lamport`] guarantees both of these properties:
//!
//! - *Consistency*: the recorded states and in-flight messages form a global state that the system could have been in.
//! - *Completeness*: once a process starts a snapshot, every process records its part.
//!
//! A message is under way in a snapshot if it was sent before its sender recorded its state, and received after its
//! receiver did.
//!
//! Whatever always holds of a system, and reads no history, holds in a snapshot of it. So a property that was checked
//! can be asked of processes that run, by
//! [`System::violated_in_snapshot`](crate::system::System::violated_in_snapshot): that there are as many coins as there
//! were, or that nobody else has the lock.
//!
//! Source: Mattern, Schwarz, *Detecting causal relationships in distributed computations*, section 2.1, after Chandy
//! and Lamport (1985).

#![doc(alias("global snapshot", "consistent cut"))]

use crate::rename::Rename;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;

pub mod chandy_lamport;

/// The name of a snapshot, which any process may begin.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Snapshot {
    /// Who began it.
    pub by: Id,
    /// How many this process had begun before.
    pub number: u64,
}

/// A request of the application above a process whose actor takes requests `R`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Request<R> {
    /// To the actor.
    Actor(R),
    /// To begin a snapshot.
    Record,
}

/// What the application above a process is told, whose actor has indications `I`, the state `S` and messages `W`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Indication<I, S, W> {
    /// By the actor.
    Actor(I),
    /// The process has recorded its part of a snapshot.
    Recorded {
        /// Which snapshot.
        snapshot: Snapshot,
        /// The state of the actor.
        state: S,
        /// The messages that were under way to it, with their senders, each sender's in order.
        under_way: Vec<(Id, W)>,
    },
}
