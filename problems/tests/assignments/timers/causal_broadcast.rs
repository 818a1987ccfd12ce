//! Every tick sends all that a process has delivered, in order, to one peer in turn. There are no vector clocks.

use std::borrow::Cow;
use std::time::Duration;
use synod::broadcast::{Broadcast, Deliver};
use synod::event::{Emit, Event};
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

/// Messages in the order of their delivery, each with the length of its sender's past.
type Past = Vec<(usize, Deliver<u8>)>;

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State {
    ticks: usize,
    past: Past,
}

impl Actor for Solution {
    type Msg = Event<Broadcast<u8>, Deliver<u8>, Past>;
    type State = State;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, out: &mut Out<Self>) -> State {
        out.set_timer((), TICK..TICK);
        State::default()
    }

    fn on_msg(&self, me: Id, state: &mut Cow<State>, _: Id, event: Self::Msg, out: &mut Out<Self>) {
        let news = match event {
            Event::Request(Broadcast(payload)) => vec![(state.past.len(), Deliver { sender: me, payload })],
            Event::Wire(past) => past,
            Event::Indication(_) => return,
        };
        for message in news {
            if !state.past.contains(&message) {
                out.indicate(me, message.1.clone());
                state.to_mut().past.push(message);
            }
        }
    }

    fn on_timeout(&self, _: Id, state: &mut Cow<State>, (): &(), out: &mut Out<Self>) {
        out.set_timer((), TICK..TICK);
        state.to_mut().ticks += 1;
        out.wire(Id::from(state.ticks % self.processes), state.past.clone());
    }
}
