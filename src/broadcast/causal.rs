//! Causal broadcast with vector clocks, as a layer on any broadcast: if one message happened before another, it is
//! delivered first.
//!
//! Use it when an effect must not appear before its cause, such as an answer before its question.
//!
//! ```
//! use synod::broadcast::{Broadcast, causal::Causal, eager::Eager};
//! use synod::{by_hand::Cluster, stack::Stack};
//!
//! let mut cluster = Cluster::new(vec![Stack::new(Causal::new(), Eager::new(3)); 3]);
//! cluster.request(0, Broadcast("question"));
//! cluster.deliver(0); // Only process 1 has received the question.
//! cluster.request(1, Broadcast("answer"));
//! cluster.in_flight.make_contiguous().reverse(); // The answer overtakes it.
//! cluster.settle();
//! assert!(cluster.indications(2).iter().map(|delivery| delivery.payload).eq(["question", "answer"]));
//! ```
//!
//! A message happened before every later broadcast of its sender, and before every broadcast that a process makes after
//! delivering it. The relation is transitive.
//!
//! **Guarantees**:
//!
//! - `causal order`: a process delivers a message only after every message that happened before it, including the
//!   earlier ones of the same sender.
//! - `validity`: if a correct process broadcasts a message, every correct process delivers it.
//! - `no duplication`: a process delivers a message at most once, even if the broadcast below delivers it twice.
//! - `no creation`: a message that is delivered with sender s was broadcast by s.
//! - `agreement`: if a correct process delivers a message, every correct process delivers it.
//! - `uniform agreement`: if any process delivers a message, every correct process delivers it.
//!
//! The layer only preserves validity, no creation, agreement and uniform agreement: each holds if the broadcast below
//! guarantees it.
//!
//! **Model**: crash-stop processes, and the model of the broadcast below. If processes can crash, that broadcast must
//! guarantee agreement; otherwise a message may wait forever for a predecessor. Without crashes,
//! [`best_effort`](crate::broadcast::best_effort) is enough. On [`bracha`](crate::broadcast::bracha), correct processes
//! deliver the same messages of a Byzantine sender, but that sender can hide what its messages depend on.
//!
//! **Faults**: crash; others as the module below.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 4.3, slide 85; lecture notes after Cachin,
//! Guerraoui and Rodrigues (Bern 2020), §§7.7 and 8.2.
//!
//! **Cost** of a broadcast: that of the broadcast below, plus one counter per process in each message. Nothing is
//! saved. A process buffers a message until all its causal predecessors have arrived.
//!
//! **Deviations.** If the broadcast below delivers a duplicate, the first source delivers and counts it again; here it
//! is dropped. The second source writes the sender's sequence number into the sender's own clock instead of the
//! message's, and delivers only one message when several are ready. Here both follow the first source.
//!
//! **Checked by** systems of two to four processes over other broadcasts, with crashes, losses and duplicates;
//! conformance of its steps to `tla/broadcast/Causal.tla`; the harness `proofs/broadcast/causal.rs`; and mutation
//! testing. [Counterexamples](crate::counterexamples::causal) show what it does not guarantee.

#![doc(alias("causal broadcast", "causal order"))]

use crate::broadcast::{Broadcast, Deliver};
use crate::event::Data;
use crate::stack::{Layer, Outputs};
use crate::time::vector::VectorClock;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::collections::BTreeSet;
use std::marker::PhantomData;

/// The causal order layer. It runs on any broadcast of `Clocked<P>`.
///
/// A reply that overtakes its question waits for the question:
///
/// ```
/// use synod::broadcast::{Broadcast, Deliver, best_effort::BestEffort, causal::Causal};
/// use synod::stack::Stack;
/// use synod::stateright::actor::Id;
/// use synod::step::{Input, react, start};
///
/// let process = Stack::new(Causal::new(), BestEffort::new(3));
/// let [alice, bob, carol] = [Id::from(0), Id::from(1), Id::from(2)];
/// let first = |id| start(&process, id, 3, &None).unwrap().0;
/// let step = |id, state: &_, input| {
///     let (after, effects) = react(&process, id, 3, state, input).unwrap();
///     (after.unwrap(), effects)
/// };
///
/// let (_, asked) = step(alice, &first(alice), Input::Request(Broadcast("What time is it?")));
/// let question = asked.sent[0].1.clone();
/// let (heard, _) = step(bob, &first(bob), Input::Wire { from: alice, message: question.clone() });
/// let (_, replied) = step(bob, &heard, Input::Request(Broadcast("Noon.")));
/// let reply = replied.sent[0].1.clone();
///
/// let (waiting, early) = step(carol, &first(carol), Input::Wire { from: bob, message: reply });
/// assert!(early.indications.is_empty());
/// let (_, late) = step(carol, &waiting, Input::Wire { from: alice, message: question });
/// let both = [Deliver { sender: alice, payload: "What time is it?" }, Deliver { sender: bob, payload: "Noon." }];
/// assert_eq!(late.indications, both);
/// ```
#[derive(Clone, Debug)]
pub struct Causal<P> {
    payloads: PhantomData<fn() -> P>,
}

impl<P> Causal<P> {
    /// Creates the layer of one process.
    pub fn new() -> Self {
        Causal { payloads: PhantomData }
    }
}

