//! Messages over TCP, in the clear or under mutual TLS.
//!
//! Each node listens on one port. Two nodes have one connection, which the one with the smaller id makes, and after a handshake
//! the messages of both go on it, each in a [`frame`], and signs of life. A connection that breaks, or on which nothing is heard,
//! is made again after a pause that doubles each time. While there is none, the node with the larger id dials too, so that it is
//! heard where only it can reach the other. What cannot leave waits, up to the bounds of [`Settings`]; then the oldest is
//! dropped.
//!
//! **Large messages.** A message above [`Settings::frame_limit`] is sent in fragments, up to
//! [`Settings::message_limit`] (1 GiB by default). Such messages do not count towards `queue_bytes`: four times as many
//! bytes of them may wait for a peer, and two of any size.
//!
//! **Retransmissions.** A live connection loses nothing, so a retransmission is dropped while the original is queued,
//! on the connection, or not yet handled by the peer. That holds for the numbered messages of [perfect
//! links](crate::link::perfect) and [calls](crate::link::call), and for any message that a timer [sends
//! again](Outbox::send_from_timer) unchanged while the original ends a backlog of 8 KiB or more. So algorithms need no
//! backoff of their own on a slow link or with a slow peer, and retransmit at their usual pace after a loss.
//!
//! **Earlier releases** neither reassemble fragments nor confirm what they have handled. A message to such a peer that
//! exceeds `frame_limit` is dropped, and a retransmission is dropped only while the original is queued.
//!
//! A connection is refused, and counted in [`Counters`], when the other side is of another cluster or protocol, looks
//! for another node, is not among the peers, was started before the latest incarnation seen, is silent, or sends
//! anything that cannot be understood. No connection costs more memory than the longest message, and no number of
//! connections more than [`Settings::half_open`] handshakes and two connections for each peer.
//!
//! A node that is given the number of its [store](Tcp::with_store) is known by it, and refused once it has another
//! store, or an old copy.
//!
//! Without TLS, anyone who can reach the port and knows the names can speak as any node, and read its messages: keep
//! the port within a network that you trust.
//!
//! ```
//! use synod::runtime::transport::{Identity, Letter, Outbox, Transport, tcp::Tcp};
//! use synod::stateright::actor::Id;
//! use tokio::sync::{mpsc, watch};
//!
//! # tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(async {
//! // Two nodes in one program, each on a port that is free.
//! let transports = [Tcp::bind("127.0.0.1:0").await?, Tcp::bind("127.0.0.1:0").await?];
//! let addresses = (0..).map(Id::from).zip(transports.iter().map(|tcp| tcp.address().to_string())).collect();
//! let addresses = watch::Sender::new(addresses);
//! let mut nodes = Vec::new();
//! for (node, transport) in (0..).map(Id::from).zip(transports) {
//!     let identity = Identity { cluster: "dairy".into(), node, incarnation: 1 };
//!     let (inbox, letters) = mpsc::channel::<Letter<String>>(100);
//!     nodes.push((transport.start(identity, addresses.subscribe(), inbox).await?, letters));
//! }
//! let (mut outbox, _) = nodes.remove(0);
//! let (_outbox, mut letters) = nodes.remove(0); // a node ends when its outbox is dropped
//! outbox.send(Id::from(1), 0, "milk".to_owned());
//! outbox.flush();
//! assert_eq!(letters.recv().await.map(|letter| letter.message), Some("milk".to_owned()));
//! # Ok::<(), synod::runtime::transport::tcp::Error>(())
//! # })?;
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod acquaintances;
mod backoff;
mod channel;
mod connection;
mod control;
mod dial;
mod error;
pub mod frame;
mod half_open;
// Public for `proofs/fuzz` alone.
#[doc(hidden)]
pub mod handshake;
mod in_flight;
mod intake;
mod listen;
mod outbox;
mod past;
mod peers;
mod queue;
mod receive;
mod send;
mod settings;
#[cfg(feature = "nodes-tls")]
pub mod tls;

pub use acquaintances::{Acquaintances, StoreNumber};
pub use error::Error;
pub use handshake::VERSION;
pub use settings::{Settings, TlsFiles};

