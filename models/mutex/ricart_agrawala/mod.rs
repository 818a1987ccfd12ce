//! The systems of [`synod::mutex::ricart_agrawala`].

use super::causality::{self, Traced};
use super::{Visits, cleaned_up, entry, entry_eventually, in_timestamp_order, runs, system, tracked};
use synod::mutex::Place;
use synod::mutex::ricart_agrawala::{Message, RicartAgrawala};
use synod::system::{Faults, System};
use synod::time::lamport::Timestamp;
use synod_models_common::pictures::cells;
use synod_testkit::Algorithm;

mod spec;

/// Returns the registry entry for Ricart-Agrawala mutual exclusion.
pub fn algorithm() -> Algorithm {
    Algorithm::new("ricart_agrawala")
        .family("mutex")
        .summary("Ricart-Agrawala mutual exclusion: a process enters with the permission of all others")
        .cases(Systems::all())
        .conformance("RicartAgrawala.tla", spec::suite)
        .known_as("Ricart-Agrawala mutual exclusion", &[])
        .view(|p| {
            crate::pictures::contender(p, "peer").rows(p, &["clock", "requested at=asked", "replies=agreed"]).log(
                "deferred",
                cells(p.get("waiting")),
                &[],
            )
        })
}

systems! {
    /// a single process enters and leaves the critical section
    one_process: verified(3, runs::alone(checked(1)));
    /// three processes enter the critical section once each
    three_processes: resizable(4_604, runs::sizes(3, 1), |[n, visits]| {
        runs::all_visit(entry(ordered(n)), visits)
    });
    /// two processes enter the critical section twice each
    repeated_requests: resizable(205, runs::sizes(2, 2), |[n, visits]| {
        runs::all_visit(entry(checked(n)), visits)
    });
    /// liveness of `repeated_requests`: every waiting process eventually enters the critical section
    liveness: verified(205, runs::visits(entry_eventually(checked(2)), [2, 2]));
    /// invalid requests do no harm
    invalid_requests: verified(110, runs::nonsense(checked(2)));
    /// any process may crash: mutual exclusion still holds
    crash: verified(453, runs::visits(checked(2), [2, 2]).crash_stop(2));
    /// a process crashes outside the critical section: expects that no other process enters
    crash_blocks_entry: violated(
        19, "starvation freedom", 4,
        runs::visits(entry(checked(3)), [1, 0, 0]).crash_stop(Faults::at_most(1).among([2])),
    );
    /// three processes, one of which enters twice: requests arrive out of timestamp order
    three_processes_repeated_requests: verified(13_051, runs::visits(entry_eventually(ordered(3)), [1, 2, 1]));
    /// a process can learn of a request through a third process's reply, and then request the lock again
    causal_requests: verified(631, runs::visits(traced(3), [2, 0, 1]));
    /// all three processes request the lock, so one can learn of a request through a deferred reply
    causal_requests_of_all: verified(21_408, runs::visits(traced(3), [2, 1, 1]));
    /// five processes enter ten times each, and two may crash
    soak: soak(runs::soak(ordered(5)));
    /// three processes enter once each, and one may crash: mutual exclusion still holds
    three_processes_crash: resizable(
        11_518, runs::sizes(3, 1), |[n, visits]| runs::all_visit(ordered(n), visits).crash_stop(1),
    );
}

fn group(n: usize) -> Vec<RicartAgrawala> {
    vec![RicartAgrawala::new(n); n]
}

fn checked(n: usize) -> System<RicartAgrawala, Visits> {
    cleaned_up(tracked(system(group(n)), |state| state.visitor), |state| state.waiting.is_empty())
        .always("a clock is not behind a received request")
        .everything(|view| {
            let is_in_flight = |from, to| {
                let mut requests = view.messages.iter().filter(|it| matches!(it.message, Message::Ask { .. }));
                requests.any(|it| (it.from, it.to) == (from, to))
            };
            view.processes.states().all(|(from, sender)| {
                view.processes.states().all(|(to, receiver)| receiver.clock >= sender.asked || is_in_flight(from, to))
            })
        })
        .always("only an earlier request defers a reply")
        .processes(|all| {
            all.states().all(|(id, state)| {
                all.states().filter(|(other, _)| state.waiting.contains(other)).all(|(other, deferred)| {
                    (state.asked, id) < (deferred.asked, other)
                        && state.visitor.place != Place::Outside
                        && deferred.visitor.place == Place::Waiting
                })
            })
        })
}

/// Adds timestamp order. It implies mutual exclusion and is violated earlier, so the systems of two processes leave it
/// out: their counterexamples must end with two holders.
fn ordered(n: usize) -> System<RicartAgrawala, Visits> {
    in_timestamp_order(checked(n), |id, state| Some(Timestamp { time: state.asked, process: id }))
}

/// Returns a system that checks happened-before order.
fn traced(n: usize) -> System<Traced<RicartAgrawala>, Visits> {
    entry(causality::system(group(n)))
}
