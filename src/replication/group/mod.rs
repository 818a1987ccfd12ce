//! Replicated groups: Raft or Multi-Paxos runs any actor as one process that never crashes.

#![doc(alias("replicated state machine", "Paxos group", "Raft group", "replicated actor"))]

mod dispatch;
mod interface;
mod layout;
mod log;
mod machine;
mod replica;
mod state;
mod storage;

pub use interface::{Choice, Indication, Message, Refusal, Timer};
pub use layout::Layout;
pub use log::{Log, LogState};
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
        Group::with_log(actor, layout, node, |machine, members| {
            Raft::new(members, machine).snapshots(COMPACTION.after, COMPACTION.keep)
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
            log(Machine::new(actor.clone(), process, layout.processes()), members)
        });
        let first = layout.nodes_of(process).next().map_or(0, usize::from);
        Group { actor, log, layout: layout.clone(), node, process, first, backlog: BACKLOG, input_limit: INPUT_LIMIT }
    }

    /// Changes the settings of the log, such as its timeouts. Snapshot intervals count the bytes of inputs. Has no effect
    /// at an unreplicated process.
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
