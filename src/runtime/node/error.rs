//! Node errors.

use super::config::ConfigError;
use crate::link_model::Links;
use crate::runtime::store::Owner;
use crate::step::Misuse;
use std::fmt;
use std::sync::Arc;

/// A shared error from the storage or the transport.
pub type Cause = Arc<dyn std::error::Error + Send + Sync>;

/// The reason why a node failed to start, rejected a request, or stopped. Once a node has stopped, every call returns
/// the reason.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum Error {
    /// The node was started outside a tokio runtime.
    NoRuntime,
    /// The configuration is invalid.
    Config(ConfigError),
    /// The transport failed to start.
    Transport(Cause),
    /// The transport stopped unexpectedly while the node was running.
    TransportEnded,
    /// The storage belongs to another node or cluster. It was not modified.
    Foreign {
        /// The owner of the storage.
        owner: Box<Owner>,
        /// The name of this node's cluster.
        cluster: String,
        /// This node's ID.
        id: usize,
    },
    /// The storage or a peer shows that the node has run before, but the named algorithm assumes
    /// [crash-stop](crate::crash_stop) processes.
    CrashStop(String),
    /// An algorithm lacks the [links](crate::link_model) that it needs. The node has sent and saved nothing.
    Links {
        /// The name of the algorithm.
        algorithm: String,
        /// The links that it needs.
        assumed: Links,
    },
    /// The node has lost data that it had acknowledged: its [directory](crate::runtime::host) is empty, incomplete,
    /// deleted or an old copy. The text gives the evidence, and the remedy that the node's handle has.
    LostState(String),
    /// No replacement for another node was written. The text gives the reason.
    Export(String),
    /// The storage failed. Everything that the node acknowledged earlier is durable.
    Store(Cause),
    /// The storage is temporarily unable to save, so the node rejects requests. This request had no effect. The node
    /// resumes automatically.
    Suspended(Cause),
    /// The request exceeds the node's [limit](super::Builder::request_limit). It had no effect, and the node keeps
    /// running.
    TooLarge {
        /// The size of the request in bytes, as estimated by [`size::of`](crate::size::of).
        size: u64,
        /// The maximum request size in bytes.
        limit: u64,
    },
    /// The recording could not be started.
    Record(Cause),
    /// The actor violated its contract.
    Misuse(Misuse),
    /// The actor, the storage or the transport panicked, with this message.
    Panicked(String),
    /// The predicate passed to `call` panicked, with this message. The node keeps running.
    AnswersPanicked(String),
    /// The node's tokio runtime shut down.
    RuntimeEnded,
    /// The application shut the node down.
    ShutDown,
    /// A value could not be read back, and its request had no effect; or the application's types do not fit the
    /// directory or the [encoding](super::Config::encoding). The text gives the reason.
    Encoding(String),
    /// Too many processes have restarted to [recover](super::Handle::recovered) from one another. The text gives the
    /// reason. The outcome of the request is unknown, and the node keeps running.
    Unrecoverable(String),
    /// A backup could not be written or restored. The text gives the reason.
    Backup(String),
    /// The node is new, and belongs to no cluster yet. The text says what it waits for. The request had no effect, and
    /// the node keeps running.
    NotAdmitted(String),
    /// [`init`](crate::runtime::init) has failed. The text gives the reason.
    Init(String),
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Error::NoRuntime => write!(f, "a node needs a tokio runtime; start it from a tokio task"),
            Error::Config(error) => error.fmt(f),
            Error::Transport(error) => write!(f, "cannot start the transport: {error}"),
            Error::TransportEnded => write!(f, "the transport stopped unexpectedly; the node is unreachable"),
            Error::Foreign { owner, cluster, id } => {
                write!(
                    f,
                    "the storage belongs to {owner}, but this is node {id} of cluster {cluster:?}; use this node's own \
                     storage"
                )
            }
            Error::CrashStop(algorithm) => write!(
                f,
                "cannot restart this node: {algorithm} assumes crash-stop processes and has lost its state; leave the \
                 node down, start all nodes with new storage, or use an algorithm that recovers"
            ),
            Error::Links { algorithm, assumed } => {
                let order = if assumed.includes(Links::FIFO) { ".in_order()" } else { "" };
                write!(
                    f,
                    "{algorithm} assumes {assumed}, which it does not have here; run it as linked(actor, \
                     PerfectLinks::new(){order}) on new storage, or in its retransmitting form if it has one, which \
                     keeps the stored data; your own links must call link_model::provide"
                )
            }
            Error::LostState(text) => write!(f, "this node has lost data: {text}"),
            Error::Export(reason) => f.write_str(reason),
            Error::Store(error) => write!(f, "storage failed: {error}"),
            Error::Suspended(error) => {
                write!(f, "the node is suspended until it can save again; the request had no effect: {error}")
            }
            Error::TooLarge { size, limit } => write!(
                f,
                "request of {size} bytes exceeds the limit of {limit} bytes and had no effect; split it, or, on a \
                 node that you build yourself, raise Builder::request_limit"
            ),
            Error::Record(error) => write!(f, "cannot start recording: {error}"),
            Error::Misuse(error) => write!(f, "the actor violated its contract: {error}"),
            Error::Panicked(said) => write!(f, "the node panicked: {said}"),
            Error::AnswersPanicked(said) => {
                write!(f, "the call's response predicate panicked: {said}")
            }
            Error::Encoding(reason) | Error::Backup(reason) | Error::NotAdmitted(reason) | Error::Init(reason) => {
                f.write_str(reason)
            }
            Error::Unrecoverable(reason) => write!(f, "cannot recover: {reason}"),
            Error::RuntimeEnded => write!(f, "the node's tokio runtime has shut down"),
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

/// The reason why a call of an async client has failed. `E` is the algorithm's own error.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum CallError<E> {
    /// The algorithm has refused the request, or could not complete it.
    Failed(E),
    /// The node has stopped, or has rejected the request.
    Node(Error),
}

impl<E: fmt::Display> fmt::Display for CallError<E> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            CallError::Failed(error) => error.fmt(f),
            CallError::Node(error) => error.fmt(f),
        }
    }
}

impl<E: std::error::Error> std::error::Error for CallError<E> {}

impl<E> From<Error> for CallError<E> {
    fn from(error: Error) -> Self {
        CallError::Node(error)
    }
}
