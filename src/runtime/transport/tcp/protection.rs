//! Opens and accepts connections as the node's credentials allow. Every connection between nodes passes through here,
//! so an address that a node learns after its start is held to the same rule as a configured one.

use super::channel::Channel;
use super::handshake::Failure;
#[cfg(feature = "hosting-tls")]
use super::tls::{Reloading, Secured, Tls};
use super::{Error, Settings};
use crate::runtime::env::net::{TcpStream, lookup_host};
use crate::runtime::transport::Identity;
use crate::runtime::transport::loopback::Remote;
use stateright::actor::Id;
use std::io;
use std::net::SocketAddr;

/// How connections are protected.
#[derive(Debug)]
pub(in crate::runtime) struct Protection(Mode);

#[derive(Debug)]
enum Mode {
    /// Plaintext, on this machine alone.
    Loopback,
    /// Plaintext: any client that reaches the port is trusted.
    Insecure,
    /// Mutual TLS.
    #[cfg(feature = "hosting-tls")]
    Tls(Reloading<Secured>),
    /// Mutual TLS with the peers that speak it, and plaintext with the others.
    #[cfg(feature = "hosting-tls")]
    Mixed(Reloading<Secured>),
}

/// The first byte of a TLS connection. No plaintext connection between nodes begins with it.
#[cfg(feature = "hosting-tls")]
const TLS_HANDSHAKE: u8 = 0x16;

impl Protection {
    /// Loads the credentials that the settings name.
    pub(in crate::runtime) fn new(settings: &Settings, identity: &Identity) -> Result<Self, Error> {
        // This comes first: a build without TLS must not ignore credentials, and `Reloading` reads without a limit.
        settings.check_secret()?;
        #[cfg(feature = "hosting-tls")]
        if let Some(file) = settings.secret_file.clone() {
            let secured = Reloading::start(vec![file.clone()], move || Secured::from_secret(&file))?;
            return Ok(Protection(if settings.insecure { Mode::Mixed(secured) } else { Mode::Tls(secured) }));
        }
        #[cfg(feature = "hosting-tls")]
        if let Some(super::TlsFiles { ca, certificate, key }) = settings.tls.clone() {
            let files = vec![ca.clone(), certificate.clone(), key.clone()];
            let identity = identity.clone();
            let load = move || Tls::load(&ca, &certificate, &key)?.secure(&identity);
            return Ok(Protection(Mode::Tls(Reloading::start(files, load)?)));
        }
        let _ = identity;
        Ok(Protection(if settings.insecure { Mode::Insecure } else { Mode::Loopback }))
    }

    /// Requires certificates that have no files.
    #[cfg(feature = "hosting-tls")]
    pub(super) fn fixed(tls: &Tls, identity: &Identity) -> Result<Self, Error> {
        Ok(Protection(Mode::Tls(Reloading::fixed(tls.secure(identity)?))))
    }

    /// Secures an accepted connection.
    pub(in crate::runtime) async fn accept(&self, stream: TcpStream) -> Result<Channel, Failure> {
        stream.set_nodelay(true)?;
        match &self.0 {
            Mode::Loopback | Mode::Insecure => Ok(Channel::plaintext(stream)),
            #[cfg(feature = "hosting-tls")]
            Mode::Tls(secured) => secured.current().accept(Box::new(stream)).await,
            #[cfg(feature = "hosting-tls")]
            Mode::Mixed(secured) => {
                use tokio::io::{AsyncBufReadExt, BufReader};
                let mut stream = BufReader::with_capacity(1, stream);
                match stream.fill_buf().await? {
                    [TLS_HANDSHAKE] => secured.current().accept(Box::new(stream)).await,
                    _ => Ok(Channel::plaintext(stream)),
                }
            }
        }
    }

    /// Connects to the first address of `target` (`host:port`) at which [`connect`](Self::connect) succeeds.
    pub(in crate::runtime) async fn dial(&self, target: &str, peer: Id) -> Result<Channel, Failure> {
        let mut last = no_address();
        for address in lookup_host(target).await? {
            match self.connect(address, peer).await {
                Ok(channel) => return Ok(channel),
                Err(failure) => last = failure,
            }
        }
        Err(last)
    }

    /// Opens and secures a connection. With TLS, the remote side must prove that it may be `peer`.
    pub(super) async fn connect(&self, address: SocketAddr, peer: Id) -> Result<Channel, Failure> {
        let _ = peer;
        match &self.0 {
            Mode::Loopback => {
                if let Some(remote) = Remote::of(address) {
                    return Err(io::Error::new(io::ErrorKind::PermissionDenied, Error::from(remote)).into());
                }
            }
            Mode::Insecure => {}
            #[cfg(feature = "hosting-tls")]
            Mode::Tls(secured) => return secured.current().connect(Box::new(open(address).await?), peer).await,
            #[cfg(feature = "hosting-tls")]
            Mode::Mixed(secured) => match secured.current().connect(Box::new(open(address).await?), peer).await {
                // A peer without TLS hangs up. One with another secret is refused, so that the mistake shows before
                // the last node gives up plaintext.
                Err(Failure::Broken(_)) => {}
                result => return result,
            },
        }
        Ok(Channel::plaintext(open(address).await?))
    }
}

impl From<Failure> for io::Error {
    fn from(failure: Failure) -> Self {
        match failure {
            Failure::Broken(error) => error,
            failure => io::Error::other(failure.to_string()),
        }
    }
}

async fn open(address: SocketAddr) -> io::Result<TcpStream> {
    let stream = TcpStream::connect_to(address).await?;
    stream.set_nodelay(true).map(|()| stream)
}

pub(super) fn no_address() -> Failure {
    io::Error::new(io::ErrorKind::NotFound, "the host name resolves to no address").into()
}
