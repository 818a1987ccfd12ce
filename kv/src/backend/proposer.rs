//! Gives the writes that wait for the node's next round to the log in one request, and passes on its answers.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use synod::consensus::raft::{Indication, Request, WINDOW};
use synod::runtime::{Handle, node};
use synod::service::key_value::keyspace::{Action, Reply};
use tokio::sync::{OwnedSemaphorePermit, mpsc, oneshot};

/// The largest number of writes in a request. The log refuses the whole request unless all of it fits its window.
const BATCH: usize = WINDOW / 4;

type Node = Handle<Request<Action>, Indication<Reply>>;

/// The log's answer, and the capacity that the command has held until then.
pub type Response = (Result<Indication<Reply>, node::Error>, OwnedSemaphorePermit);

/// A write holds its capacity until it is answered, even if its client has disconnected.
struct Caller {
    room: OwnedSemaphorePermit,
    response: oneshot::Sender<Response>,
}

#[derive(Default)]
struct Pending {
    /// The number of writes that are not submitted yet.
    queued: AtomicUsize,
    /// The callers of the submitted writes, by request number.
    submitted: Mutex<BTreeMap<u64, Caller>>,
}

impl Pending {
    fn submitted(&self) -> MutexGuard<'_, BTreeMap<u64, Caller>> {
        self.submitted.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Answers the write with this number, if there is one.
    fn answer(&self, number: u64, result: Result<Indication<Reply>, node::Error>) {
        let caller = self.submitted().remove(&number);
        if let Some(Caller { room, response }) = caller {
            // The client may have stopped waiting.
            let _ = response.send((result, room));
        }
    }
}

pub struct Proposer {
    queue: mpsc::UnboundedSender<(Action, Caller)>,
    pending: Arc<Pending>,
}

impl Proposer {
    /// `numbers` counts all requests to the node.
    pub fn start(node: Node, numbers: Arc<AtomicU64>) -> Self {
        let (queue, writes) = mpsc::unbounded_channel();
        let pending = Arc::new(Pending::default());
        tokio::spawn(pass_on_answers(node.indications(), pending.clone()));
        tokio::spawn(submit(node, numbers, writes, pending.clone()));
        Proposer { queue, pending }
    }

    /// Queues a write. If the node stops, the response may fail instead of arriving.
    pub fn propose(&self, command: Action, room: OwnedSemaphorePermit) -> oneshot::Receiver<Response> {
        let (response, receiver) = oneshot::channel();
        self.pending.queued.fetch_add(1, Relaxed);
        // The task that reads the queue ends only with the runtime.
        let _ = self.queue.send((command, Caller { room, response }));
        receiver
    }

    /// Returns the number of writes that are not answered yet.
    pub fn pending(&self) -> usize {
        self.pending.queued.load(Relaxed) + self.pending.submitted().len()
    }
}

async fn submit(
    node: Node,
    numbers: Arc<AtomicU64>,
    mut writes: mpsc::UnboundedReceiver<(Action, Caller)>,
    pending: Arc<Pending>,
) {
    while let Some(first) = writes.recv().await {
        node.next_round().await;
        let further = std::iter::from_fn(|| writes.try_recv().ok());
        let (commands, callers): (Vec<_>, Vec<_>) = std::iter::once(first).chain(further).take(BATCH).unzip();
        let count = commands.len();
        let number = numbers.fetch_add(count as u64, Relaxed);
        // The answers may arrive before the request returns.
        pending.submitted().extend((number..).zip(callers));
        pending.queued.fetch_sub(count, Relaxed);
        if let Err(error) = node.request(Request::ProposeAll { number, commands }).await {
            (number..).take(count).for_each(|number| pending.answer(number, Err(error.clone())));
        }
    }
}

/// The stream also has the answers to other calls whose callers have stopped waiting. They are dropped.
async fn pass_on_answers(mut indications: node::Indications<Indication<Reply>>, pending: Arc<Pending>) {
    while let Some(indication) = indications.next().await {
        pending.answer(indication.number(), Ok(indication));
    }
    pending.submitted().clear();
}
