//! Storage IDs: a node that has lost its storage and starts with an empty one has forgotten its promises, so its peers
//! reject it.
//!
//! Each node's storage has a random ID. Nodes exchange these IDs when they connect, and each persists those of its
//! peers. The dialing node also sends the storage ID that it has recorded for the peer, so both sides detect a change.

use super::handshake::{self, Failure};
use super::peers::Shared;
use super::wire::{Greeting, Incarnation, Opening};
use super::{Error, Fingerprints, Introductions, Tcp};
use crate::runtime::env::invariant;
use crate::runtime::store::{History, Moment};
use crate::runtime::transport::Identity;
use crate::runtime::transport::counters::Refusal;
use stateright::actor::Id;
use std::fmt::Debug;
use std::num::NonZeroU32;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::timeout;

/// A storage ID: a random number that is drawn when a node's storage is created.
pub type StoreNumber = NonZeroU32;

/// A durable registry of the peers' storage IDs, used to detect a peer whose storage was lost or rolled back.
pub trait PeerRegistry: Debug + Send + Sync + 'static {
    /// Returns the recorded storage ID of `peer`, if any.
    fn store_of(&self, peer: Id) -> Option<StoreNumber>;

    /// Records `store` as the storage ID of `peer`, unless another ID is already recorded. Returns `true` if the
    /// recorded ID is `store`. The entry must be durable when this method returns.
    fn meet(&self, peer: Id, store: StoreNumber) -> bool;

    /// Returns the last observed position of the storage of `peer`.
    fn last_seen(&self, peer: Id) -> Option<Moment>;

    /// Records that the storage of `peer` has reached position `now`. This method must not block.
    ///
    /// The entry need not be durable immediately: losing it only means that a rollback may go undetected.
    fn see(&self, peer: Id, now: Moment);

    /// Reports that `peer` has rejected this node, because it has recorded another storage ID or a later position for
    /// it. The node then has no further connections.
    fn refused_by(&self, peer: Id);

    /// Returns this node's view of the cluster's membership, in the application's encoding and at most 64 KiB long.
    /// This method must not block, and must return either always `Some` or always `None`, the default.
    ///
    /// While a node cannot connect to a peer, it exchanges views with that peer once per keepalive interval, even if
    /// the peer does not know it. A node that has missed a membership change can then add the peers that it lacks.
    fn membership(&self) -> Option<Vec<u8>> {
        None
    }

    /// Receives the [view](Self::membership) of node `from`, which may be outdated, and which without TLS is not
    /// authenticated. This method must not block.
    fn merge_membership(&self, from: Id, view: &[u8]) {
        let _ = (from, view);
    }
}

/// This node's storage, and its registry of peers.
#[derive(Clone, Debug)]
pub(super) struct Known {
    pub(super) store: StoreNumber,
    pub(super) history: History,
    pub(super) others: Arc<dyn PeerRegistry>,
    pub(super) fingerprints: Fingerprints,
    host: Option<Arc<dyn Introductions>>,
    /// Whether peers may lack durable storage, although there is no host to say so.
    has_volatile_peers: bool,
    /// Whether any peer has rejected this node.
    is_refused: watch::Sender<bool>,
}

impl Known {
    fn new(store: StoreNumber, history: History, others: Arc<dyn PeerRegistry>) -> Self {
        let (fingerprints, is_refused) = (Fingerprints::default(), watch::Sender::new(false));
        Known { store, history, others, fingerprints, host: None, has_volatile_peers: false, is_refused }
    }

    /// Returns the position that peers record. Storage that has promised nothing may be created again, so it reports
    /// the position that every history contains.
    pub(super) fn position(&self) -> Option<Moment> {
        let is_waiting = self.host.as_ref().is_some_and(|host| host.is_waiting());
        let now = self.history.now()?;
        let position = if is_waiting { Moment { incarnation: 0, mark: 0, record: 0 } } else { now };
        invariant!(self.history.contains(&position), "a peer that records {position:?} would suspect a rollback");
        Some(position)
    }

