//! A check of long histories for strict serializability.
//!
//! The problem is NP-complete in general. Here the timestamps are a witness of the serial order, and verifying a
//! witness takes linear time, apart from sorting and looking up keys. A wrong timestamp can only cause a rejection.

use crate::transaction::Values;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

/// A transaction that has committed, or a completed snapshot read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Record<K: Ord, V> {
    /// When the application started and completed it. A read in the past has no such times.
    interval: Option<(Duration, Duration)>,
    timestamp: Duration,
    reads: Values<K, V>,
    /// `None` for a snapshot read.
    writes: Option<Values<K, V>>,
}

impl<K: Ord, V> Record<K, V> {
    /// Records a read-write transaction. `reads` must omit reads of its own writes. The `interval` from its start to
    /// its completion must be measured on one clock for the whole history.
    pub fn read_write(
        interval: (Duration, Duration),
        timestamp: Duration,
        reads: Values<K, V>,
        writes: Values<K, V>,
    ) -> Self {
        Record { interval: Some(interval), timestamp, reads, writes: Some(writes) }
    }

    /// Records a read-only transaction, which must see every transaction that completed before it started.
    pub fn read_only(interval: (Duration, Duration), timestamp: Duration, reads: Values<K, V>) -> Self {
        Record { interval: Some(interval), timestamp, reads, writes: None }
    }

    /// Records a read in the past, which must see exactly the transactions up to its timestamp.
    pub fn past_read(timestamp: Duration, reads: Values<K, V>) -> Self {
        Record { interval: None, timestamp, reads, writes: None }
    }
}

/// The reason why the timestamps of a history are no witness. Transactions are named by their index in the history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Violation {
    /// This transaction read a value other than the one that the earlier timestamps left.
    WrongRead(usize),
    /// The first transaction completed before the second started, but cannot be ordered before it.
    RealTime(usize, usize),
    /// This transaction completed before it started.
    Interval(usize),
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Violation::WrongRead(at) => {
                write!(f, "transaction {at} read a value that was not current at its timestamp")
            }
            Violation::RealTime(first, second) => {
                write!(f, "transaction {first} completed before transaction {second} started, but is ordered after it")
            }
            Violation::Interval(at) => write!(f, "transaction {at} completed before it started"),
        }
    }
}

impl std::error::Error for Violation {}

/// Checks that a history is strictly serializable in the order of its timestamps, starting from an empty database.
///
/// # Errors
///
/// Returns the first violation. A transaction with an unknown outcome must be in the history if it has committed.
pub fn check<K: Ord, V: PartialEq>(history: &[Record<K, V>]) -> Result<(), Violation> {
    let positions = replay(history)?;
    keep_real_time(history, &positions)
}

/// Runs the transactions in timestamp order. Returns for each the earliest time at which it has the same result.
fn replay<K: Ord, V: PartialEq>(history: &[Record<K, V>]) -> Result<Vec<Duration>, Violation> {
    let mut order = Vec::from_iter(0..history.len());
    order.sort_by_key(|at| (history[*at].timestamp, history[*at].writes.is_none()));
    let (mut data, mut positions) = (BTreeMap::new(), vec![Duration::ZERO; history.len()]);
    for at in order {
        let Record { timestamp, reads, writes, .. } = &history[at];
        for (key, value) in reads {
            let (since, current) = data.get(key).copied().unwrap_or((Duration::ZERO, None));
            if current != value.as_ref() {
                return Err(Violation::WrongRead(at));
            }
            positions[at] = positions[at].max(since);
        }
        if let Some(writes) = writes {
            data.extend(writes.iter().map(|(key, value)| (key, (*timestamp, value.as_ref()))));
            positions[at] = *timestamp;
        }
    }
    Ok(positions)
}

/// Places each transaction after all that completed before it started. A snapshot may move up to its timestamp.
fn keep_real_time<K: Ord, V>(history: &[Record<K, V>], positions: &[Duration]) -> Result<(), Violation> {
    let mut events = Vec::new();
    for (at, (start, end)) in history.iter().enumerate().filter_map(|(at, record)| Some((at, record.interval?))) {
        if end < start {
            return Err(Violation::Interval(at));
        }
        events.extend([(start, false, at), (end, true, at)]);
    }
    events.sort_unstable();
    let mut last: Option<(Duration, usize)> = None;
    for (_, is_end, at) in events {
        let Record { timestamp, writes, .. } = &history[at];
        if is_end {
            last = last.max(Some((positions[at], at)));
        } else if let Some((position, earlier)) = last
            && (position > *timestamp || (position == *timestamp && writes.is_some()))
        {
            return Err(Violation::RealTime(earlier, at));
        }
    }
    Ok(())
}
