//! Connects the administrative commands to a node, with TLS and a token if the node requires them.

use crate::exit::Refusal;
use axum::http::header::{AUTHORIZATION, HeaderValue};
use axum::http::request::Builder;
use std::env;
use std::io;
use std::path::Path;
use std::sync::Arc;
use synod::runtime::transport::tcp::tls::crypto_provider;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, ServerName};
use tokio_rustls::rustls::{ClientConfig, RootCertStore};

/// The environment variables that hold the token, and the path of the CA certificates.
const TOKEN: &str = "SYNOD_TOKEN";
const CA_FILE: &str = "SYNOD_CA_FILE";

/// A plaintext or TLS connection.
pub trait Connection: AsyncRead + AsyncWrite + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin> Connection for T {}

/// The HTTP address of a node, and the credentials for it.
pub struct Endpoint<'a> {
    /// `HOST:PORT`.
    pub address: &'a str,
    tls: Option<TlsConnector>,
    authorization: Option<HeaderValue>,
}

impl<'a> Endpoint<'a> {
    /// Parses `[http[s]://]HOST:PORT`. Without a scheme, TLS is used if CA certificates are given.
    pub fn new(url: &'a str) -> Result<Self, Refusal> {
        let variable = |name| env::var_os(name).filter(|value| !value.is_empty());
        let (scheme, address) = url.split_once("://").unwrap_or(("", url));
        let tls = match (scheme, variable(CA_FILE)) {
            ("http", _) | ("", None) => None,
            ("https" | "", Some(file)) => {
                Some(connector(Path::new(&file)).map_err(|why| Refusal(format!("{CA_FILE}: {why}")))?)
            }
            ("https", None) => return Err(Refusal(format!("{url}: set {CA_FILE} to the PEM file of the node's CA"))),
            _ => return Err(Refusal(format!("{url}: the scheme must be http or https"))),
        };
        let bearer = variable(TOKEN).map(|token| format!("Bearer {}", token.to_string_lossy().trim()));
        let authorization = bearer.map(HeaderValue::try_from).transpose();
        let authorization = authorization.map_err(|_| Refusal(format!("{TOKEN} must be one line of text")))?;
        Ok(Endpoint { address: address.trim_end_matches('/'), tls, authorization })
    }

    /// Adds the token to a request.
    pub fn authorize(&self, request: Builder) -> Builder {
        self.authorization.iter().fold(request, |request, value| request.header(AUTHORIZATION, value))
    }

    pub async fn connect(&self) -> io::Result<Box<dyn Connection>> {
        let stream = TcpStream::connect(self.address).await?;
        let Some(tls) = &self.tls else { return Ok(Box::new(stream)) };
        let host = self.address.rsplit_once(':').map_or(self.address, |(host, _)| host).trim_matches(['[', ']']);
        let name = ServerName::try_from(host.to_string()).map_err(io::Error::other)?;
        Ok(Box::new(tls.connect(name, stream).await?))
    }
}

fn connector(authorities: &Path) -> Result<TlsConnector, String> {
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(certificates(authorities)?);
    let config = ClientConfig::builder_with_provider(crypto_provider());
    let config = config.with_safe_default_protocol_versions().map_err(|error| error.to_string())?;
    Ok(TlsConnector::from(Arc::new(config.with_root_certificates(roots).with_no_client_auth())))
}

/// Reads the certificates of a PEM file, which must have at least one.
pub fn certificates(file: &Path) -> Result<Vec<CertificateDer<'static>>, String> {
    match CertificateDer::pem_slice_iter(read_pem(file)?.as_bytes()).collect::<Result<Vec<_>, _>>() {
        Ok(certificates) if certificates.is_empty() => Err(format!("{}: no PEM certificate found", file.display())),
        read => read.map_err(|error| format!("{}: {error}", file.display())),
    }
}

/// Returns the text of a PEM file.
pub fn read_pem(file: &Path) -> Result<String, String> {
    synod_platform::text::read_lossy(file).map_err(|error| format!("{}: {error}", file.display()))
}
