//! The current peers, and the state of the connections to each.

use super::Settings;
use super::cbor::Codec;
use super::channel::Stream;
use super::handshake::{Failure, number};
use super::intake::Intake;
use super::protection::Protection;
use super::queue::Queue;
use super::storage_ids::Known;
use super::wire::Incarnation;
use crate::runtime::env::{Spawner, invariant, thread};
use crate::runtime::transport::counters::{Line, Refusal, worth_telling};
use crate::runtime::transport::{Addresses, Counters, Identity, Inbound};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use tokio::sync::{mpsc, watch};
use tokio_util::sync::CancellationToken;

/// What all tasks of one transport share.
pub(super) struct Shared<W> {
    pub(super) identity: Identity,
    pub(super) known: Option<Known>,
    pub(super) codec: Option<Codec<W>>,
    pub(super) settings: Settings,
    pub(super) protection: Protection,
    pub(super) counters: Arc<Counters>,
    /// Where the messages of the peers go.
    pub(super) inbox: mpsc::Sender<Inbound<W>>,
    /// Whether the node reports what it has [handled](crate::runtime::transport::Outbox::handled). Otherwise a message
    /// counts as handled once it is in the inbox.
    pub(super) is_reported: AtomicBool,
    /// Cancelled when the transport ends: every task stops at its next await.
    pub(super) end: CancellationToken,
    pub(super) runtime: Spawner,
    peers: Mutex<BTreeMap<Id, Arc<Peer>>>,
    /// The latest incarnation seen of each node, removed ones included. Other storage under that ID resets it.
    newest: Mutex<BTreeMap<Id, watch::Sender<Incarnation>>>,
}

/// One peer.
pub(super) struct Peer {
    pub(super) id: Id,
    pub(super) address: watch::Sender<String>,
    pub(super) queue: Queue,
    pub(super) intake: Intake,
    pub(super) line: Arc<Line>,
    /// Cancelled when the peer is removed.
    pub(super) end: CancellationToken,
    /// The latest incarnation that was seen, or the default. A connection with an earlier one ends.
    pub(super) latest: watch::Sender<Incarnation>,
    /// How many [common](super::connection) connections there are: more than one only while one takes the place of
    /// another.
    pub(super) common: watch::Sender<usize>,
    /// Held while the peer's messages are received, so that those of a new connection follow those of the previous one.
    pub(super) turn: Arc<tokio::sync::Mutex<()>>,
    /// Held while sending to the peer, so that one connection at a time drains the queue. The value is `true` if the
    /// previous connection yielded to the next, which then does not count as a reconnection.
    pub(super) pen: tokio::sync::Mutex<bool>,
    /// Cancels the connection that the peer has dialled.
    incoming: Mutex<CancellationToken>,
}

impl<W> Shared<W> {
    /// Must be called within a tokio runtime, on which the tasks are going to run.
    pub(super) fn new(
        (identity, known): (Identity, Option<Known>),
        codec: Option<Codec<W>>,
        settings: Settings,
        protection: Protection,
        counters: Arc<Counters>,
        inbox: mpsc::Sender<Inbound<W>>,
        end: CancellationToken,
    ) -> Arc<Self> {
        let (peers, newest) = (Mutex::default(), Mutex::default());
        let (runtime, is_reported) = (Spawner::current(), AtomicBool::new(false));
        Arc::new(Shared {
            identity,
            known,
            codec,
            settings,
            protection,
            counters,
            inbox,
            is_reported,
            end,
            runtime,
            peers,
            newest,
        })
    }

    /// Updates the peers to match `addresses`, and returns them. Calls `added` with each new one.
    pub(super) fn reconcile(
        &self,
        addresses: &mut watch::Receiver<Addresses>,
        added: impl Fn(&Arc<Peer>),
    ) -> BTreeMap<Id, Arc<Peer>> {
        let mut peers = lock(&self.peers);
        // Read under the lock, so that the last caller applies the newest addresses.
        let now = addresses.borrow_and_update().clone();
        peers.retain(|id, peer| {
            let stays = now.contains_key(id);
            if !stays {
                tracing::info!(node = self.identity.number(), peer = number(*id), "the peer was removed");
                peer.end.cancel();
            }
            stays
        });
        for (&id, address) in now.iter().filter(|(id, _)| **id != self.identity.node) {
            match peers.get(&id) {
                Some(peer) => {
                    peer.address.send_if_modified(|known| {
                        let moved = known != address;
                        known.clone_from(address);
                        moved
                    });
                }
                None => {
                    added(peers.entry(id).or_insert(self.admit(id, address)));
                }
            }
        }
        peers.clone()
    }

    fn admit(&self, id: Id, address: &str) -> Arc<Peer> {
        let line = self.counters.line(id);
        Arc::new(Peer {
            id,
            address: watch::Sender::new(address.to_owned()),
            queue: Queue::new(&self.settings, line.clone()),
            intake: Intake::default(),
            line,
            end: self.end.child_token(),
            latest: lock(&self.newest).entry(id).or_default().clone(),
            common: watch::Sender::new(0),
            turn: Arc::default(),
            pen: tokio::sync::Mutex::default(),
            incoming: Mutex::default(),
        })
    }

