//! Rollback detection: all peers refuse a node that restarts from an old copy of its store.

use super::common::*;
use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex};
use synod::runtime::store::{History, Moment};
use synod::runtime::transport::counters::Refusal;
use synod::runtime::transport::tcp::{PeerRegistry, StoreNumber, Tcp};
use synod::stateright::actor::Id;

/// An in-memory peer registry.
#[derive(Debug, Default)]
struct Book {
    stores: Mutex<BTreeMap<Id, StoreNumber>>,
    seen: Mutex<BTreeMap<Id, Moment>>,
    refused_by: Mutex<Vec<Id>>,
}

impl Book {
    fn has_seen(&self, peer: usize, record: u64) -> bool {
        self.last_seen(Id::from(peer)).is_some_and(|moment| moment.record == record)
    }

    fn is_refused(&self) -> bool {
        !self.refused_by.lock().unwrap().is_empty()
    }
}

impl PeerRegistry for Book {
    fn store_of(&self, peer: Id) -> Option<StoreNumber> {
        self.stores.lock().unwrap().get(&peer).copied()
    }

    fn meet(&self, peer: Id, store: StoreNumber) -> bool {
        *self.stores.lock().unwrap().entry(peer).or_insert(store) == store
    }

    fn last_seen(&self, peer: Id) -> Option<Moment> {
        self.seen.lock().unwrap().get(&peer).copied()
    }

    fn see(&self, peer: Id, now: Moment) {
        self.seen.lock().unwrap().insert(peer, now);
    }

    fn refused_by(&self, peer: Id) {
        self.refused_by.lock().unwrap().push(peer);
    }
}

/// Starts a node with this incarnation and store history.
async fn start(
    port: Tcp,
    id: usize,
    all: &[SocketAddr],
    book: &Arc<Book>,
    (incarnation, history): (u64, &History),
) -> Node {
    let store = StoreNumber::new(id as u32 + 10).unwrap();
    Node::start(port.with_store(store, history.clone(), book.clone()), id, incarnation, addresses(all)).await
}

/// Stops a node, and waits until its port is free.
async fn end(node: Node) {
    let Node { outbox, mut letters, .. } = node;
    drop(outbox);
    while letters.recv().await.is_some() {}
}

/// Returns the history of a store with `records` records in its first incarnation.
fn store(records: u64) -> History {
    let history = History::default();
    history.begin(1);
    history.reach(records);
    history
}

#[tokio::test]
async fn an_old_copy_is_detected_and_all_peers_refuse_its_node() {
    for old in [0, 1, 2] {
        let ports = [port(quick()).await, port(quick()).await, port(quick()).await];
        let all = ports.each_ref().map(Tcp::address);
        let books: [Arc<Book>; 3] = Default::default();
        let histories = [5, 5, 5].map(store);
        let mut nodes = Vec::new();
        for (id, port) in ports.into_iter().enumerate() {
            nodes.push(start(port, id, &all, &books[id], (1, &histories[id])).await);
        }
        let others = [0, 1, 2].into_iter().filter(|id| *id != old);
        histories[old].reach(9);
        for other in others.clone() {
            until(|| books[other].has_seen(old, 9)).await;
        }
        end(nodes.remove(old)).await;

        // The copy is from before that, and only one of the others has seen more.
        let forgetful = others.clone().next_back().expect("there are two");
        books[forgetful].seen.lock().unwrap().clear();
        let (copy, book) = (store(5), Arc::new(Book::default()));
        let address = all[old].to_string();
        let port = Tcp::bind(&address).await.expect("the port is free again").with_settings(quick());
        let node = start(port, old, &all, &book, (2, &copy)).await;
        until(|| book.is_refused()).await;
        until(|| (0..3).all(|peer| !node.with(peer).connected)).await;
        until(|| nodes.iter().any(|other| other.refused(Refusal::Store) > 0)).await;
        assert!(others.clone().all(|other| !books[other].is_refused()), "only the copy is old");
        let [one, other] = &mut nodes[..] else { panic!("there are two") };
        one.reach(other, "still there").await;
    }
}

#[tokio::test]
async fn the_real_store_is_accepted_however_often_an_old_copy_was_started() {
    let (zero, one) = (port(quick()).await, port(quick()).await);
    let all = [zero.address(), one.address()];
    let (others, own): (Arc<Book>, Arc<Book>) = Default::default();
    let (history, store_of_zero) = (store(7), store(5));
    let mut zero = start(zero, 0, &all, &others, (1, &store_of_zero)).await;
    let node = start(one, 1, &all, &own, (1, &history)).await;
    until(|| others.has_seen(1, 7)).await;
    end(node).await;
    let again =
        || async { Tcp::bind(&all[1].to_string()).await.expect("the port is free again").with_settings(quick()) };
    let refused = Arc::new(Book::default());
    let copy = start(again().await, 1, &all, &refused, (90, &store(3))).await;
    until(|| refused.is_refused()).await;
    end(copy).await;
    history.begin(2);
    history.reach(8);
    let mut node = start(again().await, 1, &all, &own, (2, &history)).await;
    zero.reach(&mut node, "welcome").await;
}

#[tokio::test]
async fn an_intact_store_is_accepted_after_a_restart() {
    let (zero, one) = (port(quick()).await, port(quick()).await);
    let all = [zero.address(), one.address()];
    let books: [Arc<Book>; 2] = Default::default();
    let histories = [store(5), store(7)];
    let mut zero = start(zero, 0, &all, &books[0], (1, &histories[0])).await;
    let node = start(one, 1, &all, &books[1], (1, &histories[1])).await;
    until(|| books[0].has_seen(1, 7) && books[1].has_seen(0, 5)).await;
    end(node).await;
    histories[1].begin(2);
    histories[1].reach(8);
    let port = Tcp::bind(&all[1].to_string()).await.expect("the port is free again").with_settings(quick());
    let mut node = start(port, 1, &all, &books[1], (2, &histories[1])).await;
    zero.reach(&mut node, "welcome").await;
    assert!(books.iter().all(|book| !book.is_refused()));
}
