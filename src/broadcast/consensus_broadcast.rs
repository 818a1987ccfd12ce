//! Consensus-based total order broadcast, as a layer on a broadcast and any consensus: each round of consensus decides
//! the next batch of messages.
//!
//! Use it to get a common order from any consensus algorithm.
//!
//! ```
//! use synod::broadcast::{Broadcast, consensus_broadcast::ConsensusBroadcast, eager::Eager};
//! use synod::stack::{Both, Many, Stack};
//! use synod::{by_hand::Cluster, consensus::arbiter::Arbiter};
//!
//! let below = Both::new(Eager::new(3), Many::new(Arbiter::new(3)).forgetting());
//! let mut cluster = Cluster::new(vec![Stack::new(ConsensusBroadcast::new(3), below); 3]);
//! cluster.request(1, Broadcast("tea"));
//! cluster.request(2, Broadcast("coffee"));
//! cluster.settle();
//! assert_eq!(cluster.indications(1).len(), 2);
//! assert_eq!(cluster.indications(1), cluster.indications(2)); // Both senders deliver in the same order.
//! ```
//!
//! **Guarantees**:
//!
//! - `total order`: of the sequences that any two processes deliver, one is a prefix of the other.
//! - `no duplication`: a process delivers a message at most once.
//! - `no creation`: a message that is delivered with sender s was broadcast by s.
//! - `validity`: while the consensus below terminates, every correct process delivers each message that a correct
//!   process broadcasts.
//! - `uniform agreement`: while the consensus below terminates, every correct process delivers each message that any
//!   process delivers.
//! - `FIFO order`: on a FIFO broadcast, a process delivers a message only after all earlier messages of the same
//!   sender.
//!
//! **Model**: crash-stop processes, and the models of the modules below. The broadcast must guarantee agreement if the
//! consensus waits for proposals from several processes, or if the announcement of a decision can be lost when its
//! sender crashes, as in Paxos.
//!
//! **Faults**: crash; others as the module below, except Byzantine.
//!
//! **Source**: lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), §8.5.
//!
//! **Cost** of a message: one broadcast, and one consensus instance, which it shares with the other messages that
//! arrived during the previous round.
//!
//! **Bounds.** A round orders at most [`BATCH_BYTES`] of messages, or a single larger message. When more are waiting,
//! the senders take turns to go first, so none starves.
//!
//! Once per [period](ConsensusBroadcast::period) a process broadcasts its current round, and the rounds that all
//! processes have delivered are garbage-collected. After a process crashes, all later rounds are kept.
//! [`raft_broadcast`](super::raft_broadcast) can discard old messages in that case too, and tolerates restarts.
//!
//! **Deviations.** A decision may arrive before that of an earlier round, or before the process has proposed. It is
//! buffered until its turn.
//!
//! **Checked by** systems of two and three processes, on an arbiter and on Paxos, with crashes; conformance of its
//! steps to `tla/broadcast/Rounds.tla`, and of the deliveries to `tla/broadcast/Delivery.tla`; and mutation testing.
//! [Counterexamples](crate::counterexamples::consensus_broadcast) show what it does not guarantee.

#![doc(alias("total order broadcast", "atomic broadcast"))]

use crate::broadcast::fifo::Numbered;
use crate::broadcast::{Broadcast, Deliver};
use crate::consensus::{Decide, Propose};
use crate::event::Data;
use crate::in_order::InOrder;
use crate::received::Received;
use crate::size;
use crate::stack::{Either, Keyed, Layer, Outputs, ToInstances};
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::collections::{BTreeMap, BTreeSet};
use std::marker::PhantomData;

/// The total order layer for payloads `P`: `Stack::new(ConsensusBroadcast::new(n), Both::new(broadcast,
/// Many::new(consensus).forgetting()))`.
#[derive(Clone, Debug)]
pub struct ConsensusBroadcast<P> {
    processes: usize,
    period: u64,
    batch_bytes: u64,
    payloads: PhantomData<fn() -> P>,
}

