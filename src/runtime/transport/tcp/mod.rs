//! The TCP transport, unencrypted or with mutual TLS.
//!
//! Each node listens on one port. Each pair of nodes shares one connection, which the node with the lower ID opens.
//! A reply then carries the TCP acknowledgment of its request, which saves a fifth of a message's CPU time.
//! After a handshake, it carries keepalives and the messages of both nodes, each in a [`frame`]. A broken or idle
//! connection is reopened with exponential backoff. Until then the node with the higher ID dials too, so its messages
//! get through even if only it can reach the other. Unsent messages are queued up to the limits in [`Settings`]; beyond
//! them, the oldest is dropped.
//!
//! **Large messages.** A message above [`Settings::frame_limit`] is sent in fragments, up to
//! [`Settings::message_limit`] (1 GiB by default). Such messages do not count toward `queue_bytes`. They have a
//! separate limit per peer of four times `queue_bytes`, and two of any size can always be queued.
//!
//! **Retransmissions.** A live connection loses nothing, so a retransmission is dropped while the original is queued,
//! in transit, or not yet handled by the peer. This applies to the numbered messages of [perfect
//! links](crate::link::perfect) and [RPC](crate::link::rpc). It also applies to any message that a timer
//! [resends](Outbox::send_from_timer) unchanged, if at least 8 KiB are in flight up to the end of the original.
//! Algorithms therefore need no backoff of their own for a slow link or peer, and retransmit at their usual rate after
//! a loss.
//!
//! **Rejected connections** are counted in [`Counters`]. A connection is rejected if the remote side belongs to another
//! cluster, uses another protocol, expects another node, is not a peer, is a stale incarnation, stays silent, or sends
//! data that cannot be decoded. A connection uses no more memory than the largest message. There are at most
//! [`Settings::max_handshakes`] incoming handshakes, and two connections per peer.
//!
//! A node that is given its [storage ID](Tcp::with_store) is rejected by its peers if its storage is later replaced or
//! rolled back. Such nodes can also [exchange their views of the membership](PeerRegistry::membership) while they are
//! not connected.
//!
//! **Authentication.** A node without a [secret](Settings::secret_file) or [certificates](Settings::tls) stays on
//! loopback, unless it is declared [insecure](Settings::insecure). It does not start with any other address, and does
//! not dial one that it learns later.
//!
//! ```
//! use synod::runtime::transport::{Identity, Inbound, Outbox, Transport, tcp::Tcp};
//! use synod::stateright::actor::Id;
//! use tokio::sync::{mpsc, watch};
//!
//! # tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(async {
//! // Two nodes in one program, each on a free port.
//! let transports = [Tcp::bind("127.0.0.1:0").await?, Tcp::bind("127.0.0.1:0").await?];
//! let addresses = (0..).map(Id::from).zip(transports.iter().map(|tcp| tcp.address().to_string())).collect();
//! let addresses = watch::Sender::new(addresses);
//! let mut nodes = Vec::new();
//! for (node, transport) in (0..).map(Id::from).zip(transports) {
//!     let identity = Identity { cluster: "dairy".into(), node, incarnation: 1 };
//!     let (inbox, letters) = mpsc::channel::<Inbound<String>>(100);
//!     nodes.push((transport.start(identity, addresses.subscribe(), inbox).await?, letters));
//! }
//! let (mut outbox, _) = nodes.remove(0);
//! let (_outbox, mut letters) = nodes.remove(0); // dropping an outbox stops its transport
//! outbox.send(Id::from(1), 0, "milk".to_owned());
//! outbox.flush();
//! assert_eq!(letters.recv().await.map(|letter| letter.message), Some("milk".to_owned()));
//! # Ok::<(), synod::runtime::transport::tcp::Error>(())
//! # })?;
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod backoff;
mod cbor;
mod channel;
mod connection;
mod control;
mod dial;
mod ended;
mod error;
#[cfg(feature = "hosting-tls")]
mod expiry;
mod fingerprints;
pub mod frame;
mod gossip;
mod half_open;
mod storage_ids;
// Public for `proofs/fuzz` alone.
#[doc(hidden)]
pub mod handshake;
mod in_flight;
mod intake;
mod introduction;
mod join;
mod listen;
mod outbox;
mod peers;
mod protection;
mod queue;
mod receive;
#[cfg(feature = "hosting-tls")]
mod reloading;
mod rollback;
#[cfg(feature = "hosting-tls")]
mod secret;
mod send;
mod settings;
#[cfg(feature = "hosting-tls")]
pub mod tls;
mod wire;

pub(in crate::runtime) use cbor::CborTcp;
pub(in crate::runtime) use channel::Stream;
pub use error::Error;
pub use fingerprints::Fingerprints;
pub use handshake::VERSION;
pub(in crate::runtime) use introduction::{Introductions, JoinHandler, Reception};
pub(in crate::runtime) use protection::Protection;
pub use settings::{Settings, TlsFiles};
pub use storage_ids::{PeerRegistry, StoreNumber};
pub(in crate::runtime) use wire::START_TIMES;

use super::{Addresses, Counters, Identity, Inbound, Outbox, Transport};
use crate::runtime::env;
use crate::runtime::env::net::TcpListener;
use outbox::TcpOutbox;
use peers::Shared;
use serde::{Serialize, de::DeserializeOwned};
use std::net::SocketAddr;
use std::panic::{RefUnwindSafe, UnwindSafe};
use std::sync::Arc;
use storage_ids::Known;
use tokio::sync::{mpsc, watch};
use tokio_util::sync::CancellationToken;

