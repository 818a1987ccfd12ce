//! Bracha's thresholds have the intersections that `BrachaProof.tla` assumes, for up to 64 processes.

use crate::choices::any_within;
use synod::broadcast::bracha::Bracha;
use synod::quorum::{Byzantine, ProcessSet};

/// Returns whether this number of processes reaches a threshold.
type Threshold = fn(&Bracha<u8>, usize) -> bool;

const ECHOES: Threshold = |bracha, count| bracha.is_ready(ProcessSet::all(count), ProcessSet::new());
const KERNEL: Threshold = |bracha, count| bracha.is_ready(ProcessSet::new(), ProcessSet::all(count));
const DELIVERY: Threshold = |bracha, count| bracha.may_deliver(ProcessSet::all(count));

fn thresholds_intersect(echoes: Threshold, delivery: Threshold) {
    let n = any_within("n", 1..=64);
    let (faulty, count) = (any_within("faulty", 0..=22), any_within("count", 0..=n));
    let Ok(bracha) = &Byzantine::new(n, faulty).map(Bracha::new) else { return };
    assert!(!echoes(bracha, count) || 2 * count > n + faulty, "two echo quorums may share no correct process");
    assert!(!KERNEL(bracha, count) || count > faulty, "Byzantine processes can make a process ready");
    assert!(!delivery(bracha, count) || KERNEL(bracha, count - faulty), "a delivery does not make all ready");
    assert!(echoes(bracha, n - faulty) && delivery(bracha, n - faulty), "the correct processes do not suffice");
    kani::cover!(
        faulty > 0 && count < n && echoes(bracha, count) && delivery(bracha, count),
        "a quorum lacks a process"
    );
}

#[kani::proof]
#[kani::unwind(9)]
fn the_thresholds_meet_the_assumptions_of_the_proof() {
    thresholds_intersect(ECHOES, DELIVERY);
}

#[cfg(all(test, not(kani)))]
#[test]
fn smaller_thresholds_are_rejected() {
    use kani::stand_in::assert_refuted;
    assert_refuted("two echo quorums may share no correct process", || thresholds_intersect(DELIVERY, DELIVERY));
    assert_refuted("a delivery does not make all ready", || thresholds_intersect(ECHOES, KERNEL));
}
