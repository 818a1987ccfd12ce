//! Outgoing connections: one to each peer, reopened whenever it breaks. A peer with a lower ID is dialed only while
//! there is no [common](super::connection) connection, which that peer opens.

use super::backoff::Backoff;
use super::connection::{self, Connection};
use super::gossip;
use super::handshake::{self, Failure, Welcome, number};
use super::peers::{Peer, Shared};
use super::protection::no_address;
use super::wire::Opening;
use crate::runtime::env::net::lookup_host;
use crate::runtime::transport::Addresses;
use crate::runtime::transport::counters::{Refusal, worth_telling};
use serde::de::DeserializeOwned;
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use tokio::sync::watch;
use tokio::time::{Instant, sleep, timeout};

/// Updates the peers to match `addresses`, starts dialing the new ones, and returns all of them.
pub(super) fn follow<W: DeserializeOwned + Send + 'static>(
    shared: &Arc<Shared<W>>,
    addresses: &mut watch::Receiver<Addresses>,
) -> BTreeMap<Id, Arc<Peer>> {
    shared.reconcile(addresses, |peer| {
        let (dialing, peer) = (shared.clone(), peer.clone());
        shared.runtime.spawn(async move {
            let work = async {
                tokio::join!(keep_connected(&dialing, &peer), gossip::while_disconnected(&dialing, &peer));
            };
            peer.end.run_until_cancelled(work).await;
            peer.queue.clear();
        });
    })
}

/// Maintains a connection to the peer, until any peer rejects this node's storage.
async fn keep_connected<W: DeserializeOwned + Send>(shared: &Shared<W>, peer: &Peer) {
    let (settings, leads) = (&shared.settings, shared.leads(peer.id));
    let seed = [shared.identity.node, peer.id].map(number);
    let seed = seed[0] << 32 ^ seed[1] << 16 ^ shared.incarnation().to_bits();
    let mut backoff = Backoff::new(settings.backoff, settings.backoff_limit, seed);
    let (mut address, mut latest) = (peer.address.subscribe(), peer.latest.subscribe());
    let mut failures = 0;
    // The smaller id dials first.
    let mut pauses = !leads;
    let mut news = shared.host().map(|host| host.news());
    let mut is_premature = false;
    while !shared.is_refused() {
        if !leads && *peer.common.borrow() > 0 {
            peer.has_common(false).await;
            backoff.reset();
        }
        if pauses {
            tokio::select! {
                biased;
                () = sleep(backoff.pause()) => {}
                // The peer has restarted, so it is reachable.
                _ = latest.changed(), if leads => backoff.reset(),
                _ = address.changed() => backoff.reset(),
                Some(()) = async { news.as_mut()?.changed().await.ok() }, if is_premature => backoff.reset(),
            }
        }
        is_premature = false;
        let target = address.borrow_and_update().clone();
        pauses = tokio::select! {
            biased;
            () = peer.has_common(true), if !leads => true,
            _ = address.changed() => false,
            connected = connect(shared, peer, &target) => match connected {
                Ok(connection) => {
                    failures = 0;
                    let since = Instant::now();
                    let stays = tokio::select! {
                        biased;
                        _ = address.changed() => {
                            let (node, peer) = (shared.identity.number(), number(peer.id));
                            tracing::info!(node, peer, "peer address changed");
                            false
                        }
                        () = connection::serve(shared, peer, connection, &target) => true,
                    };
                    // A peer that accepts connections and then drops them gets the same backoff as one that is down.
                    if since.elapsed() > settings.backoff_limit {
                        backoff.reset();
                    }
                    stays
                }
                Err(Failure::Premature) => {
                    is_premature = true;
                    true
                }
                Err(failure) => {
                    failures += 1;
                    failed(shared, peer, &target, failures, &failure);
                    true
                }
            },
        };
        if !pauses {
            backoff.reset();
        }
    }
}

fn failed<W>(shared: &Shared<W>, peer: &Peer, target: &str, failures: u64, failure: &Failure) {
    peer.line.failed_dials.fetch_add(1, Relaxed);
    match (failure, &shared.known) {
        (Failure::Refused(why), _) => shared.refuse(format_args!("node {} at {target}", number(peer.id)), *why),
        (Failure::RefusedByPeer(Refusal::Store), Some(known)) => known.refused_by(peer.id),
        _ => {}
    }
    if !worth_telling(failures) {
        return;
    }
    let (node, peer) = (shared.identity.number(), number(peer.id));
    match failure {
        Failure::Mistaken { node: there } => {
            tracing::warn!(
                node,
                "{target} is node {there}, not {peer}: compare the IDs and addresses in the configurations"
            );
        }
        _ => tracing::warn!(node, peer, target, failures, "cannot connect: {failure}"),
    }
}

/// Connects to the first resolved address at which the peer responds.
async fn connect<W>(shared: &Shared<W>, peer: &Peer, target: &str) -> Result<Connection, Failure> {
    let late = |_| Failure::from(io::Error::new(io::ErrorKind::TimedOut, "connection attempt timed out"));
    let handshake_timeout = shared.settings.handshake_timeout;
    let addresses = timeout(handshake_timeout, lookup_host(target)).await.map_err(late)??;
    let mut last = no_address();
    for address in addresses {
        match timeout(handshake_timeout, greet(shared, peer, address)).await.map_err(late).and_then(|answered| answered)
        {
            Ok(connection) => return Ok(connection),
            // The peer has responded, and the failure at another of its addresses must not hide that.
            Err(Failure::Premature) => return Err(Failure::Premature),
            Err(failure) => last = failure,
        }
    }
    Err(last)
}

async fn greet<W>(shared: &Shared<W>, peer: &Peer, address: SocketAddr) -> Result<Connection, Failure> {
    let mut channel = shared.protection.connect(address, peer.id).await?;
    let opening = Opening::Peer { greeting: shared.greeting(peer.id), incarnation: shared.incarnation() };
    let Welcome { incarnation, is_introduced } =
        handshake::open(&mut channel.stream, &shared.identity.cluster, opening, peer.id, shared.host()).await?;
    if !is_introduced {
        shared.check_hostless(peer.id)?;
    }
    shared.check_store(peer.id, incarnation).await?;
    // This comes first, because an old copy may have a low incarnation, and must learn why it is rejected.
    shared.compare(&mut channel.stream, peer, incarnation).await?;
    if !peer.is_current(incarnation) {
        return Err(Failure::Refused(Refusal::Incarnation));
    }
    Ok(Connection { stream: channel.stream, incarnation, turn: None })
}
