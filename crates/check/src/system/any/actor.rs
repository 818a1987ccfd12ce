//! A system with type-erased actors, messages and history, for the simulation, which runs the actors directly.
//!
//! Handlers run unchanged. Any state that a property reads besides the history must be copied for it, so use this form
//! only where speed does not matter.

use super::value::{Value, known, shared};
use crate::event::{Data, Event, Module};
use crate::step::MayPrecedeSave;
use crate::system::observe::Observation;
use crate::system::process::{Cell, Envelope, EnvelopeOf, Life, Process};
use crate::system::property::{Messages, Predicate, Processes, Property, Test, View};
use crate::system::reduction::Reduction;
use crate::system::script::Script;
use crate::system::small_map::SmallMap;
use crate::system::{Lies, Obituaries, System};
use stateright::actor::{Actor, Command, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;

/// A type-erased actor.
#[derive(Clone)]
pub struct AnyActor(Arc<dyn Handlers>);

/// A message of an actor of any type.
type Message = Event<Value, Value, Value>;

/// The handlers of an actor. Each value that they are given has a type of that actor.
trait Handlers: Send + Sync {
    fn on_start(&self, id: Id, storage: &Option<Value>, out: &mut Out<AnyActor>) -> Value;
    fn on_msg(&self, id: Id, state: &mut Cow<'_, Value>, from: Id, event: Message, out: &mut Out<AnyActor>);
    fn on_timeout(&self, id: Id, state: &mut Cow<'_, Value>, timer: &Value, out: &mut Out<AnyActor>);
    fn on_random(&self, id: Id, state: &mut Cow<'_, Value>, random: &Value, out: &mut Out<AnyActor>);
}

fn any(data: impl Data) -> Value {
    Arc::new(data)
}

/// Returns a copy of the data behind a value.
fn copy<T: Data>(value: &Value) -> T {
    known::<T>(&**value).clone()
}

/// Lets a handler change a state, and passes on its outputs.
fn handle<A: Module>(
    state: &mut Cow<'_, Value>,
    out: &mut Out<AnyActor>,
    handler: impl FnOnce(&mut Cow<'_, A::State>, &mut Out<A>),
) {
    let mut own = Out::new();
    let before = state.clone().into_owned();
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
            Command::ChooseRandom(key, values) => out.choose_random(key, values.into_iter().map(any).collect()),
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
        let event = match event {
            Event::Request(request) => Event::Request(copy(&request)),
            Event::Indication(indication) => Event::Indication(copy(&indication)),
            Event::Wire(message) => Event::Wire(copy(&message)),
        };
        handle::<A>(state, out, |state, out| Actor::on_msg(self, id, state, from, event, out));
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<'_, Value>, timer: &Value, out: &mut Out<AnyActor>) {
        handle::<A>(state, out, |state, out| Actor::on_timeout(self, id, state, known(&**timer), out));
    }

    fn on_random(&self, id: Id, state: &mut Cow<'_, Value>, random: &Value, out: &mut Out<AnyActor>) {
        handle::<A>(state, out, |state, out| Actor::on_random(self, id, state, known(&**random), out));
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

/// Returns the system with actors of any type. Reductions are left out, because the simulation does not use them.
pub(super) fn of_any_actors<A: Module, H: Data>(system: &System<A, H>) -> System<AnyActor, Value> {
    let observer = system.observer.clone();
    let observe = move |history: &mut Value, seen: &Observation<Value, Value>| {
        let mut kept: Arc<H> = shared(history);
        // No other place has the history then, and it is changed in place.
        *history = Arc::new(());
        observer(Arc::make_mut(&mut kept), &observation(seen));
        *history = kept;
    };
    let early = system.early.clone().map(|may_precede_save| -> Arc<MayPrecedeSave<AnyActor>> {
        Arc::new(move |durable: Option<&Value>, message: &Value| {
            may_precede_save(durable.map(|durable| known(&**durable)), known(&**message))
        })
    });
    let obituaries = system
        .obituaries
        .clone()
        .map(|obituary| -> Obituaries<Value> { Arc::new(move |stopped| any(obituary(stopped))) });
    let lies = system.lies.clone().map(|lies| -> Lies<Value> {
        let erased = |lie: EnvelopeOf<A>| Envelope { from: lie.from, to: lie.to, message: any(lie.message) };
        Arc::new(move |sender| lies(sender).into_iter().map(erased).collect())
    });
    let quotable =
        system.quotable.clone().map(|was_said| -> Arc<dyn Fn(&Value, &Envelope<Value>) -> bool + Send + Sync> {
            Arc::new(move |history, lie| was_said(known(&**history), &own_message(lie)))
        });
    System {
        rules: crate::system::Rules { dead: None, ..system.rules.clone() },
        actors: system.actors.iter().map(|actor| Arc::new(AnyActor(actor.clone()))).collect(),
        lies,
        quotable,
        obituaries,
        early,
        scripts: system.scripts.iter().map(script).collect(),
        first_history: Arc::new(system.first_history.clone() as Value),
        observer: Arc::new(observe),
        properties: system.properties.iter().map(property).collect(),
        cuts: system.cuts.iter().map(|(name, cut)| (*name, predicate(cut))).collect(),
        reduction: Reduction::None,
    }
}

fn observation<R: Data, I: Data>(seen: &Observation<Value, Value>) -> Observation<R, I> {
    match seen {
        Observation::Request { process, request } => Observation::Request { process: *process, request: copy(request) },
        Observation::Indication { process, indication } => {
            Observation::Indication { process: *process, indication: copy(indication) }
        }
        Observation::Crash { process } => Observation::Crash { process: *process },
        Observation::Recovery { process } => Observation::Recovery { process: *process },
        Observation::Corruption { process } => Observation::Corruption { process: *process },
    }
}

fn script<R: Data, I: Data>(script: &Script<R, I>) -> Script<Value, Value> {
    let place = |requests: &Vec<R>| requests.iter().cloned().map(any).collect::<Vec<Value>>();
    let any_script: Script<Value, Value> = Script::choosing(script.places.iter().map(place));
    match script.answers.clone() {
        Some(answers) => any_script.waiting_for(move |asked, told| answers(known(&**asked), known(&**told))),
        None => any_script,
    }
}

fn property<A: Module, H: Data>(property: &Property<A, H>) -> Property<AnyActor, Value> {
    Property {
        name: property.name,
        kind: property.kind,
        predicate: predicate(&property.predicate),
        premise: property.premise.as_ref().map(predicate),
    }
}

fn predicate<A: Module, H: Data>(predicate: &Predicate<A, H>) -> Predicate<AnyActor, Value> {
    let test = match predicate.test.clone() {
        Test::History(test) => Test::History(Arc::new(move |history: &Value| test(known(&**history)))),
        Test::Processes(test) => Test::Processes(Arc::new(move |processes: Processes<'_, AnyActor>| {
            let processes = own_processes::<A>(processes);
            test(Processes(&processes.iter().collect::<Vec<_>>()))
        })),
        Test::Messages(test) => Test::Messages(Arc::new(move |messages: Messages<'_, AnyActor>| {
            let messages = own_messages::<A>(messages);
            test(Messages(&messages.iter().collect::<Vec<_>>()))
        })),
        Test::Everything(test) => Test::Everything(Arc::new(move |view: View<'_, AnyActor, Value>| {
            let (processes, messages) = (own_processes::<A>(view.processes), own_messages::<A>(view.messages));
            test(View {
                processes: Processes(&processes.iter().collect::<Vec<_>>()),
                messages: Messages(&messages.iter().collect::<Vec<_>>()),
                history: known(&**view.history),
                spent: view.spent,
            })
        })),
    };
    Predicate { test }
}

fn own_processes<A: Module>(processes: Processes<'_, AnyActor>) -> Vec<Process<A>> {
    processes.0.iter().map(|process| own_process::<A>(process)).collect()
}

fn own_messages<A: Module>(messages: Messages<'_, AnyActor>) -> Vec<EnvelopeOf<A>> {
    messages.0.iter().map(|sent| own_message(sent)).collect()
}

fn own_message<W: Data>(sent: &Envelope<Value>) -> Envelope<W> {
    Envelope { from: sent.from, to: sent.to, message: copy(&sent.message) }
}

fn own_process<A: Module>(process: &Process<AnyActor>) -> Process<A> {
    // Functions of their own, so that a map is compiled for each type of key or value, and not again for each actor.
    fn keys<T: Data, V: Copy>(few: &SmallMap<Value, V>) -> SmallMap<T, V> {
        few.iter().map(|(key, value)| (copy(key), *value)).collect()
    }
    fn choices<T: Data>(choices: &BTreeMap<String, Vec<Value>>) -> BTreeMap<String, Vec<T>> {
        choices.iter().map(|(key, of)| (key.clone(), of.iter().map(copy).collect())).collect()
    }
    Cell {
        life: match &process.life {
            Life::Up(state) => Life::Up(copy(state)),
            Life::Down => Life::Down,
            Life::Stopped => Life::Stopped,
            Life::Byzantine => Life::Byzantine,
            Life::Panicked(message) => Life::Panicked(message.clone()),
        },
        storage: process.storage.as_ref().map(copy),
        timers: keys(&process.timers),
        fired: keys(&process.fired),
        choices: choices(&process.choices),
        asked: process.asked,
        waiting: process.waiting,
    }
}
