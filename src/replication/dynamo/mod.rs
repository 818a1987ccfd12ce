//! Dynamo: a leaderless, eventually consistent key-value store that accepts writes during failures and partitions.
//!
//! ```
//! use synod::by_hand::Cluster;
//! use synod::replication::dynamo::{Context, Dynamo, Indication, Request};
//!
//! let mut cluster = Cluster::new(vec![Dynamo::new(5, 0..5, (3, 2, 2))?; 5]);
//! for (node, value) in [(0, "milk"), (1, "tea")] {
//!     cluster.request(node, Request::Put { number: 1, key: "cart", value, context: Context::default() });
//! }
//! cluster.settle();
//! cluster.request(2, Request::Get { number: 2, key: "cart" });
//! cluster.settle();
//! assert!(matches!(&cluster.indications(2)[0], Indication::Values(2, values, _) if values == &["milk", "tea"]));
//! # Ok::<(), synod::replication::dynamo::ConfigError>(())
//! ```
//!
//! Consistent hashing gives each key a *preference list*, whose first N nodes are its *replicas*. A client sends its
//! request to any node, the *contact node*. A read returns the merge of R responses, and a write succeeds once W nodes
//! have stored it. Concurrent writes become *siblings*, which the application merges. Under *sloppy quorums*, the next
//! node of the list stands in for an unreachable replica as a *fallback*, and keeps its writes as *hints*. Hinted
//! handoff, read repair and Merkle anti-entropy bring replicas up to date. Gossip spreads joins and leaves.
//!
//! **Guarantees**:
//!
//! - `an acknowledged write is on W nodes`: the write is durable on each of them.
//! - `no acknowledged write is lost`: only a write or delete whose client had read it replaces it.
//! - `a read sees every completed write`: this holds with [strict](Dynamo::strict) quorums, R + W > N and a fixed
//!   membership.
//! - `the replicas converge`: once faults and requests end, the replicas of a key converge, and no other node keeps the
//!   key or a hint for it.
//! - `every request gets a response`: this holds unless its contact node crashes.
//! - `only the replicas of a key store it`: while the membership is fixed, any other node holds at most a hint for the
//!   key.
//! - `an existing key is not reported as absent`: with strict quorums and R + W > N, this also holds for a read while
//!   members join and leave, provided that its contact node knows every change that the write knew, and that links are
//!   FIFO and lose none of the read's messages. A former member that still has the key must not be silent for eight
//!   rounds of gossip, or it counts as shut down.
//! - `the ring has at least N members`: this also holds after concurrent changes.
//!
//! Reads are not linearizable. A put that the application repeats can be stored twice, so its value can reappear as a
//! sibling after it was replaced.
//!
//! **Model**: asynchronous crash-recovery processes with stable storage; fair-loss links. A node that has lost its
//! storage must be removed, and must not return under the same ID.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Rudder, *Distributed Systems* (BU CS351, 2025), §2.12.
//!
//! **Cost**: a read takes one round trip to N nodes. So does a write whose contact node is a replica; otherwise it
//! takes one more, to the coordinator. Under strict quorums, once the membership has changed, a read that finds no
//! value takes two more, one of them to all nodes. A save writes the keys that changed; of a key with several large
//! siblings, it writes only the new ones. All data is held in memory, and a deleted key keeps its clock. A clock has
//! one entry per coordinator of its key, whatever the number of clients. `docs/assurance/performance.md` has
//! measurements.
//!
//! **Deviations.** Versions have dots (dotted version vectors): with plain vector clocks, one of two concurrent writes
//! through the same coordinator is lost. For the same reason a coordinator does not merge its own clocks into a write
//! after a failover. The coordinator only assigns the dot, and the contact node sends the write to the replicas.
//! Any replica may coordinate. The ring has 64 bits, not 128. Gossip visits the peers in turn, not at random, and each
//! node detects failures by its own timeouts.
//!
//! **Other drivers.** If a driver delays a node's messages to itself, as a plain `ActorModel` does, the node can
//! suspect itself. With sloppy quorums, a read may then miss a completed write that it would otherwise see.
//! [`Adapter`](crate::adapter::Adapter) prevents this.
//!
//! **Checked by** systems of two to four nodes, with crashes, recoveries, losses, duplicates, partitions, joins and
//! leaves; conformance to `tla/replication/Dynamo.tla`; the harnesses `proofs/replication/dynamo.rs` and
//! `proofs/merkle.rs`; and mutation testing. [Counterexamples](crate::counterexamples::dynamo) show what it does not
//! guarantee.

#![doc(alias("leaderless replication", "sloppy quorum", "hinted handoff", "dotted version vector"))]

mod absence;
mod anti_entropy;
mod changes;
mod config;
mod coordinator;
mod dispatch;
mod error;
mod handoff;
mod interface;
mod membership;
mod message;
mod requests;
mod storage;
#[cfg(test)]
mod tests;
mod transfer;
mod versions;

