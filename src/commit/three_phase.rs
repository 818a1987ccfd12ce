//! Three-phase commit (3PC), as a layer on a failure detector and links. No process commits until every live
//! participant is *precommitted*, that is, knows that all voted yes. So the participants can decide without the
//! coordinator.
//!
//! It shows how a perfect failure detector makes commit non-blocking.
//!
//! ```
//! use std::time::Duration;
//! use synod::commit::{Decision, Indication, Request, Transaction, Vote, three_phase::ThreePhase};
//! use synod::stack::{Both, Stack};
//! use synod::{by_hand::Cluster, detector::ping::Ping, link::fair_loss::FairLossLinks, quorum::ProcessSet};
//!
//! let below = Both::new(Ping::new(3, Duration::from_millis(10)), FairLossLinks::new());
//! let mut cluster = Cluster::new(vec![Stack::new(ThreePhase, below); 3]);
//! let transaction = Transaction { coordinator: 0.into(), number: 1 };
//! cluster.request(0, Request::Commit { number: 1, participants: ProcessSet::all(3) });
//! cluster.settle();
//! (0..3).for_each(|id| cluster.request(id, Request::Vote { transaction, vote: Vote::Yes }));
//! cluster.crash(0); // The coordinator crashes before the votes arrive. Two-phase commit would block.
//! cluster.run_for(Duration::from_secs(1));
//! assert!(cluster.indications(2).contains(&Indication::Decided { transaction, decision: Decision::Abort }));
//! ```
//!
//! When the leader crashes, the live participant with the lowest ID takes over. It first brings all participants to its
//! own phase. Then it commits if it is precommitted, and aborts otherwise.
//!
//! **Guarantees**, despite any number of crashes:
//!
//! - `atomicity`: no two processes decide differently, even if one of them crashes.
//! - `validity`: commit is decided only if every participant has voted yes. This also holds after false suspicions.
//! - `stability`: a process never changes its own decision. This also holds after false suspicions.
//! - `termination`: every live process decides.
//!
//! **Model**: fail-stop: crash-stop processes, perfect links, and a perfect detector. One false suspicion, as in a
//! partition, can violate atomicity, so on real networks use [`paxos_commit`](super::paxos_commit).
//!
//! **Faults**: crash, reordering.
//!
//! **Source**: Rudder, *Distributed Systems* (BU CS351, 2025), §2.6.3.
//!
//! **Cost** with k participants: 5k messages, in five message delays. Nothing is saved, and no transaction is
//! garbage-collected.
//!
//! **Deviations.** In the source the participants commit if they are precommitted themselves, or if all are; a third
//! rule is to commit if any is. Each of these rules can commit at one process and abort at another if a participant
//! also crashes. They are kept as mutants.
//!
//! **Checked by** systems of two to four processes, with crashes and false suspicions; conformance of its steps to
//! `tla/commit/ThreePhase.tla`; and mutation testing. [Counterexamples](crate::counterexamples::three_phase) show what
//! it does not guarantee.

#![doc(alias("3PC", "three-phase commit"))]

use crate::commit::{Decision, Indication, Request, Transaction, Vote, Voter};
use crate::detector;
use crate::link::{Deliver, Send};
use crate::link_model::Links;
use crate::quorum::ProcessSet;
use crate::stack::{Either, Layer, Outputs};
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::ops::RangeBounds;

/// The three-phase commit layer. It runs on `Both::new(detector, links)`.
#[derive(Clone, Copy, Debug)]
pub struct ThreePhase;

/// A message about a transaction. Every message lists the participants, because it may be the first that the receiver
/// gets about the transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Message(pub Transaction, pub ProcessSet, pub Body);

/// The content of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Body {
    /// Phase 1, from the coordinator: asks for a vote.
    CanCommit,
    /// The reply to `CanCommit`.
    Vote(Vote),
    /// Phase 2, from a leader: sets whether the receiver is precommitted.
    PreCommit(bool),
    /// The reply to `PreCommit`.
    Ack,
    /// Phase 3, from a leader: the decision.
    Decided(Decision),
    /// Asks the next leader to take over. It may not know of the transaction yet.
    TakeOver,
}

/// The replies that a leader is waiting for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Awaited {
    /// The votes of these participants.
    Votes(ProcessSet),
    /// The acknowledgements of these participants.
    Acks(ProcessSet),
}

