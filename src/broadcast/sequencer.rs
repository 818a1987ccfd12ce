//! Total order broadcast with a fixed sequencer: a process sends its message to the sequencer, which numbers it and
//! sends it to all processes. Every process, including the sender, delivers in the order of these numbers.
//!
//! Use it for a common order with few messages, if a single point of failure is acceptable.
//!
//! ```
//! use synod::broadcast::{Broadcast, sequencer::Sequencer};
//! use synod::by_hand::Cluster;
//!
//! let mut cluster = Cluster::new(vec![Sequencer::new(3); 3]);
//! cluster.request(1, Broadcast("tea"));
//! cluster.request(2, Broadcast("coffee"));
//! cluster.settle();
//! assert_eq!(cluster.indications(1).len(), 2);
//! assert_eq!(cluster.indications(1), cluster.indications(2)); // Both senders deliver in the same order.
//! ```
//!
//! **Guarantees**:
//!
//! - `total order`: of the sequences that any two processes deliver, one is a prefix of the other.
//! - `no duplication`: a process delivers a message at most once.
//! - `no creation`: a message that is delivered with sender s was broadcast by s.
//! - `FIFO order`: on FIFO links, a process delivers a message only after all earlier messages of the same sender.
//! - `causal order`: on FIFO links, a process delivers a message only after every message that happened before it. This
//!   follows from FIFO order and total order.
//! - `validity`: as long as the sequencer does not crash, every correct process delivers each message that a correct
//!   process broadcasts, however many other processes crash.
//! - `uniform agreement`: as long as the sequencer does not crash, every correct process delivers each message that any
//!   process delivers, however many other processes crash.
//!
//! After the sequencer crashes, only messages that it has already sent are delivered. The last of them may reach only
//! some processes, and the sequencer may have delivered a message that reaches no other process.
//!
//! **Model**: asynchronous crash-stop processes and FIFO perfect links. On any other network, use
//! `linked(Sequencer::new(n), PerfectLinks::new().in_order())`. On links that reorder, a sender's later message may get
//! the smaller number, which violates FIFO order but not total order. All processes must always use the same sequencer:
//! two sequencers would give one number to different messages, and violate total order.
//!
//! **Faults**: crash.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 4.3, slide 86; for total order also
//! lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), §8.3.
//!
//! **Cost** of a broadcast among n processes: n messages and two message delays, or n-1 messages and one delay if the
//! sender is the sequencer. Nothing is saved. On links that reorder, a process buffers a message until those with
//! smaller numbers have arrived.
//!
//! **Deviations.** In the first source the sequencer uses FIFO broadcast to keep its messages in order; here the
//! sequence numbers do that. The second source defines total order only on messages that two processes have both
//! delivered. That would let a process deliver a message and crash, while all others deliver a different message first.
//! The next sentence of that source rules this out, and that stronger property holds here.
//!
//! **Checked by** systems of two and three processes, with crashes, losses and duplicates; conformance of its steps to
//! `tla/broadcast/Sequencer.tla`, which refines `tla/broadcast/Delivery.tla`; the harness `proofs/in_order.rs`; and
//! mutation testing. [Counterexamples](crate::counterexamples::sequencer) show what it does not guarantee.

#![doc(alias("total order broadcast", "fixed sequencer"))]

use crate::broadcast::{Broadcast, Deliver};
use crate::crash_stop;
use crate::event::{Data, Emit, Event, processes};
use crate::in_order::InOrder;
use crate::link_model::{self, Links};
use crate::rename::Rename;
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::marker::PhantomData;

/// A process that broadcasts payloads `P` in total order.
///
/// Two processes broadcast at the same time, and everyone delivers the two messages in the same order:
///
/// ```
/// use synod::broadcast::{Broadcast, Deliver, sequencer::Sequencer};
/// use synod::check::check;
/// use synod::system::{Network, Observation, Script, System};
///
/// let system = System::new(vec![Sequencer::new(3); 3])
///     .network(Network::fifo())
///     .script(1, Script::at_any_time([Broadcast("tea")]))
///     .script(2, Script::at_any_time([Broadcast("coffee")]))
///     .observing(vec![Vec::new(); 3], |heard, seen| {
///         if let Observation::Indication { process, indication: Deliver { payload, .. } } = seen {
///             heard[usize::from(*process)].push(*payload);
///         }
///     })
///     .sometimes("tea comes first").history(|heard| heard[0] == ["tea", "coffee"])
///     .sometimes("coffee comes first").history(|heard| heard[0] == ["coffee", "tea"])
///     .finally("total order").history(|heard| heard[1] == heard[0] && heard[2] == heard[0]);
/// check(&system).verified();
/// ```
#[derive(Clone, Debug)]
pub struct Sequencer<P> {
    processes: usize,
    sequencer: Id,
    payloads: PhantomData<fn() -> P>,
}

impl<P> Sequencer<P> {
    /// Creates one of `processes` processes. Process 0 is the sequencer. Panics if `processes` is 0.
    pub fn new(processes: usize) -> Self {
        assert!(processes > 0, "the number of processes must be at least 1, but is 0");
        Sequencer { processes, sequencer: Id::from(0), payloads: PhantomData }
    }

    /// Sets the sequencer. All processes must use the same one.
    pub fn sequencer(self, sequencer: Id) -> Self {
        Sequencer { sequencer, ..self }
    }
}

/// A message between processes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Message<P> {
    /// To the sequencer: a payload to broadcast.
    Submitted(P),
    /// From the sequencer to all processes: a message with its position in the total order.
    Numbered {
        /// The position in the total order, starting at 0.
        number: u64,
        /// The message to deliver at that position.
        message: Deliver<P>,
    },
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct State<P> {
    /// At the sequencer: the number of messages that it has ordered.
    pub numbered: u64,
    /// The buffered messages, starting at the first undelivered one.
    pub received: InOrder<Deliver<P>>,
}

impl<P: Data> Actor for Sequencer<P> {
    type Msg = Event<Broadcast<P>, Deliver<P>, Message<P>>;
    type State = State<P>;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _id: Id, _storage: &Option<()>, out: &mut Out<Self>) -> State<P> {
        crash_stop::assume("sequencer", out);
        link_model::assume("sequencer", Links::FIFO, out);
        State { numbered: 0, received: InOrder::default() }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State<P>>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        match event {
            Event::Request(Broadcast(payload)) => out.wire(self.sequencer, Message::Submitted(payload)),
            Event::Wire(Message::Submitted(payload)) => {
                let state = state.to_mut();
                let message = Deliver { sender: from, payload };
                out.wire_all(processes(self.processes), &Message::Numbered { number: state.numbered, message });
                state.numbered += 1;
            }
            Event::Wire(Message::Numbered { number, message }) => {
                let received = &mut state.to_mut().received;
                received.insert(number, message);
                // Without this: mutant buffer_not_drained.
                while let Some((_, message)) = received.take_next() {
                    out.indicate(id, message);
                }
            }
            Event::Indication(_) => {}
        }
    }

    fn name(&self) -> String {
        "Total order by a sequencer".to_string()
    }
}
