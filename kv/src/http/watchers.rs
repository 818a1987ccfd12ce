//! Wakes the watchers whose prefix a change matches, and no others. Idle watchers add no work to reads, and a write
//! costs one lookup for each distinct length of prefix.

use std::collections::{BTreeMap, HashMap};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use synod::service::key_value::keyspace::Keyspace;
use tokio::sync::oneshot;

/// The shortest and longest time between two progress events. Proxies commonly time out after a minute.
const PROGRESS_MIN: Duration = Duration::from_secs(5);
const PROGRESS_MAX: Duration = Duration::from_secs(50);

/// What each idle watcher adds to that time, so that all together get at most 200 progress events a second.
const PROGRESS_EACH: Duration = Duration::from_millis(5);

/// The watchers of a node.
#[derive(Default)]
pub struct Watchers(Mutex<State>);

#[derive(Default)]
struct State {
    store: Keyspace,
    /// The idle watchers, by the length of their prefix, their prefix and their ID.
    idle: BTreeMap<usize, HashMap<String, Group>>,
    count: u32,
    next_id: u64,
}

type Group = HashMap<u64, oneshot::Sender<u64>>;

/// The registration of a watcher that has seen every change, cancelled on drop.
pub struct Idle<'a> {
    watchers: &'a Watchers,
    prefix: &'a str,
    id: u64,
    woken: oneshot::Receiver<u64>,
    /// The time until the watcher's next progress event.
    pub progress_interval: Duration,
}

impl Watchers {
    /// Returns the store as it was last published.
    pub fn store(&self) -> Keyspace {
        self.state().store.clone()
    }

    /// Publishes a newer store, and wakes the watchers of the keys that have changed.
    pub fn publish(&self, store: &Keyspace) {
        let mut state = self.state();
        let before = std::mem::replace(&mut state.store, store.clone()).map().version();
        if state.idle.is_empty() {
            return;
        }
        let Ok(changed) = store.keys_changed_since(before) else {
            return state.take_all().for_each(|group| wake(group, before));
        };
        let State { idle, count, .. } = &mut *state;
        for (version, key) in changed {
            for (length, groups) in idle.range_mut(..=key.len()) {
                if let Some(group) = key.get(..*length).and_then(|prefix| groups.remove(prefix)) {
                    *count -= group.len() as u32;
                    wake(group, version - 1);
                }
            }
        }
    }

    /// Registers a watcher that has seen the changes up to `version`. Returns `None` if there are newer ones.
    pub fn idle<'a>(&'a self, prefix: &'a str, version: u64) -> Option<Idle<'a>> {
        let mut state = self.state();
        if state.store.map().version() > version {
            return None;
        }
        let (id, (wake, woken)) = (state.next_id, oneshot::channel());
        state.next_id += 1;
        state.count += 1;
        state.idle.entry(prefix.len()).or_default().entry(prefix.to_string()).or_default().insert(id, wake);
        let progress_interval = (PROGRESS_EACH * state.count).clamp(PROGRESS_MIN, PROGRESS_MAX);
        Some(Idle { watchers: self, prefix, id, woken, progress_interval })
    }

    /// Ends the streams of all idle watchers.
    pub fn disconnect(&self) {
        self.state().take_all().for_each(drop);
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl State {
    fn take_all(&mut self) -> impl Iterator<Item = Group> + use<> {
        self.count = 0;
        std::mem::take(&mut self.idle).into_values().flat_map(HashMap::into_values)
    }
}

fn wake(group: Group, unchanged_until: u64) {
    group.into_values().for_each(|watcher| _ = watcher.send(unchanged_until));
}

impl Idle<'_> {
    /// Waits for a matching change, and returns a version up to which there was none. Returns `None` if the stream must
    /// end.
    pub async fn woken(&mut self) -> Option<u64> {
        (&mut self.woken).await.ok()
    }

    /// Returns a version up to which there was no matching change, or `None` if the stream must end.
    pub fn progress(mut self) -> Option<u64> {
        // Under the lock, no change can be published between the two checks.
        let state = self.watchers.state();
        match self.woken.try_recv() {
            Ok(version) => Some(version),
            Err(oneshot::error::TryRecvError::Empty) => Some(state.store.map().version()),
            Err(oneshot::error::TryRecvError::Closed) => None,
        }
    }
}

impl Drop for Idle<'_> {
    fn drop(&mut self) {
        let State { idle, count, .. } = &mut *self.watchers.state();
        let Some(groups) = idle.get_mut(&self.prefix.len()) else { return };
        if let Some(group) = groups.get_mut(self.prefix) {
            *count -= u32::from(group.remove(&self.id).is_some());
            if group.is_empty() {
                groups.remove(self.prefix);
            }
        }
        if groups.is_empty() {
            idle.remove(&self.prefix.len());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures_util::FutureExt;
    use synod::consensus::raft::StateMachine;
    use synod::service::key_value::Condition;
    use synod::service::key_value::keyspace::Action;

    fn put(store: &mut Keyspace, key: &str) {
        store.apply(&Action::Put { key: key.into(), value: "".into(), condition: Condition::Always });
    }

    #[test]
    fn a_change_wakes_only_the_watchers_of_its_prefixes() {
        let (watchers, mut store) = (Watchers::default(), Keyspace::default());
        let prefixes = ["", "é", "é/1", "é/1", "é/12", "x"];
        let mut idle = prefixes.map(|prefix| watchers.idle(prefix, 0).expect("no changes"));
        ["a", "é/2", "é/1"].into_iter().for_each(|key| put(&mut store, key));
        watchers.publish(&store);
        let woken = idle.each_mut().map(|idle| idle.woken().now_or_never().flatten());
        assert_eq!(woken, [Some(0), Some(1), Some(2), Some(2), None, None]);
        assert!(watchers.idle("x", 2).is_none(), "a watcher that is behind must read the changes first");
        let [.., quiet] = idle;
        assert_eq!(quiet.progress(), Some(3));
    }

    #[test]
    fn a_gap_in_the_history_wakes_every_watcher_without_progress() {
        let (watchers, mut store) = (Watchers::default(), Keyspace::with_history(0));
        let idle = watchers.idle("a", 0).expect("no changes");
        put(&mut store, "a");
        watchers.publish(&store);
        assert_eq!(idle.progress(), Some(0));
    }

    #[test]
    fn progress_events_are_rate_limited_and_registrations_do_not_leak() {
        let watchers = Watchers::default();
        let idle: Vec<_> = (0..10_000).filter_map(|_| watchers.idle("a", 0)).collect();
        assert_eq!([idle[0].progress_interval, idle[9_999].progress_interval], [PROGRESS_MIN, PROGRESS_MAX]);
        drop(idle);
        let state = watchers.state();
        assert_eq!((state.count, state.idle.len()), (0, 0));
    }
}
