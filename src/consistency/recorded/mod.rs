//! Linearizability checking for histories recorded from a running key-value store.
//!
//! A [`HistoryChecker`](super::HistoryChecker) checks a few operations incrementally during model checking.
//! [`linearizable`] is for real clients: a hundred thousand operations, including timeouts with unknown outcomes. Model
//! a register as a store with one key that is never deleted.
//!
//! | item | purpose |
//! | --- | --- |
//! | [`Record`] | a client operation, with its timestamps and its response, if any |
//! | [`Recorder`] | collects records in event order |
//! | [`linearizable`], [`linearizable_within`], [`is_linearizable`] | run the check |
//! | [`Judgement`], [`Violation`] | the result, and the conflicting operations |
//! | [`Transaction`], [`strictly_serializable`] | records and check for multi-key transactions |
//!
//! ```
//! use synod::consistency::linearizable;
//! use synod::consistency::recorded::{Access, Judgement, Outcome, Recorder};
//!
//! let mut recorder: Recorder<&str, u8> = Recorder::default();
//! for value in [1, 2] {
//!     let write = recorder.call(1, "x", Access::Write(value));
//!     recorder.answer(write, Outcome::Done { version: None });
//! }
//! let read = recorder.call(2, "x", Access::Read);
//! recorder.answer(read, Outcome::Found { value: 1, version: None }); // stale
//! let records = recorder.records();
//! let Ok(Judgement::Violated(violation)) = linearizable(&records) else { panic!("it is not linearizable") };
//! assert_eq!((violation.key, violation.until), ("x", 2));
//! assert_eq!(violation.concerned, [0, 1, 2]);
//! ```

mod explain;
mod numbered;
mod problem;
mod record;
mod registers;
#[cfg(test)]
mod tests;
mod transactions;

pub use record::{Access, BadRecord, Expected, Outcome, Record, Recorder, Ticket};
pub use transactions::{Inexplicable, Told, Transaction, strictly_serializable};

use explain::explain;
use numbered::numbered;
use problem::Problem;
use registers::{Result as Found, linearize};
use std::collections::BTreeMap;
use std::fmt;
use std::hash::Hash;

/// The number of search states that [`linearizable`] visits for each key before it gives up.
pub const CONFIGURATIONS: u64 = 10_000_000;

/// The result of checking a recorded history.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Judgement<K> {
    /// The history is linearizable.
    Linearizable,
    /// The history is not linearizable.
    Violated(Violation<K>),
    /// The search of a key reached its limit on states or on memory, and found no violation on any key.
    Undecided {
        /// The smallest key that reached the limit.
        key: K,
        /// The limit on search states.
        configurations: u64,
    },
}

/// A linearizability violation. Records are identified by their indices in the input.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation<K> {
    /// The smallest key with a violation.
    pub key: K,
    /// The record whose response ends the shortest non-linearizable prefix.
    pub until: usize,
    /// Whether every shorter prefix is known to be linearizable. If not, finding out would have exceeded the limit.
    pub is_shortest: bool,
    /// A small, not always minimal, non-linearizable set of operations, in invocation order. Operations that complete
    /// after `until` count as pending.
    pub concerned: Vec<usize>,
}

impl<K: fmt::Debug> Violation<K> {
    /// Describes where the violation appears, and lists the last 20 or fewer conflicting operations.
    ///
    /// # Panics
    ///
    /// Panics if `records` is shorter than the history that was checked.
    pub fn explain<V: fmt::Debug, T: fmt::Debug>(&self, records: &[Record<K, V, T>]) -> String {
        let shortest = if self.is_shortest { "first appears at" } else { "appears no later than" };
        let shows = format!("not linearizable: the violation {shortest} {}", records[self.until]);
        let left_out = self.concerned.len().saturating_sub(20);
        let more = (left_out > 0).then(|| format!("\n  {left_out} earlier operations omitted"));
        let lines = self.concerned[left_out..].iter().map(|record| format!("\n  {}", records[*record]));
        [shows].into_iter().chain(more).chain(lines).collect()
    }
}

