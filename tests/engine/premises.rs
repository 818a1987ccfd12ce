//! An `always` with a premise applies only to states that satisfy it, and is vacuous if there are none.

use synod::check::{Options, Verdict, check};
use synod::stateright::{Checker, Model};
use synod::system::{Predicate, System};
use synod_tests::{Toy, everything, is_in, messages, processes};

/// Five states: process 1 receives a 1 and a 2, in any order.
fn two_messages() -> System<Toy> {
    System::new([Toy::sending([(1, 1), (1, 2)]), Toy::keeping()])
}

/// Process 1 has received `count` messages.
fn keeps(count: usize) -> Predicate<Toy, ()> {
    processes(move |p| p.get(1.into()).state().is_some_and(|kept| kept.len() == count))
}

#[test]
fn only_states_that_satisfy_the_premise_are_checked() {
    let first_is_one = || processes(|p| p.get(1.into()).state().is_some_and(|kept| kept.first() == Some(&1)));
    let system = two_messages().always("1 comes first").given(is_in(1, [1, 2])).that(first_is_one());
    check(&system).unique_states(5).generated_states(5).verified();
    // The counterexample ends in a state that satisfies the premise, not in the first that fails the conclusion.
    let system = two_messages().always("1 comes first").given(keeps(2)).that(first_is_one());
    check(&system).unique_states(5).generated_states(5).violates("1 comes first", 2);
}

#[test]
fn premise_and_conclusion_may_read_different_parts() {
    let in_flight = |count| messages(move |m| m.count() == count);
    let all_here = || everything(|view| view.messages.count() == 0);
    for premise in [keeps(2), in_flight(0), all_here()] {
        let system = two_messages().always("arrived").given(premise.clone()).that(in_flight(0));
        let system = system.always("kept").given(premise.clone()).that(keeps(2));
        let system = system.always("all here").given(premise).that(all_here());
        check(&system).unique_states(5).verified();
    }
}

#[test]
fn a_premise_that_never_holds_makes_the_property_vacuous() {
    for threads in [1, 2, 4] {
        let system = two_messages().always("vacuous").given(keeps(3)).that(keeps(0));
        let report = check(&system).threads(threads).unique_states(5).run();
        let property = report.property("vacuous");
        assert_eq!((report.verdict, property.verdict, property.steps), (Verdict::Violated, Verdict::Violated, None));
        let line = "always    vacuous: vacuous, because its premise never holds\n";
        assert!(report.to_string().contains(line), "{report}");
        // One state in the last level is enough, whichever thread finds it.
        check(&two_messages().always("once").given(is_in(1, [2, 1])).that(keeps(2))).threads(threads).verified();
    }
}

#[test]
fn an_incomplete_search_does_not_report_vacuity() {
    let system = two_messages().always("later").given(keeps(2)).that(keeps(2));
    let report = check(&system).options(Options { max_states: Some(1), ..Options::default() }).run();
    assert_eq!(report.property("later").verdict, Verdict::Incomplete);
    let system = system.always("no 2").processes(|p| p.states().all(|(_, kept)| !kept.contains(&2)));
    let report = check(&system).violates("no 2", 1);
    assert_eq!(report.property("later").verdict, Verdict::Incomplete);
}

#[test]
fn stateright_treats_premises_the_same_way() {
    let discovered = |conclusion| {
        let system = two_messages().always("given two").given(keeps(2)).that(conclusion);
        system.checker().spawn_bfs().join().discovery("given two").is_some()
    };
    assert!(!discovered(keeps(2)));
    assert!(discovered(is_in(1, [1, 2])));
}

#[test]
#[should_panic(expected = "`explore_while` does not accept a premise")]
fn a_state_constraint_rejects_a_premise() {
    let _ = two_messages().explore_while("few").given(keeps(1)).that(keeps(1));
}
