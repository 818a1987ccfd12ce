//! Paxos commit, as a layer on links and any consensus: the vote of each participant is decided by a consensus of its own. A participant
//! proposes its vote there, and a process that has waited too long proposes no. The transaction commits if all are decided as yes.
//!
//! **Guarantees** atomicity, validity and stability, whatever happens: a time-out that is too short may abort a transaction. Whoever has
//! heard of a transaction decides it while consensus terminates, also without the coordinator. On Paxos that takes a majority.
//!
//! **Model**: that of the consensus. On [Paxos](crate::consensus::paxos), processes crash and recover, and the network may lose, duplicate
//! and reorder. The request to prepare is sent once, so on plain links its loss aborts the transaction.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 7.1, which cites Gray and Lamport.
//!
//! **Cost** with k participants: k messages, and then k instances of consensus at once. Up to four saves at each participant.
//!
//! **Bounds.** No transaction is ever forgotten, since a late proposal could decide its votes anew; and each save has all of them. So memory,
//! and the time of a step, grow with their number.
//!
//! **Checked by** systems of two and three processes on an arbiter and on Paxos, with stops, recoveries, losses and time-outs at any
//! moment; what their applications see against `tla/commit/Commit.tla`; errors put into its source, each of which must be noticed.
//! `docs/runs/paxos_commit.md` shows what it does not guarantee.

use crate::commit::two_phase::outcome;
use crate::commit::{Indication, Request, Transaction, Vote, Voter};
use crate::consensus::{Decide, Propose};
use crate::link::{Deliver, Send};
use crate::quorum::ProcessSet;
use crate::stack::{Either, Keyed, Layer, Outputs};
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;

/// The layer of atomic commitment, on `Both::new(links, Many::new(consensus))`.
#[derive(Clone, Debug)]
pub struct PaxosCommit {
    patience: Range<Duration>,
}

impl PaxosCommit {
    /// Creates a layer that waits so long for the votes of a transaction, and as long again before it repeats its proposals.
    pub fn new(patience: Range<Duration>) -> Self {
        PaxosCommit { patience }
    }
}

/// The message of a coordinator: these participants are to vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Prepare(pub Transaction, pub ProcessSet);

/// The key of a consensus: a transaction, and the participant whose vote is decided.
pub type Seat = (Transaction, Id);

/// The durable part of a transaction that concerns this process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
pub struct Record {
    /// The application's part in it.
    pub voter: Voter,
    /// The participants, once they are known.
    pub participants: Option<ProcessSet>,
    /// Whether the application has carried out the decision.
    pub is_applied: bool,
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State {
    /// The durable part, always equal to what is saved.
    pub records: BTreeMap<Transaction, Record>,
    /// The votes that consensus has decided.
    pub votes: BTreeMap<Seat, Vote>,
}

impl Layer for PaxosCommit {
    type Request = Request;
    type Indication = Indication;
    type RequestBelow = Either<Send<Prepare>, Keyed<Seat, Propose<Vote>>>;
    type IndicationBelow = Either<Deliver<Prepare>, Keyed<Seat, Decide<Vote>>>;
    type State = State;
    type Storage = BTreeMap<Transaction, Record>;
    type Timer = Transaction;
    type Random = ();

    fn on_start(&self, _me: Id, stored: Option<&Self::Storage>, out: &mut Outputs<Self>) -> State {
        let records = stored.cloned().unwrap_or_default();
        for (&transaction, record) in &records {
            match record.voter {
                Voter::Decided(_) if record.is_applied => {}
                Voter::Decided(decision) => out.indicate(Indication::Decided { transaction, decision }),
                _ => out.set_timer(transaction, self.patience.clone()),
            }
        }
        State { records, votes: BTreeMap::new() }
    }

    fn on_request(&self, me: Id, state: &mut State, request: Request, out: &mut Outputs<Self>) {
        match request {
            Request::Commit { number, participants } => {
                let transaction = Transaction { coordinator: me, number };
                let mut not_earlier =
                    state.records.range(transaction..=Transaction { number: u64::MAX, ..transaction });
                if not_earlier.all(|(_, record)| record.participants.is_none()) {
                    for to in participants.union([me].into_iter().collect()).iter() {
                        out.request(Either::First(Send { to, message: Prepare(transaction, participants) }));
                    }
                }
            }
            Request::Vote { transaction, vote } => self.update(state, transaction, out, |record, out| {
                if let Some(vote) = record.voter.vote(vote) {
                    propose((transaction, me), vote, out);
                }
            }),
            Request::Applied { transaction } => self.update(state, transaction, out, |record, _| {
                record.is_applied = matches!(record.voter, Voter::Decided(_));
            }),
        }
    }

