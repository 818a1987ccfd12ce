//! Every tick, the coordinator polls for votes or repeats its decision. Participants have no timeouts, and nothing is
//! acknowledged or discarded.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;
use synod::commit::{Decision, Indication, Request, Transaction, Vote};
use synod::event::{Emit, Event};
use synod::quorum::ProcessSet;
use synod::stateright::actor::{Actor, Id, Out};

const TICK: Duration = Duration::from_millis(100);
const POLLS_MAX: u64 = 4;

pub struct Solution;

impl Solution {
    pub fn new(_processes: usize) -> Self {
        Solution
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Round {
    participants: ProcessSet,
    polls: u64,
    ready: ProcessSet,
    decision: Option<Decision>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Log {
    rounds: BTreeMap<Transaction, Round>,
    votes: BTreeMap<Transaction, Vote>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State {
    log: Log,
    reported: BTreeSet<Transaction>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Message {
    Poll(Transaction),
    Vote(Transaction, Vote),
    Decided(Transaction, Decision),
}

impl Actor for Solution {
    type Msg = Event<Request, Indication, Message>;
    type State = State;
    type Storage = Log;
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, saved: &Option<Log>, out: &mut Out<Self>) -> State {
        out.set_timer((), TICK..TICK);
        State { log: saved.clone().unwrap_or_default(), reported: BTreeSet::new() }
    }

    fn on_msg(&self, me: Id, state: &mut Cow<State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let State { log, reported } = state.to_mut();
        match event {
            Event::Request(Request::Commit { number, participants }) => {
                let round = Round { participants, ..Round::default() };
                log.rounds.entry(Transaction { coordinator: me, number }).or_insert(round);
            }
            Event::Request(Request::Vote { transaction, vote }) => {
                log.votes.entry(transaction).or_insert(vote);
            }
            Event::Wire(Message::Poll(transaction)) => match log.votes.get(&transaction) {
                Some(vote) => out.wire(from, Message::Vote(transaction, *vote)),
                None => out.indicate(me, Indication::Prepare { transaction }),
            },
            Event::Wire(Message::Vote(transaction, vote)) => {
                let round = log.rounds.get_mut(&transaction).expect("a vote answers a poll");
                round.ready.insert(from);
                if vote == Vote::No {
                    round.decision.get_or_insert(Decision::Abort);
                } else if round.ready == round.participants {
                    round.decision.get_or_insert(Decision::Commit);
                }
            }
            Event::Wire(Message::Decided(transaction, decision)) if reported.insert(transaction) => {
                out.indicate(me, Indication::Decided { transaction, decision });
            }
            _ => {}
        }
        out.save(log.clone());
    }

    fn on_timeout(&self, me: Id, state: &mut Cow<State>, (): &(), out: &mut Out<Self>) {
        out.set_timer((), TICK..TICK);
        for (transaction, round) in &mut state.to_mut().log.rounds {
            round.polls += 1;
            if round.polls > POLLS_MAX {
                round.decision.get_or_insert(Decision::Abort);
            }
            match round.decision {
                Some(decision) => {
                    out.wire_all(round.participants.iter().chain([me]), &Message::Decided(*transaction, decision));
                }
                None => out.wire_all(round.participants.iter(), &Message::Poll(*transaction)),
            }
        }
        out.save(state.log.clone());
    }
}
