//! The counters of a transport, which can be read at any time.
//!
//! Counting costs an atomic addition at most. [`Counters::snapshot`] gives plain data that serialises.

use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::fmt::{self, Display, Formatter};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex, PoisonError};

/// The reason why a connection was refused, or given up.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Refusal {
    /// The other side does not speak the protocol.
    Garbage,
    /// The other side speaks another version of the protocol.
    Version,
    /// The other side belongs to another cluster.
    Cluster,
    /// The other side is, or looks for, another node.
    Node,
    /// The other side has an id that is not among the peers.
    Stranger,
    /// The other side is an earlier incarnation of a node that has been seen since.
    Incarnation,
    /// The handshake took too long.
    Slow,
    /// More connections than allowed were in their handshake, and this was the oldest.
    Crowded,
    /// The other side could not prove its identity.
    Identity,
    /// The other side announced a message beyond the limit.
    Oversized,
    /// The other side sent a message that cannot be read.
    Malformed,
    /// The other side was silent for too long.
    Silent,
    /// The other side took no bytes for too long.
    Stalled,
    /// The other side has another store than before, and so has forgotten its promises.
    Store,
}

impl Refusal {
    /// Every reason, in order.
    pub const ALL: [Refusal; 14] = [
        Refusal::Garbage,
        Refusal::Version,
        Refusal::Cluster,
        Refusal::Node,
        Refusal::Stranger,
        Refusal::Incarnation,
        Refusal::Slow,
        Refusal::Crowded,
        Refusal::Identity,
        Refusal::Oversized,
        Refusal::Malformed,
        Refusal::Silent,
        Refusal::Stalled,
        Refusal::Store,
    ];
}

impl Display for Refusal {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Refusal::Garbage => "it does not speak the protocol",
            Refusal::Version => "it speaks another version of the protocol",
            Refusal::Cluster => "it belongs to another cluster",
            Refusal::Node => "it is, or looks for, another node",
            Refusal::Stranger => "its id is not among the peers",
            Refusal::Incarnation => "a later incarnation of the node has been seen",
            Refusal::Slow => "its handshake took too long",
            Refusal::Crowded => "too many connections were in their handshake",
            Refusal::Identity => "it could not prove who it is",
            Refusal::Oversized => "it announced a message beyond the limit",
            Refusal::Malformed => "it sent a message that cannot be read",
            Refusal::Silent => "nothing was heard of it for too long",
            Refusal::Stalled => "it did not take what was sent to it for too long",
            Refusal::Store => {
                "it has another store than it had, or an old copy: replace it by a new node with a new id"
            }
        })
    }
}

/// The counters of one transport.
#[derive(Debug, Default)]
pub struct Counters {
    peers: Mutex<BTreeMap<Id, Arc<Line>>>,
    refused: [AtomicU64; Refusal::ALL.len()],
    without_address: AtomicU64,
    failed_accepts: AtomicU64,
}

impl Counters {
    /// Returns the present counts. Numbers that change meanwhile may be from slightly different moments.
    pub fn snapshot(&self) -> Traffic {
        let refused = Refusal::ALL.into_iter().map(|why| (why, self.refused[why as usize].load(Relaxed)));
        Traffic {
            peers: self.lines().iter().map(|(&id, line)| (usize::from(id) as u64, line.snapshot())).collect(),
            refused: refused.filter(|&(_, times)| times > 0).collect(),
            without_address: self.without_address.load(Relaxed),
            failed_accepts: self.failed_accepts.load(Relaxed),
        }
    }

    /// Returns the number of peers that can be reached now: messages to them can leave, and theirs arrive. That is
    /// quicker than a whole snapshot.
    pub fn reached(&self) -> usize {
        self.lines().values().filter(|line| line.connected.load(Relaxed) && line.heard.load(Relaxed)).count()
    }

    /// Returns the peers that can be reached now.
    pub fn reachable(&self) -> Vec<Id> {
        let reached = |line: &Line| line.connected.load(Relaxed) && line.heard.load(Relaxed);
        self.lines().iter().filter(|(_, line)| reached(line)).map(|(id, _)| *id).collect()
    }

    /// Returns whether no connected peer has messages to get or a query to answer. An answer that meets a closed
    /// socket resets the connection, which loses what is still on it.
    pub(in crate::runtime) fn is_drained(&self) -> bool {
        let is_busy =
            |line: &Line| line.queued.messages() > 0 || line.confirmed.load(Relaxed) < line.queried.load(Relaxed);
        !self.lines().values().any(|line| line.connected.load(Relaxed) && is_busy(line))
    }

    /// Returns whether the queues to more than half of the connected peers are filling up.
    pub(in crate::runtime) fn is_congested(&self) -> bool {
        let lines = self.lines();
        let connected = || lines.values().filter(|line| line.connected.load(Relaxed));
        2 * connected().filter(|line| line.is_filling.load(Relaxed)).count() > connected().count()
    }

    /// Counts what was refused; gives how often it was.
    pub(super) fn refuse(&self, why: Refusal) -> u64 {
        self.refused[why as usize].fetch_add(1, Relaxed) + 1
    }

    pub(super) fn no_address(&self) -> u64 {
        self.without_address.fetch_add(1, Relaxed) + 1
    }

    pub(super) fn failed_accept(&self) -> u64 {
        self.failed_accepts.fetch_add(1, Relaxed) + 1
    }

    /// The counters of a peer, which are kept even when it is removed.
    pub(super) fn line(&self, peer: Id) -> Arc<Line> {
        self.lines().entry(peer).or_default().clone()
    }

