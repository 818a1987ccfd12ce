//! Total order broadcast with Lamport timestamps: each message carries the logical time of its broadcast, every process
//! acknowledges it to all others, and all deliver in timestamp order.
//!
//! Use it for a common order without a leader, where no process crashes.
//!
//! ```
//! use synod::broadcast::{Broadcast, lamport_broadcast::LamportBroadcast};
//! use synod::by_hand::Cluster;
//!
//! let mut cluster = Cluster::new(vec![LamportBroadcast::new(3); 3]);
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
//! - `FIFO order`: a process delivers a message only after all earlier messages of the same sender.
//! - `causal order`: a process delivers a message only after every message that happened before it.
//! - `validity`: while all processes are up, every process delivers each message that is broadcast.
//! - `uniform agreement`: while all processes are up, every process delivers each message that any process delivers.
//!
//! There is no leader or sequencer. In return, all processes must be up: after a process crashes, messages that it has
//! not acknowledged are never delivered.
//!
//! **Model**: asynchronous processes that do not crash, and FIFO perfect links. On any other network, use
//! `linked(LamportBroadcast::new(n), PerfectLinks::new().in_order())`. Total order still holds after a crash. It does
//! not hold on links that reorder, because a process takes the last timestamp from a peer as a promise that no earlier
//! one will follow.
//!
//! **Faults**: crash.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 4.3 and exercise 16.
//!
//! **Cost** of a broadcast among n processes: n(n-1) messages and two message delays. Nothing is saved. A process
//! buffers a message until all others have acknowledged it.
//!
//! **Deviations.** The source waits for a later message from every process, so delivery blocks forever if one process
//! has nothing to broadcast. Here every process acknowledges each message.
//!
//! **Checked by** systems of one to three processes, with losses and duplicates below the links; conformance of its
//! steps to `tla/broadcast/LamportBroadcast.tla`, which refines `tla/broadcast/Delivery.tla`; and mutation testing.
//! [Counterexamples](crate::counterexamples::lamport_broadcast) show what it does not guarantee.

#![doc(alias("total order broadcast", "Lamport total order"))]

use crate::broadcast::{Broadcast, Deliver};
use crate::crash_stop;
use crate::event::{Data, Emit, Event, others};
use crate::link_model::{self, Links};
use crate::time::lamport::{Timestamp, receive, tick};
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::marker::PhantomData;

/// A process that broadcasts payloads `P` in total order.
///
/// Two processes broadcast at the same time, and everyone delivers the two messages in the same order:
///
/// ```
/// use synod::broadcast::{Broadcast, Deliver, lamport_broadcast::LamportBroadcast};
/// use synod::check::check;
/// use synod::system::{Network, Observation, Script, System};
///
/// let system = System::new(vec![LamportBroadcast::new(2); 2])
///     .network(Network::fifo())
///     .script(0, Script::at_any_time([Broadcast("tea")]))
///     .script(1, Script::at_any_time([Broadcast("coffee")]))
///     .observing(vec![Vec::new(); 2], |heard, seen| {
///         if let Observation::Indication { process, indication: Deliver { payload, .. } } = seen {
///             heard[usize::from(*process)].push(*payload);
///         }
///     })
///     .sometimes("coffee comes first").history(|heard| heard[0] == ["coffee", "tea"])
///     .finally("total order").history(|heard| heard[0].len() == 2 && heard[0] == heard[1]);
/// check(&system).verified();
/// ```
#[derive(Clone, Debug)]
pub struct LamportBroadcast<P> {
    processes: usize,
    payloads: PhantomData<fn() -> P>,
}

impl<P> LamportBroadcast<P> {
    /// Creates one of `processes` processes. Panics if `processes` is 0.
    pub fn new(processes: usize) -> Self {
        assert!(processes > 0, "the number of processes must be at least 1, but is 0");
        LamportBroadcast { processes, payloads: PhantomData }
    }
}

/// A message between processes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Message<P> {
    /// The Lamport time at which the message was sent.
    pub time: u64,
    /// The payload, or `None` if the message acknowledges another process's broadcast.
    pub payload: Option<P>,
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<P> {
    /// The Lamport clock: the time of the process's last event.
    pub clock: u64,
    /// The time of the last message from each process, indexed by ID.
    pub heard: Vec<u64>,
    /// The undelivered messages, in delivery order.
    pub waiting: BTreeMap<Timestamp, P>,
}

impl<P: Data> Actor for LamportBroadcast<P> {
    type Msg = Event<Broadcast<P>, Deliver<P>, Message<P>>;
    type State = State<P>;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _id: Id, _storage: &Option<()>, out: &mut Out<Self>) -> State<P> {
        crash_stop::assume("lamport_broadcast", out);
        link_model::assume("lamport_broadcast", Links::FIFO, out);
        State { clock: 0, heard: vec![0; self.processes], waiting: BTreeMap::new() }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State<P>>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        match event {
            Event::Request(Broadcast(payload)) => {
                state.clock = tick(state.clock);
                let message = Message { time: state.clock, payload: Some(payload.clone()) };
                out.wire_all(others(self.processes, id), &message);
                state.waiting.insert(Timestamp { time: state.clock, process: id }, payload);
            }
            Event::Wire(Message { time, payload }) => {
                state.clock = receive(state.clock, time);
                state.heard[usize::from(from)] = time;
                if let Some(payload) = payload {
                    state.waiting.insert(Timestamp { time, process: from }, payload);
                    out.wire_all(others(self.processes, id), &Message { time: state.clock, payload: None });
                }
            }
            Event::Indication(_) => {}
        }
        // Every future message from a process has a later timestamp than the last one received from it.
        let State { heard, waiting, .. } = state;
        let complete = others(self.processes, id).map(|other| heard[usize::from(other)]).min().unwrap_or(u64::MAX);
        // Without this: mutants delivers_on_arrival, delivers_newest_first.
        while let Some(first) = waiting.first_entry().filter(|first| first.key().time <= complete) {
            let (Timestamp { process, .. }, payload) = first.remove_entry();
            out.indicate(id, Deliver { sender: process, payload });
        }
    }

    fn name(&self) -> String {
        "Total order by Lamport stamps".to_string()
    }
}