pub use config::Dynamo;
pub use error::{ConfigError, Error};
pub use interface::{Context, Indication, Request, Status};
pub use message::{Entries, Message, Tag, Timer};
pub use storage::Storage;
pub use versions::{Clock, Outline, Versions};

use crate::event::{Data, Event};
use crate::merkle::{MerkleTree, digest};
use anti_entropy::Session;
use membership::Layout;
use requests::Requests;
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use transfer::Release;

/// The state of a node.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<K: Ord + Clone, V> {
    storage: Storage<K, V>,
    /// The index of `storage.data`.
    tree: MerkleTree<K>,
    layout: Arc<Layout>,
    suspected: BTreeSet<Id>,
    /// For each node on whose failure a read may depend, the rounds of gossip since its last message.
    silence: BTreeMap<Id, u8>,
    requests: Requests<K, V>,
    gossip_peer: Id,
    /// The replicas to which a batch of hints is in flight.
    handing_off: BTreeSet<Id>,
    compared_peer: Id,
    session: Option<Session>,
    /// For each peer, a bit that alternates with each pull. A comparison with the current bit has travelled behind the
    /// last pull, so a slow link never carries two pulls.
    pull_phases: BTreeSet<Id>,
    release: Option<Release<K>>,
}

impl<K: Data, V> State<K, V> {
    /// Returns the part of the state that survives a crash: the node's data, hints and membership.
    pub fn storage(&self) -> &Storage<K, V> {
        &self.storage
    }

    fn index(&mut self, key: K, versions: &Versions<V>) {
        self.tree.insert(digest(&key), key, &versions.outline());
    }
}

impl<K: Data, V: Data> Actor for Dynamo<K, V> {
    type Msg = Event<Request<K, V>, Indication<V>, Message<K, V>>;
    type State = State<K, V>;
    type Storage = Storage<K, V>;
    type Timer = Timer;
    type Random = ();

    fn on_start(&self, id: Id, saved: &Option<Storage<K, V>>, out: &mut Out<Self>) -> State<K, V> {
        let storage = saved.clone().unwrap_or_default();
        let mut state = State {
            layout: Layout::new(self, id, &storage.membership),
            storage,
            tree: MerkleTree::default(),
            suspected: BTreeSet::new(),
            silence: BTreeMap::new(),
            requests: Requests::default(),
            gossip_peer: id,
            handing_off: BTreeSet::new(),
            compared_peer: id,
            session: None,
            pull_phases: BTreeSet::new(),
            release: None,
        };
        saved.iter().flat_map(|saved| saved.data.iter()).for_each(|(key, versions)| state.index(key.clone(), versions));
        self.step(id, &mut state, out, |step| {
            // Responses to the requests of an earlier incarnation must not count.
            step.storage().incarnation += 1;
            step.set_timer(Timer::Gossip);
            step.set_timer(Timer::AntiEntropy);
        });
        state
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State<K, V>>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        self.step(id, state.to_mut(), out, |step| match event {
            Event::Request(request) => step.on_request(request),
            Event::Wire(message) => step.on_message(from, message),
            Event::Indication(_) => {}
        });
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<State<K, V>>, timer: &Timer, out: &mut Out<Self>) {
        self.step(id, state.to_mut(), out, |step| match *timer {
            Timer::Request(tag) => step.on_request_timeout(tag),
            Timer::Gossip => {
                step.gossip();
                step.probe_silent_nodes();
                step.set_timer(Timer::Gossip);
            }
            Timer::AntiEntropy => {
                step.compare();
                step.release();
                step.set_timer(Timer::AntiEntropy);
            }
            Timer::Adopt(former) => step.adopt_hints(former),
        });
    }

    fn name(&self) -> String {
        "Dynamo".to_string()
    }
}

/// A node within one step. Each file of this module adds the handlers of one mechanism.
struct Step<'a, K: Data, V: Data> {
    node: &'a Dynamo<K, V>,
    id: Id,
    state: &'a mut State<K, V>,
    out: &'a mut Out<Dynamo<K, V>>,
    must_save: bool,
}

impl<K: Data, V: Data> Dynamo<K, V> {
    fn step(&self, id: Id, state: &mut State<K, V>, out: &mut Out<Self>, handler: impl FnOnce(&mut Step<K, V>)) {
        let mut step = Step { node: self, id, state, out, must_save: false };
        handler(&mut step);
        step.admit();
        if step.must_save {
            out.save(state.storage.clone());
        }
    }
}

impl<K: Data, V: Data> Step<'_, K, V> {
    fn set_timer(&mut self, timer: Timer) {
        if let Some(duration) = self.node.duration(timer) {
            self.out.set_timer(timer, duration..duration);
        }
    }
}
