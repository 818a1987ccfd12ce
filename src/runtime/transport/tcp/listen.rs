//! Accepts incoming connections and identifies the remote node.

use super::channel::{Channel, Proof, Stream};
use super::connection::{self, Connection};
use super::gossip;
use super::half_open::HalfOpen;
use super::handshake::{self, Failure};
use super::peers::{Peer, Shared};
use super::wire::{Answer, Greeting, Incarnation, Opening};
use super::{Reception, StoreNumber, introduction, join};
use crate::runtime::env::net::{TcpListener, TcpStream};
use crate::runtime::env::{self, Tunable};
use crate::runtime::transport::counters::{Refusal, worth_telling};
use serde::de::DeserializeOwned;
use stateright::actor::Id;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::OwnedMutexGuard;
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;

/// The delay after a failed `accept`, which usually means that file descriptors have run out.
const BREATH: Tunable<Duration> = Tunable::new(
    "tcp pause after a failed accept",
    Duration::from_millis(100),
    Duration::from_millis(25)..=Duration::from_millis(200),
);

/// Accepts connections until the transport stops. The port is released before the inbox is dropped, which is how the
/// node learns that it is free.
pub(super) async fn accept<W: DeserializeOwned + Send + 'static>(shared: Arc<Shared<W>>, mut listener: TcpListener) {
    let half_open = Arc::new(HalfOpen::new(shared.settings.max_handshakes));
    loop {
        match listener.accept().await {
            Ok((stream, address)) => {
                env::spawn(receive(shared.clone(), stream, address, half_open.clone()));
            }
            Err(error) => {
                let times = shared.counters.failed_accept();
                if worth_telling(times) {
                    tracing::error!(node = shared.identity.number(), times, "cannot accept a connection: {error}");
                }
                sleep(BREATH.get()).await;
            }
        }
    }
}

/// Serves one connection until it closes.
async fn receive<W: DeserializeOwned + Send>(
    shared: Arc<Shared<W>>,
    stream: TcpStream,
    address: SocketAddr,
    half_open: Arc<HalfOpen>,
) {
    let greeted = greet(&shared, stream, address, half_open);
    if let Some(Some(Met { connection, peer, end })) = shared.end.run_until_cancelled(greeted).await {
        // Cancelled with the transport, too.
        end.run_until_cancelled(connection::serve(&shared, &peer, connection, address)).await;
    }
}

/// Performs the handshake within its timeout. Returns `None` if it fails or the remote side is rejected.
async fn greet<W>(shared: &Shared<W>, stream: TcpStream, address: SocketAddr, half_open: Arc<HalfOpen>) -> Option<Met> {
    let (pass, crowded) = half_open.enter();
    let met = tokio::select! {
        biased;
        met = timeout(shared.settings.handshake_timeout, meet(shared, stream)) => {
            met.unwrap_or(Err(Failure::Refused(Refusal::Slow)))
        }
        () = crowded.cancelled() => Err(Failure::Refused(Refusal::Crowded)),
    };
    drop(pass);
    match met {
        Ok(met) => return Some(met),
        Err(Failure::Refused(why)) => shared.refuse(address, why),
        Err(Failure::Mistaken { .. }) => shared.refuse(address, Refusal::Node),
        Err(failure) => {
            tracing::debug!(node = shared.identity.number(), %address, "incoming handshake failed: {failure}");
        }
    }
    None
}

/// A connection that was accepted.
struct Met {
    connection: Connection,
    peer: Arc<Peer>,
    /// Cancelled when a newer connection takes its place, or the peer is removed.
    end: CancellationToken,
}

/// Identifies the remote node, and replies.
async fn meet<W>(shared: &Shared<W>, stream: TcpStream) -> Result<Met, Failure> {
    let Channel { mut stream, proof } = shared.protection.accept(stream).await?;
    match recognise(shared, &mut stream, &proof).await {
        Ok(Caller::Answered) => Err(Failure::Connected),
        Ok(Caller::Gossip(id)) => gossip::answer(shared, &mut stream, id).await.and(Err(Failure::Connected)),
        Ok(Caller::Peer(Known { peer, incarnation, turn, end })) => {
            let welcome = Answer::Welcome {
                cluster: shared.identity.cluster.clone(),
                node: shared.identity.number(),
                incarnation: shared.incarnation(),
                knows_control: true,
            };
            handshake::answer(&mut stream, welcome).await?;
            shared.compare(&mut stream, &peer, incarnation).await?;
            let connection = Connection { stream, incarnation, turn: Some(turn) };
            Ok(Met { connection, peer, end })
        }
        Err(failure) => {
            // The rejected side may have disconnected already.
            let _ = handshake::refuse(&mut stream, &failure).await;
            Err(failure)
        }
    }
}

/// A node that has dialed, and is not rejected.
enum Caller {
    /// It has sent a query, and may go on to [gossip]. It need not be a peer.
    Gossip(Id),
    Peer(Known),
    /// It has made a request to [join], and has its response.
    Answered,
}

