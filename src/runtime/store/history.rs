//! The history of a node's storage, which lets peers detect a rollback to an old copy.
//!
//! A node whose storage is replaced by an old copy has forgotten its later promises, and cannot detect that from the
//! copy. Its peers, however, have seen the storage at later [positions](Moment), which the copy's history does not
//! contain. Each incarnation has a random mark, so a copy cannot hide the rollback by reaching the same number of
//! writes.

use crate::runtime::env::{self, Tunable};
use serde::{Deserialize, Serialize};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// The number of incarnations that are remembered. Of earlier ones only the order counts.
pub(super) const REMEMBERED: usize = 32;

/// A simulation remembers fewer, so that its runs forget some.
const KEPT: Tunable<usize> = Tunable::new("store remembered incarnations", REMEMBERED, 3..=8);

/// A position in the history of a node's storage.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Moment {
    /// The incarnation of the process.
    pub incarnation: u64,
    /// A random number that identifies that incarnation.
    pub mark: u32,
    /// The sequence number of the last durable record.
    pub record: u64,
}

/// The history of a node's storage, which lets peers detect a rollback to an old copy. Clones share the history.
#[derive(Clone, Debug, Default)]
pub struct History(Arc<Mutex<Past>>);

#[derive(Debug, Default)]
struct Past {
    /// The starting positions of the incarnations, in order.
    beginnings: Vec<Moment>,
    /// The number of the last durable record.
    last: u64,
}

impl History {
    /// Creates the history of a store with these starting positions and `last` records.
    pub(super) fn new(beginnings: Vec<Moment>, last: u64) -> Self {
        History(Arc::new(Mutex::new(Past { beginnings, last })))
    }

    /// Begins an incarnation at the next record. Returns the starting positions of all remembered incarnations, which
    /// the caller must store.
    pub fn begin(&self, incarnation: u64) -> Vec<Moment> {
        let mut past = self.past();
        let record = past.last + 1;
        // Drop any earlier start that never became durable: no peer has seen it.
        past.beginnings.retain(|before| before.incarnation < incarnation);
        past.beginnings.push(Moment { incarnation, mark: env::random() as u32, record });
        let forgotten = past.beginnings.len().saturating_sub(KEPT.get());
        past.beginnings.drain(..forgotten);
        past.beginnings.clone()
    }

    /// Marks `record` as durable.
    pub fn reach(&self, record: u64) {
        self.past().last = record;
    }

    /// Returns the current position, or `None` if no incarnation has durably begun.
    pub fn now(&self) -> Option<Moment> {
        let past = self.past();
        let began = past.beginnings.last().filter(|began| began.record <= past.last);
        began.map(|began| Moment { record: past.last, ..*began })
    }

    /// Returns `true` if `moment` is part of this history.
    pub fn contains(&self, moment: &Moment) -> bool {
        let past = self.past();
        let (until, since) =
            past.beginnings.split_at(past.beginnings.partition_point(|began| began.incarnation <= moment.incarnation));
        let end = since.first().map_or(past.last, |next| next.record - 1);
        let is_marked = match until.last() {
            Some(began) if began.incarnation == moment.incarnation => began.mark == moment.mark,
            // An earlier version of synod began the incarnation, or it is too old to be remembered.
            _ => !since.is_empty(),
        };
        is_marked && moment.record <= end
    }

    /// Returns whether the incarnation of `moment` is too old to be remembered. [`contains`](Self::contains) then gives
    /// it the benefit of the doubt.
    pub(in crate::runtime) fn has_forgotten(&self, moment: &Moment) -> bool {
        self.past().beginnings.first().is_some_and(|oldest| moment.incarnation < oldest.incarnation)
    }

    fn past(&self) -> MutexGuard<'_, Past> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Starts a store with this number of records.
    fn started(beginnings: &[Moment], last: u64, incarnation: u64) -> (History, Vec<Moment>) {
        let history = History::new(beginnings.to_vec(), last);
        let beginnings = history.begin(incarnation);
        history.reach(last + 1);
        (history, beginnings)
    }

    #[test]
    fn a_history_contains_past_positions_that_an_old_copy_lacks() {
        let (store, beginnings) = started(&[], 0, 1);
        store.reach(10);
        let copied = store.now().expect("it has begun");
        store.reach(20);
        let seen = store.now().expect("it has begun");
        assert_eq!((copied.record, seen.record, seen.incarnation), (10, 20, 1));
        let (restarted, later) = started(&beginnings, 20, 2);
        restarted.reach(30);
        let last = restarted.now().expect("it has begun");
        assert!([copied, seen, last].iter().all(|moment| restarted.contains(moment)));
        // The copy becomes longer than the store ever was, and is started more often.
        let (copy, beginnings) = started(&beginnings, 10, 2);
        copy.reach(100);
        let (copy_again, _) = started(&beginnings, 100, 3);
        for copy in [copy, copy_again] {
            assert_eq!([copied, seen, last].map(|moment| copy.contains(&moment)), [true, false, false]);
        }
        // An earlier version has begun the third incarnation.
        let (upgraded, _) = started(&later, 40, 4);
        let unmarked = |record| Moment { incarnation: 3, mark: 0, record };
        assert!(upgraded.contains(&last) && upgraded.contains(&unmarked(40)) && !upgraded.contains(&unmarked(41)));
    }

    #[test]
    fn a_non_durable_start_is_dropped_and_only_the_latest_starts_are_kept() {
        let history = History::default();
        history.begin(1);
        let beginnings = history.begin(1);
        assert_eq!(beginnings.len(), 1);
        for incarnation in 2..100 {
            let beginnings = history.begin(incarnation);
            history.reach(beginnings.last().expect("it has begun").record);
            assert!(beginnings.len() <= REMEMBERED);
        }
        assert!(history.contains(&Moment { incarnation: 5, mark: 0, record: 4 }), "nobody can tell any more");
    }
}
