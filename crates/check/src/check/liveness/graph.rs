//! The state graph on which liveness is checked.

use crate::check::source::Promise;
use std::cmp::Ordering;

/// A state, by its number. Numbers begin with zero and have no gaps.
pub(super) type State = u32;

/// A step on a path.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Leg<S> {
    pub step: S,
    /// The fair action that the step takes.
    pub promise: Option<Promise>,
    /// The state to which the step leads.
    pub to: State,
}

/// The random choice that a step resolves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Chosen {
    /// The number of the choice.
    pub choice: u32,
    /// The index of the drawn value.
    pub value: u32,
    /// Whether the process crashes in the step, which the scheduler decides after seeing the value.
    pub dies: bool,
}

/// A graph of states and steps. All states are reachable from the initial one. A run may stutter forever in any state,
/// unless fairness forbids it.
pub(super) trait Graph {
    type Step: Clone;

    /// Returns the number of states.
    fn count(&self) -> usize;
    /// Returns the initial state.
    fn initial(&self) -> State;
    /// Returns a state's successors that satisfy the state constraints. Steps that change nothing may be missing.
    fn successors(&self, state: State) -> &[State];
    /// Passes each step of a state to `found`, with its fair action, and its successor unless a state constraint
    /// excludes it.
    fn steps(&mut self, state: State, found: &mut dyn FnMut(&Self::Step, Option<Promise>, Option<State>));
    /// Returns whether a run may stutter forever in a state: each enabled fair action can be taken without a change.
    fn may_stay(&self, state: State) -> bool;
    /// Returns the random choice that is made in a step, if one is.
    fn chosen(&self, step: &Self::Step) -> Option<Chosen>;
    /// Compares two steps of a state, independently of the numbers of states and actions.
    fn compare(&self, one: &Self::Step, other: &Self::Step) -> Ordering;
    /// Returns whether a limit was reached. Then the result is not used, and may be anything.
    fn is_given_up(&self) -> bool;
}
