//! The task of one call for a lock: it queues a lease, renews it while the caller waits or holds, and releases it.

use super::guard::{Ticket, passed};
use crate::runtime::env::invariant;
use crate::runtime::node;
use crate::runtime::replica::locks::carrier::Carrier;
use crate::runtime::replica::locks::monitor::TICK;
use crate::runtime::replica::locks::{Change, Claim, Command};
use crate::runtime::replica::{Error, Replica};
use crate::service::key_value::keyspace::LEASES;
use std::ops::Add;
use std::time::Duration;
use tokio::sync::{oneshot, watch};
use tokio::time::{Instant, sleep};

/// Gets `None` if the lock is taken and the caller does not wait.
pub(super) type Caller = oneshot::Sender<Result<Option<Grant>, Error>>;

/// What the caller needs for its guard.
pub(super) struct Grant {
    pub token: u64,
    pub deadline: watch::Receiver<Instant>,
}

/// Returns the time until which a lease is safe to use, given when its last successful renewal was *sent*. The last
/// tenth allows for the drift of clocks, and for the holder to stop.
pub(super) fn deadline<T: Add<Duration, Output = T>>(sent: T, ttl: Duration) -> T {
    sent + (ttl - ttl / 10)
}

/// Returns `true` if a retry may succeed, or else shows why the replica has stopped.
fn is_transient(error: &Error) -> bool {
    matches!(error, Error::Unavailable(_) | Error::Unknown(_) | Error::Node(node::Error::Suspended(_)))
}

pub(super) struct Task {
    /// Keeps the replica running until the lease is released.
    pub replica: Replica<(), ()>,
    pub carrier: Carrier,
    pub claim: Claim,
    pub ttl: Duration,
    pub waits: bool,
}

impl Task {
    /// `released` gets a ticket when the caller drops its call or its guard.
    pub async fn run(self, mut caller: Caller, mut released: oneshot::Receiver<Ticket>) {
        while !caller.is_closed() {
            let sent = self.now();
            let ttl_millis = self.ttl.as_millis() as u64;
            let acquire = Command::Acquire { claim: self.claim.clone(), ttl_millis, waits: self.waits };
            let table = match self.carrier.submit(Change::Queue(acquire)).await {
                Ok(table) => table,
                Err(error) if self.waits && is_transient(&error) => {
                    tracing::warn!("still waiting for the lock {:?}: {error}", self.claim.name);
                    sleep(TICK.get()).await;
                    continue;
                }
                Err(error) => return drop(caller.send(Err(error))),
            };
            let lease = table.queues().lease_of(&self.claim);
            let is_taken = table.queues().first(&self.claim.name).is_some();
            let is_full = !table.queues().leases().has_room();
            drop(table);
            match lease {
                Some(lease) => match self.use_lease(lease, sent, caller, &mut released).await {
                    Some(waiting) => caller = waiting,
                    None => return,
                },
                None if is_taken && !self.waits => return drop(caller.send(Ok(None))),
                None if is_full => {
                    let reason = format!("the limit of {LEASES} holders and waiters is reached");
                    return drop(caller.send(Err(Error::Invalid(reason))));
                }
                // The obstacle has gone since the command was applied, or the lease has ended already.
                None => {}
            }
        }
    }

    /// Returns the caller if the lease has ended or was revoked before its turn.
    async fn use_lease(
        &self,
        lease: u64,
        sent: Instant,
        mut caller: Caller,
        released: &mut oneshot::Receiver<Ticket>,
    ) -> Option<Caller> {
        let view = self.carrier.view();
        let (extend, mut deadline) = watch::channel(deadline(sent, self.ttl));
        let mut renewals = Box::pin(self.renew_until_revoked(lease, sent, extend));
        let turn = async {
            view.turn(lease).await;
            let _ = deadline.wait_for(|deadline| *deadline > self.now() + self.ttl / 3).await;
        };
        let has_ended = tokio::select! {
            biased;
            () = &mut renewals => true,
            () = caller.closed() => false,
            () = turn => {
                invariant!(view.table().queues().is_first(lease), "lease {lease} must be the first in its queue");
                false
            }
        };
        if has_ended {
            // A lease that was revoked just as its turn came blocks the lock, and the retry would find it again.
            if view.table().queues().claim(lease).is_some() {
                self.release(lease).await;
            }
            return Some(caller);
        }
        // A caller that has left has also asked for the release.
        drop(caller.send(Ok(Some(Grant { token: lease, deadline: deadline.clone() }))));
        // This drops the renewals, which tells the guard that the lock is lost.
        let ticket = tokio::select! {
            biased;
            () = passed(view.clock, deadline) => None,
            ticket = &mut *released => Some(ticket),
            () = renewals => None,
        };
        // The holder of a lost lock may still be stopping its work.
        let _ticket = match ticket {
            Some(ticket) => ticket,
            None => released.await,
        };
        self.release(lease).await;
        None
    }

    /// If this fails, the lease expires.
    async fn release(&self, lease: u64) {
        let _ = self.carrier.submit(Change::Queue(Command::Release { lease })).await;
    }

    /// Renews the lease until it has ended or was revoked, or the replica has stopped.
    async fn renew_until_revoked(&self, lease: u64, renewed: Instant, extend: watch::Sender<Instant>) {
        tokio::select! {
            biased;
            _ = self.replica.stopped() => {}
            () = self.carrier.view().revoked(lease) => {}
            () = self.renew(lease, renewed, extend) => {}
        }
    }

    async fn renew(&self, lease: u64, mut renewed: Instant, extend: watch::Sender<Instant>) {
        let view = self.carrier.view();
        loop {
            view.clock.sleep_until(renewed + self.ttl / 3).await;
            let sent = self.now();
            let renewal = self.carrier.submit(Change::Queue(Command::Renew { lease })).await;
            match renewal.map(|table| table.is_live(lease)) {
                Ok(true) => {
                    extend.send_replace(deadline(sent, self.ttl));
                    renewed = sent;
                }
                Ok(false) => {
                    // A revocation is published before this answer, and would have ended the renewals.
                    invariant!(self.now() >= *extend.borrow(), "lease {lease} must last until its deadline");
                    return;
                }
                Err(_) => sleep(TICK.get()).await,
            }
        }
    }

    fn now(&self) -> Instant {
        self.carrier.view().clock.now()
    }
}