    /// Returns whether this node's storage has been at the position at which `peer` has last seen it.
    pub(super) fn remembers(&self, peer: Id, seen: Moment) -> bool {
        let remembers = self.history.contains(&seen);
        let Some(host) = &self.host else { return remembers };
        // An old copy that is restarted after each refusal would soon have pushed the evidence out of its history.
        if remembers && self.history.has_forgotten(&seen) {
            return !host.is_old_copy();
        }
        host.note_rollback(peer, !remembers);
        remembers
    }

    /// Records that a peer has rejected this node's storage.
    pub(super) fn refused_by(&self, peer: Id) {
        if self.host.as_ref().is_none_or(|host| host.believes_refusal(peer)) {
            self.is_refused.send_replace(true);
            self.others.refused_by(peer);
        }
    }

    /// Whether a peer has refused this node.
    pub(super) fn is_refused(&self) -> bool {
        *self.is_refused.borrow()
    }

    /// Waits until a peer refuses this node.
    pub(super) async fn refused(&self) {
        let _ = self.is_refused.subscribe().wait_for(|is_refused| *is_refused).await;
    }

    /// Returns the storage ID of a peer with this incarnation, if it has one.
    pub(super) fn store_in(&self, incarnation: Incarnation) -> Option<StoreNumber> {
        let may_be_volatile = self.host.as_ref().map_or(self.has_volatile_peers, |host| host.has_volatile_peers());
        incarnation.store().filter(|_| !(may_be_volatile && incarnation.may_be_start_time()))
    }

    /// Returns `true` if a peer has dialed this node expecting storage that this node neither has nor replaces.
    pub(super) fn is_other_storage(&self, expected: Option<StoreNumber>) -> bool {
        // A peer that does not accept a replacement says so when the replacement dials.
        expected.is_some_and(|store| store != self.store)
            && !self.host.as_ref().is_some_and(|host| host.is_replacement())
    }

    /// Returns `true` unless the peer's storage ID conflicts with the recorded one. A peer may have none.
    pub(super) fn accepts(&self, peer: Id, incarnation: Incarnation) -> bool {
        let Some(store) = self.store_in(incarnation) else { return true };
        match self.others.store_of(peer) {
            Some(known) => known == store,
            None => self.others.meet(peer, store),
        }
    }

    /// Returns `true` if another storage ID is recorded for the node that has sent a query. A query records nothing.
    pub(super) fn knows_another(&self, peer: Id, store: StoreNumber) -> bool {
        self.others.store_of(peer).is_some_and(|known| known != store)
            && !self.host.as_ref().is_some_and(|host| host.may_be_replaced(peer))
    }

    /// Returns `true` unless the peer expects this node to have another storage ID. That is evidence of a loss, unless
    /// the peer's own storage ID is wrong too, as it is in another cluster.
    pub(super) fn is_meant(&self, peer: Id, theirs: Option<StoreNumber>, expected: Option<StoreNumber>) -> bool {
        let is_meant = !self.is_other_storage(expected);
        if !is_meant && self.others.store_of(peer).is_none_or(|known| theirs == Some(known)) {
            self.refused_by(peer);
        }
        is_meant
    }
}

impl<W> Shared<W> {
    pub(super) fn host(&self) -> Option<&dyn Introductions> {
        self.known.as_ref()?.host.as_deref()
    }

    /// Fails unless this node accepts a peer that has not introduced itself.
    pub(super) fn check_hostless(&self, peer: Id) -> Result<(), Failure> {
        if self.host().is_none_or(|host| host.accepts_without_introduction(peer)) {
            Ok(())
        } else {
            Err(Failure::Refused(Refusal::Version))
        }
    }

    /// Returns this node's incarnation, with its storage ID.
    pub(super) fn incarnation(&self) -> Incarnation {
        Incarnation::new(self.known.as_ref().map(|known| known.store), self.identity.incarnation)
    }

    /// Returns what this node says when it dials `peer`.
    pub(super) fn greeting(&self, peer: Id) -> Greeting {
        Greeting {
            expected_store: self.known.as_ref().and_then(|known| known.others.store_of(peer)),
            origin: self.origin(),
            offers_introduction: self.host().is_some(),
            ..handshake::greeting(self.identity.node, peer)
        }
    }

