//! Conformance of mutual exclusion to the problem specification `tla/mutex/Mutex.tla`.

use super::{Excluding, Visits, system, visiting};
use crate::conformance::value::*;
use crate::conformance::{Conformance, Suite};
use synod::mutex::Place;
use synod::system::{Network, System};
use tla_eval::State;

/// Returns a suite that checks two processes exhaustively and samples three, on `network`. Each process enters twice,
/// and all may crash.
///
/// `steps` is the number of distinct specification steps that the two-process system takes. The specification has 48.
/// In three of them per process, the process enters in the same step as its request; subtract those for each process
/// that cannot do so in this algorithm. `besides` describes the algorithm's stuttering steps.
pub fn suite<A: Excluding>(group: fn(usize) -> Vec<A>, network: Network, steps: u64, besides: &'static str) -> Suite {
    suite_of(|processes| system(group(processes)).network(network.clone()), steps, besides)
}

/// Like `suite`, but `system` builds the system for a given number of processes.
pub fn suite_of<A: Excluding>(system: impl Fn(usize) -> System<A, Visits>, steps: u64, besides: &'static str) -> Suite {
    let visited = |processes: usize| {
        let system = system(processes).crash_stop(processes as u8);
        conformance((0..processes).fold(system, |system, process| visiting(system, process, 2)))
    };
    Suite::in_full_view(visited(2).taking(steps).besides(besides), visited(3))
}

/// Creates a conformance check for `system`.
pub fn conformance<A: Excluding>(system: System<A, Visits>) -> Conformance {
    let processes = system.process_count();
    Conformance::new("Mutex", "MCMutexTwo", system, |view| state(view.history)).constant("N", number(processes))
}

fn state(visits: &Visits) -> State {
    let name = |place: &Place| match place {
        Place::Outside => string("outside"),
        Place::Waiting => string("waiting"),
        Place::Inside => string("inside"),
    };
    variables([
        ("place", by_process(visits.places.iter().map(name))),
        ("crashed", set(visits.stopped.iter().map(process))),
    ])
}
