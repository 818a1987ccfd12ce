//! The network, and its faults.

use super::limit::Limit;
use stateright::actor::Id;

/// The network model of a [`System`](super::System).
///
/// - **Order**: unordered (any message in flight may arrive next), or FIFO for each pair of processes.
/// - **Loss** drops a message; on a FIFO network, the head of a channel. Unlimited loss may be fair.
/// - **Duplication** delivers a message and keeps it in flight. If it is unlimited, the messages in flight form a set
///   that only grows.
/// - **Copies** caps identical messages in flight and drops the excess, so that retransmission stays finite.
/// - **Partitions** delay messages between two sides, in both directions or in one, until the network heals.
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

/// A possible network partition. Messages between its two sides are delayed until it heals.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Partition {
    pub(crate) sides: [Vec<usize>; 2],
    /// Whether only the messages from the first side to the second are delayed.
    pub(crate) one_way: bool,
}

impl Partition {
    pub(crate) fn separates(&self, from: usize, to: usize) -> bool {
        let [left, right] = &self.sides;
        (left.contains(&from) && right.contains(&to)) || (!self.one_way && right.contains(&from) && left.contains(&to))
    }

    /// Returns the links that the partition blocks, in words.
    pub(super) fn describe(&self) -> String {
        let [left, right] = self.sides.each_ref().map(|side| {
            let names: Vec<String> = side.iter().map(|process| format!("p{process}")).collect();
            format!("{{{}}}", names.join(", "))
        });
        if self.one_way { format!("one way, from {left} to {right}") } else { format!("between {left} and {right}") }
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

    /// Allows message loss.
    ///
    /// On an unordered asynchronous network, unlimited loss adds no steps: a message simply stays in flight, and its
    /// delivery is not guaranteed. It does add steps if the system has a [liveness
    /// property](super::System::eventually).
    pub fn loss(self, limit: impl Into<Limit>) -> Self {
        Network { loss: limit.into(), fair: false, ..self }
    }

    /// Models fair-loss links: any number of messages may be lost, but one that is retransmitted forever eventually
    /// arrives.
    ///
    /// Unlike with [`Limit::Unlimited`] loss, `finally` may rely on messages that are retransmitted forever, either by
    /// a timer that changes nothing else or in response to another such message.
    pub fn fair_loss(self) -> Self {
        Network { loss: Limit::Unlimited, fair: true, ..self }
    }

    /// Lets messages arrive more than once. A FIFO network cannot duplicate: building such a system panics.
    pub fn duplication(self, limit: impl Into<Limit>) -> Self {
        Network { duplication: limit.into(), ..self }
    }

    /// Limits identical messages in flight between two processes to `copies`, and drops the excess.
    ///
    /// Protocols that retransmit need this limit to keep the state space finite.
    pub fn copies(self, copies: u8) -> Self {
        Network { copies: Some(copies), ..self }
    }

    /// Allows a partition between `left` and `right`, which delays their messages until it heals. You can declare
    /// several. One is active at a time, and at most [`Network::max_partitions`] occur in a run (one by default).
    pub fn partition(self, left: impl IntoIterator<Item = usize>, right: impl IntoIterator<Item = usize>) -> Self {
        self.allowing(Partition { sides: [left.into_iter().collect(), right.into_iter().collect()], one_way: false })
    }

    /// Allows a partition that delays the messages from `from` to `to` until it heals. Messages in the other direction
    /// still arrive. Otherwise it behaves like a [two-way partition](Network::partition), and shares the same budget.
    ///
    /// [Interchangeable](super::System::interchangeable) processes must be on the same side, or on neither.
    #[doc(alias = "asymmetric partition")]
    pub fn one_way_partition(self, from: impl IntoIterator<Item = usize>, to: impl IntoIterator<Item = usize>) -> Self {
        self.allowing(Partition { sides: [from.into_iter().collect(), to.into_iter().collect()], one_way: true })
    }

    fn allowing(mut self, partition: Partition) -> Self {
        self.partitions.push(partition);
        self.cuts = self.cuts.max(1);
        self
    }

    /// Sets how many partitions may occur in a run.
    pub fn max_partitions(self, budget: u8) -> Self {
        Network { cuts: budget, ..self }
    }

    /// Allows a partition to last forever. By default every partition eventually heals, and `finally` may rely on that.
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
    pub(crate) fn severed(&self, cut: Option<u8>, from: Id, to: Id) -> bool {
        cut.is_some_and(|cut| self.partitions[usize::from(cut)].separates(usize::from(from), usize::from(to)))
    }

    /// Returns two processes of one group that a one-way partition treats differently.
    pub(crate) fn distinguishes(&self, groups: &[Vec<usize>]) -> Option<(usize, usize)> {
        let sides = || self.partitions.iter().filter(|partition| partition.one_way).flat_map(|one_way| &one_way.sides);
        let mut pairs = groups.iter().flat_map(|group| group.windows(2)).map(|pair| (pair[0], pair[1]));
        pairs.find(|(one, other)| sides().any(|side| side.contains(one) != side.contains(other)))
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
