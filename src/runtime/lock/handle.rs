//! The application's handle to the locks.

use super::LeaseGuard;
use super::claim::Task;
use super::monitor::Monitor;
use super::table::{Claim, Holder, Table};
use crate::runtime::env::{self, Spawner};
use crate::runtime::replica::{Error, Options, Replica, Replicated};
use std::fmt;
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::oneshot;
use tokio_util::sync::{CancellationToken, DropGuard};

const DEFAULT_LEASE: Duration = Duration::from_secs(10);
const LEASES: RangeInclusive<Duration> = Duration::from_secs(1)..=Duration::from_secs(24 * 3600);

/// The largest size of a name and a value together.
const MAX_CLAIM_BYTES: usize = 64 << 10;

/// A replica of a set of named locks. See [the module](super) for an example.
///
/// Clones share the replica, which stops once all clones and guards are dropped. Locks are not reentrant.
#[derive(Clone)]
pub struct Locks {
    shared: Arc<Shared>,
    ttl: Duration,
}

struct Shared {
    monitor: Arc<Monitor>,
    spawner: Spawner,
    _stops_monitor: DropGuard,
}

impl Locks {
    /// Starts a replica. Locks are available while a majority of the replicas is.
    ///
    /// # Errors
    ///
    /// See [`Replica::open`].
    pub async fn open(options: Options) -> Result<Self, Error> {
        let replica = Replicated::open(Table::default(), options).await?;
        let (spawner, stop) = (replica.spawner(), CancellationToken::new());
        let monitor = Arc::new(Monitor::new(replica));
        let running = monitor.clone();
        spawner.spawn(stop.clone().run_until_cancelled_owned(async move { running.run().await }));
        let shared = Shared { monitor, spawner, _stops_monitor: stop.drop_guard() };
        Ok(Locks { shared: Arc::new(shared), ttl: DEFAULT_LEASE })
    }

    /// Sets the lease of this handle's later calls, which is how long a failed holder blocks the others. It must be
    /// between a second and a day. The default is 10 s. Below 4 s, a change of the cluster's leader may cost the lock.
    #[must_use]
    pub fn lease(self, ttl: Duration) -> Self {
        Locks { ttl, ..self }
    }

    /// Waits until the caller holds the lock `name`. Callers get it in the order in which the cluster has accepted
    /// their calls. One that was cut off for a whole lease moves to the end.
    ///
    /// The call also waits while no majority is available. For a deadline, use `tokio::time::timeout`.
    ///
    /// # Errors
    ///
    /// Returns [`Error::Invalid`] if the lease is out of range, the name exceeds 64 KiB, or the cluster has 10,000
    /// holders and waiters. Any other error is the reason why the replica has stopped.
    ///
    /// # Cancel safety
    ///
    /// This method is cancel safe: a dropped call leaves the queue.
    pub async fn acquire(&self, name: &str) -> Result<LeaseGuard, Error> {
        self.campaign(name, "").await
    }

    /// Acquires the lock `name` if it is free, and otherwise returns `None`.
    ///
    /// # Errors
    ///
    /// As for [`acquire`](Self::acquire), and [`Error::Unavailable`] or [`Error::Unknown`] if no majority responds.
    /// After the latter, the lock may be blocked for one lease.
    pub async fn try_acquire(&self, name: &str) -> Result<Option<LeaseGuard>, Error> {
        self.claim(name, "", false).await
    }

    /// Waits until the caller is the leader of the election `name`. That is to [acquire](Self::acquire) the lock, with
    /// a value that others can [read](Self::holder), such as an address. Release the guard to resign.
    ///
    /// # Errors
    ///
    /// See [`acquire`](Self::acquire). The value counts towards the size of the name.
    pub async fn campaign(&self, name: &str, value: &str) -> Result<LeaseGuard, Error> {
        Ok(self.claim(name, value, true).await?.expect("a call that waits is not turned away"))
    }

    /// Returns the holder of a lock or the leader of an election, linearizably. It may have failed within its lease.
    ///
    /// # Errors
    ///
    /// See [`Replicated::read`].
    #[doc(alias = "leader")]
    pub async fn holder(&self, name: &str) -> Result<Option<Holder>, Error> {
        Ok(self.shared.monitor.replica.read(()).await?.holder(&name.into()))
    }

    /// Waits until the holder differs from `known`, and returns it. Holders in between may be skipped.
    ///
    /// # Errors
    ///
    /// See [`Replicated::read`].
    #[doc(alias = "observe")]
    pub async fn next_holder(&self, name: &str, known: Option<&Holder>) -> Result<Option<Holder>, Error> {
        let (monitor, name) = (&self.shared.monitor, name.into());
        let (current, _) = monitor.replica.read_indexed(()).await?;
        let differs = |(index, table): &(u64, Table)| *index >= current && table.holder(&name).as_ref() != known;
        let mut copies = monitor.table.subscribe();
        tokio::select! {
            biased;
            error = monitor.replica.stopped() => Err(error),
            Ok(copy) = copies.wait_for(differs) => Ok(copy.1.holder(&name)),
        }
    }

    /// Returns the replica, for its status and for changes of the members.
    pub fn replica(&self) -> &Replica<impl Send + use<>, impl Send + use<>> {
        &*self.shared.monitor.replica
    }

    /// Stops the replica. Its guards are lost, and their leases expire, so [release](LeaseGuard::release) them first.
    ///
    /// # Errors
    ///
    /// See [`Replica::shutdown`].
    pub async fn shutdown(&self) -> Result<(), Error> {
        self.replica().shutdown().await
    }

    async fn claim(&self, name: &str, value: &str, waits: bool) -> Result<Option<LeaseGuard>, Error> {
        let (Locks { shared, ttl }, bytes) = (self.clone(), name.len() + value.len());
        if !LEASES.contains(&ttl) {
            return Err(Error::Invalid(format!("the lease ({ttl:?}) must be between a second and a day")));
        }
        if bytes > MAX_CLAIM_BYTES {
            return Err(Error::Invalid(format!("a lock's name and value ({bytes} bytes) must not exceed 64 KiB")));
        }
        let (claim, (caller, guard)) =
            (Claim { id: env::random(), name: name.into(), value: value.into() }, oneshot::channel());
        self.shared
            .spawner
            .spawn(async move { Task { monitor: &shared.monitor, claim, ttl, waits }.run(caller).await });
        match guard.await {
            Ok(outcome) => outcome,
            Err(_) => Err(self.replica().stopped().await),
        }
    }
}

impl fmt::Debug for Locks {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Locks").field("replica", self.replica()).field("lease", &self.ttl).finish()
    }
}
