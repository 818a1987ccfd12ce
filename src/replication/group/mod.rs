//! Replicated groups: Raft or Multi-Paxos runs any actor as one process that never crashes.
//!
//! Verify a protocol with reliable processes, then assign nodes to them with a [`Layout`]. The actor's requests,
//! messages, timeouts and random choices go through its group's log, so every replica holds the same copy of its state.
//! The leader sends its messages and runs its timers. Unreplicated processes run the same type, without a log.
//!
//! ```
//! use std::time::Duration;
//! use synod::mutex::{Indication, Request, central::Central};
//! use synod::replication::group::{Group, Layout};
//! use synod::{by_hand::Cluster, link::perfect::PerfectLinks, stack::linked};
//!
//! let processes = vec![linked(Central::new(), PerfectLinks::new()); 2];
//! // The lock server runs on nodes 0 to 2, and its client on node 3.
//! let mut cluster = Cluster::new(Layout::new().group(3).single().replicate(processes, Group::raft));
//! cluster.crash(0);
//! cluster.request(3, Request::Enter);
//! cluster.run_for(Duration::from_secs(2));
//! assert!(matches!(cluster.indications(3)[0].inner(), Some(Indication::Entered { .. })));
//! ```
//!
//! **Guarantees**:
//!
//! - `the inputs form a run of the unreplicated actor`: a group behaves as the actor does in one process that never
//!   crashes, on fair-loss links. The actor starts once, without storage. The requests at one replica are applied in
//!   order and at most once.
//! - `the replicas apply the same inputs`: all replicas apply them in the same order.
//! - `only a snapshot skips indications`: every replica emits the actor's [indications](Indication), numbered, except
//!   for those that a snapshot covers.
//! - `no timer fires early`: a timer fires once and never early, but may be arbitrarily late, because a new leader
//!   starts all timers again.
//! - `every request, timer and choice is handled`: the requests at one replica are applied exactly once, or
//!   [refused](Refusal), if that replica stays up and a majority is reachable.
//!
//! Messages between processes may be lost, duplicated and reordered, even on a reliable network. If the actor does not
//! tolerate that, wrap it in [`linked`](crate::stack::linked): the state of its links is then replicated too.
//!
//! **Model**: that of the log. Replicas are crash-recovery processes with stable storage, and a group of 2f+1 voters
//! tolerates f failures. The nodes of a process never change, and nodes with directories check that. An input on
//! which the actor panics stops every replica.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: state machine replication, as in Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 5.3;
//! section 8.2 describes Spanner, which combines it with two-phase commit.
//!
//! **Cost** of an input: one entry of the log, which batches and pipelines them. A message to a group goes to each of
//! its voters. A snapshot encodes the whole state, after inputs of 4 MiB or of about half the state's size, whichever
//! is more. So the amortized cost of a step does not depend on the size of the state.
//!
//! **Checked by** systems of one to three replicas, on the interface of a log and, with bounded delays, on Raft and
//! Multi-Paxos; simulation with all faults at once; conformance to `tla/replication/Group.tla`; the harness
//! `proofs/replication/group.rs`; and mutation testing. `docs/use/groups.md` says which check covers what, and
//! [counterexamples](crate::counterexamples::group) show what a group does not guarantee.

#![doc(alias("replicated state machine", "Paxos group", "Raft group", "replicated actor"))]

mod declarations;
mod dispatch;
mod interface;
mod layout;
mod log;
mod machine;
mod replica;
mod state;
mod storage;
#[cfg(test)]
mod tests;

pub use interface::{Choice, Indication, Message, Refusal, Timer};
pub use layout::Layout;
pub use log::{Log, LogState};
// Public for the copies of Spanner that its mutants need.
#[doc(hidden)]
pub use machine::FORMAT as POSTCARD_FORMAT;
#[doc(hidden)]
pub use machine::{Codec, CodecOf};
pub use machine::{Command, CommandOf, Machine};
pub use state::State;
pub use storage::Storage;

use crate::consensus::multi_paxos::MultiPaxos;
use crate::consensus::raft::Raft;
use crate::consensus::replicated_log::Configuration;
use crate::consensus::replicated_log::compaction::Compaction;
use crate::event::Module;
use crate::quorum::{Majority, ProcessSet};
use serde::Serialize;
use serde::de::DeserializeOwned;
use stateright::actor::{Actor, Id};
use std::sync::Arc;

/// The default for [`Group::backlog`].
pub const BACKLOG: usize = 16_384;
/// The default for [`Group::input_limit`]: half of the TCP transport's default frame limit.
pub const INPUT_LIMIT: u64 = 2 << 20;

/// In bytes of inputs.
const COMPACTION: Compaction = Compaction { after: 4 << 20, keep: 1 << 20, ahead: 0 };

/// An actor that a [`Group`] can run: its state, timers and random values can be written to a snapshot. Implemented for
/// every module that qualifies.
#[diagnostic::on_unimplemented(
    note = "derive `Serialize` and `Deserialize` for the actor's `State`, `Timer` and `Random`"
)]
pub trait Replicable:
    Module
    + Actor<
        State: Serialize + DeserializeOwned,
        Timer: Serialize + DeserializeOwned,
        Random: Serialize + DeserializeOwned,
    >
{
}

impl<A> Replicable for A where
    A: Module
        + Actor<
            State: Serialize + DeserializeOwned,
            Timer: Serialize + DeserializeOwned,
            Random: Serialize + DeserializeOwned,
        >
{
}

