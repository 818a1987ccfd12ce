//! Mutual TLS (version 1.3 only), which authenticates nodes and encrypts their traffic.
//!
//! With a [shared secret](super::Settings::secret_file), the nodes derive their certificates themselves. The items of
//! this module are for certificates from your own CA, which keep one node from acting as another.
//!
//! Each node then needs a certificate that is signed by that CA and is valid for both client and server
//! authentication. Its subject alternative names must include the DNS name that [`certificate_name`] returns, such as
//! `node-3.dairy` for node 3 of the cluster `dairy`. Only the holder of that certificate's key can connect as node 3,
//! or accept connections as node 3. Do not issue a wildcard certificate: it would be valid for every node.
//!
//! Session resumption and early data (0-RTT) are disabled, so a captured connection cannot be replayed. The key
//! exchange uses elliptic curves, and is not post-quantum.
//!
//! The files that the [`Settings`](super::Settings) name are [reloaded](Reloading) when they change. New connections
//! use the new certificates, and established ones stay open. Their expiry is [exported](export_expiry) under the labels
//! `peer` (the node's chain) and `peer_ca` (the CA certificate that lasts longest).

pub use super::expiry::export_expiry;
pub use super::reloading::Reloading;

use super::Error;
use super::channel::{Channel, Proof, Stream};
use super::expiry::{expiry, export};
use super::handshake::{Failure, number};
use super::secret::{self, Derived};
use crate::runtime::transport::Identity;
use crate::runtime::transport::counters::Refusal;
use stateright::actor::Id;
use std::fmt::{self, Debug, Formatter};
use std::path::Path;
use std::sync::Arc;
use synod_platform::text;
use tokio_rustls::rustls::client::{Resumption, verify_server_name};
use tokio_rustls::rustls::crypto::{CryptoProvider, ring};
use tokio_rustls::rustls::pki_types::pem::{self, PemObject};
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName};
use tokio_rustls::rustls::server::{NoServerSessionStorage, ParsedCertificate, WebPkiClientVerifier};
use tokio_rustls::rustls::{ClientConfig, RootCertStore, ServerConfig, version::TLS13};
use tokio_rustls::{TlsAcceptor, TlsConnector, TlsStream};

/// Returns the DNS name that a node's certificate must contain.
///
/// ```
/// use synod::runtime::transport::tcp::tls::certificate_name;
/// assert_eq!(certificate_name("dairy", 3.into()), "node-3.dairy");
/// ```
pub fn certificate_name(cluster: &str, node: Id) -> String {
    format!("node-{}.{cluster}", number(node))
}

/// Returns the cryptography of all TLS connections. Public for the key-value server alone.
#[doc(hidden)]
// rustls deprecates ring for its lack of post-quantum key exchange. The alternative, aws-lc-rs, would add a large C
// library to every build with TLS, beside the ring that signatures use.
#[allow(deprecated)]
pub fn crypto_provider() -> Arc<CryptoProvider> {
    Arc::new(ring::default_provider())
}

/// The certificates of a node.
pub struct Tls {
    authorities: Vec<CertificateDer<'static>>,
    chain: Vec<CertificateDer<'static>>,
    key: PrivateKeyDer<'static>,
    /// The names of the three inputs, for error messages.
    names: [String; 3],
}

impl Debug for Tls {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.debug_struct("Tls").finish_non_exhaustive()
    }
}

impl Tls {
    /// Reads three PEM files: the cluster's CA certificates, this node's certificate chain (leaf first), and its
    /// private key.
    ///
    /// # Errors
    ///
    /// Returns [`Error::Pem`] if a file cannot be read or parsed.
    pub fn load(authorities: &Path, chain: &Path, key: &Path) -> Result<Self, Error> {
        let paths = [authorities, chain, key];
        Self::parse(paths.map(text::read_lossy), paths.map(|path| path.display().to_string()))
    }

    /// Parses the contents of the three files that [`Tls::load`] reads.
    ///
    /// # Errors
    ///
    /// Returns [`Error::Pem`] if one of them cannot be parsed.
    pub fn from_pem(authorities: &[u8], chain: &[u8], key: &[u8]) -> Result<Self, Error> {
        let names = ["the CA certificates", "the certificate", "the key"].map(str::to_owned);
        Self::parse([authorities, chain, key].map(|bytes| Ok(text::decode_lossy(bytes))), names)
    }

    fn parse(texts: [std::io::Result<String>; 3], names: [String; 3]) -> Result<Self, Error> {
        let [authorities, chain, key] = texts.map(|text| text.map_err(pem::Error::Io));
        let certificates = |text: String| all(CertificateDer::pem_slice_iter(text.as_bytes()));
        let failed = |what: &String| {
            let what = what.clone();
            move |source| Error::Pem { what, source }
        };
        Ok(Tls {
            authorities: authorities.and_then(certificates).map_err(failed(&names[0]))?,
            chain: chain.and_then(certificates).map_err(failed(&names[1]))?,
            key: key.and_then(|text| PrivateKeyDer::from_pem_slice(text.as_bytes())).map_err(failed(&names[2]))?,
            names,
        })
    }

    /// Builds the TLS configurations for this node. The certificate must be valid for its identity.
    pub(super) fn secure(&self, identity: &Identity) -> Result<Secured, Error> {
        let name = certificate_name(&identity.cluster, identity.node);
        if ServerName::try_from(name.as_str()).is_err() {
            return Err(Error::Name { name });
        }
        let [_, chain_name, _] = &self.names;
        if !self.chain.first().is_some_and(|own| names(own, identity, identity.node)) {
            return Err(unusable(format!("{chain_name} is not valid for {name}")));
        }
        let secured = self.configure(Some(identity.cluster.clone()))?;
        let cluster = &identity.cluster;
        let node = usize::from(identity.node);
        export_expiry(cluster, node, "peer", &self.chain);
        // During a rotation, the file also holds the CA that is being retired.
        export(cluster, node, "peer_ca", self.authorities.iter().filter_map(expiry).max());
        Ok(secured)
    }

