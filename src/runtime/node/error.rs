//! The reasons why a node could not start, or has stopped.

use super::config::ConfigError;
use crate::runtime::store::Owner;
use crate::step::Misuse;
use std::any::Any;
use std::fmt;
use std::sync::Arc;

/// An error of a store or a transport, which is shared by all that ask for it.
pub type Cause = Arc<dyn std::error::Error + Send + Sync>;

/// The reason why a node could not start, or has stopped. Every later call to a stopped node returns it.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum Error {
    /// The node was started outside of a tokio runtime.
    NoRuntime,
    /// The configuration is invalid.
    Config(ConfigError),
    /// The transport could not start.
    Transport(Cause),
    /// The transport ended by itself while the node was running.
    TransportEnded,
    /// The store is that of another node, or of another cluster. Nothing of it was changed.
    Foreign {
        /// The owner of the store.
        owner: Box<Owner>,
        /// The name of this node's cluster.
        cluster: String,
        /// This node's id.
        id: usize,
    },
    /// The store shows that the node has run before, and this algorithm assumes [crash-stop](crate::crash_stop)
    /// processes. The node has sent nothing.
    CrashStop(String),
    /// The store failed. What the node had acknowledged before is durable.
    Store(Cause),
    /// The store cannot save at the moment, and until it can the node takes no requests. This request had no effect;
    /// the node goes on by itself.
    Suspended(Cause),
    /// The request is larger than the node's [limit](super::Builder::request_limit). It had no effect, and the node
    /// goes on.
    TooLarge {
        /// The size of the request in bytes, as [`size::of`](crate::size::of) estimates it.
        size: u64,
        /// The size of the largest request that the node accepts.
        limit: u64,
    },
    /// The record could not be begun.
    Record(Cause),
    /// The actor broke its contract.
    Misuse(Misuse),
    /// A handler of the actor, the store or the transport panicked, with this message.
    Panicked(String),
    /// The function that a caller gave to `call` panicked, with this message. The node goes on.
    AnswersPanicked(String),
    /// The tokio runtime that ran the node ended.
    RuntimeEnded,
    /// The application has shut the node down.
    ShutDown,
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Error::NoRuntime => write!(f, "a node needs a tokio runtime: start it from a task of one"),
            Error::Config(error) => error.fmt(f),
            Error::Transport(error) => write!(f, "the transport could not start: {error}"),
            Error::TransportEnded => write!(f, "the transport ended by itself: the node can no longer be reached"),
            Error::Foreign { owner, cluster, id } => {
                write!(f, "the store belongs to {owner}, and this is node {id} of cluster {cluster:?}; give it its own")
            }
            Error::CrashStop(algorithm) => write!(
                f,
                "cannot restart this node: {algorithm} assumes crash-stop processes and has lost its state; leave the \
                 node down, start all nodes with new stores, or use an algorithm that recovers"
            ),
            Error::Store(error) => write!(f, "the store failed: {error}"),
            Error::Suspended(error) => {
                write!(f, "the node takes no requests until it can save again; nothing was done: {error}")
            }
            Error::TooLarge { size, limit } => write!(
                f,
                "request of {size} bytes exceeds the limit of {limit} bytes and had no effect; split it, or raise \
                 Builder::request_limit"
            ),
            Error::Record(error) => write!(f, "the record could not be begun: {error}"),
            Error::Misuse(error) => write!(f, "the actor broke its contract: {error}"),
            Error::Panicked(said) => write!(f, "the node panicked: {said}"),
            Error::AnswersPanicked(said) => {
                write!(f, "the function that tells whether an indication answers the call panicked: {said}")
            }
            Error::RuntimeEnded => write!(f, "the tokio runtime that ran the node has ended"),
            Error::ShutDown => write!(f, "the node has been shut down"),
        }
    }
}

impl std::error::Error for Error {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        match self {
            Error::Transport(cause) | Error::Store(cause) | Error::Suspended(cause) | Error::Record(cause) => {
                Some(&**cause)
            }
            Error::Config(error) => Some(error),
            Error::Misuse(error) => Some(error),
            _ => None,
        }
    }
}

impl From<Misuse> for Error {
    fn from(misuse: Misuse) -> Self {
        Error::Misuse(misuse)
    }
}

impl From<ConfigError> for Error {
    fn from(error: ConfigError) -> Self {
        Error::Config(error)
    }
}

/// Returns the message of a panic.
pub(super) fn said(panic: &(dyn Any + Send)) -> String {
    let text = panic.downcast_ref::<&str>().copied().or(panic.downcast_ref::<String>().map(String::as_str));
    text.unwrap_or("nothing that can be shown").to_string()
}
