//! Every tick gossips the newest version, and echoes the receiver's last round. There are no queries or replies: a
//! phase ends when a majority has echoed a round that began during the phase.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;
use synod::event::{Emit, Event, others};
use synod::register::{Indication, Request};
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

/// A timestamp, its writer and the value.
type Version = Option<(u64, Id, u8)>;
/// An incarnation, and a tick in it.
type Round = (u64, u64);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Operation {
    request: Request<u8>,
    /// The last round before the current phase.
    since: Round,
    echoed: BTreeSet<Id>,
    /// In the second phase, the response.
    response: Option<Indication<u8>>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State {
    version: Version,
    round: Round,
    heard: BTreeMap<Id, Round>,
    operation: Option<Operation>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Gossip {
    version: Version,
    round: Round,
    echo: Option<Round>,
}

impl Actor for Solution {
    type Msg = Event<Request<u8>, Indication<u8>, Gossip>;
    type State = State;
    type Storage = (u64, Version);
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, saved: &Option<Self::Storage>, out: &mut Out<Self>) -> State {
        let (previous, version) = saved.unwrap_or_default();
        out.save((previous + 1, version));
        out.set_timer((), TICK..TICK);
        State { version, round: (previous + 1, 0), ..State::default() }
    }

    fn on_msg(&self, me: Id, state: &mut Cow<State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        match event {
            Event::Request(request) => {
                state.operation = Some(Operation { request, since: state.round, echoed: [me].into(), response: None });
            }
            Event::Wire(Gossip { version, round, echo }) => {
                state.version = state.version.max(version);
                let heard = state.heard.entry(from).or_default();
                *heard = round.max(*heard);
                if let Some(operation) = state.operation.as_mut().filter(|operation| echo > Some(operation.since)) {
                    operation.echoed.insert(from);
                }
                if let Some(operation) = state.operation.take_if(|it| it.echoed.len() > self.processes / 2) {
                    end_phase(me, state, operation, out);
                }
                out.save((state.round.0, state.version));
            }
            Event::Indication(_) => {}
        }
    }

    fn on_timeout(&self, me: Id, state: &mut Cow<State>, (): &(), out: &mut Out<Self>) {
        out.set_timer((), TICK..TICK);
        state.to_mut().round.1 += 1;
        for peer in others(self.processes, me) {
            let echo = state.heard.get(&peer).copied();
            out.wire(peer, Gossip { version: state.version, round: state.round, echo });
        }
    }
}

fn end_phase(me: Id, state: &mut State, operation: Operation, out: &mut Out<Solution>) {
    if let Some(response) = operation.response {
        return out.indicate(me, response);
    }
    if let Request::Write { value, .. } = operation.request {
        state.version = Some((state.version.map_or(1, |(timestamp, ..)| timestamp + 1), me, value));
    }
    let response = Some(operation.request.answer(state.version.map(|(.., value)| value)));
    state.operation = Some(Operation { since: state.round, echoed: [me].into(), response, ..operation });
}
