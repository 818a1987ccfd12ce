//! Conformance of mutual exclusion to the problem specification `tla/mutex/Mutex.tla`.

use super::{Excluding, Visits, system, visiting};
use synod::mutex::Place;
use synod::system::{Network, Processes, System};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::{State, Value};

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
    let exhaustive = conformance(visited(system(2), 2)).taking(steps).besides(besides);
    Suite::in_full_view(exhaustive, conformance(visited(system(3), 2)))
}

/// Makes every process of `system` enter `times` times, and lets all crash.
pub fn visited<A: Excluding>(system: System<A, Visits>, times: usize) -> System<A, Visits> {
    let processes = system.process_count();
    (0..processes).fold(system.crash_stop(processes as u8), |system, process| visiting(system, process, times))
}

/// Creates a conformance check for `system`.
pub fn conformance<A: Excluding>(system: System<A, Visits>) -> Conformance {
    let processes = system.process_count();
    Conformance::new("Mutex", "MCMutexTwo", system, |view| state(view.history)).constant("N", number(processes))
}

fn state(visits: &Visits) -> State {
    variables([("place", places(visits)), ("crashed", crashed(visits))])
}

/// Returns the variable `place`: the status of each application, according to its indications.
pub fn places(visits: &Visits) -> Value {
    by_process(visits.places.iter().map(|place| match place {
        Place::Outside => string("outside"),
        Place::Waiting => string("waiting"),
        Place::Inside => string("inside"),
    }))
}

/// Returns the variable `crashed`.
pub fn crashed(visits: &Visits) -> Value {
    set(visits.stopped.iter().map(process))
}

/// Returns the variable `requests`: the number of times that each live process has requested the lock.
pub fn requests<A: Excluding>(processes: Processes<'_, A>) -> Value {
    by_process(processes.iter().map(|(_, it)| number(if it.is_up() { it.asked.div_ceil(2) } else { 0 })))
}
