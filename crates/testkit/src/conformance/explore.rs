//! Checks conformance by exhaustive search or random walks.

use super::error::{Error, or_panic};
use super::judge::{Judge, Kept};
use super::report::{Refusal, Report, changes, explained, listed};
use super::specification::Specification;
use super::{Conformance, Transition, crashes_after_saving};
use ahash::HashMap;
use stateright::Model;
use std::cell::{Cell, OnceCell};
use std::time::Instant;
use synod::check::{StateGraph, Walks};
use synod::random::Random;
use synod::system::{AnyState, AnyStep, AnySystem, cursor::Cursor};
use synod_platform::budget::Budget;

/// The most steps that a rejection shows. A trace keeps all messages, so each of its steps takes longer than the last.
const SHOWN_STEPS: usize = 1000;

/// The most states of the spec that may lie within one step.
const BETWEEN_MAX: usize = 3;
/// The least memory of a state, in bytes.
const STATE_BYTES: u64 = 128;

impl Conformance {
    /// Checks every step of the system against the specification, breadth first, up to the first rejected step.
    ///
    /// # Panics
    ///
    /// Panics in the cases in which [`Conformance::try_explore`] fails.
    #[track_caller]
    pub fn explore(&self) -> Report {
        or_panic(self.try_explore(None))
    }

    /// Like [`Conformance::explore`], but visits at most `max_states` states of the system.
    ///
    /// # Errors
    ///
    /// Fails if the specification cannot be read or evaluated, if the mapping's variables or the constants are not the
    /// specification's, if a handler or the observer panics or is not deterministic, or if the system has more states
    /// or does not fit into memory.
    pub fn try_explore(&self, max_states: Option<u64>) -> Result<Report, Error> {
        let specification = self.specification()?;
        let mut comparison = Comparison::new(self, &specification)?;
        let explored = StateGraph::of(&self.system, |graph| comparison.explore(graph, max_states.unwrap_or(u64::MAX)));
        explored.map_err(|refused| Error::new(refused.to_string()))??;
        Ok(comparison.report())
    }

    /// Checks random walks against the specification, up to the first rejected step.
    ///
    /// # Panics
    ///
    /// Panics in the same cases as [`Conformance::explore`].
    #[track_caller]
    pub fn sample(&self, walks: Walks) -> Report {
        or_panic(self.try_sample(walks))
    }

    /// Checks random walks, like [`Conformance::sample`].
    ///
    /// # Errors
    ///
    /// Fails in the same cases as [`Conformance::try_explore`] without a limit.
    pub fn try_sample(&self, walks: Walks) -> Result<Report, Error> {
        let specification = self.specification()?;
        let mut comparison = Comparison::new(self, &specification)?;
        comparison.sample(walks)?;
        Ok(comparison.report())
    }
}

/// Checks one system's conformance to its specification.
pub(super) struct Comparison<'c> {
    conformance: &'c Conformance,
    judge: Judge<'c>,
    /// Whether an allowed step changes the specification's state, by all that `between` sees of a step that it does
    /// not replay: the two mapped states, and whether a process crashes after saving.
    allowed: HashMap<(Kept, Kept, bool), bool>,
    budget: Budget,
    start: Instant,
    states: u64,
    transitions: u64,
    unchanged: u64,
    refusal: Option<Refusal>,
}

impl<'c> Comparison<'c> {
    pub(super) fn new(conformance: &'c Conformance, specification: &'c Specification) -> Result<Self, Error> {
        Ok(Comparison {
            conformance,
            judge: Judge::new(specification, conformance.constants(specification)?)?,
            allowed: HashMap::default(),
            budget: Budget::default(),
            start: Instant::now(),
            states: 0,
            transitions: 0,
            unchanged: 0,
            refusal: None,
        })
    }

    /// Stops at the first action that allows a step.
    pub(super) fn in_haste(mut self) -> Self {
        self.judge.in_haste();
        self
    }

    /// Breadth first, so that the run that leads to a refused step is a shortest one.
    fn explore(&mut self, graph: &mut StateGraph<'_>, max_states: u64) -> Result<(), Error> {
        let mut mapped = vec![self.begin(&graph.state(0))?];
        let mut from = 0;
        while from < mapped.len() && self.refusal.is_none() {
            let state = graph.state(from);
            for edge in graph.expand(from) {
                if edge.to == mapped.len() {
                    if self.states >= max_states {
                        return Err(Error::limit(max_states));
                    }
                    mapped.push(self.arrive(&graph.state(edge.to))?);
                }
                let step = graph.step(&edge);
                if let Some(refused) = self.judge_step(&state, &step, mapped[from], mapped[edge.to])? {
                    let mut run = graph.run_to(from);
                    run.push(step);
                    return self.refuse(refused, &run, None);
                }
            }
            from += 1;
        }
        Ok(())
    }

    fn sample(&mut self, walks: Walks) -> Result<(), Error> {
        for walk in 0..walks.count {
            let seed = walks.seed.wrapping_add(walk);
            self.walk(seed, walks.steps)?;
            if self.refusal.is_some() {
                break;
            }
        }
        Ok(())
    }

    fn walk(&mut self, seed: u64, steps_max: usize) -> Result<(), Error> {
        let system = &self.conformance.system;
        let mut random = Random::new(seed);
        let mut state = system.init_states().remove(0);
        let mut kept = self.begin(&state)?;
        let mut run = Vec::new();
        let mut steps = Vec::new();
        while run.len() < steps_max && self.refusal.is_none() {
            system.actions(&state, &mut steps);
            let Some((step, next)) = self.draw(&state, &mut steps, &mut random) else { break };
            let next_kept = self.arrive(&next)?;
            run.push(step.clone());
            match self.judge_step(&state, &step, kept, next_kept)? {
                None => (state, kept) = (next, next_kept),
                Some(refused) => self.refuse(refused, &run, Some(seed))?,
            }
        }
        Ok(())
    }

