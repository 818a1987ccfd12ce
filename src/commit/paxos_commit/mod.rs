//! Paxos Commit, as a layer on links and any consensus: one consensus instance decides each participant's vote. The
//! participant proposes its vote, and a process that times out proposes no. The transaction commits if every instance
//! decides yes.
//!
//! Use it when the crash of a coordinator must not block the participants. `runtime::commit::open_paxos_commit` starts
//! a durable node, and [`process`] creates its process.
//!
//! ```
//! use std::time::Duration;
//! use synod::commit::{Decision, Indication, Request, Transaction, Vote, paxos_commit};
//! use synod::{by_hand::Cluster, quorum::ProcessSet};
//!
//! let mut cluster = Cluster::new(vec![paxos_commit::process(3); 3]);
//! let transaction = Transaction { coordinator: 0.into(), number: 1 };
//! cluster.request(0, Request::Commit { number: 1, participants: ProcessSet::all(3) });
//! cluster.settle();
//! (0..2).for_each(|id| cluster.request(id, Request::Vote { transaction, vote: Vote::Yes }));
//! cluster.crash(0); // The coordinator crashes, and process 2 never votes.
//! cluster.run_for(Duration::from_secs(60));
//! assert!(cluster.indications(1).contains(&Indication::Decided { transaction, decision: Decision::Abort }));
//! ```
//!
//! **Guarantees**:
//!
//! - `atomicity`: no two processes decide differently, even if one of them crashes.
//! - `validity`: commit is decided only if every participant has voted yes.
//! - `stability`: a process never changes its decision.
//! - `termination`: as long as consensus terminates, every process that knows of a transaction decides it, even without
//!   the coordinator.
//!
//! Atomicity, validity and stability hold in every execution, but a timeout that is too short may abort a transaction.
//! Paxos needs a majority to terminate.
//!
//! **Model**: that of the consensus module. On [Paxos](crate::consensus::paxos), processes crash and recover, and the
//! network may lose, duplicate and reorder. The prepare request is sent once, so on plain links its loss aborts the
//! transaction.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 7.1, which cites Gray and Lamport.
//!
//! **Cost** with k participants: k messages, then k concurrent consensus instances. Up to five saves at each
//! participant.
//!
//! **Bounds.** A transaction is garbage-collected once its participants and coordinator have applied it and all earlier
//! transactions of that coordinator. This takes one message from each of them, and one to every process. While one of
//! them is down, that coordinator's later transactions are retained. A store that writes [changes](crate::patch) writes
//! only the records that a step has changed, however many are retained. The reference version, [`PaxosCommit`], still
//! copies all records in memory at each save.
//!
//! **Checked by** systems of two and three processes on an arbiter and on Paxos, with crashes, recoveries, losses and
//! timeouts at any moment; conformance of its steps to `tla/commit/PaxosCommit.tla`; and mutation testing.
//! [Counterexamples](crate::counterexamples::paxos_commit) show what it does not guarantee.

#![doc(alias("non-blocking atomic commit"))]

pub mod scalable;

use crate::commit::two_phase::outcome;
use crate::commit::{Indication, Request, Transaction, Vote, Voter};
use crate::consensus::paxos::Paxos;
use crate::consensus::{Decide, Propose};
use crate::event::processes;
use crate::link::fair_loss::FairLossLinks;
use crate::link::{Deliver, Send};
use crate::patch::{MapChange, Patch};
use crate::quorum::{Majority, ProcessSet};
use crate::stack::{Both, Either, Forgetting, Keyed, Layer, Many, Outputs, Stack, ToInstances};
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::ops::{Range, RangeInclusive};
use std::time::Duration;

/// Paxos Commit with the modules below it.
pub type Process = Stack<scalable::Scalable, Both<FairLossLinks<Message>, Forgetting<Seat, Paxos<Vote, Majority>>>>;

/// Creates one of `processes` processes, on Paxos with majorities. It waits 5 to 10 s for the votes of a transaction.
///
/// Its store must write [changes](crate::patch), or else each save writes all open transactions.
///
/// # Panics
///
/// Panics if `processes` is 0.
#[inline]
pub fn process(processes: usize) -> Process {
    let layer = PaxosCommit::new(processes, Duration::from_secs(5)..Duration::from_secs(10)).scalable();
    Stack::new(layer, Both::new(FairLossLinks::new(), Many::new(Paxos::new(Majority::new(processes))).forgetting()))
}

