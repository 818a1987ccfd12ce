//! Mutants: deliberately wrong functions, each of which violates a law.

use kani::stand_in::assert_refuted;

use super::*;

/// As Rudder's definition 3.5 has it (*Distributed Systems*, BU CS351, 2025): the clock is moved up to the message, and
/// the receipt is not counted.
#[test]
fn a_receipt_counts() {
    assert_refuted("a cause has no smaller time", || {
        causes_have_smaller_times(tick, |clock, sent| clock.max(tick(sent)));
    });
}

#[test]
fn a_receipt_moves_the_clock_up() {
    assert_refuted("a cause has no smaller time", || causes_have_smaller_times(tick, |clock, _| tick(clock)));
}

#[test]
fn a_receipt_does_not_move_the_clock_back() {
    assert_refuted("a cause has no smaller time", || causes_have_smaller_times(tick, |_, sent| tick(sent)));
}

#[test]
fn every_event_counts() {
    assert_refuted("a cause has no smaller time", || causes_have_smaller_times(|clock| clock, receive));
}

#[test]
fn the_time_alone_does_not_tell_events_apart() {
    assert_refuted("numbers are in another order", || {
        numbers_have_the_order_of_timestamps(|timestamp, _| timestamp.time);
    });
}
