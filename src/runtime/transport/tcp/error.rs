//! Startup errors of the TCP transport.

use crate::runtime::transport::loopback::Remote;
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
    /// The node would listen on or dial an address other than loopback without authenticating its peers.
    #[non_exhaustive]
    Unauthenticated {
        /// A clause that names the address.
        reason: String,
    },
    /// The file with the shared secret cannot be read, or has no strong secret.
    #[cfg(feature = "hosting-tls")]
    #[non_exhaustive]
    Secret {
        /// The file.
        file: std::path::PathBuf,
        /// What is wrong with it. It never quotes the file.
        reason: String,
    },
    /// The cluster name is not valid in a certificate's DNS name.
    #[cfg(feature = "hosting-tls")]
    Name {
        /// The name that this node's certificate would need.
        name: String,
    },
    /// A certificate or key file cannot be read.
    #[cfg(feature = "hosting-tls")]
    Pem {
        /// The path or description of the file.
        what: String,
        /// The underlying error.
        source: tokio_rustls::rustls::pki_types::pem::Error,
    },
    /// The certificates and the key are invalid or do not match.
    #[cfg(feature = "hosting-tls")]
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
            Error::Unauthenticated { reason } => {
                let feature =
                    if cfg!(feature = "hosting-tls") { "" } else { "enable Synod's feature `nodes-tls` and " };
                write!(
                    f,
                    "{reason}, and peers are not authenticated; {feature}give all nodes the same secret_file, made \
                     with `openssl rand -hex 32 > FILE`, or set insecure = true (both are keys of [transport], and \
                     methods of the options)"
                )
            }
            #[cfg(feature = "hosting-tls")]
            Error::Secret { file, reason } => write!(
                f,
                "cannot use secret_file {}: {reason}; copy the cluster's secret there, or create one for all nodes \
                 with `openssl rand -hex 32 > FILE`",
                file.display()
            ),
            #[cfg(feature = "hosting-tls")]
            Error::Name { name } => {
                write!(
                    f,
                    "{name:?} is not a valid certificate name; with TLS, use only letters, digits and hyphens in the \
                     cluster name"
                )
            }
            #[cfg(feature = "hosting-tls")]
            Error::Pem { what, source } => write!(f, "cannot read {what}: {source}"),
            #[cfg(feature = "hosting-tls")]
            Error::Certificate { source } => write!(f, "cannot use the certificates: {source}"),
        }
    }
}

impl From<Remote> for Error {
    fn from(remote: Remote) -> Self {
        Error::Unauthenticated { reason: remote.to_string() }
    }
}

impl error::Error for Error {
    fn source(&self) -> Option<&(dyn error::Error + 'static)> {
        match self {
            Error::Bind { source, .. } => Some(source),
            Error::Settings { .. } | Error::Cluster { .. } | Error::Unauthenticated { .. } => None,
            #[cfg(feature = "hosting-tls")]
            Error::Name { .. } | Error::Secret { .. } => None,
            #[cfg(feature = "hosting-tls")]
            Error::Pem { source, .. } => Some(source),
            #[cfg(feature = "hosting-tls")]
            Error::Certificate { source } => Some(source.as_ref()),
        }
    }
}
