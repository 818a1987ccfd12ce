//! The replicated-log backend, on Raft or Multi-Paxos. Any node accepts requests: a follower forwards writes, and asks
//! the leader for a read index before it serves a read.
//!
//! A request that the node rejects, because there is no leader or no capacity, is never executed, so it is retried
//! until the client's timeout. An accepted request is executed at most once, as soon as possible, even if the client
//! has stopped waiting. It may be lost if the node stops first. The outcome of a write that times out is therefore
//! unknown, unless it has an idempotency key and the client retries it.

use super::membership::{is_gone, objection_to_move, objection_to_removal};
use super::quorum::{LOOK_AGAIN, NO_MAJORITY, Reach, unhindered};
use super::reconciler::MembershipTask;
use super::{
    Answer, Backend, CROWDED, Changed, DELETED, Engine, Failure, KEY_MAX, NO_MEMBER, REFUSED, REMOVED, Replicated,
    SUSPENDED, Standing, VALUE_MAX,
};
use super::{clock, key_clock, lag, readers, versions};
use crate::members::{self, Change, Changes, KEY, Members, changes_in};
use std::marker::PhantomData;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering::Relaxed};
use std::time::Duration;
use synod::consensus::raft::{Indication, Request, StateMachine};
use synod::event::Module;
use synod::patch::Patch;
use synod::quorum::ProcessSet;
use synod::runtime::node::RoundRules;
use synod::runtime::proposer::{Proposer, Unanswered};
use synod::runtime::transport::Counters;
use synod::runtime::{Handle, Runnable, node};
use synod::service::key_value::keyspace::{Action, Keyspace, Reply};
use synod::service::key_value::{Command, Condition};
use synod::stateright::actor::Id;
use synod::step::MayPrecedeSave;
use tokio::sync::{Semaphore, watch};
use tokio::time::{Instant, sleep, timeout, timeout_at};

/// The maximum total weight of reads in flight, in bytes.
const ROOM: usize = 8 * (VALUE_MAX + KEY_MAX);

/// An algorithm that replicates the log. Its functions are those of a [`Backend`].
pub trait Consensus:
    Runnable<Storage: Patch> + Module<Request = Request<Action>, Indication = Indication<Reply>>
{
    const ENGINE: Engine;
    const CHANGES_MEMBERS: bool;

    fn actor(founders: usize, history: u64) -> Self;

    fn early() -> Option<Box<MayPrecedeSave<Self>>> {
        None
    }

    fn round_rules() -> RoundRules<Self>;

    fn standing_in(state: &Self::State) -> Standing;
}

/// The backend of the engines that replicate a log.
pub struct Log<A: Consensus> {
    consensus: PhantomData<fn() -> A>,
    node: Handle<Request<Action>, Indication<Reply>>,
    proposer: Arc<Proposer<Keyspace>>,
    standing: watch::Receiver<Standing>,
    reach: Reach,
    members: Arc<Members>,
    /// The number of requests submitted to the node.
    requests: Arc<AtomicU64>,
    /// The number of pending reads of clients.
    reads: AtomicUsize,
    /// Whether the node has caught up with the leader.
    is_current: Arc<AtomicBool>,
    room: Semaphore,
    timeout: Duration,
}

/// The error before the node's first step.
const STARTING: &str = "the node has just started";

/// The error for a read that has timed out.
const LATE: &str = "timed out waiting for the leader";

/// The error for a write that has timed out before the log got it.
const QUEUED: &str = "timed out waiting for earlier writes";

/// How long a running node may take to connect, with the transport's default backoff.
const RECONNECTION: Duration = Duration::from_secs(3);

/// How long a leader waits for the leadership transfer at shutdown.
const HANDOVER: Duration = Duration::from_secs(1);

impl<A: Consensus> Backend for Log<A> {
    const ENGINE: Engine = A::ENGINE;
    const NODES_MAX: usize = if A::CHANGES_MEMBERS { ProcessSet::LIMIT } else { 0 };
    type Actor = A;

    fn actor(founders: usize, history: u64) -> A {
        A::actor(founders, history)
    }

    fn early() -> Option<Box<MayPrecedeSave<A>>> {
        A::early()
    }

    fn round_rules() -> Option<RoundRules<A>> {
        Some(A::round_rules())
    }

    fn standing_in(state: &A::State) -> Standing {
        A::standing_in(state)
    }

