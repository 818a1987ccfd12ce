//! The ABD backend: one majority-replicated register per key. A request waits in the [`RequestQueue`] queue until the
//! node responds or the request times out.

use super::quorum::{NO_MAJORITY, Reach, unhindered};
use super::{Answer, Backend, CROWDED, Changed, DELETED, Engine, Failure, REFUSED, SUSPENDED, Standing};
use crate::members::{Change, Members};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use synod::quorum::Majority;
use synod::runtime::transport::Counters;
use synod::runtime::{Handle, node};
use synod::service::key_value::keyspace::{Action, Keyspace, Reply};
use synod::service::key_value::{
    Command, Condition, Entry, Indication, Key, Operation, Outcome, Replica, Request, RequestQueue, Ticket, Withdrawn,
    replica,
};
use synod::stateright::actor::{Actor, Id};
use tokio::sync::{oneshot, watch};
use tokio::time::{Instant, timeout_at};

/// The maximum number of pending operations. Further ones are rejected.
const PENDING_MAX: usize = 4096;

/// The backend of the engine `abd`.
pub struct Registers {
    node: Handle<Request, Indication>,
    reach: Reach,
    members: Arc<Members>,
    queue: Arc<Mutex<Line>>,
    timeout: Duration,
}

/// The error for requests that need more than single-key access.
const SINGLE: Failure = Failure::Impossible(
    "the abd engine supports only single-key requests: transactions, listings, watches, leases, backups and \
     Idempotency-Key need the engine raft or paxos",
);

/// The queue of waiting clients.
type Line = RequestQueue<oneshot::Sender<Outcome>>;

impl Backend for Registers {
    const ENGINE: Engine = Engine::Abd;
    const NODES_MAX: usize = 0;
    type Actor = Replica;

    fn actor(founders: usize, _: u64) -> Replica {
        replica(Majority::new(founders))
    }

    fn registers(state: &<Replica as Actor>::State) -> Option<&super::RegisterStorage> {
        Some(&state.stored)
    }

    fn standing_in(_: &<Replica as Actor>::State) -> Standing {
        Standing::REPLICA
    }

    fn new(
        node: Handle<Request, Indication>,
        counters: Arc<Counters>,
        _: watch::Receiver<Standing>,
        members: Arc<Members>,
        timeout: Duration,
    ) -> Self {
        let status = node.status();
        let queue = Arc::new(Mutex::new(RequestQueue::new(Id::from(status.id), status.incarnation)));
        tokio::spawn(dispatch(node.clone(), queue.clone()));
        Registers { node, reach: Reach::new(counters, Id::from(status.id)), members, queue, timeout }
    }

    fn node(&self) -> &Handle<Request, Indication> {
        &self.node
    }

    fn standing(&self) -> Standing {
        Standing::REPLICA
    }

    async fn perform(self: &Arc<Self>, command: Command) -> Result<Answer, Failure> {
        let (key, operation) = operation(command)?;
        if self.node.suspended().is_some() {
            return Err(SUSPENDED);
        }
        let deadline = Instant::now() + self.timeout;
        unhindered(|| self.hindrance(), deadline).await.map_err(Failure::NothingDone)?;
        let (tell, told) = oneshot::channel();
        let is_read = matches!(operation, Operation::Read);
        if !is_read && self.members.deleted().is_some() {
            return Err(DELETED);
        }
        let waiting = self.submit(key, operation, tell)?;
        let answer = tokio::select! {
            answer = timeout_at(deadline, told) => answer.ok().and_then(Result::ok),
            _ = self.node.stopped() => None,
        };
        match answer {
            Some(outcome) => Ok(outcome.into()),
            None => Err(match waiting.leave() {
                // A read can be answered between the timeout and its withdrawal, and still has no effect.
                Withdrawn::Unknown if !is_read => Failure::Unknown,
                _ => Failure::NothingDone("timed out waiting for a majority"),
            }),
        }
    }

    async fn act(self: &Arc<Self>, _: Action) -> Result<Reply, Failure> {
        Err(SINGLE)
    }