/// A peer whose connection holds the lock for receiving its messages.
struct Known {
    peer: Arc<Peer>,
    incarnation: Incarnation,
    turn: OwnedMutexGuard<()>,
    end: CancellationToken,
}

/// Reads what the remote side wants, and checks that it may have that.
async fn recognise<W>(shared: &Shared<W>, stream: &mut Box<dyn Stream>, proof: &Proof) -> Result<Caller, Failure> {
    match handshake::hear_opening(stream, &shared.identity).await? {
        Opening::Peer { greeting, incarnation } => {
            let id = authenticate(shared, proof, &greeting)?;
            shared.check_origin(id, greeting.origin)?;
            check_cluster(shared, stream, id, &greeting).await?;
            if !greeting.offers_introduction {
                shared.check_hostless(id)?;
            }
            accept_peer(shared, id, &greeting, incarnation).await.map(Caller::Peer)
        }
        // A node asks before it opens its storage, so it need not know its origin.
        Opening::Query { greeting, store } => {
            let id = authenticate(shared, proof, &greeting)?;
            check_cluster(shared, stream, id, &greeting).await?;
            accept_query(shared, id, &greeting, store).map(|()| Caller::Gossip(id))
        }
        Opening::Join => join::answer(shared, stream, proof).await.map(|()| Caller::Answered),
    }
}

/// Returns the caller's ID, if its certificate allows that.
fn authenticate<W>(shared: &Shared<W>, proof: &Proof, greeting: &Greeting) -> Result<Id, Failure> {
    let id = usize::try_from(greeting.from).map(Id::from).map_err(|_| Failure::Refused(Refusal::Stranger))?;
    if proof.allows(&shared.identity, id) { Ok(id) } else { Err(Failure::Refused(Refusal::Identity)) }
}

/// Checks that the caller is a peer in its latest incarnation, and needs a connection.
async fn accept_peer<W>(
    shared: &Shared<W>,
    id: Id,
    greeting: &Greeting,
    incarnation: Incarnation,
) -> Result<Known, Failure> {
    let peer = shared.peer(id).ok_or(Failure::Refused(Refusal::Stranger))?;
    check_own_storage(shared, id, incarnation.store(), greeting)?;
    shared.check_store(id, incarnation).await?;
    let end = peer.replace(incarnation).ok_or(Failure::Refused(Refusal::Incarnation))?;
    let turn = tokio::select! {
        biased;
        // Both nodes dialed at once, or only the peer has seen the common connection break. A keepalive will detect
        // that.
        () = peer.has_common(true), if shared.leads(id) => return Err(Failure::Connected),
        turn = peer.turn.clone().lock_owned() => turn,
    };
    Ok(Known { peer, incarnation, turn, end })
}

/// Returns `Ok` if the caller may go on to gossip. The failure is the answer to its query.
fn accept_query<W>(shared: &Shared<W>, id: Id, greeting: &Greeting, store: StoreNumber) -> Result<(), Failure> {
    let may_gossip = gossip::is_welcome(shared, greeting);
    if shared.peer(id).is_none() {
        return if may_gossip { Ok(()) } else { Err(Failure::Refused(Refusal::Stranger)) };
    }
    check_own_storage(shared, id, Some(store), greeting)?;
    if shared.known.as_ref().is_some_and(|known| known.knows_another(id, store)) {
        return Err(Failure::Refused(Refusal::Store));
    }
    if may_gossip { Ok(()) } else { Err(Failure::Connected) }
}

/// Fails if this node's storage is not the one that the caller or another peer has recorded. This must precede the
/// check of the caller's storage, `theirs`: a rejection from such a node would make the caller conclude that it has
/// lost its own.
fn check_own_storage<W>(
    shared: &Shared<W>,
    id: Id,
    theirs: Option<StoreNumber>,
    greeting: &Greeting,
) -> Result<(), Failure> {
    if shared.is_refused() {
        Err(Failure::RefusedByPeer(Refusal::Store))
    } else if shared.known.as_ref().is_some_and(|known| !known.is_meant(id, theirs, greeting.expected_store)) {
        Err(Failure::Refused(Refusal::Node))
    } else {
        Ok(())
    }
}

/// Rejects a caller of another cluster. That may also be the cluster in which this node had lost storage.
async fn check_cluster<W>(
    shared: &Shared<W>,
    stream: &mut Box<dyn Stream>,
    id: Id,
    greeting: &Greeting,
) -> Result<(), Failure> {
    let (Some(known), Some(host)) = (&shared.known, shared.host()) else { return Ok(()) };
    let theirs = if greeting.offers_introduction { Some(introduction::take(host, stream, id).await?) } else { None };
    let is_other = known.is_other_storage(greeting.expected_store);
    let is_misdialed = is_other && theirs.as_deref().is_some_and(|theirs| host.may_be_misdialed(theirs));
    if is_other && !is_misdialed && host.may_have_replaced(id, theirs.as_deref()) {
        known.refused_by(id);
    }
    let reception = theirs.map_or(Reception::Accepted, |theirs| host.receive(id, &theirs));
    if is_misdialed { Err(Failure::Refused(Refusal::Cluster)) } else { reception.into_result() }
}
