//! Message transport between nodes.
//!
//! Links are fair-loss: any message may be lost, but a message that is retransmitted indefinitely eventually arrives.
//! Order is preserved only within one TCP connection. Wrap an actor that assumes perfect links in
//! [`Linked`](crate::stack::Linked).
//!
//! [`tcp`] connects machines, and [`memory`] connects the nodes of one program. Both count traffic, drops and
//! rejections in [`Counters`].

pub(super) mod address;
pub mod counters;
// Public for the key-value server alone.
#[doc(hidden)]
pub mod loopback;
pub mod memory;
pub mod tcp;

pub use counters::{Counters, Traffic};

use crate::link_model::Links;
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::error::Error;
use std::sync::Arc;
use tokio::sync::{mpsc, watch};

/// The identity of a node: its cluster, ID and incarnation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Identity {
    /// The cluster name. Nodes of different clusters refuse each other's connections.
    pub cluster: String,
    /// The node's ID.
    pub node: Id,
    /// The number of times that the node has started, including this one.
    pub incarnation: u64,
}

/// A received message with its envelope.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(alias = "envelope")]
pub struct Inbound<W> {
    /// The sender.
    pub from: Id,
    /// The sender's incarnation number.
    pub incarnation: u64,
    /// The message's sequence number within the sender's incarnation, from 0.
    pub number: u64,
    /// The message.
    pub message: W,
}

/// The peers' addresses, as `host:port` with a host name or an IPv4 or IPv6 address. Removed peers are omitted.
pub type Addresses = BTreeMap<Id, String>;

/// A transport for messages of type `W`.
pub trait Transport<W>: Send + 'static {
    /// The error that [`start`](Transport::start) returns.
    type Error: Error + Send + Sync + 'static;

    /// Starts sending and receiving messages. A node calls this on the tokio runtime of its own thread.
    ///
    /// Received messages go to `inbox`. While it is full, the transport stops reading, which applies backpressure to
    /// the peers and bounds this node's memory. `addresses` provides the peers' current addresses.
    ///
    /// The transport stops and releases its resources when the [`Outbox`] is dropped. It must drop `inbox` and all its
    /// clones last, after releasing the port, because a node that shuts down waits for that.
    ///
    /// # Errors
    ///
    /// Returns an error if the transport cannot start, for example because the address is in use or a certificate is
    /// unreadable.
    fn start(
        self,
        identity: Identity,
        addresses: watch::Receiver<Addresses>,
        inbox: mpsc::Sender<Inbound<W>>,
    ) -> impl Future<Output = Result<impl Outbox<W>, Self::Error>> + Send;

    /// Returns the counters, which stay valid before and after the start. By default they are all zero.
    fn counters(&self) -> Arc<Counters> {
        Arc::default()
    }

    /// Makes the links as reliable as the transport can, and returns their properties. A node calls this before the
    /// start if its algorithm [needs](crate::link_model) more than fair-loss links, and refuses weaker ones.
    fn strengthen_links(&mut self) -> Links {
        Links::FAIR_LOSS
    }

    /// Returns `true` if the transport knows, before it starts, that a running node has met an earlier run of `node`.
    /// A [crash-stop](crate::crash_stop) algorithm then does not start.
    fn knows_earlier_run(&self, cluster: &str, node: Id) -> bool {
        let _ = (cluster, node);
        false
    }

    /// Returns the TCP transport, if this is one, for the node's [host](super::host).
    #[doc(hidden)]
    fn as_tcp(&mut self) -> Option<&mut tcp::Tcp> {
        None
    }
}

/// The sending side of a transport.
pub trait Outbox<W>: Send + 'static {
    /// Sends a message whose sequence number within this incarnation is `number`.
    ///
    /// This method never blocks. If the peer's queue is full, its oldest message is dropped and counted. A message to a
    /// peer without an address is dropped and counted too.
    fn send(&mut self, to: Id, number: u64, message: W);

    /// Sends a message that a timeout caused, like [`send`](Outbox::send). It may be a retransmission, so a transport
    /// may drop it while an equal message is still in flight.
    fn send_from_timer(&mut self, to: Id, number: u64, message: W) {
        self.send(to, number, message);
    }

    /// Reports how many messages from each sender the node has handled since it started. The replies to them have
    /// already been passed to this outbox.
    ///
    /// A node calls this after each batch of steps. A transport may use it for flow control, so a wrapper that drops or
    /// adds messages must not forward the call.
    fn handled(&mut self, letters: &BTreeMap<Id, u64>) {
        let _ = letters;
    }

    /// Sends all queued messages. A transport may buffer messages until this call, to combine them into one packet.
    fn flush(&mut self);
}

/// Returns the encoded size of `value` in bytes, or `u64::MAX` if it cannot be encoded.
///
/// ```
/// assert_eq!(synod::runtime::transport::size_on_wire(&("tea", 300_u64)), 4 + 2);
/// ```
pub fn size_on_wire<T: serde::Serialize>(value: &T) -> u64 {
    postcard::serialized_size(value).map_or(u64::MAX, |size| size as u64)
}
