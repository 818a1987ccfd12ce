//! Paxos. README.md states the problem.

// Remove this line when the handlers are written.
#![allow(unused)]

use std::borrow::Cow;
use std::time::Duration;
use synod::consensus::{Decide, Propose};
use synod::event::{Emit, Event, others};
use synod::stateright::actor::{Actor, Id, Out};

/// The settings of a process, which never change.
pub struct Solution {
    /// The processes have the IDs 0 to `processes - 1`.
    processes: usize,
}

impl Solution {
    pub fn new(processes: usize) -> Self {
        Solution { processes }
    }
}

/// What a process keeps in memory.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State {}

/// What survives a crash. `out.save(saved)` replaces it.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Saved {}

/// What processes send to each other, with `out.wire(to, message)`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Message {}

/// The timers of a process. `out.set_timer(timer, earliest..latest)` makes one fire once.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {}

impl Actor for Solution {
    type Msg = Event<Propose<u8>, Decide<u8>, Message>;
    type State = State;
    type Storage = Saved;
    type Timer = Timer;
    type Random = ();

    /// Runs when the process starts, and again after each crash.
    fn on_start(&self, me: Id, saved: &Option<Saved>, out: &mut Out<Self>) -> State {
        State::default()
    }

    fn on_msg(&self, me: Id, state: &mut Cow<State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        match event {
            Event::Request(Propose(value)) => {
                // Every process must call `out.indicate(me, Decide(value))`, with the same proposed value.
            }
            Event::Wire(message) => {
                // Handle a message from process `from`.
            }
            Event::Indication(_) => {}
        }
    }

    fn on_timeout(&self, me: Id, state: &mut Cow<State>, timer: &Timer, out: &mut Out<Self>) {
        let state = state.to_mut();
    }
}
