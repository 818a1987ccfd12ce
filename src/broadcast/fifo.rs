//! FIFO order, as a layer on any broadcast: the messages of a process are delivered in the order in which it broadcast
//! them.
//!
//! **Guarantees** FIFO order: a process that delivers a message has delivered all earlier messages of the same sender.
//! Of validity, no duplication, no creation, agreement and uniform agreement, the layer keeps what the broadcast below
//! has. A message that the broadcast below delivers twice is delivered once.
//!
//! **Model**: that of the broadcast below; processes crash for good. Unlike for
//! [causal order](crate::broadcast::causal), the broadcast below needs no agreement: a message waits for earlier ones
//! of its own sender alone, and those of a correct sender arrive. Where the broadcast below keeps FIFO order already,
//! as every broadcast of this library does on FIFO links, the layer changes nothing.
//!
//! **Faults**: crash; others as the module below.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 4.3, slide 84; lecture notes after Cachin,
//! Guerraoui and Rodrigues (Bern 2020), §7.7.1.
//!
//! **Cost** of a broadcast: that of the broadcast below, whose messages carry a number. Nothing is saved. A process
//! buffers a message until all earlier ones of its sender have arrived.
//!
//! **Deviations.** The source keeps delivered messages for ever; here they leave the buffer.
//!
//! **Checked by** systems of two and three processes over other broadcasts, with crashes, losses and duplicates; what
//! they deliver against `tla/broadcast/Delivery.tla`; the harness `proofs/in_order.rs`; errors put into its source,
//! each of which must be noticed. `docs/runs/fifo.md` shows what it does not guarantee.

use crate::broadcast::{Broadcast, Deliver};
use crate::event::Data;
use crate::in_order::InOrder;
use crate::rename::Rename;
use crate::stack::{Layer, Outputs};
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::marker::PhantomData;

/// The layer of FIFO order, on any broadcast of `Numbered<P>`.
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

/// A payload as the broadcast below carries it: with its number.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Numbered<P> {
    /// The number of the message among those of its sender, counted from 0.
    pub sequence: u64,
    /// The payload that was broadcast.
    pub payload: P,
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct State<P> {
    /// The number of messages that the process has broadcast.
    pub broadcast: u64,
    /// The messages of each process, from the first undelivered one on.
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
        // Without this: mutants delivers_at_once, delivers_one_at_a_time.
        while let Some((_, payload)) = received.take_next() {
            out.indicate(Deliver { sender, payload });
        }
    }

    fn name(&self) -> String {
        "FIFO order".to_string()
    }
}
