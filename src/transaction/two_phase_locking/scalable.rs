//! Shards for many open transactions: see [`Sharded::scalable`].

// This cannot replace the reference version without a break: the types of its state and storage are public.

use super::layer::{Below, Host, ToBelow};
use super::locks::{Locks, Turn, holder};
use super::queue::{Prepared, Queue};
use super::{Control, Message, Name, Shard, Sharded};
use crate::commit::two_phase;
use crate::event::Data;
use crate::link::perfect::PerfectLinks;
use crate::stack::{Both, Layer, Outputs, Stack};
use crate::transaction::{Ended, Placement, Submit, Transaction};
use stateright::actor::Id;
use std::collections::{BTreeMap, BTreeSet};

/// A shard and coordinator, with the modules below it.
pub type Process<K, V, C> = Stack<Scalable<K, V, C>, Both<PerfectLinks<Message<K, V>>, two_phase::scalable::Scalable>>;

/// Creates a process with a lock table, on perfect links and [two-phase commit](two_phase::process). A transaction
/// aborts if it has not got its locks after 5 s.
///
/// `control` is usually [`Locking::InOrder`](super::Locking::InOrder) or
/// [`Optimistic::new()`](crate::transaction::optimistic::Optimistic::new).
pub fn process<K: Data, V: Data, C: Control>(placement: Placement<K>, control: C) -> Process<K, V, C> {
    Stack::new(Sharded::new(placement, control).scalable(), Both::new(PerfectLinks::new(), two_phase::process()))
}

/// A shard layer with a lock table. It runs on `Both::new(links, TwoPhase::new(timeout, interval).scalable())`.
#[derive(Clone, Debug)]
pub struct Scalable<K, V, C>(Sharded<K, V, C>);

impl<K, V, C> Sharded<K, V, C> {
    /// Returns a variant of this layer with a lock table, so that a step visits only the transactions that are next in
    /// line for its keys. Run it on a [scalable](crate::commit::two_phase::TwoPhase::scalable) commit.
    ///
    /// Requests, indications, messages and storage are unchanged, so a node can switch at any restart. The [`Control`]
    /// is consulted again about a waiting transaction only once that transaction has no conflict.
    pub fn scalable(self) -> Scalable<K, V, C> {
        Scalable(self)
    }
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<K: Ord + Clone, V: Clone, C> {
    /// Its list of waiting parts is empty: they are in the table.
    process: super::State<K, V, C>,
    table: Table<K, V>,
}

impl<K: Ord + Clone, V: Clone, C> State<K, V, C> {
    /// Returns the durable part of the state.
    pub fn shard(&self) -> &Shard<K, V> {
        &self.process.shard
    }

    /// Returns the state that a process without a lock table would have. This copies all waiting parts.
    pub fn without_table(&self) -> super::State<K, V, C>
    where
        C: Clone,
    {
        let waiting = self.table.waiting.iter().map(|(name, (arrival, part))| ((arrival, *name), part));
        let waiting = BTreeMap::from_iter(waiting).into_iter().map(|((_, name), part)| (name, part.clone())).collect();
        super::State { waiting, ..self.process.clone() }
    }
}

impl<K: Data, V: Data, C: Control> Host<K, V> for Scalable<K, V, C> {}

impl<K: Data, V: Data, C: Control> Layer for Scalable<K, V, C> {
    type Request = Submit<K, V>;
    type Indication = Ended<K, V>;
    type RequestBelow = ToBelow<K, V>;
    type IndicationBelow = Below<K, V>;
    type State = State<K, V, C>;
    type Storage = Shard<K, V>;
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, stored: Option<&Shard<K, V>>, _out: &mut Outputs<Self>) -> Self::State {
        let process = self.0.start(stored);
        let mut table = Table { locks: Locks::new(), waiting: BTreeMap::new(), arrivals: 0, deferred: BTreeSet::new() };
        process.shard.prepared.iter().for_each(|(name, part)| table.hold(*name, part));
        State { process, table }
    }

    fn on_request(&self, me: Id, state: &mut Self::State, submit: Submit<K, V>, out: &mut Outputs<Self>) {
        self.0.submit(me, &mut state.process, submit, out);
    }

    fn on_indication(&self, me: Id, state: &mut Self::State, below: Below<K, V>, out: &mut Outputs<Self>) {
        state.process.handle(me, &mut state.table, below, out);
    }

    fn name(&self) -> String {
        self.0.name()
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Table<K: Ord, V> {
    /// The keys of the prepared and the waiting parts.
    locks: Locks<K>,
    /// The waiting parts, each with its arrival number.
    waiting: BTreeMap<Name, (u64, Transaction<K, V>)>,
    /// The largest arrival number since the queue was last empty.
    arrivals: u64,
    /// The parts that the concurrency control has deferred although they have no conflict.
    deferred: BTreeSet<Turn>,
}

impl<K: Ord + Clone, V> Table<K, V> {
    /// Takes a part out of the queues of its keys, if it waits.
    fn dequeue(&mut self, name: Name, woken: &mut BTreeSet<Turn>) -> Option<Transaction<K, V>> {
        let (arrival, part) = self.waiting.remove(&name)?;
        self.locks.remove(&part, (arrival, name), woken);
        if self.waiting.is_empty() {
            self.arrivals = 0;
        }
        Some(part)
    }
}

impl<K: Ord + Clone, V> Queue<K, V> for Table<K, V> {
    type Turn = Turn;
    type Woken = BTreeSet<Turn>;

    fn arrive(&self, name: Name) -> Turn {
        (self.arrivals + 1, name)
    }

    fn conflicts(&self, _prepared: &Prepared<K, V>, turn: Turn, part: &Transaction<K, V>) -> bool {
        self.locks.conflicts(part, turn)
    }

    fn wait(&mut self, turn @ (arrival, _): Turn, name: Name, part: Transaction<K, V>) {
        if !self.locks.conflicts(&part, turn) {
            self.deferred.insert(turn);
        }
        self.arrivals = self.arrivals.max(arrival);
        self.locks.insert(&part, turn);
        self.waiting.insert(name, (arrival, part));
    }

    fn hold(&mut self, name: Name, part: &Transaction<K, V>) {
        self.locks.insert(part, holder(name));
    }

    fn release(&mut self, name: Name, held: Option<&Transaction<K, V>>) -> BTreeSet<Turn> {
        let mut woken = std::mem::take(&mut self.deferred);
        self.dequeue(name, &mut woken);
        if let Some(part) = held {
            self.locks.remove(part, holder(name), &mut woken);
        }
        woken
    }

    fn next(&mut self, woken: &mut BTreeSet<Turn>) -> Option<(Turn, Name, Transaction<K, V>)> {
        loop {
            let turn @ (_, name) = woken.pop_first()?;
            if self.waiting.get(&name).is_some_and(|(_, part)| !self.locks.conflicts(part, turn)) {
                return self.dequeue(name, woken).map(|part| (turn, name, part));
            }
        }
    }
}
