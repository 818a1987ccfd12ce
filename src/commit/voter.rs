//! The state of one process's application in one transaction: whether it was asked to vote, has voted, and knows the
//! decision.

use super::{Decision, Indication, Transaction, Vote};
use serde::{Deserialize, Serialize};

/// The voting state of the local application in one transaction. The application may vote early or twice, but the
/// process casts one vote, and only after the prepare request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
pub enum Voter {
    /// No prepare request has arrived, and the application has not voted.
    #[default]
    Unasked,
    /// The application voted before the prepare request. No other process knows of the vote, so this process may still
    /// abort unilaterally.
    Early(Vote),
    /// The application was asked, and has not answered.
    Asked,
    /// The vote is cast.
    Voted,
    /// The application has been notified of this decision.
    Decided(Decision),
}

impl Voter {
    /// Records the application's vote. Returns the vote if it must be cast now.
    pub fn vote(&mut self, vote: Vote) -> Option<Vote> {
        let cast;
        (*self, cast) = match *self {
            Voter::Unasked => (Voter::Early(vote), None),
            Voter::Asked => (Voter::Voted, Some(vote)),
            other => (other, None),
        };
        cast
    }

    /// Handles the coordinator's prepare request, and must be called only once. Returns the vote to cast, or `None` if
    /// the caller must ask the application.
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

    /// Records the decision, and returns its indication. Does nothing if the application has already been notified of
    /// a decision, even of the opposite one: it may have acted on it.
    pub fn decide(&mut self, transaction: Transaction, decision: Decision) -> Option<Indication> {
        if let Voter::Decided(_) = self {
            return None;
        }
        *self = Voter::Decided(decision);
        Some(Indication::Decided { transaction, decision })
    }

    /// Stops waiting for the prepare request. If the application voted early, aborts and returns the indication.
    pub fn withdraw(&mut self, transaction: Transaction) -> Option<Indication> {
        if let Voter::Early(_) = self { self.decide(transaction, Decision::Abort) } else { None }
    }
}
