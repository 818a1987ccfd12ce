//! An incomplete search that saves pending operations for the responses that need them.
//!
//! Plain backtracking escapes from a dead end by the nearest choice, which is often a pending operation. If a much
//! later response needs that operation, too many choices lie in between to undo. This search first tries other orders
//! of the completed operations. Only if it stalls at a response does it allow pending operations around that response.

use super::{Found, Order, Search, Specification};
use std::collections::HashSet;

/// The least and the greatest number of moves without progress after which the search has stalled.
const STALL_LIMITS: (usize, usize) = (64, 16_384);

#[derive(Default)]
pub(super) struct Sparing {
    /// The operations at whose responses the search has stalled.
    obstacles: HashSet<u32>,
    /// The last response that this round has reached: its time and its operation.
    reached: Option<(u64, u32)>,
    moves: usize,
    stall_limit: usize,
}

impl Sparing {
    pub(super) fn allows_pending(&self, order: &Order) -> bool {
        order.ready().any(|operation| self.obstacles.contains(&operation))
    }

    /// Counts a move, and returns whether there have been too many since the last progress.
    pub(super) fn is_stalled(&mut self, order: &Order) -> bool {
        let next = order.ready().next().map(|operation| (order.entry(operation).end(), operation));
        if next > self.reached {
            (self.reached, self.moves) = (next, 0);
        }
        self.moves += 1;
        self.moves > self.stall_limit
    }
}

impl<S: Specification> Search<'_, '_, S> {
    /// Returns whether it finds an order.
    pub(super) fn explore_sparingly(&mut self, first: &S::State, allowance: &mut u64) -> bool {
        let (mut sparing, mut furthest) = (Sparing { stall_limit: STALL_LIMITS.0, ..Sparing::default() }, None);
        let mut state = first.clone();
        while self.explore(state, allowance, Some(&mut sparing)) != Found::Order {
            let Some(reached @ (_, obstacle)) = sparing.reached.take() else { return false };
            if !sparing.obstacles.insert(obstacle) {
                sparing.stall_limit *= 2;
            } else if Some(reached) > furthest {
                (furthest, sparing.stall_limit) = (Some(reached), STALL_LIMITS.0);
            }
            if sparing.stall_limit > STALL_LIMITS.1 || *allowance == 0 {
                return false;
            }
            state = self.retreat(Some(obstacle)).unwrap_or_else(|| first.clone());
        }
        true
    }
}
