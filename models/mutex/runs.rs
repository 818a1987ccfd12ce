//! Workloads shared by the systems of mutual exclusion.
//!
//! Each takes a system that already has the algorithm's guarantees as properties, and adds reachability properties.

use super::{Excluding, Visits, entry, visiting};
use synod::mutex::{Place, Request};
use synod::system::{Parameter, Script, System, View};
use synod_testkit::soak;

/// Each process enters the number of times given in `times`: with `[2, 1]`, the first enters twice and the second once.
pub fn visits<A: Excluding, const N: usize>(system: System<A, Visits>, times: [usize; N]) -> System<A, Visits> {
    visits_of(system, times.to_vec())
}

/// Returns the parameters of a system of [`all_visit`], with these defaults.
pub fn sizes(processes: usize, visits: usize) -> [Parameter; 2] {
    [Parameter::new("processes", processes, 2..=7), Parameter::new("visits", visits, 1..=4)]
}

/// Every process enters `times` times.
pub fn all_visit<A: Excluding>(system: System<A, Visits>, times: usize) -> System<A, Visits> {
    let times = vec![times; system.process_count()];
    visits_of(system, times)
}

fn visits_of<A: Excluding>(system: System<A, Visits>, times: Vec<usize>) -> System<A, Visits> {
    let system = times.iter().enumerate().fold(system, |system, (process, times)| visiting(system, process, *times));
    system
        .sometimes("a process waits while another holds the lock")
        .history(|visits| visits.count(Place::Inside) == 1 && visits.count(Place::Waiting) > 0)
        .sometimes("all processes complete their critical sections")
        .everything(move |view: View<'_, A, Visits>| {
            let mut asked = view.processes.iter().map(|(_, process)| usize::from(process.asked));
            view.history.count(Place::Outside) == times.len()
                && times.iter().all(|times| asked.next() == Some(2 * times))
        })
}

/// Explores only the runs in which `waiter` requests the lock before `rival` makes its request number `request`, and
/// adds the invariant that the rival's next entry follows the waiter's only visit.
pub fn not_overtaken<A: Excluding>(
    system: System<A, Visits>,
    waiter: usize,
    rival: usize,
    request: u16,
) -> System<A, Visits> {
    system
        .explore_while("the waiter requests the lock first")
        .processes(move |all| all.get(waiter.into()).asked > 0 || all.get(rival.into()).asked < request)
        .always("a waiting process is not overtaken")
        .everything(move |view| {
            let asked = |process: usize| view.processes.get(process.into()).asked;
            view.history.places[rival] != Place::Inside || asked(rival) < request || asked(waiter) != 1
        })
}

/// The first process makes invalid requests: to leave while outside, to enter while waiting or inside, and to leave
/// while waiting. The second process enters once.
pub fn nonsense<A: Excluding>(system: System<A, Visits>) -> System<A, Visits> {
    let requests = [Request::Leave, Request::Enter, Request::Enter, Request::Leave, Request::Leave];
    visiting(system.script(0, Script::at_any_time(requests)), 1, 1)
        .sometimes("the valid request is granted")
        .history(|visits| visits.places[0] == Place::Inside)
}

/// A single process enters as soon as it requests to.
pub fn alone<A: Excluding>(system: System<A, Visits>) -> System<A, Visits> {
    visiting(entry(system), 0, 1)
        .sometimes("the process enters the critical section")
        .history(|visits| visits.places[0] == Place::Inside)
}

/// Every process enters ten times, and two may crash. Without a crash, every request must be granted.
pub fn soak<A: Excluding>(system: System<A, Visits>) -> System<A, Visits> {
    soak::responsive_without_crashes(all_visit(system, 10).crash_stop(2))
}
