//! Checks steps against a specification. Caches the states that occur, and evaluates each pair of states once.

use super::Error;
use super::specification::Specification;
use ahash::{HashMap, HashSet};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;
use std::time::{Duration, Instant};
use synod_tla::evaluate::{Attempt, Evaluator, Store};
use tla_eval::{State, Value};

/// The index of a cached mapped state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Kept(usize);

/// For each set of changed variables, the number of steps on which every untaken action is tried. On as many steps at
/// the start of a check, all actions are tried, so that a small check counts exactly.
const COVERAGE_STEPS: u64 = 64;

/// The number of elements in the values of all states above which a check of one run forgets them. Until then, they
/// spare it the conversion of the values that stay.
const REMEMBERED_MAX: usize = 1 << 18;

/// Which variables a step changes, in their order.
type Changed = Vec<bool>;

/// Checks states and steps against the specification.
pub(super) struct Judge<'t> {
    specification: &'t Specification,
    evaluator: Evaluator<'t>,
    states: Store,
    allowed: HashSet<(Kept, Kept)>,
    /// The numbers of the states and of the steps that have been forgotten.
    forgotten_states: u64,
    forgotten_steps: u64,
    /// By the variables that change in them: how many distinct steps each action was found to allow.
    taken: HashMap<Changed, Vec<u64>>,
    evaluating: Duration,
    /// Whether each action has allowed a step.
    is_taken: Vec<bool>,
    /// On how many steps that change the same variables every untaken action is tried.
    coverage_steps: u64,
}

impl<'t> Judge<'t> {
    pub(super) fn new(specification: &'t Specification, constants: BTreeMap<String, Value>) -> Result<Self, Error> {
        let name = &specification.name;
        if let Some(constant) = specification.modules.constants().find(|constant| !constants.contains_key(*constant)) {
            return Err(Error::new(format!("the constant {constant} of {name} has no value")));
        }
        let evaluator =
            Evaluator::new(&specification.modules, constants, &specification.formulas()).map_err(Error::of)?;
        Ok(Judge {
            specification,
            states: evaluator.store(),
            evaluator,
            allowed: HashSet::default(),
            forgotten_states: 0,
            forgotten_steps: 0,
            taken: HashMap::default(),
            evaluating: Duration::ZERO,
            is_taken: vec![false; specification.actions.len()],
            coverage_steps: COVERAGE_STEPS,
        })
    }

    /// Stops at the first action that allows a step, for callers that do not need action coverage.
    pub(super) fn in_haste(&mut self) {
        self.coverage_steps = 0;
    }

    /// Keeps a state, which must have the variables of the specification.
    pub(super) fn keep(&mut self, state: &State) -> Result<Kept, Error> {
        self.states.add(state).map(Kept).ok_or_else(|| {
            let name = &self.specification.name;
            let variables = BTreeSet::from_iter(self.specification.modules.variables());
            let found = Vec::from_iter(state.keys());
            Error::new(format!("{name} has the variables {variables:?}; a state is mapped to {found:?}"))
        })
    }

    /// Returns `true` if a check of one run should forget its earlier states.
    pub(super) fn is_full(&self) -> bool {
        self.states.size() > REMEMBERED_MAX
    }

    /// Forgets all other states, and all steps. Returns the new index of the state.
    pub(super) fn forget_all_but(&mut self, kept: Kept) -> Result<Kept, Error> {
        let state = self.state(kept);
        self.forgotten_states = self.state_count() - 1;
        self.forgotten_steps = self.step_count();
        self.states = self.evaluator.store();
        self.allowed.clear();
        self.keep(&state)
    }

    /// Whether `Init` allows a state.
    pub(super) fn allows_first(&self, state: Kept) -> Result<bool, Error> {
        let (init, state) = (self.specification.actions.len(), self.states.states(state.0, None));
        self.evaluator.holds(init, &state).map_err(|error| self.unevaluable("Init", error))
    }