    /// The peer of this id, if it is one.
    pub(super) fn peer(&self, id: Id) -> Option<Arc<Peer>> {
        lock(&self.peers).get(&id).cloned()
    }

    /// Fails if the peer's storage ID has changed, or cannot be recorded.
    pub(super) async fn check_store(&self, id: Id, incarnation: Incarnation) -> Result<(), Failure> {
        let Some(known) = &self.known else { return Ok(()) };
        let is_accepted = match known.others.store_of(id) {
            Some(_) => known.accepts(id, incarnation),
            // The first contact is written to disk.
            None => {
                let known = known.clone();
                thread::spawn_blocking(move || known.accepts(id, incarnation)).await.unwrap_or(false)
            }
        };
        match known.others.store_of(id) {
            Some(store) if is_accepted => {
                // The incarnations of replaced storage do not count.
                let is_replaced =
                    |peer: &Arc<Peer>| known.store_in(*peer.latest.borrow()).is_some_and(|it| it != store);
                self.peer(id)
                    .filter(is_replaced)
                    .into_iter()
                    .for_each(|peer| _ = peer.latest.send_replace(Incarnation::default()));
                Ok(())
            }
            None if is_accepted => Ok(()),
            Some(store) if known.store_in(incarnation) != Some(store) => Err(Failure::Refused(Refusal::Store)),
            // This node's disk has failed, even if another handshake has recorded the ID since. A refusal would make
            // the peer conclude that it has lost its own store.
            _ => Err(std::io::Error::other("cannot record the peer's storage ID").into()),
        }
    }

    /// Waits until a peer rejects this node's storage.
    pub(super) async fn refused(&self) {
        match &self.known {
            Some(known) => known.refused().await,
            None => std::future::pending().await,
        }
    }

    /// Returns `true` if a peer has rejected this node's storage.
    pub(super) fn is_refused(&self) -> bool {
        self.known.as_ref().is_some_and(Known::is_refused)
    }

    /// Checks the storage of both nodes for a rollback, if both have storage IDs.
    pub(super) async fn compare(
        &self,
        stream: &mut Box<dyn Stream>,
        peer: &Peer,
        incarnation: Incarnation,
    ) -> Result<(), Failure> {
        let Some(known) = self.known.as_ref().filter(|_| self.both_have_stores(incarnation)) else { return Ok(()) };
        let compared = known.compare(stream, peer.id).await;
        if compared.is_err() {
            // The original storage may return with a lower incarnation than the old copy has reached.
            peer.latest.send_replace(Incarnation::default());
        }
        compared
    }

    /// Counts a rejection, and logs it with rate limiting.
    pub(super) fn refuse(&self, who: impl std::fmt::Display, why: Refusal) {
        let times = self.counters.refuse(why);
        if worth_telling(times) {
            tracing::warn!(node = self.identity.number(), %who, times, "connection refused: {why}");
        }
    }
}

impl Peer {
    /// Records an incarnation of the peer, and returns `true` unless a later one has been seen.
    pub(super) fn is_current(&self, incarnation: Incarnation) -> bool {
        self.latest.send_if_modified(|latest| {
            let is_later = *latest < incarnation;
            *latest = incarnation.max(*latest);
            is_later
        });
        *self.latest.borrow() == incarnation
    }

    /// Waits until a later incarnation than this has been seen, or one of storage that has replaced it.
    pub(super) async fn outlives(&self, incarnation: Incarnation) {
        let is_other = |latest: &Incarnation| *latest != incarnation && *latest != Incarnation::default();
        let _ = self.latest.subscribe().wait_for(is_other).await;
    }

    /// Waits until there is a common connection, or none.
    pub(super) async fn has_common(&self, is_there: bool) {
        let _ = self.common.subscribe().wait_for(|connections| (*connections > 0) == is_there).await;
    }

    /// Replaces the incoming connection with a new one from this incarnation, unless a later incarnation has been seen.
    /// The new connection lasts until the token is cancelled.
    pub(super) fn replace(&self, incarnation: Incarnation) -> Option<CancellationToken> {
        let mut incoming = lock(&self.incoming);
        if !self.is_current(incarnation) {
            return None;
        }
        incoming.cancel();
        *incoming = self.end.child_token();
        Some(incoming.clone())
    }
}

/// A guard that keeps a flag set until it is dropped.
pub(super) struct Holds<'a>(&'a AtomicBool);

impl<'a> Holds<'a> {
    pub(super) fn new(fact: &'a AtomicBool) -> Self {
        invariant!(!fact.load(Relaxed), "two connections carry a peer's messages in the same direction");
        fact.store(true, Relaxed);
        Holds(fact)
    }
}

impl Drop for Holds<'_> {
    fn drop(&mut self) {
        self.0.store(false, Relaxed);
    }
}

/// A guard that adds one to a counter until it is dropped.
pub(super) struct Counted<'a>(&'a watch::Sender<usize>);

impl<'a> Counted<'a> {
    pub(super) fn new(count: &'a watch::Sender<usize>) -> Self {
        count.send_modify(|count| *count += 1);
        Counted(count)
    }
}

impl Drop for Counted<'_> {
    fn drop(&mut self) {
        self.0.send_modify(|count| *count -= 1);
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
