//! The requests, indications and messages of logged broadcast.
//!
//! A *version* is a vector clock that counts the updates that a process has delivered from each sender.

use super::Update;
use crate::broadcast::Deliver;
use crate::time::vector::VectorClock;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::fmt;
use std::sync::Arc;

/// A snapshot of the application's state.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Snapshot<S> {
    /// The updates that the state includes.
    pub version: VectorClock,
    /// The state, split into parts that each fit into a message.
    pub parts: Arc<Vec<S>>,
}

/// A request of the application.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Request<P, S> {
    /// Broadcasts an update. The process delivers it to itself as soon as it is saved.
    Broadcast(P),
    /// The answer to [`Indication::SnapshotWanted`].
    Snapshot(Snapshot<S>),
}

/// An indication to the application.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Indication<P, S> {
    /// Delivers updates, in this order.
    Deliver(Vec<Deliver<P>>),
    /// Delivers a snapshot instead of the updates that it includes. The application must merge it into its state, which
    /// may already include some of those updates, and others.
    Merge(Snapshot<S>),
    /// Asks for a snapshot of the state after all previous indications. That state has the given version.
    SnapshotWanted(VectorClock),
    /// Peers have this number of updates that this process lacks. It is repeated every interval until they arrive.
    Lacking(u64),
    /// A request or a message was rejected, and had no effect.
    Error(Error),
}

/// The reason why a request or a message was rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Error {
    /// The update has this weight, which exceeds the limit for a message.
    TooHeavy(u64),
    /// The snapshot's version includes updates that were not delivered.
    UnknownVersion,
    /// The given peer uses the given [format](super::DurableCausal::format), which differs from this process's.
    PeerFormat(Id, u32),
    /// The saved log has the given format, which differs from the configured one. The process leaves the log untouched
    /// and rejects all input.
    LogFormat(u32),
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Error::TooHeavy(weight) => write!(f, "update of weight {weight} exceeds the limit for a message; split it"),
            Error::UnknownVersion => {
                write!(f, "snapshot version includes undelivered updates; use the one from SnapshotWanted")
            }
            Error::PeerFormat(peer, format) => {
                let peer = usize::from(*peer);
                write!(f, "process {peer} uses update format {format}; all processes must use the same format")
            }
            Error::LogFormat(format) => {
                write!(f, "the saved log has update format {format}; the configured format must match it")
            }
        }
    }
}

impl std::error::Error for Error {}

/// A message between processes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Message<P, S> {
    /// The format of the sender's updates.
    pub format: u32,
    /// The sender's version.
    pub version: VectorClock,
    /// The content.
    pub body: Body<P, S>,
}

/// The content of a message.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Body<P, S> {
    /// The sender's latest update. All other updates in the sender's version are its causal predecessors.
    New(P),
    /// Requests the updates that the sender lacks. If it is receiving a snapshot, the pair holds that snapshot's
    /// version and the number of parts received so far.
    ///
    /// With 2³¹ added to the number, the request is a *probe*. A probe gets an offer, unless the full answer is small.
    Ask(Option<(VectorClock, usize)>),
    /// The oldest updates that the receiver lacks, in causal order.
    Updates(Vec<Update<P>>),
    /// One part of a snapshot, sent when the updates that the receiver lacks were discarded from the log.
    ///
    /// With the number from a probe and no part, it is an *offer*: the next answer would advance the receiver to `of`.
    Part {
        /// The version of the snapshot.
        of: VectorClock,
        /// The number of parts before this one.
        number: usize,
        /// The total number of parts.
        count: usize,
        /// The part, or `None` in an offer or an empty snapshot.
        part: Option<S>,
    },
}
