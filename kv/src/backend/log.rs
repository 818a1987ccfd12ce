//! The replicated-log backend, on Raft or Multi-Paxos. Any node accepts requests: a follower forwards writes, and asks
//! the leader for a read index before it serves a read.
//!
//! A request that the node rejects, because there is no leader or no capacity, is never executed, so it is retried
//! until the client's timeout. An accepted request is executed at most once, as soon as possible, even if the client
//! has stopped waiting. It may be lost if the node stops first. The outcome of a write that times out is therefore
//! unknown, unless it has an idempotency key and the client retries it.

use super::quorum::{LOOK_AGAIN, NO_MAJORITY, Reach, unhindered};
use super::reconciler::{Reconciler, is_settled};
use super::{
    Answer, Backend, CROWDED, Changed, Engine, Failure, KEY_MAX, NO_MEMBER, REFUSED, Replicated, SUSPENDED, Standing,
    VALUE_MAX,
};
use super::{clock, readers};
use crate::members::{Change, Changes, KEY, Members, Refused};
use std::marker::PhantomData;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering::Relaxed};
use std::time::Duration;
use synod::consensus::raft::{Indication, Request, StateMachine};
use synod::event::Module;
use synod::patch::Patch;
use synod::quorum::ProcessSet;
use synod::runtime::transport::Counters;
use synod::runtime::{Handle, Runnable, node};
use synod::service::key_value::keyspace::{Action, Keyspace, Reply};
use synod::service::key_value::{Command, Condition};
use synod::stateright::actor::Id;
use synod::step::MayPrecedeSave;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, watch};
use tokio::time::{Instant, sleep, timeout, timeout_at};

/// How many bytes of commands may be under way, by their weight: all of them fit into what may wait for the leader.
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

    fn standing_in(state: &Self::State) -> Standing;
}

/// The clients of a node that replicates the log.
pub struct Log<A: Consensus> {
    consensus: PhantomData<fn() -> A>,
    node: Handle<Request<Action>, Indication<Reply>>,
    standing: watch::Receiver<Standing>,
    reach: Reach,
    members: Arc<Members>,
    /// How many requests were made of the node.
    requests: Arc<AtomicU64>,
    /// How many requests of clients the node has not answered.
    waiting: AtomicUsize,
    room: Arc<Semaphore>,
    timeout: Duration,
    started: Instant,
}

/// What clients are told before the node has done anything.
const STARTING: &str = "the node has just started";

/// How long a node that has just started gives the others to say what they can read.
const SETTLING: Duration = Duration::from_secs(5);

/// What a command takes up until it is answered.
type Room = OwnedSemaphorePermit;

/// How long a node that ends waits until another leads.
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
        let (room, requests) = (Arc::new(Semaphore::new(ROOM)), Arc::new(AtomicU64::new(0)));
        let (node_too, standing_too) = (node.clone(), standing.clone());
        let reconciler =
            Reconciler { node: node_too, standing: standing_too, members: members.clone(), requests: requests.clone() };
        if A::CHANGES_MEMBERS {
            tokio::spawn(reconciler.work());
        }
        tokio::spawn(readers::say(node.clone(), standing.clone(), requests.clone()));
        tokio::spawn(clock::run(node.clone(), standing.clone(), requests.clone()));
        let (waiting, started) = (AtomicUsize::new(0), Instant::now());
        Log { consensus: PhantomData, node, standing, reach, members, requests, waiting, room, timeout, started }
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
            // A command gets no other.
            _ => Err(Failure::Unknown),
        }
    }

    async fn act(self: &Arc<Self>, action: Action) -> Result<Reply, Failure> {
        let deadline = Instant::now() + self.timeout;
        if !action.is_known_everywhere() && !action.changes_nothing() {
            self.all_can_read(deadline).await?;
        }
        self.have_done(action, deadline).await
    }

    fn members(&self) -> &Members {
        &self.members
    }

    /// The change is data like any other; whoever leads sees to the rest. Waits for it, but not for a node that is yet
    /// to come.
    async fn change_members(self: &Arc<Self>, change: Change) -> Result<Changed, Failure> {
        if !A::CHANGES_MEMBERS {
            return Err(Failure::Impossible(
                "the paxos engine cannot change membership: restore a backup into a new cluster",
            ));
        }
        let deadline = Instant::now() + self.timeout;
        let mut tried = None;
        let (node, addresses) = loop {
            let (mut changes, condition) = match self.perform(Command::Get { key: KEY.into() }).await? {
                Answer::Holds(version, value) => (Changes::read(&value), version.parse().map(Condition::Version)),
                _ => (Some(Changes::default()), Ok(Condition::Absent)),
            };
            let (Some(changes), Ok(condition)) = (&mut changes, condition) else {
                return Err(Failure::Impossible(
                    "the membership was changed by a newer version of the server: use that version",
                ));
            };
            // Of an attempt that was not answered it shows here what came of it.
            if let Some((node, _)) = tried.take_if(|(_, made)| made == changes) {
                break (node, self.members.addresses_with(changes));
            }
            let node = changes.make(&change, &self.members.addresses_with(changes));
            let node = node.map_err(|Refused(why)| Failure::Senseless(why))?;
            let put = Command::Put { key: KEY.into(), value: changes.write(), condition };
            match self.perform(put).await {
                Ok(Answer::Done(_)) => break (node, self.members.addresses_with(changes)),
                Ok(_) => {}
                Err(Failure::Unknown) if Instant::now() < deadline + self.timeout => {
                    tried = Some((node, changes.clone()))
                }
                Err(failure) => return Err(failure),
            }
        };
        let done = || {
            let standing = self.standing.borrow();
            standing.replicated.as_ref().is_some_and(|replicated| is_settled(replicated, &addresses))
        };
        let waits = !matches!(change, Change::Add(_));
        while waits && !done() && Instant::now() < deadline {
            sleep(LOOK_AGAIN).await;
        }
        Ok(Changed { node, done: done() })
    }

    /// A read makes sure that the node has all that was acknowledged before; a clone of the store costs nothing.
    async fn view(self: &Arc<Self>) -> Result<Keyspace, Failure> {
        self.perform(Command::Get { key: KEY.into() }).await?;
        let replicated = self.standing.borrow().replicated.clone();
        replicated.map(|replicated| replicated.machine).ok_or(Failure::NothingDone(STARTING))
    }

    fn standings(&self) -> watch::Receiver<Standing> {
        self.standing.clone()
    }

    /// A leader has another lead, so that nobody has to notice its end first.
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
        let standing = self.standing.borrow();
        let Some(Replicated { configuration, .. }) = &standing.replicated else { return Some(STARTING) };
        if self.members.is_refused() {
            Some(REFUSED)
        } else if !self.reach.is_quorum(*configuration) {
            Some(NO_MAJORITY)
        } else if !configuration.members().contains(Id::from(self.node.status().id)) {
            Some(NO_MEMBER)
        } else if standing.leader.is_none() {
            Some("there is no leader")
        } else {
            None
        }
    }

    fn pending(&self) -> usize {
        self.waiting.load(Relaxed)
    }
}

