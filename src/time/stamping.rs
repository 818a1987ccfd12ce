//! A [Lamport clock](super::lamport) as a wrapper for any actor: it timestamps the actor's messages and indications.
//!
//! **Guarantees**: the wrapped actor's behavior is unchanged. If one indication happened before another, it has the
//! smaller time, even across crashes. Sorting the indications of all nodes by time and process therefore gives one log
//! that is consistent with causality.
//!
//! **Model**: that of the wrapped actor. **Cost**: one number in each message, and one extra write each time the clock
//! advances by [`RESERVE`]. A retransmitted message gets a new time, so a system that retransmits must limit its
//! `firings` to have a finite state space.
//!
//! **Bad input**: a timestamp from an earlier incarnation is valid, because a restarted clock resumes above every time
//! that it has issued.

#![doc(alias("timestamping"))]

use crate::event::{Emit, Event, Module};
use crate::stack::inner;
use crate::time::lamport::tick;
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Command, Id, Out};
use std::borrow::Cow;

/// The number of timestamps that a clock reserves with one write.
pub const RESERVE: u64 = 1 << 16;

/// The actor `A` with a Lamport clock.
#[derive(Clone, Debug)]
pub struct Stamping<A>(pub A);

/// A message or an indication, with its Lamport time.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Timed<T> {
    /// The Lamport time at which the process sent the message or emitted the indication.
    pub time: u64,
    /// The message or the indication.
    pub what: T,
}

/// The durable state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Durable<D> {
    /// An upper bound on all times issued so far.
    pub reserved: u64,
    /// The value that the wrapped actor saved last.
    pub actor: Option<D>,
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<S, D> {
    /// The largest time that the process has issued or received.
    pub clock: u64,
    /// The state of the wrapped actor.
    pub actor: S,
    /// The durable state, always equal to what was last saved.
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
