//! The replica's copy of the table of locks, and the local callers that wait for it to change.

use crate::runtime::env::{Clock, Spawner, lock};
use crate::runtime::replica::machine::locks::table::Table;
use crate::service::key_value::Key;
use std::collections::BTreeMap;
use std::sync::Mutex;
use tokio::sync::watch;

pub(crate) struct LockView {
    pub(in crate::runtime) clock: Clock,
    /// Spawns tasks that crash with this replica in a simulation.
    pub(in crate::runtime) spawner: Spawner,
    /// Each call or guard that was dropped has a receiver, until its lease is released.
    pub(in crate::runtime) releases: watch::Sender<()>,
    table: watch::Sender<Table>,
    /// Changes with the table's number of revocations, so that a renewal does not wake the task of every lease.
    revocations: watch::Sender<u64>,
    listeners: Mutex<BTreeMap<Topic, watch::Sender<()>>>,
}

/// What a caller waits for. A change of the table wakes only the callers of the topics that it concerns.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Topic {
    /// This lease has become the first in its queue.
    Turn(u64),
    /// The lock with this name may have another holder.
    Holder(Key),
}

/// A caller's interest in a topic, which is forgotten with the last one.
struct Listener<'v> {
    view: &'v LockView,
    topic: Topic,
    changes: Option<watch::Receiver<()>>,
}

impl LockView {
    pub fn new() -> Self {
        LockView {
            clock: Clock::current(),
            spawner: Spawner::current(),
            releases: watch::Sender::default(),
            table: watch::Sender::default(),
            revocations: watch::Sender::default(),
            listeners: Mutex::default(),
        }
    }

    /// The driver must call this after each change of the table, and before it answers any call.
    pub fn publish(&self, table: Table) {
        let revocations = table.revocations();
        let former = self.table.send_replace(table.clone());
        self.revocations.send_if_modified(|known| std::mem::replace(known, revocations) != revocations);
        let listeners = lock(&self.listeners);
        if listeners.is_empty() {
            return;
        }
        for name in table.names_changed_since(&former) {
            let turn = table.queues().first(name).map(Topic::Turn);
            for topic in turn.into_iter().chain([Topic::Holder(name.clone())]) {
                if let Some(changes) = listeners.get(&topic) {
                    changes.send_replace(());
                }
            }
        }
    }

    /// Returns a copy that is at least as recent as each call that this replica has answered.
    pub fn table(&self) -> Table {
        self.table.borrow().clone()
    }

    /// Waits until a lease exists.
    pub async fn any_lease(&self) {
        let mut tables = self.table.subscribe();
        let _ = tables.wait_for(|table| !table.queues().is_empty()).await;
    }

    /// Waits until the lease is revoked. It may also return if the lease has ended in another way.
    pub async fn revoked(&self, lease: u64) {
        let mut revocations = self.revocations.subscribe();
        while self.table.borrow().is_live(lease) {
            revocations.changed().await.expect("the sender is borrowed");
        }
    }

    /// Waits until the lease is the first in its queue.
    pub async fn turn(&self, lease: u64) {
        self.wait_for(Topic::Turn(lease), |table| table.queues().is_first(lease).then_some(())).await;
    }

    /// Waits until `select` finds something in the table. That must depend only on the holder of the lock `name`.
    pub async fn watch_holder<T>(&self, name: &str, select: impl Fn(&Table) -> Option<T>) -> T {
        self.wait_for(Topic::Holder(name.into()), select).await
    }

    async fn wait_for<T>(&self, topic: Topic, select: impl Fn(&Table) -> Option<T>) -> T {
        // The caller registers first, so that it misses no change after its check.
        let changes = lock(&self.listeners).entry(topic.clone()).or_default().subscribe();
        let mut listener = Listener { view: self, topic, changes: None };
        let changes = listener.changes.insert(changes);
        loop {
            if let Some(found) = select(&self.table.borrow()) {
                return found;
            }
            changes.changed().await.expect("the sender stays while it has a receiver");
        }
    }
}

impl Drop for Listener<'_> {
    fn drop(&mut self) {
        let mut listeners = lock(&self.view.listeners);
        // The receiver must go while the lock is held, or two that leave together would each count the other.
        self.changes = None;
        if listeners.get(&self.topic).is_some_and(watch::Sender::is_closed) {
            listeners.remove(&self.topic);
        }
    }
}