impl<A: Consensus> Log<A> {
    /// Asks the node. What it has taken in takes up room until it is answered, also when the client has left: so this
    /// is a task of its own, which nobody cuts off.
    async fn ask(self: Arc<Self>, action: Action, room: Room) -> (Result<Indication<Reply>, node::Error>, Room) {
        let number = self.requests.fetch_add(1, Relaxed);
        let request = match action.changes_nothing() {
            true => Request::Read { number, query: action },
            false => Request::Propose { number, command: action },
        };
        self.waiting.fetch_add(1, Relaxed);
        let answer = self.node.call(request, Request::is_answered_by).await;
        self.waiting.fetch_sub(1, Relaxed);
        (answer, room)
    }

    async fn have_done(self: &Arc<Self>, action: Action, deadline: Instant) -> Result<Reply, Failure> {
        if self.node.suspended().is_some() {
            return Err(SUSPENDED);
        }
        let weight = Keyspace::weight(&action).min(ROOM as u64) as u32;
        let mut room = match timeout_at(deadline, self.room.clone().acquire_many_owned(weight)).await {
            Ok(Ok(room)) => room,
            _ => return Err(CROWDED),
        };
        loop {
            unhindered(|| self.hindrance(), deadline).await.map_err(Failure::NothingDone)?;
            let asked = tokio::spawn(self.clone().ask(action.clone(), room));
            let late = match action.changes_nothing() {
                true => Failure::NothingDone("timed out waiting for the leader"),
                false => Failure::Unknown,
            };
            let Ok(Ok((answer, back))) = timeout_at(deadline, asked).await else { return Err(late) };
            room = back;
            match answer {
                Ok(Indication::Applied { output, .. } | Indication::Answered { output, .. }) => return Ok(output),
                Ok(answer) if answer.is_too_early() => sleep(LOOK_AGAIN).await,
                Err(node::Error::Suspended(_)) => return Err(SUSPENDED),
                // Of what a snapshot covers it is not known what came of it, and the node may have stopped.
                Ok(_) | Err(_) => return Err(late),
            }
        }
    }

    /// Makes sure that all nodes can read what earlier versions cannot. Waits for it only where they may have just
    /// started.
    async fn all_can_read(&self, deadline: Instant) -> Result<(), Failure> {
        unhindered(|| self.hindrance(), deadline).await.map_err(Failure::NothingDone)?;
        let until = deadline.min(self.started + SETTLING);
        loop {
            let missing = self.standing.borrow().replicated.as_ref().and_then(Replicated::cannot_read);
            match missing {
                None => return Ok(()),
                Some(node) if Instant::now() >= until => return Err(Failure::Unready(node)),
                Some(_) => sleep(LOOK_AGAIN).await,
            }
        }
    }
}
