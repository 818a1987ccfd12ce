//! Counterexamples from a simulation, and their shrinking.

use super::repetition::{ADVICE, common_result, twice};
use super::stepwise::SCRIPTS_FINISH;
use super::swarm::Plan;
use super::watch::{Watch, a_property_panics};
use super::{Period, Run, Simulation, Summary, scripted};
use crate::event::{Data, Module};
use crate::system::{
    Action, Cells, Kind, Local, NO_PANIC, Plain, Property, Scope, State, Step, System, Trace, catch_with_location,
    caught, in_scope, last_panic,
};
use stateright::Model;
use std::fmt;
use std::hash::Hash;

/// The total number of steps that shrinking may try.
const EFFORT: usize = 2_000_000;
/// The same limit for a soak system, whose steps are slower.
const SOAK_EFFORT: usize = 60_000;
/// The number of steps after the last request or fault that are shown of a soak run without progress.
const STUCK_STEPS: usize = 200;
/// The property of a [`Shrunk`] whose run had different results when it was repeated.
const DETERMINISM: &str = "steps and properties are deterministic";

/// A simulated run that violates a property.
pub struct Failure<A: Module, H: Data> {
    /// The name of the violated property.
    pub property: &'static str,
    /// The run. To reproduce it, use its seed with an event limit one above its number of events, or its
    /// [plan](super::SoakPlan) if it has one.
    pub run: Run<H>,
    /// The number of earlier runs in the search.
    pub runs_before: u64,
    /// The total number of events in the earlier runs.
    pub events_before: u64,
    /// The steps of the run, as a run of the system.
    pub steps: Vec<Action<A>>,
    /// The message of the panic with its place, or the breach of the contract.
    panic: Option<String>,
    system: System<A, H>,
    unscripted: bool,
    /// Whether the run must stay within the bounds of `explore_while`.
    bounded: bool,
    scope: Option<Scope>,
    before: Summary,
    /// Whether the run's seed led to the same violation again.
    is_reproduced: bool,
    /// Whether disks lose acknowledged writes. Nothing else lets a deterministic run leave the system.
    has_lying_disks: bool,
}

/// A counterexample after shrinking.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Shrunk {
    /// The name of the violated property. It is "steps and properties are deterministic" if there is no trace because
    /// the run had different results when it was repeated.
    pub property: &'static str,
    /// The number of steps before shrinking.
    pub from: usize,
    /// The trace of the shrunk run, or `None` if the run cannot be replayed. Then either the system is not
    /// deterministic, or a [disk](super::Disk::lies) lost acknowledged writes, which the system does not allow.
    pub trace: Option<Trace>,
}

/// The search for a shorter counterexample.
struct Search {
    /// The number of steps that may still be tried.
    effort: usize,
    /// Whether a process panics. Looking for any other panic runs every property and enabled handler in each state.
    is_process_panic: bool,
}

impl<A: Module, H: Data> Failure<A, H> {
    pub(super) fn new(
        simulation: &Simulation<A, H>,
        property: &'static str,
        run: Run<H>,
        before: Summary,
        periods: Option<&[Period]>,
    ) -> Self {
        // The violation may have occurred in a commit, after the last event.
        // The recording replays its steps, which panics if a handler no longer allows them.
        let record = caught(|| simulation.record_with(run.seed, run.events + 1, periods)).ok();
        let is_reproduced = record.as_ref().is_some_and(|record| record.run.violated() == Some(property));
        let (reached, steps) = record.map(|record| (record.run.reached, record.steps)).unwrap_or_default();
        let with_place = |message: &String| last_panic().filter(|last| last.ends_with(message));
        let panic = run.panic.as_ref().map(|message| with_place(message).unwrap_or(message.clone()));
        let (plan, _) = simulation.plan(run.seed);
        Failure {
            property,
            bounded: matches!(plan, Plan::Stepwise(_)),
            run: Run { reached, ..run },
            runs_before: before.runs,
            events_before: before.events,
            steps,
            panic,
            system: simulation.system.clone(),
            unscripted: simulation.requests.is_some(),
            scope: simulation.scope.clone(),
            before,
            is_reproduced,
            has_lying_disks: matches!(&plan, Plan::Timed(conditions) if conditions.disk.lies > 0.0),
        }
    }

    /// Returns the summary of the earlier runs in the search.
    pub fn summary_before(&self) -> &Summary {
        &self.before
    }

