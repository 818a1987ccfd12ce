//! The [`Specification`] of the operations on one key.
//!
//! It adds these rules to those of the [search](crate::consistency::search):
//!
//! - a value that no operation will observe is overwritten as soon as an operation can overwrite it;
//! - a value that is still needed is not overwritten if no operation can restore it. With unique values this leaves
//!   almost no choice, and the search becomes the classic one for registers whose reads identify their writes (Gibbons
//!   and Korach 1997);
//! - a pending operation is tried only where another operation needs its effect.
//!
//! If no order is found quickly, a second search lets each pending operation take effect any number of times. That
//! leaves few positions, and proves most violations.

use super::problem::{Class, Effect, Problem, UNSEEN};
use crate::consistency::search::{Found, Order, Specification, Step, search};
use std::hash::Hash;

/// The result of [`linearize`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Result {
    Explained,
    /// There is no linearization, but the prefix before the response at this time has one.
    Unexplained(u64),
    /// The search has exceeded its budget.
    Exceeded,
}

/// Searches for a linearization. `allowance` is the remaining budget of search states, and is decremented.
pub(super) fn linearize(problem: &Problem, allowance: &mut u64) -> Result {
    Register::new(problem, false).linearize(allowance)
}

/// Returns whether there is no linearization even if pending operations can be repeated.
pub(super) fn is_refuted(problem: &Problem, allowance: &mut u64) -> bool {
    matches!(Register::new(problem, true).linearize(allowance), Result::Unexplained(_))
}

struct Register<'a> {
    problem: &'a Problem,
    repeats_pending: bool,
    /// The demand for each pattern among the operations that are left.
    patterns: Vec<Demand>,
    /// The number of those that refute a pattern.
    refutations: i32,
}

/// The numbers of operations that concern a pattern.
#[derive(Clone, Copy, Default)]
struct Demand {
    /// Completed operations that need it.
    needed: i32,
    /// Operations that need or refute it.
    wanted: i32,
    /// Operations after which it may hold.
    sources: i32,
}

#[derive(Clone, PartialEq, Hash)]
struct State {
    number: u32,
    /// The versions that cannot be given out again, sorted.
    taken: Vec<u32>,
}

impl<'a> Register<'a> {
    fn new(problem: &'a Problem, repeats_pending: bool) -> Self {
        let patterns = vec![Demand::default(); problem.patterns];
        let mut register = Register { problem, repeats_pending, patterns, refutations: 0 };
        (0..problem.entries.len() as u32).for_each(|operation| register.note(operation, false));
        register
    }

    fn linearize(self, allowance: &mut u64) -> Result {
        let Problem { entries, operations, first, .. } = self.problem;
        let mut order = Order::in_real_time(entries, |operation| operations[operation]);
        match search(self, State { number: *first, taken: Vec::new() }, &mut order, allowance) {
            Found::Order => Result::Explained,
            Found::None => Result::Unexplained(order.furthest),
            Found::Exceeded => Result::Exceeded,
        }
    }

    fn class(&self, operation: u32) -> &'a Class {
        &self.problem.classes[self.problem.operations[operation as usize] as usize]
    }

    fn is_pending(&self, operation: u32) -> bool {
        self.problem.entries[operation as usize].answered.is_none()
    }

    fn patterns(&self, state: u32) -> &'a [u32] {
        &self.problem.states[state as usize]
    }

    fn demand(&self, pattern: u32) -> Demand {
        self.patterns[pattern as usize]
    }

    fn is_wanted(&self, patterns: &[u32]) -> bool {
        patterns.iter().any(|pattern| self.demand(*pattern).wanted > 0)
    }

    /// Returns whether an operation of this class can take effect in `state` with its recorded response.
    fn holds(&self, state: &State, class: &Class) -> bool {
        let matches = |pattern| self.patterns(state.number).contains(&pattern);
        class.needs.is_none_or(matches) && !class.refutes.is_some_and(matches)
    }

    /// Returns whether an operation has no precondition, and no remaining operation observes its effect.
    fn is_lost(&self, operation: u32) -> bool {
        let class = self.class(operation);
        class.needs.is_none()
            && class.effects.first().is_some_and(|effect| effect.takes.is_none())
            && !self.is_wanted(&class.leaves)
    }

    /// Returns whether an operation has no precondition, and only reads that are ready observe its effect.
    fn is_self_contained(&self, operation: u32, order: &Order) -> bool {
        let Class { needs: None, effects, leaves, .. } = self.class(operation) else { return false };
        let readers = |pattern: u32| {
            let classes = order.ready().map(|other| self.class(other));
            classes.filter(|class| class.needs == Some(pattern) && class.effects.is_empty()).count() as i32
        };
        self.is_lost(operation)
            || matches!(effects[..], [Effect { takes: None, .. }])
                && leaves.iter().all(|pattern| self.demand(*pattern).wanted == readers(*pattern))
    }
}

