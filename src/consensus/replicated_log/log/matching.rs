//! Log matching: how a follower brings its log in line with the leader's.

use super::{Entry, Log, Position, Run};
use crate::rename::Rename;
use serde::{Deserialize, Serialize};

/// A failed consistency check: the log lacks the entry after which the leader wants to append. The hint lets the leader
/// skip back over many entries at once.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Conflict {
    /// The log ends before that entry.
    Missing {
        /// The last index of the log.
        last: u64,
    },
    /// The log has an entry of a different term at that index.
    Other {
        /// The term of the conflicting entry.
        term: u64,
        /// The first index at which the log has an entry of that term.
        first: u64,
    },
}

/// The result of merging a leader's entries into a log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Merged {
    /// The index up to which the log matches the leader's.
    pub matched: u64,
    /// The index of the first new entry, if there is one.
    pub changed_from: Option<u64>,
}

/// All that log matching reads of a log. The Kani harness implements it for an array.
#[doc(hidden)]
pub trait Terms {
    /// Returns the index of the base and the last index.
    fn bounds(&self) -> (u64, u64);

    /// Returns the term at an index within the bounds.
    fn term(&self, index: u64) -> Option<u64>;

    /// Returns the result of [`Log::merge`] for entries with these terms, and changes nothing.
    fn plan_merge(&self, previous: Position, terms: impl ExactSizeIterator<Item = u64>) -> Result<Merged, Conflict> {
        if let Some(conflict) = conflict(self, previous) {
            return Err(conflict);
        }
        let ((base, _), matched) = (self.bounds(), previous.index + terms.len() as u64);
        let is_known = |index, term| index <= base || self.term(index) == Some(term);
        let first_new = (previous.index + 1..).zip(terms).find(|(index, term)| !is_known(*index, *term));
        Ok(Merged { matched, changed_from: first_new.map(|(index, _)| index) })
    }
}

impl<T> Terms for Log<T> {
    fn bounds(&self) -> (u64, u64) {
        (self.base().index, self.last().index)
    }

    fn term(&self, index: u64) -> Option<u64> {
        self.term_at(index)
    }
}

fn conflict(log: &(impl Terms + ?Sized), previous: Position) -> Option<Conflict> {
    let (_, last) = log.bounds();
    match log.term(previous.index) {
        None if previous.index > last => Some(Conflict::Missing { last }),
        // Compacted entries are committed, so they match every leader's log.
        None => None,
        Some(term) if term == previous.term => None,
        Some(term) => Some(Conflict::Other { term, first: first_of(log, term, previous.index) }),
    }
}

/// Returns the first index with an entry of `term`, the term at `index`. Relies on terms never decreasing.
fn first_of(log: &(impl Terms + ?Sized), term: u64, index: u64) -> u64 {
    let (mut below, mut first) = (log.bounds().0, index);
    while below + 1 < first {
        let middle = below + (first - below) / 2;
        if log.term(middle) == Some(term) { first = middle } else { below = middle }
    }
    first
}

impl<T> Log<T> {
    /// Runs the consistency check: returns the conflict that prevents appending after `previous`, if there is one.
    pub fn conflict(&self, previous: Position) -> Option<Conflict> {
        conflict(self, previous)
    }

    /// Returns the last index up to `index` whose term is at most `term`, or the base index if there is none.
    fn last_up_to(&self, term: u64, index: u64) -> u64 {
        let (mut last, mut above) = (self.base().index, self.last().index.min(index) + 1);
        while last + 1 < above {
            let middle = last + (above - last) / 2;
            if self.term_at(middle) <= Some(term) { last = middle } else { above = middle }
        }
        last
    }

    /// Returns the highest index up to which this log, the leader's, may match that of a follower that reported
    /// `conflict` at index `rejected`. The result is less than `rejected`, unless it is the base.
    ///
    /// In the matching prefix, no term exceeds that of the follower's conflicting entry. A term that this log does not
    /// contain is therefore skipped entirely.
    pub fn retreat(&self, rejected: u64, conflict: Conflict) -> u64 {
        let before = rejected.saturating_sub(1);
        let agreeing = match conflict {
            Conflict::Missing { last } => last.min(before),
            Conflict::Other { term, first } => {
                let last = self.last_up_to(term, before);
                if self.term_at(last) == Some(term) { last } else { last.min(first.saturating_sub(1)) }
            }
        };
        agreeing.max(self.base().index)
    }
}

impl<T: Clone> Log<T> {
    /// Merges `entries`, which follow `previous` in the leader's log, into this log. This step maintains the *log
    /// matching* property.
    ///
    /// Matching entries are kept, and so are those after them, because the message may be stale. A conflicting entry is
    /// removed with all that follow it.
    ///
    /// # Errors
    ///
    /// Returns a [`Conflict`] if the log does not have the entry at `previous`. The log is then unchanged.
    pub fn merge(&mut self, previous: Position, entries: Run<T>) -> Result<Merged, Conflict> {
        self.merge_entries(previous, entries)
    }
}

/// All that a merge changes in a log. The Kani harness implements it for an array.
#[doc(hidden)]
pub trait Splice<T, R: AsRef<[Entry<T>]>>: Terms {
    /// Removes the entries after index `last`, and appends `entries` without the first `skipped`.
    fn splice(&mut self, last: u64, entries: R, skipped: usize);

    /// See [`Log::merge`].
    fn merge_entries(&mut self, previous: Position, entries: R) -> Result<Merged, Conflict> {
        let merged = self.plan_merge(previous, entries.as_ref().iter().map(|entry| entry.term))?;
        if let Some(first) = merged.changed_from {
            self.splice(first - 1, entries, (first - previous.index - 1) as usize);
        }
        Ok(merged)
    }
}

impl<T: Clone> Splice<T, Run<T>> for Log<T> {
    fn splice(&mut self, last: u64, entries: Run<T>, skipped: usize) {
        self.truncate(last);
        self.append(if skipped == 0 { entries } else { entries[skipped..].into() });
    }
}
