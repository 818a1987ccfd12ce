//! Replica errors, and the outcome of a command that each implies.

use crate::runtime::node::{self, Cause};
use std::fmt::{self, Display, Formatter};
use std::panic::{AssertUnwindSafe, catch_unwind};

/// An error of a [`DiskStateMachine`](super::DiskStateMachine).
pub type MachineError = Box<dyn std::error::Error + Send + Sync>;

/// The reason why a replica failed to open, stopped, or did not complete a call.
///
/// [`outcome`](Self::outcome) reports whether the command of a failed call was applied.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum Error {
    /// The encoded command is larger than [`COMMAND_LIMIT`](super::COMMAND_LIMIT).
    TooLarge {
        /// The size of the encoded command, in bytes.
        bytes: usize,
    },
    /// The request or the options are invalid, for this reason.
    Invalid(String),
    /// The call timed out, for this reason. It may succeed later, or on another replica.
    Unavailable(String),
    /// The command was handed to the consensus algorithm, and then the call failed with this error. The command may
    /// have been applied, or may be applied later, at most once.
    Unknown(Box<Error>),
    /// The command was applied. Its output is not known here: this replica caught up from a snapshot, or no longer
    /// has the output for a [retry](super::Replica::propose_once).
    OutputLost,
    /// This replica has lost data that it had acknowledged: its directory is empty, incomplete, deleted or an old
    /// copy.
    LostState(String),
    /// The state machine failed or panicked, and the replica has stopped.
    Machine(Cause),
    /// The state machine's `read` panicked, with this message. The replica keeps running.
    QueryPanicked(String),
    /// The cluster no longer knows the [session](super::Session), so it is unknown whether the command has been
    /// applied. It will not be applied later.
    SessionExpired,
    /// This replica was removed from the cluster, and has stopped.
    Removed,
    /// The underlying node failed to start, or has stopped.
    Node(node::Error),
    /// An earlier attempt in the [session](super::Session) was applied, and its command had other bytes than this one.
    /// The request is therefore done, and proposing it again would apply it twice. The session has moved on.
    ///
    /// A caller that gives up on a command must call [`Session::skip`](super::Session::skip). Otherwise its next
    /// command counts as such an attempt, and is not applied in addition.
    NotARetry,
    /// This replica's state [differs](super::Options::compare_states) from the others', and it has stopped. At its next
    /// start it fetches their state.
    Diverged(String),
    /// The [key](super::Replica::propose_with_key) is new, and the keys that have not expired fill their
    /// [limit](super::Options::key_bytes).
    TooManyKeys,
    /// A [watch](super::Replicated::watch) cannot continue from its index without missing events. Read the state again,
    /// and watch from the index of that read.
    EventsGone,
}

/// Whether the command of a failed call was applied. The three cases (no, yes, unknown) are exhaustive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The command was not applied, and never will be. It is safe to propose it again.
    NotApplied,
    /// The command was applied, exactly once.
    Applied,
    /// The command is applied at most once, perhaps later. Proposing it again may apply it twice.
    Unknown,
}

impl Error {
    /// Returns whether the command or membership change was applied.
    pub fn outcome(&self) -> Outcome {
        match self {
            Error::Unknown(_) | Error::SessionExpired => Outcome::Unknown,
            Error::OutputLost | Error::NotARetry => Outcome::Applied,
            _ => Outcome::NotApplied,
        }
    }

    pub(crate) fn machine(error: impl Into<MachineError>) -> Self {
        Error::Machine(error.into().into())
    }

    pub(crate) fn store(error: impl Into<MachineError>) -> Self {
        Error::Node(node::Error::Store(error.into().into()))
    }
}

impl Display for Error {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Error::TooLarge { bytes } => {
                write!(f, "command of {bytes} bytes exceeds the limit of {} bytes; split it", super::COMMAND_LIMIT)
            }
            Error::Invalid(reason) => f.write_str(reason),
            Error::Unavailable(reason) => write!(f, "timed out: {reason}"),
            Error::Unknown(cause) => write!(f, "the outcome is unknown: {cause}"),
            Error::OutputLost => f.write_str("the command was applied, but this replica does not have its output"),
            Error::LostState(evidence) => write!(
                f,
                "this replica has lost data: {evidence}; start it on its current directory if that still exists, \
                 or else remove it from the cluster and add a replica with a new ID (without a majority or with \
                 Multi-Paxos, see Options::restore and Options::recover_with_data_loss)"
            ),
            Error::Diverged(evidence) => write!(
                f,
                "this replica has diverged: {evidence}; check that `apply` is deterministic and unchanged, and that a \
                 snapshot has the whole state, then restart the replica to fetch their state"
            ),
            Error::Machine(error) => write!(f, "the state machine failed: {error}"),
            Error::QueryPanicked(message) => write!(f, "the query panicked: {message}"),
            Error::SessionExpired => f.write_str(
                "the session has expired or has moved on, and an earlier attempt may have applied the command; use a \
                 new session for other commands",
            ),
            Error::NotARetry => f.write_str(
                "the session has already applied this request, with the other bytes of an earlier attempt; before a \
                 command that is no retry, call Session::skip",
            ),
            Error::TooManyKeys => f.write_str(
                "there is no room for a new key; retry once older keys have expired, or raise Options::key_bytes",
            ),
            Error::EventsGone => f.write_str(
                "the events after this index are gone, or it is not an index of this cluster; read the state again, \
                 and watch from the index of that read",
            ),
            Error::Removed => f.write_str(
                "this replica was removed from the cluster; use another (its machine can join again with an empty \
                 directory)",
            ),
            Error::Node(error) => error.fmt(f),
        }
    }
}

impl std::error::Error for Error {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        match self {
            Error::Unknown(cause) => Some(&**cause),
            Error::Machine(cause) => Some(&**cause),
            Error::Node(error) => Some(error),
            _ => None,
        }
    }
}

impl From<node::Error> for Error {
    fn from(error: node::Error) -> Self {
        match error {
            node::Error::LostState(evidence) => Error::LostState(evidence),
            node::Error::Config(error) => Error::Invalid(error.to_string()),
            error => Error::Node(error),
        }
    }
}

/// Runs code of the application, and returns the message if it panics.
pub(crate) fn catch_panic<T>(work: impl FnOnce() -> T) -> Result<T, String> {
    catch_unwind(AssertUnwindSafe(work)).map_err(|panic| {
        let text = panic.downcast_ref::<String>().map(String::as_str).or(panic.downcast_ref().copied());
        text.unwrap_or("no message").to_string()
    })
}