    fn new(
        node: Handle<Request<Action>, Indication<Reply>>,
        counters: Arc<Counters>,
        standing: watch::Receiver<Standing>,
        members: Arc<Members>,
        timeout: Duration,
    ) -> Self {
        let reach = Reach::new(counters, Id::from(node.status().id));
        let requests = Arc::new(AtomicU64::new(0));
        if A::CHANGES_MEMBERS {
            let (node, standing, reach) = (node.clone(), standing.clone(), reach.clone());
            let (members, requests) = (members.clone(), requests.clone());
            tokio::spawn(MembershipTask { node, standing, reach, members, requests }.work());
        }
        tokio::spawn(readers::announce(node.clone(), standing.clone(), requests.clone()));
        let is_current = Arc::new(AtomicBool::new(false));
        tokio::spawn(lag::probe(node.clone(), standing.clone(), requests.clone(), timeout, is_current.clone()));
        let countdowns = members.directory().join(clock::FILE);
        tokio::spawn(clock::run(node.clone(), standing.clone(), requests.clone(), countdowns));
        tokio::spawn(key_clock::run(node.clone(), standing.clone(), requests.clone()));
        tokio::spawn(versions::advance(node.clone(), standing.clone(), requests.clone()));
        Log {
            consensus: PhantomData,
            proposer: Proposer::start(node.clone(), requests.clone()),
            node,
            standing,
            reach,
            members,
            requests,
            reads: AtomicUsize::new(0),
            is_current,
            room: Semaphore::new(ROOM),
            timeout,
        }
    }

    fn node(&self) -> &Handle<Request<Action>, Indication<Reply>> {
        &self.node
    }

    fn standing(&self) -> Standing {
        self.standing.borrow().clone()
    }

    async fn perform(self: &Arc<Self>, command: Command) -> Result<Answer, Failure> {
        match self.have_done(command.into(), Instant::now() + self.timeout).await? {
            Reply::Holds(Some(held)) => Ok(Answer::Holds(held.version.to_string(), held.value)),
            Reply::Holds(None) => Ok(Answer::Nothing),
            Reply::Done { version } => Ok(Answer::Done(version.to_string())),
            Reply::Differs { version } => Ok(Answer::Differs(version.map(|version| version.to_string()))),
            // A `Command` gets no other kind of reply.
            _ => Err(Failure::Unknown),
        }
    }

    async fn act(self: &Arc<Self>, action: Action) -> Result<Reply, Failure> {
        self.have_done(action, Instant::now() + self.timeout).await
    }

    fn members(&self) -> &Members {
        &self.members
    }

    /// Writes the change like any other data; the leader then reconciles the configuration. Waits for that, but not for
    /// a node that has yet to join.
    async fn change_members(self: &Arc<Self>, change: Change) -> Result<Changed, Failure> {
        if !A::CHANGES_MEMBERS {
            return Err(Failure::Impossible(
                "the paxos engine cannot change membership: restore a backup into a new cluster",
            ));
        }
        let deadline = Instant::now() + self.timeout;
        let mut tried = None;
        let node = loop {
            let (mut changes, condition) = match self.perform(Command::Get { key: KEY.into() }).await? {
                Answer::Holds(version, value) => (members::decode(&value), version.parse().map(Condition::Version)),
                _ => (Some(Changes::default()), Ok(Condition::Absent)),
            };
            let (Some(changes), Ok(condition)) = (&mut changes, condition) else {
                return Err(Failure::Impossible(
                    "the membership was changed by a newer version of the server: use that version",
                ));
            };
            // This read shows whether an attempt with an unknown outcome took effect.
            if let Some((node, _)) = tried.take_if(|(_, made)| made == changes) {
                break node;
            }
            let before = self.members.addresses_with(changes);
            let node = change.add_to(changes, &before).map_err(Failure::Senseless)?;
            match &change {
                Change::Remove { force: false, .. } => {
                    let after = self.members.addresses_with(changes);
                    self.keeps_majority(|now, up| objection_to_removal(now, node, &after, up), deadline).await?;
                }
                Change::Move { address, force: false, .. } if *address != before[node] => {
                    self.keeps_majority(|now, up| objection_to_move(now, node, up), deadline).await?;
                }
                _ => {}
            }
            let put = Command::Put { key: KEY.into(), value: members::encode(changes), condition };
            match self.perform(put).await {
                Ok(Answer::Done(_)) => break node,
                Ok(_) => {}
                Err(Failure::Unknown) if Instant::now() < deadline + self.timeout => {
                    tried = Some((node, changes.clone()))
                }
                Err(failure) => return Err(failure),
            }
        };
        // The next request to this node, such as that of a joining node for the members, must see the change.
        let store = self.view().await.ok();
        if let Some(changes) = store.and_then(|store| changes_in(store.map())) {
            self.members.learn(&changes);
        }
        let is_removal = matches!(change, Change::Remove { .. });
        let is_gone = || self.standing.borrow().replicated.as_ref().is_some_and(|now| is_gone(now, node));
        while is_removal && !is_gone() && Instant::now() < deadline {
            sleep(LOOK_AGAIN).await;
        }
        Ok(Changed { node, done: is_removal && is_gone() })
    }

    /// The read ensures that the node has applied every acknowledged write. Cloning the store is cheap.
    async fn view(self: &Arc<Self>) -> Result<Keyspace, Failure> {
        self.perform(Command::Get { key: KEY.into() }).await?;
        let replicated = self.standing.borrow().replicated.clone();
        replicated.map(|replicated| replicated.machine).ok_or(Failure::NothingDone(STARTING))
    }

