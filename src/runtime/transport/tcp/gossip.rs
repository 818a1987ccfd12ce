//! Membership gossip between nodes that are not connected.
//!
//! A node that was down while the membership changed rejects a new member, and dials a moved one at its old address. If
//! those are the only other running members, it cannot learn of the change from them. A removed node is rejected by
//! everyone, and cannot learn why. So a node that has no [common](super::connection) connection to a peer periodically
//! opens a short connection, on which both send their [view of the membership](super::PeerRegistry::membership).
//!
//! The connection begins as a [query](Opening::Query) for a storage ID, which earlier releases answer and close.
//! Each view is sent as its length (four bytes, big-endian) and its bytes.

use super::channel::Stream;
use super::handshake::{self, Failure};
use super::introduction;
use super::peers::{Peer, Shared};
use super::storage_ids::Known;
use super::wire::{Answer, Greeting, Opening};
use stateright::actor::Id;
use tokio::time::{sleep, timeout};

/// The maximum size of a view, in bytes.
const LIMIT: usize = 64 << 10;

/// Exchanges views with the peer whenever there has been no common connection for a keepalive interval. A node
/// that waits for its admission does so anyway, since it has no log from which to learn the members.
pub(super) async fn while_disconnected<W>(shared: &Shared<W>, peer: &Peer) {
    let Some(known) = shared.known.as_ref().filter(|known| known.others.membership().is_some()) else { return };
    if let Some(host) = shared.host().filter(|host| host.needs_gossip()) {
        let mut news = host.news();
        while !known.is_refused() {
            // One more exchange follows the admission, since the peer may wait for that news.
            let is_last = !host.needs_gossip();
            let was_connected = *peer.common.borrow() > 0;
            let _ = timeout(shared.settings.handshake_timeout, dial(shared, known, peer)).await;
            if is_last {
                break;
            }
            tokio::select! {
                biased;
                Ok(()) = news.changed() => {}
                _ = timeout(shared.settings.keep_alive, peer.has_common(!was_connected)) => {}
            }
        }
    }
    while !known.is_refused() {
        peer.has_common(false).await;
        tokio::select! {
            biased;
            () = peer.has_common(true) => {}
            () = async {
                sleep(shared.settings.keep_alive).await;
                // Failures to reach the peer are reported by the task that dials it.
                let _ = timeout(shared.settings.handshake_timeout, dial(shared, known, peer)).await;
            } => {}
        }
    }
}

async fn dial<W>(shared: &Shared<W>, known: &Known, peer: &Peer) -> Result<(), Failure> {
    let address = peer.address.borrow().clone();
    let mut stream = shared.protection.dial(&address, peer.id).await?.stream;
    let opening = Opening::Query { greeting: shared.greeting(peer.id), store: known.store };
    match handshake::open(&mut stream, &shared.identity.cluster, opening, peer.id, shared.host()).await {
        Err(Failure::Connected) => {
            send(known, &mut stream).await?;
            receive(known, &mut stream, peer.id).await
        }
        answer => answer.map(drop),
    }
}

/// Returns whether the node that has sent a query may gossip. One with another origin, or that knows this node by
/// another store, belongs to another cluster of the same name.
pub(super) fn is_welcome<W>(shared: &Shared<W>, greeting: &Greeting) -> bool {
    let Some(known) = &shared.known else { return false };
    greeting.origin == shared.origin()
        && greeting.expected_store.is_none_or(|store| store == known.store)
        && known.others.membership().is_some()
}

/// Answers a query, and exchanges views if the other node goes on to send one.
pub(super) async fn answer<W>(shared: &Shared<W>, stream: &mut Box<dyn Stream>, from: Id) -> Result<(), Failure> {
    handshake::answer(stream, Answer::Connected).await?;
    let Some(known) = &shared.known else { return Ok(()) };
    receive(known, stream, from).await?;
    send(known, stream).await
}

async fn send(known: &Known, stream: &mut Box<dyn Stream>) -> Result<(), Failure> {
    let view = known.others.membership().filter(|view| view.len() <= LIMIT).unwrap_or_default();
    introduction::send(stream, &view).await
}

async fn receive(known: &Known, stream: &mut Box<dyn Stream>, from: Id) -> Result<(), Failure> {
    known.others.merge_membership(from, &introduction::receive(stream, LIMIT).await?);
    Ok(())
}
