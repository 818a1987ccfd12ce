//! The possession of a lock.

use crate::runtime::env::Clock;
use tokio::sync::{oneshot, watch};
use tokio::time::Instant;

/// The possession of one of the [`Locks`](super::Locks). Its lease is renewed in the background.
///
/// Dropping the guard releases the lock in the background, which [`shutdown`](super::Locks::shutdown) completes. If the
/// process exits first, the lease expires instead.
#[derive(Debug)]
#[must_use = "the lock is released when its guard is dropped"]
pub struct LeaseGuard {
    pub(super) token: u64,
    pub(super) clock: Clock,
    /// The time before which the lease cannot expire. The channel is closed when the renewals end.
    pub(super) deadline: watch::Receiver<Instant>,
    pub(super) release: Release,
}

/// Releases a lease when it is dropped.
#[derive(Debug)]
pub(super) struct Release {
    /// `None` once the release was requested.
    task: Option<oneshot::Sender<Ticket>>,
    /// A shutdown waits until this channel has no receiver.
    releases: watch::Sender<()>,
}

/// The request for a release. The lease's task drops it once that is done.
#[derive(Debug)]
pub(super) struct Ticket {
    _delays_shutdown: watch::Receiver<()>,
    _wakes_holder: oneshot::Sender<()>,
}

impl Release {
    pub fn new(releases: watch::Sender<()>) -> (Self, oneshot::Receiver<Ticket>) {
        let (task, requested) = oneshot::channel();
        (Release { task: Some(task), releases }, requested)
    }

    /// Returns a channel that is closed once the release is done.
    fn request(&mut self) -> Option<oneshot::Receiver<()>> {
        let task = self.task.take()?;
        let (holder, done) = oneshot::channel();
        // The task may have ended without a lease.
        let _ = task.send(Ticket { _delays_shutdown: self.releases.subscribe(), _wakes_holder: holder });
        Some(done)
    }
}

impl Drop for Release {
    fn drop(&mut self) {
        self.request();
    }
}

impl LeaseGuard {
    /// Returns the fencing token, which is larger than that of every earlier holder of this lock, across all restarts.
    /// After a restore that rests on the date, or on a [floor](super::Locks::set_token_floor).
    ///
    /// A paused holder may have lost the lock without knowing, so the protected resource must reject tokens below the
    /// largest that it has seen. A state machine on the same log can
    /// [check](crate::runtime::replica::Context::holds_lock) the token instead.
    pub fn token(&self) -> u64 {
        self.token
    }

    /// Returns `true` until the lock may be [lost](Self::lost).
    pub fn is_held(&self) -> bool {
        self.deadline.has_changed().is_ok() && self.clock.now() < *self.deadline.borrow()
    }

    /// Waits until the lock may be lost, because its lease could not be renewed in time, it was
    /// [revoked](super::Locks::revoke), or the replica has stopped. That is at least a tenth of the lease before
    /// another process can get it, unless an operator [forces](super::Locks::revoke_now) that. To continue, release
    /// the guard and acquire the lock again.
    ///
    /// # Cancel safety
    ///
    /// This method is cancel safe.
    pub async fn lost(&self) {
        passed(self.clock, self.deadline.clone()).await;
    }

    /// Releases the lock, and waits until the cluster has done so. If no majority responds within the replica's
    /// [timeout](crate::runtime::Options::timeout), the lease expires instead.
    pub async fn release(mut self) {
        if let Some(done) = self.release.request() {
            let _ = done.await;
        }
    }
}

/// Waits until the deadline has passed, or is no longer extended.
pub(super) async fn passed(clock: Clock, mut deadline: watch::Receiver<Instant>) {
    loop {
        let current = *deadline.borrow_and_update();
        if clock.now() >= current {
            return;
        }
        tokio::select! {
            biased;
            extended = deadline.changed() => if extended.is_err() {
                return;
            },
            () = clock.sleep_until(current) => return,
        }
    }
}
