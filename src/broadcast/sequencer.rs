//! Total order by a sequencer: a process sends its message to the sequencer, which numbers it and sends it to everyone.
//! All processes, the sender included, deliver in the order of the numbers.
//!
//! **Guarantees** no duplication, no creation, and total order: of what two processes have delivered, one sequence begins with
//! the other. On FIFO links also FIFO order, and with it causal order. As long as the sequencer does not crash, also validity
//! and uniform agreement, however many others crash.
//!
//! Once the sequencer has crashed, only messages that it had sent before are still delivered. The last of them may
//! reach some processes and not others, and the sequencer may have delivered one that reaches nobody.
//!
//! **Model**: asynchronous processes that crash for good; FIFO links that lose and duplicate nothing, on any network
//! `linked(Sequencer::new(n), PerfectLinks::new().in_order())`. On links that reorder, a later message of a sender may
//! get the smaller number, which breaks FIFO order and not total order. All processes name the same sequencer, for
//! ever: two sequencers would give one number to different messages, and break total order.
//!
//! **Faults**: crash.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 4.3, slide 86; for total order also lecture notes
//! after Cachin, Guerraoui and Rodrigues (Bern 2020), §8.3.
//!
//! **Cost** of a broadcast among n processes: n messages and two message delays; if the sequencer is the sender, n-1
//! messages and one. Nothing is saved. Where links reorder, a process buffers a message until those with smaller
//! numbers have arrived.
//!
//! **Deviations.** The first source has the sequencer use FIFO broadcast, which keeps the order of its messages; here their
//! numbers do. The second source compares only messages that two processes have both delivered. That would allow one to deliver
//! a message and crash while all others deliver another one before it; the sentence that follows there does not, and is the one
//! that holds here.
//!
//! **Checked by** systems of three processes, with crashes, losses and duplicates; what they deliver against
//! `tla/broadcast/Delivery.tla`; the harness `proofs/in_order.rs`; errors put into its source, each of which must be
//! noticed. `docs/runs/sequencer.md` shows what it does not guarantee.

use crate::broadcast::{Broadcast, Deliver};
use crate::crash_stop;
use crate::event::{Data, Emit, Event, processes};
use crate::in_order::InOrder;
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
///     .finally("for all or for none").history(|heard| heard[1] == heard[0] && heard[2] == heard[0]);
/// check(&system).verified();
/// ```
#[derive(Clone, Debug)]
pub struct Sequencer<P> {
    processes: usize,
    sequencer: Id,
    payloads: PhantomData<fn() -> P>,
}

impl<P> Sequencer<P> {
    /// Creates one of `processes` processes, of which number 0 is the sequencer.
    pub fn new(processes: usize) -> Self {
        Sequencer { processes, sequencer: Id::from(0), payloads: PhantomData }
    }

    /// Makes another process the sequencer. All processes have to name the same one.
    pub fn sequencer(self, sequencer: Id) -> Self {
        Sequencer { sequencer, ..self }
    }
}

/// A message between processes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Message<P> {
    /// To the sequencer: a payload that its sender broadcasts.
    Submitted(P),
    /// From the sequencer to everyone: a message, and its place in the total order.
    Numbered {
        /// The place of the message in the total order, counted from 0.
        number: u64,
        /// The message to be delivered there.
        message: Deliver<P>,
    },
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct State<P> {
    /// The number of messages that the process has numbered, as the sequencer.
    pub numbered: u64,
    /// The numbered messages, from the first undelivered one on.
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
                // Without this: mutant delivers_one_at_a_time.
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
