//! An established connection, from the end of its handshake until it closes: which messages it carries, and in which
//! direction.
//!
//! Of two nodes, the one with the lower ID maintains the *common* connection, which carries the messages of both. A
//! response then piggybacks the TCP acknowledgment of its request, which would need a separate packet on a one-way
//! connection.
//!
//! While there is no common connection, because the lower node has not dialed yet or cannot reach its peer, the higher
//! node dials too. That connection carries only the higher node's messages, and the higher node closes it at a message
//! boundary as soon as the common one exists. The lower node drains it before reading from the common one. If both
//! nodes dial at once, no message is therefore lost or reordered.
//!
//! Keepalives flow in both directions on every connection.

use super::channel::{Stream, Writer};
use super::ended::Ended;
use super::handshake::number;
use super::peers::{Counted, Holds, Peer, Shared};
use super::queue::Carries;
use super::wire::Incarnation;
use super::{receive, send};
use crate::runtime::env;
use crate::runtime::transport::counters::Refusal;
use serde::de::DeserializeOwned;
use stateright::actor::Id;
use std::fmt::Display;
use std::sync::atomic::Ordering::Relaxed;
use tokio::sync::OwnedMutexGuard;
use tokio::time::timeout;

/// A connection whose other side is a peer.
pub(super) struct Connection {
    pub(super) stream: Box<dyn Stream>,
    /// The peer's incarnation.
    pub(super) incarnation: Incarnation,
    /// The lock for receiving the peer's messages. An accepted connection holds it from the start. A dialed one must
    /// wait for it, if it receives messages at all.
    pub(super) turn: Option<OwnedMutexGuard<()>>,
}

impl<W> Shared<W> {
    /// Returns `true` if this node opens the common connection to `peer`.
    pub(super) fn leads(&self, peer: Id) -> bool {
        self.identity.node < peer
    }
}

/// Carries messages and keepalives until the connection closes. `place` is the remote address.
pub(super) async fn serve<W>(shared: &Shared<W>, peer: &Peer, connection: Connection, place: impl Display)
where
    W: DeserializeOwned + Send,
{
    let Connection { stream, incarnation, turn } = connection;
    let (node, id, dialled) = (shared.identity.number(), number(peer.id), turn.is_none());
    tracing::info!(node, peer = id, incarnation = incarnation.to_bits(), %place, dialled, "connected");
    let is_common = dialled == shared.leads(peer.id);
    let _common = is_common.then(|| Counted::new(&peer.common));
    let (reader, mut writer) = stream.halves();
    let outward = async {
        if is_common || dialled {
            let names_store = shared.both_have_stores(incarnation);
            if dialled && let Err(ended) = send::announce(&mut writer, shared.settings.write_timeout).await {
                return ended;
            }
            write_messages(shared, peer, writer, (is_common, names_store)).await
        } else {
            send::signs(&shared.settings, writer.waiting()).await
        }
    };
    let inward = async {
        if is_common || !dialled {
            let _turn = match turn {
                Some(turn) => turn,
                // Until its turn, nothing shows that this connection is alive. If it has died before the peer noticed
                // it, the one-way connection never ends.
                None => match timeout(shared.settings.write_timeout, peer.turn.clone().lock_owned()).await {
                    Ok(turn) => turn,
                    Err(_) => return Ended::Refused(Refusal::Silent),
                },
            };
            let _heard = Holds::new(&peer.line.heard);
            receive::messages(shared, peer, incarnation, reader, !dialled).await
        } else {
            receive::signs(&shared.settings, reader).await
        }
    };
    let ended = tokio::select! {
        biased;
        () = peer.outlives(incarnation) => Ended::Outlived,
        () = shared.refused() => Ended::Outcast,
        ended = env::race(inward, outward) => ended,
    };
    if let Ended::Refused(why) = ended {
        shared.refuse(format_args!("node {id} at {place}"), why);
    }
    tracing::info!(node, peer = id, %place, dialled, "connection lost: {ended}");
}

/// Sends the peer's queued messages, once no other connection does. A one-way connection yields to the common one.
async fn write_messages<W>(
    shared: &Shared<W>,
    peer: &Peer,
    writer: Writer,
    (is_common, names_store): (bool, bool),
) -> Ended {
    let gives_way = async {
        match is_common {
            true => std::future::pending().await,
            false => peer.has_common(true).await,
        }
    };
    let mut given_way = tokio::select! {
        biased;
        // The common connection came first and holds the write lock while it lasts. The peer is waiting for this one to
        // end.
        () = peer.has_common(true), if !is_common => {
            return match send::end(writer, shared.settings.write_timeout).await {
                Ok(()) => std::future::pending().await,
                Err(ended) => ended,
            };
        }
        given_way = peer.pen.lock() => given_way,
    };
    if !std::mem::take(&mut *given_way) {
        peer.line.connections.fetch_add(1, Relaxed);
    }
    let connected = Holds::new(&peer.line.connected);
    let known = shared.known.as_ref().filter(|_| names_store);
    let carries = if is_common { Carries::Everything } else { Carries::Fragments };
    if let Some(ended) = send::messages(&shared.settings, (peer, known), writer, carries, gives_way).await {
        return ended;
    }
    *given_way = true;
    drop((connected, given_way));
    // The peer closes it when it has read everything.
    std::future::pending().await
}
