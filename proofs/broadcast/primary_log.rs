//! Viewstamped Replication and Zab commit the highest index that every majority holds somewhere.

use crate::choices::any_within;
use synod::broadcast::primary_log::majority_index;

fn commits_what_a_majority_has(commit: fn(&[Option<u64>]) -> Option<u64>) {
    let all = [(); 5].map(|()| (any_within("acknowledged", 0..=3) as u64).checked_sub(1));
    let indices = &all[..any_within("n", 1..=5)];
    let index = Some(any_within("index", 0..=2) as u64);
    let lacking = indices.iter().filter(|acknowledged| **acknowledged < index).count();
    assert!((index <= commit(indices)) == (2 * lacking < indices.len()), "the wrong entries are committed");
    kani::cover!(lacking > 0 && index <= commit(indices), "an entry is committed that a process lacks");
}

#[kani::proof]
#[kani::unwind(7)]
fn an_entry_is_committed_exactly_if_a_minority_lacks_it() {
    commits_what_a_majority_has(majority_index);
}

#[cfg(all(test, not(kani)))]
#[test]
fn the_highest_acknowledgement_is_not_enough() {
    kani::stand_in::assert_refuted("the wrong entries are committed", || {
        commits_what_a_majority_has(|all| *all.iter().max()?)
    });
}
