//! State constraints (`explore_while`).

use synod::check::{Verdict, check};
use synod::system::{Predicate, System};
use synod_tests::{Toy, counted, is_in, processes};

/// Its timer fires for ever, and it counts.
fn counter() -> System<Toy> {
    System::new([Toy::periodic(|it| it.state.push(1))])
}

fn at_most(count: usize) -> Predicate<Toy, ()> {
    processes(move |p| p.states().all(|(_, fired)| fired.len() <= count))
}

#[test]
fn a_constraint_excludes_states_that_violate_it() {
    // 0, 1, 2, 3; the step to 4 is not taken.
    let system = counter()
        .explore_while("at most three firings")
        .that(at_most(3))
        .always("at most three")
        .that(at_most(3))
        .sometimes("three")
        .that(is_in(0, [1, 1, 1]));
    let report = counted(&system, 4, 4);
    assert!(report.assumptions.contains(&"explored only while at most three firings".to_string()));
}

#[test]
fn the_report_counts_the_states_outside_and_names_the_invariants_that_fail_there() {
    let system = counter().explore_while("three").that(at_most(3)).always("at most four").that(at_most(4));
    let last = |system: &System<Toy>, threads| check(system).threads(threads).verified().assumptions.pop().unwrap();
    let excluded = "excluding 1 state just outside the constraint";
    assert_eq!(last(&system, 1), excluded);
    let system = system.always("at most three").that(at_most(3));
    for threads in [1, 3] {
        assert_eq!(last(&system, threads), format!("{excluded}, with violations of \"at most three\""));
    }
}

#[test]
fn skipping_the_excluded_states_changes_only_their_description() {
    let system = counter().explore_while("three").that(at_most(3)).always("at most three").that(at_most(3));
    let (mut full, skipped) = (check(&system).verified(), check(&system).skip_excluded_states().verified());
    assert!(full.violations_outside_constraint().is_some());
    full.assumptions.pop();
    assert_eq!((skipped.unique, skipped.generated, skipped.assumptions), (4, full.generated, full.assumptions));
}

#[test]
fn a_state_outside_counts_once_however_many_steps_lead_to_it() {
    // Four steps leave (1, 0) and (0, 1), and two of them lead to (1, 1).
    let toy = || Toy::periodic(|it| it.state.push(1));
    let at_most_one = || processes(|p| p.states().map(|(_, fired): (_, &Vec<_>)| fired.len()).sum::<usize>() <= 1);
    let system = System::new([toy(), toy()]).explore_while("one").that(at_most_one()).always("one").that(at_most_one());
    for threads in [1, 3] {
        let report = check(&system).threads(threads).verified();
        let expected = "excluding 3 states just outside the constraint, with violations of \"one\"";
        assert_eq!(report.violations_outside_constraint(), Some(expected));
    }
}

#[test]
fn constraints_are_conjoined() {
    counted(&counter().explore_while("five").that(at_most(5)).explore_while("two").that(at_most(2)), 3, 3);
    counted(&counter().explore_while("two").that(at_most(2)).explore_while("five").that(at_most(5)), 3, 3);
}

#[test]
fn a_state_at_the_edge_of_a_constraint_is_not_quiescent() {
    // Each state has a step that changes it, though the last of them is not taken.
    let system = counter().explore_while("at most three firings").that(at_most(3)).finally("counted").that(at_most(3));
    let report = check(&system).run();
    assert_eq!((report.verdict, report.unique, report.quiescent), (Verdict::Violated, 4, false));
}

#[test]
fn without_a_constraint_an_infinite_system_is_incomplete() {
    let report = check(&counter()).max_states(1000).run();
    assert_eq!(report.verdict, Verdict::Incomplete);
    assert!(report.unique > 1000);
}

#[test]
#[should_panic(expected = "excludes the initial state")]
fn a_constraint_that_excludes_the_initial_state_is_refused() {
    let system = counter().explore_while("nothing").processes(|_| false).always("anything").processes(|_| false);
    check(&system).verified();
}
