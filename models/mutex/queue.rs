//! The systems of [`synod::mutex::queue`].

use super::{entry, entry_eventually, runs, spec, system};
use crate::Algorithm;
use crate::conformance::Suite;
use synod::broadcast::sequencer::Sequencer;
use synod::mutex::Request;
use synod::mutex::queue::Queue;
use synod::stack::Stack;
use synod::system::{Faults, Network};

/// Returns the registry entry for mutual exclusion by total order broadcast.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "queue",
        family: "mutex",
        summary: "mutual exclusion over total order broadcast: the head of a replicated queue holds the lock",
        spec: "Mutex.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: suite,
    }
}

systems! {
    /// three processes enter the critical section once each
    three_enter: verified(2_361, runs::visits(entry(system(group(3)).network(Network::fifo())), [1, 1, 1]));
    /// links reorder messages: a request may arrive before the preceding release
    again: verified(1_657, runs::visits(entry(system(group(2))), [2, 2]));
    /// liveness of `again`: every waiting process eventually enters the critical section
    eventually: verified(1_657, runs::visits(entry_eventually(system(group(2))), [2, 2]));
    /// invalid requests do no harm
    nonsense: verified(166, runs::nonsense(system(group(2))));
    /// any process may crash: mutual exclusion still holds
    stops: verified(3_713, runs::visits(system(group(2)), [2, 2]).crash_stop(2));
    /// a process crashes in the critical section: expects that no other process enters
    holder_stops: violated(
        135, "entry", 6,
        runs::visits(entry(system(group(3)).network(Network::fifo())), [1, 1, 0])
            .crash_stop(Faults::at_most(1).among([1])),
    );
}

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    spec::suite(group, Network::unordered(), 45, "the broadcast, and who waits")
}

fn group(n: usize) -> Vec<Stack<Queue, Sequencer<Request>>> {
    vec![Stack::new(Queue, Sequencer::new(n)); n]
}
