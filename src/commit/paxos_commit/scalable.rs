//! Paxos commit for many open transactions and long outages: see [`PaxosCommit::scalable`].

// This cannot replace the reference version without a break: the types of its state and storage are public.

use super::{Below, Changed, Host, Message, PaxosCommit, Record, ToBelow};
use crate::commit::{Indication, Request, Transaction};
use crate::link::Deliver;
use crate::patch::Patch;
use crate::shared_map::SharedMap;
use crate::stack::{Either, Layer, Outputs};
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::collections::{BTreeMap, BTreeSet};

/// A Paxos Commit layer whose steps take time logarithmic in the number of retained transactions.
#[derive(Clone, Debug)]
pub struct Scalable(PaxosCommit);

impl PaxosCommit {
    /// Returns a variant of this layer in which a step and its save take time logarithmic in the number of retained
    /// transactions. While a participant is unreachable, a coordinator retransmits only its oldest transaction.
    ///
    /// Requests, indications, messages and the storage format are unchanged, so a node can switch at any restart.
    pub fn scalable(self) -> Scalable {
        Scalable(self)
    }
}

/// The content of a [`Log`](super::Log), in a form whose clones share their records.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
pub struct Log {
    records: SharedMap<Transaction, Record>,
    over: BTreeMap<Id, u64>,
}

impl From<&Log> for super::Log {
    fn from(log: &Log) -> Self {
        let records = log.records.iter().map(|(transaction, record)| (*transaction, *record)).collect();
        super::Log { records, over: log.over.clone() }
    }
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State {
    process: super::State,
    /// The same as the log of `process`.
    saved: Log,
    /// The transactions whose timeout is deferred until an earlier transaction has finished.
    parked: BTreeSet<Transaction>,
}

impl Host for Scalable {}

impl Layer for Scalable {
    type Request = Request;
    type Indication = Indication;
    type RequestBelow = ToBelow;
    type IndicationBelow = Below;
    type State = State;
    type Storage = Log;
    type Timer = Transaction;
    type Random = ();

    fn on_start(&self, _me: Id, stored: Option<&Log>, out: &mut Outputs<Self>) -> State {
        let saved = stored.cloned().unwrap_or_default();
        let process = self.0.resume((&saved).into(), out);
        State { process, saved, parked: BTreeSet::new() }
    }

    fn on_request(&self, me: Id, state: &mut State, request: Request, out: &mut Outputs<Self>) {
        let changed = self.0.request(me, &mut state.process, request, out);
        state.save(changed, out);
    }

    fn on_indication(&self, me: Id, state: &mut State, below: Below, out: &mut Outputs<Self>) {
        let is_progress =
            matches!(below, Either::First(Deliver { message: Message::Over(last), .. }) if last.coordinator == me);
        let changed = self.0.indication(me, &mut state.process, below, out);
        state.save(changed, out);
        while is_progress && let Some(transaction) = state.parked.pop_first() {
            let changed = self.0.timeout(me, &mut state.process, transaction, out);
            state.save(changed, out);
        }
    }

    fn on_timeout(&self, me: Id, state: &mut State, &transaction: &Transaction, out: &mut Outputs<Self>) {
        let log = &state.process.log;
        let is_behind = |(oldest, _): (&Transaction, _)| transaction.coordinator == me && *oldest < transaction;
        let only_repeats = |record: &Record| record.is_applied && record.busy().next().is_some();
        if log.begun(me).next().is_some_and(is_behind) && log.records.get(&transaction).is_some_and(only_repeats) {
            state.parked.insert(transaction);
        } else {
            let changed = self.0.timeout(me, &mut state.process, transaction, out);
            state.save(changed, out);
        }
    }

    fn name(&self) -> String {
        self.0.name()
    }
}

impl State {
    /// Returns the state that the plain layer would have.
    pub fn process(&self) -> &super::State {
        &self.process
    }

