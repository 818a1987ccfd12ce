//! Searches of a narrow part of a workload's runs.
//!
//! If timers may always fire, a search spends its states on retransmissions and ends after a few steps. With few
//! timeouts, it reaches the runs in which ballots or elections interleave in one particular order. Sampling rarely
//! finds those.

use super::Stage;
use super::scenario::Scenario;
use synod::event::{Data, Module};
use synod::system::{AnySystem, Limit, Network, System};

/// The last of three processes. In a star, it is part of every majority.
const HUB: usize = 2;

/// Adds narrow searches to the scenarios of a workload. `restrict` must return systems whose runs the stage allows.
pub(super) fn add<A: Module, H: Data>(
    scenarios: &mut [Scenario],
    workload: &str,
    restrict: impl Fn(Stage) -> Vec<System<A, H>>,
) {
    for scenario in scenarios.iter_mut().filter(|scenario| scenario.about == workload) {
        scenario.narrow.extend(restrict(scenario.stage).into_iter().map(AnySystem::from));
    }
}

/// Restricts a workload in which p0 and p1 compete for the support of p2.
pub(super) fn contests<A: Module, H: Data>(stage: Stage, workload: &System<A, H>) -> Vec<System<A, H>> {
    let one_retry = workload.clone().filter_timers("only p0 times out", |process, _| process == 0).firings(1);
    let star = star(workload.clone()).filter_timers("p2 never times out", |process, _| process != HUB).firings(2);
    let lossy = Network::unordered().loss(Limit::Unlimited).copies(2);
    match stage {
        Stage::NoFaults | Stage::Crashes => Vec::new(),
        Stage::Reordering => vec![star, one_retry],
        Stage::Loss => vec![star.network(lossy.duplication(1))],
        Stage::Restarts => vec![star.network(lossy).crash_recovery(1)],
    }
}

/// Keeps the messages between p0 and p1 from arriving.
pub(super) fn star<A: Module, H: Data>(workload: System<A, H>) -> System<A, H> {
    workload.filter_messages("p0 and p1 cannot reach each other", |from, to, _| from == HUB || to == HUB)
}
