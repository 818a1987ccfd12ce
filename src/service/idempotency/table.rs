//! The keys with their outputs, in the order in which they expire.

use super::clock::{Clock, Schedule, Tick};
use super::records::{Entry, Records};
use crate::random::Random;
use serde::{Deserialize, Serialize};
use std::fmt::{self, Debug, Formatter};
use std::iter;
use std::marker::PhantomData;
use std::time::Duration;

/// The bytes of memory that a record is assumed to take besides its key and its output.
const OVERHEAD: u64 = 48;

/// The most records that one entry of the log removes, which bounds its work. All replicas must use the same number.
pub(super) const REMOVALS: usize = 1024;

/// A key or an output.
pub trait Packed {
    /// Returns the bytes that the table keeps, and counts in its [size](Table::bytes). The table orders keys by them.
    fn pack(&self) -> Vec<u8>;

    /// The inverse of [`pack`](Self::pack). It may panic on any other bytes.
    fn unpack(bytes: &[u8]) -> Self;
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
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Table<K, O> {
    records: Records,
    clock: Option<Clock>,
    totals: Totals,
    types: PhantomData<fn() -> (K, O)>,
}

/// Sums over all records.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Totals {
    bytes: u64,
    checksum: u64,
}

impl Totals {
    fn add(&mut self, entry: Entry<'_>) {
        self.bytes += weight(entry);
        self.checksum = self.checksum.wrapping_add(mix(entry.index, entry.expires));
    }

    fn subtract(&mut self, entry: Entry<'_>) {
        self.bytes -= weight(entry);
        self.checksum = self.checksum.wrapping_sub(mix(entry.index, entry.expires));
    }
}

impl<K, O> Default for Table<K, O> {
    fn default() -> Self {
        Table { records: Records::default(), clock: None, totals: Totals::default(), types: PhantomData }
    }
}

impl<K: Packed + Debug, O: Packed + Debug> Debug for Table<K, O> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let records = fmt::from_fn(|f| f.debug_map().entries(self.iter()).finish());
        f.debug_struct("Table").field("records", &records).field("clock", &self.clock).finish()
    }
}

impl<K: Packed, O: Packed> Table<K, O> {
    /// Starts the clock at the reading `now`, unless it runs already. `retention_millis` sets the pace of the ticks.
    pub fn start(&mut self, now: u64, retention_millis: u64) {
        self.clock.get_or_insert(Clock::new(now, retention_millis));
    }

    /// Returns the record of a key, until it is removed.
    pub fn get(&self, key: &K) -> Option<Record<O>> {
        self.records.get(&key.pack()).map(record)
    }

    /// Keeps an output for at least `retention_millis`, in place of any other with its key.
    ///
    /// # Panics
    ///
    /// Panics if the clock was not [started](Self::start).
    pub fn keep(&mut self, key: K, index: u64, output: O, retention_millis: u64) {
        let clock = self.clock.as_mut().expect("the clock must be started");
        if self.records.first_expiry().is_none() {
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
        let first_expiry = self.records.first_expiry()?;
        // Half a step leaves room for a tick that is late. Expired records need further entries to remove them.
        let interval = (max_step / 2).min(first_expiry.saturating_sub(now));
        Some(Schedule { now, interval: Duration::from_millis(interval) })
    }

    /// Returns the size of the table. Each record counts as its [packed](Packed) key and output, and 48 bytes.
    pub fn bytes(&self) -> u64 {
        self.totals.bytes
    }

    /// Returns a number that depends on the clock, and on the index and the expiry of each record, but on no output.
    pub fn checksum(&self) -> u64 {
        self.totals.checksum.wrapping_add(self.clock.map_or(0, |clock| mix(clock.now, clock.max_step)))
    }

    /// Returns the clock, once it was started.
    pub fn clock(&self) -> Option<Clock> {
        self.clock
    }

    /// Returns the current records for a snapshot, in chunks of about `bytes`. It copies one chunk at a time.
    pub fn chunks(&self, bytes: u64) -> impl Iterator<Item = Vec<(K, Record<O>)>> + use<K, O> {
        let records = self.records.clone();
        let mut last_key: Option<Vec<u8>> = None;
        iter::from_fn(move || {
            let mut size = 0;
            let has_room = |entry: &Entry<'_>| {
                let has_room = size == 0 || size < bytes;
                size += weight(*entry);
                has_room
            };
            let entries = match &last_key {
                Some(key) => Vec::from_iter(records.after(key).take_while(has_room)),
                None => Vec::from_iter(records.iter().take_while(has_room)),
            };
            let chunk = Vec::from_iter(entries.iter().map(|entry| (K::unpack(entry.key), record(*entry))));
            last_key = Some(entries.last()?.key.into());
            Some(chunk)
        })
    }

    /// Takes the clock from a snapshot.
    pub fn restore_clock(&mut self, clock: Clock) {
        self.clock = Some(clock);
    }

    /// Adds a record whose expiry is given, such as one from a snapshot, in place of any other with its key.
    pub fn insert(&mut self, key: K, record: Record<O>) {
        let Record { index, expires, output } = record;
        let entry = Entry { key: &key.pack(), index, expires, output: &output.pack() };
        self.totals.add(entry);
        self.records.insert(entry, |replaced| self.totals.subtract(replaced));
    }

    /// Like [`remove_expired`](Self::remove_expired), at the reading `now`.
    pub(crate) fn remove_until(&mut self, now: u64) -> Option<u64> {
        let mut highest = None;
        for _ in 0..REMOVALS {
            if self.records.first_expiry().is_none_or(|expires| expires > now) {
                break;
            }
            self.records.remove_first(|entry| {
                self.totals.subtract(entry);
                highest = highest.max(Some(entry.index));
            });
        }
        highest
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (K, Record<O>)> {
        self.records.iter().map(|entry| (K::unpack(entry.key), record(entry)))
    }
}

fn record<O: Packed>(entry: Entry<'_>) -> Record<O> {
    Record { index: entry.index, expires: entry.expires, output: O::unpack(entry.output) }
}

fn weight(entry: Entry<'_>) -> u64 {
    OVERHEAD + (entry.key.len() + entry.output.len()) as u64
}

/// Replicas of Synod 0.1.1 compare the sum of these numbers with ours, so the function must not change.
fn mix(first: u64, second: u64) -> u64 {
    Random::new(Random::new(first).next_number() ^ second).next_number()
}
