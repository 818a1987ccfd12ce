//! Synchrony: timers wait for messages and for earlier timers. Under partial synchrony, they eventually do.

use super::sender_with_timer;
use stateright::actor::Id;
use std::ops::Range;
use std::time::Duration;
use synod::check::check;
use synod::system::{Due, Faults, Limit, Network, Predicate, Script, System, Timing};
use synod_tests::{Toy, counted, everything, is_in, processes};

const SECOND: Timing = Timing::Synchronous { unit: Duration::from_secs(1) };
const IN_THE_END: Timing = Timing::PartiallySynchronous { unit: Duration::from_secs(1) };

fn timers(first: Range<u64>, second: Range<u64>) -> System<Toy> {
    System::new([Toy::with_timers([(1, first), (2, second)])]).timing(SECOND)
}

#[test]
fn the_timer_that_is_due_earlier_fires_first() {
    // None, the first, both.
    counted(&timers(1..1, 2..2).finally("in order").that(is_in(0, [1, 2])), 3, 3);
    counted(&timers(5..7, 2..4).finally("in order").that(is_in(0, [2, 1])), 3, 3);
    // Of two processes, too.
    let two = System::new([Toy::with_timers([(1, 2..2)]), Toy::with_timers([(1, 1..1)])]).timing(SECOND);
    counted(
        &two.sometimes("the second process first")
            .that(is_in(1, [1]))
            .always("not the first")
            .processes(|p| p.get(Id::from(0)).state() <= p.get(Id::from(1)).state()),
        3,
        3,
    );
}

#[test]
fn overlapping_timers_fire_in_either_order() {
    // None, one, the other, both in two orders.
    for (first, second) in [(1..1, 1..1), (1..3, 2..4), (1..2, 2..3), (1..9, 3..4)] {
        let system = timers(first, second).sometimes("one order").that(is_in(0, [1, 2]));
        counted(&system.sometimes("the other").that(is_in(0, [2, 1])), 5, 5);
    }
}

#[test]
fn durations_are_rounded_outwards() {
    // With 2 seconds as the unit, 3 seconds are 1 to 2 units; 4 seconds are 2, and 5 are 2 to 3: both overlap with
    // that. 6 are 3.
    let system = |other| timers(3..3, other..other).timing(Timing::Synchronous { unit: Duration::from_secs(2) });
    let armed = |due: Due| processes(move |p| p.get(Id::from(0)).timers.get(&1).is_none_or(|armed| *armed <= due));
    counted(&system(4).sometimes("overtaken").that(is_in(0, [2, 1])), 5, 5);
    counted(&system(5).sometimes("overtaken").that(is_in(0, [2, 1])), 5, 5);
    let apart = system(6).always("1 to 2 units").that(armed(Due { earliest: 1, latest: 2 }));
    counted(&apart.finally("in order").that(is_in(0, [1, 2])), 3, 3);
}

#[test]
fn no_timer_fires_while_a_message_can_arrive() {
    // {7}, armed; received, armed; received, fired. (Without the clock there would be a fourth: fired, {7}.)
    let system = System::new([sender_with_timer(0), Toy::keeping()]).finally("received").that(is_in(1, [7]));
    counted(&system.clone().timing(SECOND), 3, 3);
    counted(&system, 4, 5);
}

#[test]
fn a_message_sent_on_timeout_arrives_before_the_next_timeout() {
    // Both timers are due at once. That of process 0 sends 7 to process 1, which records messages and its timeout (1).
    // Both armed. 0 fires first: [] {7}; [7]; [7, 1].
    // 1 fires first: [1]; then 0 fires: [1] {7}; [1, 7].
    let sender = Toy::new().on_start(|it, _| it.arm(1, 1..1)).on_timeout(|it, _| it.send(1, 7));
    let receiver = Toy::with_timers([(1, 1..1)]).on_message(|it, _, message| it.state.push(message));
    let system = System::new([sender, receiver])
        .timing(SECOND)
        .sometimes("the timer first")
        .that(is_in(1, [1, 7]))
        .sometimes("the message first")
        .that(is_in(1, [7, 1]));
    counted(&system, 7, 7);
}

