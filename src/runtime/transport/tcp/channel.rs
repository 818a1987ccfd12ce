//! A plaintext or TLS connection, before Synod's handshake.

use crate::runtime::env::net::{OwnedWriteHalf, TcpStream};
use crate::runtime::transport::Identity;
use stateright::actor::Id;
use tokio::io::{AsyncRead, AsyncWrite};

/// A bidirectional byte stream.
pub(in crate::runtime) trait Stream: AsyncRead + AsyncWrite + Send + Unpin {
    /// Splits the stream into its read and write halves.
    fn halves(self: Box<Self>) -> (Box<dyn AsyncRead + Send + Unpin>, Writer);
}

impl Stream for TcpStream {
    fn halves(self: Box<Self>) -> (Box<dyn AsyncRead + Send + Unpin>, Writer) {
        let (reader, writer) = self.into_split();
        (reader, Writer::Clear(writer))
    }
}

#[cfg(feature = "hosting-tls")]
impl Stream for tokio_rustls::TlsStream<Box<dyn Stream>> {
    fn halves(self: Box<Self>) -> (Box<dyn AsyncRead + Send + Unpin>, Writer) {
        let (reader, writer) = tokio::io::split(self);
        (Box::new(reader), Writer::Secured(Box::new(writer)))
    }
}

/// A connection whose first byte was read ahead.
#[cfg(feature = "hosting-tls")]
impl Stream for tokio::io::BufReader<TcpStream> {
    fn halves(self: Box<Self>) -> (Box<dyn AsyncRead + Send + Unpin>, Writer) {
        let unread = std::io::Cursor::new(self.buffer().to_vec());
        let (reader, writer) = self.into_inner().into_split();
        (Box::new(tokio::io::AsyncReadExt::chain(unread, reader)), Writer::Clear(writer))
    }
}

/// The write half of a stream.
pub(in crate::runtime) enum Writer {
    /// Plaintext, which also allows non-blocking writes from synchronous code.
    Clear(OwnedWriteHalf),
    /// Bytes pass through TLS.
    #[cfg(feature = "hosting-tls")]
    Secured(Box<dyn AsyncWrite + Send + Unpin>),
}

impl Writer {
    /// Returns the writer for async use.
    pub(super) fn waiting(&mut self) -> &mut (dyn AsyncWrite + Send + Unpin) {
        match self {
            Writer::Clear(writer) => writer,
            #[cfg(feature = "hosting-tls")]
            Writer::Secured(writer) => writer,
        }
    }
}

/// A connection, and the credentials of its remote side.
pub(in crate::runtime) struct Channel {
    pub(in crate::runtime) stream: Box<dyn Stream>,
    pub(super) proof: Proof,
}

impl Channel {
    pub(super) fn plaintext(stream: impl Stream + 'static) -> Self {
        Channel { stream: Box::new(stream), proof: Proof::AnyId }
    }
}

/// The verified credentials of the remote side.
pub(super) enum Proof {
    /// It holds the cluster's secret, or needs no credentials.
    AnyId,
    /// It holds the key of this certificate, which our CA has signed.
    #[cfg(feature = "hosting-tls")]
    Certificate(tokio_rustls::rustls::pki_types::CertificateDer<'static>),
}

impl Proof {
    /// Returns `true` if the remote side may claim to be `peer` of this cluster.
    pub(super) fn allows(&self, identity: &Identity, peer: Id) -> bool {
        match self {
            Proof::AnyId => {
                let _ = (identity, peer);
                true
            }
            #[cfg(feature = "hosting-tls")]
            Proof::Certificate(certificate) => super::tls::names(certificate, identity, peer),
        }
    }
}