    fn on_indication(&self, me: Id, state: &mut State, below: Self::IndicationBelow, out: &mut Outputs<Self>) {
        match below {
            Either::First(Deliver { message: Prepare(transaction, participants), .. }) => {
                self.update(state, transaction, out, |record, out| {
                    if record.participants.replace(participants).is_none() && participants.contains(me) {
                        match record.voter.prepare() {
                            Some(vote) => propose((transaction, me), vote, out),
                            None => out.indicate(Indication::Prepare { transaction }),
                        }
                    }
                });
            }
            Either::Second(Keyed { key: seat, what: Decide(vote) }) => {
                state.votes.insert(seat, vote);
                self.update(state, seat.0, out, |_, _| {});
            }
        }
    }

    fn on_timeout(&self, _me: Id, state: &mut State, &transaction: &Transaction, out: &mut Outputs<Self>) {
        let Some(participants) = state.records[&transaction].participants else {
            return self
                .update(state, transaction, out, |record, out| out.indicate_all(record.voter.withdraw(transaction)));
        };
        out.set_timer(transaction, self.patience.clone());
        for seat in participants.iter().map(|participant| (transaction, participant)) {
            if !state.votes.contains_key(&seat) {
                propose(seat, Vote::No, out);
            }
        }
    }

    fn name(&self) -> String {
        "Paxos commit".to_string()
    }
}

impl PaxosCommit {
    /// Changes the record of a transaction, decides it if the votes allow that, and saves what is new.
    fn update(
        &self,
        state: &mut State,
        transaction: Transaction,
        out: &mut Outputs<Self>,
        change: impl FnOnce(&mut Record, &mut Outputs<Self>),
    ) {
        let before = state.records.get(&transaction).copied().unwrap_or_default();
        let mut record = before;
        change(&mut record, out);
        let vote = |participant| state.votes.get(&(transaction, participant)).copied();
        let decision = record.participants.and_then(|participants| outcome(participants.iter().map(vote)));
        out.indicate_all(decision.and_then(|decision| record.voter.decide(transaction, decision)));
        if record != before {
            state.records.insert(transaction, record);
            out.save(state.records.clone());
            match record.voter {
                Voter::Decided(_) => out.cancel_timer(transaction),
                _ => out.set_timer(transaction, self.patience.clone()),
            }
        }
    }
}

fn propose(seat: Seat, vote: Vote, out: &mut Outputs<PaxosCommit>) {
    out.request(Either::Second(Keyed::new(seat, Propose(vote))));
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::consensus::paxos::{Message, Paxos};
    use crate::link::plain::PlainLinks;
    use crate::quorum::Majority;
    use crate::stack::{Both, Many, Part, Stack};
    use crate::step::{Input, react, start};

    #[test]
    fn a_coordinator_sends_nothing_for_an_old_number_or_a_decided_vote() {
        let below = Both::new(PlainLinks::new(), Many::new(Paxos::new(Majority::new(2))));
        let process = Stack::new(PaxosCommit::new(Duration::ZERO..Duration::ZERO), below);
        let [me, other] = [0, 1].map(Id::from);
        let (mut state, _) = start(&process, me, 2, &None).unwrap();
        let mut sent = |input| {
            let (next, effects) = react(&process, me, 2, &state, input).unwrap();
            next.into_iter().for_each(|next| state = next);
            effects.sent.len()
        };
        let transaction = Transaction { coordinator: me, number: 2 };
        let commit = |number| Input::Request(Request::Commit { number, participants: ProcessSet::all(2) });
        assert_eq!(sent(Input::Request(Request::Vote { transaction, vote: Vote::Yes })), 0);
        // The request to prepare, and a ballot for its own early vote.
        assert_eq!([2, 2, 1].map(|number| sent(commit(number))), [2, 0, 0]);
        let decided = Keyed::new((transaction, other), Message::Decided { value: Vote::Yes });
        sent(Input::Wire { from: other, message: Either::Second(decided) });
        assert_eq!(sent(Input::Timeout(Part::Layer(transaction))), 1);
    }
}
