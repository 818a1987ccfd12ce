//! Replication progress: how far a follower's log matches the leader's, and how much the leader may send to it.

use crate::rename::Rename;
use std::collections::VecDeque;

/// The leader's knowledge of a follower's log, and of the messages in flight to it.
///
/// Invariants: `matched < next`; the messages in flight end before `next`, in ascending order.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Progress {
    /// The match index: the logs are known to match up to this index.
    pub matched: u64,
    /// The index of the next entry to be sent.
    pub next: u64,
    /// The replication mode.
    pub flow: Flow,
}

/// The mode in which a leader replicates to a follower.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub enum Flow {
    /// The leader sends one message at a time, because it does not yet know how far the logs match.
    Probe {
        /// Whether a message is in flight.
        awaiting: bool,
    },
    /// The leader pipelines messages without waiting for responses.
    Replicate {
        /// The last index of each message in flight.
        #[rename(unchanged)]
        in_flight: VecDeque<u64>,
    },
    /// The follower needs compacted entries, and is being sent a snapshot.
    Snapshot {
        /// Whether a part is in flight.
        awaiting: bool,
    },
}

impl Progress {
    /// Creates the progress of a follower whose log is unknown. The leader starts probing at index `next`.
    ///
    /// # Panics
    ///
    /// Panics if `next` is 0.
    pub fn new(next: u64) -> Self {
        assert!(next > 0, "the first entry has index 1");
        Progress { matched: 0, next, flow: Flow::Probe { awaiting: false } }
    }

    /// Returns `true` if another message may be sent, given a limit of `flight` messages in flight.
    pub fn may_send(&self, flight: usize) -> bool {
        match &self.flow {
            Flow::Probe { awaiting } | Flow::Snapshot { awaiting } => !awaiting,
            Flow::Replicate { in_flight } => in_flight.len() < flight,
        }
    }

    /// Records a sent message that ends at index `last`. For a message without entries, `last` is `next - 1`.
    #[inline]
    pub fn sent(&mut self, last: u64) {
        match &mut self.flow {
            Flow::Probe { awaiting } | Flow::Snapshot { awaiting } => *awaiting = true,
            Flow::Replicate { in_flight } if last >= self.next => {
                in_flight.push_back(last);
                self.next = last + 1;
            }
            Flow::Replicate { .. } => {}
        }
    }

    /// Records that the follower's log matches up to `index`, which remains true for this leader's term. Returns `true`
    /// if this is new information.
    #[inline]
    pub fn acknowledged(&mut self, index: u64) -> bool {
        let is_news = index > self.matched;
        self.matched = self.matched.max(index);
        self.next = self.next.max(index + 1);
        match &mut self.flow {
            Flow::Replicate { in_flight } => {
                while in_flight.front().is_some_and(|last| *last <= index) {
                    in_flight.pop_front();
                }
            }
            // An ack of the probed index ends probing even if it is not new, as with an empty log. Older acks do not.
            Flow::Probe { .. } if is_news || index + 1 == self.next => {
                self.next = self.matched + 1;
                self.flow = Flow::Replicate { in_flight: VecDeque::new() };
            }
            Flow::Snapshot { .. } if is_news => {
                self.next = self.matched + 1;
                self.flow = Flow::Replicate { in_flight: VecDeque::new() };
            }
            Flow::Probe { .. } | Flow::Snapshot { .. } => {}
        }
        is_news
    }

    /// Records that the follower lacks the entry at index `rejected`, which precedes the entries of a message. The logs
    /// may match up to `agreeing`. Returns `true` if this is new information.
    pub fn rejected(&mut self, rejected: u64, agreeing: u64) -> bool {
        let is_old = match &self.flow {
            Flow::Probe { .. } => rejected + 1 != self.next,
            Flow::Replicate { .. } => rejected >= self.next,
            Flow::Snapshot { .. } => true,
        };
        if is_old || rejected <= self.matched {
            return false;
        }
        self.next = agreeing.max(self.matched) + 1;
        self.flow = Flow::Probe { awaiting: false };
        true
    }

