//! The settings of the TCP transport.

use super::Error;
use super::frame::HEADER;
use crate::runtime::transport::loopback::find_remote;
use serde::{Deserialize, Serialize};
use std::path::{Path, PathBuf};
use std::time::Duration;

/// The limits, timeouts and credentials of the TCP transport. They should match on all nodes of a cluster.
///
/// In a configuration file, durations are whole milliseconds, and omitted settings have their defaults.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Settings {
    /// The maximum frame size in bytes. Larger messages are fragmented, up to [`Settings::message_limit`]. The default
    /// is 4 MiB.
    pub frame_limit: usize,
    /// The maximum number of messages queued for a peer. Beyond it, the oldest is dropped. The default is 16,384.
    pub queue_messages: usize,
    /// The maximum number of bytes queued for a peer. Beyond it, the oldest message is dropped. A node also stops
    /// reading from a peer while this many bytes from it are unhandled. The default is 16 MiB.
    pub queue_bytes: usize,
    /// The timeout for establishing a connection, including the handshake. The default is 5 s.
    #[serde(with = "milliseconds")]
    pub handshake_timeout: Duration,
    /// The maximum number of concurrent incoming handshakes. Beyond it, the oldest is aborted. The default is 64.
    pub max_handshakes: usize,
    /// The interval between keepalives. The default is 1 s.
    #[serde(with = "milliseconds")]
    pub keep_alive: Duration,
    /// A connection is closed if nothing is received for this long. It must exceed `keep_alive`. The default is 5 s.
    #[serde(with = "milliseconds")]
    pub idle_timeout: Duration,
    /// A connection is closed if the peer reads nothing for this long. The default is 10 s.
    #[serde(with = "milliseconds")]
    pub write_timeout: Duration,
    /// The first delay before reconnecting, which doubles with each attempt. The default is 50 ms.
    #[serde(with = "milliseconds")]
    pub backoff: Duration,
    /// The maximum delay before reconnecting. The default is 2 s.
    #[serde(with = "milliseconds")]
    pub backoff_limit: Duration,
    /// A file with the secret that all nodes share, which `openssl rand -hex 32` creates. The nodes derive certificates
    /// from it, and use mutual TLS. It needs the feature `nodes-tls`.
    ///
    /// A secret has at least 64 hexadecimal digits. The file may have several, one on each line: the node proves the
    /// first, and accepts all. It is read again whenever it changes. Every holder of a secret can act as any node.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub secret_file: Option<PathBuf>,
    /// Certificates for mutual TLS that bind each node to its ID, instead of `secret_file`. They need the feature
    /// `nodes-tls`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tls: Option<TlsFiles>,
    /// Whether the node may talk to other machines without authentication or encryption. Anyone who reaches its port
    /// can then read and change the cluster's data. The default is `false`.
    ///
    /// With `secret_file`, the node uses TLS where the peer has it, and plaintext otherwise. That lets a running
    /// cluster adopt a secret. With `tls`, peers are always authenticated.
    pub insecure: bool,
}

/// The minimum length of a secret, in hexadecimal digits.
pub(super) const SECRET_DIGITS: usize = 64;

/// The paths of a node's PEM files, which are read when the transport starts and whenever they change. The `tls`
/// module describes their contents.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TlsFiles {
    /// The cluster's CA certificates.
    pub ca: PathBuf,
    /// The node's certificate, followed by any intermediate certificates.
    pub certificate: PathBuf,
    /// The private key of the node's certificate.
    pub key: PathBuf,
}

impl Default for Settings {
    fn default() -> Self {
        Settings {
            frame_limit: 4 << 20,
            queue_messages: 16_384,
            queue_bytes: 16 << 20,
            handshake_timeout: Duration::from_secs(5),
            max_handshakes: 64,
            keep_alive: Duration::from_secs(1),
            idle_timeout: Duration::from_secs(5),
            write_timeout: Duration::from_secs(10),
            backoff: Duration::from_millis(50),
            backoff_limit: Duration::from_secs(2),
            secret_file: None,
            tls: None,
            insecure: false,
        }
    }
}

impl Settings {
    /// Validates the settings.
    ///
    /// # Errors
    ///
    /// Returns [`Error::Settings`] for the first setting that is out of range.
    pub fn check(&self) -> Result<(), Error> {
        self.violation().map_or(Ok(()), |(rule, _)| Err(Error::Settings { rule }))
    }

    /// Returns whether the node has a secret or certificates. Public for the key-value server alone.
    #[doc(hidden)]
    pub fn has_credentials(&self) -> bool {
        self.secret_file.is_some() || self.tls.is_some()
    }

