//! Flow control in bytes, shared by Raft and Multi-Paxos: the size of a message, and the bytes in flight to one peer.
//!
//! Unacknowledged data is retransmitted on every heartbeat only while it is [small](Limits::is_small), because it then
//! costs no more than a probe. Larger data is retransmitted when a probe shows that it was lost, or with backoff.

use super::durable::Payload;
use super::log::{Entry, Log, Run};
use super::{BATCH_BYTES, FLIGHT_BYTES, StateMachine};
use crate::rename::Rename;
use crate::size;
use std::collections::VecDeque;
use std::hash::Hash;

/// The estimated bytes of an entry apart from its command.
const ENTRY_BYTES: u64 = 32;

/// The largest amount of data that counts as small: it fits into one packet.
const SMALL_BYTES: u64 = 1024;

/// The limits on the messages to one peer.
#[derive(Clone, Copy, Debug)]
pub struct Limits {
    /// The largest weight of the commands in a message that has several.
    pub batch_weight: u64,
    /// The largest size of a message that has several commands.
    pub batch_bytes: u64,
    /// No further message is sent while this many bytes are in flight.
    pub flight_bytes: u64,
}

/// The commands that fit into one message.
#[derive(Clone, Copy, Debug, Default)]
pub struct Batch {
    pub count: u64,
    pub bytes: u64,
}

impl Default for Limits {
    fn default() -> Self {
        Limits { batch_weight: u64::MAX, batch_bytes: BATCH_BYTES, flight_bytes: FLIGHT_BYTES }
    }
}

impl Limits {
    /// Returns whether this much data fits into a packet, and is negligible beside a full message.
    #[inline]
    pub fn is_small(&self, bytes: u64) -> bool {
        bytes <= SMALL_BYTES.min(self.batch_bytes / 512)
    }

    /// Returns whether a sender that otherwise waits for each answer may send another message: the `latest` one was
    /// more than half full, and the bytes in flight leave room.
    pub fn may_pipeline(&self, latest: u64, in_flight: u64) -> bool {
        latest > self.batch_bytes / 2 && in_flight < self.flight_bytes
    }

    /// Returns whether these commands are small together. Examines a bounded number of them.
    pub fn are_small<'c, C: Hash + 'c>(&self, mut commands: impl Iterator<Item = Option<&'c C>>) -> bool {
        let mut bytes = 0;
        commands.all(|command| {
            bytes += bytes_of(command);
            self.is_small(bytes)
        })
    }

    /// Returns whether the entries that the log has after this index are small together.
    pub fn is_small_after<C: Hash>(&self, log: &Log<Payload<C>>, index: u64) -> bool {
        let first = index.max(log.base().index) + 1;
        self.are_small(log.entries(first..=first + SMALL_BYTES / ENTRY_BYTES).map(command_of))
    }

    /// Returns the longest prefix of these commands that fits into a message. The first command always fits.
    #[inline]
    pub fn batch<'c, M: StateMachine>(&self, commands: impl Iterator<Item = Option<&'c M::Command>>) -> Batch {
        let (mut batch, mut weight) = (Batch::default(), 0_u64);
        for command in commands {
            weight = weight.saturating_add(command.map_or(1, M::weight));
            let bytes = batch.bytes + bytes_of(command);
            if (weight > self.batch_weight || bytes > self.batch_bytes) && batch.count > 0 {
                break;
            }
            batch = Batch { count: batch.count + 1, bytes };
        }
        batch
    }

    /// Returns as many of the entries after `after` and up to `last` as fit into a message, and their size.
    #[inline(always)]
    pub fn entries<M: StateMachine>(
        &self,
        log: &Log<Payload<M::Command>>,
        after: u64,
        last: u64,
    ) -> (Run<Payload<M::Command>>, u64) {
        // The usual case: the entries of one append, which are shared.
        if let Some(run) = log.whole_run(after + 1, last) {
            let Batch { count, bytes } = self.batch::<M>(run.iter().map(command_of));
            let count = count as usize;
            return (if count == run.len() { run.clone() } else { run[..count].into() }, bytes);
        }
        // Creating the iterator takes time in proportion to its range.
        let last = last.min(after.saturating_add(self.batch_bytes / ENTRY_BYTES + 1));
        let Batch { count, bytes } = self.batch::<M>(log.entries(after + 1..=last).map(command_of));
        (log.run(after + 1, after + count), bytes)
    }
}

/// Returns the estimated size of an entry or an operation with this command.
#[inline]
pub(super) fn bytes_of<C: Hash>(command: Option<&C>) -> u64 {
    ENTRY_BYTES + command.map_or(0, size::of)
}

/// Returns the estimated size of the entries after `after` and up to `last`.
pub fn bytes_between<C: Hash>(log: &Log<Payload<C>>, after: u64, last: u64) -> u64 {
    log.entries(after + 1..=last).map(|entry| bytes_of(command_of(entry))).sum()
}

/// Returns the command of an entry, if it has one.
#[inline]
fn command_of<C>(entry: &Entry<Payload<C>>) -> Option<&C> {
    match &entry.payload {
        Payload::Command(proposal) => proposal.operation.command(),
        Payload::Nothing | Payload::Configuration(_) => None,
    }
}

/// The bytes in flight to a peer. Small messages are not counted: the sender bounds their number instead.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Load {
    /// The number of the last item of each message, ascending, and the size of the message.
    #[rename(unchanged)]
    messages: VecDeque<(u64, u64)>,
    bytes: u64,
}

impl Load {
    /// Returns whether nothing but small messages is in flight.
    pub fn is_empty(&self) -> bool {
        self.messages.is_empty()
    }

    /// Returns whether the next message must wait.
    #[inline]
    pub fn is_full(&self, limits: &Limits) -> bool {
        self.bytes >= limits.flight_bytes
    }

    /// Records a message that ends with the item `last`.
    #[inline]
    pub fn add(&mut self, last: u64, bytes: u64, limits: &Limits) {
        if !limits.is_small(bytes) {
            self.messages.push_back((last, bytes));
            self.bytes += bytes;
        }
    }

    /// Removes the messages whose items are acknowledged, which they are up to `last`.
    #[inline]
    pub fn release(&mut self, last: u64) {
        while let Some(&(_, bytes)) = self.messages.front().filter(|(end, _)| *end <= last) {
            self.messages.pop_front();
            self.bytes -= bytes;
        }
    }

    /// Removes all messages, which count as lost.
    pub fn clear(&mut self) {
        self.release(u64::MAX);
    }
}

/// Returns the round number of a probe: a `Confirm` message, which the receiver echoes.
///
/// On an ordered link the echo follows the answers to all earlier messages. So if the sender is still at the same
/// `position` when it arrives, the data after that position was lost. The sender flips `parity` whenever it
/// retransmits, which invalidates the other probes in flight. On an unordered link an echo may cause a needless
/// retransmission, and nothing worse.
pub fn probe(position: u64, parity: bool) -> u64 {
    PROBE | position << 1 | u64::from(parity)
}

/// Returns whether this is the number of a [`probe`]. The rounds that confirm reads count from 1 and never get there.
pub fn is_probe(round: u64) -> bool {
    round >= PROBE
}

const PROBE: u64 = 1 << 63;
