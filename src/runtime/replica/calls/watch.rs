//! Watches: the events of a machine from an index on.

use super::replicated::Replicated;
use crate::runtime::env::lock;
use crate::runtime::replica::error::Error;
use crate::runtime::replica::machine::events::Batch;
use crate::runtime::replica::machine::memory::MemoryStateMachine;
use crate::runtime::replica::shared::Shared;
use crate::runtime::replica::shared::call::Action;
use crate::runtime::replica::shared::feed::Gone;
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::fmt;
use std::marker::PhantomData;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use tokio::sync::watch;
use tokio::task::coop::consume_budget;
use tokio::time::timeout;

/// The events of type `E` after an index. [`Replicated::watch`] returns it. It does not keep the replica running.
pub struct Watch<E> {
    shared: Arc<Shared>,
    /// The index of the last events that were returned.
    index: u64,
    wakeups: watch::Receiver<u64>,
    /// The value of `wakeups` that was last seen.
    timeouts: u64,
    event: PhantomData<fn() -> E>,
}

impl<M: MemoryStateMachine> Replicated<M> {
    /// Returns the events that the machine [emits](super::Context::emit) after the index `after`, each once and in
    /// order. `E` must be their type.
    ///
    /// Start from the index of a [read](Self::read_with), so that nothing falls between the two. To resume, pass the
    /// last index that you have seen, on any replica and also after a restart.
    ///
    /// A watcher never delays the replica, and has no buffer of its own. It can fall behind by the
    /// [events that the replica keeps](super::Options::event_bytes).
    ///
    /// # Errors
    ///
    /// - [`Error::EventsGone`] if this replica no longer has all events after the index, or the index is not one of
    ///   this cluster, as after a restore.
    /// - Those of [`read`](Self::read), if this replica has to catch up with the index first.
    #[doc(alias("subscribe", "change feed"))]
    pub async fn watch<E: Serialize + DeserializeOwned>(&self, after: u64) -> Result<Watch<E>, Error> {
        let shared = &self.0.shared;
        if after > applied_index(shared) {
            self.barrier().await?;
        }
        if !is_of_this_cluster(shared, after) || shared.machine.feed.next_after(after).is_err() {
            return Err(Error::EventsGone);
        }
        let wakeups = shared.machine.feed.wakeups.subscribe();
        let timeouts = *wakeups.borrow();
        Ok(Watch { shared: shared.clone(), index: after, wakeups, timeouts, event: PhantomData })
    }
}

fn applied_index(shared: &Shared) -> u64 {
    let position = shared.machine.applied.load(Relaxed);
    lock(&shared.machine.numbering).index(position)
}

/// The former cluster may have used each index between the backup's and the first one of the restored cluster.
fn is_of_this_cluster(shared: &Shared, index: u64) -> bool {
    let figures = lock(&shared.log.figures);
    let precedes_backup = figures.must_jump && index < figures.committed_index;
    drop(figures);
    !precedes_backup && index <= applied_index(shared) && lock(&shared.machine.numbering).is_since_last_jump(index)
}

impl<E: Serialize + DeserializeOwned> Watch<E> {
    /// Waits for the next command that has events, and returns its index and all of its events.
    ///
    /// # Errors
    ///
    /// No error skips an event.
    ///
    /// - [`Error::EventsGone`] if the watcher has fallen too far behind, or if `E` cannot read an event of another
    ///   [version](super::Upgrade). Read the state again, and start a new watch.
    /// - [`Error::Unavailable`] if the replica has had no leader for the [timeout](super::Options::timeout), so that it
    ///   may be missing events. Call again, or resume on another replica.
    /// - [`Error::Invalid`] if `E` is not the type of the events.
    /// - The reason why the replica has stopped, after its last event.
    ///
    /// # Cancel safety
    ///
    /// This method is cancel safe: dropping the future loses no event.
    pub async fn next(&mut self) -> Result<(u64, Vec<E>), Error> {
        // A watcher that catches up must let other tasks run.
        consume_budget().await;
        let mut stop = None;
        loop {
            // This comes first, so that the wait below misses no later event.
            let timeouts = *self.wakeups.borrow_and_update();
            if let Some((index, batch)) =
                self.shared.machine.feed.next_after(self.index).map_err(|Gone| Error::EventsGone)?
            {
                let events = self.decode(&batch)?;
                self.index = index;
                return Ok((index, events));
            }
            if let Some(reason) = stop {
                return Err(reason);
            }
            if std::mem::replace(&mut self.timeouts, timeouts) != timeouts && self.shared.leader().is_none() {
                return Err(self.shared.unavailable());
            }
            tokio::select! {
                biased;
                _ = self.wakeups.changed() => {}
                reason = self.shared.stopped() => stop = Some(reason),
            }
        }
    }

    fn decode(&self, batch: &Batch) -> Result<Vec<E>, Error> {
        batch.decode().map_err(|_| match batch.version != self.shared.settings.upgrades.version() {
            true => Error::EventsGone,
            false => Error::Invalid(format!("the machine's events are not of type {}", std::any::type_name::<E>())),
        })
    }
}

impl<E> fmt::Debug for Watch<E> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Watch").field("replica", &self.shared.id).field("index", &self.index).finish_non_exhaustive()
    }
}

/// Wakes the watchers of a replica when it has new events, and each time that it has had no leader for the timeout.
pub(crate) async fn wake_watchers(shared: &Shared) {
    let feed = &shared.machine.feed;
    let on_events = async {
        loop {
            feed.changed.notified().await;
            feed.wakeups.send_modify(|_| ());
        }
    };
    let on_outages = async {
        let mut view = shared.log.view.clone();
        while view.wait_for(|view| view.leader.is_none()).await.is_ok() {
            let has_leader = async { view.wait_for(|view| view.leader.is_some()).await.is_ok() };
            match timeout(shared.settings.timeout, has_leader).await {
                Ok(true) => {}
                Ok(false) => break,
                Err(_) => feed.wakeups.send_modify(|timeouts| *timeouts += 1),
            }
        }
    };
    // The leader reports a commit with its next entries or heartbeat, but answers a read at once. That of the locks
    // needs no turn of the machine.
    let on_entries = async {
        loop {
            feed.uncommitted.notified().await;
            let _ = shared.call(Action::ReadLocks).await;
        }
    };
    tokio::join!(biased; on_events, on_outages, on_entries);
}
