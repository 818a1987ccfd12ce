//! stateright's own checkers, on the type-erased system.

use super::AnySystem;
use stateright::{Checker, Model};

/// One of stateright's own checkers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StaterightChecker {
    /// Breadth-first search.
    Bfs,
    /// Depth-first search.
    Dfs,
}

impl AnySystem {
    /// Explores the system with one of stateright's checkers. Returns the numbers of unique and generated states.
    // Inline, so that only a caller compiles these checkers.
    #[inline]
    pub fn count_with(&self, checker: StaterightChecker) -> (u64, u64) {
        let all = self.clone().exhaustive().checker();
        match checker {
            StaterightChecker::Bfs => counts(&all.spawn_bfs().join()),
            StaterightChecker::Dfs => counts(&all.spawn_dfs().join()),
        }
    }
}

fn counts(checker: &impl Checker<AnySystem>) -> (u64, u64) {
    (checker.unique_state_count() as u64, checker.state_count() as u64)
}
