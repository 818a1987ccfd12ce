//! Mutants: deliberately wrong functions, each of which violates a law.

use kani::stand_in::assert_refuted;

use super::*;

fn nanoseconds(time: Duration) -> i128 {
    time.as_nanos() as i128
}

#[test]
fn the_way_back_takes_time_too() {
    assert_refuted("an estimate is worse than it says", || {
        estimates_are_as_good_as_they_say(|exchange| {
            let skew = nanoseconds(exchange.answered) - nanoseconds(exchange.heard);
            Ok(Estimate { skew, ..estimate(exchange)? })
        });
    });
}

#[test]
fn half_a_nanosecond_counts() {
    assert_refuted("an estimate is worse than it says", || {
        estimates_are_as_good_as_they_say(|exchange| {
            let under_way = (exchange.heard - exchange.asked) - (exchange.answered - exchange.received);
            Ok(Estimate { error: under_way / 2, ..estimate(exchange)? })
        });
    });
}

#[test]
fn the_work_of_the_server_is_no_error() {
    assert_refuted("an estimate says less than it knows", || {
        estimates_are_as_good_as_they_say(|exchange| {
            Ok(Estimate { error: exchange.heard - exchange.asked, ..estimate(exchange)? })
        });
    });
}

#[test]
fn a_clock_is_not_stepped_back() {
    assert_refuted("a clock runs backwards", || {
        slewed_clocks_do_not_run_backwards(|skew, elapsed| if elapsed.is_zero() { 0 } else { skew });
    });
}

#[test]
fn slewing_ends() {
    assert_refuted("a clock gets worse", || {
        slewed_clocks_do_not_run_backwards(|skew, elapsed| skew.signum() * nanoseconds(elapsed) / 2_000);
    });
}

#[test]
fn slewing_does_something() {
    assert_refuted("a clock does not get right", || slewed_clocks_do_not_run_backwards(|_, _| 0));
}
