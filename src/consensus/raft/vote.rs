//! Raft's voting rules, and vote counting.

use crate::consensus::replicated_log::{Configuration, Position};
use crate::quorum::ProcessSet;
use crate::rename::Rename;
use stateright::actor::Id;

#[doc(no_inline)]
pub use crate::consensus::replicated_log::Ballot;

/// Returns `true` if a log that ends at `candidate` is at least as up to date as one that ends at `last`. A server
/// votes only for such a candidate, so an elected leader has every entry that may be committed.
pub fn is_up_to_date(candidate: Position, last: Position) -> bool {
    // Without this: mutant votes_for_outdated_log.
    candidate >= last
}

/// Returns `true` if a server grants its vote to `candidate`, whose log ends at `end`. `ballot` is the server's ballot
/// in the candidate's term, and `last` is the end of its log.
pub fn grants(ballot: Ballot, last: Position, candidate: Id, end: Position) -> bool {
    ballot.vote.is_none_or(|other| other == candidate) && is_up_to_date(end, last)
}

/// The votes granted to a candidate. Denied votes get no response, and are not counted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Tally {
    granted: ProcessSet,
}

impl Tally {
    /// Creates the tally of a candidate, which votes for itself.
    pub fn of(candidate: Id) -> Self {
        Tally { granted: [candidate].into_iter().collect() }
    }

    /// Counts the vote of `voter`. A duplicate vote has no effect.
    pub fn count(&mut self, voter: Id) {
        self.granted.insert(voter);
    }

    /// Returns the processes that have granted their votes.
    pub fn granted(self) -> ProcessSet {
        self.granted
    }

    /// Returns `true` if the votes form a quorum of `configuration`.
    pub fn has_won(self, configuration: Configuration) -> bool {
        configuration.is_quorum(self.granted)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn id(id: usize) -> Id {
        Id::from(id)
    }

    #[test]
    fn a_vote_goes_to_one_candidate_and_may_be_granted_to_it_again() {
        let end = Position { term: 1, index: 1 };
        let free = Ballot { term: 2, vote: None };
        let given = Ballot { term: 2, vote: Some(id(1)) };
        assert!(grants(free, end, id(1), end));
        assert!(grants(given, end, id(1), end));
        assert!(!grants(given, end, id(2), end));
    }

    #[test]
    fn logs_are_compared_by_last_term_and_then_by_length() {
        let at = |term, index| Position { term, index };
        assert!(is_up_to_date(at(2, 1), at(1, 9)));
        assert!(!is_up_to_date(at(1, 9), at(2, 1)));
        assert!(is_up_to_date(at(2, 3), at(2, 3)));
        assert!(!is_up_to_date(at(2, 2), at(2, 3)));
        assert!(is_up_to_date(Position::default(), Position::default()));
    }

    #[test]
    fn a_duplicate_vote_counts_once() {
        let three = Configuration::new(ProcessSet::all(3)).unwrap();
        let mut tally = Tally::default();
        for _ in 0..3 {
            tally.count(id(1));
            tally.count(id(3));
            assert!(!tally.has_won(three));
        }
        tally.count(id(2));
        assert!(tally.has_won(three));
    }

    fn position() -> impl Strategy<Value = Position> {
        (0..4_u64, 0..4_u64).prop_map(|(term, index)| Position { term, index })
    }

    proptest! {
        #[test]
        fn being_up_to_date_is_a_total_preorder(a in position(), b in position(), c in position()) {
            prop_assert!(is_up_to_date(a, b) || is_up_to_date(b, a));
            prop_assert!(!is_up_to_date(a, b) || !is_up_to_date(b, c) || is_up_to_date(a, c));
        }
    }
}
