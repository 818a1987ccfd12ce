//! Time that passes in ticks: messages take time, and a time-out can be too short.

use super::case::{Case, case};
use std::ops::Range;
use std::time::Duration;
use synod::system::{Faults, System, Timing};
use synod_tests::{Toy, is_in};

const UNIT: Duration = Duration::from_secs(1);
const TICKS: Timing = Timing::Ticks { unit: UNIT };

/// Process 0 sends 7 to process 1, which records messages and its timeout (1) in order.
fn message_and_timer(timer: Range<u64>) -> System<Toy> {
    let waiting = Toy::with_timers([(1, timer)]).on_message(|it, _, message| it.state.push(message));
    System::new([Toy::sending([(1, 7)]), waiting])
}

/// Process 0 sends a question to process 1, which answers 8. It times out after `waits` units.
fn question(waits: u64) -> System<Toy> {
    let asking = Toy::with_timers([(1, waits..waits)]).on_message(|it, _, message| it.state.push(message));
    let asking = asking.on_start(move |it, _| {
        it.arm(1, waits..waits);
        it.send(1, 7);
    });
    System::new([asking, Toy::new().on_message(|it, from, _| it.send(from, 8))]).timing(TICKS)
}

pub fn cases() -> Vec<Case> {
    vec![
        // 2 units left, 1, 0, fired.
        case("a timer alone", System::new([Toy::with_timers([(1, 2..2)])]).timing(TICKS), 4, 4),
        // The timer has 1 unit left: in flight, arrived. None left: in flight since before the tick, arrived. Fired: in
        // flight, arrived before, arrived after. Steps: 2, 1; 2, 1; 1, 0, 0.
        case(
            "a message takes as long as a timer",
            {
                let system = message_and_timer(1..1).timing(TICKS).sometimes("the timer first").that(is_in(1, [1, 7]));
                system.sometimes("the message first").that(is_in(1, [7, 1]))
            },
            7,
            8,
        )
        .reached("the timer first", 3)
        .reached("the message first", 3),
        // 2 units left: in flight, arrived. 1: in flight (no tick before it arrives), arrived. 0 and fired: arrived.
        // Steps: 2, 1; 1, 1; 1, 0.
        case(
            "a message takes less than two units",
            message_and_timer(2..2).timing(TICKS).finally("message, then timer").that(is_in(1, [7, 1])),
            6,
            7,
        )
        .holds("message, then timer"),
        // The 6 states above, with the sender up or stopped. If it stopped, the message may also be dropped, with the
        // timer due or fired. Steps: 6, 6 stops; 2, 1, 2, 1, 1, 0; 1, 0.
        case(
            "a message of the dead does not come late",
            {
                let system = message_and_timer(2..2).timing(TICKS).crash_stop(Faults::at_most(1).among([0]));
                let system = system.sometimes("gone").that(is_in(1, [1]));
                system.always("not late").processes(|p| p.get(1.into()).state().is_some_and(|kept| *kept != [1, 7]))
            },
            14,
            21,
        )
        .reached("gone", 4)
        .holds("not late"),
        // With the units left, and the question (q) or the answer (a) in flight, since before the last tick ('), or
        // arrived (-): 2q, 2a, 1q', 2-, 1a', 1a, 1-, 0a', 0-; fired a', fired -, and answered after that. Steps: 2, 2,
        // 1, 1, 1, 2, 1, 2, 1; 1, 0, 0.
        case("two units are too short for an answer", question(2).sometimes("too late").that(is_in(0, [1, 8])), 12, 15)
            .reached("too late", 5),
        // 3q, 3a, 2q', 3-, 2a', 2a, 2-, 1a', 1-, 0-, fired. Steps: 2, 2, 1, 1, 1, 2, 1, 1, 1, 1, 0.
        case("three units are enough", question(3).finally("in time").that(is_in(0, [8, 1])), 11, 14).holds("in time"),
        // Before stabilization, the timer has 2, 1 or 0 units left or has fired: in flight, arrived; and arrived after
        // it fired: 9. After it, in flight since then: 4; since before the last tick, with 1, 0, fired: 3; arrived: 5.
        // Steps: 3, 3, 3, 2; 2, 2, 2, 1, 1; 2, 2, 2, 1; 1, 2, 1; 1, 1, 1, 0, 0.
        case(
            "a message takes any time at first",
            message_and_timer(2..2)
                .timing(Timing::PartialTicks { unit: UNIT })
                .sometimes("late")
                .that(is_in(1, [1, 7])),
            21,
            34,
        )
        .reached("late", 4),
        // Two processes bounce a message. The timer has 1 or 0 units left or has fired. The message goes to either
        // process, and in the last two cases may predate the tick. Steps: 4; 8; 4.
        case(
            "time does not stand still",
            {
                let back = |it: &mut synod_tests::Turn<'_>, from, _| it.send(from, 7);
                let timed = Toy::with_timers([(1, 1..1)]).on_message(back);
                let first = Toy::sending([(0, 7)]).on_message(back);
                System::new([timed, first]).timing(TICKS).eventually("fired").that(is_in(0, [1]))
            },
            10,
            17,
        )
        .holds("fired"),
    ]
}
