//! The systems of [`synod::mutex::lamport`].

use super::causality::{self, Traced};
use super::{Visits, cleaned_up, entry, entry_eventually, in_timestamp_order, runs, system, tracked};
use synod::mutex::Place;
use synod::mutex::lamport::{Lamport, State};
use synod::system::{Faults, Network, System};
use synod_models_common::pictures::{color, each};
use synod_testkit::Algorithm;

mod spec;

/// Returns the registry entry for Lamport's mutual exclusion.
pub fn algorithm() -> Algorithm {
    Algorithm::new("lamport")
        .family("mutex")
        .summary("Lamport's mutual exclusion: the earliest request enters once all processes acknowledge it")
        .cases(Systems::all())
        .conformance("LamportMutex.tla", spec::suite)
        .known_as("Lamport's mutual exclusion", &["lamport-mutex"])
        .view(|p| {
            let queue = each(p.get("requests"), &|it| {
                (format!("{} at {}", it.get("process"), it.get("time")), color(it.get("process")))
            });
            crate::pictures::contender(p, "peer").rows(p, &["clock", "replies=acknowledged"]).log("queue", queue, &[])
        })
}

systems! {
    /// a single process enters and leaves the critical section
    one_process: verified(3, runs::alone(checked(1)));
    /// two processes enter the critical section twice each
    repeated_requests: resizable(276, runs::sizes(2, 2), |[n, visits]| {
        runs::all_visit(entry(checked(n)), visits)
    });
    /// liveness of `repeated_requests`: every waiting process eventually enters the critical section
    liveness: verified(276, runs::visits(entry_eventually(checked(2)), [2, 2]));
    /// invalid requests do no harm
    invalid_requests: verified(148, runs::nonsense(checked(2)));
    /// any process may crash: mutual exclusion still holds
    crash: verified(636, runs::visits(checked(2), [2, 2]).crash_stop(2));
    /// three processes each enter the critical section
    three_processes: resizable(10_942, runs::sizes(3, 1), |[n, visits]| {
        runs::all_visit(entry(ordered(n)), visits)
    });
    /// links reorder messages: expects that an acknowledgment overtakes an earlier request, and two processes enter
    reordering_breaks_exclusion: violated(59, "mutual exclusion", 6, runs::visits(system(group(2)), [1, 1]));
    /// a process crashes outside the critical section: expects that no other process enters
    crash_blocks_entry: violated(
        19, "starvation freedom", 4,
        runs::visits(entry(checked(3)), [1, 0, 0])
            .crash_stop(Faults::at_most(1).among([2])),
    );
    /// two of three processes enter, one of them twice: the third receives requests out of timestamp order
    three_processes_repeated_requests: verified(1_028, runs::visits(entry_eventually(ordered(3)), [1, 2, 0]));
    /// a process can learn of a request through a third process's reply, and then request the lock again
    causal_requests: verified(1_244, runs::visits(traced(3), [2, 0, 1]));
    /// all three processes request the lock, so one can learn of a request through a release
    causal_requests_of_all: verified(14_571, runs::visits(traced(3), [1, 1, 1]));
    /// four processes enter ten times each, and two may crash
    soak: soak(runs::soak(ordered(4)));
    /// three processes enter once each, and one may crash: mutual exclusion still holds
    three_processes_crash: resizable(
        27_871, runs::sizes(3, 1), |[n, visits]| runs::all_visit(ordered(n), visits).crash_stop(1),
    );
}

fn group(n: usize) -> Vec<Lamport> {
    vec![Lamport::new(n); n]
}

/// Returns a system on FIFO links.
fn checked(n: usize) -> System<Lamport, Visits> {
    let system = tracked(system(group(n)).network(Network::fifo()), |state| state.visitor);
    cleaned_up(system, |state| state.requests.is_empty())
        .always("a process queues its own request until it releases")
        .processes(|all| {
            all.states().all(|(id, state)| {
                let own = state.requests.iter().filter(|request| request.process == id).count();
                own == usize::from(state.visitor.place != Place::Outside)
            })
        })
        .always("queues agree on a request that is not in flight")
        .everything(|view| {
            view.processes.states().all(|(from, sender)| {
                let known =
                    |state: &State| Vec::from_iter(state.requests.iter().copied().filter(|it| it.process == from));
                view.processes.states().all(|(to, receiver)| {
                    known(sender) == known(receiver) || view.messages.iter().any(|it| (it.from, it.to) == (from, to))
                })
            })
        })
        .always("a clock is not behind a queued request")
        .processes(|all| all.states().all(|(_, state)| state.requests.iter().all(|it| it.time <= state.clock)))
}

/// Adds timestamp order. It implies mutual exclusion and is violated earlier, so the systems of two processes leave it
/// out: their counterexamples must end with two holders.
fn ordered(n: usize) -> System<Lamport, Visits> {
    in_timestamp_order(checked(n), |id, state| state.requests.iter().copied().find(|request| request.process == id))
}

/// Returns a system that checks happened-before order.
fn traced(n: usize) -> System<Traced<Lamport>, Visits> {
    entry(causality::system(group(n))).network(Network::fifo())
}