    /// Returns `true` if both this node and the peer with this incarnation have a storage ID.
    pub(super) fn both_have_stores(&self, incarnation: Incarnation) -> bool {
        self.known.as_ref().is_some_and(|known| known.store_in(incarnation).is_some())
    }
}

impl Tcp {
    /// Like [`with_store`](Self::with_store), for a registry that also exchanges introductions.
    pub(in crate::runtime) fn set_host<H>(&mut self, store: StoreNumber, history: History, host: Arc<H>)
    where
        H: PeerRegistry + Introductions,
    {
        self.known = Some(Known { host: Some(host.clone()), ..Known::new(store, history, host) });
    }

    /// Like [`with_store`](Self::with_store), for an ID that lasts only for this run of the node.
    pub(in crate::runtime) fn set_run(&mut self, run: StoreNumber, others: Arc<dyn PeerRegistry>) {
        self.known = Some(Known { has_volatile_peers: true, ..Known::new(run, History::default(), others) });
    }

    /// Returns `true` if the transport has a storage ID.
    pub(in crate::runtime) fn has_store(&self) -> bool {
        self.known.is_some()
    }

    /// Sets this node's storage ID and history, and the registry of its peers' storage. The node then rejects any peer
    /// whose storage was replaced or rolled back.
    #[must_use]
    pub fn with_store(mut self, store: StoreNumber, history: History, others: Arc<dyn PeerRegistry>) -> Self {
        self.known = Some(Known::new(store, history, others));
        self
    }

    /// Asks `peer` at `address` whether it has recorded a storage ID other than `store` for this node. The query
    /// changes nothing. Returns `false` if the peer does not answer within `reply_timeout`.
    ///
    /// # Errors
    ///
    /// Returns an error if `settings` are invalid, or their credentials are unusable.
    pub async fn knows_another(
        settings: &super::Settings,
        (cluster, node): (&str, Id),
        store: StoreNumber,
        (peer, address): (Id, &str),
        reply_timeout: Duration,
    ) -> Result<bool, Error> {
        let identity = Identity { cluster: cluster.to_owned(), node, incarnation: 0 };
        let protection = super::Protection::new(settings, &identity)?;
        let asked = async {
            let mut channel = protection.dial(address, peer).await?;
            let opening = Opening::Query { greeting: handshake::greeting(node, peer), store };
            handshake::open(&mut channel.stream, cluster, opening, peer, None).await
        };
        Ok(matches!(timeout(reply_timeout, asked).await, Ok(Err(Failure::RefusedByPeer(Refusal::Store)))))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeMap;
    use std::sync::Mutex;

    #[derive(Debug, Default)]
    struct Book(Mutex<BTreeMap<Id, StoreNumber>>);

    impl PeerRegistry for Book {
        fn store_of(&self, peer: Id) -> Option<StoreNumber> {
            self.0.lock().expect("nobody panics").get(&peer).copied()
        }

        fn meet(&self, peer: Id, store: StoreNumber) -> bool {
            *self.0.lock().expect("nobody panics").entry(peer).or_insert(store) == store
        }

        fn last_seen(&self, _: Id) -> Option<Moment> {
            None
        }

        fn see(&self, _: Id, _: Moment) {}

        fn refused_by(&self, _: Id) {}
    }

    #[test]
    fn a_peer_is_pinned_to_its_first_storage_id() {
        let [first, second] = [7, u32::MAX].map(|store| StoreNumber::new(store).expect("a positive number"));
        let (others, peer) = (Arc::new(Book::default()), Id::from(1));
        let known = Known::new(first, History::default(), others.clone());
        let incarnation = |store, number| Incarnation::new(Some(store), number);
        assert!(!known.knows_another(peer, second) && others.store_of(peer).is_none(), "it has only asked");
        assert!(known.accepts(peer, incarnation(second, 3)));
        assert!(!known.accepts(peer, incarnation(first, 900)) && known.knows_another(peer, first));
        assert!(known.accepts(peer, incarnation(second, 4)) && known.accepts(Id::from(2), incarnation(first, 1)));
        assert!(known.accepts(peer, Incarnation::new(None, 17)), "a peer need not name a store");
    }
}
