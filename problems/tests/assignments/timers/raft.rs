//! Raft with a single timer that counts ticks. The leader sends its whole log on every tick.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;
use synod::broadcast::{Broadcast, Deliver};
use synod::event::{Emit, Event, others, processes};
use synod::stateright::actor::{Actor, Id, Out};

const TICK: Duration = Duration::from_millis(100);

pub struct Solution {
    processes: usize,
}

impl Solution {
    pub fn new(processes: usize) -> Self {
        Solution { processes }
    }
}

/// Each entry has a term. The first entry of a term has no message.
type Log = Vec<(u64, Option<Deliver<u8>>)>;

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Durable {
    term: u64,
    vote: Option<Id>,
    log: Log,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Role {
    #[default]
    Follower,
    Candidate(BTreeSet<Id>),
    /// With the length of the log that each process has acknowledged.
    Leader(BTreeMap<Id, usize>),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State {
    durable: Durable,
    role: Role,
    committed: usize,
    /// The number of ticks since this process last heard from a leader, or campaigned.
    ticks: usize,
    pending: Vec<Deliver<u8>>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Message {
    Campaign { end: (u64, usize) },
    Vote,
    Append { log: Log, committed: usize },
    Appended { length: usize, pending: Vec<Deliver<u8>> },
}

impl Actor for Solution {
    type Msg = Event<Broadcast<u8>, Deliver<u8>, (u64, Message)>;
    type State = State;
    type Storage = Durable;
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, saved: &Option<Durable>, out: &mut Out<Self>) -> State {
        out.set_timer((), TICK..TICK);
        State { durable: saved.clone().unwrap_or_default(), ..State::default() }
    }

    fn on_msg(&self, me: Id, state: &mut Cow<State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        match event {
            Event::Request(Broadcast(payload)) => state.pending.push(Deliver { sender: me, payload }),
            Event::Wire((term, message)) if term >= state.durable.term => {
                if term > state.durable.term {
                    state.durable.term = term;
                    state.durable.vote = None;
                    state.role = Role::Follower;
                }
                self.receive(me, state, from, message, out);
                out.save(state.durable.clone());
            }
            _ => {}
        }
    }

    fn on_timeout(&self, me: Id, state: &mut Cow<State>, (): &(), out: &mut Out<Self>) {
        out.set_timer((), TICK..TICK);
        let state = state.to_mut();
        state.ticks += 1;
        if matches!(state.role, Role::Leader(_)) {
            let append = Message::Append { log: state.durable.log.clone(), committed: state.committed };
            out.wire_all(processes(self.processes), &(state.durable.term, append));
        } else if state.ticks > 2 + 2 * usize::from(me) {
            state.ticks = 0;
            state.durable.term += 1;
            state.durable.vote = Some(me);
            state.role = Role::Candidate([me].into());
            out.save(state.durable.clone());
            let campaign = Message::Campaign { end: end_of(&state.durable.log) };
            out.wire_all(others(self.processes, me), &(state.durable.term, campaign));
        }
    }
}

impl Solution {
    /// Handles a message of the current term.
    fn receive(&self, me: Id, state: &mut State, from: Id, message: Message, out: &mut Out<Self>) {
        let Durable { term, vote, log } = &mut state.durable;
        match (message, &mut state.role) {
            (Message::Campaign { end }, _) if end >= end_of(log) && vote.is_none_or(|voted| voted == from) => {
                *vote = Some(from);
                state.ticks = 0;
                out.wire(from, (*term, Message::Vote));
            }
            (Message::Vote, Role::Candidate(votes)) => {
                votes.insert(from);
                if votes.len() > self.processes / 2 {
                    state.role = Role::Leader(BTreeMap::new());
                    log.push((*term, None));
                }
            }
            (Message::Append { log: sent, committed }, _) => {
                state.ticks = 0;
                if end_of(&sent) > end_of(log) {
                    *log = sent;
                }
                out.wire(from, (*term, Message::Appended { length: log.len(), pending: state.pending.clone() }));
                commit(me, state, committed, out);
            }
            (Message::Appended { length, pending }, Role::Leader(acknowledged)) => {
                for message in pending {
                    if log.iter().all(|(_, logged)| logged.as_ref() != Some(&message)) {
                        log.push((*term, Some(message)));
                    }
                }
                acknowledged.insert(from, length);
                // Every acknowledged log ends in an entry of this term.
                if acknowledged.values().filter(|other| **other >= length).count() > self.processes / 2 {
                    commit(me, state, length, out);
                }
            }
            _ => {}
        }
    }
}

fn end_of(log: &Log) -> (u64, usize) {
    (log.last().map_or(0, |(term, _)| *term), log.len())
}

fn commit(me: Id, state: &mut State, length: usize, out: &mut Out<Solution>) {
    while state.committed < length {
        if let (_, Some(message)) = &state.durable.log[state.committed] {
            state.pending.retain(|pending| pending != message);
            out.indicate(me, message.clone());
        }
        state.committed += 1;
    }
}
