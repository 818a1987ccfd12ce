//! Backends, which replicate a node's store and serve its clients: a consensus log, or registers.

mod abd;
mod clock;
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
use readers::Readers;
use serde::{Deserialize, Serialize};
use std::fmt::{self, Display, Formatter};
use std::sync::Arc;
use std::time::Duration;
use synod::consensus::raft::Configuration;
use synod::event::Module;
use synod::patch::Patch;
use synod::quorum::ProcessSet;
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

/// How many bytes a key has at most.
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
    /// All there are.
    pub const ALL: [Engine; 3] = [Engine::Raft, Engine::Abd, Engine::Paxos];

    /// What its stores and records are called.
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
    /// Which it is.
    const ENGINE: Engine;

    /// How many nodes a cluster may have in its whole life, if its members change.
    const NODES_MAX: usize;

    /// What the node runs.
    type Actor: Runnable<Storage: Patch>;

    /// Returns the actor for a cluster with `founders` initial members. It retains `history` bytes of changes.
    fn actor(founders: usize, history: u64) -> Self::Actor;

    /// Returns the registers in this state, if the backend has registers.
    fn registers(_: &<Self::Actor as Actor>::State) -> Option<&RegisterStorage> {
        None
    }

    /// Which messages may leave a node while its disk writes what their step saves, if any may.
    fn early() -> Option<Box<MayPrecedeSave<Self::Actor>>> {
        None
    }

    /// What a node is in this state.
    fn standing_in(state: &<Self::Actor as Actor>::State) -> Standing;

    /// Serves clients through this node until it stops; each waits so long at most.
    fn new(
        node: NodeOf<Self>,
        counters: Arc<Counters>,
        standing: watch::Receiver<Standing>,
        members: Arc<Members>,
        timeout: Duration,
    ) -> Self;

    /// The node.
    fn node(&self) -> &NodeOf<Self>;

    /// What the node is at the moment.
    fn standing(&self) -> Standing;

    /// Does what a client asks for.
    fn perform(self: &Arc<Self>, command: Command) -> impl Future<Output = Result<Answer, Failure>> + Send;

    /// Does what a client asks for that a single key cannot do.
    fn act(self: &Arc<Self>, action: Action) -> impl Future<Output = Result<Reply, Failure>> + Send;

    /// Who is in the cluster.
    fn members(&self) -> &Members;

    /// Changes that; gives the id of the node that it is about, and whether it is done already.
    fn change_members(self: &Arc<Self>, change: Change) -> impl Future<Output = Result<Changed, Failure>> + Send;

    /// The whole store, as it is at one moment after this is called.
    fn view(self: &Arc<Self>) -> impl Future<Output = Result<Keyspace, Failure>> + Send;

    /// The node is about to end: if the others need it, it makes itself dispensable, within a bounded time.
    fn retire(&self) -> impl Future<Output = ()> + Send;

    /// What stands in the way of clients at the moment, if anything does.
    fn hindrance(&self) -> Option<&'static str>;

    /// How many clients wait for their answer.
    fn pending(&self) -> usize;
}

/// The node of a backend.
pub type NodeOf<K> = Handle<<<K as Backend>::Actor as Module>::Request, <<K as Backend>::Actor as Module>::Indication>;

/// What has become of a change of the members.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Changed {
    /// The node that it is about.
    pub node: usize,
    /// Whether it is a removal, and complete.
    pub done: bool,
}

/// What a node is in its cluster. Where there is no leader, there is nothing more to say.
#[derive(Clone, Debug)]
pub struct Standing {
    /// "leader", "follower", "candidate", "suspended", or "replica" where there is no leader.
    pub role: &'static str,
    /// The term that it is in.
    pub term: Option<u64>,
    /// Who leads there, if that is known.
    pub leader: Option<usize>,
    /// Up to here its log is known to be committed.
    pub commit: Option<u64>,
    /// Up to here it is applied.
    pub applied: Option<u64>,
    /// Up to here it is forgotten: a snapshot stands for it.
    pub compacted: Option<u64>,
    /// Who lacks what this node has forgotten of its log, and is sent a snapshot.
    pub lagging: Vec<usize>,
    /// What it has replicated.
    pub replicated: Option<Replicated>,
}

/// What a node has replicated, where there is a log. Clones share it.
#[derive(Clone, Debug)]
pub struct Replicated {
    /// Who decides, by its log.
    pub configuration: Configuration,
    /// Whether that is committed, so that nobody needs those who are not in it.
    pub is_committed: bool,
    /// Whether the node leads, and has applied all that others have committed before: then nobody knows more than
    /// `machine`.
    pub leads: bool,
    /// What the log has made of the store.
    pub machine: Keyspace,
    /// The nodes that are known to read all that this version writes.
    pub readers: Readers,
    /// On a Raft leader, the match index of each follower.
    pub matched: Vec<(Id, u64)>,
}

impl Replicated {
    /// The voters that may be unable to decode the entries that older builds lack.
    pub fn unconfirmed(&self) -> ProcessSet {
        match self.machine.is_extended() {
            // Once the log has such an entry, no node can go on without decoding it.
            true => ProcessSet::new(),
            false => self.configuration.voters().difference(self.readers.confirmed),
        }
    }
}

impl Standing {
    /// Of a node about which there is nothing more to say.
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

/// What a client is told.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer {
    /// The key holds this value, in this version.
    Holds(String, Bytes),
    /// It holds nothing.
    Nothing,
    /// It was done, and made this version.
    Done(String),
    /// The key does not hold what it was to hold, but this version or nothing, and nothing was done.
    Differs(Option<String>),
}

/// Why a client is not answered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Failure {
    /// Nothing was done.
    NothingDone(&'static str),
    /// It may have been done, or be done later, or never.
    Unknown,
    /// This backend cannot do that.
    Impossible(&'static str),
    /// It makes no sense.
    Senseless(String),
    /// Nothing was done, because of this node.
    Unready(usize),
}

/// What clients are told of a node that the others know by another store, or by a later state of it.
const REFUSED: &str =
    "the other nodes reject this node because its store is empty or a stale copy: remove it and add a new node";

/// What clients of a learner are told.
const NO_MEMBER: &str = "this node is not a voting member yet: it has not caught up";

/// What clients of a removed node are told.
const REMOVED: &str = "this node was removed from the cluster: use another node";

/// What clients of a node are told that cannot save.
const SUSPENDED: Failure = Failure::NothingDone("this node cannot write to disk (see /status)");

/// What clients are told when there is no room for them.
const CROWDED: Failure = Failure::NothingDone("too many requests in flight");
