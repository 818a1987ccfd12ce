//! Causal broadcast by full history ("no-waiting" causal broadcast), as a layer on any broadcast: each message carries
//! all messages that happened before it, so a receiver never waits for one.
//!
//! It shows that causal order needs no buffering if messages may grow without bound.
//!
//! ```
//! use synod::broadcast::{Broadcast, best_effort::BestEffort, full_history::FullHistory};
//! use synod::{by_hand::Cluster, stack::Stack};
//!
//! let mut cluster = Cluster::new(vec![Stack::new(FullHistory::new(), BestEffort::new(3)); 3]);
//! cluster.request(0, Broadcast("question"));
//! cluster.settle_but(|_, to| to == 2); // Process 2 misses the question, but the answer carries it.
//! cluster.request(1, Broadcast("answer"));
//! cluster.settle();
//! assert!(cluster.indications(2).iter().map(|delivery| delivery.payload).eq(["question", "answer"]));
//! ```
//!
//! **Guarantees**:
//!
//! - `causal order`: a process delivers a message only after every message that happened before it.
//! - `validity`: if a correct process broadcasts a message, every correct process delivers it.
//! - `no duplication`: a process delivers a message at most once.
//! - `no creation`: a message that is delivered with sender s was broadcast by s.
//! - `agreement`: if a correct process delivers a message, every correct process delivers it.
//! - `uniform agreement`: if any process delivers a message, every correct process delivers it.
//!
//! The layer only preserves validity, agreement and uniform agreement: each holds if the broadcast below guarantees it.
//! Unlike [`causal`](crate::broadcast::causal), it preserves validity even if that broadcast lacks agreement.
//!
//! **Model**: crash-stop processes, and the model of the broadcast below. No process may be Byzantine, because it could
//! forge the messages of others in its history.
//!
//! **Faults**: crash; others as the module below, except Byzantine.
//!
//! **Source**: lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), §7.7.2, which gives the idea but no
//! handlers.
//!
//! **Cost** of a broadcast: that of the broadcast below, with a message as large as all earlier payloads together.
//! Nothing is saved.
//!
//! **Bounds.** The history is never trimmed, so the algorithm suits only short runs: on a node, it stops working once
//! the history exceeds the transport's limit on a message. [`causal`](crate::broadcast::causal) has no such limit.
//!
//! **Checked by** systems of two and three processes over best-effort, eager and uniform broadcast, with crashes,
//! losses and duplicates; conformance of its steps to `tla/broadcast/FullHistory.tla`, which refines
//! `tla/broadcast/Delivery.tla`; and mutation testing. [Counterexamples](crate::counterexamples::full_history) show
//! what it does not guarantee.

#![doc(alias("no-waiting causal broadcast"))]

use crate::broadcast::{Broadcast, Deliver, Message};
use crate::event::Data;
use crate::stack::{Layer, Outputs};
use crate::time::vector::VectorClock;
use stateright::actor::Id;
use std::marker::PhantomData;

/// The layer. It runs on any broadcast of histories: lists of messages in causal order, of which the last is new.
#[derive(Clone, Debug)]
pub struct FullHistory<P> {
    payloads: PhantomData<fn() -> P>,
}

impl<P> FullHistory<P> {
    /// Creates the layer of one process.
    pub fn new() -> Self {
        FullHistory { payloads: PhantomData }
    }
}

impl<P> Default for FullHistory<P> {
    fn default() -> Self {
        FullHistory::new()
    }
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<P> {
    /// The messages that the process has broadcast or delivered, in causal order.
    past: Vec<Message<P>>,
    broadcast: u64,
    delivered: VectorClock,
}

impl<P: Data> Layer for FullHistory<P> {
    type Request = Broadcast<P>;
    type Indication = Deliver<P>;
    type RequestBelow = Broadcast<Vec<Message<P>>>;
    type IndicationBelow = Deliver<Vec<Message<P>>>;
    type State = State<P>;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, out: &mut Outputs<Self>) -> State<P> {
        out.assume_crash_stop("full_history");
        State { past: Vec::new(), broadcast: 0, delivered: VectorClock::default() }
    }

    fn on_request(&self, me: Id, state: &mut State<P>, Broadcast(payload): Broadcast<P>, out: &mut Outputs<Self>) {
        state.past.push(Message { sender: me, sequence: state.broadcast, payload });
        state.broadcast += 1;
        out.request(Broadcast(state.past.clone()));
    }

    fn on_indication(&self, me: Id, state: &mut State<P>, history: Self::IndicationBelow, out: &mut Outputs<Self>) {
        for message in history.payload {
            // Without this: mutant history_redelivered.
            if message.sequence < state.delivered.get(message.sender) {
                continue;
            }
            state.delivered.tick(message.sender);
            out.indicate(Deliver { sender: message.sender, payload: message.payload.clone() });
            // Without this: mutant history_omits_other_senders.
            if message.sender != me {
                state.past.push(message);
            }
        }
    }

    fn name(&self) -> String {
        "Causal order by full history".to_string()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::broadcast::best_effort::BestEffort;
    use crate::by_hand::Process;
    use crate::stack::Stack;

    #[test]
    fn a_reply_carries_each_earlier_message_once() {
        let [mut alice, mut bob, mut carol] =
            [0, 1, 2].map(|id| Process::new(Stack::new(FullHistory::new(), BestEffort::new(3)), id, 3));
        bob.receive(0, alice.request(Broadcast("question")).sent.remove(0).1);
        bob.request(Broadcast("wait"));
        let reply = bob.request(Broadcast("reply")).sent.remove(0).1;
        assert_eq!(reply.0.len(), 3);
        let delivered = carol.receive(1, reply).indications.into_iter().map(|message| message.payload);
        assert_eq!(Vec::from_iter(delivered), ["question", "wait", "reply"]);
    }
}