    /// A leader transfers leadership first, so that the followers need not wait for an election timeout.
    async fn retire(&self) {
        let standing = self.standing();
        let Some(replicated) = standing.replicated.filter(|_| standing.role == "leader") else { return };
        let voters = replicated.configuration.voters();
        let Some(to) = self.reach.others().into_iter().find(|other| voters.contains(*other)) else { return };
        let request = Request::Transfer { number: self.requests.fetch_add(1, Relaxed), to };
        let transferred = timeout(HANDOVER, self.node.call(request, Request::is_answered_by)).await;
        if !matches!(transferred, Ok(Ok(Indication::Transferred { .. }))) {
            tracing::info!("leadership transfer did not complete before shutdown");
        }
    }

    fn hindrance(&self) -> Option<&'static str> {
        self.obstacle().or_else(|| (!self.is_current.load(Relaxed)).then_some(lag::BEHIND))
    }

    fn pending(&self) -> usize {
        self.reads.load(Relaxed) + self.proposer.pending()
    }
}

impl<A: Consensus> Log<A> {
    /// Returns `None` if the read came too early.
    async fn read(&self, query: Action, deadline: Instant) -> Result<Option<Reply>, Failure> {
        let weight = Keyspace::weight(&query).min(ROOM as u64) as u32;
        let Ok(Ok(_room)) = timeout_at(deadline, self.room.acquire_many(weight)).await else { return Err(CROWDED) };
        let number = self.requests.fetch_add(1, Relaxed);
        self.reads.fetch_add(1, Relaxed);
        let _pending = Pending(&self.reads);
        match timeout_at(deadline, self.node.call_numbered(Request::Read { number, query }, number, number_of)).await {
            Ok(Ok(Indication::Answered { output, .. })) => Ok(Some(output)),
            Ok(Ok(answer)) if answer.is_too_early() => Ok(None),
            Ok(Err(node::Error::Suspended(_))) => Err(SUSPENDED),
            _ => Err(Failure::NothingDone(LATE)),
        }
    }

    /// Returns `None` if the write came too early.
    async fn write(&self, action: Action, deadline: Instant) -> Result<Option<Reply>, Failure> {
        match self.proposer.propose(action, deadline).await {
            Ok(reply) => Ok(Some(reply)),
            Err(Unanswered::TooEarly) => Ok(None),
            Err(Unanswered::Suspended) => Err(SUSPENDED),
            Err(Unanswered::NotSubmitted) => Err(Failure::NothingDone(QUEUED)),
            Err(Unanswered::Unknown) => Err(Failure::Unknown),
        }
    }

    async fn have_done(self: &Arc<Self>, action: Action, deadline: Instant) -> Result<Reply, Failure> {
        if self.node.suspended().is_some() {
            return Err(SUSPENDED);
        }
        if !action.changes_nothing() && self.members.deleted().is_some() {
            return Err(DELETED);
        }
        loop {
            unhindered(|| self.obstacle(), deadline).await.map_err(Failure::NothingDone)?;
            let reply = match action.changes_nothing() {
                true => self.read(action.clone(), deadline).await?,
                false => self.write(action.clone(), deadline).await?,
            };
            match reply {
                Some(reply) => return Ok(reply),
                None => sleep(LOOK_AGAIN).await,
            }
        }
    }

    /// Fails if there is still an objection to a membership change after the running nodes have had time to connect.
    async fn keeps_majority(
        &self,
        objection: impl Fn(&Replicated, ProcessSet) -> Option<String>,
        deadline: Instant,
    ) -> Result<(), Failure> {
        let until = deadline.min(Instant::now() + RECONNECTION);
        loop {
            let reachable = self.reach.all();
            let why = self.standing().replicated.and_then(|now| objection(&now, reachable));
            match why {
                None => return Ok(()),
                Some(why) if Instant::now() >= until => return Err(Failure::Senseless(why)),
                Some(_) => sleep(LOOK_AGAIN).await,
            }
        }
    }

    /// Returns why a request cannot be submitted now. A node that only lags submits it, since it may catch up in time.
    fn obstacle(&self) -> Option<&'static str> {
        let standing = self.standing.borrow();
        let Some(Replicated { configuration, machine, .. }) = &standing.replicated else { return Some(STARTING) };
        let obstacle = if self.members.is_refused() {
            REFUSED
        } else if !self.reach.is_quorum(*configuration) {
            NO_MAJORITY
        } else if !configuration.voters().contains(self.reach.own()) {
            NO_MEMBER
        } else if standing.leader.is_none() {
            "there is no leader"
        } else if machine.awaits_advance() {
            versions::ADVANCING
        } else {
            return None;
        };
        Some(if self.members.is_removed(self.reach.own().into()) { REMOVED } else { obstacle })
    }
}

/// Returns the number of the request that an indication answers.
pub fn number_of(indication: &Indication<Reply>) -> Option<u64> {
    Some(indication.number())
}

/// Counts a pending request until it is dropped.
struct Pending<'a>(&'a AtomicUsize);

impl Drop for Pending<'_> {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Relaxed);
    }
}
