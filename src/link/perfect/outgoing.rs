//! The sending end of a link.

use super::window;
use crate::size;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::hash::Hash;
use std::ops::Range;

/// The bytes that a message counts besides its content.
const OVERHEAD: u64 = 32;

/// The size of the window in bytes, as a multiple of the size of a probe.
const PROBES: u64 = 512;

/// The messages that one process has sent to another.
///
/// Invariant: the first sequence number in `unacknowledged` is smaller than `next`. Messages numbered `next` or higher
/// are held back, and the last of those has the highest number assigned so far.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Outgoing<M> {
    /// The sequence number of the first message that is held back or, if there is none, of the next new message.
    pub next: u64,
    /// The unacknowledged messages, by sequence number.
    pub unacknowledged: BTreeMap<u64, M>,
}

impl<M> Default for Outgoing<M> {
    fn default() -> Self {
        Outgoing { next: 0, unacknowledged: BTreeMap::new() }
    }
}

impl<M: Hash> Outgoing<M> {
    /// Numbers a message, and keeps it until it is acknowledged. It is held back if others are, or if it is too large
    /// for its place in a window of `bytes`.
    pub(super) fn add(&mut self, message: M, window: u64, bytes: u64) {
        let sequence = self.next.max(self.after_last());
        let is_admitted = sequence == self.next && fits(&message, window.min(sequence - self.base()), bytes);
        self.unacknowledged.insert(sequence, message);
        self.next += u64::from(is_admitted);
    }

    /// Forgets a message that was acknowledged, and admits the held messages that fit now.
    pub(super) fn acknowledge(&mut self, sequence: u64, window: u64, bytes: u64) {
        // Without this: mutant late_ack_removes_queued_message.
        if sequence < self.next {
            self.unacknowledged.remove(&sequence);
        }
        let base = self.base();
        for (&held, message) in self.unacknowledged.range(self.next..) {
            if held - base >= window || !fits(message, held - base, bytes) {
                break;
            }
            self.next = held + 1;
        }
    }

    /// Holds back all messages in flight but a probe: the oldest, and those after it that fit into a small part of
    /// `bytes`. Any acknowledgement admits the others again.
    pub(super) fn go_back(&mut self, window: u64, bytes: u64) {
        // If the last message was acknowledged before others, only `next` shows that its number is taken.
        // Without this: mutant sequence_reused_after_timeout.
        if self.after_last() < self.next {
            return;
        }
        let mut sum = 0;
        let sums = self.numbered(self.on_the_way(window)).map(|(sequence, message)| {
            sum += weight(message);
            (sequence, sum)
        });
        let first_held = sums.skip(1).find(|(_, sum)| *sum > bytes / PROBES);
        self.next = first_held.map_or(self.next, |(sequence, _)| sequence);
    }
}

/// Returns whether a message may be in flight at this distance from the oldest: as many of its size must fit into
/// `bytes`. Unlike a sum over the window, that needs no state and takes constant time.
fn fits(message: &impl Hash, distance: u64, bytes: u64) -> bool {
    distance.saturating_mul(weight(message)) <= bytes
}

fn weight(message: &impl Hash) -> u64 {
    size::of(message) + OVERHEAD
}

impl<M> Outgoing<M> {
    /// Returns the number after that of the last message that has not been acknowledged.
    fn after_last(&self) -> u64 {
        self.unacknowledged.last_key_value().map_or(0, |(sequence, _)| sequence + 1)
    }

    /// Returns the number below which all messages have been acknowledged.
    pub fn base(&self) -> u64 {
        self.unacknowledged.first_key_value().map_or(self.next, |(sequence, _)| *sequence)
    }

    /// Returns the end of the window: messages with this number or a larger one wait.
    pub(super) fn end(&self, window: u64) -> u64 {
        window::end(self.base(), self.next, window)
    }

    /// Returns the numbers of the messages in flight.
    pub(super) fn on_the_way(&self, window: u64) -> Range<u64> {
        self.base()..self.end(window)
    }

    /// Returns the messages with these numbers that have not been acknowledged.
    pub(super) fn numbered(&self, numbers: Range<u64>) -> impl Iterator<Item = (u64, &M)> {
        self.unacknowledged.range(numbers).map(|(sequence, message)| (*sequence, message))
    }

    /// Returns whether every message was acknowledged.
    pub fn is_acknowledged(&self) -> bool {
        self.unacknowledged.is_empty()
    }
}
