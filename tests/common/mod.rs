//! Shared test helpers: an actor whose handlers are closures, and functions that count the states of its systems.

pub mod found;
pub mod sample;
pub mod view_change;

use stateright::actor::{Actor, Id, Out};
use stateright::{Checker, Model};
use std::borrow::Cow;
use std::hash::{Hash, Hasher};
use std::ops::Range;
use std::time::Duration;
use synod::check::{Report, check};
use synod::event::{Data, Emit, Event, Module};
use synod::system::{self, Kind, Messages, NO_PANIC, Observation, Predicate, Processes, System, View};

type Handler<T> = Box<dyn Fn(&mut Turn<'_>, T) + Send + Sync>;

/// A process whose handlers the test supplies; by default they do nothing. Requests, indications, messages, timers and
/// choices are small numbers, and state and storage are lists of them.
pub struct Toy {
    start: Handler<Option<Vec<u8>>>,
    request: Handler<u8>,
    message: Handler<(usize, u8)>,
    timeout: Handler<u8>,
    choice: Handler<u8>,
}

/// The context of a handler call.
pub struct Turn<'a> {
    /// The process ID.
    pub me: usize,
    /// The process state.
    pub state: &'a mut Vec<u8>,
    /// The outputs so far.
    pub out: &'a mut Out<Toy>,
}

impl Default for Toy {
    fn default() -> Self {
        Toy {
            start: Box::new(|_, _| {}),
            request: Box::new(|_, _| {}),
            message: Box::new(|_, _| {}),
            timeout: Box::new(|_, _| {}),
            choice: Box::new(|_, _| {}),
        }
    }
}

impl Toy {
    /// A process that does nothing.
    pub fn new() -> Self {
        Toy::default()
    }

    /// A process that records received messages in order.
    pub fn keeping() -> Self {
        Toy::new().on_message(|it, _, message| it.state.push(message))
    }

    /// A process that records the set of received messages, ignoring duplicates.
    pub fn keeping_each_once() -> Self {
        Toy::new().on_message(|it, _, message| it.keep_once(message))
    }

    /// A process that sends these `(receiver, message)` pairs on start.
    pub fn sending(letters: impl IntoIterator<Item = (usize, u8)>) -> Self {
        let letters: Vec<_> = letters.into_iter().collect();
        Toy::new().on_start(move |it, _| letters.iter().for_each(|(to, message)| it.send(*to, *message)))
    }

    /// A process that arms these `(timer, seconds)` pairs on start, and records the order in which they fire.
    pub fn with_timers(timers: impl IntoIterator<Item = (u8, Range<u64>)>) -> Self {
        let timers: Vec<_> = timers.into_iter().collect();
        Toy::new()
            .on_start(move |it, _| timers.iter().for_each(|(timer, seconds)| it.arm(*timer, seconds.clone())))
            .on_timeout(|it, timer| it.state.push(timer))
    }

