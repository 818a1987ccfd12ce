//! Raft mutants, built by wrapping the library's server and altering its input, output and state. They use the
//! library's types, so every check of a server also applies to them.
//!
//! The mutants of other algorithms are source diffs, each compiled with its own types. Raft has about sixty mutants and
//! ten times as many lines, so compiling a copy for each would take longer than all the rest together.

use super::{Journal, Known, Server};
use std::borrow::Cow;
use synod::consensus::raft::{DurableOf, Indication, MessageOf, Raft, Request, Timer};
use synod::event::Event;
use synod::stateright::actor::{Actor, Command, Id, Out};

/// An output of a step.
pub type Effect = Command<Event<Request<u8>, Indication<usize>, MessageOf<Journal>>, Timer, (), DurableOf<Journal>>;

/// The hooks that inject a bug.
#[derive(Clone, Copy, Debug)]
pub struct Tamper {
    /// Runs after a server starts or restarts, and may alter its state and outputs.
    pub starts: fn(&mut Known, &mut Vec<Effect>),
    /// Runs before a message is handled, and may alter the message and the receiver's state.
    pub arrives: fn(&mut Known, Id, &mut MessageOf<Journal>),
    /// Runs after a step with the states before and after it, and may alter the new state and the outputs.
    pub ends: fn(Id, &Known, &mut Known, &mut Vec<Effect>),
}

impl Tamper {
    /// Hooks that change nothing.
    pub const NONE: Tamper = Tamper { starts: |_, _| {}, arrives: |_, _, _| {}, ends: |_, _, _, _| {} };
}

/// A server with an injected bug.
#[derive(Clone, Debug)]
pub struct Tampered {
    server: Server,
    tamper: Tamper,
}

/// Applies `tamper` to each of `servers`.
pub fn tampered(servers: Vec<Server>, tamper: Tamper) -> Vec<Tampered> {
    servers.into_iter().map(|server| Tampered { server, tamper }).collect()
}

impl Tampered {
    fn step(
        &self,
        id: Id,
        state: &mut Cow<Known>,
        out: &mut Out<Self>,
        step: impl FnOnce(&mut Cow<Known>, &mut Out<Raft<Journal>>),
    ) {
        let before = state.clone().into_owned();
        let mut effects = Out::new();
        step(state, &mut effects);
        let mut effects: Vec<Effect> = effects.into_iter().collect();
        (self.tamper.ends)(id, &before, state.to_mut(), &mut effects);
        out.append(&mut effects.into_iter().collect::<Out<Self>>());
    }
}

impl Actor for Tampered {
    type Msg = Event<Request<u8>, Indication<usize>, MessageOf<Journal>>;
    type State = Known;
    type Storage = DurableOf<Journal>;
    type Timer = Timer;
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<DurableOf<Journal>>, out: &mut Out<Self>) -> Known {
        let mut effects = Out::new();
        let mut state = self.server.on_start(id, storage, &mut effects);
        let mut effects: Vec<Effect> = effects.into_iter().collect();
        (self.tamper.starts)(&mut state, &mut effects);
        out.append(&mut effects.into_iter().collect::<Out<Self>>());
        state
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Known>, from: Id, mut event: Self::Msg, out: &mut Out<Self>) {
        self.step(id, state, out, |state, out| {
            if let Event::Wire(message) = &mut event {
                (self.tamper.arrives)(state.to_mut(), from, message);
            }
            self.server.on_msg(id, state, from, event, out);
        });
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<Known>, timer: &Timer, out: &mut Out<Self>) {
        self.step(id, state, out, |state, out| self.server.on_timeout(id, state, timer, out));
    }
}