    fn lines(&self) -> std::sync::MutexGuard<'_, BTreeMap<Id, Arc<Line>>> {
        self.peers.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Whether something is worth a line in the log that has happened so often: the first, second, fourth, eighth … time.
/// Whoever floods a node cannot flood its log.
pub(super) fn worth_telling(times: u64) -> bool {
    times.is_power_of_two()
}

/// What is counted for one peer.
#[derive(Debug, Default)]
pub(super) struct Line {
    pub(super) connected: AtomicBool,
    pub(super) heard: AtomicBool,
    /// Whether messages that are neither numbered nor from a timer fill more than half of the queue.
    pub(super) is_filling: AtomicBool,
    pub(super) connections: AtomicU64,
    pub(super) failed_dials: AtomicU64,
    pub(super) sent: Flow,
    pub(super) received: Flow,
    pub(super) queued: Flow,
    pub(super) dropped_oldest: AtomicU64,
    pub(super) dropped_unsendable: AtomicU64,
    pub(super) dropped_with_connection: AtomicU64,
    pub(super) dropped_copies: AtomicU64,
    /// The position of the last query on this connection, and that of the last confirmation that has arrived.
    pub(super) queried: AtomicU64,
    pub(super) confirmed: AtomicU64,
}

/// Messages and bytes. Whoever counts is alone at that: the one connection that sends, the one that receives. So it costs no
/// atomic addition, of which there would be several for each message.
#[derive(Debug, Default)]
pub(super) struct Flow {
    messages: AtomicU64,
    bytes: AtomicU64,
}

impl Flow {
    pub(super) fn add(&self, messages: usize, bytes: usize) {
        let Amount { messages: before, bytes: bytes_before } = self.snapshot();
        self.messages.store(before + messages as u64, Relaxed);
        self.bytes.store(bytes_before + bytes as u64, Relaxed);
    }

    pub(super) fn set(&self, messages: usize, bytes: usize) {
        self.messages.store(messages as u64, Relaxed);
        self.bytes.store(bytes as u64, Relaxed);
    }

    pub(super) fn messages(&self) -> u64 {
        self.messages.load(Relaxed)
    }

    fn snapshot(&self) -> Amount {
        Amount { messages: self.messages.load(Relaxed), bytes: self.bytes.load(Relaxed) }
    }
}

impl Line {
    fn snapshot(&self) -> PeerTraffic {
        PeerTraffic {
            connected: self.connected.load(Relaxed),
            heard: self.heard.load(Relaxed),
            reconnections: self.connections.load(Relaxed).saturating_sub(1),
            failed_dials: self.failed_dials.load(Relaxed),
            sent: self.sent.snapshot(),
            received: self.received.snapshot(),
            queued: self.queued.snapshot(),
            dropped_oldest: self.dropped_oldest.load(Relaxed),
            dropped_unsendable: self.dropped_unsendable.load(Relaxed),
            dropped_with_connection: self.dropped_with_connection.load(Relaxed),
            dropped_copies: self.dropped_copies.load(Relaxed),
        }
    }
}

/// The counts of a transport since it was made.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Traffic {
    /// The counts for each peer, by its id.
    pub peers: BTreeMap<u64, PeerTraffic>,
    /// The number of connections that were refused or given up, by reason. Reasons that never applied are absent.
    pub refused: BTreeMap<Refusal, u64>,
    /// The number of messages that were dropped because their recipient has no address.
    pub without_address: u64,
    /// The number of times that the operating system could not accept a connection.
    pub failed_accepts: u64,
}

/// The counts of a transport for one peer.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct PeerTraffic {
    /// Whether messages to the peer can leave now.
    pub connected: bool,
    /// Whether messages of the peer can arrive now.
    pub heard: bool,
    /// The number of times that the connection was made again.
    pub reconnections: u64,
    /// The number of times that the connection could not be made.
    pub failed_dials: u64,
    /// The messages that were handed to the operating system, in whole frames.
    pub sent: Amount,
    /// The messages that were handed to the node, in whole frames.
    pub received: Amount,
    /// The messages that wait now.
    pub queued: Amount,
    /// Messages dropped because the queue was full.
    pub dropped_oldest: u64,
    /// Messages dropped because they are too large for the peer, or do not serialise.
    pub dropped_unsendable: u64,
    /// Messages dropped because the connection broke while they were being written.
    pub dropped_with_connection: u64,
    /// Retransmissions that were not sent because the original was still in flight. Nothing is lost by that.
    #[serde(default)]
    pub dropped_copies: u64,
}

/// Messages, and the bytes that they take on the wire.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Amount {
    /// The number of messages.
    pub messages: u64,
    /// The number of bytes.
    pub bytes: u64,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_refusal_has_its_own_counter() {
        let counters = Counters::default();
        for (times, why) in (1..).zip(Refusal::ALL) {
            assert_eq!((1..=times).map(|_| counters.refuse(why)).last(), Some(times));
        }
        let refused = counters.snapshot().refused;
        assert_eq!(refused.into_values().collect::<Vec<_>>(), (1..=Refusal::ALL.len() as u64).collect::<Vec<_>>());
    }

    #[test]
    fn a_peer_is_reached_when_both_ways_are_open() {
        let counters = Counters::default();
        for (id, connected, heard) in [(0, true, true), (1, true, false), (2, false, true), (3, true, true)] {
            let line = counters.line(Id::from(id));
            line.connected.store(connected, Relaxed);
            line.heard.store(heard, Relaxed);
        }
        assert_eq!(counters.reached(), 2);
    }

    #[test]
    fn only_ever_rarer_events_are_told() {
        let told = (1..=1_000).filter(|&times| worth_telling(times)).count();
        assert_eq!(told, 10);
    }
}
