//! Mutants: deliberately wrong functions, each of which violates a law.

use kani::stand_in::assert_refuted;

use super::*;

/// This mutant follows Rudder's definition 3.5 (*Distributed Systems*, BU CS351, 2025): the clock catches up with the
/// message, but the receive event itself is not counted.
#[test]
fn a_receive_event_must_increment_the_clock() {
    assert_refuted("a cause has no smaller time", || {
        causes_have_smaller_times(tick, |clock, sent| clock.max(tick(sent)));
    });
}

#[test]
fn a_receive_event_must_catch_up_with_the_message() {
    assert_refuted("a cause has no smaller time", || causes_have_smaller_times(tick, |clock, _| tick(clock)));
}

#[test]
fn a_receive_event_must_not_move_the_clock_back() {
    assert_refuted("a cause has no smaller time", || causes_have_smaller_times(tick, |_, sent| tick(sent)));
}

#[test]
fn every_event_must_increment_the_clock() {
    assert_refuted("a cause has no smaller time", || causes_have_smaller_times(|clock| clock, receive));
}

#[test]
fn the_time_alone_does_not_distinguish_events() {
    assert_refuted("numbers are in another order", || {
        numbers_have_the_order_of_timestamps(|timestamp, _| timestamp.time);
    });
}