    /// Treats the unacknowledged messages in flight as lost.
    pub fn expire(&mut self) {
        match &mut self.flow {
            Flow::Probe { awaiting } | Flow::Snapshot { awaiting } => *awaiting = false,
            Flow::Replicate { in_flight } => {
                in_flight.clear();
                self.next = self.matched + 1;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    const FLIGHT: usize = 2;

    #[test]
    fn only_one_probe_is_in_flight() {
        let mut progress = Progress::new(5);
        assert!(progress.may_send(FLIGHT));
        progress.sent(6);
        assert!(!progress.may_send(FLIGHT));
        assert_eq!(progress.next, 5);
        progress.expire();
        assert!(progress.may_send(FLIGHT));
    }

    #[test]
    fn an_ack_starts_pipelining_up_to_the_in_flight_limit() {
        let mut progress = Progress::new(5);
        progress.sent(4);
        assert!(progress.acknowledged(4));
        for last in [6, 7] {
            assert!(progress.may_send(FLIGHT));
            progress.sent(last);
        }
        assert!(!progress.may_send(FLIGHT));
        assert!(progress.acknowledged(6));
        assert!(progress.may_send(FLIGHT));
        assert_eq!((progress.matched, progress.next), (6, 8));
    }

    #[test]
    fn an_ack_of_an_empty_log_ends_probing() {
        let mut progress = Progress::new(1);
        progress.sent(0);
        assert!(!progress.acknowledged(0));
        assert_eq!(progress.flow, Flow::Replicate { in_flight: VecDeque::new() });
    }

    #[test]
    fn a_rejection_never_rewinds_past_the_match_index() {
        let mut progress = Progress::new(9);
        progress.sent(9);
        assert!(progress.rejected(8, 5));
        assert_eq!(progress.next, 6);
        assert!(!progress.rejected(8, 2), "an answer to an earlier probe");
        progress.sent(6);
        assert!(progress.acknowledged(6));
        assert!(!progress.rejected(5, 3), "overtaken by an agreement");
        assert!(!progress.rejected(6, 3), "the entry has arrived since");
        progress.sent(8);
        assert!(progress.rejected(8, 1));
        assert_eq!((progress.matched, progress.next), (6, 7));
    }

    #[test]
    fn a_rejection_of_an_unsent_index_is_ignored() {
        let mut progress = Progress::new(5);
        progress.sent(4);
        progress.acknowledged(4);
        progress.sent(6);
        assert!(!progress.rejected(progress.next, 4));
        assert!(progress.rejected(progress.next - 1, 4));
    }

    #[test]
    fn a_stale_ack_ends_neither_probing_nor_a_snapshot_transfer() {
        for flow in [Flow::Probe { awaiting: true }, Flow::Snapshot { awaiting: true }] {
            let mut progress = Progress { matched: 3, next: 6, flow: flow.clone() };
            assert!(!progress.acknowledged(3));
            assert_eq!(progress.flow, flow);
            assert!(progress.acknowledged(4));
            assert_eq!(
                progress,
                Progress { matched: 4, next: 5, flow: Flow::Replicate { in_flight: VecDeque::new() } }
            );
        }
    }

    #[test]
    fn unacknowledged_entries_are_retransmitted_after_expiry() {
        let mut progress = Progress::new(1);
        progress.sent(1);
        progress.acknowledged(1);
        progress.sent(2);
        progress.sent(3);
        progress.expire();
        assert_eq!(progress.next, 2);
        assert!(progress.may_send(FLIGHT));
    }

    #[derive(Clone, Debug)]
    enum Happens {
        Send(u64),
        Acknowledge(u64),
        Reject(u64, u64),
        Expire,
    }

    fn happens() -> impl Strategy<Value = Happens> {
        prop_oneof![
            (0..3_u64).prop_map(Happens::Send),
            (0..9_u64).prop_map(Happens::Acknowledge),
            (0..9_u64, 0..9_u64).prop_map(|(at, agreeing)| Happens::Reject(at, agreeing)),
            Just(Happens::Expire),
        ]
    }

    proptest! {
        /// The follower's responses are arbitrary, and arbitrarily delayed.
        #[test]
        fn the_invariants_hold(first in 1..9_u64, run in proptest::collection::vec(happens(), 0..30)) {
            let mut progress = Progress::new(first);
            for step in run {
                let matched = progress.matched;
                match step {
                    Happens::Send(count) if progress.may_send(FLIGHT) => progress.sent(progress.next + count - 1),
                    Happens::Send(_) => {}
                    Happens::Acknowledge(index) => _ = progress.acknowledged(index),
                    Happens::Reject(at, agreeing) => _ = progress.rejected(at, agreeing.min(at.saturating_sub(1))),
                    Happens::Expire => progress.expire(),
                }
                prop_assert!(progress.matched >= matched);
                prop_assert!(progress.matched < progress.next);
                if let Flow::Replicate { in_flight } = &progress.flow {
                    prop_assert!(in_flight.len() <= FLIGHT);
                    prop_assert!(in_flight.iter().is_sorted());
                    prop_assert!(in_flight.iter().all(|last| progress.matched < *last && *last < progress.next));
                }
            }
        }
    }
}