    /// Validates the settings, and the file that `secret_file` names. Public for the key-value server alone.
    #[doc(hidden)]
    pub fn check_secret(&self) -> Result<(), Error> {
        self.check()?;
        #[cfg(feature = "hosting-tls")]
        if let Some(file) = &self.secret_file {
            super::secret::load(file)?;
        }
        Ok(())
    }

    /// Takes `secret_file`, `tls` and `insecure` from `other`, if it sets any. A node may have settings both in its
    /// configuration and on its port, and neither must turn off the other's TLS.
    pub(in crate::runtime) fn adopt_security(&mut self, other: &Settings) -> Result<(), Error> {
        if self.is_confined() {
            self.secret_file.clone_from(&other.secret_file);
            self.tls.clone_from(&other.tls);
            self.insecure = other.insecure;
        }
        let agrees = self.secret_file == other.secret_file && self.tls == other.tls && self.insecure == other.insecure;
        if agrees || other.is_confined() {
            return Ok(());
        }
        Err(Error::Settings { rule: "a bound port and the configuration must agree on secret_file, tls and insecure" })
    }

    /// Returns whether the node must stay on loopback.
    pub(in crate::runtime) fn is_confined(&self) -> bool {
        !self.has_credentials() && !self.insecure
    }

    /// Fails unless a node with these settings may listen on or dial all of these addresses.
    pub(in crate::runtime) async fn permit(&self, addresses: &[String]) -> Result<(), Error> {
        if !self.is_confined() {
            return Ok(());
        }
        find_remote(addresses).await.map_or(Ok(()), |remote| Err(remote.into()))
    }

    /// Returns the first rule that the settings break, and the values that break it.
    pub(in crate::runtime) fn violation(&self) -> Option<(&'static str, String)> {
        let Settings { frame_limit, queue_bytes, keep_alive, idle_timeout, backoff, backoff_limit, .. } = *self;
        let (rule, found) = if frame_limit == 0 || u32::try_from(frame_limit).is_err() {
            ("frame_limit must be between 1 and 4,294,967,295", frame_limit.to_string())
        } else if self.queue_messages == 0 {
            ("queue_messages must be at least 1", "0".into())
        } else if queue_bytes < frame_limit.saturating_add(HEADER) {
            ("queue_bytes must be at least frame_limit + 4", format!("{queue_bytes} and {frame_limit}"))
        } else if self.handshake_timeout.is_zero() {
            ("handshake_timeout must be greater than 0", "0".into())
        } else if self.max_handshakes == 0 {
            ("max_handshakes must be at least 1", "0".into())
        } else if keep_alive.is_zero() {
            ("keep_alive must be greater than 0", "0".into())
        } else if idle_timeout <= keep_alive {
            ("idle_timeout must be longer than keep_alive", format!("{idle_timeout:?} and {keep_alive:?}"))
        } else if self.write_timeout.is_zero() {
            ("write_timeout must be greater than 0", "0".into())
        } else if backoff.is_zero() {
            ("backoff must be greater than 0", "0".into())
        } else if backoff_limit < backoff {
            ("backoff_limit must be at least backoff", format!("{backoff_limit:?} and {backoff:?}"))
        } else if self.secret_file.as_deref().is_some_and(is_secret) {
            // Any later error would print the path.
            ("secret_file must be the path of a file", "what looks like the secret itself".into())
        } else if self.secret_file.is_some() && self.tls.is_some() {
            ("only one of secret_file and tls may be set", "both".into())
        } else if self.has_credentials() && cfg!(not(feature = "hosting-tls")) {
            ("secret_file and tls require a program built with the feature `nodes-tls`", "a build without it".into())
        } else {
            return None;
        };
        Some((rule, found))
    }
}

fn is_secret(path: &Path) -> bool {
    let bytes = path.as_os_str().as_encoded_bytes().trim_ascii();
    bytes.len() >= SECRET_DIGITS && bytes.iter().all(u8::is_ascii_hexdigit)
}

/// Durations as whole numbers of milliseconds.
mod milliseconds {
    use serde::{Deserialize, Deserializer, Serialize, Serializer};
    use std::time::Duration;

    pub fn serialize<S: Serializer>(duration: &Duration, serializer: S) -> Result<S::Ok, S::Error> {
        u64::try_from(duration.as_millis()).unwrap_or(u64::MAX).serialize(serializer)
    }

    pub fn deserialize<'d, D: Deserializer<'d>>(deserializer: D) -> Result<Duration, D::Error> {
        u64::deserialize(deserializer).map(Duration::from_millis)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_defaults_are_valid_and_a_queue_smaller_than_a_frame_is_not() {
        assert!(Settings::default().check().is_ok());
        let small = Settings { queue_bytes: 1_000, ..Settings::default() };
        assert_eq!(
            small.check().expect_err("a message would not fit").to_string(),
            "invalid transport settings: queue_bytes must be at least frame_limit + 4"
        );
    }
}
