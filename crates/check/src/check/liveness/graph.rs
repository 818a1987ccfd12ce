//! The state graph on which liveness is checked.

use crate::check::source::Promise;
use std::cmp::Ordering;

/// A state, by its number. Numbers begin with zero and have no gaps.
pub(super) type State = u32;

/// A step on a way.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Leg<S> {
    pub step: S,
    /// The fair action that the step takes.
    pub promise: Option<Promise>,
    /// The state to which the step leads.
    pub to: State,
}

/// What a step has to do with a random choice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Chosen {
    /// The number of the choice.
    pub choice: u32,
    /// The number of the value on which it falls.
    pub value: u32,
    /// Whether the process dies in the step, which the scheduler decides when it has seen the value.
    pub dies: bool,
}

/// A graph of states and steps. All states are reachable from the initial one. In every state a run may do nothing for
/// ever, unless fairness forbids it.
pub(super) trait Graph {
    type Step: Clone;

    /// Returns the number of states.
    fn count(&self) -> usize;
    /// Returns the initial state.
    fn initial(&self) -> State;
    /// Returns the successors of a state, without those that a cut leaves out. Steps that change nothing may be
    /// missing.
    fn successors(&self, state: State) -> &[State];
    /// Passes each step of a state to `found`, with the fair action that it takes, and its successor unless a cut
    /// leaves that out.
    fn steps(&mut self, state: State, found: &mut dyn FnMut(&Self::Step, Option<Promise>, Option<State>));
    /// Returns whether a run may stay in a state for ever: each fair action that is possible there can be taken without
    /// a change.
    fn may_stay(&self, state: State) -> bool;
    /// Returns the random choice that is made in a step, if one is.
    fn chosen(&self, step: &Self::Step) -> Option<Chosen>;
    /// Compares two steps of a state, independently of the numbers of states and actions.
    fn compare(&self, one: &Self::Step, other: &Self::Step) -> Ordering;
    /// Returns whether a limit was reached. Then the result is not used, and may be anything.
    fn is_given_up(&self) -> bool;
}
