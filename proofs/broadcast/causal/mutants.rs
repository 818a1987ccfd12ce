//! Mutants: deliberately wrong functions, each of which violates a law.

use kani::stand_in::assert_refuted;

use super::*;

const TOO_EARLY: &str = "a message is delivered before one that happened before it";

#[test]
fn readiness_must_not_be_constant() {
    assert_refuted(TOO_EARLY, || a_message_waits_for_what_happened_before_it(|_, _| true));
    assert_refuted("a message waits for nothing", || a_message_waits_for_what_happened_before_it(|_, _| false));
}

/// This mutant is correct if only one process broadcasts.
#[test]
fn readiness_must_check_every_clock_entry() {
    assert_refuted(TOO_EARLY, || {
        a_message_waits_for_what_happened_before_it(|before, delivered| {
            before.get(Id::from(0)) <= delivered.get(Id::from(0))
        });
    });
    assert_refuted(TOO_EARLY, || {
        messages_do_not_wait_for_each_other(|before, delivered| before.get(Id::from(0)) <= delivered.get(Id::from(0)));
    });
}

#[test]
fn a_message_waits_only_for_its_causal_predecessors() {
    assert_refuted("a message waits for nothing", || {
        a_message_waits_for_what_happened_before_it(|before, delivered| before == delivered);
    });
    assert_refuted("a message waits for what has been delivered", || {
        messages_do_not_wait_for_each_other(|before, delivered| before.at_most(delivered) && before != delivered);
    });
}

/// This mutant treats a concurrent clock as an earlier one.
#[test]
fn concurrent_dependencies_are_not_ready() {
    assert_refuted(TOO_EARLY, || {
        a_message_waits_for_what_happened_before_it(|before, delivered| {
            before.compare(delivered) != Some(std::cmp::Ordering::Greater)
        });
    });
}

/// The second mutant follows the first source, which never detects duplicates.
#[test]
fn a_delivered_message_is_recognized_as_a_duplicate() {
    assert_refuted("a message is delivered again", || {
        a_message_is_delivered_once(|sender, message, delivered| message.get(sender) + 1 < delivered.get(sender));
    });
    assert_refuted("a message is delivered again", || a_message_is_delivered_once(|_, _, _| false));
}

#[test]
fn the_next_message_is_not_a_duplicate() {
    assert_refuted("a message is taken for another", || {
        a_message_is_delivered_once(|sender, message, delivered| message.get(sender) <= delivered.get(sender));
    });
}
