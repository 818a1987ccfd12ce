//! The receiving end of a link.

use super::window;
use crate::received::Received;
use serde::{Deserialize, Serialize};

/// The messages that one process has received from another.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
pub struct Incoming {
    /// The latest known incarnation of the sender.
    pub incarnation: u64,
    /// The sequence numbers received from that incarnation.
    pub received: Received,
}

/// The treatment of a message that arrives.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Arrival {
    /// The message arrives for the first time.
    New,
    /// The message was received before.
    Again,
    /// The message is dropped: it is from an earlier incarnation, or beyond the window.
    Untimely,
}

impl Incoming {
    /// Takes message number `sequence` of an incarnation in which all messages below `base` were acknowledged.
    pub(super) fn receive(&mut self, incarnation: u64, base: u64, sequence: u64, window: u64) -> Arrival {
        // Without this: mutant stale_incarnation_message_accepted.
        if incarnation < self.incarnation {
            return Arrival::Untimely;
        }
        // Without this: mutant new_incarnation_not_detected.
        if incarnation > self.incarnation {
            *self = Incoming { incarnation, received: Received::default() };
        }
        self.received.insert_below(base);
        // Without this: mutant receiver_without_window.
        if !window::accepts(self.received.first_gap(), sequence, window) {
            return Arrival::Untimely;
        }
        if self.received.insert(sequence) { Arrival::New } else { Arrival::Again }
    }
}
