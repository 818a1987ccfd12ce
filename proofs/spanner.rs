//! Spanner's timestamps: a commit follows what each participant has closed, and every commit reported before it began.

use crate::choices::any_within;
use std::time::Duration;
use synod::transaction::spanner::timestamp::{commit, has_passed, prepare};

type Wait = fn(Duration, Duration) -> bool;

fn any_time(name: &'static str, least: usize, most: usize) -> Duration {
    Duration::from_nanos(any_within(name, least..=most) as u64)
}

fn timestamps_follow_real_time(is_over: Wait) {
    let (begun, closed) = (any_time("begun", 0, 3), [(); 2].map(|()| any_time("closed", 0, 3)));
    let first = commit(closed.map(|closed| prepare(begun, closed)));
    assert!(first >= begun && closed.iter().all(|closed| first > *closed), "a closed timestamp is used");

    // The commit is reported at this true time. Then another transaction begins, on a shard that knows nothing of it.
    let now = any_within("true time", 0..=6);
    if is_over(first, any_time("earliest", 0, now)) {
        let second = commit([prepare(any_time("latest", now, 6), Duration::ZERO)]);
        assert!(second > first, "a later commit has no larger timestamp");
    }
    kani::cover!(is_over(first, Duration::from_nanos(now as u64)), "the commit wait can end");
}

#[kani::proof]
#[kani::unwind(8)]
fn commit_timestamps_are_externally_consistent() {
    timestamps_follow_real_time(has_passed);
}

#[cfg(all(test, not(kani)))]
#[test]
fn commit_wait_must_last_until_strictly_after_the_timestamp() {
    kani::stand_in::assert_refuted("a later commit has no larger timestamp", || {
        timestamps_follow_real_time(|timestamp, earliest| timestamp <= earliest)
    });
}
