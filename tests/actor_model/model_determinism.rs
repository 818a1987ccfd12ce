//! `check_model` refuses a model that depends on the order of a hash container, and accepts one that only uses them.

use stateright::util::HashableHashSet;
use stateright::{Model, Property};
use std::collections::HashSet;
use synod::check::check_model;

/// Where a model takes the first of two members.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Tie {
    /// It takes the least instead.
    None,
    Initial,
    Actions,
    StoredSet,
    NewSet,
    NewStandardSet,
    Boundary,
    Invariant,
    Goal,
}

/// Counts up to `delay`, and then elects a leader. No property depends on who that is.
struct Election {
    tie: Tie,
    delay: u32,
}

#[derive(Clone, Debug, PartialEq, Hash)]
struct State {
    count: u32,
    members: HashableHashSet<u8>,
    leader: Option<u8>,
}

impl Election {
    /// Returns the first member if the model has this tie, and otherwise the least.
    fn pick(&self, tie: Tie, state: &State) -> u8 {
        let mut members = state.members.iter().copied();
        if self.tie == tie && state.count == self.delay { members.next() } else { members.min() }.unwrap_or(1)
    }
}

impl Model for Election {
    type State = State;
    type Action = u8;

    fn init_states(&self) -> Vec<State> {
        // A model that creates a set only for one step shows no sign of it in its states.
        let members = [1, 2].into_iter().filter(|_| !matches!(self.tie, Tie::NewSet | Tie::NewStandardSet)).collect();
        let mut state = State { count: 0, members, leader: None };
        state.leader = state.members.iter().next().copied().filter(|_| self.tie == Tie::Initial);
        vec![state]
    }

    fn actions(&self, state: &State, actions: &mut Vec<u8>) {
        actions.extend(state.leader.is_none().then(|| self.pick(Tie::Actions, state)));
    }

    fn next_state(&self, state: &State, candidate: u8) -> Option<State> {
        if state.count < self.delay {
            return Some(State { count: state.count + 1, ..state.clone() });
        }
        let leader = match self.tie {
            Tie::NewSet => HashableHashSet::<u8>::from_iter([1, 2]).iter().next().copied(),
            Tie::NewStandardSet => HashSet::from([1, 2]).into_iter().next(),
            _ => Some(candidate.max(self.pick(Tie::StoredSet, state))),
        };
        Some(State { leader, ..state.clone() })
    }

    fn within_boundary(&self, state: &State) -> bool {
        self.pick(Tie::Boundary, state) == 1 || state.leader.is_none()
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![
            Property::always("first", |model: &Self, state| model.pick(Tie::Invariant, state) == 1),
            Property::eventually("elected", |model: &Self, state: &State| {
                state.leader.is_some() && model.pick(Tie::Goal, state) == 1
            }),
        ]
    }
}

#[test]
fn a_tie_that_a_hash_set_breaks_is_refused() {
    use Tie::*;
    for tie in [Initial, Actions, StoredSet, NewSet, NewStandardSet, Boundary, Goal] {
        for delay in [0, 0, 0, 0, 7, 7, 3_000] {
            let refused = check_model(&Election { tie, delay }).try_run().expect_err(&format!("{tie:?} {delay}"));
            assert!(refused.why.contains("must be deterministic"), "{tie:?}: {refused}");
        }
    }
}

#[test]
fn an_invariant_that_depends_on_the_order_is_never_verified() {
    for _ in 0..50 {
        if let Ok(report) = check_model(&Election { tie: Tie::Invariant, delay: 2 }).try_run() {
            assert!(report.violates("first", 2), "{report}");
        }
    }
}

#[test]
fn a_model_that_only_iterates_over_hash_sets_is_verified() {
    for delay in [0, 7, 500] {
        check_model(&Election { tie: Tie::None, delay }).unique_states(u64::from(delay) + 2).verified();
    }
}
