//! Checks a sequence of states against a specification, without a system.

use super::error::{Error, or_panic};
use super::judge::Judge;
use super::report::{Refusal, Report, changes, explained, listed};
use super::source::Source;
use super::specification::Specification;
use std::collections::BTreeMap;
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
        or_panic(self.try_check())
    }

    fn try_check(&self) -> Result<Report, Error> {
        let start = Instant::now();
        let specification = match self.actions {
            Some(definitions) => Specification::extended(&self.source, self.spec, definitions, "Traced")?,
            None => Specification::read(&self.source, self.spec)?,
        };
        let mut judge = Judge::new(&specification, self.constants.clone())?;
        judge.in_haste();
        let mut last = judge.keep(&self.first)?;
        assert!(judge.allows_first(last)?, "Init of {} does not allow {:?}", self.spec, listed(&self.first));
        let (mut transitions, mut unchanged, mut refusal) = (0, 0, None);
        for (index, (place, description, state)) in self.steps.iter().enumerate() {
            let next = judge.keep(state)?;
            transitions += 1;
            unchanged += u64::from(next == last);
            if next != last && !judge.allows(last, next)? {
                let run =
                    self.steps[..=index].iter().zip(1..).map(|((_, step, _), number)| format!("{number}. {step}\n"));
                let (closest, mismatches) = explained(judge.why_not(last, next)?);
                refusal = Some(Refusal {
                    kind: "event",
                    place: *place,
                    step: description.clone(),
                    run: run.collect(),
                    changes: changes(&judge.state(last), &judge.state(next)),
                    closest,
                    mismatches,
                    seed: None,
                });
                break;
            }
            last = next;
        }
        Ok(Report {
            spec: self.spec,
            config: "a trace",
            states: transitions + 1,
            transitions,
            unchanged,
            mapped: judge.state_count(),
            pairs: judge.step_count(),
            actions: judge.taken(),
            elapsed: start.elapsed(),
            evaluating: judge.evaluating(),
            refusal,
        })
    }
}
