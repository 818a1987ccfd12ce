//! The kinds of liveness property and how they differ.

use super::{AT_REST, fails, holds, judged, keeps};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::Duration;
use synod::check::{Vacuity, Verdict, check};
use synod::system::{Fair, Fairness, Faults, Kind, Limit, NO_PANIC, Network, Property, Script, System, Timing};
use synod_tests::{Toy, is_in, processes};

/// A timer sets the state to [1], and back to [], for ever.
fn flips() -> System<Toy> {
    System::new([Toy::toggling()])
}

#[test]
fn a_toggling_predicate_recurs_but_is_not_eventually_always() {
    let report = fails(
        flips().eventually_always("stays").that(is_in(0, [1])),
        "stays",
        &["p0 times out: 1", "p0 times out: 1"],
        "the run repeats forever from step 1",
    );
    assert_eq!((report.unique, report.generated), (2, 3));
    holds(
        flips()
            .eventually("1")
            .that(is_in(0, [1]))
            .leads_to("to and fro", is_in(0, [1]), is_in(0, []))
            .leads_to("fro and to", is_in(0, []), is_in(0, [1]))
            .eventually_always("one or the other")
            .processes(|_| true),
    );
}

#[test]
fn toggling_may_stop_without_fairness() {
    // The run may stay in [] or in [1]; each violates one of the properties.
    let unfair = flips().fairness(Fair::Timers, Fairness::None);
    fails(unfair.eventually_always("stays").that(is_in(0, [1])), "stays", &[], AT_REST);
    let unfair = flips().fairness(Fair::Timers, Fairness::None);
    fails(unfair.eventually_always("goes").that(is_in(0, [])), "goes", &["p0 times out: 1"], AT_REST);
}

#[test]
fn eventually_always_depends_on_the_final_state() {
    // Counts to three and stops. The count ends at 3, and is 1 only temporarily.
    let counting = || System::new([Toy::counting_to(3)]);
    holds(counting().eventually_always("three").that(is_in(0, [1; 3])));
    let all = ["p0 times out: 1"; 3];
    fails(counting().eventually_always("one").that(is_in(0, [1])), "one", &all, AT_REST);
    holds(counting().eventually("one").that(is_in(0, [1])));
}

/// Toggles until request 9 stops it.
fn trap() -> System<Toy> {
    let process = Toy::toggling().on_request(|it, request| {
        *it.state = vec![request];
        it.out.cancel_timer(1);
    });
    System::new([process]).script(0, Script::at_any_time([9]))
}

#[test]
fn always_possibly_needs_no_fairness_but_fails_in_a_trap() {
    let unfair = || flips().fairness(Fair::Timers, Fairness::None);
    holds(unfair().always_possibly("1").that(is_in(0, [1])).always_possibly("nothing").that(is_in(0, [])));
    let report = judged(&trap().always_possibly("1").that(is_in(0, [1])));
    assert!(report.unique == 3 && report.violates("1", 1), "{report}");
    let trace = report.property("1").trace.as_ref().expect("the run into the trap");
    assert_eq!((trace.steps[0].text.as_str(), trace.continuation()), ("p0 is asked to 9", None));
    // The trap is always reachable, and fairness forces it. An impossible goal fails in the initial state.
    holds(trap().always_possibly("9").that(is_in(0, [9])).eventually_always("9 stays").that(is_in(0, [9])));
    assert_eq!(judged(&trap().always_possibly("7").that(is_in(0, [7]))).property("7").steps, Some(0));
}

#[test]
fn a_premise_must_hold_somewhere() {
    let report = judged(&flips().leads_to("vacuous", is_in(0, [7]), is_in(0, [8])));
    assert_eq!((report.verdict, report.property("vacuous").vacuity()), (Verdict::Violated, Some(Vacuity::Premise)));
    // `leads_to` is satisfied at once if the premise and the conclusion hold together.
    holds(flips().leads_to("at once", is_in(0, [1]), is_in(0, [1])));
    fails(
        flips().leads_to("nowhere", is_in(0, [1]), is_in(0, [8])),
        "nowhere",
        &["p0 times out: 1", "p0 times out: 1", "p0 times out: 1"],
        "the run repeats forever from step 2",
    );
}

