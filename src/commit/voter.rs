//! The application of one process in one transaction: whether it was asked, has voted, and was told the decision.

use super::{Decision, Indication, Transaction, Vote};
use serde::{Deserialize, Serialize};

/// The dealings of a process with its application, which may vote early or twice. A vote is cast once, and only when it
/// was asked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
pub enum Voter {
    /// Nobody has asked for a vote, and the application has given none.
    #[default]
    Unasked,
    /// The application has voted before it was asked. No other process knows of that, so this one may still abort by
    /// itself.
    Early(Vote),
    /// The application was asked, and has not answered.
    Asked,
    /// The vote is cast.
    Voted,
    /// The application was told this decision.
    Decided(Decision),
}

impl Voter {
    /// Takes a vote of the application. Returns it, if it is to be cast now.
    pub fn vote(&mut self, vote: Vote) -> Option<Vote> {
        let cast;
        (*self, cast) = match *self {
            Voter::Unasked => (Voter::Early(vote), None),
            Voter::Asked => (Voter::Voted, Some(vote)),
            other => (other, None),
        };
        cast
    }

    /// Takes the coordinator's request for a vote, which comes once. Returns the vote to cast; without one, the
    /// application is to be asked.
    pub fn prepare(&mut self) -> Option<Vote> {
        let cast;
        (*self, cast) = match *self {
            Voter::Early(vote) => (Voter::Voted, Some(vote)),
            // Without the vote of this process, nothing but an abort can have been decided.
            Voter::Decided(_) => (*self, Some(Vote::No)),
            _ => (Voter::Asked, None),
        };
        cast
    }

    /// Takes the decision. Returns the indication of it, unless the application has had that.
    pub fn decide(&mut self, transaction: Transaction, decision: Decision) -> Option<Indication> {
        let before = std::mem::replace(self, Voter::Decided(decision));
        (before != *self).then_some(Indication::Decided { transaction, decision })
    }

    /// Gives up waiting for the coordinator's request. Returns the indication of an abort, if the application has voted
    /// early.
    pub fn withdraw(&mut self, transaction: Transaction) -> Option<Indication> {
        if let Voter::Early(_) = self { self.decide(transaction, Decision::Abort) } else { None }
    }
}
