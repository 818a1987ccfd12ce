//! Every tick sends the whole outbox, which never shrinks. There are no acknowledgements.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::time::Duration;
use synod::event::{Emit, Event};
use synod::link::{Deliver, Send};
use synod::stateright::actor::{Actor, Id, Out};

const TICK: Duration = Duration::from_millis(100);

pub struct Solution;

impl Solution {
    pub fn new(_processes: usize) -> Self {
        Solution
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State {
    ticks: u64,
    outbox: Vec<Send<u8>>,
    /// Each delivered message's sender, and its index in that sender's outbox.
    delivered: BTreeSet<(Id, usize)>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Message {
    tick: u64,
    index: usize,
    payload: u8,
}

impl Actor for Solution {
    type Msg = Event<Send<u8>, Deliver<u8>, Message>;
    type State = State;
    type Storage = Vec<Send<u8>>;
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, saved: &Option<Self::Storage>, out: &mut Out<Self>) -> State {
        out.set_timer((), TICK..TICK);
        State { outbox: saved.clone().unwrap_or_default(), ..State::default() }
    }

    fn on_msg(&self, me: Id, state: &mut Cow<State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        match event {
            Event::Request(send) => {
                state.outbox.push(send);
                out.save(state.outbox.clone());
            }
            Event::Wire(Message { index, payload, .. }) if state.delivered.insert((from, index)) => {
                out.indicate(me, Deliver { from, message: payload });
            }
            _ => {}
        }
    }

    fn on_timeout(&self, _: Id, state: &mut Cow<State>, (): &(), out: &mut Out<Self>) {
        out.set_timer((), TICK..TICK);
        state.to_mut().ticks += 1;
        for (index, send) in state.outbox.iter().enumerate() {
            out.wire(send.to, Message { tick: state.ticks, index, payload: send.message });
        }
    }
}