    /// Shrinks the counterexample: removes steps until no single step or pair of steps can be removed, or until two
    /// million steps have been tried, or 60,000 in a soak system. A soak run without progress is only truncated.
    ///
    /// The result is a run of the system that violates the same property. It is not always a shortest one; the [model
    /// checker](crate::check) finds that.
    ///
    /// If the same seed or the same steps give different results, the system is not deterministic. The result then says
    /// so, and has no trace.
    pub fn shrink(&self) -> Shrunk {
        in_scope(self.scope.as_ref(), || {
            let from = self.steps.len();
            let not_deterministic = Shrunk { property: DETERMINISM, from, trace: None };
            // Shrinking assumes that a step has the same result each time, and can panic otherwise.
            let shrunk = catch_with_location(|| self.minimize().map(|steps| (self.trace(&steps), steps)));
            match shrunk {
                Ok(Some((trace, steps))) if self.replay(&steps).is_some_and(|violates| violates || self.is_stuck()) => {
                    Shrunk { property: self.property, from, trace: Some(trace) }
                }
                Ok(Some(_)) => not_deterministic,
                Ok(None) if !self.has_lying_disks => not_deterministic,
                _ if !self.is_reproduced || self.replay(&self.steps).is_none() => not_deterministic,
                Ok(None) => Shrunk { property: self.property, from, trace: None },
                Err(message) => panic!("{message}"),
            }
        })
    }

    /// Returns whether these steps end in a violation, or `None` if their results vary.
    fn replay(&self, steps: &[Action<A>]) -> Option<bool> {
        let system = self.system_for(steps);
        let property = system.properties().iter().find(|property| property.name == self.property);
        common_result(steps.len(), &|hasher| {
            let mut state = twice(|| system.rules.initial(&mut Plain(&system)))?;
            state.hash(hasher);
            let mut watch = Watch::new(&system, property, &state);
            for step in steps {
                if may_be_enabled::<A, H>(step, &state) && is_enabled(&system, &state, step) {
                    state = twice(|| {
                        let mut next = state.clone();
                        system.rules.perform(&mut Plain(&system), &mut next, step);
                        next
                    })?;
                    state.hash(hasher);
                    watch.follow(&state);
                }
            }
            twice(|| watch.is_violated(&state))
        })
    }

    fn is_soak(&self) -> bool {
        self.system.rules.soak && self.bounded
    }

    /// Returns whether this is a soak run without progress. No single state of it violates the property.
    fn is_stuck(&self) -> bool {
        let property = self.system.properties().iter().find(|property| property.name == self.property);
        self.is_soak() && property.map_or(self.property == SCRIPTS_FINISH, |property| property.kind != Kind::Always)
    }

    /// Returns the steps of the shrunk run, or `None` if the system does not allow the run.
    fn minimize(&self) -> Option<Vec<Action<A>>> {
        let property = self.system.properties().iter().find(|property| property.name == self.property);
        if self.is_stuck() {
            let end = self.steps.iter().rposition(is_input::<A>).unwrap_or(0) + STUCK_STEPS;
            return self.is_reproduced.then(|| self.steps[..end.min(self.steps.len())].to_vec());
        }
        let mut search = Search { effort: if self.is_soak() { SOAK_EFFORT } else { EFFORT }, is_process_panic: true };
        let mut steps = if property.is_none() { self.attempt(&self.steps, &mut search) } else { None };
        if steps.is_none() {
            search.is_process_panic = false;
            steps = self.attempt(&self.steps, &mut search);
        }
        let mut chunk = steps.as_ref().map_or(0, |steps| steps.len().div_ceil(2));
        while let Some(current) = &steps
            && chunk > 0
            && search.effort > 0
        {
            match self.without_some(current, chunk, &mut search) {
                Some(fewer) => {
                    chunk = chunk.min(fewer.len().div_ceil(2));
                    steps = Some(fewer);
                }
                None if chunk > 1 => chunk /= 2,
                None => match self.without_two(current, &mut search) {
                    Some(fewer) => steps = Some(fewer),
                    None => break,
                },
            }
        }
        steps
    }

    /// Returns the trace of a violating run. A property's panic is appended at the end, like a handler's.
    fn trace(&self, steps: &[Action<A>]) -> Trace {
        let system = self.system_for(steps);
        let mut trace = system.trace(steps);
        let mut state = system.rules.initial(&mut Plain(&system));
        steps.iter().for_each(|step| system.rules.perform(&mut Plain(&system), &mut state, step));
        if self.property == NO_PANIC
            && a_property_panics(&system, &state)
            && let Some(panic) = last_panic()
        {
            trace.add_panic(&panic);
        }
        let is_liveness = |property: &Property<A, H>| property.name == self.property && property.kind.is_liveness();
        if !self.is_stuck() && system.properties().iter().any(is_liveness) {
            trace.loop_start = Some(trace.steps.len() + 1);
        }
        trace
    }

    /// Removes as many chunks of this length as possible, or returns `None` if none can be removed. Later chunks are
    /// tried first, so that steps are removed before those that they depend on.
    fn without_some(&self, steps: &[Action<A>], chunk: usize, search: &mut Search) -> Option<Vec<Action<A>>> {
        let mut current = steps.to_vec();
        let mut end = current.len();
        let mut spared = false;
        while end > 0 && search.effort > 0 {
            let start = end.saturating_sub(chunk);
            let mut candidate = current.clone();
            candidate.drain(start..end);
            end = start;
            if let Some(fewer) = self.attempt(&candidate, search) {
                end = end.min(fewer.len());
                current = fewer;
                spared = true;
            }
        }
        spared.then_some(current)
    }

