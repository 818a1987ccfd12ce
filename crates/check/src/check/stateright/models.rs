//! The checker's interface to an [`ActorModel`]: its actors and hooks.

use super::bounds::{History, Shareable};
use super::cell::{Cell, CellOf, Life, LocalOf, offers, step};
use super::network::{last_delivered, messages, rules};
use super::rebuilt::Rebuilt;
use crate::check::assumptions::{BOUNDARY, PROGRESS};
use crate::check::conditions::Conditions;
use crate::check::determinism::Calls;
use crate::check::model::decides_property;
use crate::check::pool::Pool;
use crate::check::source::{Evaluator, NOTHING_SEEN, NumberedStep, Part, Promise, Source};
use crate::system::{
    Cause, Kind, Local, LocalInWords, NO_PANIC, Outcome, Reads, Rules, Sort, Standing, Step, Tick, Trace, caught,
    counted, readable,
};
use stateright::Expectation;
use stateright::actor::{ActorModel, ActorModelAction, ActorModelState, Envelope, Id, LossyNetwork, Network};
use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

/// An event that a model's hooks observe.
#[derive(PartialEq, Eq, Hash)]
enum Passage {
    Arrived(u32),
    Sent(u32),
}

/// The part of a state besides the actors and the messages in flight.
#[derive(Clone, Copy, PartialEq, Hash)]
pub(super) struct Kept {
    pub history: u32,
    /// The message that a duplicating network delivered last: stateright keeps it in the state.
    pub last: Option<u32>,
}

/// The hooks that a model defines. The default ones do nothing, and are not called.
struct Hooks {
    record_msg_in: bool,
    record_msg_out: bool,
    within_boundary: bool,
}

/// The values of a model, by number.
pub(super) struct Models<'a, A: Shareable, C, H: History> {
    pub model: &'a ActorModel<A, C, H>,
    pub cells: Pool<CellOf<A>>,
    pub envelopes: Pool<Envelope<A::Msg>>,
    pub histories: Pool<H>,
    /// What the engine calls histories.
    pub kept: Pool<Kept>,
    rules: Rules,
    hooks: Hooks,
    reads: Vec<Reads>,
    locals: Pool<LocalOf<A>>,
    seen: Pool<Vec<Passage>>,
    /// The senders and receivers of messages that are no actors. Their numbers follow those of the actors.
    strangers: Mutex<Vec<Id>>,
    calls: Calls,
    runs: Mutex<Runs<ActorModelState<A, H>>>,
}

/// The states of the runs that stateright has performed for traces.
struct Runs<S> {
    latest: Vec<S>,
    /// The runs that decide a property, by its index.
    confirmed: BTreeMap<usize, Vec<S>>,
}

impl<'a, A: Shareable, C: Clone + Sync, H: History> Models<'a, A, C, H> {
    pub fn new(model: &'a ActorModel<A, C, H>) -> Self {
        refuse_nonsense(model);
        let models = Models {
            model,
            cells: Pool::new(),
            envelopes: Pool::new(),
            histories: Pool::new(),
            kept: Pool::new(),
            rules: rules(model),
            hooks: Hooks::of(model),
            reads: vec![Reads::Everything; model.properties.len()],
            locals: Pool::new(),
            seen: Pool::new(),
            strangers: Mutex::default(),
            calls: Calls::default(),
            runs: Mutex::new(Runs { latest: Vec::new(), confirmed: BTreeMap::new() }),
        };
        let nothing = models.seen.number(Vec::new());
        assert_eq!(nothing, NOTHING_SEEN);
        models
    }

    /// Takes the states of a property's trace, if it has one.
    pub fn take_run(&self, property: usize) -> Option<Vec<ActorModelState<A, H>>> {
        self.runs.lock().unwrap_or_else(PoisonError::into_inner).confirmed.remove(&property)
    }

    /// Performs a step of an actor, on values.
    pub fn step(
        &self,
        id: usize,
        cell: &CellOf<A>,
        cause: Cause<&Envelope<A::Msg>, &LocalOf<A>>,
    ) -> super::cell::Done<A> {
        step(&self.model.actors[id], Id::from(id), cell, cause)
    }

