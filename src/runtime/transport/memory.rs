//! An in-memory transport, for tests and for clusters within one program.
//!
//! It behaves like TCP. A message is lost if its recipient is down or has no address. Messages between each pair of
//! nodes stay in order. If a recipient stops reading, the oldest messages to it are dropped. A restarted node replaces
//! its previous incarnation.
//!
//! An algorithm that [assumes reliable links](crate::link_model) gets FIFO perfect ones, so that it needs no `linked`.
//! No queue then drops its messages, and those to a node that has never started wait for it.

use super::counters::Line;
use super::{Addresses, Counters, Identity, Inbound, Outbox, Transport};
use crate::link_model::Links;
use crate::runtime::env;
use stateright::actor::Id;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::error;
use std::fmt::{self, Display, Formatter};
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use tokio::sync::{Notify, mpsc, watch};
use tokio_util::sync::CancellationToken;

/// The default queue capacity, in messages per sender and recipient. Beyond it, the oldest message is dropped.
pub const QUEUE: usize = 16_384;

/// An in-memory network that connects the nodes of one program.
#[derive(Debug)]
pub struct Hub<W> {
    nodes: Arc<Mutex<Nodes<W>>>,
    /// It is locked after `nodes`.
    held: Arc<Mutex<Held<W>>>,
}

/// The reliable messages to each node that has yet to start, by cluster and ID. A node that has started has `None`.
type Held<W> = BTreeMap<(String, Id), Option<Vec<(Inbound<W>, Arc<Line>)>>>;

/// By cluster and id.
type Nodes<W> = BTreeMap<String, BTreeMap<Id, Arc<Mailbox<W>>>>;

impl<W> Clone for Hub<W> {
    fn clone(&self) -> Self {
        Hub { nodes: self.nodes.clone(), held: self.held.clone() }
    }
}

impl<W> Default for Hub<W> {
    fn default() -> Self {
        Hub { nodes: Arc::default(), held: Arc::default() }
    }
}

impl<W> Hub<W> {
    /// Creates an empty hub.
    pub fn new() -> Self {
        Self::default()
    }

    /// Creates a transport for one node.
    pub fn transport(&self) -> Memory<W> {
        Memory { hub: self.clone(), counters: Arc::default(), queue: None, is_reliable: false }
    }

    fn lock(&self) -> MutexGuard<'_, Nodes<W>> {
        lock(&self.nodes)
    }
}

/// One node's connection to a [`Hub`].
#[derive(Debug)]
pub struct Memory<W> {
    hub: Hub<W>,
    counters: Arc<Counters>,
    queue: Option<usize>,
    /// Whether the node's messages must not be dropped.
    is_reliable: bool,
}

impl<W> Memory<W> {
    /// Sets how many messages from each sender may be queued for this node. The default is [`QUEUE`]. A node
    /// with such a limit refuses an algorithm that assumes reliable links.
    ///
    /// # Panics
    ///
    /// Panics if `messages` is zero.
    #[must_use]
    pub fn with_queue(mut self, messages: usize) -> Self {
        assert!(messages > 0, "queue capacity must be at least 1");
        self.queue = Some(messages);
        self
    }
}

/// The error for a node that is already connected to the hub, in the same or a later incarnation.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Taken {
    /// The identity of the node that tried to start.
    pub identity: Identity,
    /// The incarnation that is already connected.
    pub incarnation: u64,
}

impl Display for Taken {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let (Identity { cluster, node, incarnation: mine }, there) = (&self.identity, self.incarnation);
        let node = usize::from(*node);
        write!(f, "node {node} of {cluster} is running in incarnation {there}: incarnation {mine} cannot start")
    }
}

impl error::Error for Taken {}

impl<W: Send + 'static> Transport<W> for Memory<W> {
    type Error = Taken;

    async fn start(
        self,
        identity: Identity,
        addresses: watch::Receiver<Addresses>,
        inbox: mpsc::Sender<Inbound<W>>,
    ) -> Result<impl Outbox<W>, Taken> {
        let mailbox = Arc::new(Mailbox {
            incarnation: identity.incarnation,
            addresses: addresses.clone(),
            met: Mutex::default(),
            waiting: Mutex::default(),
            arrived: Notify::new(),
            queue: self.queue.unwrap_or(QUEUE),
            end: CancellationToken::new(),
            counters: self.counters.clone(),
        });
        let mut nodes = self.hub.lock();
        let cluster = nodes.entry(identity.cluster.clone()).or_default();
        if let Some(there) = cluster.get(&identity.node) {
            if there.incarnation >= identity.incarnation {
                return Err(Taken { identity, incarnation: there.incarnation });
            }
            there.end.cancel();
        }
        cluster.insert(identity.node, mailbox.clone());
        lock(&mailbox.met).extend(cluster.keys());
        for other in cluster.values() {
            lock(&other.met).insert(identity.node);
        }
        let early = lock(&self.hub.held).insert((identity.cluster.clone(), identity.node), None);
        for (letter, line) in early.flatten().unwrap_or_default() {
            mailbox.put(letter, line, true);
        }
        drop(nodes);
        let carried = mailbox.clone();
        env::spawn(async move { carried.end.run_until_cancelled(carried.deliver(inbox)).await });
        Ok(MemoryOutbox {
            identity,
            hub: self.hub,
            addresses,
            counters: self.counters,
            mailbox,
            is_reliable: self.is_reliable,
        })
    }

    fn counters(&self) -> Arc<Counters> {
        self.counters.clone()
    }

    fn strengthen_links(&mut self) -> Links {
        self.is_reliable = self.queue.is_none();
        if self.is_reliable { Links::FIFO } else { Links::FAIR_LOSS }
    }

    fn knows_earlier_run(&self, cluster: &str, node: Id) -> bool {
        self.hub.lock().get(cluster).is_some_and(|nodes| nodes.values().any(|other| lock(&other.met).contains(&node)))
    }
}