    /// Draws a step that changes the state. Otherwise redelivered messages would stall a walk.
    fn draw(&self, state: &AnyState, steps: &mut Vec<AnyStep>, random: &mut Random) -> Option<(AnyStep, AnyState)> {
        while !steps.is_empty() {
            let step = steps.swap_remove(random.below(steps.len()));
            let next = self.conformance.system.next_state(state, step.clone())?;
            let system = &self.conformance.system;
            if next != *state && !system.is_unnoticed(state, &step) && system.within_boundary(&next) {
                steps.clear();
                return Some((step, next));
            }
        }
        None
    }

    /// Checks an initial state against `Init`.
    pub(super) fn begin(&mut self, state: &AnyState) -> Result<Kept, Error> {
        let kept = self.arrive(state)?;
        if !self.judge.allows_first(kept)? {
            self.refusal = Some(Refusal {
                kind: "start",
                place: 0,
                step: "The initial state does not satisfy Init.".to_string(),
                run: format!("{state:?}"),
                changes: listed(&self.judge.state(kept)),
                closest: Vec::new(),
                mismatches: Vec::new(),
                seed: None,
            });
        }
        Ok(kept)
    }

    pub(super) fn arrive(&mut self, state: &AnyState) -> Result<Kept, Error> {
        if self.conformance.system.has_panicked(state) {
            let why = "a handler or the observer panicked; model-check the system to see the run";
            return Err(Error::new(format!("{why}\n{state:?}")));
        }
        self.states += 1;
        self.budget.record(self.states * STATE_BYTES, 0);
        if !self.budget.allows(0) {
            return Err(Error::memory_limit());
        }
        self.judge.keep(&(self.conformance.map)(state))
    }

    /// Checks a step of the system. If it is refused, returns the step of the spec that is not allowed.
    pub(super) fn judge_step(
        &mut self,
        state: &AnyState,
        step: &AnyStep,
        from: Kept,
        to: Kept,
    ) -> Result<Option<(Kept, Kept)>, Error> {
        self.transitions += 1;
        let key = (from, to, crashes_after_saving(step));
        if let Some(changed) = self.allowed.get(&key) {
            self.unchanged += u64::from(!changed);
            return Ok(None);
        }
        let conformance = self.conformance;
        let transition = Transition {
            conformance,
            state,
            step,
            before: (&|| self.judge.state(from), OnceCell::new()),
            after: (&|| self.judge.state(to), OnceCell::new()),
            is_replayed: Cell::new(false),
        };
        let between = (conformance.between)(&transition);
        let is_replayed = transition.is_replayed.get();
        if between.len() > BETWEEN_MAX {
            return Err(Error::new(format!("a step must not span more than {BETWEEN_MAX} states of the spec")));
        }
        let mut way = between.iter().map(|state| self.judge.keep(state)).collect::<Result<Vec<_>, _>>()?;
        way.push(to);
        let mut last = from;
        let mut changed = false;
        for next in way {
            if next != last {
                changed = true;
                if !self.judge.allows(last, next)? {
                    return Ok(Some((last, next)));
                }
            }
            last = next;
        }
        if !is_replayed {
            self.allowed.insert(key, changed);
        }
        self.unchanged += u64::from(!changed);
        Ok(None)
    }

    /// Forgets the other mapped states if they have become many. Returns the new index of the one that is kept.
    pub(super) fn forget_all_but(&mut self, kept: Kept) -> Result<Kept, Error> {
        if !self.judge.is_full() {
            return Ok(kept);
        }
        self.allowed.clear();
        self.judge.forget_all_but(kept)
    }

    pub(super) fn refuse(&mut self, (from, to): (Kept, Kept), run: &[AnyStep], seed: Option<u64>) -> Result<(), Error> {
        let (kind, step, shown) = describe(&self.conformance.system, run);
        let (closest, mismatches) = explained(self.judge.why_not(from, to)?);
        self.refusal = Some(Refusal {
            kind,
            place: run.len() - 1,
            step: format!("step {}: {step}", run.len()),
            run: shown,
            changes: changes(&self.judge.state(from), &self.judge.state(to)),
            closest,
            mismatches,
            seed,
        });
        Ok(())
    }

    pub(super) fn report(self) -> Report {
        Report {
            spec: self.conformance.spec,
            config: self.conformance.config,
            states: self.states,
            transitions: self.transitions,
            unchanged: self.unchanged,
            mapped: self.judge.state_count(),
            pairs: self.judge.step_count(),
            actions: self.judge.taken(),
            elapsed: self.start.elapsed(),
            evaluating: self.judge.evaluating(),
            refusal: self.refusal,
        }
    }
}

/// Returns the kind and the text of the last step of a run, and the run as text. A long run has only its last steps.
fn describe(system: &AnySystem, run: &[AnyStep]) -> (&'static str, String, String) {
    let (last, _) = run.split_last().expect("a step is refused, so there is one");
    if run.len() <= SHOWN_STEPS {
        let trace = system.trace(run);
        let last = &trace.steps[run.len() - 1];
        return (last.kind, last.text.clone(), trace.to_string());
    }
    let cursor = Cursor::new(system).expect("the system has taken steps");
    let omitted = run.len() - SHOWN_STEPS;
    let mut lines = vec![format!("({omitted} earlier steps are left out)\n")];
    for (number, step) in (omitted + 1..).zip(&run[omitted..]) {
        let text = cursor.describe(step);
        lines.push(format!("{number}  {:<10}{}\n", text.kind, text.sentence));
    }
    let last = cursor.describe(last);
    (last.kind, last.sentence, lines.concat())
}
