//! The task of one call for a lock: it queues a lease, renews it while the caller waits or holds, and releases it.

use super::guard::{LeaseGuard, passed};
use super::monitor::{Monitor, TICK, is_transient};
use super::table::{Claim, Command, Output};
use crate::runtime::env::invariant;
use crate::runtime::replica::Error;
use crate::service::key_value::keyspace::LEASES;
use std::ops::Add;
use std::pin::pin;
use std::time::Duration;
use tokio::sync::{oneshot, watch};
use tokio::time::{Instant, sleep};

/// Gets `None` if the lock is taken and the caller does not wait.
pub(super) type Caller = oneshot::Sender<Result<Option<LeaseGuard>, Error>>;

/// Returns the time until which a lease is safe to use, given when its last successful renewal was *sent*. The last
/// tenth allows for the drift of clocks, and for the holder to stop.
pub(super) fn deadline<T: Add<Duration, Output = T>>(sent: T, ttl: Duration) -> T {
    sent + (ttl - ttl / 10)
}

pub(super) struct Task<'a> {
    pub monitor: &'a Monitor,
    pub claim: Claim,
    pub ttl: Duration,
    pub waits: bool,
}

impl Task<'_> {
    pub async fn run(self, mut caller: Caller) {
        while !caller.is_closed() {
            let sent = self.monitor.clock.now();
            let ttl_millis = self.ttl.as_millis() as u64;
            let acquire = Command::Acquire { claim: self.claim.clone(), ttl_millis, waits: self.waits };
            let refusal = match self.monitor.replica.propose(acquire).await {
                Ok(Output::Leased(lease)) => {
                    let Some(waiting) = self.use_lease(lease, sent, caller).await else { return };
                    caller = waiting;
                    continue;
                }
                Err(error) if self.waits && is_transient(&error) || matches!(error, Error::OutputLost) => {
                    tracing::warn!("still waiting for the lock {:?}: {error}", self.claim.name);
                    sleep(TICK.get()).await;
                    continue;
                }
                Ok(Output::NoLease) => Ok(None),
                Ok(Output::Full) => {
                    Err(Error::Invalid(format!("the limit of {LEASES} holders and waiters is reached")))
                }
                Err(error) => Err(error),
            };
            return drop(caller.send(refusal));
        }
    }

    /// Returns the caller if the lease has ended before its turn.
    async fn use_lease(&self, lease: u64, sent: Instant, mut caller: Caller) -> Option<Caller> {
        let (extend, mut deadline) = watch::channel(deadline(sent, self.ttl));
        let (release, mut released) = oneshot::channel();
        let mut releaser = None;
        {
            let mut renewals = pin!(self.renew(lease, sent, extend));
            let turn = async {
                self.monitor.turn(&self.claim.name, lease).await;
                let _ = deadline.wait_for(|deadline| *deadline > self.monitor.clock.now() + self.ttl / 3).await;
            };
            tokio::select! {
                biased;
                () = &mut renewals => return Some(caller),
                () = caller.closed() => {}
                () = turn => invariant!(self.is_first(lease), "lease {lease} must be the first in its queue"),
            }
            let clock = self.monitor.clock;
            drop(caller.send(Ok(Some(LeaseGuard { token: lease, clock, deadline: deadline.clone(), release }))));
            tokio::select! {
                biased;
                () = passed(clock, deadline) => {}
                sender = &mut released => releaser = Some(sender),
                () = renewals => {}
            }
        }
        // The holder of a lost lock may still be stopping its work.
        let _releaser = match releaser {
            Some(sender) => sender,
            None => released.await,
        };
        let _ = self.monitor.replica.propose(Command::Release { lease }).await;
        None
    }

    fn is_first(&self, lease: u64) -> bool {
        self.monitor.table.borrow().1.holder(&self.claim.name).is_some_and(|holder| holder.token() == lease)
    }

    /// Renews the lease until it has ended or the replica has stopped.
    async fn renew(&self, lease: u64, mut renewed: Instant, extend: watch::Sender<Instant>) {
        loop {
            tokio::select! {
                biased;
                _ = self.monitor.replica.stopped() => return,
                () = self.monitor.clock.sleep_until(renewed + self.ttl / 3) => {}
            }
            let sent = self.monitor.clock.now();
            match self.monitor.replica.propose(Command::Renew { lease }).await {
                Ok(Output::Leased(_)) => {
                    extend.send_replace(deadline(sent, self.ttl));
                    renewed = sent;
                }
                Ok(_) => {
                    invariant!(
                        self.monitor.clock.now() >= *extend.borrow(),
                        "lease {lease} must last until its deadline"
                    );
                    return;
                }
                Err(_) => sleep(TICK.get()).await,
            }
        }
    }
}