impl<P> ConsensusBroadcast<P> {
    /// Creates the layer for one of `processes` processes. Panics if `processes` is 0.
    pub fn new(processes: usize) -> Self {
        assert!(processes > 0, "the number of processes must be at least 1, but is 0");
        ConsensusBroadcast { processes, period: PERIOD, batch_bytes: BATCH_BYTES, payloads: PhantomData }
    }

    /// Sets the number of rounds between a process's progress reports. With 0 it never reports, and no round is
    /// garbage-collected.
    pub fn period(self, period: u64) -> Self {
        ConsensusBroadcast { period, ..self }
    }

    /// Sets the largest size of a proposal, as estimated by [`size::of`]. A proposal always has at least one message.
    pub fn max_proposal_bytes(self, batch_bytes: u64) -> Self {
        ConsensusBroadcast { batch_bytes, ..self }
    }
}

/// The default of [`ConsensusBroadcast::max_proposal_bytes`].
pub const BATCH_BYTES: u64 = 256 << 10;

/// The default of [`ConsensusBroadcast::period`].
pub const PERIOD: u64 = 64;

/// A payload of the broadcast below.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Message<P> {
    /// A payload to be ordered.
    Order(Numbered<P>),
    /// The sender has delivered all rounds before this one.
    Reached(u64),
}

/// The messages of a round, in delivery order: by sender, and then by sequence number.
pub type Batch<P> = BTreeSet<Deliver<Numbered<P>>>;

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<P> {
    /// The number of messages that the process has broadcast.
    pub broadcast: u64,
    /// The messages that are received but not yet delivered.
    pub unordered: Batch<P>,
    /// The sequence numbers delivered from each sender.
    pub delivered: BTreeMap<Id, Received>,
    /// The current round, and the buffered decisions of later rounds.
    pub rounds: InOrder<Batch<P>>,
    /// Whether the process has proposed in the current round.
    pub has_proposed: bool,
    /// The last round that each process has reported.
    pub reached: Vec<u64>,
}

impl<P: Data> Layer for ConsensusBroadcast<P> {
    type Request = Broadcast<P>;
    type Indication = Deliver<P>;
    type RequestBelow = Either<Broadcast<Message<P>>, ToInstances<u64, Propose<Batch<P>>>>;
    type IndicationBelow = Either<Deliver<Message<P>>, Keyed<u64, Decide<Batch<P>>>>;
    type State = State<P>;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, out: &mut Outputs<Self>) -> State<P> {
        out.assume_crash_stop("consensus_broadcast");
        let (unordered, delivered, rounds) = Default::default();
        State { broadcast: 0, unordered, delivered, rounds, has_proposed: false, reached: vec![0; self.processes] }
    }

    fn on_request(&self, _me: Id, state: &mut State<P>, Broadcast(payload): Broadcast<P>, out: &mut Outputs<Self>) {
        out.request(Either::First(Broadcast(Message::Order(Numbered { sequence: state.broadcast, payload }))));
        state.broadcast += 1;
    }

    fn on_indication(&self, _me: Id, state: &mut State<P>, below: Self::IndicationBelow, out: &mut Outputs<Self>) {
        match below {
            Either::First(Deliver { sender, payload: Message::Reached(round) }) => {
                let reached = &mut state.reached[usize::from(sender)];
                *reached = round.max(*reached);
                out.request(Either::Second(ToInstances::Forget(
                    0,
                    state.reached.iter().copied().fold(round, u64::min),
                )));
            }
            Either::First(Deliver { sender, payload: Message::Order(payload) }) => {
                let message = Deliver { sender, payload };
                // Without this: mutant delivered_message_proposed_again.
                if !state.delivered.entry(message.sender).or_default().contains(message.payload.sequence) {
                    state.unordered.insert(message);
                }
            }
            Either::Second(Keyed { key: round, what: Decide(batch) }) => state.rounds.insert(round, batch),
        }
        while let Some((_, batch)) = state.rounds.take_next() {
            state.has_proposed = false;
            for message in batch {
                state.unordered.remove(&message);
                let Deliver { sender, payload: Numbered { sequence, payload } } = message;
                state.delivered.entry(sender).or_default().insert(sequence);
                out.indicate(Deliver { sender, payload });
            }
            if state.rounds.next().is_multiple_of(self.period) {
                out.request(Either::First(Broadcast(Message::Reached(state.rounds.next()))));
            }
        }
        if !state.has_proposed && !state.unordered.is_empty() {
            state.has_proposed = true;
            out.request(Either::Second(ToInstances::One(state.rounds.next(), Propose(self.batch(state)))));
        }
    }

    fn name(&self) -> String {
        "Total order in rounds".to_string()
    }
}

