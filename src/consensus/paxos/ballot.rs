//! Ballots, and votes for them.

use crate::rename::Rename;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::fmt;

/// A ballot: an attempt to reach consensus. Ballots are totally ordered, first by round, then by owner, and each
/// process has its own, so no two processes ever start the same one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Ballot {
    /// The number of the round, counted from 1.
    pub round: u64,
    /// The process that may start the ballot.
    pub owner: Id,
}

impl Ballot {
    /// Returns the least ballot of `owner` in a round after that of `promised`.
    ///
    /// # Panics
    ///
    /// After 2⁶⁴-1 rounds.
    pub fn after(promised: Option<Ballot>, owner: Id) -> Ballot {
        let round = promised.map_or(0, |ballot| ballot.round);
        let round = round.checked_add(1).expect("2^64 rounds of ballots are beyond any run");
        Ballot { round, owner }
    }
}

impl fmt::Debug for Ballot {
    /// Formats only the round and the owner, to keep states readable.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{:?}", self.round, self.owner)
    }
}

/// A vote for a ballot, and the value that the ballot has by then.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Vote<V> {
    /// The ballot that is voted for.
    pub ballot: Ballot,
    /// The value of the ballot.
    pub value: V,
}