    /// Removes two steps that can only be removed together, such as a crash and its recovery.
    fn without_two(&self, steps: &[Action<A>], search: &mut Search) -> Option<Vec<Action<A>>> {
        let pairs = (0..steps.len()).flat_map(|second| (0..second).map(move |first| (first, second)));
        for (first, second) in pairs {
            if search.effort == 0 {
                return None;
            }
            let kept = (0..).zip(steps).filter(|(place, _)| *place != first && *place != second);
            let candidate: Vec<_> = kept.map(|(_, step)| step.clone()).collect();
            if let Some(fewer) = self.attempt(&candidate, search) {
                return Some(fewer);
            }
        }
        None
    }

    fn system_for(&self, steps: &[Action<A>]) -> System<A, H> {
        if self.unscripted { scripted(&self.system, steps) } else { self.system.clone() }
    }

    /// Replays `steps`, skipping those that are not enabled, up to the first state that violates the property.
    fn attempt(&self, steps: &[Action<A>], search: &mut Search) -> Option<Vec<Action<A>>> {
        let system = self.system_for(steps);
        let property = system.properties().iter().find(|property| property.name == self.property);
        let mut state = system.rules.initial(&mut Plain(&system));
        let (mut taken, is_process_panic) = (Vec::new(), search.is_process_panic);
        let mut watch = Watch::new(&system, property, &state);
        let violates = |watch: &Watch<'_, A, H>, state: &State<A, H>| match is_process_panic {
            true => system.has_panicked(state),
            false => watch.is_violated(state),
        };
        if violates(&watch, &state) {
            return Some(taken);
        }
        for step in steps {
            if !may_be_enabled::<A, H>(step, &state) {
                continue;
            }
            search.effort = search.effort.saturating_sub(1);
            if !is_enabled(&system, &state, step) {
                continue;
            }
            system.rules.perform(&mut Plain(&system), &mut state, step);
            if self.bounded && caught(|| system.within_boundary(&state)) == Ok(false) {
                return None;
            }
            taken.push(step.clone());
            watch.follow(&state);
            if violates(&watch, &state) {
                return Some(taken);
            }
        }
        None
    }
}

/// Returns whether a step is a request or a fault.
fn is_input<A: Module>(step: &Action<A>) -> bool {
    match step {
        Step::Act { local, death: None, .. } => matches!(**local, Local::Request(_)),
        Step::Deliver { kept: false, death: None, .. } | Step::Tick => false,
        _ => true,
    }
}

fn is_enabled<A: Module, H: Data>(system: &System<A, H>, state: &State<A, H>, step: &Action<A>) -> bool {
    if system.rules.soak && step.death().is_none() {
        let (mut candidates, cells) = (Vec::new(), &mut Plain(system));
        system.rules.candidates(cells, state, &mut candidates);
        let mut has_effect = || {
            let reaction = system.rules.reaction(cells, state, step);
            reaction.and_then(|(outcomes, which)| cells.outcome(&outcomes, which)).is_some_and(|it| !it.ignored)
        };
        let needs_effect = matches!(step, Step::Deliver { kept: true, .. } | Step::Lie { .. });
        return candidates.iter().any(|candidate| candidate.step == *step) && (!needs_effect || has_effect());
    }
    let mut enabled = Vec::new();
    system.actions(state, &mut enabled);
    enabled.contains(step)
}

/// A cheap filter: returns `false` only if the step is certainly disabled.
fn may_be_enabled<A: Module, H: Data>(step: &Action<A>, state: &State<A, H>) -> bool {
    match step {
        Step::Deliver { envelope, .. } | Step::Lose(envelope) => state.network.contains(envelope),
        _ => true,
    }
}

impl<A: Module, H: Data> fmt::Debug for Failure<A, H> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self}")
    }
}

impl<A: Module, H: Data> fmt::Display for Failure<A, H> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.run)?;
        if let Some(message) = &self.panic {
            write!(f, "; {NO_PANIC}: {message}")?;
        }
        if !self.is_reproduced {
            write!(f, "; the same seed then gave another run, so {ADVICE}")?;
        }
        Ok(())
    }
}

impl fmt::Display for Shrunk {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Shrunk { property, from, trace } = self;
        match trace {
            Some(trace) => {
                writeln!(f, "\"{property}\" is violated in {} of {from} steps:", trace.steps.len())?;
                write!(f, "{trace}")
            }
            None if *property == DETERMINISM => {
                writeln!(f, "the run had different results when it was repeated, so {ADVICE}")
            }
            None => writeln!(
                f,
                "\"{property}\" is violated after {from} steps, but the system does not allow this run: the driver \
                 broke its contract, for example with a disk that loses acknowledged writes"
            ),
        }
    }
}
