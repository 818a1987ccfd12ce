//! Backends, which replicate a node's store and serve its clients: a consensus log, or registers.

mod abd;
mod clock;
mod key_clock;
mod lag;
mod log;
mod membership;
mod paxos;
mod quorum;
mod raft;
mod readers;
mod reconciler;
mod versions;

pub use abd::Registers;
pub use membership::is_gone;
pub use versions::first_version;

use super::members::{Change, Members};
use serde::{Deserialize, Serialize};
use std::fmt::{self, Display, Formatter};
use std::sync::Arc;
use std::time::Duration;
use synod::consensus::raft::Configuration;
use synod::event::Module;
use synod::patch::Patch;
use synod::quorum::ProcessSet;
use synod::runtime::node::RoundRules;
use synod::runtime::transport::Counters;
use synod::runtime::{Handle, Runnable};
use synod::service::key_value::keyspace::{Action, Keyspace, Reply};
use synod::service::key_value::{Bytes, Command, KeyspaceServer, PaxosServer};
use synod::stateright::actor::{Actor, Id};
use synod::step::MayPrecedeSave;
use tokio::sync::watch;

/// The backend of the engine `raft`.
pub type RaftLog = log::Log<KeyspaceServer>;

/// The backend of the engine `paxos`.
pub type PaxosLog = log::Log<PaxosServer>;

/// The contents of all registers of the engine `abd`.
pub type RegisterStorage = <<Registers as Backend>::Actor as Actor>::Storage;

/// The maximum key length, in bytes.
pub const KEY_MAX: usize = 1024;

/// The longest value: 1 MiB.
pub const VALUE_MAX: usize = 1 << 20;

/// Which backend a node has.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, clap::ValueEnum)]
#[serde(rename_all = "lowercase")]
pub enum Engine {
    /// Raft: a replicated log, with compare-and-set and membership changes
    #[default]
    Raft,
    /// ABD: a leaderless register per key, without compare-and-set
    Abd,
    /// Multi-Paxos: a replicated log, with compare-and-set and fixed membership
    Paxos,
}

impl Engine {
    pub const ALL: [Engine; 3] = [Engine::Raft, Engine::Abd, Engine::Paxos];

    /// Returns the algorithm name used in its storage and recordings.
    pub fn algorithm(self) -> &'static str {
        match self {
            Engine::Raft => "raft_key_value",
            Engine::Abd => "key_value",
            Engine::Paxos => "paxos_key_value",
        }
    }
}

impl Display for Engine {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Engine::Raft => "raft",
            Engine::Abd => "abd",
            Engine::Paxos => "paxos",
        })
    }
}

/// Serves the clients of a node.
pub trait Backend: Send + Sync + 'static {
    const ENGINE: Engine;

    /// The maximum number of node IDs that a cluster can ever assign, if its membership can change.
    const NODES_MAX: usize;

    /// The actor that the node runs.
    type Actor: Runnable<Storage: Patch>;

    /// Returns the actor for a cluster with `founders` initial members. It retains `history` bytes of changes.
    fn actor(founders: usize, history: u64) -> Self::Actor;

    /// Returns the registers in this state, if the backend has registers.
    fn registers(_: &<Self::Actor as Actor>::State) -> Option<&RegisterStorage> {
        None
    }

    /// Returns which messages may be sent before their step is durable, if any.
    fn early() -> Option<Box<MayPrecedeSave<Self::Actor>>> {
        None
    }

    /// Returns the rules by which the node batches proposals, if it replicates a log.
    fn round_rules() -> Option<RoundRules<Self::Actor>> {
        None
    }

    /// Returns the node's role and progress in this state.
    fn standing_in(state: &<Self::Actor as Actor>::State) -> Standing;

    /// Serves clients through this node until it stops. Each request waits for at most `timeout`.
    fn new(
        node: NodeOf<Self>,
        counters: Arc<Counters>,
        standing: watch::Receiver<Standing>,
        members: Arc<Members>,
        timeout: Duration,
    ) -> Self;

    fn node(&self) -> &NodeOf<Self>;

    /// Returns the node's current role and progress.
    fn standing(&self) -> Standing;

    /// Executes a single-key command.
    fn perform(self: &Arc<Self>, command: Command) -> impl Future<Output = Result<Answer, Failure>> + Send;

    /// Executes an action that needs more than single-key access.
    fn act(self: &Arc<Self>, action: Action) -> impl Future<Output = Result<Reply, Failure>> + Send;

    /// Returns the cluster's membership.
    fn members(&self) -> &Members;

    /// Changes the membership. Returns the affected node's ID, and whether the change is already complete.
    fn change_members(self: &Arc<Self>, change: Change) -> impl Future<Output = Result<Changed, Failure>> + Send;

    /// Returns a snapshot of the whole store, taken at some point after the call.
    fn view(self: &Arc<Self>) -> impl Future<Output = Result<Keyspace, Failure>> + Send;

    /// Prepares for shutdown: hands over any role that the other nodes depend on, within a bounded time.
    fn retire(&self) -> impl Future<Output = ()> + Send;

    /// Returns why clients cannot be served now, or `None` if they can.
    fn hindrance(&self) -> Option<&'static str>;

    /// Returns the number of pending client requests.
    fn pending(&self) -> usize;
}