#[test]
fn time_passes_for_all_timers_alike() {
    // Process 0 ticks every second, four times; process 1's timer is due after three: at the third tick, before or
    // after it. Ticks 0, 1, 2, 3 with process 1 waiting, and 2, 3, 4 with it fired; at the second tick either may come
    // first: 1 + 1 + 2 + 1 + 1 + 1 + 0 steps.
    let system = System::new([Toy::counting_to(4), Toy::with_timers([(1, 3..3)])])
        .timing(SECOND)
        .always("not before the second tick, not after the third")
        .processes(|p| {
            let count = |id| p.get(Id::from(id)).state().map_or(0, Vec::len);
            (count(1) == 0 || count(0) >= 2) && (count(1) == 1 || count(0) <= 3)
        })
        .sometimes("before the third tick")
        .processes(|p| {
            p.get(Id::from(0)).state().map(Vec::len) == Some(2) && p.get(Id::from(1)).state() == Some(&vec![1])
        });
    counted(&system, 7, 8);
}

#[test]
fn a_trace_shows_the_time_of_each_step() {
    let texts = |system: &System<Toy>, steps| {
        let report = check(system).violates("never both", steps);
        let trace = report.property("never both").trace.clone().expect("a run");
        trace.steps.into_iter().map(|step| step.text).collect::<Vec<_>>()
    };
    let both =
        |system: System<Toy>| system.always("never both").processes(|p| p.states().all(|(_, fired)| fired.len() < 2));
    let process = || System::new([Toy::with_timers([(1, 1..3), (2, 4..4)])]);
    assert_eq!(texts(&both(process().timing(SECOND)), 2), ["1s to 3s  p0 times out: 1", "4s  p0 times out: 2"]);
    // Without synchrony, steps have no time.
    assert_eq!(texts(&both(process()), 2), ["p0 times out: 1", "p0 times out: 2"]);
}

/// Arms timers 1, 2, …. When timer 1 fires, it arms one more with zero duration.
fn timers_and_one_for_now<const N: usize>(timers: [Range<u64>; N]) -> System<Toy> {
    let for_now = u8::try_from(N + 1).expect("a few timers");
    let process = Toy::with_timers((1..).zip(timers)).on_timeout(move |it, timer| {
        it.state.push(timer);
        if timer == 1 {
            it.arm(for_now, 0..0);
        }
    });
    System::new([process]).timing(SECOND)
}

#[test]
fn elapsed_time_can_span_the_whole_range_of_the_firing_timer() {
    // When timer 1 (1 to 3) fires first, timer 2 (2 to 4) may be due at once, so it comes before or after timer 3
    // (now): 1 3 2, 1 2 3. When timer 2 fires first, nothing else is due when timer 1 has armed timer 3: 2 1 3. None;
    // 1, 1 3, 1 3 2, 1 2, 1 2 3; 2, 2 1, 2 1 3: a tree.
    let system = timers_and_one_for_now([1..3, 2..4]).sometimes("2 before 3").that(is_in(0, [1, 2, 3]));
    counted(&system, 9, 9);
}

#[test]
fn elapsed_time_never_exceeds_the_first_deadline() {
    // Timer 1 (1 to 5) can fire first only up to 3, because timer 2 (2 to 3) is armed. Timer 3 (4 to 6) is then not yet
    // due, and cannot precede timer 4 (now). The orders: 1 4 2 3, 1 4 3 2, 1 2 4 3; 2 1 4 3, 2 1 3 4, 2 3 1 4. (The
    // second is impossible with a real clock, but each timer's bounds are tracked separately.) None; 1, 1 4, 1 4 2, 1 4
    // 3, 1 2, 1 2 4, and three complete orders; 2, 2 1, 2 1 4, 2 1 3, 2 3, 2 3 1, and three complete orders.
    let three_before_four = |fired: &[u8]| fired.starts_with(&[1, 3]) || fired.starts_with(&[1, 2, 3]);
    let system = timers_and_one_for_now([1..5, 2..3, 4..6])
        .sometimes("3 before 4")
        .that(is_in(0, [2, 1, 3, 4]))
        .always("not after 1 came first")
        .processes(move |p| p.states().all(|(_, fired)| !three_before_four(fired)));
    counted(&system, 19, 19);
}