/// The messages queued for one node.
#[derive(Debug)]
struct Mailbox<W> {
    incarnation: u64,
    addresses: watch::Receiver<Addresses>,
    /// The nodes that have been connected during this run of the node.
    met: Mutex<BTreeSet<Id>>,
    waiting: Mutex<Waiting<W>>,
    arrived: Notify,
    queue: usize,
    end: CancellationToken,
    counters: Arc<Counters>,
}

/// The queue of each sender, and the sender that was served last.
#[derive(Debug)]
struct Waiting<W> {
    queues: BTreeMap<Id, VecDeque<(Inbound<W>, Arc<Line>)>>,
    last: Option<Id>,
}

impl<W> Default for Waiting<W> {
    fn default() -> Self {
        Waiting { queues: BTreeMap::new(), last: None }
    }
}

impl<W> Mailbox<W> {
    /// Delivers queued messages while the node's inbox has space.
    async fn deliver(&self, inbox: mpsc::Sender<Inbound<W>>) {
        while let Ok(place) = inbox.reserve().await {
            let letter = loop {
                let next = lock(&self.waiting).next();
                match next {
                    Some(letter) => break letter,
                    None => self.arrived.notified().await,
                }
            };
            self.counters.line(letter.from).received.add(1, 0);
            place.send(letter);
        }
    }

    /// Queues a message. `line` holds the sender's counters.
    fn put(&self, letter: Inbound<W>, line: Arc<Line>, is_reliable: bool) {
        let mut waiting = lock(&self.waiting);
        let queue = waiting.queues.entry(letter.from).or_default();
        if !is_reliable && queue.len() >= self.queue {
            queue.pop_front();
            line.dropped_oldest.fetch_add(1, Relaxed);
        }
        queue.push_back((letter, line.clone()));
        line.queued.set(queue.len(), 0);
    }
}

impl<W> Waiting<W> {
    /// Returns the oldest message of the next sender, round-robin.
    fn next(&mut self) -> Option<Inbound<W>> {
        let after = self.last.map_or(0, |last| usize::from(last) + 1);
        let turn = |(&id, queue): (&Id, &VecDeque<_>)| (!queue.is_empty()).then_some(id);
        let id = self.queues.range(Id::from(after)..).find_map(turn).or_else(|| self.queues.iter().find_map(turn))?;
        self.last = Some(id);
        let queue = self.queues.get_mut(&id)?;
        let (letter, line) = queue.pop_front()?;
        line.queued.set(queue.len(), 0);
        Some(letter)
    }
}

/// The outbox of the in-memory transport.
struct MemoryOutbox<W> {
    identity: Identity,
    hub: Hub<W>,
    addresses: watch::Receiver<Addresses>,
    counters: Arc<Counters>,
    mailbox: Arc<Mailbox<W>>,
    is_reliable: bool,
}

impl<W: Send + 'static> Outbox<W> for MemoryOutbox<W> {
    fn send(&mut self, to: Id, number: u64, message: W) {
        if !self.addresses.borrow().contains_key(&to) {
            self.counters.no_address();
            return;
        }
        let Identity { cluster, node: from, incarnation } = &self.identity;
        let line = self.counters.line(to);
        let letter = Inbound { from: *from, incarnation: *incarnation, number, message };
        let nodes = self.hub.lock();
        let recipient = nodes.get(cluster).and_then(|nodes| nodes.get(&to)).cloned();
        if recipient.is_none()
            && self.is_reliable
            && let Some(early) = lock(&self.hub.held).entry((cluster.clone(), to)).or_insert(Some(Vec::new()))
        {
            line.sent.add(1, 0);
            return early.push((letter, line));
        }
        drop(nodes);
        let welcome = |recipient: &Arc<Mailbox<W>>| {
            !self.mailbox.end.is_cancelled() && recipient.addresses.borrow().contains_key(from)
        };
        match recipient.filter(welcome) {
            Some(recipient) => {
                line.sent.add(1, 0);
                recipient.put(letter, line, self.is_reliable);
                recipient.arrived.notify_one();
            }
            None => {
                line.dropped_with_connection.fetch_add(1, Relaxed);
            }
        }
    }

    fn flush(&mut self) {}
}

impl<W> Drop for MemoryOutbox<W> {
    fn drop(&mut self) {
        self.mailbox.end.cancel();
        let mut nodes = self.hub.lock();
        let Some(cluster) = nodes.get_mut(&self.identity.cluster) else { return };
        if cluster.get(&self.identity.node).is_some_and(|there| Arc::ptr_eq(there, &self.mailbox)) {
            cluster.remove(&self.identity.node);
        }
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
