//! The messages between clients and shards, and their routing.

use super::{Config, Error};
use crate::transaction::Values;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// The unique name of a read-write transaction. Names are ordered by the time at which the transaction began.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Name {
    /// An upper bound on the true time at the beginning. The commit timestamp is no smaller.
    pub begun: Duration,
    /// The client.
    pub client: Id,
    /// The client's number for the transaction.
    pub number: u64,
    /// When the first attempt began. In a conflict, the transaction with the smaller value wins.
    pub first_begun: Duration,
}

impl Name {
    /// Returns a name that precedes all others.
    pub(super) fn least() -> Self {
        Name { begun: Duration::ZERO, client: Id::from(0), number: 0, first_begun: Duration::ZERO }
    }
}

/// The commit timestamp of a transaction, or the reason why it has none.
pub type Outcome = Result<Duration, Error>;

/// The sender or receiver of a message. A shard counts as one process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Address {
    /// A client.
    Client(Id),
    /// A shard.
    Shard(usize),
}

/// One shard's part of a commit request.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Part<K: Ord, V> {
    /// The writes to this shard.
    pub writes: Values<K, V>,
    /// The shard that coordinates the commit.
    pub coordinator: usize,
    /// The number of shards that must vote, including the coordinator.
    pub participants: usize,
}

/// A message of the transaction protocol. Any of them may be lost, duplicated or reordered.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Message<K: Ord, V> {
    /// Client to shard: lock this key for reading.
    Read(Name, K),
    /// Shard to client: the value of a key that the transaction has locked.
    Value(Name, K, Option<V>),
    /// Client to shard: lock these writes, and vote.
    Prepare(Name, Part<K, V>),
    /// Participant to coordinator: prepared, with this lower bound on the commit timestamp.
    Vote(Name, Duration),
    /// To a shard: abort the transaction, unless it is too late.
    Abort(Name),
    /// Shard to client, or coordinator to participant: the outcome.
    Decision(Name, Outcome),
    /// Participant to coordinator: the commit is applied.
    Ack(Name),
    /// Client to any replica: read these keys without locks.
    ReadAt {
        /// The client's number for the read.
        number: u64,
        /// The timestamp of the snapshot.
        timestamp: Duration,
        /// The keys of this shard.
        keys: BTreeSet<K>,
    },
    /// Replica to client: the response to `ReadAt`. Replica to leader: a report of its clock, without values.
    Snapshot {
        /// The client's number for the read.
        number: u64,
        /// The timestamp of the snapshot.
        timestamp: Duration,
        /// The values, and the timestamp of the newest version among them.
        result: Result<(Values<K, V>, Option<Duration>), Error>,
        /// Whether the replica is the leader.
        is_leader: bool,
    },
    /// Client to shard: lock this key for reading, and exclude other transactions that intend to write it.
    ReadForUpdate(Name, K),
}

/// A message without its payload. A message and its retransmissions have the same subject.
pub(super) type Subject<K> = (Address, Name, Kind<K>);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(super) enum Kind<K> {
    Read(K),
    Prepare,
    Vote,
    Abort,
    Decision,
    Ack,
}

impl<K: Ord + Clone, V> Message<K, V> {
    /// Returns a report of a replica's time. It has the form of a message that earlier releases decode and ignore.
    pub(super) fn clock_report(time: Option<Duration>) -> Self {
        Message::Snapshot { number: 0, timestamp: Duration::ZERO, result: Ok((Values::new(), time)), is_leader: false }
    }

    /// Returns the subject of a message that goes through a shard's log.
    pub(super) fn subject(&self, from: Address) -> Option<Subject<K>> {
        let (name, kind) = match self {
            Message::Read(name, key) | Message::ReadForUpdate(name, key) => (name, Kind::Read(key.clone())),
            Message::Prepare(name, _) => (name, Kind::Prepare),
            Message::Vote(name, _) => (name, Kind::Vote),
            Message::Abort(name) => (name, Kind::Abort),
            Message::Decision(name, _) => (name, Kind::Decision),
            Message::Ack(name) => (name, Kind::Ack),
            Message::Value(..) | Message::ReadAt { .. } | Message::Snapshot { .. } => return None,
        };
        Some((from, *name, kind))
    }
}

/// The presumed leader of each shard. A message for a shard without one goes to all of its replicas.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Leaders(BTreeMap<usize, Id>);

impl Leaders {
    pub(super) fn learn<K>(&mut self, config: &Config<K>, leader: Id) {
        if let (Address::Shard(shard), 2..) = (config.address(leader), config.replicas) {
            self.0.insert(shard, leader);
        }
    }

    pub(super) fn forget(&mut self, shard: usize) {
        self.0.remove(&shard);
    }

    pub(super) fn receivers<K>(&self, config: &Config<K>, shard: usize) -> Vec<Id> {
        let all = || (0..config.replicas).map(|replica| config.server(shard, replica)).collect();
        self.0.get(&shard).map_or_else(all, |leader| vec![*leader])
    }
}
