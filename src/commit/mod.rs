//! Atomic commit: the parts of a transaction at several processes either all commit or all abort.
//!
//! Start with [`two_phase`]. Choose [`paxos_commit`] if a coordinator that is down must not block the participants.
//!
//! | property | meaning |
//! | --- | --- |
//! | atomicity | no two processes decide differently, not even if one of them has crashed or crashes later |
//! | validity | commit is decided only if every participant has voted yes, so that a no means abort |
//! | stability | a process that has decided never decides differently, whatever it forgets in a crash |
//! | non-triviality | if all vote yes, and nothing fails or times out, the decision is commit |
//! | termination | every process that does not crash permanently eventually decides |
//!
//! | algorithm | requires | terminates | effect of a false suspicion | crash recovery |
//! | --- | --- | --- | --- | --- |
//! | [`two_phase`] | any network | while the coordinator is up | aborts | yes |
//! | [`paxos_commit`] | consensus | while a majority is up | aborts | yes |
//! | [`first_vote`] | total order, a detector | while the broadcast delivers | aborts | no |
//! | [`three_phase`] | perfect links, a perfect detector | despite any number of crashes | breaks atomicity | no |
//!
//! Atomic commit differs from consensus, which may decide any proposed value and makes progress while a minority is
//! down. Here a single no aborts the transaction, and a commit needs the vote of every participant, even one that is
//! down.
//!
//! Atomic commit does not provide isolation: it does not keep concurrent transactions from interfering.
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
#[cfg(test)]
mod tests;
pub mod three_phase;
pub mod two_phase;
mod voter;

pub use voter::Voter;

crate::patch::written_whole!(two_phase::Log);

/// A transaction ID. All participants know it before the commit protocol starts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Transaction {
    /// The process that receives the commit request.
    pub coordinator: Id,
    /// The sequence number that the coordinator's application assigns. It must be larger than the numbers of that
    /// coordinator's earlier transactions.
    pub number: u64,
}

impl fmt::Debug for Transaction {
    /// Formats only the coordinator and the number, to keep states readable.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if f.sign_minus() {
            return f
                .debug_struct("Transaction")
                .field("coordinator", &self.coordinator)
                .field("number", &self.number)
                .finish();
        }
        write!(f, "{:?}.{}", self.coordinator, self.number)
    }
}

/// A participant's answer to a prepare request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Vote {
    /// The participant promises that it can commit, even after a crash: all the data it needs is durable.
    Yes,
    /// The participant cannot or will not commit.
    No,
}

/// The outcome of a transaction, the same at every process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Decision {
    /// The transaction takes effect.
    Commit,
    /// The transaction has no effect.
    Abort,
}

/// A request from the application to its local process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Request {
    /// Starts the commit of a transaction, with this process as coordinator. It is
    /// [refused](Indication::Refused) unless `number` is larger than all earlier ones, even those before a restart.
    Commit {
        /// The transaction's number at this process.
        number: u64,
        /// The processes that take part in the transaction and vote on it. The coordinator may be one of them.
        participants: ProcessSet,
    },
    /// Casts this process's vote. The application may vote before the prepare request: yes when it is ready, no to
    /// abort the transaction. A second vote is ignored, as is a vote on a transaction that is decided or finished.
    Vote {
        /// The transaction that is voted on.
        transaction: Transaction,
        /// The vote.
        vote: Vote,
    },
    /// Reports that the application has durably applied the decision, so this process may discard it.
    Applied {
        /// The transaction that was decided.
        transaction: Transaction,
    },
}

/// An indication from a process to its application.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Indication {
    /// Asks the application for its vote.
    Prepare {
        /// The transaction to vote on.
        transaction: Transaction,
    },
    /// Reports the decision to the application, at the coordinator and at each participant. Because a crash may lose
    /// the indication, it is repeated after each restart until the application has [applied](Request::Applied) the
    /// decision.
    Decided {
        /// The transaction that is decided.
        transaction: Transaction,
        /// The decision.
        decision: Decision,
    },
    /// Answers a [commit request](Request::Commit) whose number is too small. That request has started nothing. If an
    /// earlier request had the same number, its transaction is not affected, and any decision is about that one.
    Refused {
        /// The number in the request.
        number: u64,
        /// The largest number that this coordinator has used. A new transaction needs a larger one.
        last: u64,
    },
}
