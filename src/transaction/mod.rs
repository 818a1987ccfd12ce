//! Distributed transactions over keys that are partitioned across processes (*shards*).
//!
//! - *Strict serializability*: each committed transaction appears to run alone, at one instant between its request and
//!   its response. An aborted transaction has no effect.
//! - *Termination*: every transaction ends.
//! - *Progress*: without faults, a transaction commits if its expectations hold.
//!
//! | algorithm | a conflict | writes on | recoveries |
//! | --- | --- | --- | --- |
//! | [`locking`] | waits | any shards | yes |
//! | [`optimistic`] | aborts | any shards | yes |
//! | [`commit_wait`] | is ordered by clocks; reads of any shards take no lock | one shard | no |
//!
//! A transaction is submitted whole. One whose writes depend on its reads takes two: the first reads, and the second
//! writes and [expects](Transaction::expect) the same values. `examples/bank.rs` does so. A shard has one copy; for
//! keys that fit into one replicated group, see the [key-value store](crate::service::key_value).
//!
//! Source: Rudder, *Distributed Systems* (BU CS351, 2025), §2.6.

#![doc(alias("distributed transactions", "concurrency control"))]

pub mod commit_wait;
pub mod locking;
pub mod optimistic;
#[cfg(checkers)]
mod tables;
pub mod versions;

#[cfg(checkers)]
pub use tables::Tables;

use crate::quorum::ProcessSet;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

/// Keys, each with its value if it has one.
pub type Values<K, V> = BTreeMap<K, Option<V>>;

/// What a read has to find.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Expectation<V> {
    /// Anything.
    Any,
    /// This value, or that there is none.
    Is(Option<V>),
}

/// Reads, and then writes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Transaction<K: Ord, V> {
    /// The keys that are read.
    pub reads: BTreeMap<K, Expectation<V>>,
    /// The keys that are written or removed.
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

    /// Adds a read that aborts the transaction unless it finds this.
    pub fn expect(mut self, key: K, value: Option<V>) -> Self {
        self.reads.insert(key, Expectation::Is(value));
        self
    }

    /// Adds a write. None removes the key.
    pub fn write(mut self, key: K, value: Option<V>) -> Self {
        self.writes.insert(key, value);
        self
    }

    /// Returns whether the order of two transactions can matter: one writes a key that the other uses.
    pub fn conflicts_with(&self, other: &Self) -> bool {
        self.writes.keys().any(|key| other.reads.contains_key(key) || other.writes.contains_key(key))
            || self.reads.keys().any(|key| other.writes.contains_key(key))
    }

    /// Makes the reads, in a store that has these values.
    ///
    /// # Errors
    ///
    /// [`Abort::Unexpected`], when an expectation fails.
    pub fn find(&self, value_of: impl Fn(&K) -> Option<V>) -> Result<Values<K, V>, Abort> {
        let read = |(key, expectation): (&K, &Expectation<V>)| match (value_of(key), expectation) {
            (found, Expectation::Is(expected)) if found != *expected => Err(Abort::Unexpected),
            (found, _) => Ok((key.clone(), found)),
        };
        self.reads.iter().map(read).collect()
    }
}

/// Request: makes a transaction. The process that is asked coordinates it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Submit<K: Ord, V> {
    /// The number that names the request in its answer.
    pub number: u64,
    /// The transaction.
    pub transaction: Transaction<K, V>,
}

impl<K: Ord, V> Submit<K, V> {
    /// Returns whether an indication of the same process answers this request.
    pub fn is_answered_by(&self, ended: &Ended<K, V>) -> bool {
        self.number == ended.number
    }
}

/// Indication: a transaction has ended. Where its coordinator crashes before that, it may commit or not;
/// [`Sharded::with_status`](locking::Sharded::with_status) lets the client find out.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Ended<K: Ord, V> {
    /// The number of the request.
    pub number: u64,
    /// What its reads have found, if it is committed.
    pub outcome: Result<Values<K, V>, Abort>,
}

/// The reason why a transaction has had no effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Abort {
    /// A read has not found what it expected.
    Unexpected,
    /// Another transaction was in its way.
    Conflict,
    /// It has taken too long.
    TimedOut,
    /// One of its keys is placed on a process that does not exist.
    NoShard,
    /// It writes, and has keys on several shards, which [`commit_wait`] cannot do.
    SeveralShards,
    /// Its coordinator has no reading that bounds the time.
    NoTime,
}

impl fmt::Display for Abort {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Abort::Unexpected => "a read has not found what it expected",
            Abort::Conflict => "another transaction was in the way",
            Abort::TimedOut => "the transaction has taken too long",
            Abort::NoShard => "a key is placed on a process that does not exist",
            Abort::SeveralShards => "a transaction that writes has to stay on one shard",
            Abort::NoTime => "no reading of the clock bounds the time",
        })
    }
}

impl std::error::Error for Abort {}

/// The shard of each key. It has to be the same at all processes, for ever: nothing moves keys.
#[derive(Clone)]
pub struct Placement<K> {
    processes: ProcessSet,
    shard_of: Arc<dyn Fn(&K) -> Id + Send + Sync>,
}

impl<K: Ord> Placement<K> {
    /// Creates a placement among so many processes.
    ///
    /// # Panics
    ///
    /// When there are more than [`ProcessSet::LIMIT`].
    pub fn new(processes: usize, shard_of: impl Fn(&K) -> Id + Send + Sync + 'static) -> Self {
        Placement { processes: ProcessSet::all(processes), shard_of: Arc::new(shard_of) }
    }

    /// Returns the part of a transaction that concerns each shard.
    ///
    /// # Errors
    ///
    /// [`Abort::NoShard`].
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