#[test]
fn a_conclusion_before_the_premise_does_not_count() {
    // The conclusion holds at first and never again after the premise.
    let stop = || {
        let process = Toy::new().on_request(|it, request| *it.state = vec![request]);
        System::new([process]).script(0, Script::at_any_time([5]))
    };
    fails(stop().leads_to("back", is_in(0, [5]), is_in(0, [])), "back", &["p0 is asked to 5"], AT_REST);
    holds(stop().leads_to("on", is_in(0, []), is_in(0, [5])));
}

#[test]
fn a_crashed_process_recovers_under_fair_recovery() {
    let system = || {
        let network = Network::unordered().loss(Limit::Unlimited);
        let down = processes(|p| p.states().count() == 0);
        let up = processes(|p| p.states().count() == 1);
        let crashes = Faults::unlimited();
        System::new([Toy::new()]).network(network).crash_recovery(crashes).leads_to("recovers", down, up)
    };
    holds(system().fair_recovery());
    holds(system().fairness(Fair::Recovery, Fairness::Strong));
    fails(system(), "recovers", &["p0 crashes"], AT_REST);
    // Crashes are never required, but they may recur forever.
    let stays_up = |system: System<Toy>| system.eventually_always("up").processes(|p| p.states().count() == 1);
    let crashing = stays_up(system().fair_recovery());
    fails(crashing, "up", &["p0 crashes", "p0 recovers"], "the run repeats forever from step 1");
}

#[test]
fn a_partially_synchronous_system_eventually_stabilizes() {
    let timing = Timing::PartiallySynchronous { unit: Duration::from_secs(1) };
    let system = System::new([Toy::with_timers([(1, 1..1)])]).timing(timing);
    holds(
        system
            .eventually_always("synchronous")
            .everything(|view| view.spent.stable)
            .eventually("the timer")
            .that(keeps(0, 1)),
    );
}

#[test]
fn fairness_forces_a_choice_but_not_its_outcome() {
    let choosing = || {
        let start = Toy::new().on_start(|it, _| it.out.choose_random("way", vec![1, 2]));
        // Outcome 2 repeats the choice.
        let process = start.on_choice(|it, value| match value {
            1 => it.keep_once(1),
            _ => it.out.choose_random("way", vec![1, 2]),
        });
        System::new([process])
    };
    for fairness in [Fairness::Weak, Fairness::Strong] {
        let system = choosing().fairness(Fair::Choices, fairness).eventually("1").that(keeps(0, 1));
        fails(system, "1", &["p0 chooses 2 for way"], "the run repeats forever from step 1");
    }
    let unfair = choosing().fairness(Fair::Choices, Fairness::None).eventually("1").that(keeps(0, 1));
    fails(unfair, "1", &[], AT_REST);
}

#[test]
fn only_always_and_leads_to_take_a_premise() {
    let property = |kind, premise| Property { name: "p", kind, predicate: processes(|_| true), premise };
    let refused = [
        property(Kind::Eventually, Some(processes(|_| true))),
        property(Kind::LeadsTo, None),
        Property { name: "p", ..Property::new("p", Kind::LeadsTo, processes(|_| true)) },
    ];
    for property in refused {
        let message = catch_unwind(AssertUnwindSafe(|| flips().property(property))).err().expect("it is refused");
        let message = message.downcast::<String>().expect("a message");
        assert!(message.contains("`leads_to` requires a premise, `always` may have one"), "{message}");
    }
}

#[test]
fn a_panicking_predicate_violates_no_panic() {
    let picky = |kept: &Vec<u8>| assert!(kept.is_empty(), "a flip");
    let picky = move || processes(move |p| p.states().map(|(_, kept)| picky(kept)).count() == 0);
    let systems = [
        flips().eventually("never").that(picky()),
        flips().leads_to("premise", picky(), is_in(0, [7])),
        flips().leads_to("conclusion", is_in(0, [7]), picky()),
    ];
    for system in systems {
        let report = check(&system).violates(NO_PANIC, 1);
        assert_eq!(report.properties[0].verdict, Verdict::Incomplete);
        assert_eq!(report.panic.as_deref(), Some("a flip"));
    }
}