    fn save(&mut self, changed: Changed, out: &mut Outputs<Scalable>) {
        let Some(changed) = changed else { return };
        let log = &self.process.log;
        let mut transactions =
            Vec::from_iter(self.saved.records.range(changed.clone()).map(|(transaction, _)| *transaction));
        transactions.push(*changed.end());
        for transaction in transactions {
            self.saved.records.set(transaction, log.records.get(&transaction).copied());
        }
        self.saved.over.clone_from(&log.over);
        out.save(self.saved.clone());
    }
}

/// A save writes the records that have changed.
impl Patch for Log {
    type Change = <super::Log as Patch>::Change;

    fn change_since(&self, before: &Self) -> Option<Self::Change> {
        self.records.change_since(&before.records).zip(self.over.change_since(&before.over))
    }

    fn apply(&mut self, (records, over): Self::Change) {
        self.records.apply(records);
        self.over.apply(over);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::by_hand::Cluster;
    use crate::commit::Vote;
    use crate::consensus::paxos::Paxos;
    use crate::link::fair_loss::FairLossLinks;
    use crate::quorum::{Majority, ProcessSet};
    use crate::stack::{Both, Many, Part, Stack};
    use std::time::Duration;

    #[test]
    fn only_the_oldest_transaction_is_retransmitted_until_it_finishes() {
        let below = Both::new(FairLossLinks::new(), Many::new(Paxos::new(Majority::new(3))).forgetting());
        let layer = PaxosCommit::new(3, Duration::ZERO..Duration::ZERO).scalable();
        let (mut cluster, participants) = (Cluster::new(vec![Stack::new(layer, below); 3]), ProcessSet::all(2));
        let transactions = [0, 1, 2, 3].map(|number| Transaction { coordinator: Id::from(0), number });
        let (mut disk, mut plain_disk) = (Log::default(), super::super::Log::default());
        let mut compare = |state: &State| {
            let change = state.saved.change_since(&disk).unwrap();
            assert_eq!(Some(&change), state.process.log.change_since(&plain_disk).as_ref());
            let mut follower = plain_disk.clone();
            follower.follow(&state.process.log, change.clone());
            assert_eq!(follower, state.process.log);
            disk.apply(change.clone());
            plain_disk.apply(change);
            assert_eq!((&disk, &plain_disk), (&state.saved, &state.process.log));
        };
        for transaction in transactions {
            cluster.request(0, Request::Commit { number: transaction.number, participants });
            (0..2).for_each(|id| cluster.request(id, Request::Vote { transaction, vote: Vote::Yes }));
            cluster.settle();
            (0..2).for_each(|id| cluster.request(id, Request::Applied { transaction }));
            cluster.in_flight.clear();
            cluster.restart(0);
            compare(&cluster.processes[0].state.layer);
        }
        transactions.into_iter().for_each(|transaction| cluster.timeout(0, Part::Layer(transaction)));
        assert_eq!(cluster.in_flight, [(0, 1, Either::First(Message::Prepare(transactions[0], participants)))]);
        let unrelated = cluster.processes[0].receive(2, Either::First(Message::Applied(transactions[0])));
        assert_eq!(unrelated.sent, []);
        cluster.settle();
        compare(&cluster.processes[0].state.layer);
        assert!(cluster.processes.iter().all(|process| process.state.layer.saved.records.is_empty()));
    }

    #[test]
    fn an_undecided_transaction_times_out_behind_an_older_one() {
        let below = Both::new(FairLossLinks::new(), Many::new(Paxos::new(Majority::new(3))).forgetting());
        let layer = PaxosCommit::new(3, Duration::ZERO..Duration::ZERO).scalable();
        let mut cluster = Cluster::new(vec![Stack::new(layer, below); 3]);
        (0..2).for_each(|number| cluster.request(0, Request::Commit { number, participants: ProcessSet::all(2) }));
        cluster.in_flight.clear();
        cluster.timeout(0, Part::Layer(Transaction { coordinator: Id::from(0), number: 1 }));
        assert!(cluster.in_flight.iter().any(|(.., message)| matches!(message, Either::Second(_))));
    }
}
