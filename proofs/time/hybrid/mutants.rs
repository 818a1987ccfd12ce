//! Mutants: deliberately wrong functions, each of which violates a law.

use kani::stand_in::assert_refuted;

use super::*;

/// This mutant follows the physical clock even when that is set back.
#[test]
fn the_physical_clock_alone_violates_causality() {
    assert_refuted("a cause has no smaller timestamp", || {
        stamps_keep_the_order_and_about_the_time(|_, reading| Stamp { time: reading, count: 0 }, receive_any);
    });
}

#[test]
fn a_received_timestamp_must_be_merged() {
    assert_refuted("a cause has no smaller timestamp", || {
        stamps_keep_the_order_and_about_the_time(tick, |last, _, reading| tick(last, reading));
    });
}

/// This mutant increments the time itself, like a Lamport clock.
#[test]
fn events_at_the_same_time_must_increment_the_logical_counter() {
    assert_refuted("a timestamp is ahead of all clocks", || {
        stamps_keep_the_order_and_about_the_time(
            |last, reading| Stamp { time: reading.max(last.time + 1), count: 0 },
            receive_any,
        );
    });
}

#[test]
fn a_timestamp_must_keep_up_with_the_physical_clock() {
    assert_refuted("a timestamp is behind the clock", || {
        stamps_keep_the_order_and_about_the_time(|last, _| tick(last, 0), receive_any);
    });
}

#[test]
fn clocks_may_differ_by_the_tolerance() {
    assert_refuted("the clock skew check is wrong", || {
        the_far_future_is_refused(|sent, reading, _| sent.time > reading)
    });
}
