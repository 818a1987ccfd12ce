//! The application's handle to the locks.

use super::claim::{Grant, Task};
use super::guard::Release;
use super::{Holder, LeaseGuard, LeaseInfo};
use crate::runtime::env;
use crate::runtime::replica::locks::carrier::Carrier;
use crate::runtime::replica::locks::{Change, Claim, MAX_FLOOR, Queues};
use crate::runtime::replica::{Error, MemoryStateMachine, Options, Replica, Replicated};
use std::fmt;
use std::ops::RangeInclusive;
use std::time::Duration;
use tokio::sync::oneshot;

const DEFAULT_LEASE: Duration = Duration::from_secs(10);
const LEASES: RangeInclusive<Duration> = Duration::from_secs(1)..=Duration::from_secs(24 * 3600);

/// The largest size of a name and a value together.
const MAX_CLAIM_BYTES: usize = 64 << 10;

/// The named locks of a cluster. See [the module](super) for an example.
///
/// Clones share the replica. They and their guards keep it running, like any other handle. Locks are not reentrant.
#[derive(Clone)]
pub struct Locks {
    replica: Replica<(), ()>,
    carrier: Carrier,
    ttl: Duration,
}

impl<M: MemoryStateMachine> Replicated<M> {
    /// Returns the locks of this cluster. They use its log, members and backups, and the machine can
    /// [check](crate::runtime::replica::Context::holds_lock) their tokens.
    ///
    /// Each operation on a lock takes an index of the log, but does not reach the machine or the stream of
    /// [applied](Replica::applied) commands. During an upgrade from a release of Synod without these locks, calls wait
    /// until all members are upgraded.
    ///
    /// A replica applies an operation as soon as it is committed, so a renewal waits for no command, query or snapshot.
    /// It does wait for flow control: if the machines of a majority are [8 MiB](Options::log_bytes) of commands behind
    /// the log, or the operations that its own machine has not reached are half of that.
    ///
    /// An operation may overtake proposals that have not returned. If a release does, their token is no longer current.
    ///
    /// An application that takes no lock writes nothing for locks, to its log or to its snapshots. A restored or
    /// recovered cluster revokes the leases that it finds before it grants one, and otherwise about half a second after
    /// it has a leader.
    pub fn locks(&self) -> Locks {
        Locks { replica: self.untyped(), carrier: Carrier::of(self), ttl: DEFAULT_LEASE }
    }
}

impl Locks {
    /// Starts a replica of a cluster that has only locks. They are available while a majority of the replicas is.
    /// An application with replicated data should use [`Replicated::locks`] instead.
    ///
    /// # Errors
    ///
    /// See [`Replica::open`].
    pub async fn open(options: Options) -> Result<Self, Error> {
        Ok(Replicated::open(Queues::default(), options).await?.locks())
    }

    /// Sets the lease of this handle's later calls, which is how long a failed holder blocks the others. It must be
    /// between a second and a day. The default is 10 s. Below 4 s, a change of the cluster's leader may cost the lock.
    ///
    /// A guard renews its lease after each third of it, and is lost nine tenths of a lease after it has sent the last
    /// successful renewal. The lock passes on one lease after that renewal, plus up to 0.1 s and a commit.
    ///
    /// The leader commits how much of each lease has passed, and a replica that restarts or joins counts on from there.
    /// While the cluster commits, a restart therefore adds at most about half a lease.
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

    /// Runs `job` while this process leads the election `name`, and passes it the fencing token. Returns the job's
    /// output, once the lock is released. `value` is that of [`campaign`](Self::campaign).
    ///
    /// If the lock is [lost](LeaseGuard::lost), the job's future is dropped. The process then campaigns again, and
    /// starts the job anew with the next token. A job that blocks its thread cannot be stopped, so resources must
    /// still check the token.
    ///
    /// # Errors
    ///
    /// See [`acquire`](Self::acquire).
    ///
    /// # Cancel safety
    ///
    /// Dropping the future drops the job, and releases the lock in the background.
    #[doc(alias("singleton", "with_lock"))]
    pub async fn lead<F: Future>(
        &self,
        name: &str,
        value: &str,
        mut job: impl FnMut(u64) -> F,
    ) -> Result<F::Output, Error> {
        loop {
            let guard = self.campaign(name, value).await?;
            let output = tokio::select! {
                biased;
                () = guard.lost() => None,
                output = job(guard.token()) => Some(output),
            };
            guard.release().await;
            if let Some(output) = output {
                return Ok(output);
            }
        }
    }

    /// Returns the holder of a lock or the leader of an election, linearizably. It may have failed within its lease.
    /// A holder that was [revoked](Self::revoke) does not count.
    ///
    /// # Errors
    ///
    /// See [`Replicated::read`].
    #[doc(alias = "leader")]
    pub async fn holder(&self, name: &str) -> Result<Option<Holder>, Error> {
        Ok(Holder::of(&self.carrier.read().await?, name))
    }

    /// Waits until the holder differs from `known`, and returns it. Holders in between may be skipped.
    ///
    /// # Errors
    ///
    /// See [`Replicated::read`].
    #[doc(alias = "observe")]
    pub async fn next_holder(&self, name: &str, known: Option<&Holder>) -> Result<Option<Holder>, Error> {
        self.carrier.read().await?;
        let other_holder = |table: &_| Some(Holder::of(table, name)).filter(|holder| holder.as_ref() != known);
        tokio::select! {
            biased;
            error = self.replica.stopped() => Err(error),
            holder = self.carrier.view().watch_holder(name, other_holder) => Ok(holder),
        }
    }

