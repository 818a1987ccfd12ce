//! The proposer's view of a ballot.

use super::ballot::{Ballot, Vote};
use crate::quorum::ProcessSet;
use crate::rename::Rename;
use stateright::actor::Id;
use std::collections::BTreeMap;

/// A ballot in progress.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Proposal<V> {
    /// The ballot number.
    pub ballot: Ballot,
    /// The value that the process proposes.
    pub value: V,
    /// The phase that the ballot has reached.
    pub phase: Phase<V>,
}

/// The phase that a ballot has reached.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub enum Phase<V> {
    /// Phase 1: the ballot has no value yet.
    Preparing {
        /// The processes that have promised, each with its last vote.
        answers: BTreeMap<Id, Option<Vote<V>>>,
    },
    /// Phase 2: the ballot has a value.
    Voting {
        /// The value of the ballot.
        value: V,
        /// The processes that have voted for the ballot.
        votes: ProcessSet,
    },
}

impl<V> Phase<V> {
    pub(super) fn voting(value: V) -> Self {
        Phase::Voting { value, votes: ProcessSet::new() }
    }
}

impl<V> Proposal<V> {
    pub(super) fn new(ballot: Ballot, value: V) -> Self {
        Proposal { ballot, value, phase: Phase::Preparing { answers: BTreeMap::new() } }
    }
}

/// Returns the value to propose in phase 2: that of the highest-ballot vote in a read quorum's `answers`, or the
/// proposer's `own` value if none of those processes has voted.
///
/// This choice maintains the source's condition (\*\*\*): either every lower ballot is dead (can no longer succeed), or
/// some lower ballot has this value and every ballot in between is dead. Takes one pass over the answers.
pub fn choose<'a, V: Clone + 'a>(own: &V, answers: impl IntoIterator<Item = &'a Option<Vote<V>>>) -> V {
    let last = answers.into_iter().flatten().max_by_key(|vote| vote.ballot);
    last.map_or(own, |vote| &vote.value).clone()
}
