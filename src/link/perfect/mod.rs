//! Perfect (reliable) links over fair-loss links: the sender retransmits a message until it is acknowledged, and the
//! receiver drops duplicates.
//!
//! Use them, through [`linked`](crate::stack::linked()), to run an algorithm that assumes reliable links on a lossy
//! network.
//!
//! ```
//! use std::time::Duration;
//! use synod::by_hand::Cluster;
//! use synod::link::{Deliver, Send, perfect::PerfectLinks};
//!
//! let mut cluster = Cluster::new(vec![PerfectLinks::new(); 2]);
//! cluster.request(0, Send { to: 1.into(), message: "tea" });
//! cluster.in_flight.clear(); // The first transmission is lost.
//! cluster.run_for(Duration::from_secs(1));
//! assert_eq!(cluster.indications(1), [Deliver { from: 0.into(), message: "tea" }]);
//! ```
//!
//! **Guarantees**:
//!
//! - `no duplication`: each incarnation of the receiver delivers a message at most once.
//! - `no creation`: a message is delivered only if its sender sent it.
//! - `reliable delivery`: a message from a correct process to a correct process is eventually delivered.
//!
//! Messages may be reordered, unless the links are made [`in_order`](PerfectLinks::in_order).
//!
//! **Model**: asynchronous crash-stop or crash-recovery processes, and fair-loss links, which may lose, duplicate and
//! reorder messages, but eventually deliver a message that is retransmitted forever. A crash has these effects:
//!
//! - Messages that were unacknowledged when their sender crashed may be lost.
//! - The receiver's next incarnation may deliver a message again if it was unacknowledged, or if the network duplicated
//!   it.
//! - If the receiver crashes during a delivery, the message may be acknowledged although the application never saw it.
//!   A layer on the links does not have this problem: it handles the delivery in the same step, and what it saves is
//!   durable before the acknowledgement is sent.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 2.3; lecture notes after Cachin, Guerraoui
//! and Rodrigues (Bern 2020), §2.3.
//!
//! **Cost** of a message without loss: two messages (data and acknowledgement) and one message delay. The only write is
//! that of the incarnation number at each start.
//!
//! **Bounds.** At most one window of messages is in flight to each peer, so a receiver remembers at most one window of
//! sequence numbers beyond the first gap. Messages beyond the window wait at the sender. Messages to a peer that never
//! acknowledges them are kept forever, because the sender cannot know that the peer will not recover.
//!
//! **Flow control.** The window is also bounded in [bytes](PerfectLinks::max_inflight_bytes). After a timeout the
//! sender retransmits only a probe: the oldest message, or up to 4 KiB of small ones. It retransmits the rest of the
//! window when it gets an acknowledgement. So no step depends on the backlog, an unreachable peer gets only probes, and
//! recovery from a loss takes one timeout and one round trip. The interval is fixed. On a node, the TCP transport drops
//! a retransmission whose original is still in flight, so a slow link or a slow receiver causes no retransmissions on
//! the wire.
//!
//! **Deviations.** The sources remember every message forever to detect duplicates, and do not cover recovery. Here
//! each message carries the sender's incarnation, a sequence number, and the number below which all messages were
//! acknowledged. A receiver discards the numbers below that bound, and all numbers of an incarnation when a message
//! from a later one arrives.
//!
//! **Checked by** systems of two and three processes, with crashes, recoveries, losses, duplicates and partitions;
//! conformance of its steps to `tla/link/Perfect.tla`; the harness `proofs/link/perfect.rs`; and mutation testing.
//! [Counterexamples](crate::counterexamples::perfect) show what it does not guarantee.

#![doc(alias("reliable links", "reliable channels", "ARQ"))]

use crate::event::{Data, Emit, Event};
use crate::link::{Deliver, Send};
use crate::link_model::{self, Links};
use incoming::Arrival;
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::marker::PhantomData;
use std::ops::Range;
use std::time::Duration;

mod incoming;
mod outgoing;
#[cfg(test)]
mod tests;
// Public for the harness.
#[doc(hidden)]
pub mod window;

