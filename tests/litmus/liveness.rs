//! Each kind of liveness property, satisfied and violated, and each kind of fairness. `tlc` compares with TLC.

use super::case::{Case, case};
use std::time::Duration;
use synod::system::{Fair, Fairness, Limit, Network, Predicate, Script, System, Timing};
use synod_tests::{Toy, is_in, processes};

/// A process that gets `requests` in order and records them.
fn asked(requests: &'static [u8]) -> System<Toy> {
    let process = Toy::new().on_request(|it, request| it.state.push(request));
    System::new([process]).script(0, Script::at_any_time(requests.iter().copied()))
}

/// A process that changes between nothing and 1 for ever.
fn restless() -> System<Toy> {
    System::new([Toy::toggling()])
}

fn nothing() -> Predicate<Toy, ()> {
    is_in(0, [])
}

/// Process 0 has recorded `number`.
fn keeps(number: u8) -> Predicate<Toy, ()> {
    processes(move |p| p.get(0.into()).state().is_some_and(|kept| kept.contains(&number)))
}

pub fn cases() -> Vec<Case> {
    [kinds(), promises(), network_and_time(), with_others()].into_iter().flatten().collect()
}

fn kinds() -> Vec<Case> {
    vec![
        // Requests 1 and 2, and then the run terminates.
        case("eventually", asked(&[1, 2]).eventually("2").that(keeps(2)), 3, 3).holds("2"),
        case("eventually, once", asked(&[1, 2]).eventually("none").that(nothing()), 3, 3).holds("none"),
        case("eventually, violated at rest", asked(&[1, 2]).eventually("3").that(keeps(3)), 3, 3).lasso("3", 2),
        // A cycle of two states and two steps.
        case("eventually, violated by a circle", restless().eventually("3").that(keeps(3)), 2, 3).lasso("3", 2),
        case("leads to", asked(&[1, 2]).leads_to("1 to 2", keeps(1), keeps(2)), 3, 3).holds("1 to 2"),
        case("leads to, without the premise", asked(&[1, 2]).leads_to("3 to 4", keeps(3), keeps(4)), 3, 3)
            .nowhere("3 to 4"),
        case("leads to, violated", asked(&[1, 2]).leads_to("1 to 3", keeps(1), keeps(3)), 3, 3).lasso("1 to 3", 2),
        case("leads to, again and again", restless().leads_to("1 to none", keeps(1), nothing()), 2, 3)
            .holds("1 to none"),
        case("eventually always", asked(&[1, 2]).eventually_always("2").that(keeps(2)), 3, 3).holds("2"),
        case("eventually always, not for ever", restless().eventually_always("1").that(keeps(1)), 2, 3).lasso("1", 2),
        // The goal is unreachable after the other request.
        case("always possibly", restless().always_possibly("1").that(keeps(1)), 2, 3).holds("1"),
        case(
            "always possibly, out of reach",
            {
                let process = Toy::new().on_request(|it, request| it.state.push(request));
                System::new([process]).script(0, Script::choosing([[1, 2]])).always_possibly("1").that(keeps(1))
            },
            3,
            3,
        )
        .lasso("1", 1),
    ]
}

/// Without fairness no step is required, so the run may stop at once.
fn promises() -> Vec<Case> {
    let idle = |what: Fair, system: System<Toy>| system.fairness(what, Fairness::None);
    let sent = || System::new([Toy::keeping(), Toy::sending([(0, 7)])]).eventually("7").that(keeps(7));
    let timer = || System::new([Toy::with_timers([(7, 1..1)])]).eventually("7").that(keeps(7));
    let choice = || {
        let process = Toy::new()
            .on_start(|it, _| it.out.choose_random("one", vec![7]))
            .on_choice(|it, value| it.state.push(value));
        System::new([process]).eventually("7").that(keeps(7))
    };
    let crash = || {
        let system = System::new([Toy::new()]).network(Network::unordered().loss(Limit::Unlimited)).crash_recovery(1);
        system.eventually_always("up").processes(|p| p.get(0.into()).is_up())
    };
    vec![
        // The states before and after the only step; for recovery, also the state before the crash.
        case("a delivery is promised", sent(), 2, 2).holds("7"),
        case("a delivery is not promised", idle(Fair::Deliveries, sent()), 2, 2).lasso("7", 0),
        case("a timer is promised", timer(), 2, 2).holds("7"),
        case("a timer is not promised", idle(Fair::Timers, timer()), 2, 2).lasso("7", 0),
        case("a request is promised", asked(&[7]).eventually("7").that(keeps(7)), 2, 2).holds("7"),
        case("a request is not promised", idle(Fair::Requests, asked(&[7]).eventually("7").that(keeps(7))), 2, 2)
            .lasso("7", 0),
        case("a choice is promised", choice(), 2, 2).holds("7"),
        case("a choice is not promised", idle(Fair::Choices, choice()), 2, 2).lasso("7", 0),
        case("a recovery is promised", crash().fair_recovery(), 3, 3).holds("up"),
        case("a recovery is promised in other words", crash().fairness(Fair::Recovery, Fairness::Weak), 3, 3)
            .holds("up"),
        case("a recovery is not promised", crash(), 3, 3).lasso("up", 1),
        // A fault is never required to happen, be it a crash or a stop.
        case(
            "a fault is never promised",
            System::new([Toy::new()]).crash_stop(1).eventually("down").processes(|p| !p.get(0.into()).is_up()),
            2,
            2,
        )
        .lasso("down", 0),
    ]
}

