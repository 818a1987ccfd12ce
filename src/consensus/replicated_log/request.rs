//! The requests that an application sends to a server, and the responses.

use super::Configuration;
use crate::rename::Rename;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;

/// A request from the application to a server.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Request<C> {
    /// Proposes a command.
    Propose {
        /// The request ID, which must be unique within the process's incarnation.
        number: u64,
        /// The command.
        command: C,
    },
    /// Proposes several commands, to be applied in order. This is cheaper than one request per command. Commands from
    /// other processes may be interleaved. Either all are refused or none.
    ProposeAll {
        /// The request ID of the first command; the others get the following IDs. All must be unique within the
        /// process's incarnation.
        number: u64,
        /// The commands.
        commands: Vec<C>,
    },
    /// Opens a client session, in which each command is applied once even if it is retried, at any server.
    Open {
        /// The request ID, which must be unique within the process's incarnation.
        number: u64,
    },
    /// Proposes a command within a client session. The client must retry it until it gets a response, and only then
    /// send its next command.
    ProposeOnce {
        /// The request ID, which must be unique within the process's incarnation.
        number: u64,
        /// The client's session ID.
        session: u64,
        /// The command's sequence number in the session. It must be the same for every retry, and greater than that of
        /// earlier commands.
        serial: u64,
        /// The command.
        command: C,
    },
    /// A linearizable read: returns the output that a command would have, without changing the state.
    Read {
        /// The request ID, which must be unique within the process's incarnation.
        number: u64,
        /// The query for [`StateMachine::read`](super::StateMachine::read).
        query: C,
    },
    /// Asks the leader to change the membership. New voters catch up first. Until they have, a later request replaces
    /// this one, even a request for the current configuration.
    ///
    /// A server that has lost its disk must rejoin under an ID that was never used. Under its old ID, delayed responses
    /// from its earlier incarnation would be trusted, and it could vote twice in a term.
    Reconfigure {
        /// The request ID, which must be unique within the process's incarnation.
        number: u64,
        /// The target voters and learners. The configuration must not be joint.
        configuration: Configuration,
    },
    /// Asks the leader to transfer leadership to another server. Proposals wait during the transfer.
    Transfer {
        /// The request ID, which must be unique within the process's incarnation.
        number: u64,
        /// The new leader, which must be a voter.
        to: Id,
    },
}

/// A server's response to a request.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Indication<O> {
    /// A proposed command was committed and applied.
    Applied {
        /// The request ID.
        number: u64,
        /// The log index of the command. For a retried session command, the index at which it was first applied.
        index: u64,
        /// The output of the state machine.
        output: O,
    },
    /// The command was applied or the session was opened, but the result is unknown because this server received the
    /// entry as part of a snapshot. A command of a session gets the response that a retry would get instead.
    Covered {
        /// The request ID.
        number: u64,
    },
    /// A client session was opened.
    Opened {
        /// The request ID.
        number: u64,
        /// The ID of the new session.
        session: u64,
    },
    /// The cluster has the requested voters and learners.
    Reconfigured {
        /// The request ID.
        number: u64,
    },
    /// The requested server is now the leader.
    Transferred {
        /// The request ID.
        number: u64,
    },
    /// The result of a read.
    Answered {
        /// The request ID.
        number: u64,
        /// The output of the state machine.
        output: O,
    },
    /// The request was refused. A refused command has not been applied by this request, and never will be. After
    /// [`Refusal::NoSession`] or [`Refusal::Superseded`], it is unknown whether the command has been applied.
    Refused {
        /// The request ID.
        number: u64,
        /// The reason.
        reason: Refusal,
    },
}

impl<C> Request<C> {
    /// Returns the request ID. For several commands, returns the ID of the first.
    pub fn number(&self) -> u64 {
        match self {
            Request::Propose { number, .. }
            | Request::ProposeAll { number, .. }
            | Request::Open { number }
            | Request::ProposeOnce { number, .. }
            | Request::Read { number, .. }
            | Request::Reconfigure { number, .. }
            | Request::Transfer { number, .. } => *number,
        }
    }

    /// Returns `true` if `indication` is the response to this request.
    pub fn is_answered_by<O>(&self, indication: &Indication<O>) -> bool {
        self.number() == indication.number()
    }
}

impl<O> Indication<O> {
    /// Returns `true` if the request was refused for a transient reason: there is no leader yet, or too many requests
    /// are pending. The request can be retried after a short delay.
    pub fn is_too_early(&self) -> bool {
        matches!(self, Indication::Refused { reason: Refusal::NoLeader | Refusal::Full, .. })
    }

    /// Returns the ID of the request that this indication responds to.
    pub fn number(&self) -> u64 {
        match self {
            Indication::Applied { number, .. }
            | Indication::Covered { number }
            | Indication::Opened { number, .. }
            | Indication::Reconfigured { number }
            | Indication::Transferred { number }
            | Indication::Answered { number, .. }
            | Indication::Refused { number, .. } => *number,
        }
    }
}

/// The reason why a request is refused.
#[non_exhaustive]
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Refusal {
    /// No leader is known: an election is in progress, or the server is partitioned. Retry later, or at another server.
    NoLeader,
    /// Too many proposals or reads are pending. Retry after one completes.
    Full,
    /// The session was never opened, or was evicted as the least recently used. Which of its commands were applied is
    /// no longer known.
    NoSession,
    /// A later command of the session was applied. Whether this one was applied earlier is no longer known.
    Superseded,
    /// Only the leader can serve this request.
    NotLeader {
        /// The leader.
        leader: Id,
    },
    /// A membership change or leadership transfer is in progress, or the requested configuration is joint.
    Changing,
    /// Another membership change or a leader change superseded the request.
    Withdrawn,
    /// The target of the leadership transfer is not a voter.
    NoVoter,
    /// The leadership transfer timed out, or a different server became leader.
    InVain,
    /// The algorithm does not support the request: Multi-Paxos has no membership changes or leadership transfer, and
    /// PBFT has no sessions either.
    Unsupported,
    /// A command of the request exceeds this size in bytes, as estimated by [`size::of`](crate::size::of).
    TooLarge(u64),
}
