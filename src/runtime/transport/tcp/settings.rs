//! The settings of the TCP transport.

use super::Error;
use super::frame::HEADER;
use serde::{Deserialize, Serialize};
use std::path::PathBuf;
use std::time::Duration;

/// The limits and timeouts of the TCP transport. They should match on all nodes of a cluster.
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
    /// The certificates for mutual TLS. Without them, traffic is unencrypted. A program built without the `tls` feature
    /// refuses to start if they are set.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tls: Option<TlsFiles>,
}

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
            tls: None,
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
        } else if self.tls.is_some() && cfg!(not(feature = "nodes-tls")) {
            ("tls requires a program built with the feature `tls`", "a build without it".into())
        } else {
            return None;
        };
        Some((rule, found))
    }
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