fn network_and_time() -> Vec<Case> {
    let cut = |network: Network| {
        System::new([Toy::keeping(), Toy::sending([(0, 7)])]).network(network).eventually("7").that(keeps(7))
    };
    let heals = || Network::unordered().partition([0], [1]);
    let unit = Duration::from_secs(1);
    vec![
        // Before, during or after the partition; in flight or delivered.
        case("a partition heals some day", cut(heals()), 6, 7).holds("7"),
        case("a partition may last for ever", cut(heals().lasting()), 6, 7).lasso("7", 1),
        // In flight, arrived, lost.
        case("a loss for which nobody makes up", cut(Network::unordered().loss(1)), 3, 3).lasso("7", 1),
        // In flight; delivered; delivered and still in flight (optional and harmless); delivered twice.
        case("a duplication", cut(Network::unordered().duplication(1)), 4, 4).holds("7"),
        // Before or after stabilization, the timer has fired or not.
        case(
            "a system is in step some day",
            {
                let system = System::new([Toy::with_timers([(7, 1..1)])]).timing(Timing::PartiallySynchronous { unit });
                system.eventually("in step").everything(|view| view.spent.stable)
            },
            4,
            5,
        )
        .holds("in step"),
        // The first timer is always due before the second.
        case(
            "a timer that is never due",
            {
                let process = Toy::with_timers([(1, 1..1), (7, 5..5)]).on_timeout(|it, timer| {
                    it.state.push(timer);
                    it.state.retain(|timer| *timer == 7);
                    it.arm(1, 1..1);
                    it.arm(7, 5..5);
                });
                System::new([process]).timing(Timing::Synchronous { unit }).eventually("7").that(keeps(7))
            },
            1,
            2,
        )
        .lasso("7", 1),
    ]
}

fn with_others() -> Vec<Case> {
    vec![
        // A safety violation ends the search, so properties that need all states stay undecided.
        case(
            "a violation leaves liveness open",
            {
                asked(&[1, 2, 3])
                    .always("no 1")
                    .processes(|p| !p.states().any(|(_, kept)| kept.contains(&1)))
                    .eventually("4")
                    .that(keeps(4))
            },
            3,
            3,
        )
        .violated("no 1", 1)
        .open("4"),
        // Three messages in any order, then quiescence. The first of the six runs in step order is shown.
        case(
            "of several runs to rest the least",
            System::new([Toy::keeping(), Toy::sending([(0, 3), (0, 1), (0, 2)])]).eventually("4").that(keeps(4)),
            16,
            16,
        )
        .lasso("4", 3)
        .by(&["p1 → p0  1", "p1 → p0  2", "p1 → p0  3"]),
        // Both are checked on the same states, and neither hides the other.
        case(
            "a lasso leaves the others as they are",
            {
                asked(&[1, 2])
                    .always("few")
                    .processes(|p| p.states().all(|(_, kept)| kept.len() < 3))
                    .eventually("3")
                    .that(keeps(3))
            },
            3,
            3,
        )
        .holds("few")
        .lasso("3", 2),
        // The violation could be in the states that the constraint excludes.
        case(
            "a cut leaves liveness open",
            {
                let cut =
                    asked(&[1, 2, 3]).explore_while("no 3").processes(|p| p.states().all(|(_, kept)| kept.len() < 3));
                cut.eventually("1").that(keeps(1))
            },
            3,
            3,
        )
        .open("1"),
    ]
}
