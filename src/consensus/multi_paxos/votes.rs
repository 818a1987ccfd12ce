//! The ballots of an acceptor's votes, and the rule that selects the votes that a new ballot must adopt.

use serde::{Deserialize, Serialize};

/// Votes in one ballot for consecutive slots.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Span {
    /// The ballot.
    pub ballot: u64,
    /// The last slot of the span.
    pub last: u64,
}

/// The ballot of an acceptor's last vote for each slot.
///
/// In each ballot, an acceptor votes in order, starting at its first undecided slot. Later slots therefore never have
/// higher ballots, and there are few spans.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
#[serde(from = "(u64, Vec<Span>)", into = "(u64, Vec<Span>)")]
pub struct Votes {
    /// The slot up to which all slots are known to be decided.
    pub decided: u64,
    /// The votes for the next slots. Under a stable leader there are no others, so a save allocates nothing.
    first: Option<Span>,
    /// The votes for the slots after those, the last ones first.
    later: Vec<Span>,
}

impl From<(u64, Vec<Span>)> for Votes {
    fn from((decided, mut spans): (u64, Vec<Span>)) -> Self {
        spans.reverse();
        Votes { decided, first: spans.pop(), later: spans }
    }
}

impl From<Votes> for (u64, Vec<Span>) {
    fn from(votes: Votes) -> Self {
        (votes.decided, votes.spans().collect())
    }
}

impl Votes {
    /// Returns the last slot up to which every slot is decided or has a vote in `ballot`.
    #[inline]
    pub fn reached(&self, ballot: u64) -> u64 {
        self.first.filter(|span| span.ballot == ballot).map_or(self.decided, |span| span.last)
    }

    /// Records a vote for every undecided slot up to the end of `span`. Votes for later slots are kept.
    #[inline]
    pub fn vote(&mut self, span: Span) {
        self.forget(span.last);
        if let Some(earlier) = self.first.replace(span) {
            self.later.push(earlier);
        }
    }

    /// Records that the slots up to `decided` are decided.
    #[inline]
    pub fn decide(&mut self, decided: u64) {
        self.decided = decided;
        self.forget(decided);
    }

    #[inline]
    fn forget(&mut self, last: u64) {
        while self.first.is_some_and(|span| span.last <= last) {
            self.first = self.later.pop();
        }
    }

    /// Returns the votes for the undecided slots, in order.
    pub fn spans(&self) -> impl Iterator<Item = Span> {
        self.first.into_iter().chain(self.later.iter().rev().copied())
    }

    /// Returns the span that contains `slot`. Decided slots have the ballot `u64::MAX`, so a decision outranks every
    /// vote.
    pub fn span_of(&self, slot: u64) -> Option<Span> {
        let decided = Span { ballot: u64::MAX, last: self.decided };
        [decided].into_iter().chain(self.spans()).find(|span| span.last >= slot)
    }
}

/// Returns the promise with the highest-ballot vote for `slot` (the last one, in a tie), and the span for which it
/// remains the highest. Returns `None` if no acceptor has voted for the slot, in which case none has voted for a later
/// slot.
pub fn source<'a, P>(promises: impl Iterator<Item = (P, &'a Votes)>, slot: u64) -> Option<(P, Span)> {
    promises.filter_map(|(promiser, votes)| Some((promiser, votes.span_of(slot)?))).max_by_key(|(_, span)| *span)
}
