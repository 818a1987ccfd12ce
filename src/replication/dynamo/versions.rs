//! Dotted version vectors: the siblings of a key, and the writes that they replace.

use crate::crdt::Dot;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;

/// A set of writes to one key, each named by its [`Dot`]: its coordinator and that node's counter for the key.
///
/// The set is stored as runs of consecutive counters. Normally each coordinator has one run that starts at 1, which
/// makes it a version vector. A replica that has missed a write has a gap until it is repaired.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Clock(pub(super) Vec<(Id, u64, u64)>);

impl Clock {
    /// Returns each run, in ascending order: the coordinator, and the first and last counter.
    pub fn runs(&self) -> &[(Id, u64, u64)] {
        &self.0
    }

    /// Returns `true` if the set has this write.
    pub fn contains(&self, dot: Dot) -> bool {
        self.has_run((dot.author, dot.number, dot.number))
    }

    fn has_run(&self, (node, first, last): (Id, u64, u64)) -> bool {
        self.0.iter().any(|run| run.0 == node && run.1 <= first && last <= run.2)
    }

    /// Returns the highest counter of `node`, or 0.
    pub(super) fn last(&self, node: Id) -> u64 {
        self.0.iter().rfind(|run| run.0 == node).map_or(0, |run| run.2)
    }

    pub(super) fn add(&mut self, runs: &[(Id, u64, u64)]) {
        self.0.extend(runs);
        self.0.sort_unstable();
        self.0.dedup_by(|next, run| {
            let adjoins = next.0 == run.0 && next.1 <= run.2.saturating_add(1);
            if adjoins {
                run.2 = run.2.max(next.2);
            }
            adjoins
        });
    }
}

/// The state of a key: all writes that are known, and the values of those that no known write replaces.
///
/// Merging is commutative, associative and idempotent, so messages may be reordered and repeated.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Versions<V> {
    pub(super) clock: Clock,
    pub(super) siblings: Vec<(Dot, V)>,
}

/// [`Versions`] without the values, which the dots identify.
pub type Outline = Versions<()>;

impl<V> Default for Versions<V> {
    fn default() -> Self {
        Versions::delete(Clock::default())
    }
}

impl<V> Versions<V> {
    /// Returns the write of `value` under `dot`, which replaces the writes in `context`.
    pub fn put(mut context: Clock, dot: Dot, value: V) -> Self {
        context.add(&[(dot.author, dot.number, dot.number)]);
        Versions { clock: context, siblings: vec![(dot, value)] }
    }

    /// Returns the deletion of the writes in `context`.
    pub fn delete(context: Clock) -> Self {
        Versions { clock: context, siblings: Vec::new() }
    }

    /// Returns all writes that are known, whether or not they have been replaced.
    pub fn clock(&self) -> &Clock {
        &self.clock
    }

    /// Returns the current values, ordered by their dots.
    pub fn siblings(&self) -> &[(Dot, V)] {
        &self.siblings
    }

    /// Returns `true` if merging `other` would change nothing.
    pub fn covers<U>(&self, other: &Versions<U>) -> bool {
        other.clock.0.iter().all(|run| self.clock.has_run(*run))
            && !self.siblings.iter().any(|(dot, _)| other.replaces(*dot))
    }

    fn replaces(&self, dot: Dot) -> bool {
        self.clock.contains(dot) && self.siblings.iter().all(|(live, _)| *live != dot)
    }

    pub(super) fn outline(&self) -> Outline {
        Versions { clock: self.clock.clone(), siblings: self.siblings.iter().map(|(dot, _)| (*dot, ())).collect() }
    }
}

impl<V: Clone> Versions<V> {
    /// Adds the writes of `other`. A value remains unless one side knows a write that replaces it.
    pub fn merge(&mut self, other: &Self) {
        self.siblings.retain(|(dot, _)| !other.replaces(*dot));
        // Without this: mutant revives_replaced_values.
        self.siblings.extend(other.siblings.iter().filter(|(dot, _)| !self.clock.contains(*dot)).cloned());
        self.siblings.sort_by_key(|(dot, _)| *dot);
        self.clock.add(&other.clock.0);
    }
}