    fn configure(&self, cluster: Option<String>) -> Result<Secured, Error> {
        let [authorities_name, ..] = &self.names;
        let mut authorities = RootCertStore::empty();
        for authority in &self.authorities {
            let foreign = |error| unusable(format!("{authorities_name}: {error}"));
            authorities.add(authority.clone()).map_err(foreign)?;
        }
        let authorities = Arc::new(authorities);
        let acceptor = TlsAcceptor::from(Arc::new(self.server(authorities.clone())?));
        let connector = TlsConnector::from(Arc::new(self.client(authorities)?));
        Ok(Secured { acceptor, connector, cluster })
    }

    fn server(&self, authorities: Arc<RootCertStore>) -> Result<ServerConfig, Error> {
        let provider = crypto_provider();
        let peers =
            WebPkiClientVerifier::builder_with_provider(authorities, provider.clone()).build().map_err(unusable)?;
        let mut server = ServerConfig::builder_with_provider(provider)
            .with_protocol_versions(&[&TLS13])
            .map_err(unusable)?
            .with_client_cert_verifier(peers)
            .with_single_cert(self.chain.clone(), self.key.clone_key())
            .map_err(|error| self.unmatched(error))?;
        server.session_storage = Arc::new(NoServerSessionStorage {});
        server.send_tls13_tickets = 0;
        server.max_early_data_size = 0;
        Ok(server)
    }

    fn client(&self, authorities: Arc<RootCertStore>) -> Result<ClientConfig, Error> {
        let mut client = ClientConfig::builder_with_provider(crypto_provider())
            .with_protocol_versions(&[&TLS13])
            .map_err(unusable)?
            .with_root_certificates(authorities)
            .with_client_auth_cert(self.chain.clone(), self.key.clone_key())
            .map_err(|error| self.unmatched(error))?;
        client.resumption = Resumption::disabled();
        client.enable_early_data = false;
        Ok(client)
    }

    /// Returns the error for a certificate and key that cannot be used together.
    fn unmatched(&self, error: tokio_rustls::rustls::Error) -> Error {
        let [_, chain, key] = &self.names;
        unusable(format!("{chain} with {key}: {error}"))
    }
}

fn all(
    certificates: impl Iterator<Item = Result<CertificateDer<'static>, pem::Error>>,
) -> Result<Vec<CertificateDer<'static>>, pem::Error> {
    let all = certificates.collect::<Result<Vec<_>, _>>()?;
    if all.is_empty() { Err(pem::Error::NoItemsFound) } else { Ok(all) }
}

fn unusable(source: impl Into<Box<dyn std::error::Error + Send + Sync>>) -> Error {
    Error::Certificate { source: source.into() }
}

/// The server and client TLS configurations of one node.
#[derive(Clone)]
pub(super) struct Secured {
    acceptor: TlsAcceptor,
    connector: TlsConnector,
    /// The cluster name, if each certificate names IDs. Those from a secret are valid for all.
    cluster: Option<String>,
}

impl Debug for Secured {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.debug_struct("Secured").finish_non_exhaustive()
    }
}

impl Secured {
    /// Builds the configurations from the secrets in `file`.
    pub(super) fn from_secret(file: &Path) -> Result<Self, Error> {
        let Derived { authorities, certificate, key } = secret::load(file)?;
        let names = ["the derived CA", "the derived certificate", "its key"].map(str::to_owned);
        Tls { authorities, chain: vec![certificate], key, names }.configure(None)
    }

    /// Accepts a connection. The caller must still check the remote node's ID against the proof.
    pub(super) async fn accept(&self, stream: Box<dyn Stream>) -> Result<Channel, Failure> {
        self.channel(self.acceptor.accept(stream).await.map_err(failure)?.into())
    }

    /// Connects, and fails unless the remote side may be `peer`.
    pub(super) async fn connect(&self, stream: Box<dyn Stream>, peer: Id) -> Result<Channel, Failure> {
        let name = self.cluster.as_ref().map_or(secret::MEMBER.into(), |cluster| certificate_name(cluster, peer));
        let name = ServerName::try_from(name).map_err(|_| Failure::Refused(Refusal::Identity))?;
        self.channel(self.connector.connect(name, stream).await.map_err(failure)?.into())
    }

    fn channel(&self, stream: TlsStream<Box<dyn Stream>>) -> Result<Channel, Failure> {
        let certificates = stream.get_ref().1.peer_certificates();
        let own = certificates.and_then(<[_]>::first).ok_or(Failure::Refused(Refusal::Identity))?;
        let proof = if self.cluster.is_some() { Proof::Certificate(own.clone()) } else { Proof::AnyId };
        Ok(Channel { stream: Box::new(stream), proof })
    }
}

/// Maps a TLS error to an authentication failure, and any other error to a broken connection.
fn failure(error: std::io::Error) -> Failure {
    match error.get_ref().is_some_and(|inner| inner.is::<tokio_rustls::rustls::Error>()) {
        true => Failure::Refused(Refusal::Identity),
        false => Failure::Broken(error),
    }
}

/// Whether a certificate is that of node `peer`.
pub(super) fn names(certificate: &CertificateDer<'_>, identity: &Identity, peer: Id) -> bool {
    let Ok(name) = ServerName::try_from(certificate_name(&identity.cluster, peer)) else { return false };
    ParsedCertificate::try_from(certificate).is_ok_and(|parsed| verify_server_name(&parsed, &name).is_ok())
}
