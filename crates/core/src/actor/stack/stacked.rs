//! A layer on a module, as one actor.

use super::inner::handle_part;
use super::misuse::{own_indication, refuse};
use super::outputs::Output;
use super::{Layer, Outputs, Part, Saved, State};
use crate::declaration::{BELOW, LAYER};
use crate::event::{Emit, Event, Module};
use crate::size;
use crate::step::{Misuse, SELF_MESSAGES_MAX, events_allowed};
use stateright::actor::{Actor, Command, Id, Out};
use std::borrow::Cow;
use std::collections::VecDeque;
use std::sync::Arc;

/// The number of requests and indications that a layer and the module below it may always exchange in one step.
///
/// A step that works off a backlog may take more, in proportion to the size of the state and of the pending events.
/// Beyond that, the step counts as endless.
pub const EVENTS_MAX: usize = 10_000;

/// An actor that runs a [`Layer`] on a module.
///
/// Requests and indications between the two are handled in the step that caused them, in the order in which they were
/// made. Their storage, timers and random choices are kept apart. A save of one part is stored together with the last
/// save of the other.
///
/// The module's messages to its own process are then handled in the same step too. So under any driver, a layer may
/// rely on receiving its own broadcast before its next input.
///
/// # Panics
///
/// A handler panics if the layer and the module exchange events endlessly (see [`EVENTS_MAX`]), or if the module
/// sends itself messages endlessly or addresses an indication to another process.
#[derive(Clone, Debug)]
pub struct Stack<L, A> {
    layer: L,
    below: A,
}

impl<L: Layer, A: Module<Request = L::RequestBelow, Indication = L::IndicationBelow>> Stack<L, A> {
    /// Puts a layer on a module.
    pub fn new(layer: L, below: A) -> Self {
        Stack { layer, below }
    }
}

type SavedOf<L, A> = Saved<<L as Layer>::Storage, <A as Actor>::Storage>;
type StateOf<L, A> = State<<L as Layer>::State, <A as Actor>::State, SavedOf<L, A>>;

impl<L: Layer, A: Module<Request = L::RequestBelow, Indication = L::IndicationBelow>> Actor for Stack<L, A> {
    type Msg = Event<L::Request, L::Indication, A::Wire>;
    type State = StateOf<L, A>;
    type Storage = SavedOf<L, A>;
    type Timer = Part<L::Timer, A::Timer>;
    type Random = Part<L::Random, A::Random>;

    fn on_start(&self, me: Id, storage: &Option<Self::Storage>, out: &mut Out<Self>) -> Self::State {
        let saved = storage.clone().unwrap_or_default();
        let mut step = Step::new(self, me, &saved);
        let mut below_out = Out::new();
        let below = self.below.on_start(me, &saved.below.as_deref().cloned(), &mut below_out);
        let mut layer_out = Outputs::new();
        let layer = self.layer.on_start(me, saved.layer.as_deref(), &mut layer_out);
        step.take_from_below(below_out);
        step.take_from_layer(layer_out);
        let mut state = Cow::Owned(State { layer, below, saved: saved.clone() });
        step.finish(&mut state, out);
        state.into_owned()
    }

    fn on_msg(&self, me: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let mut step = Step::new(self, me, &state.saved);
        match event {
            Event::Request(request) => step.layer(state, |layer, out| {
                self.layer.on_request(me, layer, request, out);
            }),
            Event::Wire(message) => step.receive(state, from, message),
            Event::Indication(_) => {}
        }
        step.finish(state, out);
    }

    fn on_timeout(&self, me: Id, state: &mut Cow<Self::State>, timer: &Self::Timer, out: &mut Out<Self>) {
        let mut step = Step::new(self, me, &state.saved);
        match timer {
            Part::Layer(timer) => step.layer(state, |layer, out| self.layer.on_timeout(me, layer, timer, out)),
            Part::Below(timer) => step.below(state, |below, out| self.below.on_timeout(me, below, timer, out)),
        }
        step.finish(state, out);
    }

    fn on_random(&self, me: Id, state: &mut Cow<Self::State>, random: &Self::Random, out: &mut Out<Self>) {
        let mut step = Step::new(self, me, &state.saved);
        match random {
            Part::Layer(value) => step.layer(state, |layer, out| self.layer.on_random(me, layer, value, out)),
            Part::Below(value) => step.below(state, |below, out| self.below.on_random(me, below, value, out)),
        }
        step.finish(state, out);
    }

    fn name(&self) -> String {
        [self.layer.name(), self.below.name()]
            .into_iter()
            .filter(|name| !name.is_empty())
            .collect::<Vec<_>>()
            .join(" over ")
    }
}

/// An event between the two parts.
#[derive(Hash)]
enum Between<R, I> {
    Request(R),
    Indication(I),
}

/// A step of a stack, in progress.
struct Step<'a, L: Layer, A: Module<Request = L::RequestBelow, Indication = L::IndicationBelow>> {
    stack: &'a Stack<L, A>,
    me: Id,
    /// The events between the parts that have not been handled yet.
    between: VecDeque<Between<L::RequestBelow, L::IndicationBelow>>,
    /// The module's messages to its own process that have not been handled yet.
    to_self: VecDeque<A::Wire>,
    /// The values that the parts have saved, in this step or before.
    saved: SavedOf<L, A>,
    has_saved: bool,
    /// The outputs that leave the process.
    out: Out<Stack<L, A>>,
}