/// The TCP transport: a bound port, and the settings for connections to peers.
#[derive(Debug)]
pub struct Tcp {
    listener: TcpListener,
    address: SocketAddr,
    settings: Settings,
    counters: Arc<Counters>,
    known: Option<Known>,
    #[cfg(feature = "hosting-tls")]
    tls: Option<tls::Tls>,
}

// No method changes a `Tcp` through a reference, so a panic cannot leave one half changed.
impl UnwindSafe for Tcp {}
impl RefUnwindSafe for Tcp {}

impl Tcp {
    /// Binds `address`, which is `host:port` with a host name or an IPv4 or IPv6 address (`[::1]:7400`). Port 0 selects
    /// any free port. Incoming connections wait until the transport is started.
    ///
    /// # Errors
    ///
    /// Returns [`Error::Bind`] if the port is in use or the host name cannot be resolved.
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
            #[cfg(feature = "hosting-tls")]
            tls: None,
        })
    }

    /// Returns the bound address, including the port.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Awaits `work`, and closes every connection that arrives meanwhile.
    ///
    /// A node with an empty directory asks its peers before it serves. Founders that start together would otherwise
    /// wait for each other's answers until they time out.
    pub(in crate::runtime) async fn rejecting_connections<T>(&mut self, work: impl Future<Output = T>) -> T {
        let mut work = std::pin::pin!(work);
        loop {
            tokio::select! {
                biased;
                output = &mut work => return output,
                accepted = self.listener.accept() => if accepted.is_err() {
                    // The error would repeat at once. The transport reports it when it starts.
                    return work.await;
                }
            }
        }
    }

    /// Sets the limits, timeouts and credentials.
    #[must_use]
    pub fn with_settings(mut self, settings: Settings) -> Self {
        self.settings = settings;
        self
    }

    pub(in crate::runtime) fn settings(&self) -> &Settings {
        &self.settings
    }

    pub(in crate::runtime) fn settings_mut(&mut self) -> &mut Settings {
        &mut self.settings
    }

    /// Requires TLS, with these certificates instead of the credentials in the [`Settings`]. They are not reloaded.
    #[cfg(feature = "hosting-tls")]
    #[must_use]
    pub fn with_tls(mut self, tls: tls::Tls) -> Self {
        self.tls = Some(tls);
        self
    }

    async fn start_with<W: DeserializeOwned + Send + 'static>(
        self,
        codec: Option<cbor::Codec<W>>,
        identity: Identity,
        mut addresses: watch::Receiver<Addresses>,
        inbox: mpsc::Sender<Inbound<W>>,
    ) -> Result<TcpOutbox<W>, Error> {
        self.settings.check()?;
        if identity.cluster.is_empty() || identity.cluster.len() > handshake::NAME_LIMIT {
            return Err(Error::Cluster { name: identity.cluster });
        }
        let known = addresses.borrow().clone();
        let peers = known.into_iter().filter(|(id, _)| *id != identity.node).map(|(_, address)| address);
        self.permit(&self.settings, peers.collect()).await?;
        let protection = self.protection(&identity)?;
        let failed = |source| Error::Bind { address: self.address.to_string(), source };
        let listener = self.listener.move_to_current_runtime().map_err(failed)?;
        let end = CancellationToken::new();
        let shared =
            Shared::new((identity, self.known), codec, self.settings, protection, self.counters, inbox, end.clone());
        let outbox = TcpOutbox::new(shared.clone(), addresses.clone());
        env::spawn({
            let (end, shared) = (end.clone(), shared.clone());
            async move { end.run_until_cancelled(listen::accept(shared, listener)).await }
        });
        env::spawn(async move {
            let follow = async {
                while addresses.changed().await.is_ok() {
                    dial::follow(&shared, &mut addresses);
                }
            };
            end.run_until_cancelled(follow).await
        });
        Ok(outbox)
    }

    /// Fails unless `settings` allow a node to listen on this port, and to dial `peers`.
    pub(in crate::runtime) async fn permit(&self, settings: &Settings, mut peers: Vec<String>) -> Result<(), Error> {
        #[cfg(feature = "hosting-tls")]
        if self.tls.is_some() {
            return Ok(());
        }
        settings.check_secret()?;
        peers.insert(0, self.address.to_string());
        settings.permit(&peers).await
    }

    fn protection(&self, identity: &Identity) -> Result<Protection, Error> {
        #[cfg(feature = "hosting-tls")]
        if let Some(tls) = &self.tls {
            return Protection::fixed(tls, identity);
        }
        Protection::new(&self.settings, identity)
    }
}

impl<W: Serialize + DeserializeOwned + Send + 'static> Transport<W> for Tcp {
    type Error = Error;

    async fn start(
        self,
        identity: Identity,
        addresses: watch::Receiver<Addresses>,
        inbox: mpsc::Sender<Inbound<W>>,
    ) -> Result<impl Outbox<W>, Error> {
        self.start_with(None, identity, addresses, inbox).await
    }

    fn counters(&self) -> Arc<Counters> {
        self.counters.clone()
    }

    fn as_tcp(&mut self) -> Option<&mut Tcp> {
        Some(self)
    }
}
