//! Batch validation for optimistic concurrency control (OCC): a validator commits a batch of transactions if they have
//! a serial order, and otherwise aborts them all.
//!
//! Each transaction has already run on a copy of the data, and [expects](Transaction::expect) the values that it read
//! there. This module is the validator's decision, not a protocol: it sends and persists nothing. For OCC across
//! processes, with atomic commit, use [`optimistic`](super::optimistic).
//!
//! **Guarantees** that every expectation holds when the batch runs in the returned order, and that
//! [`Rejected::NoSerialOrder`] is returned only if there is no such order. Validators of different keys are
//! serializable together only if they use one order: give all of them the timestamp order as `required`. That order can
//! abort a batch that has another serial order.
//!
//! **Source**: Rudder, *Distributed Systems* (BU CS351, 2025), §2.6.1, definitions 6.3 and 6.4, examples 6.1 to 6.3.
//!
//! **Cost**: exponential in the number of conflicting transactions in the worst case, and therefore limited by
//! [`MAX_BATCH`] and [`MAX_STATES`].
//!
//! **Deviations.** The source looks for a cycle in a dependency graph. That graph is not determined if a key has
//! several writers, so the validator searches the orders instead.
//!
//! **Checked by** the source's examples, and by comparison with all permutations of random batches.
//!
//! ```
//! use std::collections::BTreeMap;
//! use synod::transaction::{Transaction, validation::commit};
//!
//! let mut data = BTreeMap::from([('x', 0), ('y', 0)]);
//! let saw_zero = || Transaction::default().expect('x', Some(0));
//! let batch = [saw_zero().write('x', Some(1)), saw_zero().write('y', Some(1))];
//! assert_eq!(commit(&mut data, &batch, &[]), Ok(vec![1, 0]));
//! assert_eq!(data, BTreeMap::from([('x', 1), ('y', 1)]));
//! ```

#![doc(alias("batch validation", "serial order"))]

#[cfg(all(test, feature = "check"))]
mod tests;

use super::{Expectation, Transaction};
use std::collections::{BTreeMap, HashSet};
use std::fmt;

/// The maximum number of transactions in a batch.
pub const MAX_BATCH: usize = 100;
/// The number of search states after which validation gives up.
pub const MAX_STATES: usize = 100_000;

/// Returns a serial order of `batch` on `data`, as indices into `batch`.
///
/// The transactions whose indices are in `required` keep that relative order. It may be empty, the order that another
/// validator has accepted, or the timestamp order of the whole batch.
///
/// # Errors
///
/// Fails if there is no such order, if a limit is exceeded, or if `required` has an invalid or repeated index.
pub fn validate<K: Ord, V: PartialEq>(
    data: &BTreeMap<K, V>,
    batch: &[Transaction<K, V>],
    required: &[usize],
) -> Result<Vec<usize>, Rejected> {
    if batch.len() > MAX_BATCH {
        return Err(Rejected::TooLarge { transactions: batch.len() });
    }
    let mut predecessors = vec![0; batch.len()];
    let mut earlier: Set = 0;
    for &index in required {
        if index >= batch.len() || earlier & 1 << index != 0 {
            return Err(Rejected::InvalidIndex { index, transactions: batch.len() });
        }
        predecessors[index] = earlier;
        earlier |= 1 << index;
    }
    let mut keys: BTreeMap<&K, usize> = BTreeMap::new();
    for key in batch.iter().flat_map(|transaction| transaction.writes.keys().chain(transaction.reads.keys())) {
        let number = keys.len();
        keys.entry(key).or_insert(number);
    }
    let candidates = batch.iter().zip(predecessors).enumerate().map(|(index, (transaction, predecessors))| {
        let reads = transaction.reads.iter().filter_map(|(key, expectation)| {
            let Expectation::Is(value) = expectation else { return None };
            let stored = Set::from(data.get(key) == value.as_ref()) << STORED;
            Some((keys[key], stored | select(batch, |other| other.writes.get(key) == Some(value))))
        });
        let written = || transaction.writes.keys();
        let affected =
            select(batch, |other| written().any(|k| other.reads.contains_key(k) || other.writes.contains_key(k)));
        let writes = written().map(|key| keys[key]).collect();
        Candidate { predecessors, reads: reads.collect(), writes, affected: affected & !(1 << index) }
    });
    let (candidates, mut order) = (Vec::from_iter(candidates), Vec::new());
    let found =
        extend(&candidates, (select(batch, |_| true), vec![STORED; keys.len()]), &mut order, &mut HashSet::new())?;
    if found { Ok(order) } else { Err(Rejected::NoSerialOrder) }
}