    /// Returns a step in stateright's form.
    pub fn lift(&self, step: &NumberedStep) -> ActorModelAction<A::Msg, A::Timer, A::Random> {
        match step {
            Step::Deliver { envelope, .. } => {
                let Envelope { src, dst, msg } = (*self.envelopes.get(*envelope)).clone();
                ActorModelAction::Deliver { src, dst, msg }
            }
            Step::Lose(envelope) => ActorModelAction::Drop((*self.envelopes.get(*envelope)).clone()),
            Step::Crash(actor, _) => ActorModelAction::Crash(*actor),
            Step::Act { process: actor, local, .. } => match (*self.locals.get(*local)).clone() {
                Local::Timeout(timer) => ActorModelAction::Timeout(*actor, timer),
                Local::Random(key, random) => ActorModelAction::SelectRandom { actor: *actor, key, random },
                Local::Recover => ActorModelAction::Recover(*actor),
                Local::Request(never) => match never {},
            },
            _ => unreachable!("a model has no step of this kind"),
        }
    }

    /// Returns the number of a sender or receiver.
    pub fn end(&self, id: Id) -> u8 {
        let actors = self.model.actors.len();
        if usize::from(id) < actors {
            return usize::from(id) as u8;
        }
        let mut strangers = self.strangers.lock().unwrap_or_else(PoisonError::into_inner);
        let known = strangers.iter().position(|stranger| *stranger == id);
        let place = known.unwrap_or_else(|| {
            strangers.push(id);
            strangers.len() - 1
        });
        u8::try_from(actors + place).expect("a model must have at most 256 actors and other senders or receivers")
    }

    /// Returns the events of a step that the hooks observe.
    fn passages(&self, cause: Cause<u32, u32>, sent: &[u32]) -> Vec<Passage> {
        let mut passages = Vec::new();
        if let Cause::Message(envelope) = cause
            && (self.hooks.record_msg_in || self.rules.network.is_set())
        {
            passages.push(Passage::Arrived(envelope));
        }
        if self.hooks.record_msg_out {
            passages.extend(sent.iter().copied().map(Passage::Sent));
        }
        passages
    }

    /// Returns the kept part after the hooks have observed a step, or `None` if one panics.
    fn keep(&self, mut kept: Kept, passages: &[Passage]) -> Option<Kept> {
        let (before, mut changed) = (self.histories.get(kept.history), None);
        for passage in passages {
            let (hook, number) = match passage {
                Passage::Arrived(number) => (self.model.record_msg_in, *number),
                Passage::Sent(number) => (self.model.record_msg_out, *number),
            };
            let Envelope { src, dst, msg } = &*self.envelopes.get(number);
            let (history, envelope) = (changed.as_ref().unwrap_or(&*before), Envelope { src: *src, dst: *dst, msg });
            changed = caught(|| hook(&self.model.cfg, history, envelope)).ok()?.or(changed);
            if let Passage::Arrived(number) = passage
                && self.rules.network.is_set()
            {
                kept.last = Some(*number);
            }
        }
        Some(Kept { history: changed.map_or(kept.history, |history| self.histories.number(history)), ..kept })
    }

    /// Returns whether a stateright state satisfies a condition: a property or, after the properties, the boundary.
    fn judge(&self, condition: usize, rebuilt: &Rebuilt<A, H>) -> bool {
        match self.model.properties.get(condition) {
            Some(property) => (property.condition)(self.model, &rebuilt.state),
            None => (self.model.within_boundary)(&self.model.cfg, &rebuilt.state),
        }
    }
}

fn refuse_nonsense<A: Shareable, C, H: History>(model: &ActorModel<A, C, H>) {
    assert!(model.actors.len() <= 255, "a model must have at most 255 actors");
    let speaks_of_panics = model.properties.iter().any(|property| property.name == NO_PANIC);
    assert!(!speaks_of_panics, "the property name \"{NO_PANIC}\" is reserved: choose another name");
}

impl Hooks {
    /// Hooks are compared by their addresses: functions at the same address do the same.
    fn of<A: Shareable, C: Clone, H: History>(model: &ActorModel<A, C, H>) -> Self {
        let plain = ActorModel::<A, C, H>::new(model.cfg.clone(), model.init_history.clone());
        Hooks {
            record_msg_in: !std::ptr::fn_addr_eq(model.record_msg_in, plain.record_msg_in),
            record_msg_out: !std::ptr::fn_addr_eq(model.record_msg_out, plain.record_msg_out),
            within_boundary: !std::ptr::fn_addr_eq(model.within_boundary, plain.within_boundary),
        }
    }
}

