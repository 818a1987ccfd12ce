//! Pitfalls of liveness checking: joins, cycles, self-loops, stuttering, and weak versus strong fairness.

use super::{AT_REST, fails, holds, keeps};
use synod::system::{Fair, Fairness, Script, System};
use synod_tests::{Toy, is_in, processes};

/// A process whose periodic timer applies `next` to its state.
fn clock(next: impl Fn(&[u8]) -> Vec<u8> + Send + Sync + 'static) -> Toy {
    Toy::periodic(move |it| *it.state = next(it.state))
}

/// A run reaches 9 through 7 or through 8, and then alternates between 9 and 10.
fn join() -> System<Toy> {
    let process = clock(|state| match state {
        [7] | [8] | [10] => vec![9],
        [9] => vec![10],
        state => state.to_vec(),
    });
    let process = process.on_start(|it, _| it.out.choose_random("way", vec![7, 8])).on_choice(|it, way| {
        it.state.push(way);
        it.arm(1, 1..1);
    });
    System::new([process])
}

#[test]
fn a_run_that_misses_the_goal_is_found_although_it_joins_another() {
    // [], [7], [8], [9], [10]. A checker that remembers only that 9 was reached through 7 misses the other run, which
    // cycles without ever seeing 7.
    let report = fails(
        join().eventually("through 7").that(is_in(0, [7])),
        "through 7",
        &["p0 chooses 8 for way", "p0 times out: 1", "p0 times out: 1", "p0 times out: 1"],
        "the run repeats forever from step 3",
    );
    assert_eq!((report.unique, report.generated), (5, 7));
    // Both paths reach the join. From there 10 recurs, but does not persist.
    let circles = join().leads_to("9 leads to 10", is_in(0, [9]), is_in(0, [10]));
    holds(circles.eventually("the join").that(is_in(0, [9])));
    fails(
        join().eventually_always("10").that(is_in(0, [10])),
        "10",
        &["p0 chooses 7 for way", "p0 times out: 1", "p0 times out: 1", "p0 times out: 1"],
        "the run repeats forever from step 3",
    );
}

/// Process 0 toggles forever. Process 1 may get request 5.
fn starved() -> System<Toy> {
    let asked = Toy::new().on_request(|it, request| it.state.push(request));
    System::new([Toy::toggling(), asked]).script(1, Script::at_any_time([5])).eventually("asked").that(is_in(1, [5]))
}

#[test]
fn a_continuously_enabled_step_starves_without_fairness() {
    // Two toggle states, before or after the request. It is always enabled, so weak fairness is enough.
    let report = holds(starved());
    assert_eq!((report.unique, report.generated), (4, 7));
    fails(
        starved().fairness(Fair::Requests, Fairness::None),
        "asked",
        &["p0 times out: 1", "p0 times out: 1"],
        "the run repeats forever from step 1",
    );
}

#[test]
fn a_run_may_stutter_without_fairness() {
    let idle = starved().fairness(Fair::Requests, Fairness::None).fairness(Fair::Timers, Fairness::None);
    fails(idle, "asked", &[], AT_REST);
}

/// The first timer toggles the state. The second is armed in only one of the two states, and ends the run.
fn strong_only() -> System<Toy> {
    let process = Toy::new().on_start(|it, _| it.arm(1, 1..1)).on_timeout(|it, timer| match (timer, &it.state[..]) {
        (1, []) => {
            it.state.push(1);
            it.arm(1, 1..1);
            it.arm(2, 1..1);
        }
        (1, _) => {
            it.state.clear();
            it.arm(1, 1..1);
            it.out.cancel_timer(2);
        }
        _ => {
            it.state.push(2);
            it.out.cancel_timer(1);
        }
    });
    System::new([process]).eventually("done").that(keeps(0, 2))
}

#[test]
fn an_intermittently_enabled_step_needs_strong_fairness() {
    // [], [1], [1, 2]. In the cycle, the second timer is enabled infinitely often but never continuously.
    let report =
        fails(strong_only(), "done", &["p0 times out: 1", "p0 times out: 1"], "the run repeats forever from step 1");
    assert_eq!((report.unique, report.generated), (3, 4));
    holds(strong_only().fairness(Fair::Timers, Fairness::Strong));
}

#[test]
fn a_self_loop_counts_as_a_step() {
    // self_loop: the timer fires forever and changes nothing. If that were not a step, the timer would seem starved, no
    // run would be fair, and every property would hold.
    let self_loop = || System::new([clock(<[u8]>::to_vec)]);
    let report = fails(
        self_loop().eventually("a change").that(keeps(0, 1)),
        "a change",
        &["p0 times out: 1"],
        "the run repeats forever from step 1",
    );
    assert_eq!((report.unique, report.generated), (1, 2));
    // A self-loop does not starve other steps either.
    let asked = Toy::new().on_request(|it, request| it.state.push(request));
    let beside = System::new([clock(<[u8]>::to_vec), asked]).script(1, Script::at_any_time([5]));
    holds(beside.eventually("asked").that(is_in(1, [5])));
}

#[test]
fn a_terminating_run_must_reach_its_goal() {
    // stutter: one request, and then no step is enabled.
    let stutter = || {
        let process = Toy::new().on_request(|it, request| it.state.push(request));
        System::new([process]).script(0, Script::at_any_time([5]))
    };
    holds(stutter().eventually("asked").that(is_in(0, [5])));
    holds(stutter().eventually_always("asked").that(is_in(0, [5])));
    fails(stutter().eventually("more").that(keeps(0, 6)), "more", &["p0 is asked to 5"], AT_REST);
    fails(stutter().leads_to("back", keeps(0, 5), is_in(0, [])), "back", &["p0 is asked to 5"], AT_REST);
    fails(stutter().eventually_always("silent").that(is_in(0, [])), "silent", &["p0 is asked to 5"], AT_REST);
    // `eventually` is satisfied by the initial state, even if the predicate does not persist.
    holds(stutter().eventually("silent").that(is_in(0, [])));
}

#[test]
fn faults_do_not_have_to_happen() {
    // The process may stop, but a run need not include that.
    let system = System::new([Toy::new()]).crash_stop(1);
    fails(system.eventually("dead").processes(|p| p.states().count() == 0), "dead", &[], AT_REST);
}

#[test]
fn liveness_is_checked_on_runs_that_exhaust_a_budget() {
    // The timer fires exactly twice.
    let counting = || {
        let process = clock(|state| [state, &[1]].concat());
        System::new([process]).firings(2)
    };
    let fired = |times| processes(move |p| p.get(0.into()).state().is_some_and(|fired| fired.len() >= times));
    holds(counting().eventually("twice").that(fired(2)));
    fails(counting().eventually("thrice").that(fired(3)), "thrice", &["p0 times out: 1", "p0 times out: 1"], AT_REST);
}