/// The reference version of the Paxos Commit layer, whose handlers [`process`] runs. It and its
/// [scalable](Self::scalable) form run on `Both::new(links, Many::new(consensus).forgetting())`.
#[derive(Clone, Debug)]
pub struct PaxosCommit {
    processes: usize,
    timeout: Range<Duration>,
}

impl PaxosCommit {
    /// Creates the layer for one process in a cluster of size `processes`. `timeout` is both the limit for a
    /// transaction's votes and the retransmission interval. Panics if `processes` is 0.
    pub fn new(processes: usize, timeout: Range<Duration>) -> Self {
        assert!(processes > 0, "the number of processes must be at least 1, but is 0");
        PaxosCommit { processes, timeout }
    }
}

/// A Paxos Commit message. The consensus instances have their own messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Message {
    /// From the coordinator: asks the given participants to vote.
    Prepare(Transaction, ProcessSet),
    /// To the coordinator: the sender's application has applied the decision.
    Applied(Transaction),
    /// From the coordinator: this transaction and all its earlier ones may be discarded.
    Over(Transaction),
}

/// The key of a consensus instance: a transaction, and the participant whose vote the instance decides.
pub type Seat = (Transaction, Id);

/// The durable state of a transaction that this process coordinates or participates in.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
pub struct Record {
    /// The voting state of the local application.
    pub voter: Voter,
    /// The participants, once they are known.
    pub participants: Option<ProcessSet>,
    /// Whether the application has applied the decision.
    pub is_applied: bool,
    /// At the coordinator: the participants that have reported applying the decision.
    pub applied_by: ProcessSet,
}

impl Record {
    /// At the coordinator: returns the participants that have not reported applying the decision.
    fn busy(self) -> impl Iterator<Item = Id> {
        self.participants.unwrap_or_default().iter().filter(move |participant| !self.applied_by.contains(*participant))
    }
}

/// The durable state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
pub struct Log {
    /// The transactions that involve this process and have not been garbage-collected.
    pub records: BTreeMap<Transaction, Record>,
    /// For each coordinator, the number of its last finished transaction.
    pub over: BTreeMap<Id, u64>,
}

impl Log {
    fn is_over(&self, transaction: Transaction) -> bool {
        self.over.get(&transaction.coordinator) >= Some(&transaction.number)
    }

    /// Returns the transactions that `coordinator` is known to have started, in order.
    fn begun(&self, coordinator: Id) -> impl DoubleEndedIterator<Item = (&Transaction, &Record)> {
        let [first, last] = [0, u64::MAX].map(|number| Transaction { coordinator, number });
        self.records.range(first..=last).filter(|(_, record)| record.participants.is_some())
    }
}

/// A save writes the records that have changed.
impl Patch for Log {
    type Change = (MapChange<Transaction, Record>, MapChange<Id, u64>);

    fn change_since(&self, before: &Self) -> Option<Self::Change> {
        self.records.change_since(&before.records).zip(self.over.change_since(&before.over))
    }

    fn apply(&mut self, (records, over): Self::Change) {
        self.records.apply(records);
        self.over.apply(over);
    }

    fn follow(&mut self, now: &Self, _: Self::Change) {
        *self = now.clone();
    }
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State {
    /// The durable part, always equal to what is saved.
    pub log: Log,
    /// The votes that consensus has decided.
    pub votes: BTreeMap<Seat, Vote>,
}

impl Layer for PaxosCommit {
    type Request = Request;
    type Indication = Indication;
    type RequestBelow = Either<Send<Message>, ToInstances<Seat, Propose<Vote>>>;
    type IndicationBelow = Either<Deliver<Message>, Keyed<Seat, Decide<Vote>>>;
    type State = State;
    type Storage = Log;
    type Timer = Transaction;
    type Random = ();

    fn on_start(&self, _me: Id, stored: Option<&Log>, out: &mut Outputs<Self>) -> State {
        self.resume(stored.cloned().unwrap_or_default(), out)
    }

    fn on_request(&self, me: Id, state: &mut State, request: Request, out: &mut Outputs<Self>) {
        if self.request(me, state, request, out).is_some() {
            out.save(state.log.clone());
        }
    }

