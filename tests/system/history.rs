//! What an observer sees, and in which order.

use std::collections::BTreeSet;
use synod::system::{Limit, Network, Observation, ObservationOf, Predicate, Script, System, history};
use synod_tests::{Toy, collect_indications, counted};

type Seen = Vec<ObservationOf<Toy>>;

fn request() -> ObservationOf<Toy> {
    Observation::Request { process: 0.into(), request: 1 }
}

fn told(indication: u8) -> ObservationOf<Toy> {
    Observation::Indication { process: 0.into(), indication }
}

fn crash() -> ObservationOf<Toy> {
    Observation::Crash { process: 0.into() }
}

fn recovery() -> ObservationOf<Toy> {
    Observation::Recovery { process: 0.into() }
}

fn is(expected: impl Into<Seen>) -> Predicate<Toy, Seen> {
    let expected = expected.into();
    history(move |seen| *seen == expected)
}

#[test]
fn the_observer_sees_all_application_events_in_order() {
    // On its request (R), the process indicates 5 and 6. It may crash (C) and recover (V). No crash: nothing; R56.
    // Down: C before the request; C with the request lost; RC; R5C; R56C.
    // Recovered: each of those with V; and CVR56, from the first.
    // Steps: request, lost request, crash after 0 and after 1 indication, crash; crash; five recoveries; request.
    let process = Toy::new().on_request(|it, _| {
        it.indicate(5);
        it.indicate(6);
    });
    let system = System::new([process])
        .network(Network::unordered().loss(Limit::Unlimited))
        .script(0, Script::at_any_time([1]))
        .crash_recovery(1)
        .observing(Vec::new(), |all: &mut Seen, seen: &ObservationOf<Toy>| all.push(seen.clone()))
        .sometimes("a request and its answers")
        .that(is([request(), told(5), told(6)]))
        .sometimes("an answer lost")
        .that(is([request(), told(5), crash(), recovery()]))
        .sometimes("both answers lost")
        .that(is([request(), crash(), recovery()]))
        .sometimes("a request after a recovery")
        .that(is([crash(), recovery(), request(), told(5), told(6)]));
    counted(&system, 13, 13);
}

#[test]
fn a_corruption_is_observed_in_order() {
    // Nothing; corruption; request and indication; and then corruption.
    let system = System::new([Toy::new().on_request(|it, request| it.indicate(request))])
        .script(0, Script::at_any_time([1]))
        .byzantine(1, |_| Vec::new())
        .observing(Vec::new(), |all: &mut Seen, seen: &ObservationOf<Toy>| all.push(seen.clone()))
        .sometimes("in order")
        .that(is([request(), told(1), Observation::Corruption { process: 0.into() }]));
    counted(&system, 4, 4);
}

/// Each of two processes indicates its request.
fn two_tell() -> System<Toy> {
    let telling = || Toy::new().on_request(|it, request| it.indicate(request));
    System::new([telling(), telling()]).script(0, Script::at_any_time([1])).script(1, Script::at_any_time([2]))
}

#[test]
fn the_state_count_depends_on_what_the_observer_records() {
    // No history: each is requested or not. A list: none, either, or both in two orders. A set: as without history.
    counted(&two_tell(), 4, 5);
    let order = two_tell().observing(Vec::new(), collect_indications);
    counted(&order.sometimes("the second first").history(|order: &Vec<u8>| *order == [2, 1]), 5, 5);
    let which = two_tell().observing(BTreeSet::new(), collect_indications);
    counted(&which.finally("both").history(|which: &BTreeSet<u8>| which.len() == 2), 4, 5);
}

#[test]
fn indications_on_start_are_observed_first() {
    let eager = || Toy::new().on_start(|it, _| it.indicate(9));
    let system = System::new([eager(), eager()])
        .observing(Vec::new(), |all: &mut Seen, seen: &ObservationOf<Toy>| all.push(seen.clone()))
        .always("both, in the order of their ids")
        .that(is([
            Observation::Indication { process: 0.into(), indication: 9 },
            Observation::Indication { process: 1.into(), indication: 9 },
        ]));
    counted(&system, 1, 1);
}