impl Specification for Register<'_> {
    type State = State;

    fn can_read(&self, state: &mut State, operation: u32) -> bool {
        self.holds(state, self.class(operation))
    }

    fn steps(&self, state: &State, order: &Order) -> Vec<Step> {
        let mut answered = order.ready().take_while(|operation| !self.is_pending(*operation));
        // Any write may be needed to explain a mismatch, so none can be disposed of while one is left.
        let disposable = match (self.refutations, state.number) {
            (0, UNSEEN) => answered.find(|operation| self.is_self_contained(*operation, order)),
            (0, _) => answered.find(|operation| self.is_lost(*operation)),
            _ => None,
        };
        if let (Some(operation), UNSEEN) = (disposable, state.number) {
            return vec![Step { operation, effect: 0 }];
        }
        let is_refuting = order.ready().any(|operation| self.class(operation).refutes.is_some());
        let mut awaited = Vec::from_iter(order.ready().filter_map(|operation| self.class(operation).needs));
        awaited.sort_unstable();
        let is_awaited = |effect: &Effect| {
            is_refuting || self.patterns(effect.state).iter().any(|pattern| awaited.binary_search(pattern).is_ok())
        };
        let mut steps = Vec::new();
        for operation in order.ready() {
            let class = self.class(operation);
            // A lost write can precede any other that does not depend on the state.
            if self.holds(state, class) && (class.needs.is_some() || disposable.is_none_or(|lost| lost == operation)) {
                let effects = (0..).zip(&class.effects);
                let useful = effects.filter(|(_, effect)| !self.is_pending(operation) || is_awaited(effect));
                steps.extend(useful.map(|(effect, _)| Step { operation, effect }));
            }
        }
        steps
    }

    fn apply(&self, state: &State, step: Step) -> Option<State> {
        let class = self.class(step.operation);
        let Effect { state: number, takes } = class.effects[step.effect as usize];
        let is_missed = |pattern: &u32| {
            let Demand { needed, sources, .. } = self.demand(*pattern);
            let own = i32::from(class.needs == Some(*pattern) && !self.is_pending(step.operation));
            needed > own && sources == 0 && !self.patterns(number).contains(pattern)
        };
        if !self.holds(state, class) || self.patterns(state.number).iter().any(is_missed) {
            return None;
        }
        let mut taken = state.taken.clone();
        if let Some(version) = takes {
            taken.insert(taken.binary_search(&version).err()?, version);
        }
        Some(State { number, taken })
    }

    fn is_equivalent(&self, _: &State, first: u32, second: u32) -> bool {
        let classes = &self.problem.operations;
        classes[first as usize] == classes[second as usize] || self.is_lost(first) && self.is_lost(second)
    }

    fn settle(&self, state: &mut State, _: &Order) -> bool {
        let patterns = |version: &u32| self.problem.unclaimed.get(*version as usize).filter(|all| !all.is_empty());
        let current = self.patterns(state.number);
        state.taken.retain(|version| patterns(version).is_none_or(|patterns| self.is_wanted(patterns)));
        if !self.is_wanted(current) {
            state.number = UNSEEN;
        }
        // A version that has been overwritten never comes back.
        let mut of_taken = state.taken.iter().filter_map(patterns).flatten();
        of_taken.all(|pattern| self.demand(*pattern).needed == 0 || current.contains(pattern))
    }

    fn summary<'a>(&self, state: &'a State, _: &Order) -> Option<&'a impl Hash> {
        Some(state)
    }

    fn is_refuted(&self, allowance: &mut u64) -> bool {
        is_refuted(self.problem, allowance)
    }

    fn note(&mut self, operation: u32, is_applied: bool) {
        let (class, change) = (self.class(operation), if is_applied { -1 } else { 1 });
        if let (Some(pattern), false) = (class.needs, self.is_pending(operation)) {
            self.patterns[pattern as usize].needed += change;
        }
        class.needs.iter().chain(&class.refutes).for_each(|pattern| self.patterns[*pattern as usize].wanted += change);
        class.leaves.iter().for_each(|pattern| self.patterns[*pattern as usize].sources += change);
        self.refutations += change * i32::from(class.refutes.is_some());
    }

    fn is_futile(&self, operation: u32) -> bool {
        self.refutations == 0 && !self.is_wanted(&self.class(operation).leaves)
    }

    fn repeats_pending(&self) -> bool {
        self.repeats_pending
    }
}
