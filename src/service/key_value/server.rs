//! Constructors for key-value servers with production settings.

use super::keyspace::{HISTORY, Keyspace};
use super::{KeyValue, PART};
use crate::consensus::multi_paxos::MultiPaxos;
use crate::consensus::raft::compaction::Compaction;
use crate::consensus::raft::{Configuration, Raft};
use crate::event::processes;
use crate::quorum::Majority;
use std::ops::Range;
use std::time::Duration;

/// The actor that replicates a key-value store with Raft.
pub type Server = Raft<KeyValue>;

/// The actor that replicates a [`Keyspace`] with Raft. It can open storage written by a [`Server`].
pub type KeyspaceServer = Raft<Keyspace>;

/// The actor that replicates a [`Keyspace`] with Multi-Paxos.
pub type PaxosServer = MultiPaxos<Keyspace, Majority>;

/// Long enough for a leader to survive a disk sync that takes half a second.
const ELECTION_TIMEOUT: Range<Duration> = Duration::from_millis(1000)..Duration::from_millis(2000);

/// The time between two heartbeats of a leader.
const HEARTBEAT_INTERVAL: Duration = Duration::from_millis(100);

/// The limit on the bytes of commands in a message, unless it has a single one: the same as for a part of a snapshot.
const MESSAGE: u64 = PART;

/// The maximum number of messages with commands in flight to a follower.
const FLIGHT: usize = 8;

/// The least number of bytes of commands between two snapshots.
const LOG: u64 = 16 << 20;

/// The bytes of commands that are kept after a snapshot: twice what may be in flight to a follower.
const KEPT: u64 = 2 * FLIGHT as u64 * MESSAGE;

/// Creates a Raft server for a key-value store replicated on `count` servers.
///
/// A message carries either a single command or snapshot part, or a batch of up to about 1 MiB. Compaction limits the
/// log to about a third of the store's size plus 16 MiB, or to 48 MiB if that is larger. It may reach twice the store's
/// size while a follower catches up from a snapshot.
///
/// ```
/// use synod::consensus::raft::{Indication, Request, Timer};
/// use synod::service::key_value::{Bytes, Command, Condition, Output, server};
/// use synod::stateright::actor::Id;
/// use synod::step::{Input, react, start};
///
/// # fn main() -> Result<(), synod::step::Misuse> {
/// // A cluster of one, driven by hand: it becomes leader when its election timer fires.
/// let process = server(1);
/// let (state, _) = start(&process, Id::from(0), 1, &None)?;
/// let (state, _) = react(&process, Id::from(0), 1, &state, Input::Timeout(Timer::Election))?;
/// let command = Command::Put { key: "milk".into(), value: Bytes::from("2 pints"), condition: Condition::Absent };
/// let request = Request::Propose { number: 1, command };
/// let state = state.expect("it has changed");
/// let (_, effects) = react(&process, Id::from(0), 1, &state, Input::Request(request))?;
/// assert_eq!(effects.indications, [Indication::Applied { number: 1, index: 2, output: Output::Done { version: 1 } }]);
/// # Ok(())
/// # }
/// ```
///
/// # Panics
///
/// Panics if `count` is 0 or exceeds [`ProcessSet::LIMIT`](crate::quorum::ProcessSet::LIMIT).
pub fn server(count: usize) -> Server {
    with_settings(count, KeyValue::default())
}

/// Creates a Raft server for a store with transactions and leases, with the same settings as [`server`].
///
/// # Panics
///
/// Panics if `count` is 0 or exceeds [`ProcessSet::LIMIT`](crate::quorum::ProcessSet::LIMIT).
pub fn keyspace_server(count: usize) -> KeyspaceServer {
    keyspace_server_with_history(count, HISTORY)
}

/// Creates a [`keyspace_server`] that [retains](Keyspace::with_history) `bytes` of recent changes.
///
/// # Panics
///
/// Panics if `count` is 0 or exceeds [`ProcessSet::LIMIT`](crate::quorum::ProcessSet::LIMIT).
pub fn keyspace_server_with_history(count: usize, bytes: u64) -> KeyspaceServer {
    with_settings(count, Keyspace::with_history(bytes))
}

/// Creates a Multi-Paxos server with the same timeouts and size limits as [`keyspace_server`].
///
/// # Panics
///
/// Panics if `count` is 0 or exceeds [`ProcessSet::LIMIT`](crate::quorum::ProcessSet::LIMIT).
pub fn paxos_server(count: usize) -> PaxosServer {
    paxos_server_with_history(count, HISTORY)
}

/// Creates a [`paxos_server`] that [retains](Keyspace::with_history) `bytes` of recent changes.
///
/// # Panics
///
/// Panics if `count` is 0 or exceeds [`ProcessSet::LIMIT`](crate::quorum::ProcessSet::LIMIT).
pub fn paxos_server_with_history(count: usize, bytes: u64) -> PaxosServer {
    MultiPaxos::new(Majority::new(count), Keyspace::with_history(bytes))
        .election_timeout(ELECTION_TIMEOUT)
        .heartbeat_interval(HEARTBEAT_INTERVAL)
        .max_message_weight(MESSAGE)
        .snapshots(Compaction { after: LOG, keep: KEPT, ahead: KEPT })
}

fn with_settings<M>(count: usize, machine: M) -> Raft<M> {
    let voters = Configuration::new(processes(count).collect()).expect("a store needs at least one server");
    Raft::new(voters, machine)
        .election_timeout(ELECTION_TIMEOUT)
        .heartbeat_interval(HEARTBEAT_INTERVAL)
        .max_message_weight(MESSAGE)
        .max_inflight_messages(FLIGHT)
        .snapshots(LOG, KEPT)
        .snapshots_ahead(KEPT)
        .check_quorum()
}