/// The node of a backend.
pub type NodeOf<K> = Handle<<<K as Backend>::Actor as Module>::Request, <<K as Backend>::Actor as Module>::Indication>;

/// The result of a membership change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Changed {
    /// The affected node.
    pub node: usize,
    /// Whether it is a removal, and complete.
    pub done: bool,
}

/// A node's role and progress in its cluster. A leaderless engine has only a role.
#[derive(Clone, Debug)]
pub struct Standing {
    /// "leader", "follower", "candidate", "suspended", or "replica" for a leaderless engine.
    pub role: &'static str,
    /// The current term.
    pub term: Option<u64>,
    /// The leader of that term, if known.
    pub leader: Option<usize>,
    /// The commit index.
    pub commit: Option<u64>,
    /// The index of the last applied entry.
    pub applied: Option<u64>,
    /// The index up to which a snapshot has replaced the log.
    pub compacted: Option<u64>,
    /// The followers that are behind the compacted log, and are being sent a snapshot.
    pub lagging: Vec<usize>,
    pub replicated: Option<Replicated>,
}

/// The replicated state of a node with a log. Clones share it.
#[derive(Clone, Debug)]
pub struct Replicated {
    /// The latest configuration in the node's log.
    pub configuration: Configuration,
    /// Whether the configuration is committed, so that nodes outside it are no longer needed.
    pub is_committed: bool,
    /// Whether the node is the leader and has applied everything that earlier leaders committed, so that no node has a
    /// newer `machine`.
    pub leads: bool,
    /// The store after the applied entries.
    pub machine: Keyspace,
    /// The nodes that need not [announce](readers) their feature level any more.
    pub announced: ProcessSet,
    /// On a Raft leader, the match index of each follower.
    pub matched: Vec<(Id, u64)>,
}

impl Standing {
    /// The standing of a node of a leaderless engine.
    pub const REPLICA: Standing = Standing {
        role: "replica",
        term: None,
        leader: None,
        commit: None,
        applied: None,
        compacted: None,
        lagging: Vec::new(),
        replicated: None,
    };
}

/// The result of a single-key command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer {
    /// The key's version and value.
    Holds(String, Bytes),
    /// The key is absent.
    Nothing,
    /// The write succeeded, and created this version.
    Done(String),
    /// The condition failed, so nothing was written. Holds the key's version, or `None` if it is absent.
    Differs(Option<String>),
}

/// The reason why a request failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Failure {
    /// The request had no effect.
    NothingDone(&'static str),
    /// The request may have taken effect, may do so later, or never will.
    Unknown,
    /// This backend does not support the request.
    Impossible(&'static str),
    /// The request is invalid.
    Senseless(String),
}

/// The error of a node whose peers have recorded another storage ID, or a later position of its storage.
const REFUSED: &str =
    "the other nodes reject this node because its store is empty or a stale copy: remove it and add a new node";

/// The error of a learner.
const NO_MEMBER: &str = "this node is not a voting member yet: it has not caught up";

/// The error of a removed node.
const REMOVED: &str = "this node was removed from the cluster: use another node";

/// The error of a node that cannot save.
const SUSPENDED: Failure = Failure::NothingDone("this node cannot write to disk (see /status)");

/// The error of a write to a node whose files were deleted. Reads go on, so that a backup can save the data.
const DELETED: Failure = Failure::NothingDone("this node's data files were deleted (see /healthz)");

/// The error when too many requests are in flight.
const CROWDED: Failure = Failure::NothingDone("too many requests in flight");
