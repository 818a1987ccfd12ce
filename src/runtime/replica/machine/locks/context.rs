//! What a state machine knows about the locks beside it.

use crate::runtime::replica::machine::context::Context;

impl Context<'_> {
    /// Returns whether `token` is the [fencing token](crate::runtime::lock::LeaseGuard::token) of the current holder of
    /// the lock `name`, among the [locks of this cluster](crate::runtime::Replicated::locks).
    ///
    /// That is so from the moment at which the lease gets the lock, until it is released, expires or is revoked. The
    /// answer depends only on the log, so it is the same on all replicas and at every replay. It is always `false` for
    /// a machine on disk, and for a context from [`new`](Self::new).
    pub fn holds_lock(&self, name: &str, token: u64) -> bool {
        self.lock_held_by(token) == Some(name)
    }

    /// Returns the name of the lock whose current holder has this token. See [`holds_lock`](Self::holds_lock).
    pub fn lock_held_by(&self, token: u64) -> Option<&str> {
        Some(&self.runtime?.locks.held_by(token)?.name)
    }
}