#[test]
fn the_messages_of_a_crashed_process_do_not_arrive_later() {
    // Process 0 sends 7 and may stop, process 1 has a timer (1) due after a second.
    //   up: [] {7} (it arrives, stop); [7] (timer, stop); [7, 1] (stop)
    //   stopped: [] {7} (it arrives; the timer, and the 7 is gone); [7] (timer); [7, 1]; [1]
    let receiver = Toy::with_timers([(1, 1..1)]).on_message(|it, _, message| it.state.push(message));
    let system = System::new([Toy::sending([(1, 7)]), receiver])
        .timing(SECOND)
        .crash_stop(Faults::at_most(1).among([0]))
        .sometimes("lost")
        .everything(|view| view.messages.count() == 0 && view.processes.get(Id::from(1)).state() == Some(&vec![1]))
        .always("not late")
        .processes(|p| p.get(Id::from(1)).state() != Some(&vec![1, 7]))
        .always("a timeout without a message tells of the crash")
        .everything(|view| view.spent.stops == 1 || view.processes.get(Id::from(1)).state() != Some(&vec![1]));
    counted(&system, 7, 9);
}

#[test]
fn time_waits_for_each_message_of_a_process_that_is_up() {
    // Processes 0 and 1 send 1 and 2 to process 2. Its timer (9) waits for the 1, and for the 2 unless process 1 stops.
    // By what process 2 has received, with process 1 up: nothing (3 steps), 1 (2), 2 (2), both (timer, stop), fired
    // (stop). Stopped: nothing (2), 1 (the 2, the timer), 2 (1), both (1), fired after 1, fired after both.
    let receiver = Toy::with_timers([(9, 1..1)]).on_message(|it, _, message| it.keep_once(message));
    let system = System::new([Toy::sending([(2, 1)]), Toy::sending([(2, 2)]), receiver])
        .timing(SECOND)
        .crash_stop(Faults::at_most(1).among([1]))
        .sometimes("without the 2")
        .that(is_in(2, [1, 9]))
        .always("never without the 1")
        .processes(|p| p.get(Id::from(2)).state().is_none_or(|kept| !kept.contains(&9) || kept.contains(&1)));
    counted(&system, 11, 17);
}

#[test]
fn messages_to_a_process_that_is_down_do_not_arrive_later() {
    // Process 0 sends 7 to process 1 and has a timer. Process 1 may crash and recover, so messages may be lost.
    // No crash:  armed {7} (arrives, lost, crash); armed [7] and [] (timer, crash); fired [7] and [] (crash)
    // Down:      armed {7} (lost, timer drops it, recovery); armed (timer, recovery); fired (recovery)
    // Recovered: armed {7} (arrives, lost); armed [7] and [] (timer); fired [7] and []
    // So 5 + 3 + 5 states, and (3 + 2x2 + 2x1) + (3 + 2 + 1) + (2 + 2x1) steps.
    let system = System::new([sender_with_timer(1), Toy::keeping()])
        .network(Network::unordered().loss(Limit::Unlimited))
        .timing(SECOND)
        .crash_recovery(Faults::at_most(1).among([1]))
        .sometimes("received after the recovery")
        .everything(|view| view.spent.crashes == 1 && view.processes.get(Id::from(1)).state() == Some(&vec![7]))
        .always("nothing arrives late")
        .everything(|view| view.messages.count() == 0 || !view.processes.get(Id::from(0)).timers.is_empty());
    counted(&system, 13, 20);
}

