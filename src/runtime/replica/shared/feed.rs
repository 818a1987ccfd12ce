//! Passes the machine's events to its watchers.
//!
//! A watcher has only an index, and takes what follows from the one shared copy. So a slow watcher holds nothing up.

use crate::runtime::env::lock;
use crate::runtime::replica::machine::events::{Batch, Events};
use std::sync::Mutex;
use tokio::sync::{Notify, watch};

#[derive(Default)]
pub(crate) struct Feed {
    events: Mutex<Events>,
    /// Wakes the one task that wakes the watchers, so that the machine's work does not depend on their number.
    pub changed: Notify,
    /// Each watcher has a receiver. The value counts the timeouts that the replica has spent without a leader.
    pub wakeups: watch::Sender<u64>,
    /// Signals that a follower with watchers has new entries, and does not know yet that they are committed.
    pub uncommitted: Notify,
}

/// The events after an index may be incomplete.
pub(crate) struct Gone;

impl Feed {
    pub fn publish(&self, events: Events) {
        // The former copy is freed after the lock is released.
        let _former = std::mem::replace(&mut *lock(&self.events), events);
        if self.has_watchers() {
            self.changed.notify_one();
        }
    }

    pub fn has_watchers(&self) -> bool {
        !self.wakeups.is_closed()
    }

    /// Returns the first events after this index, if there are any yet.
    pub fn next_after(&self, index: u64) -> Result<Option<(u64, Batch)>, Gone> {
        let events = lock(&self.events);
        if index < events.horizon() { Err(Gone) } else { Ok(events.next_after(index)) }
    }
}
