//! Any actor behind one type.

use crate::value::{Indication, Request, Storage, Value, Wire, mismatch};
use stateright::actor::{Actor, Command, Id, Out};
use std::any::Any;
use std::borrow::Cow;
use std::cmp::Ordering;
use std::fmt::{self, Debug};
use std::hash::{Hash, Hasher};
use std::sync::Arc;
use synod::event::{Data, Event};
use synod::runtime::Runnable;

/// An actor of any type. It runs on nodes, in replays and in soak runs. Its states are opaque to a model checker.
#[derive(Clone)]
pub struct Erased(Arc<dyn Handlers>);

impl Erased {
    pub(crate) fn new(actor: impl Runnable) -> Self {
        Erased(Arc::new(actor))
    }
}

type Message = Event<Request, Indication, Wire>;

enum Input<'a> {
    Message(Id, Message),
    Timeout(&'a Token),
    Random(&'a Token),
}

impl Actor for Erased {
    type Msg = Message;
    type State = State;
    type Storage = Storage;
    type Timer = Token;
    type Random = Token;

    fn on_start(&self, id: Id, storage: &Option<Storage>, out: &mut Out<Self>) -> State {
        self.0.start(id, storage.as_ref(), out)
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State>, from: Id, message: Message, out: &mut Out<Self>) {
        self.0.handle(id, state.to_mut(), Input::Message(from, message), out);
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<State>, timer: &Token, out: &mut Out<Self>) {
        self.0.handle(id, state.to_mut(), Input::Timeout(timer), out);
    }

    fn on_random(&self, id: Id, state: &mut Cow<State>, value: &Token, out: &mut Out<Self>) {
        self.0.handle(id, state.to_mut(), Input::Random(value), out);
    }

    fn name(&self) -> String {
        self.0.title()
    }
}

trait Handlers: Send + Sync {
    fn start(&self, id: Id, storage: Option<&Storage>, out: &mut Out<Erased>) -> State;
    fn handle(&self, id: Id, state: &mut State, input: Input<'_>, out: &mut Out<Erased>);
    fn title(&self) -> String;
}

impl<A: Runnable> Handlers for A {
    fn start(&self, id: Id, storage: Option<&Storage>, out: &mut Out<Erased>) -> State {
        let mut commands = Out::new();
        let state = self.on_start(id, &storage.map(Storage::get).cloned(), &mut commands);
        pass_on(commands, out);
        State(Box::new(Cow::<'static, A::State>::Owned(state)))
    }

    fn handle(&self, id: Id, state: &mut State, input: Input<'_>, out: &mut Out<Erased>) {
        let state: &mut dyn Any = &mut *state.0;
        let Some(state) = state.downcast_mut::<Cow<'static, A::State>>() else { mismatch("state") };
        let mut commands = Out::new();
        match input {
            Input::Message(from, message) => {
                let message = match message {
                    Event::Request(request) => Event::Request(request.get::<A::Request>().clone()),
                    Event::Wire(wire) => Event::Wire(wire.get::<A::Wire>().clone()),
                    Event::Indication(_) => return,
                };
                self.on_msg(id, state, from, message, &mut commands);
            }
            Input::Timeout(timer) => self.on_timeout(id, state, timer.get(), &mut commands),
            Input::Random(value) => self.on_random(id, state, value.get(), &mut commands),
        }
        pass_on(commands, out);
    }

    fn title(&self) -> String {
        self.name()
    }
}

fn pass_on<A: Runnable>(commands: Out<A>, out: &mut Out<Erased>) {
    for command in commands {
        match command {
            Command::Send(to, Event::Request(request)) => out.send(to, Event::Request(Value::new(request))),
            Command::Send(to, Event::Indication(indication)) => out.send(to, Event::Indication(Value::new(indication))),
            Command::Send(to, Event::Wire(wire)) => out.send(to, Event::Wire(Value::new(wire))),
            Command::Save(storage) => out.save(Value::new(storage)),
            Command::SetTimer(timer, duration) => out.set_timer(Token::new(timer), duration),
            Command::CancelTimer(timer) => out.cancel_timer(Token::new(timer)),
            Command::ChooseRandom(key, values) => out.choose_random(key, Token::all(values)),
        }
    }
}

/// The state of any actor. It is equal only to itself.
pub struct State(Box<dyn AnyState>);

trait AnyState: Any + Send + Sync {
    fn duplicate(&self) -> State;
    fn hash_into(&self, hasher: &mut dyn Hasher);
}

impl<S: Data> AnyState for Cow<'static, S> {
    fn duplicate(&self) -> State {
        State(Box::new(self.clone()))
    }

    fn hash_into(&self, mut hasher: &mut dyn Hasher) {
        self.hash(&mut hasher);
    }
}

/// A step estimates its backlog from what is hashed.
impl Hash for State {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.0.hash_into(hasher);
    }
}

impl State {
    fn address(&self) -> *const () {
        std::ptr::from_ref(&*self.0).cast()
    }
}

impl Clone for State {
    fn clone(&self) -> Self {
        self.0.duplicate()
    }
}

impl Debug for State {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("State").finish_non_exhaustive()
    }
}

impl Ord for State {
    fn cmp(&self, other: &Self) -> Ordering {
        self.address().cmp(&other.address())
    }
}

/// A timer or a random value of any actor. Records name these by their `Debug` form, which is that of the value.
#[derive(Clone)]
pub struct Token(Arc<dyn AnyToken>);

trait AnyToken: Any + Debug + Send + Sync {
    fn compare(&self, other: &Token) -> Ordering;
    fn hash_into(&self, hasher: &mut dyn Hasher);
}

impl<T: Data> AnyToken for T {
    fn compare(&self, other: &Token) -> Ordering {
        self.cmp(other.get())
    }

    fn hash_into(&self, mut hasher: &mut dyn Hasher) {
        self.hash(&mut hasher);
    }
}

impl Token {
    fn new(value: impl Data) -> Self {
        Token(Arc::new(value))
    }

    fn all(values: Vec<impl Data>) -> Vec<Self> {
        values.into_iter().map(Token::new).collect()
    }

    fn get<T: Any>(&self) -> &T {
        let value: &dyn Any = &*self.0;
        value.downcast_ref().unwrap_or_else(|| mismatch("timer or random value of this actor"))
    }
}

impl Debug for Token {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl Ord for Token {
    fn cmp(&self, other: &Self) -> Ordering {
        (*self.0).compare(other)
    }
}

impl Hash for Token {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (*self.0).hash_into(hasher);
    }
}

macro_rules! by_order {
    ($($Type:ty),*) => {$(
        impl PartialOrd for $Type {
            fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
                Some(self.cmp(other))
            }
        }

        impl PartialEq for $Type {
            fn eq(&self, other: &Self) -> bool {
                self.cmp(other).is_eq()
            }
        }

        impl Eq for $Type {}
    )*};
}

by_order!(State, Token);
