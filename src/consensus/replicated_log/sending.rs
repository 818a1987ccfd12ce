//! Flow control for the parts of a snapshot, shared by Raft and Multi-Paxos.
//!
//! The sender keeps a window of parts in flight. The window starts with one part, grows by one with each
//! acknowledgement, and is bounded in bytes. A part is retransmitted when a [probe](limits::probe) shows that it was
//! lost; the parts after it follow when it is acknowledged.

use super::durable::Durable;
use super::limits::{self, Limits};
use super::snapshot::{Cursor, Part, Transfer, window};
use std::hash::Hash;
use std::sync::Arc;

/// By default, an outdated snapshot is replaced after this many heartbeats without progress.
pub const STALLED: u8 = 100;

/// What to send for a transfer that is not acknowledged.
pub enum Retry<P> {
    /// The first unacknowledged part, since the rest of the snapshot is small.
    Part(Part<P>),
    /// A probe with this round number.
    Probe(u64),
}

#[doc(hidden)]
impl<P: Clone + Hash> Transfer<P> {
    /// Returns the part with this number. A late request may refer to an earlier snapshot that had more parts; it gets
    /// the first part.
    pub fn part(&self, number: u64) -> Part<P> {
        self.snapshot.part(number).or_else(|| self.snapshot.part(0)).expect("a snapshot has a part")
    }

    /// Records that the receiver needs this part next; returns the parts to send now.
    pub fn advance(&mut self, number: u64, limits: &Limits) -> Vec<Part<P>> {
        if number == self.number {
            return Vec::new();
        }
        let cursor = self.snapshot.cursor;
        let sent = self.number.saturating_add(1 + cursor.ahead);
        // The receiver has restarted the transfer. Any other regression is more likely a reordered acknowledgement.
        let has_restarted = number < self.number && window(number) == 1;
        let first = if has_restarted { number } else { sent.max(number) };
        let end = self.window_end(number, limits).max(first);
        self.number = number;
        self.set(Cursor { ahead: (end - number).saturating_sub(1), stalled: 0, ..cursor });
        (first..end).map(|number| self.part(number)).collect()
    }

    /// Returns what to send when a heartbeat interval has passed.
    pub fn retry(&mut self, limits: &Limits) -> Retry<P> {
        if self.is_rest_small(limits) {
            self.set(Cursor { ahead: 0, ..self.snapshot.cursor });
            Retry::Part(self.part(self.number))
        } else {
            Retry::Probe(self.probe())
        }
    }

    /// Takes the echo of a probe; returns the part to retransmit, if the echo shows that it was lost.
    pub fn on_echo(&mut self, round: u64) -> Option<Part<P>> {
        (round == self.probe()).then(|| {
            self.set(Cursor { parity: !self.snapshot.cursor.parity, ..Cursor::default() });
            self.part(self.number)
        })
    }

    /// Counts a heartbeat. After `max_stalled` without progress, switches to the sender's latest snapshot if the
    /// receiver would need that one afterwards anyway.
    pub fn count_heartbeat<C>(&mut self, durable: &Durable<C, P>, limits: &Limits, max_stalled: u8) {
        if durable.log.base().index <= self.snapshot.header.last.index || self.is_rest_small(limits) {
            return;
        }
        let cursor = self.snapshot.cursor;
        match &durable.snapshot {
            Some(latest) if cursor.stalled == max_stalled => *self = Transfer { snapshot: latest.clone(), number: 0 },
            _ => self.set(Cursor { stalled: cursor.stalled.saturating_add(1), ..cursor }),
        }
    }

    fn probe(&self) -> u64 {
        limits::probe(self.number, self.snapshot.cursor.parity)
    }

    fn set(&mut self, cursor: Cursor) {
        if self.snapshot.cursor != cursor {
            Arc::make_mut(&mut self.snapshot).cursor = cursor;
        }
    }

    /// Returns the byte offsets of the parts from `number` on, then the total size. Empty if `number` is out of range.
    fn offsets_from(&self, number: u64) -> &[u64] {
        usize::try_from(number).ok().and_then(|number| self.snapshot.offsets().get(number..)).unwrap_or_default()
    }

    fn is_rest_small(&self, limits: &Limits) -> bool {
        let total = self.snapshot.offsets().last().copied().unwrap_or_default();
        // If there is no such part, the first one is sent.
        let rest = self.offsets_from(self.number).first().filter(|start| **start < total);
        limits.is_small(total - rest.unwrap_or(&0))
    }

    /// Returns the number after the last part that may be in flight when those before `number` are acknowledged.
    fn window_end(&self, number: u64, limits: &Limits) -> u64 {
        let starts = self.offsets_from(number).split_last().map_or(&[][..], |(_, starts)| starts);
        let fitting = starts.partition_point(|start| start - starts[0] < limits.flight_bytes);
        number.saturating_add((fitting as u64).clamp(1, window(number)))
    }
}
