//! The Network Time Protocol: an estimate is within its error bound, and a slewed clock never runs backward.
//!
//! Each law takes the function under test as a parameter, so that `ntp/mutants.rs` can apply it to mutants.

use crate::choices::any_within;
use std::time::Duration;
use synod::time::ntp::{Estimate, Exchange, Impossible, estimate, slewed};

#[cfg(all(test, not(kani)))]
mod mutants;

/// How long a message takes, and how far the server's clock is ahead or behind, at most.
const NANOSECONDS: usize = 6;

/// Whatever the skew, and however long each message takes: the estimate is wrong by no more than it says, and it says
/// no more than is possible, which is half the time that both messages take together.
fn estimates_are_as_good_as_they_say(estimate: fn(Exchange) -> Result<Estimate, Impossible>) {
    let any = |name| any_within(name, 0..=NANOSECONDS) as u64;
    let (question, work, answer) = (any("question takes"), any("server takes"), any("answer takes"));
    let (server, client) = (any("server's clock"), any("client's clock"));
    let exchange = Exchange {
        asked: Duration::from_nanos(client),
        received: Duration::from_nanos(server + question),
        answered: Duration::from_nanos(server + question + work),
        heard: Duration::from_nanos(client + question + work + answer),
    };
    let Ok(Estimate { skew, error }) = estimate(exchange) else { panic!("an exchange that happened is refused") };
    let wrong = skew.abs_diff(i128::from(server) - i128::from(client));
    assert!(wrong <= error.as_nanos(), "an estimate is worse than it says");
    assert!(2 * error.as_nanos() <= u128::from(question + answer) + 1, "an estimate says less than it knows");
}

/// While a clock is slewed it shows no earlier time than before; it comes closer to the right time, and not beyond.
fn slewed_clocks_do_not_run_backwards(slewed: fn(i128, Duration) -> i128) {
    let skew = any_within("skew", 0..=2 * NANOSECONDS) as i128 - NANOSECONDS as i128;
    // 500 millionths are a nanosecond in each 2,000.
    let elapsed = any_within("elapsed", 0..=NANOSECONDS * 2_000) as u64;
    let at = |elapsed| slewed(skew, Duration::from_nanos(elapsed));
    assert!(at(elapsed + 1) + 1 >= at(elapsed), "a clock runs backwards");
    assert!((skew - at(elapsed + 1)).abs() <= (skew - at(elapsed)).abs(), "a clock gets worse");
    assert!(elapsed < skew.unsigned_abs() as u64 * 2_000 || at(elapsed) == skew, "a clock does not get right");
}

#[kani::proof]
#[kani::unwind(2)]
fn an_estimate_is_as_good_as_it_says() {
    estimates_are_as_good_as_they_say(estimate);
}

#[kani::proof]
#[kani::unwind(2)]
fn a_slewed_clock_does_not_run_backwards() {
    slewed_clocks_do_not_run_backwards(slewed);
}
