//! The network, and its faults.

use super::limit::Limit;
use stateright::actor::Id;

/// The network between the processes of a [`System`](super::System).
///
/// | choice | meaning |
/// | --- | --- |
/// | order | unordered (any message in flight may arrive next), or first in, first out for each pair of processes |
/// | loss | takes a message out of flight; on a FIFO network, the head of a channel. Without limit, it may be fair |
/// | duplication | delivers a message and keeps it; without limit, messages in flight are a set that only grows |
/// | copies | at most so many equal copies in flight; surplus ones are lost, so that retransmission stays finite |
/// | partitions | pairs that can be cut: their messages wait until the heal |
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Network {
    pub(super) fifo: bool,
    pub(crate) loss: Limit,
    pub(super) fair: bool,
    pub(crate) duplication: Limit,
    pub(crate) copies: Option<u8>,
    pub(crate) partitions: Vec<Partition>,
    pub(crate) cuts: u8,
    pub(super) lasting: bool,
}

/// One way to cut the network: messages between its two sides wait.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Partition {
    pub(crate) sides: [Vec<usize>; 2],
}

impl Partition {
    pub(crate) fn separates(&self, from: usize, to: usize) -> bool {
        let [left, right] = &self.sides;
        (left.contains(&from) && right.contains(&to)) || (right.contains(&from) && left.contains(&to))
    }
}

impl Network {
    /// Creates a network on which any message in flight may arrive next. It loses and duplicates nothing.
    pub fn unordered() -> Self {
        Network {
            fifo: false,
            loss: Limit::None,
            fair: false,
            duplication: Limit::None,
            copies: None,
            partitions: Vec::new(),
            cuts: 0,
            lasting: false,
        }
    }

    /// Creates a network on which messages from one process to another arrive in the order in which they were sent. It
    /// loses nothing.
    pub fn fifo() -> Self {
        Network { fifo: true, ..Network::unordered() }
    }

    /// Lets the network lose messages.
    ///
    /// On an unordered asynchronous network, unlimited loss takes no steps: a message may simply stay in flight, and no
    /// property may count on its arrival. (Where a [liveness property](super::System::eventually) is stated, it takes
    /// steps.)
    pub fn loss(self, limit: impl Into<Limit>) -> Self {
        Network { loss: limit.into(), fair: false, ..self }
    }

    /// Lets the network lose any number of messages, but not all copies of a message that is sent again and again:
    /// fair-loss links.
    ///
    /// The same as [`Limit::Unlimited`] loss, but `finally` counts on the arrival of messages that are sent again and
    /// again: by a timer that fires for ever and changes nothing else, or in answer to a message that arrives again and
    /// again.
    pub fn fair_loss(self) -> Self {
        Network { loss: Limit::Unlimited, fair: true, ..self }
    }

    /// Lets messages arrive more than once. A FIFO network cannot duplicate: building such a system panics.
    pub fn duplication(self, limit: impl Into<Limit>) -> Self {
        Network { duplication: limit.into(), ..self }
    }

    /// Limits the equal messages in flight between two processes to `copies`; surplus ones are lost.
    ///
    /// Protocols that retransmit need this limit: without it, the messages in flight would be without bound.
    pub fn copies(self, copies: u8) -> Self {
        Network { copies: Some(copies), ..self }
    }

    /// Lets the network be cut between `left` and `right`: messages between the two sides wait until it heals. There
    /// may be several partitions; one is in force at a time, and together they happen at most [`Network::cuts`] times
    /// (once by default).
    pub fn partition(mut self, left: impl IntoIterator<Item = usize>, right: impl IntoIterator<Item = usize>) -> Self {
        let sides = [left.into_iter().collect(), right.into_iter().collect()];
        self.partitions.push(Partition { sides });
        self.cuts = self.cuts.max(1);
        self
    }

    /// Sets the number of times that the network may be cut, in total.
    pub fn cuts(self, budget: u8) -> Self {
        Network { cuts: budget, ..self }
    }

    /// Lets a partition last for ever. (By default every partition heals at some time, and `finally` may count on
    /// that.)
    pub fn lasting(self) -> Self {
        Network { lasting: true, ..self }
    }

    pub(crate) fn is_fifo(&self) -> bool {
        self.fifo
    }

    /// Returns whether the network may lose any number of messages, so that no property may count on any.
    pub(crate) fn may_lose_all(&self) -> bool {
        self.loss == Limit::Unlimited
    }

    pub(crate) fn is_set(&self) -> bool {
        self.duplication == Limit::Unlimited
    }

    /// Returns whether messages from one process to another wait while the `cut`-th partition is in force.
    #[inline]
    pub(super) fn severed(&self, cut: Option<u8>, from: Id, to: Id) -> bool {
        cut.is_some_and(|cut| self.partitions[usize::from(cut)].separates(usize::from(from), usize::from(to)))
    }

    pub(super) fn refuse_nonsense(&self, n: usize) {
        assert!(
            !(self.fifo && self.duplication != Limit::None),
            "a FIFO network does not duplicate: use `Network::unordered()` or remove `duplication`"
        );
        assert!(self.copies != Some(0), "`copies` is 0 but must be at least 1");
        assert!(
            !(self.copies.is_some() && self.is_set()),
            "`copies` has no effect with unlimited duplication, where the messages in flight are a set: remove it"
        );
        assert!(self.partitions.len() <= 60, "a network must have at most 60 partitions");
        for partition in &self.partitions {
            for process in partition.sides.iter().flatten() {
                assert!(*process < n, "a partition names process {process}, but process IDs must be below {n}");
                assert!(
                    !partition.sides.iter().all(|side| side.contains(process)),
                    "process {process} is on both sides of a partition: the sides must be disjoint"
                );
            }
        }
    }
}
