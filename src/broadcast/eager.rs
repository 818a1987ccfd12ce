//! Eager reliable broadcast: a process that receives a message for the first time relays it to all others.
//!
//! Use it when all correct processes must get a message, or none, even if its sender crashes.
//!
//! ```
//! use synod::broadcast::{Broadcast, Deliver, eager::Eager};
//! use synod::by_hand::Cluster;
//!
//! let mut cluster = Cluster::new(vec![Eager::new(3); 3]);
//! cluster.request(0, Broadcast("tea"));
//! cluster.crash(0);
//! cluster.settle_but(|from, to| (from, to) == (0, 2)); // The sender reaches only process 1, which relays.
//! assert_eq!(cluster.indications(2), [Deliver { sender: 0.into(), payload: "tea" }]);
//! ```
//!
//! **Guarantees**:
//!
//! - `validity`: if a correct process broadcasts a message, every correct process delivers it.
//! - `no duplication`: a process delivers a message at most once.
//! - `no creation`: a message that is delivered with sender s was broadcast by s.
//! - `agreement`: if a correct process delivers a message, every correct process delivers it.
//!
//! It does not guarantee uniform agreement: a process may deliver a message and crash before any of its relays arrives.
//!
//! **Model**: asynchronous crash-stop processes and [perfect links](crate::link::perfect). Duplicates are tolerated
//! too. Any number of processes may crash.
//!
//! **Faults**: crash, duplication, reordering.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 4.3; lecture notes after Cachin, Guerraoui
//! and Rodrigues (Bern 2020), §7.5.
//!
//! **Cost** of a broadcast among n processes: n(n-1) messages, and one message delay without failures. Nothing is
//! saved.
//!
//! **Deviations.** The source identifies messages by their content; here the sender numbers them. In the source the
//! sender sends each message twice, once when it broadcasts it and once when it receives it from itself. Here the
//! broadcast counts as the sender's first receipt.
//!
//! **Checked by** systems of two to six processes, with crashes, losses, duplicates and partitions; conformance of its
//! steps to `tla/broadcast/Eager.tla`; and mutation testing. [Counterexamples](crate::counterexamples::eager) show what
//! it does not guarantee.

#![doc(alias("reliable broadcast", "flooding"))]

use crate::broadcast::{Broadcast, Deliver, Message};
use crate::crash_stop;
use crate::event::{Data, Emit, Event, others};
use crate::link_model::{self, Links};
use crate::received::Received;
use crate::rename::Rename;
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::marker::PhantomData;

/// A process that runs eager reliable broadcast for payloads `P`.
#[doc(alias = "ReliableBroadcast")]
#[derive(Clone, Debug)]
pub struct Eager<P> {
    processes: usize,
    payloads: PhantomData<fn() -> P>,
}

impl<P> Eager<P> {
    /// Creates one of `processes` processes. Panics if `processes` is 0.
    pub fn new(processes: usize) -> Self {
        assert!(processes > 0, "the number of processes must be at least 1, but is 0");
        Eager { processes, payloads: PhantomData }
    }
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Rename)]
pub struct State {
    /// The number of messages that the process has broadcast.
    pub broadcast: u64,
    /// The messages that the process has delivered, by sender.
    pub delivered: BTreeMap<Id, Received>,
}

impl<P: Data> Actor for Eager<P> {
    type Msg = Event<Broadcast<P>, Deliver<P>, Message<P>>;
    type State = State;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _id: Id, _storage: &Option<()>, out: &mut Out<Self>) -> State {
        crash_stop::assume("eager", out);
        link_model::assume("eager", Links::LOSSLESS, out);
        State::default()
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State>, _from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        match event {
            Event::Request(Broadcast(payload)) => {
                let message = Message { sender: id, sequence: state.broadcast, payload };
                state.broadcast += 1;
                self.receive(id, state, message, out);
            }
            Event::Wire(message) => self.receive(id, state, message, out),
            Event::Indication(_) => {}
        }
    }

    fn name(&self) -> String {
        "Eager reliable broadcast".to_string()
    }
}

impl<P: Data> Eager<P> {
    /// Relays and delivers a message, unless it was delivered before.
    fn receive(&self, id: Id, state: &mut State, message: Message<P>, out: &mut Out<Self>) {
        let Message { sender, sequence, .. } = message;
        // Without this: mutants delivers_duplicates, deduplication_ignores_sender, deduplicates_by_highest_sequence.
        if !state.delivered.entry(sender).or_default().insert(sequence) {
            return;
        }
        out.wire_all(others(self.processes, id), &message);
        out.indicate(id, Deliver { sender, payload: message.payload });
    }
}