/// [Validates](validate) `batch`, applies its writes to `data` in the serial order, and returns that order.
///
/// # Errors
///
/// Fails like [`validate`], and then leaves `data` unchanged.
pub fn commit<K: Ord + Clone, V: PartialEq + Clone>(
    data: &mut BTreeMap<K, V>,
    batch: &[Transaction<K, V>],
    required: &[usize],
) -> Result<Vec<usize>, Rejected> {
    let order = validate(data, batch, required)?;
    order.iter().for_each(|index| batch[*index].write_to(data));
    Ok(order)
}

/// A set of indices into the batch.
type Set = u128;

/// The index that stands for the stored data, as the writer of a key that the batch has not written yet.
const STORED: u8 = MAX_BATCH as u8;

/// The transactions that are not yet ordered, and the last writer of each key.
type State = (Set, Vec<u8>);

/// A transaction, with numbers for keys and without values, so that the search copies no data.
struct Candidate {
    predecessors: Set,
    /// Each key with an expectation, and the writers whose value meets it.
    reads: Vec<(usize, Set)>,
    writes: Vec<usize>,
    /// The other transactions that access a key that this one writes.
    affected: Set,
}

fn select<T>(batch: &[T], is_selected: impl Fn(&T) -> bool) -> Set {
    batch.iter().enumerate().map(|(index, transaction)| Set::from(is_selected(transaction)) << index).sum()
}

/// Completes `order` by depth-first search, and returns whether that is possible.
fn extend(
    batch: &[Candidate],
    state: State,
    order: &mut Vec<usize>,
    seen: &mut HashSet<State>,
) -> Result<bool, Rejected> {
    let (remaining, writers) = &state;
    if *remaining == 0 || !seen.insert(state.clone()) {
        return Ok(*remaining == 0);
    }
    if seen.len() > MAX_STATES {
        return Err(Rejected::TooManyStates);
    }
    let can_run = |index: &usize| {
        let Candidate { predecessors, reads, .. } = &batch[*index];
        remaining & 1 << index != 0
            && remaining & predecessors == 0
            && reads.iter().all(|(key, accepted)| accepted & 1 << writers[*key] != 0)
    };
    let runnable = Vec::from_iter((0..batch.len()).filter(can_run));
    // A transaction that affects no remaining one can move to the front of any order, so it needs no alternatives.
    let independent = runnable.iter().find(|index| batch[**index].affected & remaining == 0);
    for &index in independent.map_or(&runnable[..], std::slice::from_ref) {
        let mut writers = writers.clone();
        batch[index].writes.iter().for_each(|key| writers[*key] = index as u8);
        order.push(index);
        if extend(batch, (remaining & !(1 << index), writers), order, seen)? {
            return Ok(true);
        }
        order.pop();
    }
    Ok(false)
}

/// The reason why a batch was aborted. None of its transactions has any effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Rejected {
    /// No order meets all expectations and keeps the required order.
    NoSerialOrder,
    /// The search exceeded [`MAX_STATES`]. A serial order may exist.
    TooManyStates,
    /// The batch exceeds [`MAX_BATCH`].
    TooLarge {
        /// The size of the batch.
        transactions: usize,
    },
    /// The required order repeats an index, or has one outside the batch.
    InvalidIndex {
        /// The index.
        index: usize,
        /// The size of the batch.
        transactions: usize,
    },
}

impl fmt::Display for Rejected {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Rejected::NoSerialOrder => f.write_str("the batch has no serial order; run its transactions again"),
            Rejected::TooManyStates => write!(f, "validation exceeded {MAX_STATES} search states; split the batch"),
            Rejected::TooLarge { transactions } => {
                write!(f, "batch size ({transactions}) must be at most {MAX_BATCH}; split the batch")
            }
            Rejected::InvalidIndex { index, transactions } => {
                write!(f, "required index {index} must be below the batch size ({transactions}) and occur only once")
            }
        }
    }
}

impl std::error::Error for Rejected {}
