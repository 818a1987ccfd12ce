//! Takes the steps of a run one at a time, for the Explorer. This is not a stable interface.

use super::digested::{Digested, Kept};
use super::model::{AnyState, AnyStep, AnySystem};
use super::twin;
use crate::event::Data;
use crate::system::trace::{Follower, Position, start};
use crate::system::{
    Cause, Cells, CrashKind, Envelope, InFlight, Kind, Life, Local, Mark, Standing, Step, TraceStep, Words, caught,
    format, readable,
};
use stateright::Model;
use std::any::Any;
use std::ops::Range;
use std::time::Duration;

/// A position in a run.
#[derive(Clone)]
pub struct Cursor {
    system: AnySystem,
    at: Position<Kept, Digested, Digested>,
    taken: usize,
    in_flight: Vec<InFlight>,
}

/// A step as text.
#[non_exhaustive]
pub struct StepText {
    pub kind: &'static str,
    pub sentence: String,
    pub step: Step<Envelope<String>, Local<String, String, String>>,
}

/// A process as text.
#[non_exhaustive]
pub struct ProcessText {
    /// "up", "down", "stopped", "Byzantine" or "panicked".
    pub status: &'static str,
    pub state: String,
    /// The storage, timers and pending choices, each with its name.
    pub details: Vec<(&'static str, String)>,
}

impl Cursor {
    /// Starts a run. Fails if the system's settings conflict.
    pub fn new(system: &AnySystem) -> Result<Self, String> {
        let (rules, cells, words) = (system.system.rules(), &mut system.cells(), &system.cells());
        if let Some(why) = rules.contradiction() {
            return Err(why.to_string());
        }
        let mut at = start(rules, cells, words);
        let in_flight = Follower { rules, cells, words, at: &mut at }.in_flight();
        Ok(Cursor { system: system.clone(), at, taken: 0, in_flight })
    }

    /// Takes a step that is enabled, one of [`Cursor::extra_faults`], or a [`Cursor::request`].
    pub fn take(&mut self, step: &AnyStep) -> TraceStep {
        let (cells, words) = (&mut self.system.cells(), &self.system.cells());
        let mut follower = Follower { rules: self.system.system.rules(), cells, words, at: &mut self.at };
        self.taken += 1;
        let step = follower.follow(self.taken, &step.0);
        self.in_flight = follower.in_flight();
        step
    }

    /// Takes a step that sends nothing, without counting it.
    pub fn take_silently(&mut self, step: &AnyStep) {
        self.system.system.rules().perform(&mut self.system.cells(), &mut self.at.state, &step.0);
    }

    /// Returns what the application would see of a step.
    pub fn preview(&self, step: &AnyStep) -> Vec<Mark> {
        let mut cells = self.system.cells();
        let reaction = self.system.system.rules().reaction(&mut cells, &self.at.state, &step.0);
        reaction.map(|(reaction, which)| cells.seen(&cells, &reaction, which)).unwrap_or_default()
    }

    /// Counts a step that changes nothing, and returns its number.
    pub fn skip(&mut self) -> usize {
        self.taken += 1;
        self.taken
    }

    /// Returns a request that is in no script. It must have the actor's type, and the process must be up.
    pub fn request<R: Data>(id: usize, request: R) -> AnyStep {
        let local = twin::erased_local(Local::<R, (), ()>::Request(request)).into();
        AnyStep(Step::Act { process: id.into(), local, death: None })
    }

    /// Returns the timers that process `id` sets in `step`, or without a step, when it first starts.
    pub fn timers_set(&self, id: usize, step: Option<&AnyStep>) -> Vec<(String, Range<Duration>)> {
        let system = &self.system.system;
        let cause = match step.map(|step| &step.0) {
            None => return system.timers_set(id, &system.unborn(), Cause::Start),
            Some(Step::Deliver { envelope, .. } | Step::Lie { envelope, .. }) => Cause::Message(&envelope.value),
            Some(Step::Act { local, .. }) => Cause::Local(&local.value),
            Some(_) => return Vec::new(),
        };
        system.timers_set(id, &self.at.state.processes[id].value, cause)
    }

