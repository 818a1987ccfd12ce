//! True time for soak systems, with unbounded message delays, pauses and downtimes.
//!
//! Each step of a process is labeled with a true time. The labels increase at each process, also across restarts, and
//! from the sending of a message to its delivery. Sorted by label, the steps are a run in real time.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::time::Duration;
use synod::event::{Data, Emit, Event, Module};
use synod::stack::inner;
use synod::stateright::actor::{Actor, Command, Id, Out};

/// The true time at which a run begins.
const START: Duration = Duration::from_secs(100);

/// An application that reads a clock, and makes requests to an algorithm without random choices.
pub trait Application: Send + Sync + 'static {
    /// The algorithm.
    type Actor: Module;
    /// An input from the workload. The default is also given periodically.
    type Input: Data + Default;
    /// An event for the history.
    type Report: Data;
    /// The application's volatile state.
    type Memory: Data + Default;

    /// The time between two default inputs. The algorithm's timers fire at the first of these after their deadlines.
    const PERIOD: Duration;

    /// Returns the algorithm.
    fn actor(&self) -> &Self::Actor;

    /// Returns the request for an input at the true time `now`, if there is one.
    fn request(&self, memory: &mut Self::Memory, now: Duration, input: Self::Input) -> Option<RequestOf<Self>>;

    /// Handles an indication of the algorithm.
    fn on_indication(&self, memory: &mut Self::Memory, indication: IndicationOf<Self>) -> Option<Self::Report>;

    /// Returns a further request to make in the current step, if there is one.
    fn next_request(&self, _memory: &mut Self::Memory) -> Option<RequestOf<Self>> {
        None
    }

    /// Reports on the algorithm's state at the end of a step.
    fn inspect(&self, _memory: &mut Self::Memory, _state: &StateOf<Self>) -> Option<Self::Report> {
        None
    }
}

/// A request to the algorithm of an application.
pub type RequestOf<A> = <<A as Application>::Actor as Module>::Request;
/// An indication of the algorithm of an application.
pub type IndicationOf<A> = <<A as Application>::Actor as Module>::Indication;
/// The state of the algorithm of an application.
pub type StateOf<A> = <<A as Application>::Actor as Actor>::State;
type StorageOf<A> = <<A as Application>::Actor as Actor>::Storage;

/// A process. Each request has the time that passes before it; each indication and message has its true time.
#[derive(Clone)]
pub struct Timed<A>(pub A);

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<S, D, T, M, R> {
    /// The true time of the last step.
    pub now: Duration,
    /// The state of the algorithm.
    pub actor: S,
    /// Its storage.
    pub saved: Option<D>,
    /// The deadlines of its timers.
    pub timers: BTreeMap<T, Duration>,
    /// The state of the application.
    pub memory: M,
    /// The request for the input of the last step, if that step had one.
    pub request: Option<R>,
}

impl<A: Application> Actor for Timed<A> {
    type Msg = Event<(Duration, A::Input), (Duration, A::Report), (Duration, <A::Actor as Module>::Wire)>;
    type State = State<StateOf<A>, StorageOf<A>, <A::Actor as Actor>::Timer, A::Memory, RequestOf<A>>;
    type Storage = (Duration, Option<StorageOf<A>>);
    type Timer = ();
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<Self::Storage>, out: &mut Out<Self>) -> Self::State {
        let ((now, saved), mut commands) = (storage.clone().unwrap_or((START, None)), Out::new());
        let actor = self.0.actor().on_start(id, &saved, &mut commands);
        let mut state = State { now, actor, saved, timers: BTreeMap::new(), memory: Default::default(), request: None };
        self.pass_on(&mut state, commands, out);
        out.save((state.now, state.saved.clone()));
        out.set_timer((), A::PERIOD..A::PERIOD);
        state
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        match event {
            Event::Request((elapsed, input)) => {
                state.now += elapsed;
                state.request = self.0.request(&mut state.memory, state.now, input);
                if let Some(request) = state.request.clone() {
                    self.deliver(id, state, id, Event::Request(request), out);
                }
            }
            Event::Wire((sent, message)) => {
                state.now = state.now.max(sent);
                state.request.take_if(|_| from != id);
                self.deliver(id, state, from, Event::Wire(message), out);
            }
            Event::Indication(_) => {}
        }
        while let Some(request) = self.0.next_request(&mut state.memory) {
            self.deliver(id, state, id, Event::Request(request), out);
        }
        if let Some(report) = self.0.inspect(&mut state.memory, &state.actor) {
            out.indicate(id, (state.now, report));
        }
        out.save((state.now, state.saved.clone()));
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<Self::State>, (): &(), out: &mut Out<Self>) {
        let current = state.to_mut();
        while let Some(timer) = current.timers.iter().find(|(_, at)| **at < current.now).map(|(it, _)| it.clone()) {
            current.timers.remove(&timer);
            let commands =
                inner::handle(&mut current.actor, |state, out| self.0.actor().on_timeout(id, state, &timer, out));
            self.pass_on(current, commands, out);
        }
        self.on_msg(id, state, id, Event::Request((A::PERIOD, A::Input::default())), out);
        out.set_timer((), A::PERIOD..A::PERIOD);
    }

    fn name(&self) -> String {
        self.0.actor().name()
    }
}

impl<A: Application> Timed<A> {
    fn deliver(
        &self,
        id: Id,
        state: &mut <Self as Actor>::State,
        from: Id,
        event: <A::Actor as Actor>::Msg,
        out: &mut Out<Self>,
    ) {
        let commands = inner::handle(&mut state.actor, |state, out| self.0.actor().on_msg(id, state, from, event, out));
        self.pass_on(state, commands, out);
    }

    fn pass_on(&self, state: &mut <Self as Actor>::State, commands: Out<A::Actor>, out: &mut Out<Self>) {
        for command in commands {
            match command {
                Command::Send(to, Event::Wire(message)) => out.wire(to, (state.now, message)),
                Command::Send(to, Event::Indication(indication)) => {
                    if let Some(report) = self.0.on_indication(&mut state.memory, indication) {
                        out.indicate(to, (state.now, report));
                    }
                }
                Command::Save(storage) => state.saved = Some(storage),
                Command::SetTimer(timer, duration) => _ = state.timers.insert(timer, state.now + duration.start),
                Command::CancelTimer(timer) => _ = state.timers.remove(&timer),
                Command::ChooseRandom(key, _) if synod::declaration::is_declaration(&key) => {}
                _ => unreachable!("the algorithm sends no requests and makes no choices"),
            }
        }
    }
}
