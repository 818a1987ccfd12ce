//! Uniform reliable broadcast (majority-ack): a process relays each new message to all others, and delivers it once a
//! majority is known to have relayed it.
//!
//! Use it when a delivery has an external effect, which must not happen only at a process that then crashes.
//!
//! ```
//! use synod::broadcast::{Broadcast, Deliver, uniform::Uniform};
//! use synod::{by_hand::Cluster, quorum::Majority};
//!
//! let mut cluster = Cluster::new(vec![Uniform::new(Majority::new(3)); 3]);
//! cluster.crash(2);
//! cluster.request(0, Broadcast("tea"));
//! assert_eq!(cluster.indications(0), []); // Even the sender waits for a majority.
//! cluster.settle();
//! assert_eq!(cluster.indications(0), [Deliver { sender: 0.into(), payload: "tea" }]);
//! ```
//!
//! **Guarantees**:
//!
//! - `validity`: if a correct process broadcasts a message, every correct process delivers it.
//! - `no duplication`: a process delivers a message at most once.
//! - `no creation`: a message that is delivered with sender s was broadcast by s.
//! - `uniform agreement`: if any process delivers a message, even one that crashes right afterward, every correct
//!   process delivers it.
//! - `FIFO order`: on FIFO links, a process delivers a message only after all earlier messages of the same sender.
//!
//! Uniform agreement holds because the majority that relayed the message contains a correct process, whose relays
//! arrive.
//!
//! **Model**: asynchronous crash-stop processes, of which only a minority crash, and [perfect
//! links](crate::link::perfect). Duplicates are tolerated too. With another quorum system, the correct processes must
//! include a read quorum, which intersects the write quorum that acknowledged, and a write quorum, without which
//! nothing is delivered.
//!
//! **Faults**: crash, duplication, reordering.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 4.3; lecture notes after Cachin, Guerraoui
//! and Rodrigues (Bern 2020), §7.6.
//!
//! **Cost** of a broadcast among n processes: n(n-1) messages and, without failures, two message delays. If the sender
//! and one other process form a quorum, all processes but the sender deliver after one delay. Nothing is saved. A
//! process keeps a message with its payload until it delivers it, and then recognizes late acknowledgements by the
//! sequence number.
//!
//! **Deviations.** The source identifies messages by their content; here the sender numbers them. The source keeps each
//! message and its acknowledgements forever. It also overwrites the set of pending messages on each receipt; here the
//! message is added to the set, as correctness requires.
//!
//! **Checked by** systems of two to five processes, with crashes, losses, duplicates and partitions; conformance of its
//! steps to `tla/broadcast/Uniform.tla`; and mutation testing. [Counterexamples](crate::counterexamples::uniform) show
//! what it does not guarantee.

#![doc(alias("URB", "uniform reliable broadcast", "majority-ack"))]

use crate::broadcast::{Broadcast, Deliver, Message};
use crate::crash_stop;
use crate::event::{Data, Emit, Event, others};
use crate::link_model::{self, Links};
use crate::quorum::{Majority, ProcessSet, Quorums};
use crate::received::Received;
use crate::rename::Rename;
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::marker::PhantomData;

/// A process that runs uniform reliable broadcast for payloads `P`. It delivers a message once a write quorum of `Q`
/// has acknowledged it.
#[derive(Clone, Debug)]
pub struct Uniform<P, Q = Majority> {
    quorums: Q,
    payloads: PhantomData<fn() -> P>,
}

impl<P, Q: Quorums> Uniform<P, Q> {
    /// Creates one of the processes of `quorums`.
    pub fn new(quorums: Q) -> Self {
        Uniform { quorums, payloads: PhantomData }
    }
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct State<P> {
    /// The number of messages that the process has broadcast.
    pub broadcast: u64,
    /// The messages that the process has relayed but not yet delivered, each with the processes that are known to have
    /// relayed it.
    pub pending: BTreeMap<Message<P>, ProcessSet>,
    /// The messages that the process has delivered, by sender.
    pub delivered: BTreeMap<Id, Received>,
}

impl<P: Data, Q: Quorums> Actor for Uniform<P, Q> {
    type Msg = Event<Broadcast<P>, Deliver<P>, Message<P>>;
    type State = State<P>;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _id: Id, _storage: &Option<()>, out: &mut Out<Self>) -> State<P> {
        crash_stop::assume("uniform", out);
        link_model::assume("uniform", Links::LOSSLESS, out);
        State { broadcast: 0, pending: BTreeMap::new(), delivered: BTreeMap::new() }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State<P>>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        match event {
            Event::Request(Broadcast(payload)) => {
                let message = Message { sender: id, sequence: state.broadcast, payload };
                state.broadcast += 1;
                self.receive(id, state, id, message, out);
            }
            Event::Wire(message) => self.receive(id, state, from, message, out),
            Event::Indication(_) => {}
        }
    }

    fn name(&self) -> String {
        "Uniform reliable broadcast".to_string()
    }
}

impl<P: Data, Q: Quorums> Uniform<P, Q> {
    /// Relays a new message, and delivers it once a quorum has acknowledged it. A relay counts as an acknowledgement,
    /// so `from` has acknowledged it.
    fn receive(&self, id: Id, state: &mut State<P>, from: Id, message: Message<P>, out: &mut Out<Self>) {
        let Message { sender, sequence, .. } = message;
        let delivered = state.delivered.entry(sender).or_default();
        // Without this: mutant late_ack_treated_as_new_message.
        if delivered.contains(sequence) {
            return;
        }
        let acknowledged = state.pending.entry(message.clone()).or_insert_with(|| {
            out.wire_all(others(self.quorums.processes(), id), &message);
            ProcessSet::from_iter([id])
        });
        acknowledged.insert(from);
        // Without this: mutants duplicate_acks_counted, delivers_without_quorum, half_is_a_quorum, waits_for_all_acks.
        if self.quorums.is_write_quorum(*acknowledged) {
            state.pending.remove(&message);
            delivered.insert(sequence);
            out.indicate(id, Deliver { sender, payload: message.payload });
        }
    }
}
