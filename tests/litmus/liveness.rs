//! Each kind of fairness, and liveness beside other properties. `tests/liveness` has each kind of liveness property.

use super::case::{Case, case};
use std::time::Duration;
use synod::system::{Fair, Fairness, Limit, Network, Script, System, Timing};
use synod_tests::{Toy, keeps};

/// A process that gets `requests` in order and records them.
fn asked(requests: &'static [u8]) -> System<Toy> {
    let process = Toy::new().on_request(|it, request| it.state.push(request));
    System::new([process]).script(0, Script::at_any_time(requests.iter().copied()))
}

pub fn cases() -> Vec<Case> {
    [promises(), network_and_time(), with_others()].into_iter().flatten().collect()
}

/// Without fairness no step is required, so the run may stop at once.
fn promises() -> Vec<Case> {
    let idle = |what: Fair, system: System<Toy>| system.fairness(what, Fairness::None);
    let sent = || System::new([Toy::keeping(), Toy::sending([(0, 7)])]).eventually("7").that(keeps(0, 7));
    let timer = || System::new([Toy::with_timers([(7, 1..1)])]).eventually("7").that(keeps(0, 7));
    let choice = || {
        let process = Toy::new()
            .on_start(|it, _| it.out.choose_random("one", vec![7]))
            .on_choice(|it, value| it.state.push(value));
        System::new([process]).eventually("7").that(keeps(0, 7))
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
        case("a request is promised", asked(&[7]).eventually("7").that(keeps(0, 7)), 2, 2).holds("7"),
        case("a request is not promised", idle(Fair::Requests, asked(&[7]).eventually("7").that(keeps(0, 7))), 2, 2)
            .lasso("7", 0),
        case("a choice is promised", choice(), 2, 2).holds("7"),
        case("a choice is not promised", idle(Fair::Choices, choice()), 2, 2).lasso("7", 0),
        case("a recovery is promised", crash().fair_recovery(), 3, 3).holds("up"),
        case("a recovery is promised in other words", crash().fairness(Fair::Recovery, Fairness::Weak), 3, 3)
            .holds("up"),
        case("a recovery is not promised", crash(), 3, 3).lasso("up", 1),
    ]
}

fn network_and_time() -> Vec<Case> {
    let cut = |network: Network| {
        System::new([Toy::keeping(), Toy::sending([(0, 7)])]).network(network).eventually("7").that(keeps(0, 7))
    };
    let unit = Duration::from_secs(1);
    vec![
        // In flight; delivered; delivered and still in flight (optional and harmless); delivered twice.
        case("a duplication", cut(Network::unordered().duplication(1)), 4, 4).holds("7"),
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
                System::new([process]).timing(Timing::Synchronous { unit }).eventually("7").that(keeps(0, 7))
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
                    .that(keeps(0, 4))
            },
            3,
            3,
        )
        .violated("no 1", 1)
        .open("4"),
        // Three messages in any order, then quiescence. The first of the six runs in step order is shown.
        case(
            "of several runs to rest the least",
            System::new([Toy::keeping(), Toy::sending([(0, 3), (0, 1), (0, 2)])]).eventually("4").that(keeps(0, 4)),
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
                    .that(keeps(0, 3))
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
                cut.eventually("1").that(keeps(0, 1))
            },
            3,
            3,
        )
        .open("1"),
    ]
}
