//! FIFO broadcast, as a layer on any broadcast: the messages of each sender are delivered in the order in which it
//! broadcast them.
//!
//! Use it when a message depends only on earlier ones of the same sender.
//!
//! ```
//! use synod::broadcast::{Broadcast, eager::Eager, fifo::Fifo};
//! use synod::{by_hand::Cluster, stack::Stack};
//!
//! let mut cluster = Cluster::new(vec![Stack::new(Fifo::new(), Eager::new(3)); 3]);
//! cluster.request(0, Broadcast("first"));
//! cluster.request(0, Broadcast("second"));
//! cluster.in_flight.make_contiguous().reverse(); // The network reorders them.
//! cluster.settle();
//! assert!(cluster.indications(2).iter().map(|delivery| delivery.payload).eq(["first", "second"]));
//! ```
//!
//! **Guarantees**:
//!
//! - `FIFO order`: a process delivers a message only after all earlier messages of the same sender.
//! - `validity`: if a correct process broadcasts a message, every correct process delivers it.
//! - `no duplication`: a process delivers a message at most once, even if the broadcast below delivers it twice.
//! - `no creation`: a message that is delivered with sender s was broadcast by s.
//! - `agreement`: if a correct process delivers a message, every correct process delivers it.
//! - `uniform agreement`: if any process delivers a message, every correct process delivers it.
//!
//! The layer only preserves validity, no creation, agreement and uniform agreement: each holds if the broadcast below
//! guarantees it.
//!
//! **Model**: crash-stop processes, and the model of the broadcast below. Unlike [causal
//! order](crate::broadcast::causal), it does not need agreement: a message waits only for earlier messages of its own
//! sender, and those of a correct sender arrive. If the broadcast below already has FIFO order, as the best-effort,
//! eager and uniform broadcasts do on FIFO links, the layer changes nothing.
//!
//! **Faults**: crash; others as the module below.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 4.3, slide 84; lecture notes after Cachin,
//! Guerraoui and Rodrigues (Bern 2020), §7.7.1.
//!
//! **Cost** of a broadcast: that of the broadcast below, plus a sequence number. Nothing is saved. A process buffers a
//! message until all earlier messages of its sender have arrived.
//!
//! **Deviations.** The source keeps delivered messages forever; here they are removed from the buffer.
//!
//! **Checked by** systems of two and three processes over best-effort, eager and uniform broadcast, with crashes,
//! losses and duplicates; conformance of its steps to `tla/broadcast/Fifo.tla`, which refines
//! `tla/broadcast/Delivery.tla`; the harness `proofs/in_order.rs`; and mutation testing.
//! [Counterexamples](crate::counterexamples::fifo) show what it does not guarantee.

#![doc(alias = "FIFO broadcast")]

use crate::broadcast::{Broadcast, Deliver};
use crate::event::Data;
use crate::in_order::InOrder;
use crate::rename::Rename;
use crate::stack::{Layer, Outputs};
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::marker::PhantomData;

/// The FIFO order layer. It runs on any broadcast of `Numbered<P>`.
///
/// ```
/// use synod::broadcast::{Broadcast, Deliver, best_effort::BestEffort, fifo::Fifo};
/// use synod::check::check;
/// use synod::stack::Stack;
/// use synod::system::{Observation, Script, System};
///
/// let system = System::new(vec![Stack::new(Fifo::new(), BestEffort::new(3)); 3])
///     .script(0, Script::at_any_time([Broadcast("ready"), Broadcast("steady"), Broadcast("go")]))
///     .observing(Vec::new(), |heard, seen| {
///         if let Observation::Indication { process, indication: Deliver { payload, .. } } = seen
///             && usize::from(*process) == 2
///         {
///             heard.push(*payload);
///         }
///     })
///     .finally("everything, in order").history(|heard| *heard == ["ready", "steady", "go"]);
/// check(&system).verified();
/// ```
#[derive(Clone, Debug)]
pub struct Fifo<P> {
    payloads: PhantomData<fn() -> P>,
}

impl<P> Fifo<P> {
    /// Creates the layer of one process.
    pub fn new() -> Self {
        Fifo { payloads: PhantomData }
    }
}

impl<P> Default for Fifo<P> {
    fn default() -> Self {
        Fifo::new()
    }
}

/// A payload with its sequence number, as sent on the broadcast below.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Numbered<P> {
    /// The sender's sequence number, starting at 0.
    pub sequence: u64,
    /// The payload that was broadcast.
    pub payload: P,
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct State<P> {
    /// The number of messages that the process has broadcast.
    pub broadcast: u64,
    /// The buffered messages of each sender, starting at the first undelivered one.
    pub received: BTreeMap<Id, InOrder<P>>,
}

impl<P: Data> Layer for Fifo<P> {
    type Request = Broadcast<P>;
    type Indication = Deliver<P>;
    type RequestBelow = Broadcast<Numbered<P>>;
    type IndicationBelow = Deliver<Numbered<P>>;
    type State = State<P>;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, out: &mut Outputs<Self>) -> State<P> {
        out.assume_crash_stop("fifo");
        State { broadcast: 0, received: BTreeMap::new() }
    }

    fn on_request(&self, _me: Id, state: &mut State<P>, Broadcast(payload): Broadcast<P>, out: &mut Outputs<Self>) {
        out.request(Broadcast(Numbered { sequence: state.broadcast, payload }));
        state.broadcast += 1;
    }

    fn on_indication(&self, _me: Id, state: &mut State<P>, message: Deliver<Numbered<P>>, out: &mut Outputs<Self>) {
        let Deliver { sender, payload: Numbered { sequence, payload } } = message;
        let received = state.received.entry(sender).or_default();
        received.insert(sequence, payload);
        // Without this: mutants delivers_on_arrival, buffer_not_drained.
        while let Some((_, payload)) = received.take_next() {
            out.indicate(Deliver { sender, payload });
        }
    }

    fn name(&self) -> String {
        "FIFO order".to_string()
    }
}
