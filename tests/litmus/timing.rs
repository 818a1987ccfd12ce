//! Timer semantics under each timing model.

use super::case::{Case, case};
use std::ops::Range;
use std::time::Duration;
use synod::system::{System, Timing};
use synod_tests::{Toy, is_in};

const UNIT: Duration = Duration::from_secs(1);

/// One process that records the order in which `timers` fire. The property is that 1 fires first.
fn timers(timers: [(u8, Range<u64>); 2], timing: Timing) -> System<Toy> {
    let system = System::new([Toy::with_timers(timers)]).timing(timing);
    system.always("1 first").processes(|p| p.get(0.into()).state().is_some_and(|fired| fired.first() != Some(&2)))
}

/// A periodic timer that changes nothing.
fn forever() -> System<Toy> {
    System::new([Toy::with_timers([(1, 1..1)]).on_timeout(|it, timer| it.arm(timer, 1..1))])
}

pub fn cases() -> Vec<Case> {
    let synchronous = Timing::Synchronous { unit: UNIT };
    let partially = Timing::PartiallySynchronous { unit: UNIT };
    vec![
        // None, either, or both in either order. The search ends after depth one, whose successors are all the rest.
        case("asynchronous", timers([(1, 1..1), (2, 5..5)], Timing::Asynchronous), 5, 5).violated("1 first", 1),
        case("synchronous: overlapping ranges fire in either order", timers([(1, 1..3), (2, 2..4)], synchronous), 5, 5)
            .violated("1 first", 1),
        case("synchronous: the same moment is either order", timers([(1, 2..2), (2, 2..2)], synchronous), 5, 5)
            .violated("1 first", 1),
        // The search ends after depth one: a timer has fired, or the system has stabilized. The time elapsed by then is
        // unknown, so either timer may still be first. 1 + 3 states, and 4 successors: both timers have fired, in
        // either order, or one has, after stabilization. 3 + 2 + 2 + 2 steps.
        case("partially synchronous", timers([(1, 1..1), (2, 5..5)], partially), 8, 10).violated("1 first", 1),
        case(
            // The five asynchronous states, before and after stabilization: 2 * 4 timeouts, and 5 stabilizations.
            "partially synchronous: all of it",
            System::new([Toy::with_timers([(1, 1..1), (2, 5..5)])]).timing(partially),
            10,
            14,
        ),
        case("no firing", forever().firings(0).finally("rest").everything(|_| true), 1, 1).holds("rest"),
        // Each timer has its own budget: 2 * 2.
        case(
            "a firing of each of two timers",
            {
                let both = Toy::with_timers([(1, 1..1), (2, 1..1)]).on_timeout(|it, timer| it.arm(timer, 1..1));
                System::new([both]).firings(1)
            },
            4,
            5,
        ),
        // Timer 1 cancels timer 2: both armed; 1 fired; 2 fired; 2 and then 1 fired.
        case(
            "a timer that is cancelled",
            {
                let canceller = Toy::with_timers([(1, 1..1), (2, 1..1)]).on_timeout(|it, timer| match timer {
                    1 => it.out.cancel_timer(2),
                    _ => it.state.push(2),
                });
                System::new([canceller]).sometimes("in time").that(is_in(0, [2])).sometimes("not in time").processes(
                    |p| p.get(0.into()).timers.is_empty() && p.get(0.into()).state().is_some_and(Vec::is_empty),
                )
            },
            4,
            4,
        )
        .reached("in time", 1)
        .reached("not in time", 1),
    ]
}
