//! Ballots, and votes for them.

use crate::rename::Rename;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::fmt;

/// A ballot (proposal number), which identifies one attempt to reach consensus. Ballots are totally ordered by round,
/// then by owner. Each ballot has one owner, so no two processes start the same ballot.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Ballot {
    /// The round number, starting at 1.
    pub round: u64,
    /// The process that may start the ballot.
    pub owner: Id,
}

impl Ballot {
    /// Returns the lowest ballot of `owner` in a later round than `promised`.
    ///
    /// # Panics
    ///
    /// Panics if the round number overflows, after 2⁶⁴-1 rounds.
    pub fn after(promised: Option<Ballot>, owner: Id) -> Ballot {
        let round = promised.map_or(0, |ballot| ballot.round);
        let round = round.checked_add(1).expect("2^64 rounds of ballots are beyond any run");
        Ballot { round, owner }
    }
}

impl fmt::Debug for Ballot {
    /// Formats only the round and the owner, to keep states readable.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if f.sign_minus() {
            return f.debug_struct("Ballot").field("round", &self.round).field("owner", &self.owner).finish();
        }
        write!(f, "{}.{:?}", self.round, self.owner)
    }
}

/// An acceptor's vote: a ballot, and the value accepted in it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Vote<V> {
    /// The ballot in which the value was accepted.
    pub ballot: Ballot,
    /// The accepted value.
    pub value: V,
}