    /// Returns whether `Next` allows a step, evaluated once per pair of states. Actions are tried in order of how many
    /// steps with the same changed variables they have allowed, until one allows the step. On the first of these steps,
    /// the untaken actions are tried too, because another action may allow all of their steps.
    pub(super) fn allows(&mut self, from: Kept, to: Kept) -> Result<bool, Error> {
        if self.allowed.contains(&(from, to)) {
            return Ok(true);
        }
        let start = Instant::now();
        let mut allowed = false;
        let changed = Changed::from_iter(self.states.differences(from.0, to.0));
        let mut taken = self.taken.remove(&changed).unwrap_or_else(|| vec![0; self.specification.actions.len()]);
        let seeks_coverage = taken.iter().sum::<u64>() < self.coverage_steps;
        let is_exact = self.step_count() < self.coverage_steps;
        let mut actions: Vec<_> = (0..taken.len()).collect();
        actions.sort_by_key(|action| Reverse(taken[*action]));
        let step = self.states.states(from.0, Some(to.0));
        for action in actions {
            let unevaluable = |error| {
                let changes = super::report::changes(&self.state(from), &self.state(to)).join("\n");
                self.unevaluable(&self.specification.actions[action].name, format_args!("{error}\n{changes}"))
            };
            let is_of_interest = !allowed || seeks_coverage && (is_exact || !self.is_taken[action]);
            if is_of_interest && self.evaluator.holds(action, &step).map_err(unevaluable)? {
                taken[action] += 1;
                self.is_taken[action] = true;
                allowed = true;
            }
        }
        self.taken.insert(changed, taken);
        self.evaluating += start.elapsed();
        if allowed {
            self.allowed.insert((from, to));
        }
        Ok(allowed)
    }

    fn unevaluable(&self, formula: &str, why: impl Display) -> Error {
        Error::new(format!("{formula} of {} cannot be evaluated: {why}", self.specification.name))
    }

    /// The actions that came closest to allowing a step that none allows, the closest first.
    pub(super) fn why_not(&self, from: Kept, to: Kept) -> Result<Vec<Attempt>, Error> {
        let (step, mut reasons) = (self.states.states(from.0, Some(to.0)), Vec::new());
        for (index, action) in self.specification.actions.iter().enumerate() {
            reasons
                .extend(self.evaluator.explain(index, &step).map_err(|error| self.unevaluable(&action.name, error))?);
        }
        reasons.sort_by_key(Attempt::distance);
        Ok(reasons)
    }

    pub(super) fn state(&self, kept: Kept) -> State {
        self.states.get(kept.0)
    }

    /// How many distinct states have been kept.
    pub(super) fn state_count(&self) -> u64 {
        self.forgotten_states + self.states.state_count() as u64
    }

    /// How many distinct steps have been allowed.
    pub(super) fn step_count(&self) -> u64 {
        self.forgotten_steps + self.allowed.len() as u64
    }

    /// Each action, and how many distinct steps it was found to allow.
    pub(super) fn taken(&self) -> Vec<(String, u64)> {
        let taken = |action: usize| self.taken.values().map(|taken| taken[action]).sum();
        let actions = self.specification.actions.iter().enumerate();
        actions.map(|(index, action)| (action.name.clone(), taken(index))).collect()
    }

    pub(super) fn evaluating(&self) -> Duration {
        self.evaluating
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::conformance::source::Source;

    const COUNTERS: &str = r"---- MODULE M ----
EXTENDS Naturals
VARIABLES x, y
Init == x = 0 /\ y = 0
X == x' = x + 1 /\ y' = y
Y == y' = y + 1 /\ x' = x
LateY == y >= 3 /\ Y
Next == X \/ Y \/ LateY
====
";

    /// Returns the steps of each action after `x` has been incremented `first` times, and then `y` six times.
    fn counts(first: i64) -> Vec<u64> {
        let specification = Specification::read(&Source::Modules(&[("M", COUNTERS)]), "M").unwrap();
        let mut judge = Judge::new(&specification, BTreeMap::new()).unwrap();
        let run = (0..first).map(|x| (x, 0)).chain((0..=6).map(|y| (first, y)));
        let state = |(x, y)| State::from([("x".to_string(), Value::Int(x)), ("y".to_string(), Value::Int(y))]);
        let states = Vec::from_iter(run.map(|values| judge.keep(&state(values)).unwrap()));
        assert!(states.windows(2).all(|pair| judge.allows(pair[0], pair[1]).unwrap()));
        judge.taken().into_iter().map(|(_, steps)| steps).collect()
    }

    #[test]
    fn a_small_check_counts_a_step_for_every_action_that_allows_it() {
        assert_eq!(counts(2), [2, 6, 3]);
    }

    #[test]
    fn a_large_check_finds_an_action_although_another_allows_all_of_its_steps() {
        assert_eq!(counts(100), [100, 6, 1]);
    }
}
