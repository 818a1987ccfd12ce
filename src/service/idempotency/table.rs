//! The keys with their outputs, in the order in which they expire.

use super::clock::{Clock, Schedule, Tick};
use crate::random::Random;
use imbl::{OrdMap, OrdSet};
use serde::{Deserialize, Serialize};
use std::iter;
use std::ops::Bound;
use std::time::Duration;

/// The bytes of memory that a record is assumed to take besides its key and its output.
const OVERHEAD: u64 = 200;

/// The most records that one entry of the log removes, which bounds its work. All replicas must use the same number.
pub(super) const REMOVALS: usize = 1024;

/// A key or an output.
pub trait Weight {
    /// Returns the bytes that it counts for in the [size](Table::bytes) of a table.
    fn weight(&self) -> u64;
}

/// What a [`Table`] keeps for a key.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Record<O> {
    /// The position of the request in the cluster's history: the index of a command, or a version of the store.
    pub(crate) index: u64,
    /// The reading of the clock from which the record may be removed.
    pub(crate) expires: u64,
    pub(crate) output: O,
}

/// The outputs of requests, by their keys. Clones use structural sharing.
///
/// A table has no clock until it is [started](Self::start). Until then it serves the log entries of Synod 0.1.1, and
/// its owner supplies the readings by which that release has removed keys.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Table<K: Ord, O> {
    records: OrdMap<K, Record<O>>,
    by_expiry: OrdSet<(u64, K)>,
    clock: Option<Clock>,
    bytes: u64,
    checksum: u64,
}

impl<K: Ord, O> Default for Table<K, O> {
    fn default() -> Self {
        Table { records: OrdMap::new(), by_expiry: OrdSet::new(), clock: None, bytes: 0, checksum: 0 }
    }
}

impl<K: Clone + Ord + Weight, O: Clone + Weight> Table<K, O> {
    /// Starts the clock at the reading `now`, unless it runs already. `retention_millis` sets the pace of the ticks.
    pub fn start(&mut self, now: u64, retention_millis: u64) {
        self.clock.get_or_insert(Clock::new(now, retention_millis));
    }

    /// Returns the record of a key, until it is removed.
    pub fn get(&self, key: &K) -> Option<&Record<O>> {
        self.records.get(key)
    }

    /// Keeps an output for at least `retention_millis`, in place of any other with its key.
    ///
    /// # Panics
    ///
    /// Panics if the clock was not [started](Self::start).
    pub fn keep(&mut self, key: K, index: u64, output: O, retention_millis: u64) {
        let clock = self.clock.as_mut().expect("the clock must be started");
        if self.records.is_empty() {
            // The margins of former keys no longer limit the ticks.
            *clock = Clock::new(clock.now, retention_millis);
        }
        let expires = clock.expiry(retention_millis);
        self.insert(key, Record { index, expires, output });
    }

    /// Advances the clock. The caller should then [remove](Self::remove_expired) what has expired.
    pub fn tick(&mut self, tick: Tick) {
        if let Some(clock) = &mut self.clock {
            clock.advance(tick);
        }
    }

    /// Removes a bounded number of the records that have expired. Returns the highest index among them.
    pub fn remove_expired(&mut self) -> Option<u64> {
        self.remove_until(self.clock?.now)
    }

    /// Returns when the table needs its next tick, or `None` while it needs none.
    pub fn schedule(&self) -> Option<Schedule> {
        let Clock { now, max_step } = self.clock?;
        let (first_expiry, _) = self.by_expiry.get_min()?;
        // Half a step leaves room for a tick that is late. Expired records need further entries to remove them.
        let interval = (max_step / 2).min(first_expiry.saturating_sub(now));
        Some(Schedule { now, interval: Duration::from_millis(interval) })
    }

    /// Returns the size of the table. Each key counts with its weight, that of its output, and 200 bytes.
    pub fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Returns a number that depends on the clock, and on the index and the expiry of each record, but on no output.
    pub fn checksum(&self) -> u64 {
        self.checksum.wrapping_add(self.clock.map_or(0, |clock| mix(clock.now, clock.max_step)))
    }

    /// Returns the clock, once it was started.
    pub fn clock(&self) -> Option<Clock> {
        self.clock
    }

    /// Returns the current records for a snapshot, in chunks of about `bytes`. It copies one chunk at a time.
    pub fn chunks(&self, bytes: u64) -> impl Iterator<Item = Vec<(K, Record<O>)>> + use<K, O> {
        let records = self.records.clone();
        let mut start = Bound::Unbounded;
        iter::from_fn(move || {
            let mut chunk = Vec::new();
            let mut size = 0;
            for (key, record) in records.range::<_, K>((start.clone(), Bound::Unbounded)) {
                chunk.push((key.clone(), record.clone()));
                size += weight(key, record);
                if size >= bytes {
                    break;
                }
            }
            start = Bound::Excluded(chunk.last()?.0.clone());
            Some(chunk)
        })
    }

    /// Takes the clock from a snapshot.
    pub fn restore_clock(&mut self, clock: Clock) {
        self.clock = Some(clock);
    }

    /// Adds a record whose expiry is given, such as one from a snapshot, in place of any other with its key.
    pub fn insert(&mut self, key: K, record: Record<O>) {
        self.remove(&key);
        self.bytes += weight(&key, &record);
        self.checksum = self.checksum.wrapping_add(mix(record.index, record.expires));
        self.by_expiry.insert((record.expires, key.clone()));
        self.records.insert(key, record);
    }

    /// Like [`remove_expired`](Self::remove_expired), at the reading `now`.
    pub(crate) fn remove_until(&mut self, now: u64) -> Option<u64> {
        let mut highest = None;
        for _ in 0..REMOVALS {
            let Some((_, key)) = self.by_expiry.get_min().filter(|(expires, _)| *expires <= now) else { break };
            highest = highest.max(self.remove(&key.clone()));
        }
        highest
    }

    pub(crate) fn last_expiry(&self) -> Option<u64> {
        self.by_expiry.get_max().map(|(expires, _)| *expires)
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (&K, &Record<O>)> {
        self.records.iter()
    }

    /// Returns the index of the record, if there was one.
    fn remove(&mut self, key: &K) -> Option<u64> {
        let (key, record) = self.records.remove_with_key(key)?;
        self.bytes -= weight(&key, &record);
        self.checksum = self.checksum.wrapping_sub(mix(record.index, record.expires));
        self.by_expiry.remove(&(record.expires, key));
        Some(record.index)
    }
}

fn weight(key: &impl Weight, record: &Record<impl Weight>) -> u64 {
    OVERHEAD + key.weight() + record.output.weight()
}

/// Replicas of Synod 0.1.1 compare the sum of these numbers with ours, so the function must not change.
fn mix(first: u64, second: u64) -> u64 {
    Random::new(Random::new(first).next_number() ^ second).next_number()
}