    /// Returns the timers of a process that can still fire.
    pub fn timers(&self, id: usize) -> Vec<String> {
        let offers = self.system.cells().offers(id, &self.at.state.processes[id]);
        let locals = offers.iter().map(|(local, _)| self.system.system.local_in_words(&local.value));
        locals.filter_map(|local| if let Local::Timeout(timer) = local { Some(timer) } else { None }).collect()
    }

    pub fn is_up(&self, id: usize) -> bool {
        self.at.state.processes.get(id).is_some_and(|it| self.system.system.standing(&it.value) == Standing::Up)
    }

    /// Returns `true` if one of the system's partitions blocks this link.
    pub fn is_severed(&self, from: usize, to: usize) -> bool {
        self.system.system.rules().network.severed(self.at.state.spent.cut, from.into(), to.into())
    }

    pub fn system(&self) -> &AnySystem {
        &self.system
    }

    pub fn state(&self) -> AnyState {
        self.system.state(self.at.state.clone())
    }

    pub fn in_flight(&self) -> &[InFlight] {
        &self.in_flight
    }

    /// Returns `true` if `step` delivers a message and leaves it in flight.
    pub fn leaves_duplicate(&self, step: &AnyStep) -> bool {
        matches!(step.0, Step::Deliver { kept, .. } if kept || self.system.system.rules().network.is_set())
    }

    /// Returns the crashes and losses that are not among the `enabled` steps, because the system does not model them.
    pub fn extra_faults(&self, enabled: &[AnyStep]) -> Vec<AnyStep> {
        let mut faults = Vec::new();
        for (id, process) in self.at.state.processes.iter().enumerate() {
            if self.system.system.standing(&process.value) == Standing::Up {
                faults.extend([CrashKind::Recovery, CrashKind::Stop].map(|kind| AnyStep(Step::Crash(id.into(), kind))));
            }
        }
        // A FIFO channel can lose only its first message.
        let (system, mut messages) = (&self.system.system, self.at.state.network.clone());
        let is_fifo = system.rules().network.is_fifo();
        messages.dedup_by(|one, other| one == other || is_fifo && system.ends(&one.value) == system.ends(&other.value));
        faults.extend(messages.into_iter().map(|envelope| AnyStep(Step::Lose(envelope))));
        faults.retain(|fault| !enabled.contains(fault));
        faults
    }

    pub fn describe(&self, step: &AnyStep) -> StepText {
        let step = self.system.in_words(step);
        let sentence = format::sentence(&step, &self.system.system.rules().network);
        StepText { kind: format::kind(&step), sentence, step }
    }

    pub fn process(&self, id: usize) -> ProcessText {
        let process = self.system.system.process_in_words(&self.at.state.processes[id].value);
        ProcessText { status: process.standing, details: format::details(&process), state: process.state }
    }

    /// Returns `true` if a process is not the same as at the `other` position.
    pub fn differs(&self, other: &Cursor, id: usize) -> bool {
        self.at.state.processes[id] != other.at.state.processes[id]
    }

    /// Returns the actor's state, if the process is up.
    pub fn typed_state(&self, id: usize) -> Option<&dyn Any> {
        let Life::Up(state) = &twin::process(&self.at.state.processes[id].value).life else { return None };
        Some((**state).typed())
    }

    /// Returns the history and the faults so far, each with its name.
    pub fn environment(&self) -> [(&'static str, String); 2] {
        [("history", readable(&self.at.state.history.value)), ("faults", format::spent(&self.at.state.spent))]
    }

    /// Returns the result of each declared property in this state, followed by that of "no panic".
    pub fn verdicts(&self) -> Vec<&'static str> {
        let Ok(verdicts) = caught(|| self.system.verdicts(&self.state())) else {
            let mut unknown = vec!["unknown"; self.system.properties().len()];
            unknown.push("VIOLATED here: a property panicked");
            return unknown;
        };
        let all = verdicts.holds.iter().map(|(_, kind, holds)| (*kind, *holds));
        all.chain([(Kind::Always, !verdicts.panicked)]).map(|(kind, holds)| verdicts.describe(kind, holds)).collect()
    }

    /// Returns `true` if the state satisfies the system's state constraints.
    pub fn is_within_constraints(&self) -> bool {
        caught(|| self.system.within_boundary(&self.state())).unwrap_or(false)
    }
}
