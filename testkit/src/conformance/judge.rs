//! Checks steps against a specification. Caches the states that occur, and evaluates each pair of states once.

use super::Library;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::sync::Arc;
use std::time::{Duration, Instant};
use tla_eval::{Blocked, Evaluator, Modules, Spec, State, Value};
use tla_syntax::token::Op;
use tla_syntax::{Expr, parse_module};

/// A specification, and the names of the actions of which its `Next` consists.
pub(super) struct Specification {
    name: String,
    spec: Spec,
    actions: Vec<String>,
}

impl Specification {
    /// Reads `NAME.tla`.
    ///
    /// # Panics
    ///
    /// When it cannot be read, or its `Next` is not a disjunction of named actions.
    pub(super) fn read(name: &str) -> Self {
        Specification::parse(name, &source(name), "Next")
    }

    /// Reads `NAME.tla` with further definitions, of which `next` takes the place of `Next`.
    pub(super) fn extended(name: &str, definitions: &str, next: &str) -> Self {
        let text = source(name);
        let (module, _) = text.split_once("\n====").unwrap_or_else(|| panic!("{name} has no closing ===="));
        Specification::parse(name, &format!("{module}\n{definitions}\n====\n"), next)
    }

    fn parse(name: &str, text: &str, next: &str) -> Self {
        let module = parse_module(text).unwrap_or_else(|error| panic!("{name}: {error}"));
        let next = module.definition(next).unwrap_or_else(|| panic!("{name} defines no {next}"));
        let mut actions = Vec::new();
        if !collect_disjuncts(&next.body, &mut actions) {
            panic!("Next of {name} is not a disjunction of named actions without parameters");
        }
        let spec = Spec::load(text, &Library).unwrap_or_else(|error| panic!("{name}: {error}"));
        Specification { name: name.to_string(), spec, actions }
    }
}

fn source(name: &str) -> String {
    Library.source(name).unwrap_or_else(|| panic!("specification {name} not found in tla/"))
}

fn collect_disjuncts(expression: &Expr, actions: &mut Vec<String>) -> bool {
    match expression {
        Expr::Binary(Op::Or, left, right) => collect_disjuncts(left, actions) && collect_disjuncts(right, actions),
        Expr::Ident(name) => {
            actions.push(name.clone());
            true
        }
        _ => false,
    }
}

/// A mapped state, as the judge keeps it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Kept(usize);

/// On how many steps that change the same variables all actions are tried, unless one is enough.
const TRIED_ON_ALL: u64 = 64;

/// Which variables a step changes, in their order.
type Changed = Vec<bool>;

fn changed(from: &State, to: &State) -> Changed {
    from.values().zip(to.values()).map(|(before, after)| before != after).collect()
}

/// Judges states and steps.
pub(super) struct Judge<'t> {
    specification: &'t Specification,
    evaluator: Evaluator<'t>,
    variables: BTreeSet<String>,
    states: Vec<Arc<State>>,
    places: BTreeMap<Arc<State>, Kept>,
    allowed: HashSet<(Kept, Kept)>,
    /// By the variables that change in them: how many distinct steps each action was found to allow.
    taken: HashMap<Changed, Vec<u64>>,
    evaluating: Duration,
    /// On how many steps that change the same variables all actions are tried.
    tried_on_all: u64,
}

impl<'t> Judge<'t> {
    /// # Panics
    ///
    /// When a constant of the spec has no value.
    pub(super) fn new(specification: &'t Specification, constants: BTreeMap<String, Value>) -> Self {
        let evaluator = Evaluator::new(&specification.spec, constants);
        let evaluator = evaluator.unwrap_or_else(|error| panic!("{}: {error}", specification.name));
        Judge {
            specification,
            evaluator,
            variables: specification.spec.variables().map(str::to_string).collect(),
            states: Vec::new(),
            places: BTreeMap::new(),
            allowed: HashSet::new(),
            taken: HashMap::new(),
            evaluating: Duration::ZERO,
            tried_on_all: TRIED_ON_ALL,
        }
    }

