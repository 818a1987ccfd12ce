//! What a reader sees of the locks.

use crate::runtime::replica::locks::{Claim, Table};
use std::sync::Arc;
use std::time::Duration;

/// The holder of a lock, or the leader of an election.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Holder {
    token: u64,
    value: Arc<str>,
}

impl Holder {
    pub(super) fn of(table: &Table, name: &str) -> Option<Self> {
        let token = table.queues().first(&name.into())?;
        Some(Holder { token, value: table.held_by(token)?.value.clone() })
    }

    /// Returns its [fencing token](super::LeaseGuard::token).
    pub fn token(&self) -> u64 {
        self.token
    }

    /// Returns the value of its [campaign](super::Locks::campaign), or the empty string for a plain lock.
    pub fn value(&self) -> &str {
        &self.value
    }
}

/// The lease of a holder or a waiter, as [`Locks::list`](super::Locks::list) returns it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LeaseInfo {
    claim: Claim,
    token: u64,
    ttl: Duration,
    state: LeaseState,
}

/// The place of a [lease](LeaseInfo) in the queue of its lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum LeaseState {
    /// It holds the lock.
    Holding,
    /// It held the lock, and was [revoked](super::Locks::revoke). It blocks the waiters until it ends.
    Revoked,
    /// It waits for the lock.
    Waiting,
}

impl LeaseInfo {
    pub(super) fn of(table: &Table, token: u64) -> Option<Self> {
        let queues = table.queues();
        let state = if !queues.is_first(token) {
            LeaseState::Waiting
        } else if table.is_live(token) {
            LeaseState::Holding
        } else {
            LeaseState::Revoked
        };
        let ttl = Duration::from_millis(queues.leases().get(token)?.ttl);
        Some(LeaseInfo { claim: queues.claim(token)?.clone(), token, ttl, state })
    }

    /// Returns the name of the lock.
    pub fn name(&self) -> &str {
        &self.claim.name
    }

    /// Returns the [fencing token](super::LeaseGuard::token). A waiter keeps its token when it gets the lock.
    pub fn token(&self) -> u64 {
        self.token
    }

    /// Returns the value of the [campaign](super::Locks::campaign), or the empty string for a plain lock.
    pub fn value(&self) -> &str {
        &self.claim.value
    }

    /// Returns the [length of the lease](super::Locks::lease), which each renewal starts again.
    pub fn ttl(&self) -> Duration {
        self.ttl
    }

    /// Returns whether it holds the lock or waits for it.
    pub fn state(&self) -> LeaseState {
        self.state
    }
}