    /// Returns the holders and waiters of all locks, linearizably. They are sorted by name, and then in the order in
    /// which they get the lock.
    ///
    /// # Errors
    ///
    /// See [`Replicated::read`].
    pub async fn list(&self) -> Result<Vec<LeaseInfo>, Error> {
        let table = self.carrier.read().await?;
        Ok(table.queues().in_order().filter_map(|token| LeaseInfo::of(&table, token)).collect())
    }

    /// Takes the lock `name` from the holder with this token. Returns `false`, and does nothing, if that lock has no
    /// such lease. So a late or repeated call cannot affect a successor.
    ///
    /// The token is no longer [current](crate::runtime::replica::Context::holds_lock), and the lease cannot be renewed.
    /// The guard is [lost](LeaseGuard::lost) when its replica learns of that, or else at its usual deadline. The next
    /// waiter gets the lock once the guard is released or the lease has expired, so two guards are never held at once.
    ///
    /// If the token is a waiter's, its call moves to the end of the queue, with a new token.
    ///
    /// # Errors
    ///
    /// See [`Replica::propose`]. The call can be repeated after any error.
    pub async fn revoke(&self, name: &str, token: u64) -> Result<bool, Error> {
        self.revoke_lease(name, token, false).await
    }

    /// Like [`revoke`](Self::revoke), but the next waiter gets the lock at once. Use it for a holder that is known to
    /// be dead.
    ///
    /// **A holder that still runs may believe that it has the lock** until its replica learns otherwise, or until its
    /// deadline. Only the fencing token protects a resource meanwhile.
    ///
    /// # Errors
    ///
    /// See [`revoke`](Self::revoke).
    #[doc(alias("force_unlock", "break_lock"))]
    pub async fn revoke_now(&self, name: &str, token: u64) -> Result<bool, Error> {
        self.revoke_lease(name, token, true).await
    }

    /// Makes the token of every later holder, of any lock, exceed `floor`. Tokens never decrease, so the call can be
    /// repeated at every start. Current holders keep their tokens. A waiter whose token is too low queues again.
    ///
    /// Tokens grow by themselves, also after a restore. They need a floor if the date was wrong at a restore, or if a
    /// resource has seen the tokens of another lock service.
    ///
    /// Each cluster starts its tokens at the replicated time of its first lock operation, in microseconds. That date
    /// must be later than those at which earlier clusters started theirs, by a microsecond for each lease that they
    /// have granted. Any backup can then be restored any number of times. If the date is not even later than the
    /// backup's tokens, the cluster skips 2<sup>32</sup> of them, which does not cover a second restore of the same
    /// backup.
    ///
    /// A floor is part of later backups, but not of earlier ones.
    ///
    /// # Errors
    ///
    /// Returns [`Error::Invalid`] if `floor` exceeds 2<sup>62</sup>. Otherwise see [`revoke`](Self::revoke).
    pub async fn set_token_floor(&self, floor: u64) -> Result<(), Error> {
        if floor > MAX_FLOOR {
            return Err(Error::Invalid(format!(
                "the floor of the tokens ({floor}) must be at most 2^62 ({MAX_FLOOR})"
            )));
        }
        self.carrier.submit(Change::Floor(floor)).await.map(drop)
    }

    /// Returns the replica whose log has these locks, for its status, backups and changes of the members. For
    /// [`Replicated::locks`] that is the application's replica.
    pub fn replica(&self) -> &Replica<impl Send + use<>, impl Send + use<>> {
        &self.replica
    }

    /// Stops the [replica](Self::replica), including the application's machine if it has one. It first releases the
    /// locks whose guards were dropped. The other guards are lost, and their leases expire.
    ///
    /// # Errors
    ///
    /// See [`Replica::shutdown`].
    pub async fn shutdown(&self) -> Result<(), Error> {
        self.replica().shutdown().await
    }

    async fn revoke_lease(&self, name: &str, lease: u64, is_forced: bool) -> Result<bool, Error> {
        // A token never passes to another lease, so the check need not be atomic with the change.
        let exists = self.carrier.read().await?.queues().claim(lease).is_some_and(|claim| *claim.name == *name);
        if exists {
            self.carrier.submit(Change::Revoke { lease, is_forced }).await?;
        }
        Ok(exists)
    }

    async fn claim(&self, name: &str, value: &str, waits: bool) -> Result<Option<LeaseGuard>, Error> {
        let ttl = self.ttl;
        let bytes = name.len() + value.len();
        if !LEASES.contains(&ttl) {
            return Err(Error::Invalid(format!("the lease ({ttl:?}) must be between a second and a day")));
        }
        if bytes > MAX_CLAIM_BYTES {
            return Err(Error::Invalid(format!("a lock's name and value ({bytes} bytes) must not exceed 64 KiB")));
        }
        let claim = Claim { id: env::random(), name: name.into(), value: value.into() };
        let view = self.carrier.view();
        let task = Task { replica: self.replica.clone(), carrier: self.carrier.clone(), claim, ttl, waits };
        let (caller, granted) = oneshot::channel();
        // It exists before the lease, so that a shutdown also waits for a call that was dropped in the queue.
        let (release, released) = Release::new(view.releases.clone());
        view.spawner.spawn(task.run(caller, released));
        let Ok(grant) = granted.await else { return Err(self.replica.stopped().await) };
        Ok(grant?.map(|Grant { token, deadline }| LeaseGuard { token, clock: view.clock, deadline, release }))
    }
}

impl fmt::Debug for Locks {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Locks").field("replica", self.replica()).field("lease", &self.ttl).finish()
    }
}
