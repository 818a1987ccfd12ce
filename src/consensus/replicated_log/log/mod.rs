//! The log: a sequence of entries with structural sharing between clones.
//!
//! Cloning takes constant time, appending takes time proportional to the new entries, and finding the entries appended
//! since an older clone takes logarithmic time. A process can therefore save its log on every append, and storage
//! writes only the new entries. A prefix can be compacted once a snapshot covers it.
//!
//! Two logs are equal if they have the same entries, however the appends were batched.

mod chunk;
mod matching;
#[cfg(test)]
mod tests;

pub use super::entry::{Entry, Position};
pub use chunk::Entries;
pub use matching::{Conflict, Merged};
#[doc(hidden)]
pub use matching::{Splice, Terms};

use crate::rename::{Rename, Renaming};
use chunk::{Chain, Top};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::RangeInclusive;
use std::ptr;
use std::sync::Arc;

/// A run of consecutive entries. Clones share the entries, so a leader sends a batch to all followers without copying
/// it, and a receiver adds the batch to its log as it is.
pub type Run<T> = Arc<[Entry<T>]>;

/// A log, of which a prefix may have been compacted.
pub struct Log<T> {
    /// The position of the last entry. In an empty log, that of the last compacted entry, or the position before the
    /// first entry if none was compacted.
    last: Position,
    chain: Chain<T>,
}

impl<T> Default for Log<T> {
    fn default() -> Self {
        Log::after(Position::default())
    }
}

impl<T> Clone for Log<T> {
    /// Shares all entries, in constant time.
    fn clone(&self) -> Self {
        Log { last: self.last, chain: self.chain.clone() }
    }
}

impl<T> Log<T> {
    /// Creates an empty log that is compacted up to `base`.
    pub fn after(base: Position) -> Self {
        Log { last: base, chain: None }
    }

    /// Returns the position of the last compacted entry.
    pub fn base(&self) -> Position {
        self.chain.as_ref().map_or(self.last, Top::base)
    }

    /// Returns the position of the last entry, or [`Log::base`] if the log is empty.
    pub fn last(&self) -> Position {
        self.last
    }

    /// Returns the number of entries, excluding compacted ones.
    pub fn len(&self) -> usize {
        (self.last.index - self.base().index) as usize
    }

    /// Returns `true` if the log has no entries other than compacted ones.
    pub fn is_empty(&self) -> bool {
        self.chain.is_none()
    }

    /// Returns the entry at `index`, or `None` if it is compacted or past the end. Takes logarithmic time, and constant
    /// time near the end.
    pub fn get(&self, index: u64) -> Option<&Entry<T>> {
        let top = self.chain.as_ref().filter(|_| index <= self.last.index)?;
        top.reaching(index).map(|top| top.entry(index))
    }

    /// Returns the term of the entry at `index`, which may be the last compacted entry.
    #[inline]
    pub fn term_at(&self, index: u64) -> Option<u64> {
        let known = [self.last, self.base()].into_iter().find(|known| known.index == index);
        known.map(|known| known.term).or_else(|| self.get(index).map(|entry| entry.term))
    }

    /// Returns the position of the entry at `index`, which may be the last compacted entry.
    pub fn position_at(&self, index: u64) -> Option<Position> {
        self.term_at(index).map(|term| Position { term, index })
    }

    /// Returns the entries whose indices are in `range`. Indices that are compacted or past the end are skipped.
    #[inline(always)]
    pub fn entries(&self, range: RangeInclusive<u64>) -> Entries<'_, T> {
        let first = self.base().index.max(range.start().saturating_sub(1)) + 1;
        let last = self.last.index.min(*range.end());
        Entries::new(&self.chain, first, last.saturating_add(1))
    }

    /// Returns all entries that are not compacted.
    pub fn iter(&self) -> Entries<'_, T> {
        self.entries(0..=u64::MAX)
    }

    /// Appends entries to the log.
    ///
    /// # Panics
    ///
    /// Panics if an entry has a lower term than the entry before it.
    #[inline]
    pub fn append(&mut self, entries: Run<T>) {
        let Some(end) = entries.last() else { return };
        let last = Position { term: end.term, index: self.last.index + entries.len() as u64 };
        let goes_on = self.last.term <= entries[0].term;
        assert!(goes_on && entries.is_sorted_by_key(|entry| entry.term), "the terms of a log never decrease");
        self.chain = Some(chunk::push(self.chain.take(), self.last, self.last.index + 1, entries));
        self.last = last;
    }
}

impl<T: Clone> Log<T> {
    /// Returns the entries from `first` to `last` inclusive, which must be in the log. They are shared if they are
    /// exactly the entries of one append, and copied otherwise.
    #[inline]
    pub fn run(&self, first: u64, last: u64) -> Run<T> {
        match self.whole_run(first, last) {
            Some(run) => run.clone(),
            None => self.entries(first..=last).cloned().collect(),
        }
    }

