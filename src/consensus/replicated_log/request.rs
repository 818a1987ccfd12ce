//! The requests of an application to a server, and its indications.

use super::Configuration;
use crate::rename::Rename;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;

/// A request of an application.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Request<C> {
    /// Proposes a command.
    Propose {
        /// Names the request; unique within the incarnation of the process.
        number: u64,
        /// The command.
        command: C,
    },
    /// Proposes several commands, to be applied in this order. That costs less than one request for each; commands of
    /// others may come in between. Either all are refused or none.
    ProposeAll {
        /// Names the first of them; the following numbers name the others. Unique within the incarnation of the process.
        number: u64,
        /// The commands.
        commands: Vec<C>,
    },
    /// Opens a session, in which a client's commands are applied once however often it sends them, to whichever server.
    Open {
        /// Names the request; unique within the incarnation of the process.
        number: u64,
    },
    /// Proposes a command of a client, to be applied once. A client repeats it until it is answered, and only then
    /// sends the next one.
    ProposeOnce {
        /// Names the request; unique within the incarnation of the process.
        number: u64,
        /// The session of the client.
        session: u64,
        /// The number of the command in the session: the same whenever the command is repeated, and larger than those
        /// before.
        serial: u64,
        /// The command.
        command: C,
    },
    /// Asks for the output that a command would have now, without changing anything. The answer is not out of date at
    /// the time of the request.
    Read {
        /// Names the request; unique within the incarnation of the process.
        number: u64,
        /// The question to the machine.
        query: C,
    },
    /// Asks the leader for other voters and learners. Future voters catch up first; until then a change makes room for
    /// the next one that is requested, even for one back to the configuration in force.
    ///
    /// A server that has lost its disk must come back with an id that no server ever had, in place of the old one:
    /// under the old id, late answers of its first life would be believed, and it could vote twice in a term.
    Reconfigure {
        /// Names the request; unique within the incarnation of the process.
        number: u64,
        /// The voters and learners that the cluster is to have. It must not be joint.
        configuration: Configuration,
    },
    /// Asks the leader to hand over to another server. Proposals wait meanwhile.
    Transfer {
        /// Names the request; unique within the incarnation of the process.
        number: u64,
        /// The server that is to lead: a voter.
        to: Id,
    },
}

/// An indication to the application.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Indication<O> {
    /// A command that was proposed is committed and applied.
    Applied {
        /// The request.
        number: u64,
        /// The index of the command in the log; of a client's command that came again, the index at which it was
        /// applied.
        index: u64,
        /// The output of the state machine.
        output: O,
    },
    /// A proposed command is applied, or a session is open. The outcome is not known here: a snapshot has replaced the
    /// entry.
    Covered {
        /// The request.
        number: u64,
    },
    /// A session is open.
    Opened {
        /// The request.
        number: u64,
        /// The session.
        session: u64,
    },
    /// The cluster has the requested voters and learners.
    Reconfigured {
        /// The request.
        number: u64,
    },
    /// The requested server leads.
    Transferred {
        /// The request.
        number: u64,
    },
    /// A read is answered.
    Answered {
        /// The request.
        number: u64,
        /// The output of the state machine.
        output: O,
    },
    /// Nothing comes of the request: a refused command is not applied, and never will be.
    Refused {
        /// The request.
        number: u64,
        /// The reason.
        reason: Refusal,
    },
}

impl<C> Request<C> {
    /// Returns the number that names the request and its answer: of several commands, that of the first.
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

    /// Returns whether an indication is the answer to this request.
    pub fn is_answered_by<O>(&self, indication: &Indication<O>) -> bool {
        self.number() == indication.number()
    }
}

impl<O> Indication<O> {
    /// Returns whether the request was refused only because it came too early: there is no leader yet, or too many
    /// requests wait. It may be made again in a little while.
    pub fn is_too_early(&self) -> bool {
        matches!(self, Indication::Refused { reason: Refusal::NoLeader | Refusal::Full, .. })
    }

    /// Returns the number of the request that the indication answers.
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
    /// No leader is known: there is an election, or the server is cut off. Try again, a little later or at another
    /// server.
    NoLeader,
    /// As many proposals or reads wait as may. Try again when one is answered.
    Full,
    /// There is no such session: it was not opened, or it was not used for long and had to make room. It is no longer
    /// known which commands were applied in it.
    NoSession,
    /// A later command of the session was applied. It is no longer known whether this one was, before.
    Superseded,
    /// Only the leader does that.
    NotLeader {
        /// The leader.
        leader: Id,
    },
    /// A change of the membership or of the leader is under way; or the requested configuration is itself joint, the
    /// middle of a change.
    Changing,
    /// Another change of the membership, or another leader, has come in between.
    Withdrawn,
    /// Only a voter can lead.
    NoVoter,
    /// The server that was to lead does not lead in time, or another one does.
    InVain,
    /// The algorithm does not do that: Multi-Paxos keeps its members, and does not hand over.
    Unsupported,
}
