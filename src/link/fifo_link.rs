//! FIFO perfect links: the receiver buffers a message until it has delivered all earlier ones.
//!
//! Use them below an algorithm that assumes reliable, ordered channels.
//!
//! ```
//! use std::time::Duration;
//! use synod::by_hand::Cluster;
//! use synod::link::{Send, perfect::PerfectLinks};
//!
//! let mut cluster = Cluster::new(vec![PerfectLinks::new().in_order(); 2]);
//! cluster.request(0, Send { to: 1.into(), message: "first" });
//! cluster.request(0, Send { to: 1.into(), message: "second" });
//! cluster.in_flight.pop_front(); // The first is lost, so the second waits for its retransmission.
//! cluster.run_for(Duration::from_secs(1));
//! assert!(cluster.indications(1).iter().map(|delivery| delivery.message).eq(["first", "second"]));
//! ```
//!
//! **Guarantees**:
//!
//! - `FIFO order`: each incarnation of a receiver delivers messages in the order in which they were sent, and those of
//!   one incarnation of the sender before those of the next.
//! - `no duplication`: each incarnation of the receiver delivers a message at most once.
//! - `no creation`: a message is delivered only if its sender sent it.
//! - `reliable delivery`: a message from a correct process to a correct process is eventually delivered. A receiver
//!   skips only messages that an earlier incarnation of it has acknowledged, and messages lost in a crash of the
//!   sender.
//! - `a crash of the sender leaves no gap`: such a crash can lose only a suffix of the incarnation's messages.
//!
//! No duplication, no creation and reliable delivery are the guarantees of [perfect links](super::perfect).
//!
//! **Model**: that of perfect links. Without restarts, these are the usual FIFO links. A receiver that recovers resumes
//! at the first message whose acknowledgement the sender has not received, or at an older one of which the network
//! still holds a duplicate. So a message may be delivered again, after later ones that the previous incarnation
//! delivered. To deliver exactly once across restarts, a receiver would have to save every sequence number.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 2.4, exercises 4 and 5.
//!
//! **Cost** of a message: that of perfect links. A receiver buffers at most one window of out-of-order messages from
//! each peer. It acknowledges a message only on delivery, so messages that wait for a lost one may be retransmitted.
//!
//! **Deviations.** The source leaves the algorithm to the reader. Without restarts (exercise 4), it is enough to number
//! the messages and wait for the next number. A recovered receiver would then wait for number 0 forever. Here each
//! message carries the number below which all messages were acknowledged, and a receiver does not wait for those. A
//! buffered message is not acknowledged, because the receiver's next incarnation would never see it.
//!
//! Only the receiver does the ordering. So the two ends of a link need not agree on it, and a process may switch
//! between ordered and unordered links at any restart.
//!
//! **Checked by** systems of two and three processes, with crashes, recoveries, losses and duplicates; conformance of
//! every step to `tla/link/FifoLink.tla`, which refines `tla/broadcast/Delivery.tla`; the harness `proofs/in_order.rs`;
//! and mutation testing. [Counterexamples](crate::counterexamples::fifo_link) show what it does not guarantee.

#![doc(alias("FIFO links", "FIFO channels"))]

use crate::event::{Data, Emit, Event};
use crate::in_order::InOrder;
use crate::link::perfect::{self, Frame, Outgoing, PerfectLinks, Retransmit};
use crate::link::{Deliver, Send};
use crate::link_model::{self, Links};
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeMap;

/// One process's FIFO links to all processes, for messages `M`. See [`PerfectLinks::in_order`].
#[derive(Clone, Debug)]
pub struct FifoLinks<M> {
    links: PerfectLinks<M>,
}

impl<M> FifoLinks<M> {
    /// Creates ordered links with the window and the interval of `links`.
    pub fn new(links: PerfectLinks<M>) -> Self {
        FifoLinks { links }
    }
}

/// The state of a process's links.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct State<M> {
    /// The number of times that the process has restarted.
    pub incarnation: u64,
    /// The messages that the process has sent, by receiver.
    pub outgoing: BTreeMap<Id, Outgoing<M>>,
    /// The messages that the process has received, by sender.
    pub incoming: BTreeMap<Id, Incoming<M>>,
}

/// The messages that one process has received from another.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Incoming<M> {
    /// The latest known incarnation of the sender.
    pub incarnation: u64,
    /// The buffered messages of that incarnation, starting at the first undelivered one.
    pub messages: InOrder<M>,
}

impl<M> Incoming<M> {
    /// Creates the receiving end for an incarnation of which nothing has arrived yet.
    fn of(incarnation: u64) -> Self {
        Incoming { incarnation, messages: InOrder::default() }
    }
}

