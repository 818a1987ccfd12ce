//! Perfect links: the windows of the sender and the receiver fit each other.

use crate::choices::any_within;
use synod::link::perfect::window::{accepts, end};

fn windows_fit(end: fn(u64, u64, u64) -> u64, accepts: fn(u64, u64, u64) -> bool) {
    let base = [0, 1, u64::MAX - 6][any_within("base", 0..=2)];
    let size = [1, 2, 3, u64::MAX][any_within("size", 0..=3)];
    // The receiver has every message that is acknowledged.
    let [next, first_gap, sequence] = ["next", "gap", "sequence"].map(|name| base + any_within(name, 0..=6) as u64);
    let is_sent = sequence < end(base, next, size);
    assert!(is_sent == (sequence < next && sequence - base < size), "the sender's window has the wrong size");
    assert!(!is_sent || accepts(first_gap, sequence, size), "the receiver drops a message in the window");
    let is_far = sequence.saturating_sub(first_gap) >= size;
    assert!(!(is_far && accepts(first_gap, sequence, size)), "the receiver's state exceeds the window");
    kani::cover!(is_sent && sequence > first_gap && base > 1, "a message is early, at the end of the range");
}

#[kani::proof]
#[kani::unwind(5)]
fn the_receiver_accepts_what_the_sender_may_send() {
    windows_fit(end, accepts);
}

#[cfg(all(test, not(kani)))]
mod mutants {
    use super::*;
    use kani::stand_in::assert_refuted;

    #[test]
    fn a_window_must_not_wrap() {
        assert_refuted("the sender's window has the wrong size", || {
            windows_fit(|base, next, size| base.wrapping_add(size).min(next), accepts)
        });
    }

    #[test]
    fn the_receiver_must_not_have_a_smaller_window() {
        assert_refuted("the receiver drops a message in the window", || {
            windows_fit(end, |gap, sequence, size| accepts(gap, sequence, size - 1))
        });
    }
}