    fn on_indication(&self, me: Id, state: &mut State, below: Below, out: &mut Outputs<Self>) {
        if self.indication(me, state, below, out).is_some() {
            out.save(state.log.clone());
        }
    }

    fn on_timeout(&self, me: Id, state: &mut State, transaction: &Transaction, out: &mut Outputs<Self>) {
        if self.timeout(me, state, *transaction, out).is_some() {
            out.save(state.log.clone());
        }
    }

    fn name(&self) -> String {
        "Paxos commit".to_string()
    }
}

type Below = Either<Deliver<Message>, Keyed<Seat, Decide<Vote>>>;
type ToBelow = Either<Send<Message>, ToInstances<Seat, Propose<Vote>>>;

/// The transactions whose part of the log a handler has changed. The layer must save them.
type Changed = Option<RangeInclusive<Transaction>>;

/// A layer that runs the handlers, whatever form its storage has.
trait Host: Layer<Indication = Indication, RequestBelow = ToBelow, Timer = Transaction> {}

impl Host for PaxosCommit {}

impl PaxosCommit {
    fn resume(&self, log: Log, out: &mut Outputs<impl Host>) -> State {
        for (&transaction, record) in &log.records {
            match record.voter {
                Voter::Decided(decision) if !record.is_applied => {
                    out.indicate(Indication::Decided { transaction, decision })
                }
                _ => out.set_timer(transaction, self.timeout.clone()),
            }
        }
        State { log, votes: BTreeMap::new() }
    }

    fn request(&self, me: Id, state: &mut State, request: Request, out: &mut Outputs<impl Host>) -> Changed {
        match request {
            Request::Commit { number, mut participants } => {
                let transaction = Transaction { coordinator: me, number };
                let open = state.log.begun(me).next_back().map(|(last, _)| last.number);
                if let Some(last) = open.max(state.log.over.get(&me).copied()).filter(|last| number <= *last) {
                    out.indicate(Indication::Refused { number, last });
                    return None;
                }
                // An early vote of the coordinator has timed out, and it has reported an abort. As a participant it
                // votes no, so that the others abort too.
                // Without this: mutant commits_after_coordinator_aborted.
                if let Some(Record { voter: Voter::Decided(_), .. }) = state.log.records.get(&transaction) {
                    participants.insert(me);
                }
                for to in participants.union([me].into_iter().collect()).iter() {
                    send(to, Message::Prepare(transaction, participants), out);
                }
                None
            }
            Request::Vote { transaction, vote } => self.update(state, transaction, out, |record, out| {
                if let Some(vote) = record.voter.vote(vote) {
                    propose((transaction, me), vote, out);
                }
            }),
            Request::Applied { transaction } => self.update(state, transaction, out, |record, out| {
                if let Voter::Decided(_) = record.voter {
                    record.is_applied = true;
                    send(transaction.coordinator, Message::Applied(transaction), out);
                }
            }),
        }
    }

    fn indication(&self, me: Id, state: &mut State, below: Below, out: &mut Outputs<impl Host>) -> Changed {
        match below {
            Either::First(Deliver { message: Message::Prepare(transaction, participants), .. }) => {
                self.update(state, transaction, out, |record, out| {
                    if record.participants.replace(participants).is_none() && participants.contains(me) {
                        match record.voter.prepare() {
                            Some(vote) => propose((transaction, me), vote, out),
                            None => out.indicate(Indication::Prepare { transaction }),
                        }
                    }
                    // Without this: mutant applied_ack_not_retransmitted.
                    if record.is_applied {
                        send(transaction.coordinator, Message::Applied(transaction), out);
                    }
                })
            }
            Either::First(Deliver { from, message: Message::Applied(transaction) }) => {
                let changed = self.update(state, transaction, out, |record, _| _ = record.applied_by.insert(from));
                let over =
                    state.log.begun(me).take_while(|(_, record)| record.is_applied && record.busy().next().is_none());
                if let Some((&last, _)) = over.last() {
                    processes(self.processes).for_each(|to| send(to, Message::Over(last), out));
                }
                changed
            }
            Either::First(Deliver { message: Message::Over(last), .. }) => forget(state, last, out),
            Either::Second(Keyed { key: seat, what: Decide(vote) }) => {
                state.votes.insert(seat, vote);
                self.update(state, seat.0, out, |_, _| {})
            }
        }
    }