impl<M: Data> Actor for FifoLinks<M> {
    type Msg = Event<Send<M>, Deliver<M>, Frame<M>>;
    type State = State<M>;
    /// The incarnation number.
    type Storage = u64;
    type Timer = Retransmit;
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<u64>, out: &mut Out<Self>) -> State<M> {
        link_model::provide(Links::FIFO, out);
        let mut commands = Out::new();
        let perfect::State { incarnation, outgoing, .. } = self.links.on_start(id, storage, &mut commands);
        out.append(&mut commands);
        State { incarnation, outgoing, incoming: BTreeMap::new() }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State<M>>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        let Event::Wire(Frame::Data { incarnation, base, sequence, message }) = event else {
            return state.without_order(out, |state, out| self.links.on_msg(id, state, from, event, out));
        };
        let incoming = state.incoming.entry(from).or_insert_with(|| Incoming::of(incarnation));
        if incarnation < incoming.incarnation {
            return;
        }
        if incarnation > incoming.incarnation {
            *incoming = Incoming::of(incarnation);
        }
        let messages = &mut incoming.messages;
        messages.skip_to(base);
        if sequence < messages.next() {
            // The message was delivered, but its acknowledgement may have been lost.
            out.wire(from, Frame::Acknowledgement { incarnation, sequence });
        } else if perfect::window::accepts(messages.next(), sequence, self.links.window_size()) {
            messages.insert(sequence, message);
        }
        // Without this: mutants buffer_not_drained, delivers_on_arrival.
        while let Some((sequence, message)) = messages.take_next() {
            out.wire(from, Frame::Acknowledgement { incarnation, sequence });
            out.indicate(id, Deliver { from, message });
        }
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<State<M>>, timer: &Retransmit, out: &mut Out<Self>) {
        state.to_mut().without_order(out, |state, out| self.links.on_timeout(id, state, timer, out));
    }

    fn name(&self) -> String {
        "Perfect links in order".to_string()
    }
}

impl<M: Data> State<M> {
    /// Delegates a sender-side event to the unordered perfect links, whose sender is identical.
    fn without_order(
        &mut self,
        out: &mut Out<FifoLinks<M>>,
        handler: impl FnOnce(&mut Cow<perfect::State<M>>, &mut Out<PerfectLinks<M>>),
    ) {
        let (incarnation, outgoing) = (self.incarnation, std::mem::take(&mut self.outgoing));
        let mut sending = Cow::Owned(perfect::State { incarnation, outgoing, incoming: BTreeMap::new() });
        let mut commands = Out::new();
        handler(&mut sending, &mut commands);
        self.outgoing = sending.into_owned().outgoing;
        out.append(&mut commands);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::step::{Input, react, start};

    const PEER: usize = 1;

    /// Delivers these messages from the peer to process 0 in turn. Returns, for each, the sequence numbers that the
    /// process acknowledges and the messages that it delivers.
    fn hear(links: PerfectLinks<char>, messages: &[(u64, u64, u64, char)]) -> Vec<(Vec<u64>, String)> {
        let links = FifoLinks::new(links);
        let (mut state, _) = start(&links, 0.into(), 2, &None).expect("no misuse");
        let step = |&(incarnation, base, sequence, message): &(u64, u64, u64, char)| {
            let message = Frame::Data { incarnation, base, sequence, message };
            let input = Input::Wire { from: PEER.into(), message };
            let (next, effects) = react(&links, 0.into(), 2, &state, input).expect("no misuse");
            state = next.expect("it is written back");
            let acknowledged = effects.sent.into_iter().map(|(to, answer)| match answer {
                Frame::Acknowledgement { incarnation: of, sequence } if (to, of) == (PEER.into(), incarnation) => {
                    sequence
                }
                answer => panic!("{answer:?} to {to:?}"),
            });
            (acknowledged.collect(), effects.indications.into_iter().map(|Deliver { message, .. }| message).collect())
        };
        messages.iter().map(step).collect()
    }

    fn told(acknowledged: &[u64], delivered: &str) -> (Vec<u64>, String) {
        (acknowledged.to_vec(), delivered.to_string())
    }

    #[test]
    fn an_early_message_is_acknowledged_only_on_delivery() {
        let heard = hear(PerfectLinks::new(), &[(0, 0, 1, 'b'), (0, 0, 0, 'a'), (0, 0, 1, 'b')]);
        assert_eq!(heard, [told(&[], ""), told(&[0, 1], "ab"), told(&[1], "")]);
    }

    #[test]
    fn messages_below_the_window_base_are_not_awaited() {
        let heard = hear(PerfectLinks::new(), &[(0, 0, 5, 'f'), (0, 5, 6, 'g')]);
        assert_eq!(heard, [told(&[], ""), told(&[5, 6], "fg")]);
    }

    #[test]
    fn buffered_messages_are_dropped_when_the_sender_restarts() {
        let heard = hear(PerfectLinks::new(), &[(0, 0, 1, 'b'), (1, 0, 0, 'x'), (0, 0, 0, 'a'), (1, 0, 1, 'y')]);
        assert_eq!(heard, [told(&[], ""), told(&[0], "x"), told(&[], ""), told(&[1], "y")]);
    }

    #[test]
    fn a_message_beyond_the_window_is_dropped() {
        let messages = [(0, 0, 2, 'c'), (0, 0, 1, 'b'), (0, 0, 0, 'a')];
        assert_eq!(hear(PerfectLinks::new().max_inflight_messages(2), &messages)[2], told(&[0, 1], "ab"));
        assert_eq!(hear(PerfectLinks::new().max_inflight_messages(u64::MAX), &messages)[2], told(&[0, 1, 2], "abc"));
    }
}
