//! Conformance of mutual exclusion to the problem specification `tla/mutex/Mutex.tla`.

use super::{Excluding, Visits, system, visiting};
use crate::conformance::value::*;
use crate::conformance::{Conformance, Suite};
use synod::mutex::Place;
use synod::system::{Network, System};
use tla_eval::State;

/// Two processes are explored, and three sampled, on such a network. Each enters twice, and all may stop. The two take
/// so many steps of the specification: all 48, but for those by which a process is inside as soon as it asks, and is
/// not with this algorithm. There are three for each process. What the algorithm does `besides` is no step there.
pub fn suite<A: Excluding>(group: fn(usize) -> Vec<A>, network: Network, steps: u64, besides: &'static str) -> Suite {
    suite_of(|processes| system(group(processes)).network(network.clone()), steps, besides)
}

/// The same of systems of so many processes.
pub fn suite_of<A: Excluding>(system: impl Fn(usize) -> System<A, Visits>, steps: u64, besides: &'static str) -> Suite {
    let visited = |processes: usize| {
        let system = system(processes).crash_stop(processes as u8);
        conformance((0..processes).fold(system, |system, process| visiting(system, process, 2)))
    };
    Suite {
        instances: vec![visited(2).taking(steps).besides(besides)],
        walks: 100,
        sampled: vec![visited(3)],
        mutants: Vec::new(),
    }
}

/// Holds a system against the specification.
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
