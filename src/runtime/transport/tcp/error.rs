//! Startup errors of the TCP transport.

use std::error;
use std::fmt::{self, Display, Formatter};
use std::io;

/// The reason why the TCP transport failed to start.
#[derive(Debug)]
#[non_exhaustive]
pub enum Error {
    /// The address could not be bound.
    Bind {
        /// The address, as it was given.
        address: String,
        /// The operating system's error.
        source: io::Error,
    },
    /// A setting is out of range.
    Settings {
        /// The violated rule.
        rule: &'static str,
    },
    /// The cluster name is empty or longer than 200 bytes.
    Cluster {
        /// The name.
        name: String,
    },
    /// The cluster name is not valid in a certificate's DNS name.
    #[cfg(feature = "nodes-tls")]
    Name {
        /// The name that this node's certificate would need.
        name: String,
    },
    /// A certificate or key file cannot be read.
    #[cfg(feature = "nodes-tls")]
    Pem {
        /// The path or description of the file.
        what: String,
        /// The underlying error.
        source: tokio_rustls::rustls::pki_types::pem::Error,
    },
    /// The certificates and the key are invalid or do not match.
    #[cfg(feature = "nodes-tls")]
    Certificate {
        /// The error.
        source: Box<dyn error::Error + Send + Sync>,
    },
}

impl Display for Error {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Error::Bind { address, source } => write!(f, "cannot listen on {address}: {source}"),
            Error::Settings { rule } => write!(f, "invalid transport settings: {rule}"),
            Error::Cluster { name } => write!(f, "cluster name {name:?} must be 1 to 200 bytes long"),
            #[cfg(feature = "nodes-tls")]
            Error::Name { name } => {
                write!(
                    f,
                    "{name:?} is not a valid certificate name; with TLS, use only letters, digits and hyphens in the \
                     cluster name"
                )
            }
            #[cfg(feature = "nodes-tls")]
            Error::Pem { what, source } => write!(f, "cannot read {what}: {source}"),
            #[cfg(feature = "nodes-tls")]
            Error::Certificate { source } => write!(f, "cannot use the certificates: {source}"),
        }
    }
}

impl error::Error for Error {
    fn source(&self) -> Option<&(dyn error::Error + 'static)> {
        match self {
            Error::Bind { source, .. } => Some(source),
            Error::Settings { .. } | Error::Cluster { .. } => None,
            #[cfg(feature = "nodes-tls")]
            Error::Name { .. } => None,
            #[cfg(feature = "nodes-tls")]
            Error::Pem { source, .. } => Some(source),
            #[cfg(feature = "nodes-tls")]
            Error::Certificate { source } => Some(source.as_ref()),
        }
    }
}
