//! Pushed data that waits in memory for the primary's order.

use crate::replication::gfs::Attempt;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// The memory for pushed data. Beyond it, a push waits.
const BYTES: usize = 96 << 20;

/// What an entry costs besides its data.
const OVERHEAD: u32 = 256;

pub(super) struct Staging {
    room: Arc<Semaphore>,
    entries: Mutex<BTreeMap<Attempt, (Staged, Instant)>>,
}

/// Data, and its share of the memory.
pub(super) struct Staged {
    pub bytes: Arc<Vec<u8>>,
    pub _room: OwnedSemaphorePermit,
}

impl Staging {
    pub fn new() -> Self {
        Staging { room: Arc::new(Semaphore::new(BYTES)), entries: Mutex::default() }
    }

    fn entries(&self) -> MutexGuard<'_, BTreeMap<Attempt, (Staged, Instant)>> {
        self.entries.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub async fn reserve(&self, bytes: u32) -> OwnedSemaphorePermit {
        self.room.clone().acquire_many_owned(bytes + OVERHEAD).await.expect("the semaphore is never closed")
    }

    /// Keeps the data of an attempt, in place of that of the operation's earlier attempts.
    pub fn insert(&self, data: Attempt, staged: Staged) {
        let mut entries = self.entries();
        while let Some((&earlier, _)) = entries.range(Attempt { number: 0, ..data }..data).next() {
            entries.remove(&earlier);
        }
        entries.insert(data, (staged, Instant::now()));
    }

    /// Removes data. A duplicate of the client's request therefore fails, and overwrites nothing.
    pub fn take(&self, data: Attempt) -> Option<Staged> {
        self.entries().remove(&data).map(|(staged, _)| staged)
    }

    /// Drops the data of attempts that their clients have given up.
    pub fn expire(&self, timeout: Duration) {
        self.entries().retain(|_, (_, since)| since.elapsed() < timeout);
    }
}
