//! The systems of [`synod::mutex::ricart_agrawala`].

use super::{entry, entry_eventually, runs, spec, system};
use crate::Algorithm;
use crate::conformance::Suite;
use synod::mutex::ricart_agrawala::RicartAgrawala;
use synod::system::{Faults, Network};

/// Returns the registry entry for Ricart-Agrawala mutual exclusion.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "ricart_agrawala",
        family: "mutex",
        summary: "Ricart-Agrawala mutual exclusion: a process enters with the permission of all others",
        spec: "Mutex.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: suite,
    }
}

systems! {
    /// a single process enters and leaves the critical section
    alone: verified(3, runs::alone(system(group(1))));
    /// three processes enter the critical section once each
    three_enter: resizable(2_879, runs::sizes(3, 1), |[n, visits]| {
        runs::all_visit(entry(system(group(n))), visits)
    });
    /// two processes enter the critical section twice each
    again: resizable(191, runs::sizes(2, 2), |[n, visits]| {
        runs::all_visit(entry(system(group(n))), visits)
    });
    /// liveness of `again`: every waiting process eventually enters the critical section
    eventually: verified(191, runs::visits(entry_eventually(system(group(2))), [2, 2]));
    /// invalid requests do no harm
    nonsense: verified(110, runs::nonsense(system(group(2))));
    /// any process may crash: mutual exclusion still holds
    stops: verified(424, runs::visits(system(group(2)), [2, 2]).crash_stop(2));
    /// a process crashes outside the critical section: expects that no other process enters
    one_stops: violated(
        19, "entry", 4, runs::visits(entry(system(group(3))), [1, 0, 0]).crash_stop(Faults::at_most(1).among([2])),
    );
}

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    spec::suite(group, Network::unordered(), 42, "requests, and answers to them")
}

fn group(n: usize) -> Vec<RicartAgrawala> {
    vec![RicartAgrawala::new(n); n]
}
