//! The layout of a database and its settings.

use super::{Address, ConfigError, Error, READ_LIMIT, WRITE_LIMIT};
use stateright::actor::Id;
use std::fmt;
use std::num::NonZeroUsize;
use std::sync::Arc;
use std::time::Duration;

const DEFAULT_LIMIT: NonZeroUsize = NonZeroUsize::new(16_384).unwrap();

/// The layout and settings of a database with keys `K`. All processes must use the same configuration.
///
/// Replica `r` of shard `s` is process `s * replicas + r`. The clients have the IDs after those.
pub struct Config<K> {
    pub(super) shards: usize,
    pub(super) replicas: usize,
    shard_of: Arc<dyn Fn(&K) -> usize + Send + Sync>,
    pub(super) lease: Duration,
    pub(super) lifetime: Duration,
    pub(super) retention: Duration,
    pub(super) max_clock_error: Duration,
    pub(super) retransmission: Duration,
    pub(super) timeout: Option<Duration>,
    pub(super) batch: NonZeroUsize,
    pub(super) waiting_reads: NonZeroUsize,
    pub(super) write_bytes: u64,
    pub(super) read_bytes: u64,
}

impl<K> Config<K> {
    /// Creates a configuration of `shards` groups of `replicas` servers each. `shard_of` returns the shard of a key,
    /// and must never change: keys are not migrated.
    ///
    /// # Errors
    ///
    /// Returns an error if `shards` is 0, or if `replicas` is not between 1 and 64.
    pub fn new(
        shards: usize,
        replicas: usize,
        shard_of: impl Fn(&K) -> usize + Send + Sync + 'static,
    ) -> Result<Self, ConfigError> {
        if shards == 0 || !(1..=64).contains(&replicas) || shards.checked_mul(replicas).is_none() {
            return Err(ConfigError::Layout { shards, replicas });
        }
        Ok(Config {
            shards,
            replicas,
            shard_of: Arc::new(shard_of),
            lease: Duration::from_secs(1),
            lifetime: Duration::from_secs(10),
            retention: Duration::from_secs(60),
            max_clock_error: Duration::from_millis(250),
            retransmission: Duration::from_millis(200),
            timeout: Some(Duration::from_secs(30)),
            batch: DEFAULT_LIMIT,
            waiting_reads: DEFAULT_LIMIT,
            write_bytes: WRITE_LIMIT,
            read_bytes: READ_LIMIT,
        })
    }

    /// Sets the term of a leader lease, and the largest clock error (half the width of a reading) with which a client
    /// accepts work. After a change of leader, commits wait for up to one term. The defaults are 1 s and 250 ms.
    ///
    /// # Errors
    ///
    /// Returns an error unless `lease` is positive and at least four times `max_clock_error`. A timestamp could
    /// otherwise lie beyond every lease.
    pub fn clocks(self, lease: Duration, max_clock_error: Duration) -> Result<Self, ConfigError> {
        if lease.is_zero() || lease / 4 < max_clock_error {
            return Err(ConfigError::Lease { lease, max_clock_error });
        }
        Ok(Config { lease, max_clock_error, ..self })
    }

    /// Sets the `lifetime` after which an undecided transaction is aborted, which frees the locks of a vanished client,
    /// and the `retention` of overwritten versions and of outcomes. The defaults are 10 s and 60 s.
    ///
    /// # Errors
    ///
    /// Returns an error unless `lifetime` is positive and at most `retention`.
    pub fn expiry(self, lifetime: Duration, retention: Duration) -> Result<Self, ConfigError> {
        if lifetime.is_zero() || retention < lifetime {
            return Err(ConfigError::Expiry { lifetime, retention });
        }
        Ok(Config { lifetime, retention, ..self })
    }

    /// Sets the delay before a client's first `retransmission`, and the `timeout` of its operations. The delay grows
    /// with the time waited. Without a timeout it is constant, and a client never gives up. The defaults are 200 ms and
    /// 30 s.
    ///
    /// # Errors
    ///
    /// Returns an error if `retransmission` is zero.
    pub fn timeouts(self, retransmission: Duration, timeout: Option<Duration>) -> Result<Self, ConfigError> {
        if retransmission.is_zero() {
            return Err(ConfigError::Retransmission);
        }
        Ok(Config { retransmission, timeout, ..self })
    }

    /// Sets how many transactions, outcomes and versions a shard expires for each clock reading (`batch`), and how many
    /// snapshot reads may wait at a server, which drops further ones. The defaults are 16,384.
    ///
    /// The batch size affects the replicated state, so all servers must have the same.
    pub fn limits(self, batch: NonZeroUsize, waiting_reads: NonZeroUsize) -> Self {
        Config { batch, waiting_reads, ..self }
    }

    /// Lowers the limits on the writes of a transaction and the keys of a read (`write_bytes`), and on the result of a
    /// read-only transaction at one shard (`read_bytes`). The defaults are [`WRITE_LIMIT`] and [`READ_LIMIT`].
    ///
    /// # Errors
    ///
    /// Returns an error if a limit is zero, or exceeds its default. A larger message might not be sendable.
    pub fn max_bytes(self, write_bytes: u64, read_bytes: u64) -> Result<Self, ConfigError> {
        if !(1..=WRITE_LIMIT).contains(&write_bytes) || !(1..=READ_LIMIT).contains(&read_bytes) {
            return Err(ConfigError::Bytes { write_bytes, read_bytes });
        }
        Ok(Config { write_bytes, read_bytes, ..self })
    }

    /// Returns the number of shards.
    pub fn shards(&self) -> usize {
        self.shards
    }

    /// Returns the number of replicas of each shard.
    pub fn replicas(&self) -> usize {
        self.replicas
    }

    /// Returns the largest clock error with which a process accepts work.
    pub fn max_clock_error(&self) -> Duration {
        self.max_clock_error
    }

    /// Returns the number of servers, which is also the ID of the first client.
    pub fn servers(&self) -> usize {
        self.shards * self.replicas
    }

    /// Returns the term of a leader lease. A server needs a clock reading about ten times per term.
    pub fn lease(&self) -> Duration {
        self.lease
    }

    /// Returns the name and the value of each setting that the replicated state depends on. Both are stored.
    #[doc(hidden)]
    pub fn shared_settings(&self) -> [(&'static str, String); 4] {
        let seconds = |duration: Duration| format!("{} s", duration.as_secs_f64());
        [
            ("lease", seconds(self.lease)),
            ("lifetime", seconds(self.lifetime)),
            ("retention", seconds(self.retention)),
            ("batch", self.batch.to_string()),
        ]
    }

    pub(super) fn shard_of(&self, key: &K) -> Result<usize, Error> {
        Some((self.shard_of)(key)).filter(|shard| *shard < self.shards).ok_or(Error::NoShard)
    }

    pub(super) fn server(&self, shard: usize, replica: usize) -> Id {
        Id::from(shard * self.replicas + replica)
    }

    pub(super) fn address(&self, process: Id) -> Address {
        match usize::from(process) {
            server if server < self.servers() => Address::Shard(server / self.replicas),
            _ => Address::Client(process),
        }
    }
}

impl<K> Clone for Config<K> {
    fn clone(&self) -> Self {
        Config { shard_of: self.shard_of.clone(), ..*self }
    }
}

impl<K> fmt::Debug for Config<K> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Config").field("shards", &self.shards).field("replicas", &self.replicas).finish_non_exhaustive()
    }
}
