//! Linearizability: every operation takes effect atomically between its invocation and response.
//!
//! Source: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 7.2; Herlihy and Wing, *Linearizability: A
//! Correctness Condition for Concurrent Objects* (1990).
//!
//! Cost: k pending operations have at most k! · e partial linearizations, each with its own copy of the object. There
//! are usually far fewer, because linearizations with the same object state and responses are merged. A response or a
//! crash visits each one once.

use super::{Call, HistoryChecker, Object};
use crate::rename::{self, Rename, Renaming};
use stateright::actor::Id;
use std::collections::{BTreeMap, BTreeSet};

/// An incremental linearizability checker. It is exact: it reports a violation as soon as no linearization remains, and
/// no earlier.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Linearizable<O: Object> {
    /// The pending operations.
    open: BTreeMap<Call, O::Operation>,
    /// Every possible linearization of the history so far. Empty if the history is not linearizable.
    ways: BTreeSet<Way<O>>,
}

/// A partial linearization.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Way<O: Object> {
    /// The state of the object.
    object: O,
    /// The responses of the pending operations that have already taken effect.
    happened: BTreeMap<Call, O::Answer>,
    /// The operations that a crash interrupted and that have not taken effect yet, sorted.
    adrift: Vec<O::Operation>,
}

impl<O> Rename for Linearizable<O>
where
    O: Object<Operation: Rename, Answer: Rename> + Rename,
{
    fn rename(&self, to: &Renaming) -> Self {
        let Linearizable { open, ways } = self;
        Linearizable { open: open.rename(to), ways: ways.rename(to) }
    }
}

impl<O> Rename for Way<O>
where
    O: Object<Operation: Rename, Answer: Rename> + Rename,
{
    fn rename(&self, to: &Renaming) -> Self {
        let Way { object, happened, adrift } = self;
        Way { object: object.rename(to), happened: happened.rename(to), adrift: rename::sorted(adrift, to) }
    }
}

impl<O: Object> Linearizable<O> {
    /// Creates a checker with `object` as the initial state.
    pub fn new(object: O) -> Self {
        let way = Way { object, happened: BTreeMap::new(), adrift: Vec::new() };
        Linearizable { open: BTreeMap::new(), ways: BTreeSet::from([way]) }
    }

    /// Adds every linearization that can extend the current ones before the next event.
    fn let_happen(&mut self) {
        let mut new: Vec<_> = self.ways.iter().cloned().collect();
        while let Some(way) = new.pop() {
            for next in self.open.iter().filter_map(|(call, operation)| way.with(*call, operation)) {
                if self.ways.insert(next.clone()) {
                    new.push(next);
                }
            }
            for next in (0..way.adrift.len()).map(|place| way.with_adrift(place)) {
                if self.ways.insert(next.clone()) {
                    new.push(next);
                }
            }
        }
    }

    /// Replaces each linearization by the result of `keep`, or removes it.
    fn keep(&mut self, keep: impl Fn(Way<O>) -> Option<Way<O>>) {
        self.ways = std::mem::take(&mut self.ways).into_iter().filter_map(keep).collect();
    }
}

impl<O: Object> Way<O> {
    /// Extends the linearization by a pending operation, unless that has already taken effect.
    fn with(&self, call: Call, operation: &O::Operation) -> Option<Self> {
        if self.happened.contains_key(&call) {
            return None;
        }
        let mut next = self.clone();
        let answer = next.object.apply(operation);
        next.happened.insert(call, answer);
        Some(next)
    }

    /// Extends the linearization by an operation that a crash interrupted.
    fn with_adrift(&self, place: usize) -> Self {
        let mut next = self.clone();
        let operation = next.adrift.remove(place);
        next.object.apply(&operation);
        next
    }
}

impl<O: Object> HistoryChecker for Linearizable<O> {
    type Operation = O::Operation;
    type Answer = O::Answer;

    fn call(&mut self, call: Call, operation: O::Operation) {
        let before = self.open.insert(call, operation);
        assert!(before.is_none(), "{call:?} is already pending");
        self.let_happen();
    }

    fn answer(&mut self, call: Call, answer: O::Answer) {
        self.open.remove(&call);
        self.keep(|mut way| (way.happened.remove(&call).as_ref() == Some(&answer)).then_some(way));
    }

    fn refuse(&mut self, call: Call) {
        let was_open = self.open.remove(&call).is_some();
        self.keep(|way| (was_open && !way.happened.contains_key(&call)).then_some(way));
    }

    fn crash(&mut self, process: Id) {
        let (cut_off, open) = std::mem::take(&mut self.open).into_iter().partition(|(call, _)| call.process == process);
        self.open = open;
        let cut_off: BTreeMap<_, _> = cut_off;
        self.keep(|mut way| {
            for (call, operation) in &cut_off {
                if way.happened.remove(call).is_none() && !O::changes_nothing(operation) {
                    way.adrift.push(operation.clone());
                }
            }
            way.adrift.sort();
            Some(way)
        });
    }

    fn is_satisfied(&self) -> bool {
        !self.ways.is_empty()
    }

    fn is_idle(&self) -> bool {
        self.open.is_empty()
    }
}
