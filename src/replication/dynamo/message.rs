//! The messages between nodes, and the timers.

use super::{Clock, Outline, Versions};
use crate::bytes::Bytes;
use crate::crdt::Dot;
use crate::merkle::{Description, Span, Summary};
use crate::time::vector::VectorClock;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::sync::Arc;

/// Identifies a request at its contact node: the node's incarnation, and a sequence number.
pub type Tag = (u64, u64);

/// Keys with their versions.
pub type Entries<K, V> = Vec<(K, Arc<Versions<V>>)>;

/// A message between nodes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Message<K, V> {
    /// Asks the receiver to coordinate a write for a replica: to give the value a dot and to store it. The clock is
    /// the client's context. If the replica is the sender, another node only reserves the dot. If it is a third node,
    /// the receiver stores a hint.
    Coordinate(Tag, Id, K, V, Clock),
    /// The coordinator has given the value this dot.
    Coordinated(Tag, Dot),
    /// The coordinator has refused the write, because the key has too many siblings.
    Refused(Tag),
    /// Asks the receiver to store a write for a replica. If the replica is another node, the receiver stores a hint.
    Store(Tag, Id, K, Arc<Versions<V>>),
    /// The write is durable.
    Stored(Tag),
    /// Asks for the versions of a key.
    Fetch(Tag, K),
    /// The versions of the key at the sender, including its hints.
    Fetched(Tag, Versions<V>),
    /// Read repair: versions of which the receiver has missed some.
    Repair(K, Arc<Versions<V>>),
    /// The sender's membership, to be answered.
    Gossip(VectorClock),
    /// The answer to gossip: the sender's membership.
    Alive(VectorClock),
    /// Hints that the sender has held for the receiver.
    Handoff(Entries<K, V>),
    /// These hints are durable at their replica.
    HandedOff(Vec<(K, Outline)>),
    /// Anti-entropy: a bit for the response, and the summary of each span that the sender replicates.
    Compare(bool, Vec<(Span, Summary)>),
    /// The bit of a comparison, and its spans in which the sender has keys and differs.
    Diverged(bool, Vec<Span>),
    /// Asks for what the sender lacks in these spans.
    Pull(Vec<Description>),
    /// A batch of keys that the receiver lacks, and the spans that it must ask about next.
    Pulled(Entries<K, V>, Vec<Span>),
    /// Key transfer: asks a replica whether it has this membership and holds these versions.
    Release(VectorClock, Vec<(K, Outline)>),
    /// The positive answer to the release with this digest.
    Released(u64),
    /// A message of the program that runs the node, such as `runtime::dynamo::Client`. The algorithm ignores it.
    Hosted(Bytes),
}

/// A timer of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Timer {
    /// The timeout of a request.
    Request(Tag),
    /// The next round of gossip.
    Gossip,
    /// The next round of anti-entropy and key transfer.
    AntiEntropy,
    /// Moves the next batch of hints for a node that has left into the store, from which key transfer takes them.
    Adopt(Id),
}
