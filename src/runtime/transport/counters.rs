//! Transport counters, which can be read at any time.
//!
//! Each update costs at most one atomic addition. [`Counters::snapshot`] returns plain, serializable data.

use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::fmt::{self, Display, Formatter};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex, PoisonError};

/// The reason why a connection was rejected or aborted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Refusal {
    /// The remote side does not speak Synod's protocol.
    Garbage,
    /// The remote side uses another protocol version, or runs a release of Synod before 0.1.1.
    Version,
    /// The remote side belongs to another cluster.
    Cluster,
    /// The remote side is not the expected node, or expects another node.
    Node,
    /// The remote side's ID is not in the list of peers.
    Stranger,
    /// The remote side is a stale incarnation: a later one has been seen.
    Incarnation,
    /// The handshake timed out.
    Slow,
    /// Too many handshakes were in progress, and this was the oldest.
    Crowded,
    /// The remote side failed authentication.
    Identity,
    /// The remote side announced a message above the size limit.
    Oversized,
    /// The remote side sent a message that cannot be decoded.
    Malformed,
    /// Nothing was received within the idle timeout.
    Silent,
    /// The remote side read nothing within the write timeout.
    Stalled,
    /// The remote side's storage was replaced or rolled back, so it has forgotten its promises.
    Store,
}

impl Refusal {
    /// The reason and the remedy for [`Refusal::Version`].
    pub(in crate::runtime) const OLD_RELEASE: &str = "protocol version mismatch: this release of Synod runs beside \
        0.1.1, and no earlier one; stop all nodes before you upgrade them, or first upgrade each to 0.1.1";

    /// All reasons, in declaration order.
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
            Refusal::Garbage => "not a Synod node",
            Refusal::Version => Self::OLD_RELEASE,
            Refusal::Cluster => "cluster name mismatch, or a different initial state",
            Refusal::Node => "node ID mismatch",
            Refusal::Stranger => "node ID is not in the list of peers",
            Refusal::Incarnation => "a later incarnation of the node has been seen",
            Refusal::Slow => "handshake timed out",
            Refusal::Crowded => "too many concurrent handshakes",
            Refusal::Identity => "TLS authentication failed; compare the secrets or certificates of both nodes",
            Refusal::Oversized => "message exceeds the size limit",
            Refusal::Malformed => "message cannot be decoded",
            Refusal::Silent => "nothing received within the idle timeout",
            Refusal::Stalled => "the peer read nothing within the write timeout",
            Refusal::Store => "the node's storage was replaced or is an old copy; its own error names the remedy",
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
    /// Returns the current counts. Concurrent updates may be reflected in some counts and not in others.
    pub fn snapshot(&self) -> Traffic {
        let refused = Refusal::ALL.into_iter().map(|why| (why, self.refused[why as usize].load(Relaxed)));
        Traffic {
            peers: self.lines().iter().map(|(&id, line)| (usize::from(id) as u64, line.snapshot())).collect(),
            refused: refused.filter(|&(_, times)| times > 0).collect(),
            without_address: self.without_address.load(Relaxed),
            failed_accepts: self.failed_accepts.load(Relaxed),
        }
    }

    /// Returns the number of peers that are currently connected in both directions. This is cheaper than a snapshot.
    pub fn reached(&self) -> usize {
        self.lines().values().filter(|line| line.connected.load(Relaxed) && line.heard.load(Relaxed)).count()
    }

    /// Returns the peers that are currently connected in both directions.
    pub fn reachable(&self) -> Vec<Id> {
        let reached = |line: &Line| line.connected.load(Relaxed) && line.heard.load(Relaxed);
        self.lines().iter().filter(|(_, line)| reached(line)).map(|(id, _)| *id).collect()
    }

    /// Returns the number of messages that have arrived from a peer.
    pub(in crate::runtime) fn received_from(&self, peer: Id) -> u64 {
        self.lines().get(&peer).map_or(0, |line| line.received.messages())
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

    /// Counts a rejection, and returns the total for this reason.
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

/// Returns `true` if an event that has occurred `times` times should be logged: at powers of two, so that flooding a
/// node cannot flood its log.
pub(super) fn worth_telling(times: u64) -> bool {
    times.is_power_of_two()
}

/// The counters of one peer.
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

/// Counts of messages and bytes. Each has a single writer, the sending or the receiving connection, which saves several
/// atomic additions per message.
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

/// The counts of a transport since its creation.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Traffic {
    /// The counts for each peer, by ID.
    pub peers: BTreeMap<u64, PeerTraffic>,
    /// The number of rejected or aborted connections, by reason. Reasons with a count of zero are omitted.
    pub refused: BTreeMap<Refusal, u64>,
    /// The number of messages dropped because the recipient has no address.
    pub without_address: u64,
    /// The number of times that accepting a connection failed in the operating system.
    pub failed_accepts: u64,
}

/// The counts of a transport for one peer.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct PeerTraffic {
    /// Whether messages can currently be sent to the peer.
    pub connected: bool,
    /// Whether messages can currently be received from the peer.
    pub heard: bool,
    /// The number of reconnections.
    pub reconnections: u64,
    /// The number of failed connection attempts.
    pub failed_dials: u64,
    /// The messages passed to the operating system, counted in whole frames.
    pub sent: Amount,
    /// The messages passed to the node, counted in whole frames.
    pub received: Amount,
    /// The messages currently queued.
    pub queued: Amount,
    /// Messages dropped because the queue was full.
    pub dropped_oldest: u64,
    /// Messages dropped because they are too large for the peer or cannot be serialized.
    pub dropped_unsendable: u64,
    /// Messages dropped because the connection broke while they were being written.
    pub dropped_with_connection: u64,
    /// Retransmissions skipped because the original was still in flight. These are not losses.
    #[serde(default)]
    pub dropped_copies: u64,
}

/// A number of messages and their size on the wire.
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
    fn a_peer_is_reachable_when_connected_in_both_directions() {
        let counters = Counters::default();
        for (id, connected, heard) in [(0, true, true), (1, true, false), (2, false, true), (3, true, true)] {
            let line = counters.line(Id::from(id));
            line.connected.store(connected, Relaxed);
            line.heard.store(heard, Relaxed);
        }
        assert_eq!(counters.reached(), 2);
    }

    #[test]
    fn repeated_events_are_logged_at_powers_of_two() {
        let told = (1..=1_000).filter(|&times| worth_telling(times)).count();
        assert_eq!(told, 10);
    }
}