pub use incoming::Incoming;
pub use outgoing::Outgoing;

/// The default of [`PerfectLinks::max_inflight_messages`].
pub const WINDOW: u64 = 1024;
/// The default of [`PerfectLinks::max_inflight_bytes`]: 2 MiB.
pub const WINDOW_BYTES: u64 = 2 << 20;
/// The default of [`PerfectLinks::interval`].
pub const INTERVAL: Range<Duration> = Duration::from_millis(100)..Duration::from_millis(200);

/// One process's perfect links to all processes, for messages `M`.
#[doc(alias = "ReliableLinks")]
#[derive(Clone, Debug)]
pub struct PerfectLinks<M> {
    window: u64,
    bytes: u64,
    interval: Range<Duration>,
    messages: PhantomData<fn() -> M>,
}

impl<M> PerfectLinks<M> {
    /// Creates links with a window of [`WINDOW`] messages and [`WINDOW_BYTES`] bytes, which retransmit after
    /// [`INTERVAL`].
    pub fn new() -> Self {
        PerfectLinks { window: WINDOW, bytes: WINDOW_BYTES, interval: INTERVAL, messages: PhantomData }
    }

    /// Sets the number of messages that may be in flight to one peer. Both ends of a link should use the same value: a
    /// receiver with a smaller window drops what does not fit, and the sender has to retransmit it.
    ///
    /// # Panics
    ///
    /// Panics if `messages` is 0.
    pub fn max_inflight_messages(self, messages: u64) -> Self {
        assert!(messages > 0, "the window must be at least 1 message, but is 0");
        PerfectLinks { window: messages, ..self }
    }

    /// Sets the number of bytes that may be in flight to one peer, as estimated by [`size::of`](crate::size::of). A
    /// link carries at most `bytes` per round trip, so raise it for a link with high bandwidth and high latency. A
    /// probe is 1/512 of it.
    ///
    /// The oldest message is sent whatever its size. The `n`-th message after it is sent if `n` messages of its size
    /// fit. Messages of decreasing size can therefore exceed the bound, by a factor of up to 8 with the default
    /// [`WINDOW`].
    pub fn max_inflight_bytes(self, bytes: u64) -> Self {
        PerfectLinks { bytes, ..self }
    }

    /// Sets how long the sender waits for acknowledgements before it retransmits.
    #[doc(alias = "retransmission timeout")]
    pub fn interval(self, interval: Range<Duration>) -> Self {
        PerfectLinks { interval, ..self }
    }

    /// Returns the number of messages that may be in flight to one peer.
    pub fn window_size(&self) -> u64 {
        self.window
    }
}

impl<M> Default for PerfectLinks<M> {
    fn default() -> Self {
        PerfectLinks::new()
    }
}

/// A message between the two ends of a link.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Frame<M> {
    /// Carries an application message.
    Data {
        /// The number of times that the sender had restarted when it sent the message.
        incarnation: u64,
        /// All of this incarnation's messages on this link with a smaller sequence number are acknowledged.
        #[serde(serialize_with = "crate::copies::varying")]
        base: u64,
        /// The sequence number for this incarnation and link, starting at 0.
        sequence: u64,
        /// The message.
        message: M,
    },
    /// Acknowledges a message.
    Acknowledgement {
        /// The incarnation that sent the message.
        incarnation: u64,
        /// The sequence number of the message.
        sequence: u64,
    },
}

/// The retransmission timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Retransmit;

/// The state of a process's links.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct State<M> {
    /// The number of times that the process has restarted.
    pub incarnation: u64,
    /// The messages that the process has sent, by receiver.
    pub outgoing: BTreeMap<Id, Outgoing<M>>,
    /// The messages that the process has received, by sender.
    pub incoming: BTreeMap<Id, Incoming>,
}

impl<M: Data> Actor for PerfectLinks<M> {
    type Msg = Event<Send<M>, Deliver<M>, Frame<M>>;
    type State = State<M>;
    /// The incarnation number.
    type Storage = u64;
    type Timer = Retransmit;
    type Random = ();

