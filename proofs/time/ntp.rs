//! The Network Time Protocol: an estimate is within its error bound, an intersection contains the true time, and a
//! slewed clock never runs backward.
//!
//! Each law takes the function under test as a parameter, so that `ntp/mutants.rs` can apply it to mutants.

use crate::choices::any_within;
use std::time::Duration;
use synod::time::clock::Reading;
use synod::time::ntp::{Estimate, Exchange, Impossible, estimate, intersection, slewed};

#[cfg(all(test, not(kani)))]
mod mutants;

/// The maximum message delay, and the maximum offset of the server's clock in either direction.
const NANOSECONDS: usize = 6;

/// For any skew and message delays, the estimate is within its error bound, and the bound is tight: at most half the
/// round-trip delay, rounded up.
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
    kani::cover!(wrong > 0 && wrong == error.as_nanos(), "an estimate is off by its whole error bound");
}

/// A slewed clock never runs backward, and approaches the correct time without overshooting.
fn slewed_clocks_do_not_run_backwards(slewed: fn(i128, Duration) -> i128) {
    let skew = any_within("skew", 0..=2 * NANOSECONDS) as i128 - NANOSECONDS as i128;
    // 500 ppm is one nanosecond in 2,000.
    let elapsed = any_within("elapsed", 0..=NANOSECONDS * 2_000) as u64;
    let at = |elapsed| slewed(skew, Duration::from_nanos(elapsed));
    assert!(at(elapsed + 1) + 1 >= at(elapsed), "a clock runs backwards");
    assert!((skew - at(elapsed + 1)).abs() <= (skew - at(elapsed)).abs(), "a clock gets worse");
    assert!(elapsed < skew.unsigned_abs() as u64 * 2_000 || at(elapsed) == skew, "a clock does not get right");
    kani::cover!(at(elapsed + 1) < at(elapsed), "a clock is slowed down");
}

/// The server's error is within its stated bound, and the client's clock drifts by up to half of what it measures.
fn bounds_contain_the_true_time(bound: fn(Estimate, Duration, Duration, Duration) -> Estimate) {
    let any = |name, most| any_within(name, 0..=most) as u64;
    let nanos = Duration::from_nanos;
    let (root_delay, root_dispersion) = (any("root delay", 3), any("root dispersion", 1));
    let stated = root_delay / 2 + root_dispersion;
    // The client asks at true time 10 and local time 0. It measures `rate` for each 2 units of true time.
    let (question, answer, later) = (2 * any("question", 2), 2 * any("answer", 2), 2 * any("later", 3));
    let (rate, shown) = (2 + any("rate", 2), nanos(10 + question + any("error", 2 * stated as usize) - stated));
    let local = |elapsed: u64| nanos(elapsed * rate / 2);
    let exchange = Exchange { asked: nanos(0), received: shown, answered: shown, heard: local(question + answer) };
    let Ok(estimate) = estimate(exchange) else { panic!("an exchange that happened is refused") };
    let elapsed = question + answer + later;
    let reading = bound(estimate, nanos(root_delay), nanos(root_dispersion), local(elapsed)).reading(local(elapsed));
    let now = nanos(10 + elapsed);
    assert!(reading.earliest <= now && now <= reading.latest, "the bounds miss the true time");
    kani::cover!(rate != 2 && stated > 0 && later > 0, "a drifting clock ages an inexact estimate");
}

/// The intersection of three intervals contains every time that enough of them contain, and ends at such times.
fn intersections_are_exact(intersection: fn(&[Reading], usize) -> Option<Reading>) {
    let any = |name| Duration::from_nanos(any_within(name, 0..=3) as u64);
    let readings = [(); 3].map(|()| Reading { earliest: any("earliest"), latest: any("latest") });
    let (votes, now) = (any_within("votes", 1..=3), any("true time"));
    let is_agreed = |time| readings.iter().filter(|one| one.earliest <= time && time <= one.latest).count() >= votes;
    let found = intersection(&readings, votes);
    let has_now = found.is_some_and(|found| found.earliest <= now && now <= found.latest);
    assert!(has_now || !is_agreed(now), "an intersection misses the true time");
    assert!(found.is_none_or(|found| is_agreed(found.earliest) && is_agreed(found.latest)), "an intersection is loose");
    kani::cover!(votes == 2 && has_now && !is_agreed(now), "the intersection spans a gap");
}

#[kani::proof]
#[kani::unwind(8)]
fn the_bounds_contain_the_true_time() {
    bounds_contain_the_true_time(|estimate, delay, dispersion, age| {
        estimate.with_root(delay, dispersion).aged(age, 500_000)
    });
}

#[kani::proof]
#[kani::unwind(8)]
fn an_intersection_is_exact() {
    intersections_are_exact(intersection);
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