/// Checks whether a recorded history of a key-value store or of registers is linearizable.
///
/// A pending operation may take effect at any time after its invocation, or never. Keys start empty. The check is
/// exact, even if values are written more than once.
///
/// Source: Herlihy and Wing, *Linearizability: A Correctness Condition for Concurrent Objects* (1990): a history is
/// linearizable if it is for each key. Wing and Gong, *Testing and Verifying Concurrent Objects* (1993); Lowe, *Testing
/// for linearizability* (2017).
///
/// Cost: the problem is NP-complete, but hard cases need many concurrent operations that write the same values to
/// one key. If each value is written once, the cost is about n · k² for n operations with k concurrent per key. The
/// result is [`Judgement::Undecided`] if a key exceeds [`CONFIGURATIONS`].
///
/// # Errors
///
/// Returns an error if a record is malformed.
pub fn linearizable<K: Clone + Ord, V: Eq + Hash, T: Eq + Hash>(
    records: &[Record<K, V, T>],
) -> Result<Judgement<K>, BadRecord> {
    linearizable_within(records, CONFIGURATIONS)
}

/// Like [`linearizable`], with a limit of `configurations` per key. Minimizing a violation may use as many again, or 40
/// times as many as finding it took, whichever is more.
///
/// # Errors
///
/// Returns an error if a record is malformed.
pub fn linearizable_within<K: Clone + Ord, V: Eq + Hash, T: Eq + Hash>(
    records: &[Record<K, V, T>],
    configurations: u64,
) -> Result<Judgement<K>, BadRecord> {
    let mut judgement = Judgement::Linearizable;
    for (key, records) in by_key(records)? {
        let records = numbered(&records);
        let mut left = configurations;
        match linearize(&Problem::new(&records), &mut left) {
            Found::Explained => {}
            Found::Unexplained(place) => {
                let mut allowance = configurations.max(40 * (configurations - left));
                let why = explain(&records, place, &mut allowance);
                let (until, is_shortest, concerned) = (why.until, why.is_shortest, why.concerned);
                return Ok(Judgement::Violated(Violation { key: key.clone(), until, is_shortest, concerned }));
            }
            Found::Exceeded if judgement == Judgement::Linearizable => {
                judgement = Judgement::Undecided { key: key.clone(), configurations };
            }
            Found::Exceeded => {}
        }
    }
    Ok(judgement)
}

/// Like [`linearizable_within`], but does not look for the conflicting operations, which often takes longer than the
/// verdict. Returns `None` if a key exceeds `configurations` or the memory limit, and no key has a violation.
///
/// # Errors
///
/// Returns an error if a record is malformed.
pub fn is_linearizable<K: Ord, V: Eq + Hash, T: Eq + Hash>(
    records: &[Record<K, V, T>],
    configurations: u64,
) -> Result<Option<bool>, BadRecord> {
    let mut verdict = Some(true);
    for records in by_key(records)?.into_values() {
        match linearize(&Problem::new(&numbered(&records)), &mut { configurations }) {
            Found::Explained => {}
            Found::Unexplained(_) => return Ok(Some(false)),
            Found::Exceeded => verdict = None,
        }
    }
    Ok(verdict)
}

/// Returns the records of each key with their indices.
fn by_key<K: Ord, V, T>(
    records: &[Record<K, V, T>],
) -> Result<BTreeMap<&K, Vec<(usize, &Record<K, V, T>)>>, BadRecord> {
    let mut keys: BTreeMap<&K, Vec<(usize, &Record<K, V, T>)>> = BTreeMap::new();
    for (place, record) in records.iter().enumerate() {
        record.verify(place)?;
        keys.entry(&record.key).or_default().push((place, record));
    }
    Ok(keys)
}
