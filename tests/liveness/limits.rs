//! In an incomplete state space, liveness is undecided unless a counterexample is found.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use synod::check::{Limit, Options, Undecided, Verdict, check};
use synod::system::System;
use synod_tests::{Toy, is_in, processes};

/// A timer counts, without end.
fn counting() -> System<Toy> {
    let process = Toy::periodic(|it| it.state.push(1));
    System::new([process])
}

#[test]
fn a_state_constraint_leaves_liveness_undecided() {
    let cut = || counting().explore_while("at most five").processes(|p| p.states().all(|(_, it)| it.len() <= 5));
    let system = cut()
        .eventually("six")
        .that(is_in(0, [1; 6]))
        .eventually("three")
        .that(is_in(0, [1; 3]))
        .always_possibly("seven")
        .that(is_in(0, [1; 7]))
        .always("at most six")
        .processes(|p| p.states().all(|(_, it)| it.len() <= 6));
    let report = check(&system).run();
    assert_eq!((report.verdict, report.limit, report.unique), (Verdict::Incomplete, None, 6));
    let verdict = |name| report.property(name).verdict;
    assert_eq!((verdict("six"), verdict("seven")), (Verdict::Incomplete, Verdict::Incomplete));
    let why = |name| report.property(name).undecided;
    assert_eq!((why("six"), why("seven"), why("at most six")), (Some(Undecided::Cut), Some(Undecided::Cut), None));
    let text = report.to_string();
    assert!(text.contains("this proves nothing: the search finished, but a liveness property is undecided"), "{text}");
    assert!(text.contains("six: incomplete, because a state constraint truncates runs"), "{text}");
    assert_eq!(verdict("at most six"), Verdict::Verified);
    // Every run reaches three, but the checker considers only whether any state was excluded.
    assert_eq!(verdict("three"), Verdict::Incomplete);
    // A constraint that excludes nothing leaves nothing undecided.
    let wide = counting().firings(2).explore_while("at most five").processes(|_| true);
    check(&wide.eventually("two").that(is_in(0, [1; 2]))).verified();
}

#[test]
fn a_lasso_within_a_state_constraint_is_a_violation() {
    // A fair timer leads out of the explored states, so no cycle remains. Without fairness, the run can stutter.
    use synod::system::{Fair, Fairness};
    let two = || {
        let cut = counting().explore_while("at most five");
        cut.processes(|p| p.states().all(|(_, it)| it.len() <= 5)).eventually("six").that(is_in(0, [1; 6]))
    };
    assert_eq!(check(&two()).run().verdict, Verdict::Incomplete);
    check(&two().fairness(Fair::Timers, Fairness::None)).violates("six", 0);
}

#[test]
fn an_incomplete_search_leaves_liveness_undecided() {
    let system = counting().eventually("three").that(is_in(0, [1; 3])).eventually("never").processes(|_| false);
    let report = check(&system).max_steps(9).run();
    assert_eq!((report.verdict, report.limit), (Verdict::Incomplete, Some(Limit::Depth)));
    assert!(report.properties.iter().all(|property| property.verdict == Verdict::Incomplete));
    assert!(report.properties.iter().all(|property| property.undecided.is_none()), "the limit is the reason");
    // So does a safety violation that ends the search.
    let violated = system.always("fewer").processes(|p| p.states().all(|(_, it)| it.len() < 5));
    let report = check(&violated).violates("fewer", 5);
    assert_eq!(report.property("three").verdict, Verdict::Incomplete);
}

#[test]
fn an_interrupt_stops_the_liveness_check() {
    // The search evaluates the property once in each of its 1000 states; the second time is when the graph is built.
    let process = || Toy::counting_to(9);
    let interrupted_by = |flag: Arc<AtomicBool>| {
        let evaluations = AtomicUsize::new(0);
        System::new([process(), process(), process()])
            .eventually("all nine")
            .everything(move |view| {
                flag.fetch_or(evaluations.fetch_add(1, Ordering::Relaxed) >= 1000, Ordering::Relaxed);
                view.processes.states().all(|(_, it)| it.len() == 9)
            })
            .sometimes("one")
            .that(processes(|p| p.states().any(|(_, it)| it.len() == 1)))
    };
    check(&interrupted_by(Arc::default())).unique_states(1000).verified();
    let interrupt = Arc::new(AtomicBool::new(false));
    let options = Options { interrupt: Some(interrupt.clone()), threads: 2.try_into().ok(), ..Options::default() };
    let report = check(&interrupted_by(interrupt)).options(options).run();
    assert_eq!((report.verdict, report.limit, report.unique), (Verdict::Incomplete, Some(Limit::Interrupt), 1000));
    assert_eq!(report.property("all nine").verdict, Verdict::Incomplete);
    // The verdicts of the search itself are kept.
    assert_eq!(report.property("one").verdict, Verdict::Verified);
}
