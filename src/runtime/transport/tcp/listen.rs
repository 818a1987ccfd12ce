//! Accepts incoming connections and identifies the remote node.

use super::channel::{Channel, Proof, Stream};
use super::connection::{self, Connection};
use super::gossip;
use super::half_open::HalfOpen;
use super::handshake::{self, Failure, Hello};
use super::peers::{Peer, Shared};
use super::{introduction, join};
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
    let half_open = Arc::new(HalfOpen::new(shared.settings.half_open));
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
        met = timeout(shared.settings.handshake, meet(shared, stream)) => {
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
    stream.set_nodelay(true)?;
    let Channel { mut stream, proof } = shared.protection.accept(stream).await?;
    match recognise(shared, &mut stream, &proof).await {
        Ok(Caller::Answered) => Err(Failure::Connected),
        Ok(Caller::Gossip(id)) => gossip::answer(shared, &mut stream, id).await.and(Err(Failure::Connected)),
        Ok(Caller::Peer(Known { peer, incarnation, turn, end })) => {
            handshake::welcome(&mut stream, &shared.identity).await?;
            shared.compare(&mut stream, &peer, incarnation).await?;
            Ok(Met { connection: Connection { stream, incarnation, turn: Some(turn), knows_control: None }, peer, end })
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
    incarnation: u64,
    turn: OwnedMutexGuard<()>,
    end: CancellationToken,
}

/// Checks that the remote side is a peer in its latest incarnation, and needs a connection.
async fn recognise<W>(shared: &Shared<W>, stream: &mut Box<dyn Stream>, proof: &Proof) -> Result<Caller, Failure> {
    let (hello, is_offered) = handshake::listen_for_offer(stream, &shared.identity).await?;
    if hello.is_join() {
        return join::answer(shared, stream, proof).await.map(|()| Caller::Answered);
    }
    let Hello { from, to, incarnation, .. } = hello;
    let id = usize::try_from(from).map(Id::from).map_err(|_| Failure::Refused(Refusal::Stranger))?;
    if !proof.allows(&shared.identity, id) {
        return Err(Failure::Refused(Refusal::Identity));
    }
    shared.check_origin(id, &hello)?;
    check_cluster(shared, stream, (id, &hello), is_offered).await?;
    let may_gossip = gossip::is_welcome(shared, &hello);
    let Some(peer) = shared.peer(id) else {
        return if may_gossip { Ok(Caller::Gossip(id)) } else { Err(Failure::Refused(Refusal::Stranger)) };
    };
    if shared.is_refused() {
        // A rejection from this node would make the peer conclude that it has lost its own storage.
        return Err(Failure::RefusedByPeer(Refusal::Store));
    }
    if shared.known.as_ref().is_some_and(|known| !known.is_meant(id, incarnation, to)) {
        return Err(Failure::Refused(Refusal::Node));
    }
    shared.check_store(id, incarnation).await?;
    if hello.is_query() {
        return if may_gossip { Ok(Caller::Gossip(id)) } else { Err(Failure::Connected) };
    }
    let end = peer.replace(incarnation).ok_or(Failure::Refused(Refusal::Incarnation))?;
    if let Some(host) = shared.host().filter(|_| !is_offered) {
        host.on_missing_introduction(id);
    }
    let turn = tokio::select! {
        biased;
        // Both nodes dialed at once, or only the peer has seen the common connection break. A keepalive will detect
        // that.
        () = peer.has_common(true), if shared.leads(id) => return Err(Failure::Connected),
        turn = peer.turn.clone().lock_owned() => turn,
    };
    Ok(Caller::Peer(Known { peer, incarnation, turn, end }))
}

/// Rejects a caller of another cluster. That may also be the cluster in which this node had lost storage.
async fn check_cluster<W>(
    shared: &Shared<W>,
    stream: &mut Box<dyn Stream>,
    (id, hello): (Id, &Hello),
    is_offered: bool,
) -> Result<(), Failure> {
    let (Some(known), Some(host)) = (&shared.known, shared.host()) else { return Ok(()) };
    let theirs = if is_offered { Some(introduction::take(host, stream, id).await?) } else { None };
    let is_other = known.is_other_storage(hello.to);
    let is_misdialed = is_other && theirs.as_deref().is_some_and(|theirs| host.may_be_misdialed(theirs));
    if is_other && !is_misdialed && host.may_have_replaced(id, theirs.as_deref()) {
        known.refused_by(id);
    }
    let is_accepted = theirs.is_none_or(|theirs| host.accepts(id, &theirs));
    if is_accepted && !is_misdialed { Ok(()) } else { Err(Failure::Refused(Refusal::Cluster)) }
}
