//! The transport of messages to the peers.
//!
//! Links are fair-loss: a message may be lost, and of a message that is sent again and again some copy arrives. TCP
//! keeps the order of one connection, and no other order is promised. An actor that assumes perfect links runs as
//! [`Linked`](crate::stack::Linked).
//!
//! [`tcp`] connects machines, [`memory`] the nodes of one program. Both count what they do and refuse in [`Counters`].

pub mod counters;
pub mod memory;
pub mod tcp;

pub use counters::{Counters, Traffic};

use stateright::actor::Id;
use std::collections::BTreeMap;
use std::error::Error;
use std::sync::Arc;
use tokio::sync::{mpsc, watch};

/// The identity of a node: its cluster, its id and its incarnation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Identity {
    /// The name of the cluster. Nodes of different clusters never talk.
    pub cluster: String,
    /// The node's own id.
    pub node: Id,
    /// The number of times that the node was started, this time included.
    pub incarnation: u64,
}

/// A message that has arrived.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Letter<W> {
    /// The sender.
    pub from: Id,
    /// The number of the sender's incarnation.
    pub incarnation: u64,
    /// The number of the message among all that the sender has sent in that incarnation, from 0.
    pub number: u64,
    /// The message.
    pub message: W,
}

/// The addresses of the peers: `host:port`, with a name or an address of IPv4 or IPv6. Removed peers are absent.
pub type Addresses = BTreeMap<Id, String>;

/// A transport for messages of type `W`.
pub trait Transport<W>: Send + 'static {
    /// An error at the start.
    type Error: Error + Send + Sync + 'static;

    /// Starts to receive and to send messages.
    ///
    /// Arriving messages go into `inbox`; while there is no room, no more are taken in, which holds up the peers and
    /// saves this node's memory. `addresses` has the present addresses of the peers, and tells when they change. The
    /// transport ends, and lets go of its resources, when the [`Outbox`] is dropped: of `inbox` and all clones of it
    /// last, when the port is free. A node that shuts down waits for that.
    ///
    /// # Errors
    ///
    /// When the transport cannot start: an address is taken, a certificate cannot be read.
    fn start(
        self,
        identity: Identity,
        addresses: watch::Receiver<Addresses>,
        inbox: mpsc::Sender<Letter<W>>,
    ) -> impl Future<Output = Result<impl Outbox<W>, Self::Error>> + Send;

    /// Returns the counters, to be read before the start and ever after. A transport that counts nothing returns zeros.
    fn counters(&self) -> Arc<Counters> {
        Arc::default()
    }
}

/// The sending side of a transport.
pub trait Outbox<W>: Send + 'static {
    /// Sends a message, which is the `number`-th of this incarnation of the node. Never waits: where the queue to a
    /// peer is full, its oldest message is dropped and counted; so is a message to a peer without address.
    fn send(&mut self, to: Id, number: u64, message: W);

    /// Sends a message that a timeout has caused, as [`send`](Outbox::send) does. It may be a retransmission, so a
    /// transport may drop it while an equal message is still in flight.
    fn send_from_timer(&mut self, to: Id, number: u64, message: W) {
        self.send(to, number, message);
    }

    /// Reports how many letters from each sender the node has handled since it started; their replies were passed to
    /// this outbox before. A node calls this after each batch of steps. A transport may use it for flow control, so a
    /// wrapper that drops or adds letters must not forward the call.
    fn handled(&mut self, letters: &BTreeMap<Id, u64>) {
        let _ = letters;
    }

    /// Sends the messages that were queued so far. A transport may wait for this call to put several messages into one
    /// packet.
    fn flush(&mut self);
}

/// Returns the bytes that a value takes in a message between nodes; `u64::MAX` if it cannot be encoded.
///
/// ```
/// assert_eq!(synod::runtime::transport::size_on_wire(&("tea", 300_u64)), 4 + 2);
/// ```
pub fn size_on_wire<T: serde::Serialize>(value: &T) -> u64 {
    postcard::serialize_with_flavor(value, postcard::ser_flavors::Size::default())
        .map_or(u64::MAX, |size: usize| size as u64)
}
