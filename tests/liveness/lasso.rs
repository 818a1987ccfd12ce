//! How lassos are printed and drawn.

use synod::check::check;
use synod::system::{System, svg};
use synod_tests::{Toy, is_in};

/// The timer counts to three and then alternates between two and three.
fn system() -> System<Toy> {
    let process = Toy::periodic(|it| match it.state.len() {
        3 => it.state.truncate(2),
        _ => it.state.push(1),
    });
    System::new([process])
}

#[test]
fn a_lasso_shows_where_its_cycle_starts() {
    // Two steps lead to the cycle; the third and fourth repeat forever.
    let report = check(&system().eventually("four").that(is_in(0, [1; 4]))).violates("four", 4);
    let text = report.to_string();
    for line in [
        "violated: 4 states",
        "eventually four: violated (4 steps)",
        "four is violated by:\n   1  timeout   p0 times out: 1",
        "   4  timeout   p0 times out: 1\n",
        "timers  sets 1\n      the run repeats forever from step 3\n      final state:\n      p0 up      [1, 1]",
    ] {
        assert!(text.contains(line), "{line:?} is missing in\n{text}");
    }
    let trace = report.property("four").trace.as_ref().expect("the run");
    assert_eq!((trace.steps.len(), trace.loop_start), (4, Some(3)));
    assert!(svg(trace).contains("the run repeats forever from step 3"));
}

#[test]
fn a_stuttering_run_is_shown_as_staying_forever() {
    let idle = System::new([Toy::with_timers([(1, 1..1)])]).eventually("two").that(is_in(0, [2]));
    let report = check(&idle).violates("two", 1);
    let text = report.to_string();
    let end = "state   [] → [1]\n      the run can stay in this state forever\n      final state:";
    assert!(text.contains(end), "{text}");
    let trace = report.property("two").trace.as_ref().expect("the run");
    assert_eq!(trace.loop_start, Some(2));
    assert!(svg(trace).contains("the run can stay in this state forever"));
    // The same holds if the initial state has no steps.
    let report = check(&System::new([Toy::new()]).eventually("two").that(is_in(0, [2]))).violates("two", 0);
    let trace = report.property("two").trace.as_ref().expect("the run");
    assert!(trace.steps.is_empty() && trace.continuation().is_some() && svg(trace).contains("stay in this state"));
}

#[test]
fn the_shortest_violation_of_several_properties_is_shown() {
    let system = system()
        .eventually("four")
        .that(is_in(0, [1; 4]))
        .eventually_always("one")
        .that(is_in(0, [1]))
        .always_possibly("nothing")
        .that(is_in(0, []))
        .eventually("three")
        .that(is_in(0, [1; 3]));
    let report = check(&system).violates("nothing", 1);
    let verdict = |name| (report.property(name).verdict.name(), report.property(name).steps);
    assert_eq!(verdict("four"), ("violated", Some(4)));
    assert_eq!(verdict("one"), ("violated", Some(4)));
    assert_eq!(verdict("three"), ("verified", None));
}
