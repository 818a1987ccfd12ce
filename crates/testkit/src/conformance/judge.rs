//! Checks steps against a specification. Caches the states that occur, and evaluates each pair of states once.

use super::Error;
use super::specification::Specification;
use ahash::{HashMap, HashSet};
use std::cmp::Reverse;
use std::collections::hash_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;
use std::hash::{Hash, Hasher};
use std::sync::Arc;
use std::time::{Duration, Instant};
use synod_tla::evaluate::Evaluator;
use tla_eval::{Blocked, State, Value};

/// The index of a cached mapped state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Kept(usize);

/// For each set of changed variables, the number of steps on which every untaken action is tried. On as many steps at
/// the start of a check, all actions are tried, so that a small check counts exactly.
const COVERAGE_STEPS: u64 = 64;

/// Which variables a step changes, in their order.
type Changed = Vec<bool>;

fn changed(from: &State, to: &State) -> Changed {
    from.values().zip(to.values()).map(|(before, after)| before != after).collect()
}

/// A state as a key. The evaluator's values can only be ordered, and states have long common prefixes.
#[derive(PartialEq, Eq)]
struct Key(Arc<State>);

impl Hash for Key {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        hasher.write_u64(self.0.values().fold(0, digest));
    }
}

/// Adds `value` to a hash. The names of fields are left out, because they rarely tell two states apart.
fn digest(hash: u64, value: &Value) -> u64 {
    let mix = |hash: u64, word: u64| (hash.rotate_left(23) ^ word).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    let hash = match value {
        Value::Bool(value) => mix(hash, u64::from(*value)),
        Value::Int(value) => mix(hash, value.cast_unsigned()),
        Value::Str(text) => text.bytes().map(u64::from).fold(hash, mix),
        Value::Seq(items) => items.iter().fold(hash, digest),
        Value::Set(items) => items.iter().fold(hash, digest),
        Value::Record(fields) => fields.values().fold(hash, digest),
        Value::Func(entries) => entries.iter().fold(hash, |hash, (key, value)| digest(digest(hash, key), value)),
        Value::Infinite(_) => hash,
    };
    mix(hash, u64::MAX)
}

/// Checks states and steps against the specification.
pub(super) struct Judge<'t> {
    specification: &'t Specification,
    evaluator: Evaluator<'t>,
    variables: BTreeSet<String>,
    states: Vec<Arc<State>>,
    places: HashMap<Key, Kept>,
    allowed: HashSet<(Kept, Kept)>,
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
            evaluator,
            variables: specification.modules.variables().map(str::to_string).collect(),
            states: Vec::new(),
            places: HashMap::default(),
            allowed: HashSet::default(),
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
    pub(super) fn keep(&mut self, state: State) -> Result<Kept, Error> {
        let entry = match self.places.entry(Key(Arc::new(state))) {
            Entry::Occupied(known) => return Ok(*known.get()),
            Entry::Vacant(entry) => entry,
        };
        let Key(state) = entry.key();
        if !state.keys().eq(&self.variables) {
            let found: Vec<_> = state.keys().collect();
            let (name, variables) = (&self.specification.name, &self.variables);
            return Err(Error::new(format!("{name} has the variables {variables:?}; a state is mapped to {found:?}")));
        }
        self.states.push(state.clone());
        Ok(*entry.insert(Kept(self.states.len() - 1)))
    }

    /// Whether `Init` allows a state.
    pub(super) fn allows_first(&self, state: Kept) -> Result<bool, Error> {
        let (init, state) = (self.specification.actions.len(), self.evaluator.states(self.state(state), None));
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
        let changed = changed(self.state(from), self.state(to));
        let mut taken = self.taken.remove(&changed).unwrap_or_else(|| vec![0; self.specification.actions.len()]);
        let seeks_coverage = taken.iter().sum::<u64>() < self.coverage_steps;
        let is_exact = self.step_count() < self.coverage_steps;
        let mut actions: Vec<_> = (0..taken.len()).collect();
        actions.sort_by_key(|action| Reverse(taken[*action]));
        let (before, after) = (&*self.states[from.0], &*self.states[to.0]);
        let step = self.evaluator.states(before, Some(after));
        for action in actions {
            let unevaluable = |error| {
                let changes = super::report::changes(before, after).join("\n");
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
    pub(super) fn why_not(&self, from: Kept, to: Kept) -> Result<Vec<Blocked>, Error> {
        let (step, mut reasons) = (self.evaluator.states(self.state(from), Some(self.state(to))), Vec::new());
        for (index, action) in self.specification.actions.iter().enumerate() {
            reasons
                .extend(self.evaluator.explain(index, &step).map_err(|error| self.unevaluable(&action.name, error))?);
        }
        reasons.sort_by_key(|blocked| Reverse((blocked.satisfied * 1000 / blocked.total, blocked.satisfied)));
        Ok(reasons)
    }

    pub(super) fn state(&self, kept: Kept) -> &State {
        &self.states[kept.0]
    }

    /// How many distinct states have been kept.
    pub(super) fn state_count(&self) -> u64 {
        self.states.len() as u64
    }

    /// How many distinct steps have been allowed.
    pub(super) fn step_count(&self) -> u64 {
        self.allowed.len() as u64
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
        let states = Vec::from_iter(run.map(|values| judge.keep(state(values)).unwrap()));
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
