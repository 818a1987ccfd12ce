//! The sending side: each message is encoded immediately into its recipient's queue.

use super::frame::{self, HEADER};
use super::in_flight::Repeats;
use super::peers::{Peer, Shared};
use super::{dial, handshake};
use crate::runtime::codec::Encoding;
use crate::runtime::env::invariant;
use crate::runtime::transport::counters::worth_telling;
use crate::runtime::transport::{Addresses, Outbox};
use serde::{Serialize, de::DeserializeOwned};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use tokio::sync::watch;

/// The outbox of the TCP transport, which stops when this is dropped.
pub(super) struct TcpOutbox<W> {
    shared: Arc<Shared<W>>,
    addresses: watch::Receiver<Addresses>,
    peers: BTreeMap<Id, Recipient>,
    frame: Vec<u8>,
}

struct Recipient {
    peer: Arc<Peer>,
    /// Whether something was sent to it since the last flush.
    waits: bool,
    /// The number of its messages that the node has handled.
    handled: u64,
}

impl<W: DeserializeOwned + Send + 'static> TcpOutbox<W> {
    pub(super) fn new(shared: Arc<Shared<W>>, addresses: watch::Receiver<Addresses>) -> Self {
        let mut outbox = TcpOutbox { shared, addresses, peers: BTreeMap::new(), frame: Vec::new() };
        outbox.follow();
        outbox
    }

    /// Updates the recipients to match the current addresses.
    fn follow(&mut self) {
        self.flush_all();
        let peers = dial::follow(&self.shared, &mut self.addresses);
        self.peers = peers.into_iter().map(|(id, peer)| (id, Recipient { peer, waits: false, handled: 0 })).collect();
    }

    fn flush_all(&mut self) {
        for recipient in self.peers.values_mut().filter(|recipient| recipient.waits) {
            recipient.waits = false;
            recipient.peer.queue.flush();
        }
    }
}

impl<W: Serialize + DeserializeOwned + Send + 'static> TcpOutbox<W> {
    fn queue(&mut self, to: Id, number: u64, message: W, repeats: Repeats) {
        // A caller may send to a peer immediately after giving it an address.
        if self.addresses.has_changed().unwrap_or(false) {
            self.follow();
        }
        let node = self.shared.identity.number();
        let Some(recipient) = self.peers.get_mut(&to) else {
            let times = self.shared.counters.no_address();
            if worth_telling(times) {
                tracing::warn!(node, peer = handshake::number(to), times, "message dropped: no address is known");
            }
            return;
        };
        let (Peer { line, queue, .. }, settings) = (&*recipient.peer, &self.shared.settings);
        let (limit, frame) = (settings.message_limit(), &mut self.frame);
        let encoded = match &self.shared.codec {
            Some(codec) => {
                // A client has no host, and no directory that could be in postcard.
                let encoding = self.shared.host().map_or(Encoding::Cbor, |host| host.encoding());
                (codec.encode)(encoding, number, &message, limit, frame)
            }
            None => frame::encode_keyed(number, &message, limit, frame),
        };
        let (key, repeats) = match encoded {
            Ok((key, is_numbered)) => (key, if is_numbered { Repeats::Yes } else { repeats }),
            Err(error) => {
                let times = line.dropped_unsendable.fetch_add(1, Relaxed) + 1;
                if worth_telling(times) {
                    tracing::error!(node, peer = handshake::number(to), times, "message dropped: {error}");
                }
                return;
            }
        };
        recipient.waits = true;
        let dropped = if self.frame.len() - HEADER > settings.frame_limit {
            queue.push_large(std::mem::take(&mut self.frame), key, repeats)
        } else {
            queue.push(&self.frame, key, repeats)
        };
        if dropped > 0 {
            let times = line.dropped_oldest.load(Relaxed);
            if worth_telling(times) {
                tracing::warn!(
                    node,
                    peer = handshake::number(to),
                    times,
                    "oldest message dropped: the peer is slow or unreachable"
                );
            }
        }
    }
}

impl<W: Serialize + DeserializeOwned + Send + 'static> Outbox<W> for TcpOutbox<W> {
    fn send(&mut self, to: Id, number: u64, message: W) {
        self.queue(to, number, message, Repeats::No);
    }

    fn send_from_timer(&mut self, to: Id, number: u64, message: W) {
        self.queue(to, number, message, Repeats::Perhaps);
    }

    fn handled(&mut self, letters: &BTreeMap<Id, u64>) {
        self.shared.is_reported.store(true, Relaxed);
        if self.addresses.has_changed().unwrap_or(false) {
            self.follow();
        }
        for (from, &handled) in letters {
            if let Some(recipient) = self.peers.get_mut(from).filter(|recipient| recipient.handled < handled) {
                let received = &recipient.peer.line.received;
                invariant!(handled <= received.messages(), "{handled} of {} messages are handled", received.messages());
                recipient.handled = handled;
                recipient.peer.intake.advance(handled, &recipient.peer.queue);
            }
        }
    }

    fn flush(&mut self) {
        self.flush_all();
    }
}

impl<W> Drop for TcpOutbox<W> {
    fn drop(&mut self) {
        self.shared.end.cancel();
    }
}