impl<'a, L: Layer, A: Module<Request = L::RequestBelow, Indication = L::IndicationBelow>> Step<'a, L, A> {
    fn new(stack: &'a Stack<L, A>, me: Id, saved: &SavedOf<L, A>) -> Self {
        Step {
            stack,
            me,
            between: VecDeque::new(),
            to_self: VecDeque::new(),
            saved: saved.clone(),
            has_saved: false,
            out: Out::new(),
        }
    }

    /// Lets the layer handle an event.
    fn layer(&mut self, state: &mut Cow<StateOf<L, A>>, handler: impl FnOnce(&mut L::State, &mut Outputs<L>)) {
        let mut out = Outputs::new();
        match state {
            Cow::Owned(state) => handler(&mut state.layer, &mut out),
            Cow::Borrowed(before) => {
                let mut layer = before.layer.clone();
                handler(&mut layer, &mut out);
                if layer != before.layer {
                    *state = Cow::Owned(State { layer, below: before.below.clone(), saved: before.saved.clone() });
                }
            }
        }
        self.take_from_layer(out);
    }

    /// Lets the module below handle an event.
    fn below(&mut self, state: &mut Cow<StateOf<L, A>>, handler: impl FnOnce(&mut Cow<A::State>, &mut Out<A>)) {
        self.take_from_below(handle_part(state, (|stack| &stack.below, |stack| &mut stack.below), handler));
    }

    fn receive(&mut self, state: &mut Cow<StateOf<L, A>>, from: Id, message: A::Wire) {
        let (stack, me) = (self.stack, self.me);
        self.below(state, |below, out| stack.below.on_msg(me, below, from, Event::Wire(message), out));
    }

    fn take_from_layer(&mut self, outputs: Outputs<L>) {
        for output in outputs.list {
            match output {
                Output::Request(request) => self.between.push_back(Between::Request(request)),
                Output::Indicate(indication) => self.out.indicate(self.me, indication),
                Output::Save(storage) => {
                    self.saved.layer = Some(Arc::new(storage));
                    self.has_saved = true;
                }
                Output::SetTimer(timer, duration) => self.out.set_timer(Part::Layer(timer), duration),
                Output::CancelTimer(timer) => self.out.cancel_timer(Part::Layer(timer)),
                Output::Choose(key, values) => {
                    self.out.choose_random(format!("{LAYER}{key}"), values.into_iter().map(Part::Layer).collect());
                }
            }
        }
    }

    fn take_from_below(&mut self, out: Out<A>) {
        for command in out {
            match command {
                Command::Send(to, Event::Wire(message)) if to == self.me => self.to_self.push_back(message),
                Command::Send(to, Event::Wire(message)) => self.out.wire(to, message),
                Command::Send(to, Event::Indication(indication)) => {
                    own_indication(self.me, to);
                    self.between.push_back(Between::Indication(indication));
                }
                Command::Send(_, Event::Request(_)) => refuse(Misuse::SentRequest { process: self.me }),
                Command::Save(storage) => {
                    self.saved.below = Some(Arc::new(storage));
                    self.has_saved = true;
                }
                Command::SetTimer(timer, duration) => self.out.set_timer(Part::Below(timer), duration),
                Command::CancelTimer(timer) => self.out.cancel_timer(Part::Below(timer)),
                Command::ChooseRandom(key, values) => {
                    self.out.choose_random(format!("{BELOW}{key}"), values.into_iter().map(Part::Below).collect());
                }
            }
        }
    }

    /// Handles the events between the parts until none is left.
    fn exchange(&mut self, state: &mut Cow<StateOf<L, A>>) {
        let (stack, me) = (self.stack, self.me);
        let (mut handled, mut allowed) = (0, EVENTS_MAX);
        while let Some(event) = self.between.pop_front() {
            if handled == EVENTS_MAX {
                let pending = (&event, &self.between);
                allowed = events_allowed(EVENTS_MAX, self.between.len(), size::of(&(&**state, pending)));
            }
            assert!(handled < allowed, "livelock: layer and module exchanged {handled} events in one step");
            handled += 1;
            match event {
                Between::Request(request) => self.below(state, |below, out| {
                    stack.below.on_msg(me, below, me, Event::Request(request), out);
                }),
                Between::Indication(indication) => self.layer(state, |layer, out| {
                    stack.layer.on_indication(me, layer, indication, out);
                }),
            }
        }
    }

    /// Handles all events that stay within the process, and emits the outputs that leave it.
    fn finish(mut self, state: &mut Cow<StateOf<L, A>>, out: &mut Out<Stack<L, A>>) {
        let me = self.me;
        let (mut handled, mut allowed) = (0, SELF_MESSAGES_MAX);
        self.exchange(state);
        while let Some(message) = self.to_self.pop_front() {
            if handled == SELF_MESSAGES_MAX {
                allowed = events_allowed(handled, self.to_self.len(), size::of(&(&**state, &message, &self.to_self)));
            }
            if handled == allowed {
                refuse(Misuse::EndlessStep { process: me });
            }
            handled += 1;
            self.receive(state, me, message);
            self.exchange(state);
        }
        if self.has_saved {
            // Saved before anything is sent, for environments that carry out commands in their order.
            out.save(self.saved.clone());
            if matches!(state, Cow::Owned(_)) || state.saved != self.saved {
                state.to_mut().saved = self.saved;
            }
        }
        out.append(&mut self.out);
    }
}
