//! Checks a sequence of states against a specification, without a system.

use super::error::{Error, or_panic};
use super::judge::{Judge, Kept};
use super::report::{Refusal, Report, changes, explained, listed};
use super::source::Source;
use super::specification::Specification;
use std::collections::BTreeMap;
use std::fmt::Write;
use std::time::Instant;
use tla_eval::{State, Value};

/// A behavior in the terms of a specification, such as the requests and indications of a record.
pub struct Trace {
    spec: &'static str,
    source: Source,
    actions: Option<&'static str>,
    constants: BTreeMap<String, Value>,
    first: State,
    steps: Vec<(usize, String, State)>,
}

impl Trace {
    /// Creates a trace of `SPEC.tla` that begins in this state.
    pub fn new(spec: &'static str, first: State) -> Self {
        Trace { spec, source: Source::Default, actions: None, constants: BTreeMap::new(), first, steps: Vec::new() }
    }

    /// Takes the specification and the modules that it uses from `modules` (name and text) instead of from `tla/`.
    pub fn modules(self, modules: &'static [(&'static str, &'static str)]) -> Self {
        Trace { source: Source::Modules(modules), ..self }
    }

    /// Sets a constant.
    pub fn constant(mut self, name: &str, value: Value) -> Self {
        self.constants.insert(name.to_string(), value);
        self
    }

    /// Checks steps against `Traced` instead of `Next`. The definitions extend the specification. They are for a `Next`
    /// that searches all subsets for the arguments of an action, when these can be read from the next state.
    pub fn traced_by(self, definitions: &'static str) -> Self {
        Trace { actions: Some(definitions), ..self }
    }

    /// Adds a step that leads to `state`. If the step is rejected, the [`Refusal`] has this `place` and `description`.
    pub fn step(&mut self, place: usize, description: String, state: State) {
        self.steps.push((place, description, state));
    }

    /// Checks the steps, up to the first that the specification does not allow.
    ///
    /// # Panics
    ///
    /// Panics if the states do not have the specification's variables, or if the specification cannot be evaluated.
    #[track_caller]
    pub fn check(&self) -> Report {
        self.follow(|_| ())
    }

    /// Checks the steps of the trace, and then those that `more` gives to the [`Follower`]. Their states are not
    /// stored, so the behavior may be long.
    ///
    /// # Panics
    ///
    /// Panics in the same cases as [`Trace::check`].
    #[track_caller]
    pub fn follow(&self, more: impl FnOnce(&mut Follower<'_>)) -> Report {
        let start = Instant::now();
        let specification = or_panic(match self.actions {
            Some(definitions) => Specification::extended(&self.source, self.spec, definitions, "Traced"),
            None => Specification::read(&self.source, self.spec),
        });
        let mut judge = or_panic(Judge::new(&specification, self.constants.clone()));
        judge.in_haste();
        let last = or_panic(judge.keep(&self.first));
        assert!(or_panic(judge.allows_first(last)), "Init of {} does not allow {:?}", self.spec, listed(&self.first));
        let mut follower = Follower { judge, last, run: String::new(), transitions: 0, unchanged: 0, refusal: None };
        for (place, description, state) in &self.steps {
            follower.step(*place, description, state);
        }
        more(&mut follower);
        Report {
            spec: self.spec,
            config: "a trace",
            states: follower.transitions + 1,
            transitions: follower.transitions,
            unchanged: follower.unchanged,
            mapped: follower.judge.state_count(),
            pairs: follower.judge.step_count(),
            actions: follower.judge.taken(),
            elapsed: start.elapsed(),
            evaluating: follower.judge.evaluating(),
            refusal: follower.refusal,
        }
    }
}

/// Checks the steps of a [`Trace`] as they come. It ignores everything after the first rejected step.
///
/// Its methods panic in the same cases as [`Trace::check`].
pub struct Follower<'s> {
    judge: Judge<'s>,
    last: Kept,
    /// The descriptions of the steps so far, as a numbered list.
    run: String,
    transitions: u64,
    unchanged: u64,
    refusal: Option<Refusal>,
}

impl Follower<'_> {
    /// Checks a step that leads to `state`. If it is rejected, the [`Refusal`] has this `place` and `description`.
    #[track_caller]
    pub fn step(&mut self, place: usize, description: &str, state: &State) {
        if !self.is_refused() {
            or_panic(self.try_step(place, description, state));
        }
    }

    /// Continues from `state`, without checking a step. Use this to drop what no later step depends on.
    #[track_caller]
    pub fn continue_from(&mut self, state: &State) {
        self.last = or_panic(self.judge.keep(state));
    }

    /// Returns `true` if the specification has rejected a step.
    pub fn is_refused(&self) -> bool {
        self.refusal.is_some()
    }

    fn try_step(&mut self, place: usize, description: &str, state: &State) -> Result<(), Error> {
        let next = self.judge.keep(state)?;
        self.transitions += 1;
        writeln!(self.run, "{}. {description}", self.transitions).expect("a string takes any text");
        if next == self.last {
            self.unchanged += 1;
        } else if !self.judge.allows(self.last, next)? {
            let (closest, mismatches) = explained(self.judge.why_not(self.last, next)?);
            self.refusal = Some(Refusal {
                kind: "event",
                place,
                step: description.to_string(),
                run: std::mem::take(&mut self.run),
                changes: changes(&self.judge.state(self.last), &self.judge.state(next)),
                closest,
                mismatches,
                seed: None,
            });
        }
        self.last = if self.judge.is_full() { self.judge.forget_all_but(next)? } else { next };
        Ok(())
    }
}
