//! Distributed snapshots: record a consistent global state of all processes and channels while the system keeps
//! running.
//!
//! [`chandy_lamport`] guarantees both of these properties:
//!
//! - *Consistency*: the recorded states and in-flight messages form a global state that the system could have been in.
//! - *Completeness*: once a process starts a snapshot, every process records its part.
//!
//! A message is in flight in a snapshot if it was sent before its sender recorded its state, and received after its
//! receiver did.
//!
//! Every invariant of a system that does not depend on the history also holds in its snapshots.
//! [`System::violated_in_snapshot`](crate::system::System::violated_in_snapshot) can therefore evaluate model-checked
//! invariants on running processes: for example, that the total number of coins is conserved, or that at most one
//! process holds a lock.
//!
//! Source: Mattern, Schwarz, *Detecting causal relationships in distributed computations*, section 2.1, after Chandy
//! and Lamport (1985).

#![doc(alias("global snapshot", "consistent cut"))]

use crate::rename::Rename;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;

pub mod chandy_lamport;

/// The ID of a snapshot. Any process may initiate a snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Snapshot {
    /// The process that initiated the snapshot.
    pub by: Id,
    /// The number of snapshots that the initiator had started before this one.
    pub number: u64,
}

/// A request from the application to a process whose wrapped actor takes requests `R`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Request<R> {
    /// A request for the wrapped actor.
    Actor(R),
    /// Initiates a snapshot.
    Record,
}

/// An indication to the application from a process whose wrapped actor has indications `I`, state `S` and messages `W`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Indication<I, S, W> {
    /// An indication from the wrapped actor.
    Actor(I),
    /// The process has recorded its part of a snapshot.
    Recorded {
        /// The ID of the snapshot.
        snapshot: Snapshot,
        /// The recorded state of the actor.
        state: S,
        /// The messages that were in flight to this process, each with its sender. Messages from the same sender are in
        /// the order in which they were sent.
        under_way: Vec<(Id, W)>,
    },
}