/// The state of a node that runs actor `A` on the log `L`.
pub type StateOf<A, L = Raft<Machine<A>>> = State<<A as Actor>::State, CommandOf<A>, <L as Actor>::State>;

/// One node of a [`Layout`]: a replica of actor `A` on the log `L`, or an unreplicated process that runs `A` directly.
#[derive(Clone, Debug)]
pub struct Group<A: Module, L = Raft<Machine<A>>> {
    actor: Arc<A>,
    /// `None` at an unreplicated process.
    log: Option<L>,
    layout: Layout,
    node: Id,
    process: Id,
    /// The first node of the process.
    first: usize,
    backlog: usize,
    input_limit: u64,
}

impl<A: Replicable> Group<A> {
    /// Creates `node`, whose process runs `actor`. If the process is replicated, its log is Raft with snapshots.
    ///
    /// # Panics
    ///
    /// Panics if the layout has no such node.
    pub fn raft(actor: A, layout: &Layout, node: Id) -> Self {
        Group::raft_with_codec(actor, layout, node, None)
    }

    #[doc(hidden)]
    pub fn raft_with_codec(actor: A, layout: &Layout, node: Id, codec: Option<CodecOf<A>>) -> Self {
        Group::with_log(actor, layout, node, |machine, members| {
            Raft::new(members, machine.with_codec(codec)).snapshots(COMPACTION.after, COMPACTION.keep)
        })
    }

    /// Returns `true` if `message` may be sent before the step's save is durable, as [`Raft::may_precede_save`] does.
    pub fn may_precede_save(durable: Option<&<Self as Actor>::Storage>, message: &<Self as Module>::Wire) -> bool {
        let Message::Log(message) = message else { return false };
        Raft::<Machine<A>>::may_precede_save(durable.and_then(Storage::log), message)
    }
}

impl<A: Replicable> Group<A, MultiPaxos<Machine<A>, Majority>> {
    /// Creates `node`, whose process runs `actor`. If the process is replicated, its log is Multi-Paxos with snapshots.
    ///
    /// # Panics
    ///
    /// Panics if the layout has no such node, or its group has learners.
    pub fn multi_paxos(actor: A, layout: &Layout, node: Id) -> Self {
        Group::with_log(actor, layout, node, |machine, members| {
            assert!(members.learners().is_empty(), "Multi-Paxos has no learners: remove them, or use Raft");
            MultiPaxos::new(Majority::new(members.voters().len()), machine).snapshots(COMPACTION)
        })
    }
}

impl<A: Replicable, L> Group<A, L> {
    /// Creates `node`, whose process runs `actor`. If the process is replicated, `log` creates its [`Log`] from the
    /// initial state machine and the group's members, which are numbered from 0.
    ///
    /// # Panics
    ///
    /// Panics if the layout has no such node.
    pub fn with_log(actor: A, layout: &Layout, node: Id, log: impl FnOnce(Machine<A>, Configuration) -> L) -> Self {
        let Some(process) = layout.process_of(node) else {
            panic!("there is no node {}: the layout has {} nodes", usize::from(node), layout.nodes())
        };
        let actor = Arc::new(actor);
        let log = layout.is_replicated(process).then(|| {
            let voters = ProcessSet::all(layout.voters_of(process).len());
            let learners = ProcessSet::all(layout.nodes_of(process).len()).difference(voters);
            let members = Configuration::with_learners(voters, learners).expect("a group has a voter");
            log(Machine::new(actor.clone(), process), members)
        });
        let first = layout.nodes_of(process).next().map_or(0, usize::from);
        Group { actor, log, layout: layout.clone(), node, process, first, backlog: BACKLOG, input_limit: INPUT_LIMIT }
    }

    /// Changes the settings of the log, such as its timeouts. Snapshot intervals count the bytes of inputs. Has no
    /// effect at an unreplicated process.
    pub fn configure(self, change: impl FnOnce(L) -> L) -> Self {
        Group { log: self.log.map(change), ..self }
    }

    /// Sets how many requests may wait at a replica while there is no leader, or while the log's window is full.
    /// Further requests get [`Refusal::Full`]. The default is [`BACKLOG`].
    ///
    /// # Panics
    ///
    /// Panics if `requests` is 0.
    pub fn backlog(self, requests: usize) -> Self {
        assert!(requests > 0, "backlog must be at least 1, but is 0");
        Group { backlog: requests, ..self }
    }

    /// Sets the largest input of a replicated process, in bytes as [`size::of`](crate::size::of) estimates them. A
    /// larger request gets [`Refusal::TooLarge`], and a larger message is dropped. The default is [`INPUT_LIMIT`].
    ///
    /// The limit must be below the transport's, because an entry that cannot be sent would block the log forever.
    pub fn input_limit(self, bytes: u64) -> Self {
        Group { input_limit: bytes, ..self }
    }

    /// Returns the actor that this node's process runs.
    pub fn actor(&self) -> &A {
        &self.actor
    }

    /// Returns the layout.
    pub fn layout(&self) -> &Layout {
        &self.layout
    }

    /// Returns the logical process that this node runs.
    pub fn process(&self) -> Id {
        self.process
    }

    /// Returns the ID that the log uses for a node of this group.
    fn member(&self, node: Id) -> Id {
        Id::from(usize::from(node) - self.first)
    }

    /// Returns the node of a member of this group.
    fn node_of(&self, member: Id) -> Id {
        Id::from(self.first + usize::from(member))
    }
}
