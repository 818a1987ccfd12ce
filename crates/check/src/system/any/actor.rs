//! A type-erased actor. Its handlers run unchanged.

use super::value::{Value, all, any, copy, known};
use crate::event::{Event, Module};
use stateright::actor::{Actor, Command, Id, Out};
use std::borrow::Cow;
use std::sync::Arc;

/// A type-erased actor.
#[derive(Clone)]
pub struct AnyActor(Arc<dyn Handlers>);

/// A message of an actor of any type.
type Message = Event<Value, Value, Value>;

/// The handlers of an actor. Each value that they are given has a type of that actor.
pub(super) trait Handlers: Send + Sync {
    fn on_start(&self, id: Id, storage: &Option<Value>, out: &mut Out<AnyActor>) -> Value;
    fn on_msg(&self, id: Id, state: &mut Cow<'_, Value>, from: Id, event: Message, out: &mut Out<AnyActor>);
    fn on_timeout(&self, id: Id, state: &mut Cow<'_, Value>, timer: &Value, out: &mut Out<AnyActor>);
    fn on_random(&self, id: Id, state: &mut Cow<'_, Value>, random: &Value, out: &mut Out<AnyActor>);
}

impl AnyActor {
    pub(super) fn new(handlers: Arc<dyn Handlers>) -> Self {
        AnyActor(handlers)
    }
}

/// Lets a handler change a state, and passes on its outputs.
fn handle<A: Module>(
    state: &mut Cow<'_, Value>,
    out: &mut Out<AnyActor>,
    handler: &dyn Fn(&mut Cow<'_, A::State>, &mut Out<A>),
) {
    let mut own = Out::new();
    let before = Value::clone(state);
    let mut typed = Cow::Borrowed(known::<A::State>(&*before));
    handler(&mut typed, &mut own);
    if let Cow::Owned(after) = typed {
        *state = Cow::Owned(any(after));
    }
    pass_on(own, out);
}

fn pass_on<A: Module>(own: Out<A>, out: &mut Out<AnyActor>) {
    for command in own {
        match command {
            Command::Send(to, Event::Request(request)) => out.send(to, Event::Request(any(request))),
            Command::Send(to, Event::Indication(indication)) => out.send(to, Event::Indication(any(indication))),
            Command::Send(to, Event::Wire(message)) => out.send(to, Event::Wire(any(message))),
            Command::Save(storage) => out.save(any(storage)),
            Command::SetTimer(timer, range) => out.set_timer(any(timer), range),
            Command::CancelTimer(timer) => out.cancel_timer(any(timer)),
            Command::ChooseRandom(key, values) => out.choose_random(key, all(&values)),
        }
    }
}

impl<A: Module> Handlers for A {
    fn on_start(&self, id: Id, storage: &Option<Value>, out: &mut Out<AnyActor>) -> Value {
        let mut own = Out::new();
        let state = Actor::on_start(self, id, &storage.as_ref().map(copy), &mut own);
        pass_on::<A>(own, out);
        any(state)
    }

    fn on_msg(&self, id: Id, state: &mut Cow<'_, Value>, from: Id, event: Message, out: &mut Out<AnyActor>) {
        handle::<A>(state, out, &|state, out| {
            let event = match &event {
                Event::Request(request) => Event::Request(copy(request)),
                Event::Indication(indication) => Event::Indication(copy(indication)),
                Event::Wire(message) => Event::Wire(copy(message)),
            };
            Actor::on_msg(self, id, state, from, event, out);
        });
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<'_, Value>, timer: &Value, out: &mut Out<AnyActor>) {
        handle::<A>(state, out, &|state, out| Actor::on_timeout(self, id, state, known(&**timer), out));
    }

    fn on_random(&self, id: Id, state: &mut Cow<'_, Value>, random: &Value, out: &mut Out<AnyActor>) {
        handle::<A>(state, out, &|state, out| Actor::on_random(self, id, state, known(&**random), out));
    }
}

impl Actor for AnyActor {
    type Msg = Message;
    type State = Value;
    type Storage = Value;
    type Timer = Value;
    type Random = Value;

    fn on_start(&self, id: Id, storage: &Option<Value>, out: &mut Out<Self>) -> Value {
        self.0.on_start(id, storage, out)
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Value>, from: Id, event: Message, out: &mut Out<Self>) {
        self.0.on_msg(id, state, from, event, out);
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<Value>, timer: &Value, out: &mut Out<Self>) {
        self.0.on_timeout(id, state, timer, out);
    }

    fn on_random(&self, id: Id, state: &mut Cow<Value>, random: &Value, out: &mut Out<Self>) {
        self.0.on_random(id, state, random, out);
    }
}
