//! Incremental saves, which write the keys that have changed, without the large siblings that those keys already had.
//!
//! A key that a change both removes and sets is *merged* with its earlier versions.

use super::{Clock, Storage, Versions};
use crate::crdt::Dot;
use crate::event::Data;
use crate::patch::{MapChange, Patch};
use crate::shared_map::SharedMap;
use crate::size;
use crate::time::vector::VectorClock;
use serde::{Serialize, de::DeserializeOwned};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Siblings of fewer bytes in total are written again, because omitting them would save little.
const MIN_OMITTED: u64 = 4096;

type Shared<V> = Arc<Versions<V>>;

impl<K, V> Patch for Storage<K, V>
where
    K: Data + Serialize + DeserializeOwned,
    V: Data + Serialize + DeserializeOwned,
{
    type Change = (
        (u64, VectorClock),
        MapChange<K, Arc<Versions<V>>>,
        MapChange<(Id, Option<K>), Arc<Versions<V>>>,
        MapChange<K, u64>,
    );

    fn change_since(&self, before: &Self) -> Option<Self::Change> {
        Some((
            (self.incarnation, self.membership.clone()),
            self.data.change_since(&before.data)?,
            self.hints.change_since(&before.hints)?,
            self.counters.change_since(&before.counters)?,
        ))
    }

    fn shorten_change(&self, (_, data, hints, _): &mut Self::Change) -> bool {
        shorten(&self.data, data) | shorten(&self.hints, hints)
    }

    fn apply(&mut self, (header, data, hints, counters): Self::Change) {
        (self.incarnation, self.membership) = header;
        apply(&mut self.data, data);
        apply(&mut self.hints, hints);
        self.counters.apply(counters);
    }

    fn follow(&mut self, now: &Self, _: Self::Change) {
        *self = now.clone();
    }
}

fn shorten<K: Data, V: Data>(before: &SharedMap<K, Shared<V>>, change: &mut MapChange<K, Shared<V>>) -> bool {
    let removals = change.removed.len();
    for (key, new) in change.set.iter_mut().filter(|(_, new)| new.siblings.len() > 1) {
        if let Some(difference) = before.get(&*key).and_then(|old| difference(old, new)) {
            *new = Arc::new(difference);
            change.removed.push(key.clone());
        }
    }
    change.removed.len() > removals
}

fn apply<K: Data, V: Data>(map: &mut SharedMap<K, Shared<V>>, change: MapChange<K, Shared<V>>) {
    let mut removed = BTreeMap::from_iter(change.removed.iter().filter_map(|key| map.remove_with_key(key)));
    for (key, mut versions) in change.set {
        if let Some(mut old) = removed.remove(&key) {
            Arc::make_mut(&mut old).merge(&versions);
            versions = old;
        }
        map.insert(key, versions);
    }
}

/// Returns versions whose merge into `old` gives `new`. There may be none if the key was deleted in between.
fn difference<V: Data>(old: &Versions<V>, new: &Versions<V>) -> Option<Versions<V>> {
    let (kept, added): (Vec<_>, Vec<_>) = new.siblings.iter().partition(|(dot, _)| old.clock.contains(*dot));
    let omitted: u64 = kept.iter().map(|(_, value)| size::of(value)).sum();
    (omitted >= MIN_OMITTED && new.covers(old)).then(|| Versions {
        clock: kept.iter().fold(new.clock.clone(), |clock, (dot, _)| without(&clock, *dot)),
        siblings: added.into_iter().cloned().collect(),
    })
}

fn without(clock: &Clock, dot: Dot) -> Clock {
    let mut runs = Vec::new();
    for &(node, first, last) in clock.runs() {
        if node == dot.author && (first..=last).contains(&dot.number) {
            runs.extend((first < dot.number).then(|| (node, first, dot.number - 1)));
            runs.extend((dot.number < last).then(|| (node, dot.number + 1, last)));
        } else {
            runs.push((node, first, last));
        }
    }
    Clock(runs)
}
