//! Selects the node's transport: one that the application supplies, or TCP as configured.

use super::config::Config;
use super::error::Error;
use crate::runtime::transport::Transport;
use crate::runtime::transport::tcp::{self, Tcp};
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
/// node's own.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct OverTcp;

impl<W: Serialize + DeserializeOwned + Send + 'static> TransportSource<W> for OverTcp {
    type Transport = Tcp;

    async fn open(self, config: &Config) -> Result<Tcp, Error> {
        let tcp = Tcp::bind(config.port()).await.map_err(failed)?;
        config.permit(&tcp).await?;
        Ok(tcp.with_settings(config.transport.clone()))
    }
}

/// A transport supplied through [`Builder::transport`](super::Builder::transport).
#[derive(Clone, Debug)]
pub struct Named<T>(pub(super) T);

impl<W, T: Transport<W>> TransportSource<W> for Named<T> {
    type Transport = T;

    async fn open(mut self, config: &Config) -> Result<T, Error> {
        if let Some(tcp) = self.0.as_tcp() {
            tcp.settings_mut().adopt_security(&config.transport).map_err(failed)?;
            tcp.permit(tcp.settings(), config.peer_addresses()).await.map_err(failed)?;
        }
        Ok(self.0)
    }
}

impl Config {
    /// Fails unless the node may listen on `tcp`, and dial its peers.
    ///
    /// The transport checks that too, but only after the storage has counted the start. A crash-stop algorithm could
    /// then not follow the error's advice.
    pub(in crate::runtime) async fn permit(&self, tcp: &Tcp) -> Result<(), Error> {
        tcp.permit(&self.transport, self.peer_addresses()).await.map_err(failed)
    }

    pub(super) fn peer_addresses(&self) -> Vec<String> {
        let peers = self.addresses.iter().enumerate().filter(|(id, _)| *id != self.id);
        peers.map(|(_, address)| address.clone()).collect()
    }
}

fn failed(error: tcp::Error) -> Error {
    Error::Transport(Arc::new(error))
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
