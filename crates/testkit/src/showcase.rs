//! Systems in stateright's web UI. This is not a stable interface.

use crate::{Algorithm, Case, Expectation, run};
use std::net::SocketAddr;

/// That UI repeats the whole run to each state, so it checks only some thousand states per second.
const STATES_MAX: u64 = 25_000;

/// Returns the system to open when only the algorithm is named: the marked one, or else the first small verified system
/// with at least three processes. Without such a system, it relaxes the last condition first.
pub fn of(algorithm: &Algorithm) -> Option<&Case> {
    algorithm.systems.iter().rev().max_by_key(|case| {
        let is_small = unreduced_states(case).is_some_and(|states| states <= STATES_MAX);
        let is_verified = case.expects == Expectation::Verified;
        (case.system.is_showcase, !case.slow, is_verified, is_small, case.system.process_count().min(3))
    })
}

/// Returns the number of states that stateright finds, if it is known.
pub fn unreduced_states(case: &Case) -> Option<u64> {
    let is_reduced = case.system.assumptions() != case.system.without_reduction().assumptions();
    let drops_messages = case.system.assumptions().iter().any(|line| line.contains("dead messages"));
    case.orbits.or(case.states().filter(|_| !is_reduced)).filter(|_| !drops_messages)
}

/// Serves the UI until the process exits.
pub fn serve(case: &Case, title: &str, address: SocketAddr) {
    let violated = if let Expectation::Violated { property, .. } = case.expects { Some(property) } else { None };
    case.system.serve_as(address, title, violated, run::diagram);
}
