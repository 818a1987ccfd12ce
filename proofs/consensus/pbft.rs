//! PBFT's quorums and its watermarks.

use crate::choices::{any_set, any_within};
use synod::consensus::pbft::Pbft;
use synod::quorum::{Byzantine, ProcessSet, Quorums};

fn commits_survive(is_quorum: fn(&Byzantine, ProcessSet) -> bool) {
    let (n, faulty) = (any_within("n", 4..=7), any_within("faulty", 1..=2));
    let Ok(quorums) = Byzantine::new(n, faulty) else { return };
    let (committed, changed) = (any_set("committed", n), any_set("changed", n));
    kani::assume(is_quorum(&quorums, committed) && is_quorum(&quorums, changed));
    assert!(committed.intersection(changed).len() > faulty, "a new view may miss a committed batch");
    kani::cover!(faulty == 2 && committed != changed, "two quorums differ, with two faulty replicas");
}

#[kani::proof]
#[kani::unwind(9)]
fn a_new_view_hears_a_correct_replica_of_each_commit() {
    commits_survive(Byzantine::is_write_quorum);
}

#[kani::proof]
#[kani::unwind(9)]
fn the_watermarks_hold_two_checkpoints_even_at_the_end_of_the_range() {
    let interval = any_within("interval", 1..=3) as u32;
    let Ok(quorums) = Byzantine::new(4, 1) else { return };
    let pbft = Pbft::new(quorums, (), ()).checkpoint_interval(interval);
    let number = |name| (any_within(name, 0..=15) as u64).wrapping_sub(8);
    let (stable, sequence) = (number("stable"), number("sequence"));
    let distance = i128::from(sequence) - i128::from(stable);
    assert!(pbft.is_in_window(stable, sequence) == (1..=2 * i128::from(interval)).contains(&distance), "wrong window");
    kani::cover!(sequence == u64::MAX && pbft.is_in_window(stable, sequence), "the last number is in the window");
}

#[cfg(all(test, not(kani)))]
#[test]
fn quorums_of_2f_plus_1_are_too_small_beyond_3f_plus_1_replicas() {
    kani::stand_in::assert_refuted("a new view may miss a committed batch", || {
        commits_survive(|quorums, set| set.len() > 2 * quorums.faulty())
    });
}
