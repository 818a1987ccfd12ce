//! The arithmetic of the sender's and the receiver's window, which both have `size` sequence numbers.

/// Returns the first number that a sender must not send, if it has admitted the messages below `next`, and those below
/// `base` are acknowledged.
#[inline]
pub fn end(base: u64, next: u64, size: u64) -> u64 {
    // Without this: mutant sender_without_window.
    base.saturating_add(size).min(next)
}

/// Returns whether a receiver that lacks the message `first_gap` accepts the message `sequence`.
#[inline]
pub fn accepts(first_gap: u64, sequence: u64, size: u64) -> bool {
    sequence < first_gap.saturating_add(size)
}
