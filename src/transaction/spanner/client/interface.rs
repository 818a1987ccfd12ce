//! The requests and indications of a client.

use super::super::Error;
use crate::time::clock::Reading;
use crate::transaction::Values;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::time::Duration;

/// A request to a client.
///
/// A `number` names a transaction, which has one pending operation at most. It must be unique for the client's ID, also
/// across restarts. A reading `now` must have been taken after the application started the transaction.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Request<K: Ord, V> {
    /// Begins a read-write transaction. The response is [`Indication::Done`].
    Begin {
        /// The number of the transaction.
        number: u64,
        /// The current time.
        now: Reading,
        /// For a retry, `now.latest` of the first attempt. The retry keeps that priority, so it cannot starve.
        first_begun: Option<Duration>,
    },
    /// Locks and reads a key, or returns the transaction's own write. The response is [`Indication::Value`].
    Read(u64, K),
    /// Buffers a write until the commit. `None` deletes the key. The response is [`Indication::Done`].
    Write(u64, K, Option<V>),
    /// Commits a transaction. The response is [`Indication::Committed`].
    Commit(u64),
    /// Aborts a transaction, unless its commit was requested. A pending read fails; there is no other response.
    Abort(u64),
    /// Runs a read-only transaction, which takes no locks. The response is [`Indication::Snapshot`].
    ReadOnly {
        /// The number of the transaction.
        number: u64,
        /// The current time.
        now: Reading,
        /// The keys to read.
        keys: BTreeSet<K>,
        /// A timestamp in the past, or `None` to see every transaction that has completed.
        at: Option<Duration>,
        /// The replica of each shard to ask first, or `None` for the leader.
        replica: Option<usize>,
    },
    /// Supplies a clock reading, as [`Indication::WakeAfter`] demands. There is no response.
    Time(Reading),
    /// Like `Read`, for a key that the transaction will write. Such transactions take turns, instead of aborting each
    /// other when they commit.
    ReadForUpdate(u64, K),
}

impl<K: Ord, V> From<Reading> for Request<K, V> {
    fn from(now: Reading) -> Self {
        Request::Time(now)
    }
}

/// An indication of a client. All but `WakeAfter` are responses, and begin with the number of the transaction.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Indication<K: Ord, V> {
    /// The transaction has begun, or the write is buffered.
    Done(u64),
    /// The value of the key.
    Value(u64, Option<V>),
    /// The transaction has committed with this timestamp, which has passed.
    Committed(u64, Duration),
    /// The values of the keys at this timestamp.
    Snapshot(u64, Duration, Values<K, V>),
    /// The operation has failed.
    Failed(u64, Error),
    /// A response is in commit wait. The client needs a reading whose lower bound is after this time.
    WakeAfter(Duration),
}

impl<K: Ord, V> Indication<K, V> {
    /// Returns the number of the transaction, if this is a response.
    pub fn number(&self) -> Option<u64> {
        match *self {
            Indication::Done(number)
            | Indication::Value(number, _)
            | Indication::Committed(number, _)
            | Indication::Snapshot(number, ..)
            | Indication::Failed(number, _) => Some(number),
            Indication::WakeAfter(_) => None,
        }
    }
}
