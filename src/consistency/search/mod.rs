//! The search for an order of recorded operations that produces their responses. Both [`recorded`](super::recorded)
//! and [`models`](super::models) use it, each with its own [`Specification`].
//!
//! The search applies one operation at a time and backtracks at dead ends (Wing and Gong, *Testing and Verifying
//! Concurrent Objects*, 1993). It memoizes the positions that it has visited: the set of applied operations and the
//! object's state (Lowe, *Testing for linearizability*, 2017). These rules prune most branches. None loses an order,
//! because one that breaks a rule can be transformed into one that follows it:
//!
//! - a read-only operation is applied as soon as it would return its recorded response;
//! - under real-time order, equivalent operations are applied in response order, and pending ones come last;
//! - a pending operation is applied only where it changes the outcome of the next one;
//! - a position is skipped if an equal one has been reached with fewer pending operations.
//!
//! If a history with pending operations is not decided quickly, the [`sparing`] search has a turn.

mod order;
mod rest;
mod sparing;
mod visited;

pub(super) use order::{Entry, Order, Precedence};

use sparing::Sparing;
use std::hash::Hash;
use std::vec;
use synod_platform::budget::Budget;
use visited::Visited;

/// The budget of search states per operation in the first attempt on a history with pending operations.
const ATTEMPT: u64 = 4;

/// The number of positions between two questions to the memory budget.
const MEMORY_INTERVAL: usize = 16;

/// The result of a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Found {
    /// There is an order.
    Order,
    /// There is none.
    None,
    /// The search has exceeded its budget of search states, or the memory budget.
    Exceeded,
}

/// An update, and which of its possible effects it has.
#[derive(Clone, Copy, Debug)]
pub(super) struct Step {
    pub(super) operation: u32,
    pub(super) effect: u32,
}

/// The behavior of the operations in a history. Operations are identified by their indices.
pub(super) trait Specification {
    type State: Clone + PartialEq;

    /// Returns whether a read-only operation would return its response.
    fn can_read(&self, state: &mut Self::State, operation: u32) -> bool;

    /// Returns the steps that are worth trying, in the order of [`Order::ready`].
    fn steps(&self, state: &Self::State, order: &Order) -> Vec<Step>;

    /// Returns the state after a step, or `None` if the step contradicts the history.
    fn apply(&self, state: &Self::State, step: Step) -> Option<Self::State>;

    /// Returns whether `first` can take the place of `second`, which completes later or never.
    fn is_equivalent(&self, state: &Self::State, first: u32, second: u32) -> bool;

    /// Updates a state that has just been reached. Returns `false` if it is certainly a dead end.
    fn settle(&self, state: &mut Self::State, order: &Order) -> bool;

    /// Returns the part of a state on which the remaining operations depend, if any.
    fn summary<'a>(&self, state: &'a Self::State, order: &Order) -> Option<&'a impl Hash>;

    /// Returns whether some response is impossible in any order. This is asked once, unless an order is found at once.
    fn is_out_of_reach(&self) -> bool {
        false
    }

    /// Tries another search to prove that a hard history with pending operations has no order.
    fn is_refuted(&self, _allowance: &mut u64) -> bool {
        false
    }

    /// Notes that an operation was applied, or that this was undone.
    fn note(&mut self, _operation: u32, _is_applied: bool) {}

    /// Returns whether no remaining operation could benefit from a pending one.
    fn is_futile(&self, _operation: u32) -> bool {
        false
    }

    /// Returns whether a pending operation may take effect any number of times.
    fn repeats_pending(&self) -> bool {
        false
    }
}

/// A search state, with the steps from there that have not been tried.
struct Fork<State> {
    state: State,
    steps: vec::IntoIter<Step>,
    /// The number of applied operations.
    applied: usize,
    /// Whether the last operation is optional, and no read has observed it.
    is_idle: bool,
}

/// Completes `order`. `allowance` is the remaining budget of search states, and is decremented.
pub(super) fn search<S: Specification>(
    specification: S,
    first: S::State,
    order: &mut Order,
    allowance: &mut u64,
) -> Found {
    let operations = order.entries.len();
    let has_pending = order.is_real_time && order.rest().any(|operation| order.is_optional(operation));
    let visited = Visited::new(operations);
    let mut search =
        Search { specification, visited, order, forks: Vec::new(), positions: 0, memory: Budget::default() };
    if has_pending && !search.specification.repeats_pending() {
        let attempt = ATTEMPT * (operations as u64 + 1000);
        match within(attempt, allowance, |allowance| search.explore(first.clone(), allowance, None)) {
            Found::Exceeded => _ = search.retreat(None),
            found => return found,
        }
        if search.specification.is_refuted(allowance) {
            return Found::None;
        }
        if within(*allowance / 2, allowance, |allowance| search.explore_sparingly(&first, allowance)) {
            return Found::Order;
        }
        search.retreat(None);
    }
    search.explore(first, allowance, None)
}

/// Runs an attempt that may use up to `limit` of the allowance.
fn within<T>(limit: u64, allowance: &mut u64, attempt: impl FnOnce(&mut u64) -> T) -> T {
    let mut part = limit.min(*allowance);
    *allowance -= part;
    let result = attempt(&mut part);
    *allowance += part;
    result
}

struct Search<'a, 'b, S: Specification> {
    specification: S,
    order: &'a mut Order<'b>,
    forks: Vec<Fork<S::State>>,
    visited: Visited,
    positions: usize,
    memory: Budget,
}

