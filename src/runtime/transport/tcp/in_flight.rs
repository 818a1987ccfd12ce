//! Tracks the messages to a peer that are queued, in transit, or not yet handled.
//!
//! A live TCP connection loses nothing, so retransmitting such a message only displaces useful ones. A message is in
//! flight until the peer [confirms](super::control) it, the queue drops it, or the connection closes. If the peer does
//! not send confirmations, a message is in flight until it is written.

use crate::runtime::env::{Tunable, invariant};
use std::collections::hash_map::Entry;
use std::collections::{HashMap, VecDeque};
use std::hash::{BuildHasherDefault, Hasher};

/// The bytes that must be in flight, up to the end of an earlier copy, before a message from a timer is dropped. An
/// equal message is not always a retransmission: heartbeats must pass on a link that keeps up.
pub(super) const BACKLOG: Tunable<u64> = Tunable::new("tcp backlog", 8 << 10, 512..=16 << 10);

/// The number of written messages that are remembered, for a peer that reads and never confirms.
const WRITTEN_MAX: Tunable<usize> = Tunable::new("tcp unconfirmed messages", 1 << 20, 4..=256);

/// The length and the checksum of a message. A collision loses a message that its sender is going to repeat.
pub(super) type Key = u64;

/// What is known about a message that is equal to an earlier one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Repeats {
    /// It is a message of its own.
    No,
    /// A timer sent it: it is a retransmission or a heartbeat.
    Perhaps,
    /// It is [numbered](crate::copies), so it is a retransmission.
    Yes,
}

/// A message in flight.
#[derive(Clone, Copy, Debug)]
pub(super) struct Sent {
    pub(super) key: Key,
    /// The position of its end: the bytes of all messages that were queued up to and including it.
    pub(super) end: u64,
    /// Its length if nothing will repeat it, and otherwise 0.
    pub(super) once: usize,
}

#[derive(Debug, Default)]
pub(super) struct InFlight {
    /// The end of the latest message with each key.
    latest: HashMap<Key, u64, BuildHasherDefault<Spread>>,
    /// The messages that have left the queue and are not confirmed, in order.
    written: VecDeque<Sent>,
    /// The end of the last message that was queued.
    end: u64,
    /// The end of the last message that was written and is no longer in flight.
    settled: u64,
    /// The number and the bytes of the queued messages that nothing will repeat.
    once: (usize, usize),
}

impl InFlight {
    /// Adds a message of `length` bytes, unless it is a copy of one in flight.
    pub(super) fn add(&mut self, key: Key, repeats: Repeats, length: usize) -> Option<Sent> {
        let latest = self.latest.entry(key);
        if let Entry::Occupied(earlier) = &latest {
            let is_backlog = earlier.get().saturating_sub(self.settled) >= BACKLOG.get();
            if repeats == Repeats::Yes || repeats == Repeats::Perhaps && is_backlog {
                return None;
            }
        }
        self.end += length as u64;
        latest.insert_entry(self.end);
        let once = if repeats == Repeats::No { length } else { 0 };
        self.once = (self.once.0 + usize::from(once > 0), self.once.1 + once);
        Some(Sent { key, end: self.end, once })
    }

    /// Returns the number and the bytes of the queued messages that are neither numbered nor from a timer.
    pub(super) fn queued_once(&self) -> (usize, usize) {
        self.once
    }

    /// Returns the end of the last message that was queued.
    pub(super) fn end(&self) -> u64 {
        self.end
    }

    /// Returns whether a written message waits for its confirmation.
    pub(super) fn is_waiting(&self) -> bool {
        !self.written.is_empty()
    }

    /// Notes that a message has left the queue, and whether a confirmation may come.
    pub(super) fn write(&mut self, sent: Sent, is_confirmed: bool) {
        invariant!(
            sent.end > self.written.back().map_or(self.settled, |last| last.end),
            "the message that ends at {} is written twice or out of order",
            sent.end
        );
        self.dequeue(sent);
        self.written.push_back(sent);
        if !is_confirmed || self.written.len() > WRITTEN_MAX.get() {
            self.settle(sent.end);
        }
    }

    /// Forgets the written messages up to a position: they were handled, or may be lost.
    pub(super) fn settle(&mut self, position: u64) {
        while let Some(&sent) = self.written.front().filter(|sent| sent.end <= position) {
            self.written.pop_front();
            self.forget(sent);
            self.settled = sent.end;
        }
    }

    /// Forgets a message that the queue has dropped.
    pub(super) fn lose(&mut self, sent: Sent) {
        self.dequeue(sent);
        self.forget(sent);
    }

    /// Returns the number of written messages that wait for their confirmation.
    pub(super) fn unconfirmed(&self) -> usize {
        self.written.len()
    }

    /// Compares the bookkeeping with the messages that are `queued`.
    pub(super) fn check_invariants(&self, queued: &[Sent]) {
        let once = || queued.iter().map(|sent| sent.once).filter(|length| *length > 0);
        invariant!(self.once == (once().count(), once().sum()), "the congestion count {:?} is wrong", self.once);
        // A key without its message would suppress all retransmissions.
        let known = queued.iter().chain(&self.written).filter(|sent| self.latest.get(&sent.key) == Some(&sent.end));
        invariant!(known.count() == self.latest.len(), "a message that is gone counts as in flight");
    }

    fn dequeue(&mut self, sent: Sent) {
        self.once = (self.once.0 - usize::from(sent.once > 0), self.once.1 - sent.once);
    }

    fn forget(&mut self, sent: Sent) {
        if let Entry::Occupied(latest) = self.latest.entry(sent.key)
            && *latest.get() == sent.end
        {
            latest.remove();
        }
    }
}

/// Spreads a key, which is a checksum already, over all bits.
#[derive(Debug, Default)]
struct Spread(u64);

impl Hasher for Spread {
    fn write(&mut self, bytes: &[u8]) {
        bytes.iter().for_each(|&byte| self.write_u64(byte.into()));
    }

    fn write_u64(&mut self, number: u64) {
        self.0 = (self.0 ^ number).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    }

    fn finish(&self) -> u64 {
        self.0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_copy_is_dropped_until_the_original_is_confirmed() {
        let mut flight = InFlight::default();
        let first = flight.add(7, Repeats::Yes, 10).expect("it is new");
        assert!(flight.add(7, Repeats::Yes, 10).is_none());
        flight.write(first, true);
        flight.settle(first.end - 1);
        assert!(flight.add(7, Repeats::Yes, 10).is_none());
        flight.settle(first.end);
        let second = flight.add(7, Repeats::Yes, 10).expect("the first was handled");
        flight.lose(second);
        let third = flight.add(7, Repeats::Yes, 10).expect("the second was dropped");
        flight.write(third, false);
        assert!(flight.latest.is_empty() && !flight.is_waiting());
    }

    #[test]
    fn equal_messages_pass_unless_a_timer_repeats_them_behind_a_backlog() {
        let mut flight = InFlight::default();
        assert!((0..3).all(|_| flight.add(7, Repeats::Perhaps, 10).is_some()));
        flight.add(8, Repeats::No, BACKLOG.get() as usize);
        assert!(flight.add(7, Repeats::Perhaps, 10).is_some(), "the earlier copy is ahead of the backlog");
        assert!(flight.add(7, Repeats::Perhaps, 10).is_none());
        let equal = flight.add(7, Repeats::No, 10).expect("it is a message of its own");
        assert_eq!(flight.queued_once(), (2, BACKLOG.get() as usize + 10));
        flight.lose(equal);
        assert_eq!(flight.queued_once(), (1, BACKLOG.get() as usize));
    }
}
