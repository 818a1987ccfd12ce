//! The indications, messages, timers and random choices of a node.

use serde::{Deserialize, Serialize};
use std::error::Error;
use std::fmt::{self, Display, Formatter};

/// An indication of a node, for an actor with requests `R` and indications `I`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Indication<R, I> {
    /// An indication of an unreplicated process.
    Local(I),
    /// An indication of a replicated process. Every replica emits it, and may emit it again after a restart.
    Replicated {
        /// The position among the indications of the process, counted from 0. Use it to detect repetitions.
        number: u64,
        /// The actor's indication.
        indication: I,
    },
    /// The replica has loaded a snapshot, and skips the indications that it covers. Read the
    /// [state](super::State::actor) to learn what has happened.
    Skipped {
        /// The number of the next indication.
        next: u64,
    },
    /// The request was not accepted, and will never be applied.
    Refused {
        /// The request.
        request: R,
        /// The reason.
        reason: Refusal,
    },
}

impl<R, I> Indication<R, I> {
    /// Returns the actor's indication, if this is one.
    pub fn inner(&self) -> Option<&I> {
        match self {
            Indication::Local(indication) | Indication::Replicated { indication, .. } => Some(indication),
            Indication::Skipped { .. } | Indication::Refused { .. } => None,
        }
    }

    /// Converts this into the actor's indication, if it is one.
    pub fn into_inner(self) -> Option<I> {
        match self {
            Indication::Local(indication) | Indication::Replicated { indication, .. } => Some(indication),
            Indication::Skipped { .. } | Indication::Refused { .. } => None,
        }
    }
}

/// The reason why a replica refuses a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Refusal {
    /// The replica's [backlog](super::Group::backlog) is full.
    Full,
    /// The request exceeds the [input limit](super::Group::input_limit).
    TooLarge,
}

impl Display for Refusal {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Refusal::Full => "too many requests are waiting at this replica: retry later, or at another replica",
            Refusal::TooLarge => "the request exceeds the group's input limit: split it, or raise the limit",
        })
    }
}

impl Error for Refusal {}

/// A message between nodes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Message<A, L> {
    /// A message of the actor, between logical processes.
    Actor(A),
    /// A message of the log, between the replicas of one group.
    Log(L),
}

/// A timer of a node.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Timer<A, L> {
    /// A timer of the actor. In a group, it runs at the leader.
    Actor(A),
    /// A timer of the log.
    Log(L),
}

/// A value that a node may choose for the actor.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Choice<R> {
    /// Identifies the choice within a replicated process.
    pub(super) serial: u64,
    pub(super) value: R,
}

impl<R> Choice<R> {
    /// Returns the value.
    pub fn value(&self) -> &R {
        &self.value
    }
}
