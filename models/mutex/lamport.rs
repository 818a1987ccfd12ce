//! The systems of [`synod::mutex::lamport`].

use super::{entry, entry_eventually, runs, spec, system};
use crate::Algorithm;
use crate::conformance::Suite;
use synod::mutex::lamport::Lamport;
use synod::system::{Faults, Network};

/// Returns the registry entry for Lamport's mutual exclusion.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "lamport",
        family: "mutex",
        summary: "Lamport's mutual exclusion: the earliest request enters once all processes acknowledge it",
        spec: "Mutex.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: suite,
    }
}

systems! {
    /// a single process enters and leaves the critical section
    alone: verified(3, runs::alone(system(group(1))));
    /// two processes enter the critical section twice each
    again: resizable(276, runs::sizes(2, 2), |[n, visits]| {
        runs::all_visit(entry(system(group(n)).network(Network::fifo())), visits)
    });
    /// liveness of `again`: every waiting process eventually enters the critical section
    eventually: verified(276, runs::visits(entry_eventually(system(group(2)).network(Network::fifo())), [2, 2]));
    /// invalid requests do no harm
    nonsense: verified(148, runs::nonsense(system(group(2)).network(Network::fifo())));
    /// any process may crash: mutual exclusion still holds
    stops: verified(636, runs::visits(system(group(2)).network(Network::fifo()), [2, 2]).crash_stop(2));
    /// three processes each enter the critical section
    three_enter: resizable(7_477, runs::sizes(3, 1), |[n, visits]| {
        runs::all_visit(entry(system(group(n)).network(Network::fifo())), visits)
    });
    /// links reorder messages: expects that an acknowledgment overtakes an earlier request, and two processes enter
    any_links: violated(55, "mutual exclusion", 6, runs::visits(system(group(2)), [1, 1]));
    /// a process crashes outside the critical section: expects that no other process enters
    one_stops: violated(
        19, "entry", 4,
        runs::visits(entry(system(group(3)).network(Network::fifo())), [1, 0, 0])
            .crash_stop(Faults::at_most(1).among([2])),
    );
}

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    spec::suite(group, Network::fifo(), 42, "requests, and acknowledgements of them")
}

fn group(n: usize) -> Vec<Lamport> {
    vec![Lamport::new(n); n]
}
