//! Mutants: deliberately wrong functions, each of which violates a law.

use kani::stand_in::assert_refuted;

use super::*;

fn nanoseconds(time: Duration) -> i128 {
    time.as_nanos() as i128
}

#[test]
fn the_skew_must_account_for_the_response_delay() {
    assert_refuted("an estimate is worse than it says", || {
        estimates_are_as_good_as_they_say(|exchange| {
            let skew = nanoseconds(exchange.answered) - nanoseconds(exchange.heard);
            Ok(Estimate { skew, ..estimate(exchange)? })
        });
    });
}

#[test]
fn the_error_bound_must_round_up() {
    assert_refuted("an estimate is worse than it says", || {
        estimates_are_as_good_as_they_say(|exchange| {
            let under_way = (exchange.heard - exchange.asked) - (exchange.answered - exchange.received);
            Ok(Estimate { error: under_way / 2, ..estimate(exchange)? })
        });
    });
}

#[test]
fn the_error_bound_must_exclude_server_processing_time() {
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
fn slewing_must_not_overshoot() {
    assert_refuted("a clock gets worse", || {
        slewed_clocks_do_not_run_backwards(|skew, elapsed| skew.signum() * nanoseconds(elapsed) / 2_000);
    });
}

#[test]
fn slewing_must_reach_the_correct_time() {
    assert_refuted("a clock does not get right", || slewed_clocks_do_not_run_backwards(|_, _| 0));
}

#[test]
fn root_delay_root_dispersion_and_age_all_count() {
    const ZERO: Duration = Duration::ZERO;
    let mutants: [fn(Estimate, Duration, Duration, Duration) -> Estimate; 3] = [
        |estimate, _, dispersion, age| estimate.with_root(ZERO, dispersion).aged(age, 500_000),
        |estimate, delay, _, age| estimate.with_root(delay, ZERO).aged(age, 500_000),
        |estimate, delay, dispersion, _| estimate.with_root(delay, dispersion),
    ];
    for mutant in mutants {
        assert_refuted("the bounds miss the true time", move || bounds_contain_the_true_time(mutant));
    }
}

#[test]
fn the_time_with_the_most_votes_may_be_wrong() {
    assert_refuted("an intersection misses the true time", || {
        intersections_are_exact(|readings, votes| intersection(readings, 3).or(intersection(readings, votes)));
    });
}
