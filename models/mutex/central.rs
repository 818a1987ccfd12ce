//! The systems of [`synod::mutex::central`].

use super::{Visits, entry, entry_eventually, runs, spec, system};
use crate::Algorithm;
use crate::conformance::Suite;
use synod::link::perfect::PerfectLinks;
use synod::mutex::central::Central;
use synod::stack::linked;
use synod::system::{Faults, Network, System};

/// Returns the registry entry for centralized mutual exclusion.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "central",
        family: "mutex",
        summary: "centralized mutual exclusion: a server grants the lock to one process at a time",
        spec: "Mutex.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: suite,
    }
}

systems! {
    /// three processes, including the server, enter the critical section once each
    three_enter: verified(113, runs::visits(entry(system(group(3))), [1, 1, 1]));
    /// two processes enter the critical section twice: a request may overtake the preceding release
    again: verified(141, runs::visits(entry(system(group(3))), [0, 2, 2]));
    /// liveness of `again`: every waiting process eventually enters the critical section
    eventually: verified(113, runs::visits(entry_eventually(system(group(3))), [1, 1, 1]));
    /// over perfect links, with one lost message and one duplicate
    linked: verified(7_833, over_lossy_links());
    /// invalid requests do no harm
    nonsense: verified(46, runs::nonsense(system(group(2))));
    /// any process may crash: mutual exclusion still holds
    stops: verified(525, runs::visits(system(group(3)), [1, 1, 1]).crash_stop(3));
    /// a process crashes in the critical section: expects that no other process enters
    holder_stops: violated(50, "entry", 5, stopping(1, 1));
    /// the server crashes: expects that no process enters the critical section afterward
    server_stops: violated(7, "entry", 2, stopping(0, 0));
}

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    spec::suite(group, Network::unordered(), 45, "requests to the server, and its answers")
}

fn group(n: usize) -> Vec<Central> {
    vec![Central::new(); n]
}

/// One process enters, and perhaps another; this one may stop.
fn stopping(process: usize, others: usize) -> System<Central, Visits> {
    runs::visits(entry(system(group(3))), [0, 1, others]).crash_stop(Faults::at_most(1).among([process]))
}

fn over_lossy_links() -> System<synod::stack::Linked<Central>, Visits> {
    let group = vec![linked(Central::new(), PerfectLinks::new()); 2];
    runs::visits(entry(system(group)), [1, 1]).network(Network::unordered().loss(1).duplication(1).copies(1))
}
