//! Follows a replica's copy of the table: wakes the waiters whose turn it is, and on the leader expires leases.

use super::countdown::{Countdowns, Tick};
use super::table::{Command, Table};
use crate::runtime::env::{self, Clock, Tunable, invariant, lock};
use crate::runtime::node;
use crate::runtime::replica::{Error, Replicated};
use crate::service::key_value::Key;
use std::collections::BTreeMap;
use std::sync::Mutex;
use std::time::Duration;
use tokio::sync::{oneshot, watch};
use tokio::time::{sleep, timeout};

/// The interval at which leases are counted down, and failed calls are retried.
pub(super) const TICK: Tunable<Duration> =
    Tunable::new("lock tick", Duration::from_millis(50), Duration::from_millis(25)..=Duration::from_millis(100));

pub(super) struct Monitor {
    pub replica: Replicated<Table>,
    pub clock: Clock,
    /// A recent copy, with the index of its last command.
    pub table: watch::Sender<(u64, Table)>,
    /// The local waiters of each lock, by lease.
    waiters: Mutex<BTreeMap<Key, BTreeMap<u64, oneshot::Sender<()>>>>,
}

/// Returns `true` if a retry may succeed, or else shows why the replica has stopped.
pub(super) fn is_transient(error: &Error) -> bool {
    matches!(error, Error::Unavailable(_) | Error::Unknown(_) | Error::Node(node::Error::Suspended(_)))
}

impl Monitor {
    pub fn new(replica: Replicated<Table>) -> Self {
        Monitor { replica, clock: Clock::current(), table: watch::Sender::default(), waiters: Mutex::default() }
    }

    /// Waits until the lease is the first in its queue.
    pub async fn turn(&self, name: &Key, lease: u64) {
        let (sender, woken) = oneshot::channel();
        lock(&self.waiters).entry(name.clone()).or_default().insert(lease, sender);
        if self.table.borrow().1.holder(name).is_none_or(|holder| holder.token() != lease) {
            woken.await.expect("only the senders of dropped receivers are discarded");
        }
    }

    /// Runs until the replica stops.
    pub async fn run(&self) {
        tokio::select! {
            biased;
            _ = self.replica.stopped() => {}
            () = self.follow() => {}
            () = self.count_down() => {}
        }
    }

    async fn follow(&self) {
        loop {
            // A new stream has no backlog, so one read covers any number of commands.
            let mut applied = self.replica.applied();
            if let Ok((index, table)) = self.replica.read_stale(()).await {
                invariant!(index >= self.table.borrow().0, "the copy of the table must not go back to {index}");
                self.table.send_replace((index, table.clone()));
                for (name, waiters) in &mut *lock(&self.waiters) {
                    if let Some(waiter) = table.holder(name).and_then(|holder| waiters.remove(&holder.token())) {
                        let _ = waiter.send(());
                    }
                }
            }
            if let Ok(None) = timeout(10 * TICK.get(), applied.next()).await {
                return;
            }
        }
    }

    async fn count_down(&self) {
        let mut countdowns = Countdowns::default();
        let mut last = self.clock.now();
        // The time at which each lease was first seen with its number of renewals, for an invariant alone.
        let mut seen = BTreeMap::new();
        loop {
            sleep(TICK.get()).await;
            lock(&self.waiters).retain(|_, waiters| {
                waiters.retain(|_, waiter| !waiter.is_closed());
                !waiters.is_empty()
            });
            let leases = self.table.borrow().1.leases.clone();
            let now = self.clock.now();
            if invariant::is_checked() {
                let renewals = leases.iter().map(|(id, lease)| (id, lease.renewals));
                seen = renewals.map(|renewal| (renewal, seen.get(&renewal).copied().unwrap_or(now))).collect();
            }
            countdowns.retain(|lease| leases.get(lease).is_some());
            // A holder gives up at its own deadline, so unlike the store's clients it needs no extension.
            countdowns.advance(leases.iter(), Tick::Passed(now - std::mem::replace(&mut last, now)));
            if self.replica.leader() == Some(self.replica.id()) {
                for (lease, renewals) in countdowns.take_expired() {
                    invariant!(
                        seen.get(&(lease, renewals))
                            .zip(leases.get(lease))
                            .is_some_and(|(since, current)| { now - *since >= Duration::from_millis(current.ttl) }),
                        "lease {lease} must not expire before its time has passed since renewal {renewals}"
                    );
                    let replica = self.replica.clone();
                    env::spawn(async move { replica.propose(Command::Expire { lease, renewals }).await });
                }
            }
        }
    }
}
