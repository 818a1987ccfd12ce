//! Selects the node's transport: one that the application supplies, or TCP as configured.

use super::config::Config;
use super::error::Error;
use crate::runtime::transport::Transport;
use crate::runtime::transport::tcp::Tcp;
use serde::{Serialize, de::DeserializeOwned};
use std::sync::Arc;

/// A source of a transport for messages of type `W`. Only this crate implements it.
pub trait TransportSource<W> {
    /// The transport.
    type Transport: Transport<W>;

    /// Opens the transport.
    fn open(self, config: &Config) -> impl Future<Output = Result<Self::Transport, Error>> + Send;
}

/// The default transport: TCP with the configuration's `transport` settings, bound to the `listen` address or the
/// node's own. It is unencrypted unless those settings enable TLS.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct OverTcp;

impl<W: Serialize + DeserializeOwned + Send + 'static> TransportSource<W> for OverTcp {
    type Transport = Tcp;

    async fn open(self, config: &Config) -> Result<Tcp, Error> {
        let bound = Tcp::bind(config.port()).await;
        let tcp = bound.map_err(|error| Error::Transport(Arc::new(error)))?;
        Ok(tcp.with_settings(config.transport.clone()))
    }
}

/// A transport supplied through [`Builder::transport`](super::Builder::transport).
#[derive(Clone, Debug)]
pub struct Named<T>(pub(super) T);

impl<W, T: Transport<W>> TransportSource<W> for Named<T> {
    type Transport = T;

    async fn open(self, _config: &Config) -> Result<T, Error> {
        Ok(self.0)
    }
}

/// A source of the TCP port of a node on the host. Only this crate implements it.
#[diagnostic::on_unimplemented(
    message = "`open` needs the TCP transport",
    note = "with another transport, call `store` and `start` instead"
)]
pub trait PortSource {
    /// Returns the port if it is bound already.
    fn into_port(self) -> Option<Tcp>;
}

impl PortSource for OverTcp {
    fn into_port(self) -> Option<Tcp> {
        None
    }
}

impl PortSource for Named<Tcp> {
    fn into_port(self) -> Option<Tcp> {
        Some(self.0)
    }
}