    fn members(&self) -> &Members {
        &self.members
    }

    async fn change_members(self: &Arc<Self>, _: Change) -> Result<Changed, Failure> {
        Err(Failure::Impossible("the abd engine cannot change membership: that needs consensus; use the engine raft"))
    }

    async fn view(self: &Arc<Self>) -> Result<Keyspace, Failure> {
        Err(SINGLE)
    }

    /// There is no leadership to transfer: any majority can serve.
    async fn retire(&self) {}

    fn hindrance(&self) -> Option<&'static str> {
        if self.members.is_refused() {
            return Some(REFUSED);
        }
        (!self.reach.is_majority(self.members.founders())).then_some(NO_MAJORITY)
    }

    fn pending(&self) -> usize {
        locked(&self.queue).pending()
    }
}

impl Registers {
    fn submit(&self, key: Key, operation: Operation, caller: oneshot::Sender<Outcome>) -> Result<Waiting, Failure> {
        let (ticket, request) = {
            let mut queue = locked(&self.queue);
            if queue.pending() >= PENDING_MAX {
                return Err(CROWDED);
            }
            queue.submit(key, operation, caller)
        };
        ask(&self.node, request);
        Ok(Waiting { queue: self.queue.clone(), ticket: Some(ticket) })
    }
}

/// Converts a command to a register operation, if there is an equivalent.
fn operation(command: Command) -> Result<(Key, Operation), Failure> {
    match command {
        Command::Get { key } => Ok((key, Operation::Read)),
        Command::Put { key, value, condition: Condition::Always } => Ok((key, Operation::Write(Some(value)))),
        Command::Delete { key, condition: Condition::Always } => Ok((key, Operation::Write(None))),
        Command::Put { .. } | Command::Delete { .. } => Err(Failure::Impossible(
            "the abd engine cannot compare and set: that needs consensus; use the engine raft or paxos",
        )),
    }
}

impl From<Outcome> for Answer {
    fn from(outcome: Outcome) -> Self {
        match outcome {
            Outcome::Read(Some(Entry { version, value: Some(value) })) => Answer::Holds(version.to_string(), value),
            Outcome::Read(_) => Answer::Nothing,
            Outcome::Written(version) => Answer::Done(version.to_string()),
        }
    }
}

/// Forwards the node's indications to the waiting clients, until the node stops.
async fn dispatch(node: Handle<Request, Indication>, queue: Arc<Mutex<Line>>) {
    let mut indications = node.indications();
    while let Some(indication) = indications.next().await {
        let (answers, next) = locked(&queue).take(indication);
        ask(&node, next);
        for answer in answers {
            // The client may have disconnected.
            let _ = answer.caller.send(answer.outcome);
        }
    }
}

/// Submits a request in a separate task, so that a client's disconnect does not cancel it.
fn ask(node: &Handle<Request, Indication>, request: Option<Request>) {
    if let Some(request) = request {
        let node = node.clone();
        // If the node has stopped, each waiting client handles that itself. If it is suspended, retry: the clients
        // queued behind this request depend on it.
        tokio::spawn(async move {
            while let Err(node::Error::Suspended(_)) = node.request(request.clone()).await {
                node.resumed().await;
            }
        });
    }
}

fn locked(queue: &Mutex<Line>) -> MutexGuard<'_, Line> {
    queue.lock().unwrap_or_else(PoisonError::into_inner)
}

/// A client's entry in the queue. It is withdrawn on drop, since a connection can close at any time.
struct Waiting {
    queue: Arc<Mutex<Line>>,
    ticket: Option<Ticket>,
}

impl Waiting {
    fn leave(mut self) -> Withdrawn {
        self.ticket.take().map_or(Withdrawn::Unknown, |ticket| locked(&self.queue).withdraw(&ticket))
    }
}

impl Drop for Waiting {
    fn drop(&mut self) {
        if let Some(ticket) = self.ticket.take() {
            locked(&self.queue).withdraw(&ticket);
        }
    }
}
