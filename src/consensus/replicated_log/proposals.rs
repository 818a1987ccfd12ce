//! The pending proposals of a server's application.

use super::limits::Load;
use crate::rename::Rename;
use std::collections::VecDeque;
use std::fmt;

/// The pending proposals of a server, in order and numbered consecutively.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Proposals<C> {
    /// The number of the last proposal.
    last: u64,
    waiting: VecDeque<Waiting<C>>,
    pub(super) forwarding: Forwarding,
}

/// The flow control state of a follower's proposals.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub(super) struct Forwarding {
    /// The first proposal that is held back, if any is.
    pub(super) held: Option<u64>,
    pub(super) load: Load,
    /// The heartbeat intervals since the last progress or retransmission.
    pub(super) waited: u32,
    /// The backoff exponent. Progress does not reset it, or a slow leader would get every message twice.
    pub(super) doublings: u8,
}

/// A pending command.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Waiting<C> {
    /// The request ID.
    pub number: u64,
    /// The command.
    pub command: C,
}

impl<C> Default for Proposals<C> {
    fn default() -> Self {
        Proposals { last: 0, waiting: VecDeque::new(), forwarding: Forwarding::default() }
    }
}

impl<C: fmt::Debug> fmt::Debug for Proposals<C> {
    /// Omits the flow control state while it is idle.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut fields = f.debug_struct("Proposals");
        fields.field("last", &self.last).field("waiting", &self.waiting);
        if self.forwarding != Forwarding::default() {
            fields.field("forwarding", &self.forwarding);
        }
        fields.finish()
    }
}

impl<C> Proposals<C> {
    /// Returns the number of pending proposals.
    pub fn len(&self) -> usize {
        self.waiting.len()
    }

    /// Returns `true` if no proposal is pending.
    pub fn is_empty(&self) -> bool {
        self.waiting.is_empty()
    }

    /// Adds a proposal with the request ID `number`, and returns its sequence number.
    pub fn add(&mut self, number: u64, command: C) -> u64 {
        self.last += 1;
        self.waiting.push_back(Waiting { number, command });
        self.last
    }

    /// Adds proposals with consecutive request IDs starting at `number`. Returns the sequence number of the first.
    #[inline(always)]
    pub fn add_all(&mut self, number: u64, commands: impl Iterator<Item = C>) -> u64 {
        let first = self.last + 1;
        (number..).zip(commands).for_each(|(number, command)| _ = self.add(number, command));
        first
    }

    /// Returns the sequence number of the first pending proposal.
    pub fn first(&self) -> u64 {
        self.last + 1 - self.waiting.len() as u64
    }

    /// Returns the pending proposals from `serial` on, each paired with its sequence number.
    pub fn from(&self, serial: u64) -> impl ExactSizeIterator<Item = (u64, &C)> {
        let skipped = serial.saturating_sub(self.first()) as usize;
        let rest = self.waiting.range(skipped.min(self.waiting.len())..);
        let first = self.first() + skipped as u64;
        rest.enumerate().map(move |(place, waiting)| (first + place as u64, &waiting.command))
    }

    /// Removes the proposal `serial`, which has been applied, and returns its request ID. Proposals are applied in
    /// order, so this returns `None` unless `serial` is the first pending proposal.
    pub fn applied(&mut self, serial: u64) -> Option<u64> {
        if serial != self.first() {
            return None;
        }
        self.waiting.pop_front().map(|waiting| waiting.number)
    }

    /// Removes and returns the first proposal, if its sequence number is at most `serial`.
    pub fn take_up_to(&mut self, serial: u64) -> Option<Waiting<C>> {
        if self.first() <= serial { self.waiting.pop_front() } else { None }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn applied_proposals_are_removed_in_order() {
        let mut proposals = Proposals::default();
        assert_eq!(proposals.add(70, 'a'), 1);
        assert_eq!(proposals.add(80, 'b'), 2);
        assert_eq!(proposals.add(90, 'c'), 3);
        assert_eq!(proposals.applied(2), None, "not before the first");
        assert_eq!(proposals.applied(1), Some(70));
        assert_eq!(proposals.applied(1), None);
        assert_eq!(proposals.first(), 2);
        assert_eq!(proposals.from(0).collect::<Vec<_>>(), [(2, &'b'), (3, &'c')]);
        assert_eq!(proposals.from(3).collect::<Vec<_>>(), [(3, &'c')]);
        assert_eq!(proposals.applied(2), Some(80));
        assert_eq!(proposals.applied(3), Some(90));
        assert!(proposals.is_empty());
        assert_eq!(proposals.applied(4), None);
        assert_eq!(proposals.add(70, 'd'), 4);
        assert_eq!(proposals.add_all(80, ['e', 'f'].into_iter()), 5);
        assert_eq!(proposals.from(5).collect::<Vec<_>>(), [(5, &'e'), (6, &'f')]);
    }
}
