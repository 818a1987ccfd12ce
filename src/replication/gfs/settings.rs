//! The settings of a cluster.

use std::fmt;
use std::time::Duration;

/// The size of the largest chunk, in bytes.
pub const CHUNK_BYTES_MAX: u32 = 64 << 20;

/// The settings of a cluster. All processes must have the same.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Settings {
    /// The size of a chunk, which must never change. The default is 64 MiB.
    pub chunk_bytes: u32,
    /// The size of the largest record, which bounds the padding of a chunk. The default is 16 MiB.
    pub record_bytes: u32,
    /// The number of replicas of a chunk. The default is 3.
    pub replicas: usize,
    /// The number of live replicas without which a chunk accepts no writes. The default is 2.
    pub min_replicas: usize,
    /// The number of replicas that are copied at a time, in the whole cluster. The default is 4.
    pub copies: usize,
    /// The number of chunks that one heartbeat reports, and that the master examines after a copy. The default is 256.
    pub page_chunks: usize,
    /// The term of a lease. A chunk whose primary has failed accepts no writes until it ends. The default is 60 s.
    pub lease: Duration,
    /// The interval between a chunk server's heartbeats. The default is 1 s.
    pub heartbeat: Duration,
    /// The time after which the master suspects a silent chunk server, and a client retries a transfer that
    /// makes no progress. The default is 10 s.
    pub timeout: Duration,
    /// The time after which a client gives up an operation, unless its first transfer is still making progress. The
    /// default is 3 min.
    pub deadline: Duration,
    /// The longest time for which a client caches a location. The default is 60 s.
    pub cache: Duration,
    /// Whether a primary acknowledges a mutation without waiting for the secondaries. A read may then miss an
    /// acknowledged record, and the failure of the primary may lose it. The default is `false`.
    pub acknowledge_early: bool,
}

impl Default for Settings {
    fn default() -> Self {
        let [lease, heartbeat, timeout, deadline, cache] = [60, 1, 10, 180, 60].map(Duration::from_secs);
        Settings {
            chunk_bytes: CHUNK_BYTES_MAX,
            record_bytes: CHUNK_BYTES_MAX / 4,
            replicas: 3,
            min_replicas: 2,
            copies: 4,
            page_chunks: 256,
            lease,
            heartbeat,
            timeout,
            deadline,
            cache,
            acknowledge_early: false,
        }
    }
}

/// A rule that [`Settings`] violate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InvalidSettings(String);

impl Settings {
    /// Checks the settings.
    ///
    /// # Errors
    ///
    /// Returns the first rule that they violate.
    pub fn validate(&self) -> Result<(), InvalidSettings> {
        let Settings { chunk_bytes, record_bytes, replicas, min_replicas, lease, heartbeat, timeout, deadline, .. } =
            *self;
        let rule = if !(1..=CHUNK_BYTES_MAX).contains(&chunk_bytes) {
            format!("chunk_bytes ({chunk_bytes}) must be between 1 and {CHUNK_BYTES_MAX}")
        } else if !(1..=chunk_bytes).contains(&record_bytes) {
            format!("record_bytes ({record_bytes}) must be between 1 and chunk_bytes ({chunk_bytes})")
        } else if !(1..=replicas).contains(&min_replicas) {
            format!("min_replicas ({min_replicas}) must be between 1 and replicas ({replicas})")
        } else if self.copies == 0 {
            "copies (0) must be at least 1".to_string()
        } else if self.page_chunks == 0 {
            "page_chunks (0) must be at least 1".to_string()
        } else if heartbeat.is_zero() || heartbeat >= timeout.min(lease) {
            format!("heartbeat ({heartbeat:?}) must be above 0, and below timeout ({timeout:?}) and lease ({lease:?})")
        } else if deadline <= timeout {
            format!("deadline ({deadline:?}) must exceed timeout ({timeout:?})")
        } else {
            return Ok(());
        };
        Err(InvalidSettings(rule))
    }
}

impl fmt::Display for InvalidSettings {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl std::error::Error for InvalidSettings {}