impl<A: Shareable, C: Clone + Sync, H: History> Source for Models<'_, A, C, H> {
    fn rules(&self) -> &Rules {
        &self.rules
    }

    fn unborn(&self) -> u32 {
        self.cells.number(Cell::unborn(None))
    }

    fn first_history(&self) -> u32 {
        let last = last_delivered(&self.model.init_network).map(|last| self.envelopes.number(last.clone()));
        self.kept.number(Kept { history: self.histories.number(self.model.init_history.clone()), last })
    }

    fn first_messages(&self) -> Vec<u32> {
        messages(&self.model.init_network).into_iter().map(|envelope| self.envelopes.number(envelope)).collect()
    }

    fn standings(&self, known: &mut Vec<Standing>) {
        self.cells.tell(known, |cell| match cell.life {
            Life::Up(_) => Standing::Up,
            Life::Unborn | Life::Crashed(_) => Standing::Down,
            Life::Panicked(_) => Standing::Panicked,
        });
    }

    fn ends(&self, known: &mut Vec<(u8, u8)>) {
        self.envelopes.tell(known, |envelope| (self.end(envelope.src), self.end(envelope.dst)));
    }

    fn offers(&self, id: usize, process: u32) -> Vec<(u32, Sort)> {
        let offers = offers(&self.model.actors[id], Id::from(id), &self.cells.get(process));
        offers.into_iter().map(|(local, sort)| (self.locals.number(local), sort)).collect()
    }

    fn react(&self, id: usize, process: u32, cause: Cause<u32, u32>) -> Vec<Outcome<u32, u32, u32>> {
        let cell = self.cells.get(process);
        let done = match cause {
            Cause::Message(envelope) => self.step(id, &cell, Cause::Message(&self.envelopes.get(envelope))),
            Cause::Local(local) => self.step(id, &cell, Cause::Local(&self.locals.get(local))),
            Cause::Start => self.step(id, &cell, Cause::Start),
            Cause::Crash(kind) => self.step(id, &cell, Cause::Crash(kind)),
            Cause::Corrupt => unreachable!("no actor of a model turns Byzantine"),
        };
        let panicked = matches!(done.cell.life, Life::Panicked(_));
        let sent: Vec<u32> = done.sent.into_iter().map(|sent| self.envelopes.number(sent)).collect();
        let seen = if panicked { NOTHING_SEEN } else { self.seen.number(self.passages(cause, &sent)) };
        vec![Outcome { process: self.cells.number(done.cell), sent, seen, death: None, ignored: done.no_op }]
    }

    fn tick(&self, process: u32, _: Tick) -> u32 {
        process
    }

    fn observe(&self, history: u32, seen: u32) -> Option<u32> {
        Some(self.kept.number(self.keep(*self.kept.get(history), &self.seen.get(seen))?))
    }

    fn lies(&self, _: usize, _: u32) -> Vec<u32> {
        Vec::new()
    }

    fn conditions(&self) -> Conditions {
        let properties = &self.model.properties;
        let kind = |expectation: &Expectation| match expectation {
            Expectation::Always => Kind::Always,
            Expectation::Sometimes => Kind::Sometimes,
            Expectation::Eventually => Kind::Eventually,
        };
        let boundary = self.hooks.within_boundary.then_some(Reads::Everything);
        let cuts = properties.len()..properties.len() + usize::from(self.hooks.within_boundary);
        Conditions {
            names: properties.iter().map(|property| property.name).collect(),
            properties: properties.iter().map(|property| kind(&property.expectation)).collect(),
            reads: self.reads.iter().copied().chain(boundary).collect(),
            conjunctions: Vec::new(),
            cuts,
            premises: Vec::new(),
            merely_declared: true,
        }
    }

    fn evaluator(&self) -> Evaluator<'_> {
        let mut rebuilt = None;
        Box::new(move |condition, _, state| {
            // stateright has no such state, so it must neither decide a property nor fall outside the boundary.
            if state.spent.observer_panicked {
                return Err("in `record_msg_in` or `record_msg_out`".to_string());
            }
            let rebuilt = rebuilt.get_or_insert_with(|| Rebuilt::new(self));
            rebuilt.show(self, state)?;
            caught(|| self.judge(condition, rebuilt))
        })
    }

    /// All steps are one action, because the only fairness assumed is that a run goes on while it can.
    fn fair_action(&self, _: &NumberedStep, _: bool) -> Option<Promise> {
        Some(Promise { action: 0, strong: false, by_data: false })
    }

    fn compare(&self, one: &NumberedStep, other: &NumberedStep) -> Ordering {
        self.lift(one).cmp(&self.lift(other))
    }

    fn trace(&self, run: &[NumberedStep]) -> Trace {
        let (trace, states) = super::trace::trace(self.model, run.iter().map(|step| self.lift(step)));
        self.runs.lock().unwrap_or_else(PoisonError::into_inner).latest = states;
        trace
    }

    fn confirms_trace(&self, property: usize, loop_start: Option<usize>) -> bool {
        let mut runs = self.runs.lock().unwrap_or_else(PoisonError::into_inner);
        let states = std::mem::take(&mut runs.latest);
        let decides = |property| caught(|| decides_property(self.model, property, &states, loop_start)) == Ok(true);
        let is_confirmed = self.model.properties.get(property).is_none_or(decides);
        runs.confirmed.insert(property, states);
        is_confirmed
    }

    fn has_model_boundary(&self) -> bool {
        self.hooks.within_boundary
    }

    fn declare(&mut self, property: &str, reads: Reads) {
        let known = self.model.properties.iter().position(|known| known.name == property);
        let index = known.unwrap_or_else(|| panic!("the model has no property \"{property}\""));
        self.reads[index] = reads;
    }

    fn assumptions(&self) -> Vec<String> {
        let model = self.model;
        let network = match &model.init_network {
            Network::UnorderedDuplicating(..) => "unordered duplicating network",
            Network::UnorderedNonDuplicating(_) => "unordered network without duplication",
            Network::Ordered(_) => "ordered network",
        };
        let loss = if model.lossy_network == LossyNetwork::Yes { "messages may be lost" } else { "no loss" };
        let crashes = match model.max_crashes {
            0 => "no crashes".to_string(),
            most => format!("crashes with recovery, at most {most} crashed at the same time"),
        };
        let mut lines = vec![counted(model.actors.len(), "actor"), format!("{network}, {loss}"), crashes];
        if self.hooks.within_boundary {
            lines.push(BOUNDARY.to_string());
        }
        if model.properties.iter().any(|property| property.expectation == Expectation::Eventually) {
            lines.push(PROGRESS.to_string());
        }
        for (property, reads) in model.properties.iter().zip(&self.reads) {
            let part = match reads {
                Reads::History => "history",
                Reads::Processes => "actors",
                Reads::Messages => "network",
                Reads::Everything => continue,
            };
            lines.push(format!("\"{}\" reads only the {part} (validated on a sample of states)", property.name));
        }
        lines
    }

    fn calls(&self) -> &Calls {
        &self.calls
    }

    fn renew_values(&self) -> bool {
        self.cells.renew() | self.envelopes.renew()
    }

    fn observes_sends(&self) -> bool {
        self.hooks.record_msg_out
    }

    fn sizes(&self) -> [usize; 3] {
        [self.cells.read().values.len(), self.envelopes.read().values.len(), self.kept.read().values.len()]
    }

    fn shown_local(&self, local: u32) -> LocalInWords {
        match &*self.locals.get(local) {
            Local::Request(never) => match *never {},
            Local::Timeout(timer) => Local::Timeout(readable(timer)),
            Local::Random(key, value) => Local::Random(key.clone(), readable(value)),
            Local::Recover => Local::Recover,
        }
    }

    fn shown(&self, part: Part, number: u32) -> String {
        match part {
            Part::Process => self.cells.get(number).life.state().map_or(String::new(), |state| readable(state)),
            Part::Message => readable(&self.envelopes.get(number).msg),
            Part::History => readable(&*self.histories.get(self.kept.get(number).history)),
        }
    }

    fn bounds(&self) -> &'static str {
        "`.within_boundary(…)`"
    }
}
