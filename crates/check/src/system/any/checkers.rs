//! stateright's own checkers and its Explorer, on the type-erased system.

use super::AnySystem;
use stateright::{Checker, Model};
use std::net::SocketAddr;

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

    /// Serves stateright's Explorer until the process exits. It cannot check liveness properties, and lists them as
    /// "NOT CHECKED".
    ///
    /// # Panics
    ///
    /// Panics if the address cannot be bound.
    // Inline, so that the caller compiles stateright's server: this crate's build is on the critical path.
    #[inline]
    pub fn serve(&self, address: SocketAddr) {
        let liveness = self.properties().into_iter().filter(|(_, kind)| kind.is_liveness());
        let mut system = self.clone();
        system.unchecked =
            liveness.map(|(name, kind)| &*format!("NOT CHECKED in this UI: {kind} {name}").leak()).collect();
        system.checker().serve(address);
    }
}

fn counts(checker: &impl Checker<AnySystem>) -> (u64, u64) {
    (checker.unique_state_count() as u64, checker.state_count() as u64)
}