    fn timeout(&self, me: Id, state: &mut State, transaction: Transaction, out: &mut Outputs<impl Host>) -> Changed {
        let record = *state.log.records.get(&transaction)?;
        let Some(participants) = record.participants else {
            return self
                .update(state, transaction, out, |record, out| out.indicate_all(record.voter.withdraw(transaction)));
        };
        if record.is_applied {
            // A participant may have missed the prepare request, or its `Applied` message may have been lost.
            for participant in record.busy().filter(|_| me == transaction.coordinator) {
                send(participant, Message::Prepare(transaction, participants), out);
                out.set_timer(transaction, self.timeout.clone());
            }
            return None;
        }
        out.set_timer(transaction, self.timeout.clone());
        for seat in participants.iter().map(|participant| (transaction, participant)) {
            if !state.votes.contains_key(&seat) {
                propose(seat, Vote::No, out);
            }
        }
        None
    }

    /// Updates a transaction's record, decides the transaction if the votes allow it, and sets its timer.
    fn update<L: Host>(
        &self,
        state: &mut State,
        transaction: Transaction,
        out: &mut Outputs<L>,
        change: impl FnOnce(&mut Record, &mut Outputs<L>),
    ) -> Changed {
        let before = match state.log.records.get(&transaction) {
            None if state.log.is_over(transaction) => return None,
            record => record.copied().unwrap_or_default(),
        };
        let mut record = before;
        change(&mut record, out);
        let vote = |participant| state.votes.get(&(transaction, participant)).copied();
        let decision = record.participants.and_then(|participants| outcome(participants.iter().map(vote)));
        out.indicate_all(decision.and_then(|decision| record.voter.decide(transaction, decision)));
        if record != before {
            state.log.records.insert(transaction, record);
            match record.voter {
                Voter::Decided(_) if !record.is_applied => out.cancel_timer(transaction),
                _ => out.set_timer(transaction, self.timeout.clone()),
            }
        }
        (record != before).then_some(transaction..=transaction)
    }
}

fn propose(seat: Seat, vote: Vote, out: &mut Outputs<impl Host>) {
    out.request(Either::Second(ToInstances::One(seat, Propose(vote))));
}

fn send(to: Id, message: Message, out: &mut Outputs<impl Host>) {
    out.request(Either::First(Send { to, message }));
}

/// Garbage-collects a coordinator's transactions up to `last`, and their consensus instances.
fn forget(state: &mut State, last: Transaction, out: &mut Outputs<impl Host>) -> Changed {
    if state.log.is_over(last) {
        return None;
    }
    let first = Transaction { number: 0, ..last };
    state.log.over.insert(last.coordinator, last.number);
    // Keep unapplied records: an early vote on a number that the coordinator skipped must still get its abort.
    let applied = state.log.records.range(first..=last).filter(|(_, record)| record.is_applied);
    for transaction in Vec::from_iter(applied.map(|(transaction, _)| *transaction)) {
        state.log.records.remove(&transaction);
    }
    let seats = (first, Id::from(0))..(last, Id::from(ProcessSet::LIMIT));
    while let Some((&seat, _)) = state.votes.range(seats.clone()).next() {
        state.votes.remove(&seat);
    }
    out.request(Either::Second(ToInstances::Forget(seats.start, seats.end)));
    Some(first..=last)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::by_hand::{Cluster, Process};
    use crate::commit::Decision;
    use crate::consensus::paxos::{self, Paxos};
    use crate::link::fair_loss::FairLossLinks;
    use crate::quorum::Majority;
    use crate::stack::{Both, Forgetting, Many, Part, Stack};
    use crate::step::Input;

    type OnPaxos = Stack<PaxosCommit, Both<FairLossLinks<Message>, Forgetting<Seat, Paxos<Vote, Majority>>>>;

    fn process(n: usize) -> OnPaxos {
        let below = Both::new(FairLossLinks::new(), Many::new(Paxos::new(Majority::new(n))).forgetting());
        Stack::new(PaxosCommit::new(n, Duration::ZERO..Duration::ZERO), below)
    }

    fn commit(number: u64) -> Request {
        Request::Commit { number, participants: ProcessSet::all(2) }
    }

    fn named(number: u64) -> Transaction {
        Transaction { coordinator: Id::from(0), number }
    }

    #[test]
    fn a_coordinator_sends_nothing_for_an_old_number_or_a_decided_vote() {
        let (mut process, transaction) = (Process::new(process(2), 0, 2), named(2));
        assert_eq!(process.request(Request::Vote { transaction, vote: Vote::Yes }).sent, []);
        // The prepare request, and a ballot for the coordinator's own early vote.
        assert_eq!([2, 2, 1].map(|number| process.request(commit(number)).sent.len()), [2, 0, 0]);
        process.receive(
            1,
            Either::Second(Keyed::new((transaction, Id::from(1)), paxos::Message::Decided { value: Vote::Yes })),
        );
        assert_eq!(process.step(Input::Timeout(Part::Layer(transaction))).sent.len(), 1);
    }

    #[test]
    fn applied_transactions_are_garbage_collected_despite_lost_acks() {
        let mut cluster = Cluster::new(vec![process(3); 3]);
        for transaction in (0..5).map(named) {
            cluster.request(0, commit(transaction.number));
            (0..2).for_each(|id| cluster.request(id, Request::Vote { transaction, vote: Vote::Yes }));
            cluster.settle();
            (0..2).for_each(|id| cluster.request(id, Request::Applied { transaction }));
            cluster.in_flight.clear();
            assert!(cluster.processes[1].step(Input::Timeout(Part::Layer(transaction))).is_empty());
            assert_eq!(
                cluster.processes[0].step(Input::Timeout(Part::Layer(transaction))).changes.len(),
                1,
                "it asks again"
            );
            cluster.timeout(0, Part::Layer(transaction));
            cluster.settle();
            assert_eq!(cluster.told[1].pop(), Some(Indication::Decided { transaction, decision: Decision::Commit }));
        }
        for process in &mut cluster.processes {
            assert!(process.state.layer.votes.is_empty());
            process.restart();
            assert!(
                process.state.layer.log.records.is_empty() && process.state.below.second.0.stored.instances.is_empty()
            );
            assert!(process.receive(0, Either::First(Message::Over(named(1)))).is_empty());
            assert!(process.receive(0, Either::First(Message::Prepare(named(4), ProcessSet::all(2)))).is_empty());
        }
        let effects = cluster.processes[0].request(commit(4));
        assert!(effects.saved.is_none() && effects.sent.is_empty() && effects.changes.is_empty());
        assert_eq!(effects.indications, [Indication::Refused { number: 4, last: 4 }]);
    }

    #[test]
    fn garbage_collection_is_independent_for_each_coordinator() {
        let (mut cluster, transaction) =
            (Cluster::new(vec![process(2); 2]), Transaction { coordinator: Id::from(1), number: 1 });
        cluster.request(1, commit(1));
        cluster.request(1, Request::Vote { transaction, vote: Vote::No });
        cluster.settle();
        cluster.request(0, Request::Applied { transaction });
        let before = cluster.processes[0].state.layer.clone();
        cluster.request(0, Request::Commit { number: 1, participants: ProcessSet::new() });
        cluster.request(0, Request::Applied { transaction: named(1) });
        let after = &cluster.processes[0].state.layer;
        assert!(after.log.is_over(named(1)) && after.log.records == before.log.records && after.votes == before.votes);
    }

    #[test]
    fn a_restart_reports_a_decision_only_until_it_is_applied() {
        let (mut process, transaction) = (Process::new(process(2), 1, 2), named(1));
        process.request(Request::Vote { transaction, vote: Vote::Yes });
        process.step(Input::Timeout(Part::Layer(transaction)));
        assert_eq!(process.restart().indications, [Indication::Decided { transaction, decision: Decision::Abort }]);
        process.request(Request::Applied { transaction });
        assert_eq!(process.restart().indications, []);
    }

    #[test]
    fn a_vote_on_a_skipped_transaction_number_gets_an_abort() {
        let (mut process, transaction) = (Process::new(process(2), 1, 2), named(1));
        process.request(Request::Vote { transaction, vote: Vote::Yes });
        process.receive(0, Either::First(Message::Over(named(2))));
        let told = process.step(Input::Timeout(Part::Layer(transaction))).indications;
        assert_eq!(told, [Indication::Decided { transaction, decision: Decision::Abort }]);
    }
}