use super::{Addresses, Counters, Identity, Letter, Outbox, Transport};
use acquaintances::Known;
use channel::Protection;
use outbox::TcpOutbox;
use peers::Shared;
use serde::{Serialize, de::DeserializeOwned};
use std::net::SocketAddr;
use std::panic::{RefUnwindSafe, UnwindSafe};
use std::sync::Arc;
use tokio::net::TcpListener;
use tokio::sync::{mpsc, watch};
use tokio_util::sync::CancellationToken;

/// An open port, and the settings for connections to the peers.
#[derive(Debug)]
pub struct Tcp {
    listener: TcpListener,
    address: SocketAddr,
    settings: Settings,
    counters: Arc<Counters>,
    known: Option<Known>,
    #[cfg(feature = "nodes-tls")]
    tls: Option<tls::Tls>,
}

// No method changes a `Tcp` through a reference, so a panic cannot leave one half changed.
impl UnwindSafe for Tcp {}
impl RefUnwindSafe for Tcp {}

impl Tcp {
    /// Opens a port at `address`, which is `host:port`: a name, or an address of IPv4 or IPv6 (`[::1]:7000`). Port 0 is any that
    /// is free. Connections wait there until the transport is started.
    ///
    /// # Errors
    ///
    /// [`Error::Bind`] when the port is taken, or the name is unknown.
    pub async fn bind(address: &str) -> Result<Self, Error> {
        let failed = |source| Error::Bind { address: address.to_owned(), source };
        let listener = TcpListener::bind(address).await.map_err(failed)?;
        let bound = listener.local_addr().map_err(failed)?;
        Ok(Tcp {
            listener,
            address: bound,
            settings: Settings::default(),
            counters: Arc::default(),
            known: None,
            #[cfg(feature = "nodes-tls")]
            tls: None,
        })
    }

    /// Returns the address that is open, with its port.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Sets limits and times.
    #[must_use]
    pub fn with_settings(mut self, settings: Settings) -> Self {
        self.settings = settings;
        self
    }

    /// Uses TLS only, with these certificates in place of those that the [`Settings`] name.
    #[cfg(feature = "nodes-tls")]
    #[must_use]
    pub fn with_tls(mut self, tls: tls::Tls) -> Self {
        self.tls = Some(tls);
        self
    }

    fn protection(&self, identity: &Identity) -> Result<Protection, Error> {
        #[cfg(feature = "nodes-tls")]
        if let Some(tls) = &self.tls {
            return Ok(Protection::Tls(tls.secure(identity)?));
        }
        protection(&self.settings, identity)
    }
}

/// How connections are protected, as the settings say.
fn protection(settings: &Settings, identity: &Identity) -> Result<Protection, Error> {
    #[cfg(feature = "nodes-tls")]
    if let Some(TlsFiles { authorities, certificate, key }) = &settings.tls {
        return Ok(Protection::Tls(tls::Tls::load(authorities, certificate, key)?.secure(identity)?));
    }
    let _ = (settings, identity);
    Ok(Protection::None)
}

impl<W: Serialize + DeserializeOwned + Send + 'static> Transport<W> for Tcp {
    type Error = Error;

    async fn start(
        self,
        mut identity: Identity,
        mut addresses: watch::Receiver<Addresses>,
        inbox: mpsc::Sender<Letter<W>>,
    ) -> Result<impl Outbox<W>, Error> {
        self.settings.check()?;
        if identity.cluster.is_empty() || identity.cluster.len() > handshake::NAME_LIMIT {
            return Err(Error::Cluster { name: identity.cluster });
        }
        let protection = self.protection(&identity)?;
        if let Some(known) = &self.known {
            identity.incarnation = acquaintances::incarnation(known.store, identity.incarnation);
        }
        let end = CancellationToken::new();
        let shared = Shared::new((identity, self.known), self.settings, protection, self.counters, inbox, end.clone());
        let outbox = TcpOutbox::new(shared.clone(), addresses.clone());
        tokio::spawn({
            let (end, shared) = (end.clone(), shared.clone());
            async move { end.run_until_cancelled(listen::accept(shared, self.listener)).await }
        });
        tokio::spawn(async move {
            let follow = async {
                while addresses.changed().await.is_ok() {
                    shared.reconcile(&mut addresses);
                }
            };
            end.run_until_cancelled(follow).await
        });
        Ok(outbox)
    }

    fn counters(&self) -> Arc<Counters> {
        self.counters.clone()
    }
}
