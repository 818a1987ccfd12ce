//! The ballots of an acceptor's votes, and whose votes a new ballot has to take over.

use serde::{Deserialize, Serialize};

/// Votes in one ballot for successive slots.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Span {
    /// The ballot.
    pub ballot: u64,
    /// The last of the slots.
    pub last: u64,
}

/// The ballot of an acceptor's last vote for each slot.
///
/// In each ballot it votes from its first undecided slot on. So later slots never have higher ballots, and there are few spans.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
pub struct Votes {
    /// The slots up to this one are known to be decided.
    pub decided: u64,
    /// The votes for the slots after it, in order.
    pub spans: Vec<Span>,
}

impl Votes {
    /// Returns the slot up to which all are decided, or voted for in this ballot.
    #[inline]
    pub fn reached(&self, ballot: u64) -> u64 {
        self.spans.first().filter(|span| span.ballot == ballot).map_or(self.decided, |span| span.last)
    }

    /// Votes for all undecided slots up to the last one of the span. The votes for later slots stay.
    #[inline]
    pub fn vote(&mut self, span: Span) {
        self.spans.retain(|earlier| earlier.last > span.last);
        self.spans.insert(0, span);
    }

    /// Notes that the slots up to this one are decided.
    #[inline]
    pub fn decide(&mut self, decided: u64) {
        self.decided = decided;
        self.spans.retain(|span| span.last > decided);
    }

    /// Returns the span of a slot. A decision outranks every ballot.
    pub fn span_of(&self, slot: u64) -> Option<Span> {
        let decided = Span { ballot: u64::MAX, last: self.decided };
        [&decided].into_iter().chain(&self.spans).copied().find(|span| span.last >= slot)
    }
}

/// Returns the promise that has the vote of the highest ballot for a slot, and the span through which that stays so; of equal ones, the last.
/// `None` if nobody has voted for the slot, nor then for any later one.
pub fn source<'a, P>(promises: impl Iterator<Item = (P, &'a Votes)>, slot: u64) -> Option<(P, Span)> {
    promises.filter_map(|(promiser, votes)| Some((promiser, votes.span_of(slot)?))).max_by_key(|(_, span)| *span)
}
