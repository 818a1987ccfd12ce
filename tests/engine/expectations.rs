//! Each assertion on a check fails when it is not met.

use synod::check::check;
use synod::system::{NO_PANIC, Script, System};
use synod_tests::{Toy, is_in};

/// Five unique and five generated states; every property holds.
fn two_messages() -> System<Toy> {
    System::new([Toy::sending([(1, 1), (1, 2)]), Toy::keeping()]).sometimes("overtaken").that(is_in(1, [2, 1]))
}

/// Adds two violated properties: the first in two steps, the second in one.
fn violated() -> System<Toy> {
    two_messages()
        .always("not both")
        .processes(|p| p.states().all(|(_, kept)| kept.len() < 2))
        .always("no 2")
        .processes(|p| p.states().all(|(_, kept)| !kept.contains(&2)))
}

#[test]
fn correct_expectations_pass() {
    check(&two_messages()).unique_states(5).generated_states(5).verified();
    check(&violated()).unique_states(5).generated_states(5).violates("no 2", 1);
}

#[test]
#[should_panic(expected = "expected 6 states, but verified: 5 states, 5 generated")]
fn a_wrong_state_count_fails() {
    check(&two_messages()).unique_states(6).verified();
}

#[test]
#[should_panic(expected = "expected 4 generated, but verified: 5 states, 5 generated")]
fn a_wrong_generated_count_fails() {
    check(&two_messages()).generated_states(4).verified();
}

#[test]
#[should_panic(expected = "expected 4 states, but violated: 5 states")]
fn a_wrong_state_count_fails_for_a_violated_system() {
    check(&violated()).unique_states(4).violates("no 2", 1);
}

#[test]
#[should_panic(expected = "no 2 is violated by:\n   1  deliver   p0 → p1  2\n")]
fn verified_fails_on_a_violation() {
    check(&violated()).verified();
}

#[test]
#[should_panic(expected = "\"no 2\" to be violated in 2 steps")]
fn violates_fails_on_a_wrong_length() {
    check(&violated()).violates("no 2", 2);
}

#[test]
#[should_panic(expected = "\"not both\" to be violated in 2 steps")]
fn violates_fails_if_another_violation_comes_first() {
    check(&violated()).violates("not both", 2);
}

#[test]
#[should_panic(expected = "\"no 3\" to be violated in 1 steps")]
fn violates_fails_on_an_unknown_property() {
    check(&violated()).violates("no 3", 1);
}

#[test]
#[should_panic(expected = "\"overtaken\" to be violated in 2 steps, but verified")]
fn violates_fails_if_the_property_holds() {
    check(&two_messages()).violates("overtaken", 2);
}

#[test]
fn violated_accepts_any_length() {
    check(&violated()).violated("no 2");
    // An unreached `sometimes` has no trace.
    check(&two_messages().sometimes("a 3").that(is_in(1, [3]))).violated("a 3");
}

#[test]
#[should_panic(expected = "\"not both\" to be violated, but")]
fn violated_fails_if_another_violation_comes_first() {
    check(&violated()).violated("not both");
}

#[test]
#[should_panic(expected = "sometimes a 3: never reached")]
fn verified_fails_on_an_unreached_sometimes() {
    check(&two_messages().sometimes("a 3").that(is_in(1, [3]))).verified();
}

#[test]
#[should_panic(expected = "always    no panic: violated (1 step)")]
fn verified_fails_on_a_handler_panic() {
    let system = System::new([Toy::new().on_request(|_, _| panic!("no"))]).script(0, Script::at_any_time([1]));
    check(&system).verified();
}

#[test]
#[should_panic(expected = "the system has no property \"no 3\"")]
fn looking_up_an_unknown_property_panics() {
    check(&violated()).run().property("no 3");
}

#[test]
#[should_panic(expected = "`threads` is 0")]
fn zero_threads_are_refused() {
    check(&two_messages()).threads(0).verified();
}

#[test]
fn every_system_has_the_no_panic_property() {
    let report = check(&two_messages()).verified();
    assert_eq!(report.properties.last().map(|property| property.name), Some(NO_PANIC));
}
