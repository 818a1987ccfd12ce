//! Every tick gossips who is known to hold each message. A process delivers a message that a majority holds.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;
use synod::broadcast::{Broadcast, Deliver};
use synod::event::{Emit, Event, others};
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

/// The holders of each message, by its number at its sender.
type Holders = BTreeMap<(usize, Deliver<u8>), BTreeSet<Id>>;

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State {
    ticks: u64,
    broadcasts: usize,
    holders: Holders,
}

impl Actor for Solution {
    type Msg = Event<Broadcast<u8>, Deliver<u8>, (u64, Holders)>;
    type State = State;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, out: &mut Out<Self>) -> State {
        out.set_timer((), TICK..TICK);
        State::default()
    }

    fn on_msg(&self, me: Id, state: &mut Cow<State>, _: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        let news = match event {
            Event::Request(Broadcast(payload)) => {
                state.broadcasts += 1;
                Holders::from([((state.broadcasts, Deliver { sender: me, payload }), BTreeSet::new())])
            }
            Event::Wire((_, holders)) => holders,
            Event::Indication(_) => return,
        };
        for (message, reported) in news {
            let holders = state.holders.entry(message.clone()).or_default();
            let was_delivered = holders.len() > self.processes / 2;
            holders.extend(reported);
            holders.insert(me);
            if !was_delivered && holders.len() > self.processes / 2 {
                out.indicate(me, message.1);
            }
        }
    }

    fn on_timeout(&self, me: Id, state: &mut Cow<State>, (): &(), out: &mut Out<Self>) {
        out.set_timer((), TICK..TICK);
        state.to_mut().ticks += 1;
        out.wire_all(others(self.processes, me), &(state.ticks, state.holders.clone()));
    }
}