/// A transaction that this process coordinates or participates in.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Record {
    /// The transaction ID.
    pub transaction: Transaction,
    /// The participants. Empty until they are known.
    pub participants: ProcessSet,
    /// The voting state of the local application.
    pub voter: Voter,
    /// Whether this process is precommitted.
    pub is_precommitted: bool,
    /// The current leader, as seen by this process.
    pub leader: Id,
    /// The replies that this process is waiting for, if it is the leader.
    pub awaited: Option<Awaited>,
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct State {
    /// All transactions known to this process.
    pub records: BTreeMap<Transaction, Record>,
    /// The number of the last transaction that this process coordinated.
    pub last: Option<u64>,
    /// The processes that are known to have crashed.
    pub stopped: ProcessSet,
}

impl Layer for ThreePhase {
    type Request = Request;
    type Indication = Indication;
    type RequestBelow = Either<detector::Request, Send<Message>>;
    type IndicationBelow = Either<detector::Indication, Deliver<Message>>;
    type State = State;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, out: &mut Outputs<Self>) -> State {
        out.assume_crash_stop("three_phase");
        out.assume_links("three_phase", Links::PERFECT);
        State::default()
    }

    fn on_request(&self, me: Id, state: &mut State, request: Request, out: &mut Outputs<Self>) {
        match request {
            Request::Commit { number, participants } => {
                if let Some(last) = state.last.filter(|last| number <= *last) {
                    return out.indicate(Indication::Refused { number, last });
                }
                state.last = Some(number);
                let transaction = Transaction { coordinator: me, number };
                let record = state.record(transaction);
                (record.participants, record.awaited) = (participants, Some(Awaited::Votes(participants)));
                record.send(participants.iter(), Body::CanCommit, out);
                state.advance(me, transaction..=transaction, out);
            }
            Request::Vote { transaction, vote } => {
                let record = state.record(transaction);
                if let Some(vote) = record.voter.vote(vote) {
                    record.send([transaction.coordinator], Body::Vote(vote), out);
                }
                state.advance(me, transaction..=transaction, out);
            }
            Request::Applied { .. } => {}
        }
    }

    fn on_indication(&self, me: Id, state: &mut State, below: Self::IndicationBelow, out: &mut Outputs<Self>) {
        let stopped = state.stopped;
        let mut concerned = None;
        match below {
            Either::First(detector::Indication::Suspect(process)) => {
                state.stopped.insert(process);
            }
            // Without this: mutant accepts_crashed_leader_messages.
            Either::Second(Deliver { from, message }) if !state.stopped.contains(from) => {
                let Message(transaction, participants, body) = message;
                let record = state.record(transaction);
                concerned = Some(transaction);
                record.participants = participants;
                record.receive(from, body, out);
                if let Body::PreCommit(_) = body {
                    // The sender is the leader, so its predecessors have crashed, even if not yet detected here.
                    let predecessors = record.succession().take_while(|process| *process != from).collect();
                    state.stopped = state.stopped.union(predecessors);
                }
            }
            _ => {}
        }
        // Only a crash affects every transaction, and each process crashes at most once.
        if state.stopped != stopped {
            state.advance(me, .., out);
        } else if let Some(transaction) = concerned {
            state.advance(me, transaction..=transaction, out);
        }
    }

    fn name(&self) -> String {
        "Three-phase commit".to_string()
    }
}

impl State {
    fn record(&mut self, transaction: Transaction) -> &mut Record {
        let (participants, voter, leader) = (ProcessSet::new(), Voter::Unasked, transaction.coordinator);
        let new = Record { transaction, participants, voter, is_precommitted: false, leader, awaited: None };
        self.records.entry(transaction).or_insert(new)
    }

    fn advance(&mut self, me: Id, transactions: impl RangeBounds<Transaction>, out: &mut Outputs<ThreePhase>) {
        for (_, record) in self.records.range_mut(transactions) {
            if self.stopped.contains(record.leader) {
                record.elect(me, self.stopped, out);
            }
            record.end_phase(self.stopped, out);
        }
    }
}

impl Record {
    /// Returns the processes in order of leader succession.
    fn succession(&self) -> impl Iterator<Item = Id> + use<> {
        [self.transaction.coordinator].into_iter().chain(self.participants.iter())
    }