impl<S: Specification> Search<'_, '_, S> {
    /// Searches on from the current order, which has led to `start`. The result is exact without `sparing`.
    fn explore(&mut self, start: S::State, allowance: &mut u64, mut sparing: Option<&mut Sparing>) -> Found {
        let mut reached = Some((start, false));
        loop {
            if let Some((mut state, is_optional)) = reached.take() {
                let has_read = self.read_all(&mut state);
                if self.order.is_complete() {
                    return Found::Order;
                }
                if *allowance == 0 || !self.has_memory() {
                    return Found::Exceeded;
                }
                *allowance = allowance.saturating_sub(1 + self.visited.take_cost());
                self.positions += 1;
                if self.positions == 2 * self.order.entries.len() && self.specification.is_out_of_reach() {
                    return Found::None;
                }
                if self.specification.settle(&mut state, self.order) && self.is_new(&state) {
                    let mut steps = self.steps(&state);
                    if sparing.as_ref().is_some_and(|sparing| !sparing.allows_pending(self.order)) {
                        steps.retain(|step| !self.order.is_optional(step.operation));
                    }
                    let (steps, is_idle) = (steps.into_iter(), is_optional && !has_read);
                    self.forks.push(Fork { state, steps, applied: self.order.len(), is_idle });
                }
            }
            if sparing.as_mut().is_some_and(|sparing| sparing.is_stalled(self.order)) {
                return Found::Exceeded;
            }
            let Some(fork) = self.forks.last_mut() else { return Found::None };
            let (step, applied) = (fork.steps.next(), fork.applied);
            self.truncate(applied);
            match step {
                Some(step) => reached = self.take(step),
                None => _ = self.forks.pop(),
            }
        }
    }

    /// Returns whether the memory budget allows another position.
    fn has_memory(&self) -> bool {
        let allocation = self.visited.next_allocation();
        if allocation == 0 && !self.positions.is_multiple_of(MEMORY_INTERVAL) {
            return true;
        }
        let table = self.visited.table_bytes();
        self.memory.record(table + size_of_val(&self.forks[..]) as u64, table);
        self.memory.allows(allocation)
    }

    /// Takes a step from the last fork, unless it is wrong or redundant. Returns the state, and whether it is optional.
    fn take(&mut self, step: Step) -> Option<(S::State, bool)> {
        let (fork, earlier) = self.forks.split_last()?;
        let state = self.specification.apply(&fork.state, step)?;
        let without = earlier.last().filter(|_| fork.is_idle);
        if without.is_some_and(|before| self.specification.apply(&before.state, step).as_ref() == Some(&state)) {
            return None;
        }
        let is_optional = self.order.is_optional(step.operation);
        if !(is_optional && self.specification.repeats_pending()) {
            self.push(step.operation);
        }
        Some((state, is_optional))
    }

    /// Forgets the visited positions, and goes back to the last fork before the invocation of `operation`. Returns its
    /// state, or `None` after going back to the beginning.
    fn retreat(&mut self, operation: Option<u32>) -> Option<S::State> {
        self.visited.clear();
        while let Some(fork) = self.forks.pop() {
            self.truncate(fork.applied);
            if operation.is_some_and(|operation| !self.order.is_invoked(operation)) {
                return Some(fork.state);
            }
        }
        self.truncate(0);
        None
    }

    /// Applies the read-only operations that would return their responses. Returns whether there were any.
    fn read_all(&mut self, state: &mut S::State) -> bool {
        let (applied, mut from) = (self.order.len(), 0);
        loop {
            let can_read = |operation: &u32| {
                self.order.entry(*operation).is_read_only && self.specification.can_read(state, *operation)
            };
            let Some(read) = self.order.ready_from(from).find(can_read) else { return self.order.len() > applied };
            self.push(read);
            // An operation that had to wait for this one has a later response.
            from = if self.order.is_real_time { self.order.entry(read).end() } else { 0 };
        }
    }

    fn is_new(&mut self, state: &S::State) -> bool {
        let summary = self.specification.summary(state, self.order);
        let is_spent = |operation| !self.order.is_left(operation) || self.specification.is_futile(operation);
        self.visited.insert(summary, is_spent)
    }

    fn steps(&self, state: &S::State) -> Vec<Step> {
        let mut steps = self.specification.steps(state, self.order);
        let is_pending = |operation: u32| self.order.entry(operation).answered.is_none();
        let mut kept: Vec<u32> = Vec::new();
        steps.retain(|Step { operation, .. }| {
            if !self.order.is_real_time || kept.last() == Some(operation) {
                return true;
            }
            let is_replaced = kept.iter().any(|other| {
                (is_pending(*operation) || !is_pending(*other))
                    && self.specification.is_equivalent(state, *other, *operation)
            });
            kept.extend((!is_replaced).then_some(operation));
            !is_replaced
        });
        steps
    }

    fn push(&mut self, operation: u32) {
        self.order.push(operation);
        self.visited.note(operation, self.order.is_optional(operation), true);
        self.specification.note(operation, true);
    }

    fn truncate(&mut self, length: usize) {
        while self.order.len() > length {
            let operation = self.order.pop();
            self.visited.note(operation, self.order.is_optional(operation), false);
            self.specification.note(operation, false);
        }
    }
}
