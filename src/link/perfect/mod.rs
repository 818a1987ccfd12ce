//! Perfect links, over links that lose, duplicate and reorder: a message is sent again until it is acknowledged, and a
//! copy that arrives again is dropped.
//!
//! **Guarantees.** Reliable delivery: a message from a correct process to a correct process is delivered. No
//! duplication: a message is delivered at most once in an incarnation of its receiver. No creation. Not order: messages
//! may overtake one another, unless links are made [`in_order`](PerfectLinks::in_order).
//!
//! **Model**: asynchronous processes, crash-stop or crash-recovery; fair-loss links: they may lose, duplicate and
//! reorder, but of a message that is sent again and again some copy arrives. Messages that were not acknowledged when
//! their sender crashed may be lost. Messages that a receiver had delivered and not acknowledged when it crashed, or
//! that the network had copied, may be delivered once more in its next incarnation. A message in whose delivery its
//! receiver crashed may have been acknowledged though the application was not told of it. (A layer on the links handles
//! the delivery within the same step: what it saves is durable before the acknowledgement leaves.)
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 2.3; lecture notes after Cachin, Guerraoui
//! and Rodrigues (Bern 2020), §2.3.
//!
//! **Cost** of a message where nothing is lost: two messages (itself and the acknowledgement), one message delay. One
//! write of a number whenever a process starts, and no other.
//!
//! **Bounds.** For each peer at most a window of messages is in flight, so a receiver remembers at most so many beyond
//! the first gap. Messages beyond the window wait at the sender. Messages to a peer that never acknowledges are kept
//! for ever: no process can know that another will not come back.
//!
//! **Flow control.** The window is also bounded in [bytes](PerfectLinks::window_bytes). After a timeout the sender
//! repeats only a probe: the oldest message, or up to 4 KiB of small ones. It repeats the rest of the window when it
//! gets an acknowledgement. So no step depends on the backlog, an absent peer gets only probes, and recovery from a
//! loss takes one timeout and one round trip. The interval is fixed: on a node, the TCP transport drops each copy whose
//! original is still in flight, so a slow link or a slow receiver causes no retransmissions on the wire.
//!
//! **Deviations.** The sources remember every message for ever, to recognise it when it comes again, and say nothing of
//! recovery. Here each message carries the sender's incarnation, a sequence number, and the number below which all was
//! acknowledged; a receiver forgets the numbers below that, and all those of an incarnation when a message of the next
//! one arrives.
//!
//! **Checked by** systems of two and three processes, with crashes, recoveries, losses, duplicates and partitions;
//! its steps against `tla/link/Perfect.tla`; errors put into its source, each of which must be noticed.
//! `docs/runs/perfect.md` shows what perfect links do not guarantee.

use crate::event::{Data, Emit, Event};
use crate::link::{Deliver, Send};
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

pub use incoming::Incoming;
pub use outgoing::Outgoing;

/// The number of messages that may be in flight to one peer, unless [`PerfectLinks::window`] sets another.
pub const WINDOW: u64 = 1024;
/// The bytes that may be in flight to one peer, unless [`PerfectLinks::window_bytes`] sets another number: 2 MiB.
pub const WINDOW_BYTES: u64 = 2 << 20;
/// The time to wait for acknowledgements before messages are sent again, unless [`PerfectLinks::interval`] sets
/// another.
pub const INTERVAL: Range<Duration> = Duration::from_millis(100)..Duration::from_millis(200);

/// A process's ends of its links to all others, for messages `M`.
#[derive(Clone, Debug)]
pub struct PerfectLinks<M> {
    window: u64,
    bytes: u64,
    interval: Range<Duration>,
    messages: PhantomData<fn() -> M>,
}

impl<M> PerfectLinks<M> {
    /// Creates links with a window of [`WINDOW`] messages and [`WINDOW_BYTES`], which are sent again after
    /// [`INTERVAL`].
    pub fn new() -> Self {
        PerfectLinks { window: WINDOW, bytes: WINDOW_BYTES, interval: INTERVAL, messages: PhantomData }
    }

    /// Sets the number of messages that may be in flight to one peer. The two ends of a link should agree on it: a
    /// receiver with a smaller window makes its sender send again what did not fit.
    ///
    /// # Panics
    ///
    /// When `messages` is 0.
    pub fn window(self, messages: u64) -> Self {
        assert!(messages > 0, "a link with a window of no messages carries nothing");
        PerfectLinks { window: messages, ..self }
    }

    /// Sets the bytes that may be in flight to one peer, as [`size::of`](crate::size::of) estimates them. A link
    /// carries at most this much per round trip, so raise it for a fast link with a long delay. A probe is 1/512 of it.
    ///
    /// The oldest message is sent whatever its size, and the `n`-th after it if `n` messages of its size fit. Messages
    /// of decreasing sizes can so exceed the bound, by a factor of up to 8 with the default [`WINDOW`].
    pub fn window_bytes(self, bytes: u64) -> Self {
        PerfectLinks { bytes, ..self }
    }

    /// Sets the time to wait for acknowledgements before messages are sent again.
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
    /// A message of the application above.
    Data {
        /// The number of times that the sender had been restarted when it sent the message.
        incarnation: u64,
        /// The number below which the incarnation's messages on this link have all been acknowledged.
        #[serde(serialize_with = "crate::copies::varying")]
        base: u64,
        /// The number of the message among those of the incarnation on this link, counted from 0.
        sequence: u64,
        /// The message.
        message: M,
    },
    /// The receiver has the message.
    Acknowledgement {
        /// The incarnation that sent the message.
        incarnation: u64,
        /// The number of the message.
        sequence: u64,
    },
}

/// The timer of a process that waits for acknowledgements.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Retransmit;

/// The state of a process's links.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<M> {
    /// The number of times that the process has been restarted.
    pub incarnation: u64,
    /// The messages that the process has sent, by receiver.
    pub outgoing: BTreeMap<Id, Outgoing<M>>,
    /// The messages that the process has received, by sender.
    pub incoming: BTreeMap<Id, Incoming>,
}

impl<M: Data> Actor for PerfectLinks<M> {
    type Msg = Event<Send<M>, Deliver<M>, Frame<M>>;
    type State = State<M>;
    /// The number of the incarnation.
    type Storage = u64;
    type Timer = Retransmit;
    type Random = ();

    fn on_start(&self, _id: Id, storage: &Option<u64>, out: &mut Out<Self>) -> State<M> {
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
                // Without this: mutants acknowledges_once, acknowledges_what_it_drops.
                if arrival != Arrival::Untimely {
                    out.wire(from, Frame::Acknowledgement { incarnation, sequence });
                }
                // Without this: mutants acknowledges_without_delivering, delivers_every_copy.
                if arrival == Arrival::New {
                    out.indicate(id, Deliver { from, message });
                }
            }
            Event::Wire(Frame::Acknowledgement { incarnation, sequence }) => {
                // Without this: mutant acknowledgement_of_any_incarnation.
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
        // A timer that runs already must not start anew: a busy sender would never send again.
        // Without this: mutants timer_never_armed, timer_starts_anew.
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
