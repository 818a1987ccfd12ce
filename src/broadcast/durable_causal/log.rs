//! The durable state of a process: snapshots, and the updates that are still retained.
//!
//! One save covers both, so they cannot disagree.

use super::Snapshot;
use crate::event::Data;
use crate::patch::{MapChange, Patch};
use crate::shared_map::SharedMap;
use crate::time::vector::VectorClock;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;

/// A payload with its position in the causal order.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Update<P> {
    /// The number of updates that the sender had delivered, including this one. Every causal predecessor has a smaller
    /// depth.
    pub depth: u64,
    /// The process that broadcast it.
    pub sender: Id,
    /// The sender's sequence number, starting at 1.
    pub number: u64,
    /// The payload.
    pub payload: P,
}

impl<P> Update<P> {
    /// Creates the update that brought `sender` to `version`.
    pub fn last_of(sender: Id, version: &VectorClock, payload: P) -> Self {
        Update { depth: version.events(), sender, number: version.get(sender), payload }
    }
}

/// The durable state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(bound(deserialize = "P: Clone + Deserialize<'de>, S: Deserialize<'de>"))]
pub struct Log<P, S> {
    /// The [format](super::DurableCausal::format) of updates and snapshots.
    pub format: u32,
    /// The updates that were delivered.
    pub version: VectorClock,
    /// The delivered updates that were discarded from the log. A snapshot includes each of them.
    pub forgotten: VectorClock,
    /// The retained updates, by sender and sequence number.
    pub updates: SharedMap<(Id, u64), Update<P>>,
    /// The snapshots, none of which includes another. There can be several between the arrival of a peer's snapshot and
    /// the application's next one.
    pub snapshots: Vec<Snapshot<S>>,
}

/// Returns the updates that a process with the version `has` lacks, in causal order. `has` must include all updates
/// that were discarded from the log.
pub fn lacking<P, S>(log: &Log<P, S>, mut has: VectorClock) -> impl Iterator<Item = &Update<P>> {
    std::iter::from_fn(move || {
        let next_of_each = log.version.iter().filter_map(|(sender, _)| log.updates.get(&(sender, has.get(sender) + 1)));
        next_of_each.min_by_key(|update| update.depth).inspect(|update| has.tick(update.sender))
    })
}

impl<P: Data, S> Log<P, S> {
    /// Creates an empty log.
    pub fn new(format: u32) -> Self {
        let (version, forgotten, updates, snapshots) = Default::default();
        Log { format, version, forgotten, updates, snapshots }
    }

    /// Appends an update if it is the next one from its sender. Returns `true` if it was appended.
    pub fn append(&mut self, update: &Update<P>) -> bool {
        let is_next = update.number == self.version.get(update.sender) + 1;
        if is_next {
            self.version.tick(update.sender);
            self.updates.insert((update.sender, update.number), update.clone());
        }
        is_next
    }

    /// Returns the updates that are in a snapshot.
    pub(super) fn covered(&self) -> VectorClock {
        let mut covered = VectorClock::default();
        self.snapshots.iter().for_each(|snapshot| covered.merge(&snapshot.version));
        covered
    }

    /// Keeps a snapshot in place of those that it contains.
    pub(super) fn keep(&mut self, snapshot: Snapshot<S>) {
        self.snapshots.retain(|kept| !kept.version.at_most(&snapshot.version));
        self.snapshots.push(snapshot);
    }

    pub(super) fn forget(&mut self, version: &VectorClock) {
        for (sender, last) in version.iter() {
            for key in Vec::from_iter(self.updates.range((sender, u64::MIN)..=(sender, last)).map(|(key, _)| *key)) {
                self.updates.remove(&key);
            }
        }
        self.forgotten.merge(version);
    }
}

/// A save writes the added and removed updates. It writes the snapshots only when there is a new one.
impl<P: Data + Serialize + DeserializeOwned, S: Data + Serialize + DeserializeOwned> Patch for Log<P, S> {
    type Change = (u32, VectorClock, VectorClock, MapChange<(Id, u64), Update<P>>);

    fn change_since(&self, before: &Self) -> Option<Self::Change> {
        if self.snapshots != before.snapshots {
            return None;
        }
        Some((self.format, self.version.clone(), self.forgotten.clone(), self.updates.change_since(&before.updates)?))
    }

    fn apply(&mut self, (format, version, forgotten, updates): Self::Change) {
        (self.format, self.version, self.forgotten) = (format, version, forgotten);
        self.updates.apply(updates);
    }

    fn follow(&mut self, now: &Self, _: Self::Change) {
        *self = now.clone();
    }
}
