//! What a process exchanges with its application, and with the others.
//!
//! A *version* counts the updates of each sender that a process has delivered.

use super::Update;
use crate::broadcast::Deliver;
use crate::time::vector::VectorClock;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::fmt;
use std::sync::Arc;

/// The state of an application.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Snapshot<S> {
    /// The updates that it has had.
    pub version: VectorClock,
    /// The state, in parts each of which fits into a message.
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
    /// Delivers a snapshot in place of its updates. The application may have some of them, and others besides: it merges the two states.
    Merge(Snapshot<S>),
    /// Asks for the state after all indications before this one, which has this version.
    SnapshotWanted(VectorClock),
    /// Others have so many updates that this process lacks. It says so after each interval, until they have come.
    Lacking(u64),
    /// A request or a message has had no effect.
    Error(Error),
}

/// The reason why a request or a message has had no effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Error {
    /// The update has this weight, which fits into no message.
    TooHeavy(u64),
    /// The snapshot names updates that were not delivered.
    UnknownVersion,
    /// This process has this other [format](super::Logged::format).
    PeerFormat(Id, u32),
    /// The saved log has this other format. The process keeps it, and does nothing.
    LogFormat(u32),
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Error::TooHeavy(weight) => write!(f, "an update of weight {weight} fits into no message"),
            Error::UnknownVersion => write!(f, "the snapshot names updates that were not delivered"),
            Error::PeerFormat(peer, format) => {
                write!(f, "process {} has updates of another format, {format}", usize::from(*peer))
            }
            Error::LogFormat(format) => write!(f, "the saved log has updates of another format, {format}"),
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
    /// The sender's last update. All others of its version are its causes.
    New(P),
    /// Asks for what the sender lacks. It may have so many parts of the snapshot with this version.
    ///
    /// With 2³¹ added to the number it is a *probe*, which gets an offer unless the answer is small.
    Ask(Option<(VectorClock, usize)>),
    /// The first updates that the receiver has lacked, in causal order.
    Updates(Vec<Update<P>>),
    /// A part of a snapshot, where those updates are forgotten.
    ///
    /// With the number of a probe, and no part, it is an *offer*: the next answer would bring the receiver to `of`.
    Part {
        /// The version of the snapshot.
        of: VectorClock,
        /// The number of parts before this one.
        number: usize,
        /// The number of all parts.
        count: usize,
        /// The part, unless there are none.
        part: Option<S>,
    },
}
