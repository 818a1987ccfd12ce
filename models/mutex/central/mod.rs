//! The systems of [`synod::mutex::central`].

use super::{Excluding, Visits, cleaned_up, entry, entry_eventually, runs, system, tracked};
use synod::link::perfect::PerfectLinks;
use synod::mutex::Place;
use synod::mutex::central::{Central, State};
use synod::stack::linked;
use synod::system::{Faults, Network, System};
use synod_models_common::pictures::{cells, configured};
use synod_testkit::Algorithm;

mod spec;

/// Returns the registry entry for centralized mutual exclusion.
pub fn algorithm() -> Algorithm {
    let algorithm = Algorithm::new("central")
        .family("mutex")
        .summary("centralized mutual exclusion: a server grants the lock to one process at a time")
        .cases(Systems::all())
        .conformance("CentralMutex.tla", spec::suite)
        .known_as("centralized mutual exclusion", &["centralized-mutex", "lock-server"]);
    let server = |system: &str| if matches!(system, "last_process_is_server" | "soak") { 2 } else { 0 };
    configured(algorithm, server, |p, server| {
        if p.id() == server {
            crate::pictures::contender(p, "server").log("queue", cells(p.get("queue")), &[])
        } else {
            crate::pictures::contender(p, "client")
        }
    })
}

systems! {
    /// three processes, including the server, enter the critical section once each
    three_processes: verified(113, runs::visits(entry(checked(3, 0)), [1, 1, 1]));
    /// two processes enter the critical section twice: a request may overtake the preceding release
    repeated_requests: verified(141, runs::visits(entry(checked(3, 0)), [0, 2, 2]));
    /// liveness of `three_processes`: every waiting process eventually enters the critical section
    liveness: verified(113, runs::visits(entry_eventually(checked(3, 0)), [1, 1, 1]));
    /// over perfect links, with one lost message and one duplicate
    over_perfect_links: verified(7_833, over_lossy_links());
    /// invalid requests do no harm
    invalid_requests: verified(46, runs::nonsense(checked(2, 0)));
    /// any process may crash: mutual exclusion still holds
    crash: verified(525, runs::visits(checked(3, 0), [1, 1, 1]).crash_stop(3));
    /// a process crashes in the critical section: expects that no other process enters
    holder_crash_blocks_entry: violated(50, "starvation freedom", 5, stopping(1, 1));
    /// the server crashes: expects that no process enters the critical section afterward
    server_crash_blocks_entry: violated(7, "starvation freedom", 2, stopping(0, 0));
    /// the last process is the server; it and one client enter twice, and the other client once
    last_process_is_server: verified(415, runs::visits(entry_eventually(checked(3, 2)), [2, 1, 2]));
    /// the server requests the lock before a client does, perhaps while a third process holds it: it enters first
    no_overtaking: verified(61, runs::not_overtaken(runs::visits(checked(3, 0), [1, 1, 1]), 0, 1, 1));
    /// a client that never requests the lock crashes: the others still enter
    idle_process_crashes: verified(
        142, runs::visits(entry_eventually(checked(3, 0)), [2, 2, 0]).crash_stop(Faults::at_most(1).among([2])),
    );
    /// five processes enter ten times each, and two may crash
    soak: soak(runs::soak(checked(5, 2)));
}

fn group(n: usize) -> Vec<Central> {
    vec![Central::new(); n]
}

fn checked(n: usize, server: usize) -> System<Central, Visits> {
    let system = tracked(system(vec![Central::new().server(server.into()); n]), |state| state.visitor);
    served(cleaned_up(system, |state| state.queue.is_empty()), server, |state| state)
}

/// Adds the invariant of the server's queue.
fn served<A: Excluding>(system: System<A, Visits>, server: usize, of: fn(&A::State) -> &State) -> System<A, Visits> {
    system.always("the holder is first in the server's queue").processes(move |all| {
        let mut holders = all.states().filter(|(_, state)| of(state).visitor.place == Place::Inside);
        let Some(server) = all.get(server.into()).state() else { return true };
        holders.all(|(id, _)| of(server).queue.front() == Some(&id))
    })
}

/// Process 1 enters once and process 2 `others` times; `process` may crash.
fn stopping(process: usize, others: usize) -> System<Central, Visits> {
    runs::visits(entry(checked(3, 0)), [0, 1, others]).crash_stop(Faults::at_most(1).among([process]))
}

fn over_lossy_links() -> System<synod::stack::Linked<Central>, Visits> {
    let group = vec![linked(Central::new(), PerfectLinks::new()); 2];
    let system = cleaned_up(tracked(system(group), |state| state.layer.visitor), |state| state.layer.queue.is_empty());
    runs::visits(entry(served(system, 0, |state| &state.layer)), [1, 1])
        .network(Network::unordered().loss(1).duplication(1).copies(1))
}
