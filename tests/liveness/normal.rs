//! Liveness with a normal form: infinite runs become cycles, and fairness refers to the concrete states.

use super::keeps;
use synod::check::{Report, Undecided, Verdict, check};
use synod::system::{Fair, Fairness, Life, Parts, Process, Script, System};
use synod_tests::{Toy, is_in};

fn state(process: &mut Process<Toy>) -> &mut Vec<u8> {
    match &mut process.life {
        Life::Up(state) => state,
        _ => panic!("nobody dies here"),
    }
}

/// Checks with one and three threads, and asserts equal results.
fn judged(system: &System<Toy>) -> Report {
    let [alone, report] = [1, 3].map(|threads| check(system).threads(threads).run());
    for (one, other) in alone.properties.iter().zip(&report.properties) {
        assert_eq!((one.verdict, one.steps, &one.trace), (other.verdict, other.steps, &other.trace));
    }
    alone
}

/// One process counts forever, in eight bits so that the unreduced system is finite. Another may get request 5.
fn counting() -> System<Toy> {
    let counter = Toy::new()
        .on_start(|it, _| {
            it.state.push(0);
            it.arm(1, 1..1);
        })
        .on_timeout(|it, timer| {
            it.state[0] = it.state[0].wrapping_add(1);
            it.arm(timer, 1..1);
        });
    let asked = Toy::new().on_request(|it, request| it.state.push(request));
    System::new([counter, asked]).script(1, Script::at_any_time([5]))
}

/// Only whether the count is even matters.
fn parity(parts: &mut Parts<Toy, ()>) {
    state(&mut parts.processes[0])[0] %= 2;
}

#[test]
fn a_normal_form_turns_an_endless_count_into_a_short_cycle() {
    let even = |system: System<Toy>| {
        system.eventually_always("even").processes(|p| p.get(0.into()).state().is_some_and(|count| count[0] % 2 == 0))
    };
    // Requested or not, times 256 counts or two. Fairness forces the request before the cycle.
    let plain = judged(&even(counting()));
    assert_eq!((plain.unique, plain.property("even").steps), (512, Some(257)));
    let report = judged(&even(counting()).normalize("parity", parity));
    assert_eq!((report.unique, report.property("even").steps), (4, Some(3)), "{report}");
    // The trace has concrete states: the count does not go back.
    let trace = report.property("even").trace.as_ref().expect("the run");
    assert_eq!(trace.loop_start, Some(2));
    assert!(trace.state.starts_with("p0 up      [2]"), "{}", trace.state);
}

#[test]
fn fairness_still_applies_under_a_normal_form() {
    let asked = || counting().eventually("asked").that(is_in(1, [5])).normalize("parity", parity);
    assert_eq!(judged(&asked()).verdict, Verdict::Verified);
    let unfair = judged(&asked().fairness(Fair::Requests, Fairness::None));
    assert_eq!(unfair.property("asked").steps, Some(2), "{unfair}");
    let never = judged(&counting().always_possibly("6").that(is_in(1, [6])).normalize("parity", parity));
    assert_eq!((never.property("6").verdict, never.property("6").steps), (Verdict::Violated, Some(0)));
    let possibly = counting().always_possibly("5").that(is_in(1, [5])).normalize("parity", parity);
    assert_eq!(judged(&possibly).verdict, Verdict::Verified);
}

/// A timer counts modulo eight. At each count, `others` arms or cancels other timers, any of which reaches the goal.
fn rounds(others: impl Fn(&mut synod_tests::Turn<'_>, u8) + Send + Sync + 'static) -> System<Toy> {
    let process = Toy::new()
        .on_start(|it, _| {
            it.state.push(0);
            it.arm(100, 1..1);
            it.arm(5, 1..1);
        })
        .on_timeout(move |it, timer| {
            if timer < 8 {
                *it.state = vec![9];
                it.out.cancel_timer(100);
                (0..8).for_each(|other| it.out.cancel_timer(other));
            } else {
                let count = (it.state[0] + 1) % 8;
                it.state[0] = count;
                it.arm(100, 1..1);
                others(it, count);
            }
        });
    System::new([process]).eventually("the goal").that(keeps(0, 9))
}

/// Makes the current count zero, and renames the timers by their distance from it.
fn from_here(parts: &mut Parts<Toy, ()>) {
    let process = &mut parts.processes[0];
    let count = state(process)[0];
    if count < 8 {
        state(process)[0] = 0;
        let renamed = |timer: u8| if timer < 8 { (timer + 8 - count) % 8 } else { timer };
        process.timers = std::mem::take(&mut process.timers).into_iter().map(|(t, due)| (renamed(t), due)).collect();
    }
}

#[test]
fn a_timer_renamed_by_a_normal_form_gives_no_false_lasso() {
    // Timer 5 is always armed, so it eventually fires. The normal form renames it at each count, so it seems only
    // intermittently enabled, which would give a spurious lasso.
    let system = || rounds(|_, _| {});
    assert_eq!(judged(&system()).verdict, Verdict::Verified);
    let report = judged(&system().normalize("from here", from_here));
    assert_eq!((report.property("the goal").verdict, report.limit), (Verdict::Incomplete, None), "{report}");
    assert_eq!(report.property("the goal").undecided, Some(Undecided::NormalForm));
}

#[test]
fn timers_merged_by_a_normal_form_give_no_false_proof() {
    // Each count arms another timer and cancels the previous one, so none stays enabled or must fire. The normal form
    // shows one timer that is always enabled, which would hide the lasso.
    let system = || {
        rounds(|it, count| {
            it.out.cancel_timer((count + 4) % 8);
            it.arm((count + 5) % 8, 1..1);
        })
    };
    let plain = judged(&system());
    assert_eq!((plain.verdict, plain.property("the goal").steps), (Verdict::Violated, Some(8)), "{plain}");
    let report = judged(&system().normalize("from here", from_here));
    assert_eq!(report.property("the goal").verdict, Verdict::Incomplete, "{report}");
}