    /// A process whose timer 1 fires forever, and calls `tick` each time.
    pub fn periodic(tick: impl Fn(&mut Turn<'_>) + Send + Sync + 'static) -> Self {
        Toy::with_timers([(1, 1..1)]).on_timeout(move |it, timer| {
            tick(it);
            it.arm(timer, 1..1);
        })
    }

    /// A periodic process whose state alternates between `[]` and `[1]`.
    pub fn toggling() -> Self {
        Toy::periodic(|it| *it.state = if it.state.is_empty() { vec![1] } else { vec![] })
    }

    /// A process whose timer 1 fires `times` times, and appends a 1 each time.
    pub fn counting_to(times: usize) -> Self {
        Toy::with_timers([(1, 1..1)]).on_timeout(move |it, timer| {
            it.state.push(timer);
            if it.state.len() < times {
                it.arm(timer, 1..1);
            }
        })
    }

    /// Sets the start handler, which gets an empty state and, on restart, the saved storage.
    pub fn on_start(self, handler: impl Fn(&mut Turn<'_>, Option<Vec<u8>>) + Send + Sync + 'static) -> Self {
        Toy { start: Box::new(handler), ..self }
    }

    /// Sets the request handler.
    pub fn on_request(self, handler: impl Fn(&mut Turn<'_>, u8) + Send + Sync + 'static) -> Self {
        Toy { request: Box::new(handler), ..self }
    }

    /// Sets the message handler, which gets the sender and the message.
    pub fn on_message(self, handler: impl Fn(&mut Turn<'_>, usize, u8) + Send + Sync + 'static) -> Self {
        Toy { message: Box::new(move |it, (from, message)| handler(it, from, message)), ..self }
    }

    /// Sets the timeout handler.
    pub fn on_timeout(self, handler: impl Fn(&mut Turn<'_>, u8) + Send + Sync + 'static) -> Self {
        Toy { timeout: Box::new(handler), ..self }
    }

    /// Sets the handler for the outcome of a random choice.
    pub fn on_choice(self, handler: impl Fn(&mut Turn<'_>, u8) + Send + Sync + 'static) -> Self {
        Toy { choice: Box::new(handler), ..self }
    }
}

impl Turn<'_> {
    /// Sends a message.
    pub fn send(&mut self, to: usize, message: u8) {
        self.out.wire(Id::from(to), message);
    }

    /// Emits an indication to the application.
    pub fn indicate(&mut self, indication: u8) {
        self.out.indicate(Id::from(self.me), indication);
    }

    /// Replaces the saved storage.
    pub fn save(&mut self, storage: &[u8]) {
        self.out.save(storage.to_vec());
    }

    /// Arms a timer to fire within the range `seconds`.
    pub fn arm(&mut self, timer: u8, seconds: Range<u64>) {
        self.out.set_timer(timer, Duration::from_secs(seconds.start)..Duration::from_secs(seconds.end));
    }

    /// Inserts a number into the sorted state, unless it is present.
    pub fn keep_once(&mut self, number: u8) {
        if let Err(place) = self.state.binary_search(&number) {
            self.state.insert(place, number);
        }
    }
}

impl Actor for Toy {
    type Msg = Event<u8, u8, u8>;
    type State = Vec<u8>;
    type Storage = Vec<u8>;
    type Timer = u8;
    type Random = u8;

    fn on_start(&self, id: Id, storage: &Option<Vec<u8>>, out: &mut Out<Self>) -> Vec<u8> {
        let mut state = Vec::new();
        (self.start)(&mut Turn { me: id.into(), state: &mut state, out }, storage.clone());
        state
    }

    // The state is always marked as mutated, so the engine must compare its value.
    fn on_msg(&self, id: Id, state: &mut Cow<Vec<u8>>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let mut turn = Turn { me: id.into(), state: state.to_mut(), out };
        match event {
            Event::Request(request) => (self.request)(&mut turn, request),
            Event::Wire(message) => (self.message)(&mut turn, (from.into(), message)),
            Event::Indication(_) => unreachable!("an indication leaves the process"),
        }
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<Vec<u8>>, timer: &u8, out: &mut Out<Self>) {
        (self.timeout)(&mut Turn { me: id.into(), state: state.to_mut(), out }, *timer);
    }

    fn on_random(&self, id: Id, state: &mut Cow<Vec<u8>>, value: &u8, out: &mut Out<Self>) {
        (self.choice)(&mut Turn { me: id.into(), state: state.to_mut(), out }, *value);
    }
}

/// [`system::processes`] for [`Toy`], so that callers need no type annotations.
pub fn processes<H>(test: impl Fn(Processes<'_, Toy>) -> bool + Send + Sync + 'static) -> Predicate<Toy, H> {
    system::processes(test)
}

/// [`system::messages`] for [`Toy`].
pub fn messages<H>(test: impl Fn(Messages<'_, Toy>) -> bool + Send + Sync + 'static) -> Predicate<Toy, H> {
    system::messages(test)
}

/// [`system::everything`] for [`Toy`].
pub fn everything<H>(test: impl Fn(View<'_, Toy, H>) -> bool + Send + Sync + 'static) -> Predicate<Toy, H> {
    system::everything(test)
}

/// Process `id` is up, in this state.
pub fn is_in<H>(id: usize, state: impl Into<Vec<u8>>) -> Predicate<Toy, H> {
    let state = state.into();
    processes(move |p| p.get(Id::from(id)).state() == Some(&state))
}

/// Process `id` is up, and has recorded `number`.
pub fn keeps<H>(id: usize, number: u8) -> Predicate<Toy, H> {
    processes(move |p| p.get(Id::from(id)).state().is_some_and(|kept| kept.contains(&number)))
}

/// An observer that adds every indication to a collection.
pub fn collect_indications<R, I: Clone>(history: &mut impl Extend<I>, seen: &Observation<R, I>) {
    if let Observation::Indication { indication, .. } = seen {
        history.extend([indication.clone()]);
    }
}

/// Verifies a system in every search order, and asserts its counts without reduction. stateright's breadth-first
/// checker must find the same counts, and each witness must be a shortest one. The default search must find the same
/// results. `generated` is the number of steps plus one.
#[track_caller]
pub fn counted<A: Module, H: Data>(system: &System<A, H>, unique: u64, generated: u64) -> Report {
    let stateright = with_stateright(system);
    assert!(
        stateright == (unique, generated),
        "expected {:?}, but stateright counts {stateright:?}",
        (unique, generated)
    );
    let last = system.properties().last().map_or(NO_PANIC, |property| property.name);
    let reduced = found::in_every_order(last, last, |options| check(system).options(options).run());
    let system = &system.clone().without_reduction();
    let found = found::in_every_order(last, last, |options| check(system).options(options).run());
    assert_eq!(reduced.properties, found.properties);
    for property in found.properties.iter().filter(|property| property.kind == Kind::Sometimes) {
        assert_eq!(property.steps, shortest_witness(system, property.name, found.depth), "{}", property.name);
    }
    check(system).threads(3).unique_states(unique).generated_states(generated).verified();
    check(system).threads(1).unique_states(unique).generated_states(generated).verified()
}

/// Returns the fewest steps that reach a `sometimes` property, by trying all runs of at most `depth` states.
fn shortest_witness<M: Model>(model: &M, property: &'static str, depth: usize) -> Option<usize> {
    let is_reached = model.property(property).condition;
    let next = |level: &Vec<_>| Some(level.iter().flat_map(|state| model.next_states(state)).collect());
    let mut levels = std::iter::successors(Some(model.init_states()), next).take(depth);
    levels.position(|level| level.iter().any(|state| is_reached(model, state)))
}

/// Returns the counts of unique and generated states from stateright's breadth-first checker.
pub fn with_stateright<A: Module, H: Data>(system: &System<A, H>) -> (u64, u64) {
    // It stops as soon as every property is decided; this one never is.
    let endless = system.clone().sometimes("never").that(system::everything(|_| false));
    let checker = endless.checker().spawn_bfs().join();
    (checker.unique_state_count() as u64, checker.state_count() as u64)
}

/// Asserts that the final state of the "no panic" counterexample contains `what`.
#[track_caller]
pub fn ends_with(report: &Report, what: &str) {
    let trace = report.property(NO_PANIC).trace.as_ref().expect("the run that violates it");
    let words: Vec<_> = trace.state.split_whitespace().collect();
    assert!(words.join(" ").contains(what), "{}", trace.state);
}

/// Records the hashed bytes. Equal records give equal hashes with any hasher.
#[derive(Default)]
struct Record(Vec<u8>);

impl Hasher for Record {
    fn finish(&self) -> u64 {
        unreachable!("the record is read, not a digest of it")
    }

    fn write(&mut self, bytes: &[u8]) {
        self.0.extend_from_slice(bytes);
    }
}

/// Returns the bytes that `value` feeds to a hasher.
pub fn record(value: &impl Hash) -> Vec<u8> {
    let mut record = Record::default();
    value.hash(&mut record);
    record.0
}
