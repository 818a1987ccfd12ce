//! One small protocol for each problem, written as a user would. Each has a bug that a field switches on.

use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use synod::broadcast::{Broadcast, Deliver};
use synod::commit::{self, Decision, Transaction, Vote};
use synod::consensus::{Decide, Propose};
use synod::event::{Emit, Event, processes};
use synod::quorum::ProcessSet;
use synod::register;

pub const NODES: usize = 3;

fn server() -> Id {
    Id::from(0)
}

/// Reliable broadcast by flooding. The bug: it delivers every copy that arrives.
#[derive(Clone)]
pub struct Flood {
    pub buggy: bool,
}

impl Actor for Flood {
    type Msg = Event<Broadcast<u8>, Deliver<u8>, (Id, u8)>;
    type State = BTreeSet<(Id, u8)>;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, _: &mut Out<Self>) -> Self::State {
        BTreeSet::new()
    }

    fn on_msg(&self, id: Id, seen: &mut Cow<Self::State>, _: Id, event: Self::Msg, out: &mut Out<Self>) {
        let (sender, payload) = match event {
            Event::Request(Broadcast(payload)) => (id, payload),
            Event::Wire(message) => message,
            Event::Indication(_) => return,
        };
        let is_new = !seen.contains(&(sender, payload));
        if is_new {
            seen.to_mut().insert((sender, payload));
            processes(NODES).filter(|to| ![id, sender].contains(to)).for_each(|to| out.wire(to, (sender, payload)));
        }
        if is_new || self.buggy {
            out.indicate(id, Deliver { sender, payload });
        }
    }
}

/// Consensus in which process 0 answers every proposal with the first. The bug: it does not save its choice.
#[derive(Clone)]
pub struct Dictator {
    pub buggy: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Choice {
    chosen: Option<u8>,
    has_decided: bool,
}

impl Actor for Dictator {
    type Msg = Event<Propose<u8>, Decide<u8>, u8>;
    type State = Choice;
    type Storage = u8;
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, saved: &Option<u8>, _: &mut Out<Self>) -> Choice {
        Choice { chosen: *saved, has_decided: false }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Choice>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let (from, mut value) = match event {
            Event::Request(Propose(value)) if id != server() => return out.wire(server(), value),
            Event::Request(Propose(value)) => (id, value),
            Event::Wire(value) => (from, value),
            Event::Indication(_) => return,
        };
        if id == server() {
            value = *state.to_mut().chosen.get_or_insert(value);
            if !self.buggy {
                out.save(value);
            }
            if from != id {
                return out.wire(from, value);
            }
        }
        if !std::mem::replace(&mut state.to_mut().has_decided, true) {
            out.indicate(id, Decide(value));
        }
    }
}

/// A register that process 0 holds. The bug: other processes answer reads from their own, stale copy.
#[derive(Clone)]
pub struct Primary {
    pub buggy: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Rpc {
    Request(register::Request<u8>),
    Response(register::Indication<u8>),
}

impl Actor for Primary {
    type Msg = Event<register::Request<u8>, register::Indication<u8>, Rpc>;
    type State = Option<u8>;
    type Storage = u8;
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, saved: &Option<u8>, _: &mut Out<Self>) -> Option<u8> {
        *saved
    }

    fn on_msg(&self, id: Id, value: &mut Cow<Option<u8>>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let mut apply = |request: register::Request<u8>, out: &mut Out<Self>| {
            if let register::Request::Write { value: new, .. } = request {
                *value.to_mut() = Some(new);
                out.save(new);
            }
            request.answer(**value)
        };
        match event {
            Event::Request(request) => {
                if id == server() || self.buggy && matches!(request, register::Request::Read { .. }) {
                    let response = apply(request, out);
                    out.indicate(id, response);
                } else {
                    out.wire(server(), Rpc::Request(request));
                }
            }
            Event::Wire(Rpc::Request(request)) => {
                let response = apply(request, out);
                out.wire(from, Rpc::Response(response));
            }
            Event::Wire(Rpc::Response(response)) => out.indicate(id, response),
            Event::Indication(_) => {}
        }
    }
}

/// Atomic commit without failures, whose coordinator waits for all votes. The bug: it commits whatever they are.
#[derive(Clone)]
pub struct Poll {
    pub buggy: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Ballot {
    Vote(Transaction, Vote),
    Indicate(commit::Indication),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Tally {
    participants: Option<ProcessSet>,
    votes: BTreeMap<Id, Vote>,
}

impl Actor for Poll {
    type Msg = Event<commit::Request, commit::Indication, Ballot>;
    type State = BTreeMap<Transaction, Tally>;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, _: &mut Out<Self>) -> Self::State {
        BTreeMap::new()
    }

    fn on_msg(&self, id: Id, tallies: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let transaction = match event {
            Event::Request(commit::Request::Commit { number, participants }) => {
                let transaction = Transaction { coordinator: id, number };
                tallies.to_mut().entry(transaction).or_default().participants = Some(participants);
                let prepare = Ballot::Indicate(commit::Indication::Prepare { transaction });
                participants.iter().for_each(|to| out.wire(to, prepare.clone()));
                transaction
            }
            Event::Request(commit::Request::Vote { transaction, vote }) => {
                return out.wire(transaction.coordinator, Ballot::Vote(transaction, vote));
            }
            Event::Wire(Ballot::Vote(transaction, vote)) => {
                tallies.to_mut().entry(transaction).or_default().votes.insert(from, vote);
                transaction
            }
            Event::Wire(Ballot::Indicate(indication)) => return out.indicate(id, indication),
            _ => return,
        };
        let Tally { participants, votes } = &tallies[&transaction];
        let Some(participants) = participants.filter(|all| all.len() == votes.len()) else { return };
        let commits = self.buggy || votes.values().all(|vote| *vote == Vote::Yes);
        let decision = if commits { Decision::Commit } else { Decision::Abort };
        let decided = commit::Indication::Decided { transaction, decision };
        participants.iter().for_each(|to| out.wire(to, Ballot::Indicate(decided)));
        out.indicate(id, decided);
    }
}
