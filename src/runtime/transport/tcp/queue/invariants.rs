//! The invariants of a send queue.

use super::{Carries, Control, HEADER, LARGE_MIN, LARGE_SHARE, Queue, Waiting};
use crate::runtime::env::invariant;

/// A queue that tracks more messages than this is checked only now and then, at a constant cost per message.
const SHORT: usize = 8;

impl Queue {
    pub(super) fn check_invariants(&self, waiting: &Waiting) {
        let Waiting { frames, large, flight, carries, .. } = waiting;
        invariant!(waiting.messages <= self.messages, "{} messages are queued", waiting.messages);
        invariant!(
            large.len() <= LARGE_MIN || waiting.large_bytes <= self.bytes.saturating_mul(LARGE_SHARE),
            "{} bytes of large messages are queued",
            waiting.large_bytes
        );
        invariant!(
            frames.len() == waiting.messages || *carries == Carries::Everything,
            "control frames wait for a connection that carries {carries:?}"
        );
        invariant!(
            !flight.is_waiting() || matches!(carries, Carries::Unknown | Carries::Everything),
            "messages wait for a confirmation that cannot come"
        );
        invariant!(waiting.cut.is_none() || waiting.lent.is_some(), "the rest of a frame has no connection");
        let fragmented = large.front().map_or(0, |large| large.next - HEADER);
        invariant!(
            fragmented == waiting.reassembled,
            "a message continues at byte {fragmented}, but the peer has {} bytes",
            waiting.reassembled
        );

        let length = frames.len() + large.len() + flight.unconfirmed();
        if length <= SHORT || flight.end().is_multiple_of(length as u64) {
            self.check_contents(waiting);
        }
    }

    fn check_contents(&self, waiting: &Waiting) {
        let Waiting { bytes, frames, large, .. } = waiting;
        let mut offset = 0;
        for entry in frames {
            let header = std::array::from_fn(|index| bytes.get(offset + index).copied().unwrap_or(0));
            invariant!(HEADER + u32::from_be_bytes(header) as usize == entry.length, "no frame begins at {offset}");
            offset += entry.length;
        }
        invariant!(offset == bytes.len(), "the frames have {offset} of {} queued bytes", bytes.len());
        invariant!(frames.iter().is_sorted_by_key(|entry| entry.sent.end), "the frames are out of order");

        let messages = || frames.iter().filter(|entry| entry.is_message);
        invariant!(messages().count() == waiting.messages, "the queue does not have {} messages", waiting.messages);
        invariant!(messages().map(|entry| entry.length).sum::<usize>() <= self.bytes, "too many bytes are queued");
        invariant!(
            large.iter().map(|large| large.frame.len()).sum::<usize>() == waiting.large_bytes,
            "the large messages do not have {} bytes",
            waiting.large_bytes
        );
        let queued = messages().map(|entry| entry.sent).chain(large.iter().map(|large| large.sent));
        waiting.flight.check_invariants(&Vec::from_iter(queued));
    }
}

impl Waiting {
    /// Reads bytes that are about to be written, as the peer will.
    pub(super) fn check_taken(&mut self, mut bytes: &[u8]) {
        while let Some((header, rest)) = bytes.split_first_chunk::<HEADER>()
            && let Some((frame, rest)) = rest.split_at_checked(u32::from_be_bytes(*header) as usize)
        {
            match Control::read(frame) {
                Some(Control::Part(part)) => self.reassembled += part.len(),
                Some(Control::Last(_)) => self.reassembled = 0,
                _ => invariant!(self.reassembled == 0, "a frame overtakes a message that is partly sent"),
            }
            bytes = rest;
        }
        invariant!(bytes.is_empty(), "a write ends within a frame");
    }
}
