//! Delivery orders, and the observers that check causal order and total order.

use super::{Messages, Payload};
use stateright::actor::Id;
use std::collections::BTreeSet;
use synod::quorum::ProcessSet;
use synod::rename::Rename;

type Message = (Id, Payload);

/// The order in which a broadcast must deliver messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum DeliveryOrder {
    /// Any order.
    Any,
    /// Each sender's messages in the order in which it broadcast them.
    Fifo,
    /// FIFO order, and a message after those that its sender had delivered when it broadcast the message.
    Causal,
    /// The same order at all processes. This does not imply FIFO order.
    Total,
}

/// An observer that checks causal order. It tracks the happened-before relation for as long as it matters, and records
/// whether a process has delivered two messages against it.
///
/// A process must not broadcast the same payload twice.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Rename)]
#[doc(alias = "CausalOrder")]
pub struct Order {
    /// Pairs of messages of which the first happened before the second, and of which some live process has delivered
    /// neither. Other pairs can no longer be delivered in the wrong order.
    ///
    /// The relation needs no transitive closure: the sender of the second message had also delivered the predecessors
    /// of the first, unless the order was violated earlier.
    before: BTreeSet<(Message, Message)>,
    is_violated: bool,
}

impl Order {
    /// Records a broadcast. `knows` yields the messages that the sender has already broadcast or delivered.
    pub(super) fn broadcast<'a>(&mut self, knows: impl Iterator<Item = &'a Message>, message: Message) {
        self.before.extend(knows.map(|earlier| (*earlier, message)));
    }

    /// Records a delivery by a process that has already delivered the messages in `delivered`.
    pub(super) fn deliver(&mut self, delivered: &Messages, message: Message) {
        let mut before = self.before.iter().filter(|(_, later)| *later == message);
        self.is_violated |= before.any(|(earlier, _)| !delivered.contains_key(earlier));
    }

    /// Drops the pairs that can no longer be misordered. `delivered` yields the deliveries of each live process.
    pub(super) fn forget<'a>(&mut self, delivered: impl Iterator<Item = &'a Messages> + Clone) {
        self.before.retain(|(earlier, later)| {
            delivered.clone().any(|messages| !messages.contains_key(earlier) && !messages.contains_key(later))
        });
    }

    /// Returns `true` if every process has delivered in causal order.
    pub fn holds(&self) -> bool {
        !self.is_violated
    }

    /// Returns `true` if a message from one process happened before a message from another, and some live process has
    /// delivered neither.
    pub fn has_reply(&self) -> bool {
        self.before.iter().any(|((asker, _), (replier, _))| asker != replier)
    }
}

/// An observer that checks total order. It tracks the longest delivery sequence, and each process's position in it.
///
/// The prefix that all live processes have delivered is discarded, because its order can no longer be violated.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
#[doc(alias = "TotalOrder")]
pub struct Sequence {
    /// The suffix of the longest delivery sequence that some live process has yet to deliver.
    rest: Vec<Message>,
    /// Each process's position in `rest`, indexed by process ID.
    #[rename(indexed)]
    progress: Vec<usize>,
    is_violated: bool,
}

impl Sequence {
    /// Creates an empty sequence for `processes` processes.
    pub fn among(processes: usize) -> Self {
        Sequence { rest: Vec::new(), progress: vec![0; processes], is_violated: false }
    }

    pub(super) fn deliver(&mut self, process: Id, message: Message) {
        let place = &mut self.progress[usize::from(process)];
        match self.rest.get(*place) {
            Some(next) => self.is_violated |= *next != message,
            None => self.rest.push(message),
        }
        *place += 1;
    }

    /// Drops the prefix that every live process has delivered.
    pub(super) fn forget(&mut self, crashed: ProcessSet) {
        let up = (0..).zip(&self.progress).filter(|(process, _)| !crashed.contains(Id::from(*process as usize)));
        let all = up.map(|(_, place)| *place).min().unwrap_or(self.rest.len());
        self.rest.drain(..all);
        for place in &mut self.progress {
            *place = place.saturating_sub(all);
        }
    }

    /// Returns `true` if, of any two processes' delivery sequences, one is a prefix of the other.
    pub fn holds(&self) -> bool {
        !self.is_violated
    }
}
