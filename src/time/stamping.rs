//! A [Lamport clock](super::lamport) as a wrapper for any actor: it timestamps the actor's messages and indications.
//!
//! **Guarantees**: the actor does what it does alone. If one indication happened before another, its time is smaller,
//! also across crashes. So the indications of all nodes, sorted by time and process, are one log in which no effect
//! comes before its cause.
//!
//! **Model**: that of the actor. **Cost**: a number in each message, and one more write whenever the clock has advanced
//! by [`RESERVE`]. A message that is sent again has a new time, so a system that repeats messages needs a limit on its
//! `firings`.
//!
//! **Bad input**: a stamp from another incarnation is as good as any, since a restarted clock begins above all times
//! that it has given out.

#![doc(alias("timestamping"))]

use crate::event::{Emit, Event, Module};
use crate::stack::inner;
use crate::time::lamport::tick;
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Command, Id, Out};
use std::borrow::Cow;

/// The number of times that a clock reserves with one write.
pub const RESERVE: u64 = 1 << 16;

/// The actor `A` with a Lamport clock.
#[derive(Clone, Debug)]
pub struct Stamping<A>(pub A);

/// A message or an indication, with its time.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Timed<T> {
    /// The time of the process when it sent the message, or made the indication.
    pub time: u64,
    /// The message or the indication.
    pub what: T,
}

/// The durable state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Durable<D> {
    /// No time above this one was given out.
    pub reserved: u64,
    /// The value that the actor has saved last.
    pub actor: Option<D>,
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<S, D> {
    /// The largest time that the process has given out or heard of.
    pub clock: u64,
    /// The state of the actor.
    pub actor: S,
    /// The durable part, always equal to what is saved.
    pub durable: Durable<D>,
}

impl<A: Module> Actor for Stamping<A> {
    type Msg = Event<A::Request, Timed<A::Indication>, Timed<A::Wire>>;
    type State = State<A::State, A::Storage>;
    type Storage = Durable<A::Storage>;
    type Timer = A::Timer;
    type Random = A::Random;

    fn on_start(&self, id: Id, storage: &Option<Self::Storage>, out: &mut Out<Self>) -> Self::State {
        let durable = storage.clone().unwrap_or(Durable { reserved: 0, actor: None });
        let mut commands = Out::new();
        let actor = self.0.on_start(id, &durable.actor, &mut commands);
        let mut state = State { clock: durable.reserved, actor, durable };
        stamp(&mut state, commands, out);
        state
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        let event = match event {
            Event::Request(request) => Event::Request(request),
            Event::Wire(Timed { time, what }) => {
                state.clock = state.clock.max(time);
                Event::Wire(what)
            }
            Event::Indication(_) => return,
        };
        let commands = inner::handle(&mut state.actor, |actor, out| self.0.on_msg(id, actor, from, event, out));
        stamp(state, commands, out);
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<Self::State>, timer: &A::Timer, out: &mut Out<Self>) {
        let commands = inner::handle(&mut state.to_mut().actor, |actor, out| self.0.on_timeout(id, actor, timer, out));
        stamp(state.to_mut(), commands, out);
    }

    fn on_random(&self, id: Id, state: &mut Cow<Self::State>, value: &A::Random, out: &mut Out<Self>) {
        let commands = inner::handle(&mut state.to_mut().actor, |actor, out| self.0.on_random(id, actor, value, out));
        stamp(state.to_mut(), commands, out);
    }

    fn name(&self) -> String {
        self.0.name()
    }
}

/// Passes on the commands of the actor, with a new time for each message and each indication.
fn stamp<A: Module>(state: &mut State<A::State, A::Storage>, commands: Out<A>, out: &mut Out<Stamping<A>>) {
    let (mut stamped, mut must_save) = (Out::<Stamping<A>>::new(), false);
    for command in commands {
        match command {
            Command::Send(to, event) => {
                state.clock = tick(state.clock);
                match event {
                    Event::Wire(what) => stamped.wire(to, Timed { time: state.clock, what }),
                    Event::Indication(what) => stamped.indicate(to, Timed { time: state.clock, what }),
                    Event::Request(request) => stamped.send(to, Event::Request(request)),
                }
            }
            Command::Save(storage) => (state.durable.actor, must_save) = (Some(storage), true),
            Command::SetTimer(timer, duration) => stamped.set_timer(timer, duration),
            Command::CancelTimer(timer) => stamped.cancel_timer(timer),
            Command::ChooseRandom(key, values) => stamped.choose_random(key, values),
        }
    }
    if state.clock > state.durable.reserved {
        (state.durable.reserved, must_save) = (state.clock.saturating_add(RESERVE), true);
    }
    if must_save {
        out.save(state.durable.clone());
    }
    out.append(&mut stamped);
}