    /// One action that allows a step is enough: nobody asks which others do.
    pub(super) fn in_haste(&mut self) {
        self.tried_on_all = 0;
    }

    /// Keeps a state.
    ///
    /// # Panics
    ///
    /// When its variables are not those of the spec.
    pub(super) fn keep(&mut self, state: State) -> Kept {
        if let Some(kept) = self.places.get(&state) {
            return *kept;
        }
        if !state.keys().eq(&self.variables) {
            let found: Vec<_> = state.keys().collect();
            panic!(
                "{} has the variables {:?}; a state is mapped to {found:?}",
                self.specification.name, self.variables
            );
        }
        let kept = Kept(self.states.len());
        let state = Arc::new(state);
        self.states.push(state.clone());
        self.places.insert(state, kept);
        kept
    }

    /// Whether `Init` allows a state.
    ///
    /// # Panics
    ///
    /// When that cannot be evaluated.
    pub(super) fn allows_first(&self, state: Kept) -> bool {
        let holds = self.evaluator.holds_at("Init", self.state(state));
        holds.unwrap_or_else(|error| panic!("Init of {} cannot be evaluated: {error}", self.specification.name))
    }

    /// Whether `Next` allows a step; it is evaluated once for each pair of states. Of steps in which the same variables
    /// change, all actions are tried on the first ones. After that it ends with the first action that allows the step,
    /// and begins with those that have allowed most.
    ///
    /// # Panics
    ///
    /// When that cannot be evaluated.
    pub(super) fn allows(&mut self, from: Kept, to: Kept) -> bool {
        if self.allowed.contains(&(from, to)) {
            return true;
        }
        let start = Instant::now();
        let mut allowed = false;
        let changed = changed(self.state(from), self.state(to));
        let mut taken = self.taken.remove(&changed).unwrap_or_else(|| vec![0; self.specification.actions.len()]);
        let is_known = taken.iter().sum::<u64>() >= self.tried_on_all;
        let mut actions: Vec<_> = (0..taken.len()).collect();
        actions.sort_by_key(|action| Reverse(taken[*action]));
        for action in actions {
            if !(allowed && is_known) && self.action_allows(action, from, to) {
                taken[action] += 1;
                allowed = true;
            }
        }
        self.taken.insert(changed, taken);
        self.evaluating += start.elapsed();
        if allowed {
            self.allowed.insert((from, to));
        }
        allowed
    }

    fn action_allows(&self, action: usize, from: Kept, to: Kept) -> bool {
        let action = &self.specification.actions[action];
        let (from, to) = (self.state(from), self.state(to));
        self.evaluator.step_allowed(action, from, to).unwrap_or_else(|error| {
            let changes = super::report::changes(from, to).join("\n");
            panic!("{action} of {} cannot be evaluated: {error}\n{changes}", self.specification.name)
        })
    }

    /// The actions that came closest to allowing a step that none allows, the closest first.
    pub(super) fn why_not(&self, from: Kept, to: Kept) -> Vec<Blocked> {
        // Of `Next` as a whole the evaluator would look at the last sixteen actions only.
        let why_not = |action: &String| {
            let reasons = self.evaluator.why_not(action, self.state(from), self.state(to));
            reasons
                .unwrap_or_else(|error| panic!("{action} of {} cannot be evaluated: {error}", self.specification.name))
        };
        let mut reasons: Vec<_> = self.specification.actions.iter().flat_map(why_not).collect();
        reasons.sort_by_key(|blocked| Reverse((blocked.satisfied * 1000 / blocked.total, blocked.satisfied)));
        reasons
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
        self.specification.actions.iter().cloned().enumerate().map(|(action, name)| (name, taken(action))).collect()
    }

    pub(super) fn evaluating(&self) -> Duration {
        self.evaluating
    }
}
