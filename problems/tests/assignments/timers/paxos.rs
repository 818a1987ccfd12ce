//! Paxos with one kind of message: every tick gossips a process's promise and vote. Everyone learns from the votes, and
//! proposers back off for ever longer.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::time::Duration;
use synod::consensus::{Decide, Propose};
use synod::event::{Emit, Event, processes};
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

type Ballot = (u64, Id);

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Acceptor {
    promised: Ballot,
    vote: Option<(Ballot, u8)>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State {
    acceptor: Acceptor,
    /// The newest state that each process has reported.
    known: BTreeMap<Id, Acceptor>,
    proposal: Option<u8>,
    /// The number of ticks since the last promise.
    ticks: u64,
    decided: Option<u8>,
}

impl Actor for Solution {
    type Msg = Event<Propose<u8>, Decide<u8>, (Acceptor, Option<u8>)>;
    type State = State;
    type Storage = Acceptor;
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, saved: &Option<Acceptor>, out: &mut Out<Self>) -> State {
        out.set_timer((), TICK..TICK);
        State { acceptor: saved.unwrap_or_default(), ..State::default() }
    }

    fn on_msg(&self, me: Id, state: &mut Cow<State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        match event {
            Event::Request(Propose(value)) => state.proposal = Some(value),
            Event::Wire((other, decided)) => {
                self.hear(me, state, from, other);
                out.save(state.acceptor);
                if let (None, Some(value)) = (state.decided, decided.or(self.chosen(state))) {
                    state.decided = Some(value);
                    out.indicate(me, Decide(value));
                }
            }
            Event::Indication(_) => {}
        }
    }

    fn on_timeout(&self, me: Id, state: &mut Cow<State>, (): &(), out: &mut Out<Self>) {
        out.set_timer((), TICK..TICK);
        let state = state.to_mut();
        state.ticks += 1;
        let round = state.acceptor.promised.0;
        if state.proposal.is_some() && state.decided.is_none() && state.ticks > 2 * round {
            state.acceptor.promised = (round + 1, me);
            state.ticks = 0;
            out.save(state.acceptor);
        }
        out.wire_all(processes(self.processes), &(state.acceptor, state.decided));
    }
}

impl Solution {
    fn hear(&self, me: Id, state: &mut State, from: Id, other: Acceptor) {
        let known = state.known.entry(from).or_default();
        *known = other.max(*known);
        if other.promised > state.acceptor.promised {
            state.acceptor.promised = other.promised;
            state.ticks = 0;
        }
        let ballot = state.acceptor.promised;
        if other.vote.is_some_and(|(voted, _)| voted == ballot) {
            state.acceptor.vote = other.vote;
        }
        let promises = Vec::from_iter(state.known.values().filter(|acceptor| acceptor.promised == ballot));
        let is_open = ballot.0 > 0 && ballot.1 == me && state.acceptor.vote.is_none_or(|(voted, _)| voted < ballot);
        if is_open && promises.len() > self.processes / 2 {
            let highest = promises.iter().filter_map(|acceptor| acceptor.vote).max();
            if let Some(value) = highest.map(|(_, value)| value).or(state.proposal) {
                state.acceptor.vote = Some((ballot, value));
            }
        }
    }

    fn chosen(&self, state: &State) -> Option<u8> {
        let votes = || state.known.values().filter_map(|acceptor| acceptor.vote);
        let has_majority = |vote: &_| votes().filter(|other| other == vote).count() > self.processes / 2;
        votes().find(has_majority).map(|(_, value)| value)
    }
}