impl<P> Default for Causal<P> {
    fn default() -> Self {
        Causal::new()
    }
}

/// A payload with its causal dependencies, as sent on the broadcast below.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Clocked<P> {
    /// For each process, the number of its messages that happened before this one. The sender's own entry is this
    /// message's sequence number, starting at 0.
    pub dependencies: VectorClock,
    /// The payload that was broadcast.
    pub payload: P,
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<P> {
    /// The number of messages that the process has broadcast.
    pub broadcast: u64,
    /// The number of messages that the process has delivered, by sender.
    pub delivered: VectorClock,
    /// The received messages that wait for their causal predecessors.
    pub buffer: BTreeSet<Deliver<Clocked<P>>>,
}

impl<P: Data> Layer for Causal<P> {
    type Request = Broadcast<P>;
    type Indication = Deliver<P>;
    type RequestBelow = Broadcast<Clocked<P>>;
    type IndicationBelow = Deliver<Clocked<P>>;
    type State = State<P>;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, out: &mut Outputs<Self>) -> State<P> {
        out.assume_crash_stop("causal");
        State { broadcast: 0, delivered: VectorClock::default(), buffer: BTreeSet::new() }
    }

    fn on_request(&self, me: Id, state: &mut State<P>, Broadcast(payload): Broadcast<P>, out: &mut Outputs<Self>) {
        let mut dependencies = state.delivered.clone();
        dependencies.set(me, state.broadcast);
        out.request(Broadcast(Clocked { dependencies, payload }));
        state.broadcast += 1;
    }

    fn on_indication(&self, _me: Id, state: &mut State<P>, message: Deliver<Clocked<P>>, out: &mut Outputs<Self>) {
        // Without this: mutant delivers_duplicates.
        if is_delivered(message.sender, &message.payload.dependencies, &state.delivered) {
            return;
        }
        state.add(message);
        // Without this: mutant buffer_not_drained.
        while let Some(message) = state.take_ready() {
            let Deliver { sender, payload: Clocked { payload, .. } } = message;
            out.indicate(Deliver { sender, payload });
            state.delivered.tick(sender);
        }
    }

    fn name(&self) -> String {
        "Causal order".to_string()
    }
}

impl<P: Data> State<P> {
    /// Buffers a message. The buffer must have one message for each sequence number of a sender, in their order.
    fn add(&mut self, message: Deliver<Clocked<P>>) {
        let key = |it: &Deliver<Clocked<P>>| (it.sender, it.payload.dependencies.get(it.sender));
        let follows = self.buffer.range(..&message).next_back().is_none_or(|it| key(it) < key(&message));
        let precedes = self.buffer.range(&message..).next().is_none_or(|it| *it == message || key(&message) < key(it));
        if follows && precedes {
            self.buffer.insert(message);
            return;
        }
        // The sender is Byzantine. Its first message with a number counts, and depends on all that earlier ones do.
        let mut own = Vec::from_iter(self.buffer.iter().filter(|it| it.sender == message.sender).cloned());
        let Err(position) = own.binary_search_by_key(&key(&message), key) else { return };
        own.insert(position, message);
        let mut earlier = VectorClock::default();
        for mut message in own {
            self.buffer.take(&message);
            earlier.merge(&message.payload.dependencies);
            message.payload.dependencies = earlier.clone();
            self.buffer.insert(message);
        }
    }

    /// Removes and returns a buffered message whose dependencies have all been delivered, if there is one.
    fn take_ready(&mut self) -> Option<Deliver<Clocked<P>>> {
        let mut message = self.buffer.first()?.clone();
        // Without this: mutants buffers_duplicates, checks_fifo_order_only.
        while !is_ready(&message.payload.dependencies, &self.delivered) {
            // The later messages of this sender wait for this one, so go on with the next sender.
            message.payload.dependencies = VectorClock::from(vec![u64::MAX]);
            message = self.buffer.range(&message..).find(|next| next.sender > message.sender)?.clone();
        }
        self.buffer.take(&message)
    }
}

/// Returns `true` if every message that happened before this one has been delivered, that is, if `dependencies` is at
/// most `delivered` in every entry.
pub fn is_ready(dependencies: &VectorClock, delivered: &VectorClock) -> bool {
    // Without this: mutant delivers_on_arrival.
    dependencies.at_most(delivered)
}

/// Returns `true` if this message from `sender` has already been delivered. The messages of a sender are delivered in
/// the order of their sequence numbers.
pub fn is_delivered(sender: Id, dependencies: &VectorClock, delivered: &VectorClock) -> bool {
    dependencies.get(sender) < delivered.get(sender)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_message_with_a_smaller_clock_than_its_predecessor_waits_behind_it() {
        let message = |sender: usize, clock: [u64; 3]| Deliver {
            sender: sender.into(),
            payload: Clocked { dependencies: clock.to_vec().into(), payload: () },
        };
        let mut state = State { broadcast: 0, delivered: VectorClock::default(), buffer: BTreeSet::new() };
        for (sender, clock) in [(1, [5, 0, 0]), (2, [1, 0, 0]), (2, [0, 0, 1])] {
            state.add(message(sender, clock));
        }
        assert_eq!(state.buffer, [message(1, [5, 0, 0]), message(2, [1, 0, 0]), message(2, [1, 0, 1])].into());
    }
}
