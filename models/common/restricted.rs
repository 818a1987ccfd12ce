//! An actor in an environment that a system restricts, to keep its search small.

use stateright::actor::{Actor, Command, Id, Out};
use std::borrow::Cow;
use synod::event::{Event, Module};

/// Returns whether a timer of a process can fire.
pub type Timers<A> = fn(usize, &<A as Actor>::Timer) -> bool;

/// Returns whether a message from one process can reach another.
pub type Links<A> = fn(usize, usize, &<A as Module>::Wire) -> bool;

/// An unchanged actor, some of whose timers never fire and some of whose messages are always lost.
#[derive(Clone)]
pub struct Restricted<A: Module> {
    actor: A,
    timers: Timers<A>,
    links: Links<A>,
}

impl<A: Module> Restricted<A> {
    /// Restricts `actor`.
    pub fn new(actor: A, timers: Timers<A>, links: Links<A>) -> Self {
        Restricted { actor, timers, links }
    }

    fn filter(&self, id: Id, commands: Out<A>, out: &mut Out<Self>) {
        for command in commands {
            match command {
                Command::Send(to, Event::Wire(message))
                    if to != id && !(self.links)(id.into(), to.into(), &message) => {}
                Command::Send(to, event) => out.send(to, event),
                Command::Save(storage) => out.save(storage),
                Command::SetTimer(timer, _) if !(self.timers)(id.into(), &timer) => {}
                Command::SetTimer(timer, range) => out.set_timer(timer, range),
                Command::CancelTimer(timer) => out.cancel_timer(timer),
                Command::ChooseRandom(key, values) => out.choose_random(key, values),
            }
        }
    }
}

impl<A: Module> Actor for Restricted<A> {
    type Msg = A::Msg;
    type State = A::State;
    type Storage = A::Storage;
    type Timer = A::Timer;
    type Random = A::Random;

    fn on_start(&self, id: Id, storage: &Option<A::Storage>, out: &mut Out<Self>) -> A::State {
        let mut commands = Out::new();
        let state = self.actor.on_start(id, storage, &mut commands);
        self.filter(id, commands, out);
        state
    }

    fn on_msg(&self, id: Id, state: &mut Cow<A::State>, from: Id, event: A::Msg, out: &mut Out<Self>) {
        let mut commands = Out::new();
        self.actor.on_msg(id, state, from, event, &mut commands);
        self.filter(id, commands, out);
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<A::State>, timer: &A::Timer, out: &mut Out<Self>) {
        let mut commands = Out::new();
        self.actor.on_timeout(id, state, timer, &mut commands);
        self.filter(id, commands, out);
    }

    fn on_random(&self, id: Id, state: &mut Cow<A::State>, random: &A::Random, out: &mut Out<Self>) {
        let mut commands = Out::new();
        self.actor.on_random(id, state, random, &mut commands);
        self.filter(id, commands, out);
    }
}
