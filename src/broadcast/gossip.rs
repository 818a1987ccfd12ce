//! Gossip (epidemic broadcast): a process that receives a message for the first time forwards it to a few random peers.
//!
//! Use it to reach most of a large group with few messages per process.
//!
//! ```
//! use std::time::Duration;
//! use synod::broadcast::{Broadcast, gossip::Gossip};
//! use synod::by_hand::Cluster;
//!
//! let mut cluster = Cluster::new(vec![Gossip::new(20, 3); 20]); // Each process forwards to three peers.
//! cluster.request(0, Broadcast("rumor"));
//! cluster.run_for(Duration::from_secs(1));
//! let reached = (0..20).filter(|id| !cluster.indications(*id).is_empty()).count();
//! assert!(reached >= 15);
//! ```
//!
//! **Guarantees**:
//!
//! - `no duplication`: a process delivers a message at most once.
//! - `no creation`: a message that is delivered with sender s was broadcast by s.
//! - `every correct process delivers the message`: this holds only with a probability, which depends on the number of
//!   processes and on the fanout. With four processes and a fanout of two, it is 8/9 without crashes, and 4/9 if a
//!   process other than the sender crashes at the worst moment.
//! - `validity`: with a fanout of n-1, every correct process delivers each message that a correct process broadcasts.
//! - `agreement`: with a fanout of n-1, every correct process delivers each message that a correct process delivers.
//!
//! With a fanout of n-1 this is [eager reliable broadcast](super::eager). With a smaller one, validity and agreement
//! hold only with a probability, because a process may never be chosen.
//!
//! **Model**: asynchronous crash-stop processes and [perfect links](crate::link::perfect). Duplicates are tolerated
//! too.
//!
//! **Faults**: crash, duplication, reordering.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 4.3.
//!
//! **Cost** of a broadcast among n processes with fanout k: at most nk messages and n-1 message delays. Nothing is
//! saved.
//!
//! **Deviations.** The source leaves open how peers are chosen. Here they are chosen one at a time, so that each random
//! choice has fewer than n outcomes.
//!
//! **Checked by** systems of two to four processes, with crashes, losses and duplicates; conformance of its steps to
//! `tla/broadcast/Gossip.tla`, which refines `tla/broadcast/Delivery.tla`; and mutation testing.
//! [Counterexamples](crate::counterexamples::gossip) show what it does not guarantee.

#![doc(alias("epidemic broadcast", "probabilistic broadcast"))]

use crate::broadcast::{Broadcast, Deliver, Message};
use crate::crash_stop;
use crate::event::{Data, Emit, Event, others};
use crate::link_model::{self, Links};
use crate::received::Received;
use crate::rename::Rename;
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::marker::PhantomData;

/// A process that broadcasts payloads `P` by gossip.
#[derive(Clone, Debug)]
pub struct Gossip<P> {
    processes: usize,
    listeners: usize,
    payloads: PhantomData<fn() -> P>,
}

impl<P> Gossip<P> {
    /// Creates one of `processes` processes. `listeners` is the fanout: the process forwards each message to that
    /// number of peers, or to all peers if there are fewer. Panics if `processes` is 0.
    #[doc(alias = "fanout")]
    pub fn new(processes: usize, listeners: usize) -> Self {
        assert!(processes > 0, "the number of processes must be at least 1, but is 0");
        Gossip { processes, listeners: listeners.min(processes - 1), payloads: PhantomData }
    }
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct State<P> {
    /// The number of messages that the process has broadcast.
    pub broadcast: u64,
    /// The messages that the process has delivered, by sender.
    pub delivered: BTreeMap<Id, Received>,
    /// The messages that the process is still forwarding, by sender and sequence number, each with the peers that it
    /// was sent to.
    pub telling: BTreeMap<(Id, u64), (Message<P>, BTreeSet<Id>)>,
}

/// A random choice: the next peer to which a message is forwarded.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Listener {
    /// The chosen peer.
    pub id: Id,
    /// The sender and sequence number of the message.
    pub message: (Id, u64),
}

impl<P: Data> Actor for Gossip<P> {
    type Msg = Event<Broadcast<P>, Deliver<P>, Message<P>>;
    type State = State<P>;
    type Storage = ();
    type Timer = ();
    type Random = Listener;

    fn on_start(&self, _id: Id, _storage: &Option<()>, out: &mut Out<Self>) -> State<P> {
        crash_stop::assume("gossip", out);
        link_model::assume("gossip", Links::LOSSLESS, out);
        State { broadcast: 0, delivered: BTreeMap::new(), telling: BTreeMap::new() }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State<P>>, _from: Id, event: Self::Msg, out: &mut Out<Self>) {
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

    fn on_random(&self, id: Id, state: &mut Cow<State<P>>, listener: &Listener, out: &mut Out<Self>) {
        let state = state.to_mut();
        let (message, mut told) = state.telling.remove(&listener.message).expect("it is being told");
        out.wire(listener.id, message.clone());
        told.insert(listener.id);
        self.tell_another(id, state, message, told, out);
    }

    fn name(&self) -> String {
        "Gossip".to_string()
    }
}

impl<P: Data> Gossip<P> {
    /// Delivers a message and starts forwarding it, unless it was delivered before.
    fn receive(&self, id: Id, state: &mut State<P>, message: Message<P>, out: &mut Out<Self>) {
        let Message { sender, sequence, payload } = message.clone();
        if state.delivered.entry(sender).or_default().insert(sequence) {
            self.tell_another(id, state, message, BTreeSet::new(), out);
            out.indicate(id, Deliver { sender, payload });
        }
    }

    /// Chooses a random peer that is not in `told`, unless the fanout has been reached.
    fn tell_another(&self, id: Id, state: &mut State<P>, message: Message<P>, told: BTreeSet<Id>, out: &mut Out<Self>) {
        // Without this: mutant fanout_off_by_one.
        if told.len() < self.listeners {
            let about = (message.sender, message.sequence);
            let left = others(self.processes, id).filter(|other| !told.contains(other));
            let key = format!("message {} of p{}", about.1, usize::from(about.0));
            out.choose_random(key, left.map(|id| Listener { id, message: about }).collect());
            state.telling.insert(about, (message, told));
        }
    }
}

#[cfg(test)]
mod tests {
    #[test]
    #[should_panic(expected = "the number of processes must be at least 1, but is 0")]
    fn zero_processes_are_rejected() {
        super::Gossip::<u8>::new(0, 2);
    }
}
