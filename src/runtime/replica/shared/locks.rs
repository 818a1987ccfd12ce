//! The replica's copy of the table of locks, and the local callers that wait for it to change.

use crate::runtime::env::{Clock, Spawner, lock};
use crate::runtime::replica::machine::locks::table::Table;
use crate::service::key_value::Key;
use std::collections::BTreeMap;
use std::sync::Mutex;
use tokio::sync::{oneshot, watch};

pub(crate) struct LockView {
    pub(in crate::runtime) clock: Clock,
    /// Spawns tasks that crash with this replica in a simulation.
    pub(in crate::runtime) spawner: Spawner,
    table: watch::Sender<Table>,
    /// Changes with the table's number of revocations, so that a renewal does not wake the task of every lease.
    revocations: watch::Sender<u64>,
    /// The local waiters of each lock, by lease.
    waiters: Mutex<BTreeMap<Key, BTreeMap<u64, oneshot::Sender<()>>>>,
}

impl LockView {
    pub fn new() -> Self {
        LockView {
            clock: Clock::current(),
            spawner: Spawner::current(),
            table: watch::Sender::default(),
            revocations: watch::Sender::default(),
            waiters: Mutex::default(),
        }
    }

    /// The machine's thread must call this after each change of the table, and before it answers any call.
    pub fn publish(&self, table: Table) {
        let revocations = table.revocations();
        self.table.send_replace(table);
        self.revocations.send_if_modified(|known| std::mem::replace(known, revocations) != revocations);
    }

    /// Returns a copy that is at least as recent as each call that this replica has answered.
    pub fn table(&self) -> Table {
        self.table.borrow().clone()
    }

    pub fn subscribe(&self) -> watch::Receiver<Table> {
        self.table.subscribe()
    }

    /// Waits until the lease is revoked. It may also return if the lease has ended in another way.
    pub async fn revoked(&self, lease: u64) {
        let mut revocations = self.revocations.subscribe();
        while self.table.borrow().is_live(lease) {
            revocations.changed().await.expect("the sender is borrowed");
        }
    }

    /// Waits until the lease is the first in its queue.
    pub async fn turn(&self, name: &Key, lease: u64) {
        // The waiter registers first, so that it misses no change after the check.
        let (sender, woken) = oneshot::channel();
        lock(&self.waiters).entry(name.clone()).or_default().insert(lease, sender);
        if !self.table.borrow().queues().is_first(lease) {
            woken.await.expect("only the senders of dropped receivers are discarded");
        }
    }

    /// Wakes the waiters whose turn it is.
    pub fn wake_waiters(&self) {
        let table = self.table();
        for (name, waiters) in &mut *lock(&self.waiters) {
            if let Some(waiter) = table.queues().first(name).and_then(|lease| waiters.remove(&lease)) {
                let _ = waiter.send(());
            }
        }
    }

    /// Forgets the waiters that have left.
    pub fn prune_waiters(&self) {
        lock(&self.waiters).retain(|_, waiters| {
            waiters.retain(|_, waiter| !waiter.is_closed());
            !waiters.is_empty()
        });
    }
}