impl<P: Data> ConsensusBroadcast<P> {
    /// Returns the proposal for the current round. It has the earliest messages of each sender that it includes.
    fn batch(&self, state: &State<P>) -> Batch<P> {
        let Some(mut turn) = state.unordered.first().cloned() else { return Batch::new() };
        turn.sender = Id::from((state.rounds.next() % self.processes as u64) as usize);
        turn.payload.sequence = u64::MAX;
        let mut bytes = 0;
        let messages = state.unordered.range(&turn..).chain(state.unordered.range(..&turn));
        let fitting = messages.take_while(|message| {
            let is_first = bytes == 0;
            bytes += size::of(message);
            is_first || bytes <= self.batch_bytes
        });
        fitting.cloned().collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::broadcast::eager::Eager;
    use crate::by_hand::Cluster;
    use crate::consensus::arbiter::Arbiter;
    use crate::stack::{Both, Many, Stack};

    #[test]
    fn a_process_proposes_once_per_round_and_later_messages_share_the_next() {
        let below = Both::new(Eager::new(2), Many::new(Arbiter::new(2)).forgetting());
        let mut cluster = Cluster::new(vec![Stack::new(ConsensusBroadcast::new(2), below); 2]);
        (0..5).for_each(|payload| cluster.request(1, Broadcast(payload)));
        cluster.in_flight.retain(|(_, _, message)| matches!(message, Either::Second(_)));
        assert_eq!(cluster.settle(), 2 * 2, "two proposals and their decisions");
        assert_eq!(cluster.told[0].len(), 5);
    }

    #[test]
    fn a_backlog_is_ordered_in_bounded_batches_and_no_sender_starves() {
        let below = Both::new(Eager::new(3), Many::new(Arbiter::new(3)).forgetting());
        let mut cluster = Cluster::new(vec![Stack::new(ConsensusBroadcast::new(3), below); 3]);
        let payload = |number: u8| vec![number; if number == 30 { 2 * BATCH_BYTES as usize } else { 64_000 }];
        for number in 0..40 {
            (1..3).for_each(|id| cluster.request(id, Broadcast(payload(number))));
        }
        // The arbiter would propose each message as it arrives, so let it receive them only in proposals.
        while let Some((_, to, message)) = cluster.in_flight.front() {
            match message {
                Either::First(_) if *to == 0 => _ = cluster.in_flight.pop_front(),
                Either::First(_) => cluster.deliver(0),
                Either::Second(Keyed { what: batch, .. }) => {
                    assert!(batch.len() == 1 || batch.iter().map(size::of).sum::<u64>() <= BATCH_BYTES);
                    cluster.deliver(0);
                }
            }
        }
        assert!(cluster.told.iter().all(|told| *told == cluster.told[0]));
        for sender in [1, 2].map(Id::from) {
            let of_sender = cluster.told[0].iter().filter(|message| message.sender == sender);
            assert!(of_sender.map(|message| message.payload[0]).eq(0..40));
            assert!(cluster.told[0][..20].iter().filter(|message| message.sender == sender).count() >= 4);
        }
    }
}
