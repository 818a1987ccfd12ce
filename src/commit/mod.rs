//! Atomic commit: the parts of a transaction at several processes either all commit or all abort.
//!
//! | property | meaning |
//! | --- | --- |
//! | atomicity | no two processes decide differently, not even if one of them has crashed or crashes later |
//! | validity | commit is decided only if every participant has voted yes, so that a no means abort |
//! | stability | a process that has decided never decides differently, whatever it forgets in a crash |
//! | non-triviality | if all vote yes, and nothing fails or times out, the decision is commit |
//! | termination | every process decides that does not crash for good |
//!
//! | algorithm | stands on | terminates | a false suspicion | recoveries |
//! | --- | --- | --- | --- | --- |
//! | [`two_phase`] | any network | while the coordinator is up | aborts | yes |
//! | [`paxos_commit`] | consensus | while a majority is up | aborts | yes |
//! | [`first_vote`] | total order, a detector | while the order goes on | aborts | no |
//! | [`three_phase`] | perfect links, a perfect detector | whoever stops | breaks atomicity | no |
//!
//! Consensus decides any one of the values that were proposed, and a minority that is down does not hold it up. Here
//! one no outweighs every yes, and without the vote of a process that is down nothing is committed.
//!
//! Atomicity is not isolation: whether transactions disturb one another while they are under way is another matter.
//!
//! Source: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 7.1; Rudder, *Distributed Systems* (BU CS351,
//! 2025), §2.6.2; Cambridge lecture slides on elections, commit and replication.

#![doc(alias("atomic commit"))]

use crate::quorum::ProcessSet;
use crate::rename::Rename;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::fmt;

pub mod first_vote;
pub mod paxos_commit;
pub mod three_phase;
pub mod two_phase;
mod voter;

pub use voter::Voter;

crate::patch::written_whole!(two_phase::Log);

/// The name of a transaction, known to all its participants before its commitment begins.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Transaction {
    /// The process that is asked to commit the transaction.
    pub coordinator: Id,
    /// The number that the coordinator's application gives the transaction, larger than those of the transactions it
    /// committed before.
    pub number: u64,
}

impl fmt::Debug for Transaction {
    /// Writes coordinator and number alone, because states are read by people.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}.{}", self.coordinator, self.number)
    }
}

/// The answer of a participant that is asked whether it can commit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Vote {
    /// The participant can commit, whatever happens from now on: all that it needs is durable.
    Yes,
    /// The participant cannot commit, or does not want to.
    No,
}

/// The outcome of a transaction, the same at every process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Decision {
    /// The transaction takes effect.
    Commit,
    /// The transaction leaves no trace.
    Abort,
}

/// A request of an application to its process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Request {
    /// Commits the transaction of this number, with this process as its coordinator. To ask again does no harm: a
    /// number that is not larger than an earlier one is ignored.
    Commit {
        /// The transaction's number at this process.
        number: u64,
        /// The processes that take part in the transaction and vote on it. The coordinator may be one of them.
        participants: ProcessSet,
    },
    /// The vote of this process. The application may vote before it is asked: yes when it is ready, no when it wants
    /// the transaction aborted. A vote that comes too late is ignored: a second one, or one on a transaction that is
    /// decided or over.
    Vote {
        /// The transaction that is voted on.
        transaction: Transaction,
        /// The vote.
        vote: Vote,
    },
    /// The application has carried out the decision, durably, so this process need not remember it any longer.
    Applied {
        /// The transaction that was decided.
        transaction: Transaction,
    },
}

/// An indication of a process to its application.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Indication {
    /// Asks the application for its vote.
    Prepare {
        /// The transaction to vote on.
        transaction: Transaction,
    },
    /// The transaction is decided. The applications of the coordinator and of each participant are told, and told again
    /// after each restart until they have [applied](Request::Applied) the decision, since a crash may have kept them
    /// from hearing of it.
    Decided {
        /// The transaction that is decided.
        transaction: Transaction,
        /// The decision.
        decision: Decision,
    },
}
