//! A plaintext or TLS connection, before Synod's handshake.

use super::handshake::Failure;
use crate::runtime::env::net::{OwnedWriteHalf, TcpStream};
use crate::runtime::transport::Identity;
use stateright::actor::Id;
use tokio::io::{AsyncRead, AsyncWrite};

#[cfg(feature = "nodes-tls")]
use super::tls::{Authenticated, Reloading, Secured};

/// A bidirectional byte stream.
pub(super) trait Stream: AsyncRead + AsyncWrite + Send + Unpin {
    /// Splits the stream into its read and write halves.
    fn halves(self: Box<Self>) -> (Box<dyn AsyncRead + Send + Unpin>, Writer);
}

impl Stream for TcpStream {
    fn halves(self: Box<Self>) -> (Box<dyn AsyncRead + Send + Unpin>, Writer) {
        let (reader, writer) = self.into_split();
        (reader, Writer::Clear(writer))
    }
}

#[cfg(feature = "nodes-tls")]
impl Stream for tokio_rustls::TlsStream<TcpStream> {
    fn halves(self: Box<Self>) -> (Box<dyn AsyncRead + Send + Unpin>, Writer) {
        let (reader, writer) = tokio::io::split(self);
        (Box::new(reader), Writer::Secured(Box::new(writer)))
    }
}

/// The write half of a stream.
pub(super) enum Writer {
    /// Plaintext, which also allows non-blocking writes from synchronous code.
    Clear(OwnedWriteHalf),
    /// Bytes pass through TLS.
    #[cfg(feature = "nodes-tls")]
    Secured(Box<dyn AsyncWrite + Send + Unpin>),
}

impl Writer {
    /// Returns the writer for async use.
    pub(super) fn waiting(&mut self) -> &mut (dyn AsyncWrite + Send + Unpin) {
        match self {
            Writer::Clear(writer) => writer,
            #[cfg(feature = "nodes-tls")]
            Writer::Secured(writer) => writer,
        }
    }
}

/// How connections are protected.
#[derive(Debug)]
pub(super) enum Protection {
    /// No encryption or authentication: any client that reaches the port is trusted.
    None,
    /// Mutual TLS.
    #[cfg(feature = "nodes-tls")]
    Tls(Reloading<Secured>),
}

/// A connection, and the credentials of its remote side.
pub(super) struct Channel {
    pub(super) stream: Box<dyn Stream>,
    pub(super) proof: Proof,
}

#[cfg(feature = "nodes-tls")]
impl Channel {
    fn secured((stream, certificate): Authenticated) -> Self {
        Channel { stream: Box::new(stream), proof: Proof::Certificate(certificate) }
    }
}

/// The verified credentials of the remote side.
pub(super) enum Proof {
    /// None, and none are required.
    None,
    /// It holds the key of this certificate, which our CA has signed.
    #[cfg(feature = "nodes-tls")]
    Certificate(tokio_rustls::rustls::pki_types::CertificateDer<'static>),
}

impl Protection {
    /// Secures an accepted connection.
    pub(super) async fn accept(&self, stream: TcpStream) -> Result<Channel, Failure> {
        match self {
            Protection::None => Ok(Channel { stream: Box::new(stream), proof: Proof::None }),
            #[cfg(feature = "nodes-tls")]
            Protection::Tls(secured) => secured.current().accept(stream).await.map(Channel::secured),
        }
    }

    /// Secures a dialed connection. With TLS, the remote side must prove that it is `peer`.
    pub(super) async fn connect(&self, stream: TcpStream, identity: &Identity, peer: Id) -> Result<Channel, Failure> {
        match self {
            Protection::None => {
                let _ = (identity, peer);
                Ok(Channel { stream: Box::new(stream), proof: Proof::None })
            }
            #[cfg(feature = "nodes-tls")]
            Protection::Tls(secured) => secured.current().connect(stream, identity, peer).await.map(Channel::secured),
        }
    }
}

impl Proof {
    /// Returns `true` if the remote side may claim to be `peer` of this cluster.
    pub(super) fn allows(&self, identity: &Identity, peer: Id) -> bool {
        match self {
            Proof::None => {
                let _ = (identity, peer);
                true
            }
            #[cfg(feature = "nodes-tls")]
            Proof::Certificate(certificate) => super::tls::names(certificate, identity, peer),
        }
    }
}
