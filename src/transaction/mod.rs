//! Distributed transactions over keys that are partitioned across processes (*shards*).
//!
//! Choose [`two_phase_locking`] if conflicts are common, [`optimistic`] if they are rare, and [`spanner`] if the shards
//! must be replicated.
//!
//! - *Strict serializability*: each committed transaction appears to run alone, at one instant between its request and
//!   its response. An aborted transaction has no effect.
//! - *Termination*: every transaction ends.
//! - *No spurious abort*: without faults, a transaction commits if its expectations hold.
//!
//! | algorithm | on conflict | writes to | crash recovery |
//! | --- | --- | --- | --- |
//! | [`two_phase_locking`] | waits | any shards | yes |
//! | [`optimistic`] | aborts | any shards | yes |
//! | [`commit_wait`] | orders by timestamp; reads across shards take no locks | one shard | no |
//! | [`spanner`] | wound-wait; read-only transactions take no locks | any shards | yes |
//!
//! [`validation`] finds a serial order for a whole batch of transactions on one machine.
//!
//! [`spanner`] has interactive transactions and replicated shards. The rest of this page is about the others.
//!
//! Transactions are one-shot: all reads and writes are submitted together. A read-modify-write takes two transactions:
//! the first reads, and the second writes and [expects](Transaction::expect) the same values. `examples/bank.rs` shows
//! this. Shards are not replicated; for data that fits into one replicated group, see the [key-value
//! store](crate::service::key_value).
//!
//! Source: Rudder, *Distributed Systems* (BU CS351, 2025), §2.6.

#![doc(alias("distributed transactions", "concurrency control"))]

pub mod commit_wait;
pub mod optimistic;
pub mod spanner;
#[cfg(feature = "check")]
mod tables;
pub mod two_phase_locking;
pub mod validation;
pub mod versions;

#[cfg(feature = "check")]
pub use tables::Tables;

use crate::quorum::ProcessSet;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

/// A map from keys to values, where `None` means that the key is absent.
pub type Values<K, V> = BTreeMap<K, Option<V>>;

/// A precondition on the value that a read returns.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Expectation<V> {
    /// Any value is accepted.
    Any,
    /// The key must have this value, or be absent if it is `None`.
    Is(Option<V>),
}

/// A one-shot transaction: a set of reads followed by a set of writes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Transaction<K: Ord, V> {
    /// The keys to read, each with its precondition.
    pub reads: BTreeMap<K, Expectation<V>>,
    /// The keys to write. A value of `None` removes the key.
    pub writes: Values<K, V>,
}

impl<K: Ord, V> Default for Transaction<K, V> {
    fn default() -> Self {
        Transaction { reads: BTreeMap::new(), writes: BTreeMap::new() }
    }
}

impl<K: Ord + Clone, V: PartialEq> Transaction<K, V> {
    /// Adds a read.
    pub fn read(mut self, key: K) -> Self {
        self.reads.entry(key).or_insert(Expectation::Any);
        self
    }

    /// Adds a read that aborts the transaction unless `key` has `value`. `None` means that the key must be absent.
    pub fn expect(mut self, key: K, value: Option<V>) -> Self {
        self.reads.insert(key, Expectation::Is(value));
        self
    }

    /// Adds a write. A `value` of `None` removes the key.
    pub fn write(mut self, key: K, value: Option<V>) -> Self {
        self.writes.insert(key, value);
        self
    }

    /// Returns `true` if one of the two transactions writes a key that the other reads or writes.
    pub fn conflicts_with(&self, other: &Self) -> bool {
        self.writes.keys().any(|key| other.reads.contains_key(key) || other.writes.contains_key(key))
            || self.reads.keys().any(|key| other.writes.contains_key(key))
    }

    /// Performs the reads, looking up each key with `value_of`, and returns the values.
    ///
    /// # Errors
    ///
    /// Returns [`Abort::Unexpected`] if an expectation fails.
    pub fn find(&self, value_of: impl Fn(&K) -> Option<V>) -> Result<Values<K, V>, Abort> {
        let read = |(key, expectation): (&K, &Expectation<V>)| match (value_of(key), expectation) {
            (found, Expectation::Is(expected)) if found != *expected => Err(Abort::Unexpected),
            (found, _) => Ok((key.clone(), found)),
        };
        let mut values = Values::new();
        for entry in &self.reads {
            let (key, value) = read(entry)?;
            values.insert(key, value);
        }
        Ok(values)
    }

