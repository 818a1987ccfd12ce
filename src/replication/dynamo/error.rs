//! Errors of requests and of settings.

use serde::{Deserialize, Serialize};
use std::fmt::{self, Display, Formatter};

/// The reason why a request has failed. Unless stated otherwise, the request has had no effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Error {
    /// Too few replicas have responded in time. A write may still take effect.
    Unavailable {
        /// The number of replicas that have responded.
        responses: usize,
        /// R or W.
        quorum: usize,
    },
    /// The context is damaged.
    MalformedContext,
    /// The context was read from another key or another cluster.
    ForeignContext,
    /// The key and the value together exceed the limit.
    TooLarge {
        /// Their [estimated size](crate::size::of).
        bytes: u64,
        /// The limit.
        limit: u64,
    },
    /// The write would give the key more siblings than this limit.
    TooManySiblings(usize),
    /// The node already has this many open requests.
    Overloaded(usize),
    /// The node's ID is not below the number of processes.
    UnknownNode {
        /// The ID.
        node: usize,
        /// The number of processes.
        processes: usize,
    },
    /// Removing the node would leave fewer members than N, which is this number.
    TooFewMembers(usize),
    /// The keys were not listed, because the nodes do not agree on the ring.
    RingChanging,
}

impl Display for Error {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Error::Unavailable { responses, quorum } => write!(
                f,
                "only {responses} of the required {quorum} replicas responded; retry, but a write may still take effect"
            ),
            Error::MalformedContext => {
                write!(f, "the context is malformed; read the key and pass its context unchanged")
            }
            Error::ForeignContext => {
                write!(f, "the context belongs to another key or cluster; read this key and pass its context")
            }
            Error::TooLarge { bytes, limit } => {
                write!(f, "key and value ({bytes} bytes) must not exceed value_bytes ({limit}); split the value")
            }
            Error::TooManySiblings(limit) => {
                write!(
                    f,
                    "the key has reached max_siblings ({limit}); read it and write a merged value with its context"
                )
            }
            Error::Overloaded(limit) => write!(f, "the node has reached max_requests ({limit}); retry later"),
            Error::UnknownNode { node, processes } => {
                write!(f, "node ID ({node}) must be below the number of processes ({processes}); use a reserved ID")
            }
            Error::TooFewMembers(replicas) => {
                write!(f, "the ring must keep at least N ({replicas}) members; add a node first")
            }
            Error::RingChanging => {
                write!(f, "the nodes do not agree on the ring; retry once joins and leaves have spread")
            }
        }
    }
}

impl std::error::Error for Error {}

/// An impossible setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ConfigError {
    /// N is 0, or exceeds the number of founders.
    Replicas {
        /// N.
        replicas: usize,
        /// The number of founders.
        founders: usize,
    },
    /// R or W is 0, or exceeds N.
    Quorum {
        /// `'R'` or `'W'`.
        name: char,
        /// Its value.
        size: usize,
        /// N.
        replicas: usize,
    },
    /// A founder's ID is not below the number of processes.
    Founder {
        /// The ID.
        node: usize,
        /// The number of processes.
        processes: usize,
    },
}

impl Display for ConfigError {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            ConfigError::Replicas { replicas, founders } => {
                write!(f, "N ({replicas}) must be between 1 and the number of founders ({founders}); change either")
            }
            ConfigError::Quorum { name, size, replicas } => {
                write!(f, "{name} ({size}) must be between 1 and N ({replicas}); change either")
            }
            ConfigError::Founder { node, processes } => {
                write!(f, "founder ID ({node}) must be below the number of processes ({processes}); reserve more IDs")
            }
        }
    }
}

impl std::error::Error for ConfigError {}