    /// Returns the entries from `first` to `last`, if they are exactly the entries of one append.
    #[inline]
    pub(super) fn whole_run(&self, first: u64, last: u64) -> Option<&Run<T>> {
        self.chain.as_ref()?.reaching(last)?.whole(first, last)
    }

    /// Removes all entries after `last`.
    ///
    /// # Panics
    ///
    /// Panics if `last` is before [`Log::base`].
    #[inline]
    pub fn truncate(&mut self, last: u64) {
        assert!(last >= self.base().index, "cannot truncate the log after entry {last}, which is compacted");
        if last < self.last.index {
            self.last = self.position_at(last).expect("it is not forgotten");
            self.chain = chunk::cut(&self.chain, last);
        }
    }

    /// Discards all entries up to `last`, which a snapshot must cover. The remaining entries stay shared with
    /// clones of the log, except for the rest of the append that `last` is in.
    ///
    /// # Panics
    ///
    /// Panics if `last` is past the end of the log.
    pub fn compact(&mut self, last: u64) {
        if last > self.base().index {
            let base = self.position_at(last).expect("cannot compact past the end of the log");
            let mut rest = Log::after(base);
            while rest.last != self.last {
                let first = rest.last.index + 1;
                rest.append(self.run(first, chunk::end_of_run(&self.chain, first)));
            }
            *self = rest;
        }
    }
}

impl<T: PartialEq> Log<T> {
    /// Returns the index up to which this log and `other` have the same entries, starting from the greater of their
    /// bases. Shared entries are not compared.
    pub fn agrees_up_to(&self, other: &Self) -> u64 {
        let base = self.base().index.max(other.base().index);
        let shared = chunk::common(&self.chain, &other.chain).map_or(base, |last| last.max(base));
        let (rest, other_rest) = (self.entries(shared + 1..=u64::MAX), other.entries(shared + 1..=u64::MAX));
        let agreeing = rest.zip(other_rest).take_while(|&(one, other)| ptr::eq(one, other) || one == other).count();
        shared + agreeing as u64
    }
}

impl<T: PartialEq> PartialEq for Log<T> {
    fn eq(&self, other: &Self) -> bool {
        self.base() == other.base() && self.last == other.last() && self.agrees_up_to(other) == self.last.index
    }
}

impl<T: Eq> Eq for Log<T> {}

impl<T: PartialOrd> PartialOrd for Log<T> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        match self.base().cmp(&other.base()) {
            Ordering::Equal => self.iter().partial_cmp(other.iter()),
            unequal => Some(unequal),
        }
    }
}

impl<T: Ord> Ord for Log<T> {
    /// Compares the bases, then the entries. Maps and canonical states need a total order; it has no other meaning.
    fn cmp(&self, other: &Self) -> Ordering {
        self.base().cmp(&other.base()).then_with(|| self.iter().cmp(other.iter()))
    }
}

impl<T: Hash> Hash for Log<T> {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.base().hash(hasher);
        self.len().hash(hasher);
        self.iter().for_each(|entry| entry.hash(hasher));
    }
}

impl<T: fmt::Debug> fmt::Debug for Log<T> {
    /// Formats the entries as a list, preceded by the base if the log is compacted.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if f.sign_minus() {
            let entries = Vec::from_iter(self.iter());
            return f.debug_struct("Log").field("base", &self.base()).field("entries", &entries).finish();
        }
        if self.base() != Position::default() {
            write!(f, "{:?}… ", self.base())?;
        }
        write!(f, "[")?;
        for (place, entry) in self.iter().enumerate() {
            let separator = if place == 0 { "" } else { ", " };
            write!(f, "{separator}{entry:?}")?;
        }
        write!(f, "]")
    }
}

impl<T: Rename> Rename for Log<T> {
    fn rename(&self, to: &Renaming) -> Self {
        to.note(&self.len());
        let mut renamed = Log::after(self.base().rename(to));
        let entry = |entry: &Entry<T>| Entry { term: entry.term.rename(to), payload: entry.payload.rename(to) };
        renamed.append(self.iter().map(entry).collect());
        renamed
    }
}

impl<T: Serialize> Serialize for Log<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        (self.base(), self.iter().collect::<Vec<_>>()).serialize(serializer)
    }
}

impl<'d, T: Deserialize<'d>> Deserialize<'d> for Log<T> {
    fn deserialize<D: Deserializer<'d>>(deserializer: D) -> Result<Self, D::Error> {
        let (base, entries) = <(Position, Vec<Entry<T>>)>::deserialize(deserializer)?;
        if !entries.is_sorted_by_key(|entry| entry.term) || entries.first().is_some_and(|entry| entry.term < base.term)
        {
            return Err(serde::de::Error::custom("the terms of a log never decrease"));
        }
        let mut log = Log::after(base);
        log.append(entries.into());
        Ok(log)
    }
}
