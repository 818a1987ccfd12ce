//! Mutants: deliberately wrong functions, each of which violates a law.

use kani::stand_in::assert_refuted;

use super::*;

/// As a clock that was set back would have it.
#[test]
fn the_clock_alone_does_not_decide() {
    assert_refuted("a cause has no smaller timestamp", || {
        stamps_keep_the_order_and_about_the_time(|_, reading| Stamp { time: reading, count: 0 }, receive_any);
    });
}

#[test]
fn the_stamp_of_a_message_counts() {
    assert_refuted("a cause has no smaller timestamp", || {
        stamps_keep_the_order_and_about_the_time(tick, |last, _, reading| tick(last, reading));
    });
}

/// As a Lamport clock does.
#[test]
fn events_of_one_time_are_counted_beside_it() {
    assert_refuted("a timestamp is ahead of all clocks", || {
        stamps_keep_the_order_and_about_the_time(
            |last, reading| Stamp { time: reading.max(last.time + 1), count: 0 },
            receive_any,
        );
    });
}

#[test]
fn a_clock_that_has_gone_on_is_heeded() {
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