#[test]
fn a_timer_without_firings_left_does_not_block_others() {
    // The first timer is armed again at once, for now; it fires once. The second is due later and fires all the same.
    // None; the first; both.
    let system = System::new([Toy::with_timers([(1, 0..0), (2, 5..5)]).on_timeout(|it, timer| {
        it.state.push(timer);
        it.arm(timer, 0..0);
    })]);
    let system = system.timing(SECOND).firings(1);
    counted(&system.finally("both").that(is_in(0, [1, 2])), 3, 3);
}

fn is_stable(stable: bool) -> Predicate<Toy, ()> {
    everything(move |view| view.spent.stable == stable)
}

#[test]
fn in_partial_synchrony_timers_wait_after_stabilization() {
    // The 7 in flight or received, the timer armed or fired, not yet synchronous or so: 8 states.
    // Not yet: 3 + 2 + 2 + 1 steps; synchronous: the timer waits for the message: 1 + 1 + 1 + 0.
    let system = System::new([sender_with_timer(5), Toy::keeping()])
        .timing(IN_THE_END)
        .sometimes("fired while the message was under way")
        .everything(|view| view.processes.get(Id::from(0)).timers.is_empty() && view.messages.count() == 1)
        .finally("synchronous")
        .that(is_stable(true))
        .finally("received")
        .that(is_in(1, [7]));
    counted(&system, 8, 12);
}

#[test]
fn in_partial_synchrony_only_later_timers_keep_their_order() {
    // The request arms timer 1 for 1 and timer 2 for 2 seconds. Not yet synchronous: not asked (2 steps); none fired
    // (3), 1 (2), 2 (2), both in two orders (1 + 1). Synchronous: not asked (1), then none (1), 1 (1), 1 and 2. Asked
    // before, the part of each timer's time that has passed is unknown: none (2), 1 (1), 2 (1), in which the other one
    // is due at a later time than above or at once; 2 and 1.
    let armed = Toy::new()
        .on_request(|it, _| {
            it.arm(1, 1..1);
            it.arm(2, 2..2);
        })
        .on_timeout(|it, timer| it.state.push(timer));
    let system = System::new([armed])
        .timing(IN_THE_END)
        .script(0, Script::at_any_time([5]))
        .sometimes("in the wrong order")
        .that(is_in(0, [2, 1]))
        .finally("both")
        .processes(|p| p.states().all(|(_, fired)| fired.len() == 2));
    counted(&system, 14, 19);
}

#[test]
fn in_partial_synchrony_an_earlier_timer_may_still_have_time() {
    // Timer 1 (3) is armed from the start; the request arms timer 2 (1). Not yet synchronous: not asked, and none (3
    // steps) or 1 (2) fired; asked, and none (3), 1 (2), 2 (2), 1 2 (1), 2 1 (1). Synchronous, timer 1 has between no
    // time left and 3. Not asked: none (2), 1 (1). Asked before: none (2), from where either comes first: 1 (1), timer
    // 2 being due in at most 1; 2 (1), timer 1 in at most 3. Asked now: none (2), from where either comes first too: 1,
    // as before; 2 (1), timer 1 in at most 2. Asked after 1: 1 (1), timer 2 in 1. 1 2; 2 1.
    let process = Toy::with_timers([(1, 3..3)]).on_request(|it, _| it.arm(2, 1..1));
    let system = System::new([process])
        .timing(IN_THE_END)
        .script(0, Script::at_any_time([5]))
        .sometimes("it still has time")
        .processes(|p| {
            let armed = p.get(Id::from(0)).timers.get(&1);
            p.get(Id::from(0)).state() == Some(&vec![2]) && armed == Some(&Due { earliest: 0, latest: 2 })
        });
    counted(&system, 17, 26);
}