    fn receive(&mut self, from: Id, body: Body, out: &mut Outputs<ThreePhase>) {
        match (body, &mut self.awaited) {
            (Body::CanCommit, _) => match self.voter.prepare() {
                Some(vote) => self.send([from], Body::Vote(vote), out),
                None => out.indicate(Indication::Prepare { transaction: self.transaction }),
            },
            (Body::Vote(Vote::No), Some(Awaited::Votes(_))) => self.decide(Decision::Abort, out),
            (Body::Vote(Vote::Yes), Some(Awaited::Votes(missing))) | (Body::Ack, Some(Awaited::Acks(missing))) => {
                missing.remove(from);
            }
            (Body::PreCommit(is_precommitted), _) => {
                (self.leader, self.is_precommitted) = (from, is_precommitted);
                self.send([from], Body::Ack, out);
            }
            (Body::Decided(decision), _) => out.indicate_all(self.voter.decide(self.transaction, decision)),
            (Body::Vote(_) | Body::Ack | Body::TakeOver, _) => {}
        }
    }

    /// Replaces a crashed leader.
    fn elect(&mut self, me: Id, stopped: ProcessSet, out: &mut Outputs<ThreePhase>) {
        let Some(leader) = self.succession().find(|process| !stopped.contains(*process)) else {
            return out.indicate_all(self.voter.withdraw(self.transaction));
        };
        self.leader = leader;
        if leader == me {
            self.precommit(out);
        } else {
            self.send([leader], Body::TakeOver, out);
        }
    }

    /// At the leader: ends the current phase once all live participants have replied.
    fn end_phase(&mut self, stopped: ProcessSet, out: &mut Outputs<ThreePhase>) {
        match self.awaited {
            Some(Awaited::Votes(missing)) if missing.is_empty() => {
                self.is_precommitted = true;
                self.precommit(out);
                self.end_phase(stopped, out);
            }
            Some(Awaited::Votes(missing) | Awaited::Acks(missing)) if missing.is_subset(stopped) => {
                self.decide(if self.is_precommitted { Decision::Commit } else { Decision::Abort }, out);
            }
            _ => {}
        }
    }

    /// Brings all participants to the phase of this process.
    fn precommit(&mut self, out: &mut Outputs<ThreePhase>) {
        self.awaited = Some(Awaited::Acks(self.participants));
        self.send(self.participants.iter(), Body::PreCommit(self.is_precommitted), out);
    }

    fn decide(&mut self, decision: Decision, out: &mut Outputs<ThreePhase>) {
        // A process that a leader falsely suspected can learn of a commit without being precommitted. If it takes over
        // later, its phase says abort.
        // Without this: mutants successor_changes_decision, successor_announces_other_decision.
        let decision = if let Voter::Decided(earlier) = self.voter { earlier } else { decision };
        self.awaited = None;
        self.send(self.participants.iter(), Body::Decided(decision), out);
        out.indicate_all(self.voter.decide(self.transaction, decision));
    }

    fn send(&self, receivers: impl IntoIterator<Item = Id>, body: Body, out: &mut Outputs<ThreePhase>) {
        for to in receivers {
            out.request(Either::Second(Send { to, message: Message(self.transaction, self.participants, body) }));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::by_hand::Process;
    use crate::detector::oracle::Oracle;
    use crate::link::fair_loss::FairLossLinks;
    use crate::stack::{Both, Stack};

    #[test]
    fn an_event_visits_only_its_own_transaction() {
        let mut process = Process::new(Stack::new(ThreePhase, Both::new(Oracle::new(), FairLossLinks::new())), 0, 2);
        let [planted, other] = [0, 1].map(|number| Transaction { coordinator: Id::from(1), number });
        // A visit would decide this transaction.
        process.state.layer.record(planted).awaited = Some(Awaited::Acks(ProcessSet::new()));
        let before = process.state.layer.records[&planted].clone();
        process.request(Request::Commit { number: 1, participants: ProcessSet::all(2) });
        process.request(Request::Vote { transaction: other, vote: Vote::Yes });
        process.receive(1, Either::Second(Message(other, ProcessSet::all(2), Body::CanCommit)));
        assert_eq!(process.state.layer.records[&planted], before);
    }
}