    fn on_start(&self, _id: Id, storage: &Option<u64>, out: &mut Out<Self>) -> State<M> {
        link_model::provide(Links::PERFECT, out);
        // Durable before any message is sent, so that no other incarnation ever sends under this number.
        let incarnation = storage.map_or(0, |last| last + 1);
        out.save(incarnation);
        State { incarnation, outgoing: BTreeMap::new(), incoming: BTreeMap::new() }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State<M>>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        match event {
            Event::Request(Send { to, message }) if to == id => {
                out.indicate(id, Deliver { from: id, message });
            }
            Event::Request(Send { to, message }) => self.send(state, to, message, out),
            Event::Wire(Frame::Data { incarnation, base, sequence, message }) => {
                let incoming = state.incoming.entry(from).or_default();
                let arrival = incoming.receive(incarnation, base, sequence, self.window);
                // Acknowledged each time that it arrives: the last acknowledgement may have been lost.
                // Without this: mutants duplicate_not_acked, dropped_message_acked.
                if arrival != Arrival::Untimely {
                    out.wire(from, Frame::Acknowledgement { incarnation, sequence });
                }
                // Without this: mutants ack_without_delivery, delivers_duplicates.
                if arrival == Arrival::New {
                    out.indicate(id, Deliver { from, message });
                }
            }
            Event::Wire(Frame::Acknowledgement { incarnation, sequence }) => {
                // Without this: mutant stale_incarnation_ack_accepted.
                if incarnation == state.incarnation {
                    self.acknowledge(state, from, sequence, out);
                }
            }
            Event::Indication(_) => {}
        }
    }

    fn on_timeout(&self, _id: Id, state: &mut Cow<State<M>>, _timer: &Retransmit, out: &mut Out<Self>) {
        state.to_mut().outgoing.values_mut().for_each(|outgoing| outgoing.go_back(self.window, self.bytes));
        for (to, outgoing) in &state.outgoing {
            transmit(state.incarnation, *to, outgoing, outgoing.on_the_way(self.window), out);
        }
        out.set_timer(Retransmit, self.interval.clone());
    }

    fn name(&self) -> String {
        "Perfect links".to_string()
    }
}

impl<M: Data> PerfectLinks<M> {
    fn send(&self, state: &mut State<M>, to: Id, message: M, out: &mut Out<Self>) {
        // A running timer must not be reset, or a busy sender would never retransmit.
        // Without this: mutants timer_never_armed, timer_reset_on_every_send.
        if state.is_idle() {
            out.set_timer(Retransmit, self.interval.clone());
        }
        self.change(state, to, |outgoing| outgoing.add(message, self.window, self.bytes), out);
    }

    fn acknowledge(&self, state: &mut State<M>, by: Id, sequence: u64, out: &mut Out<Self>) {
        self.change(state, by, |outgoing| outgoing.acknowledge(sequence, self.window, self.bytes), out);
        // Without this: mutants timer_cancelled_too_early, timer_never_cancelled.
        if state.is_idle() {
            out.cancel_timer(Retransmit);
        }
    }

    /// Changes the sending end of a link, and sends the messages that are new within its window.
    fn change(&self, state: &mut State<M>, to: Id, change: impl FnOnce(&mut Outgoing<M>), out: &mut Out<Self>) {
        let outgoing = state.outgoing.entry(to).or_default();
        let sent = outgoing.end(self.window);
        change(outgoing);
        transmit(state.incarnation, to, outgoing, sent..outgoing.end(self.window), out);
    }
}

impl<M> State<M> {
    /// Returns whether every message was acknowledged.
    fn is_idle(&self) -> bool {
        self.outgoing.values().all(Outgoing::is_acknowledged)
    }
}

/// Sends the messages of a link that have these numbers.
fn transmit<M: Data>(
    incarnation: u64,
    to: Id,
    outgoing: &Outgoing<M>,
    numbers: Range<u64>,
    out: &mut Out<PerfectLinks<M>>,
) {
    let base = outgoing.base();
    for (sequence, message) in outgoing.numbered(numbers) {
        out.wire(to, Frame::Data { incarnation, base, sequence, message: message.clone() });
    }
}