    fn write_to(&self, data: &mut BTreeMap<K, V>)
    where
        V: Clone,
    {
        for (key, value) in self.writes.clone() {
            match value {
                Some(value) => data.insert(key, value),
                None => data.remove(&key),
            };
        }
    }
}

/// Request: runs a transaction. The process that receives the request coordinates it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Submit<K: Ord, V> {
    /// A request ID, which is returned in the response.
    pub number: u64,
    /// The transaction.
    pub transaction: Transaction<K, V>,
}

impl<K: Ord, V> Submit<K, V> {
    /// Returns `true` if `ended`, an indication of the same process, is the response to this request.
    pub fn is_answered_by(&self, ended: &Ended<K, V>) -> bool {
        self.number == ended.number
    }
}

/// Indication: a transaction has committed or aborted. If the coordinator crashes before this indication, the outcome
/// is unknown; [`Sharded::with_status`](two_phase_locking::Sharded::with_status) lets the client query it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Ended<K: Ord, V> {
    /// The number of the request.
    pub number: u64,
    /// The values read if the transaction committed, or the reason why it aborted.
    pub outcome: Result<Values<K, V>, Abort>,
}

/// The reason why a transaction aborted. An aborted transaction has no effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Abort {
    /// A read did not return the expected value.
    Unexpected,
    /// The transaction conflicted with another one.
    Conflict,
    /// The transaction timed out.
    TimedOut,
    /// A key maps to a process that does not exist.
    NoShard,
    /// The transaction writes and spans several shards, which [`commit_wait`] does not support.
    SeveralShards,
    /// The coordinator has no valid clock reading with an upper bound.
    NoTime,
}

impl fmt::Display for Abort {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Abort::Unexpected => "a read did not return the expected value",
            Abort::Conflict => "the transaction conflicted with another transaction",
            Abort::TimedOut => "the transaction timed out",
            Abort::NoShard => "the placement maps a key to a process that does not exist",
            Abort::SeveralShards => "a transaction that writes must access only one shard",
            Abort::NoTime => "the coordinator has no valid clock reading with an upper bound",
        })
    }
}

impl std::error::Error for Abort {}

/// Maps each key to its shard. The mapping must be the same at all processes and must never change: keys are not
/// migrated.
#[derive(Clone)]
pub struct Placement<K> {
    processes: ProcessSet,
    shard_of: Arc<dyn Fn(&K) -> Id + Send + Sync>,
}

impl<K: Ord> Placement<K> {
    /// Creates a placement over `processes` shards, in which `shard_of` returns the shard of a key.
    ///
    /// # Panics
    ///
    /// Panics if `processes` exceeds [`ProcessSet::LIMIT`].
    pub fn new(processes: usize, shard_of: impl Fn(&K) -> Id + Send + Sync + 'static) -> Self {
        Placement { processes: ProcessSet::all(processes), shard_of: Arc::new(shard_of) }
    }

    /// Splits a transaction into one part for each shard that it accesses.
    ///
    /// # Errors
    ///
    /// Returns [`Abort::NoShard`] if a key maps to a process that does not exist.
    pub fn split<V>(&self, transaction: Transaction<K, V>) -> Result<BTreeMap<Id, Transaction<K, V>>, Abort> {
        let mut parts = BTreeMap::<Id, Transaction<K, V>>::new();
        for (key, expectation) in transaction.reads {
            parts.entry((self.shard_of)(&key)).or_default().reads.insert(key, expectation);
        }
        for (key, value) in transaction.writes {
            parts.entry((self.shard_of)(&key)).or_default().writes.insert(key, value);
        }
        if parts.keys().all(|shard| self.processes.contains(*shard)) { Ok(parts) } else { Err(Abort::NoShard) }
    }
}

impl<K> fmt::Debug for Placement<K> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Placement").field("processes", &self.processes).finish_non_exhaustive()
    }
}
