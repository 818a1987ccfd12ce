//! Lamport's mutual exclusion algorithm: every process keeps a queue of requests. A process sends its request to all
//! others, and enters when that request is the earliest and all have acknowledged it.
//!
//! It shows how logical clocks give a fair lock without a server.
//!
//! ```
//! use synod::by_hand::Cluster;
//! use synod::mutex::{Indication, Request, lamport::Lamport};
//!
//! let mut cluster = Cluster::new(vec![Lamport::new(3); 3]);
//! cluster.request(1, Request::Enter);
//! cluster.request(2, Request::Enter);
//! cluster.settle();
//! assert_eq!(cluster.indications(2), []); // Process 1 holds the lock.
//! cluster.request(1, Request::Leave);
//! cluster.settle();
//! assert!(matches!(cluster.indications(2)[..], [Indication::Entered { .. }]));
//! ```
//!
//! **Guarantees**:
//!
//! - `mutual exclusion`: at most one process is in the critical section.
//! - `fencing tokens increase`: each entry into the critical section has a larger token than the one before.
//! - `starvation freedom`: if no process crashes and every holder leaves, every request is granted.
//! - `timestamp order`: requests are granted in the order of their timestamps.
//! - `happened-before order`: a request that happened before another is granted first.
//!
//! Only the algorithm's own messages count for happened-before: it cannot see those that the applications exchange.
//!
//! **Model**: asynchronous processes and reliable FIFO links, which do not lose or duplicate messages. On other
//! networks, use `linked(Lamport::new(n), PerfectLinks::new().in_order())`. If links reorder, an acknowledgment can
//! overtake an earlier request from the same sender, which violates mutual exclusion. The crash of any process
//! eventually blocks all requests.
//!
//! **Faults**: crash.
//!
//! **Source**: Cambridge lecture slides on elections, commit and replication ("variant scheme, due to Lamport").
//!
//! **Cost** of an entry among n processes: 3(n-1) messages and two message delays. A process keeps one request per
//! process. Nothing is persisted.
//!
//! **Deviations.** In the source, a process enters when its own request is the earliest. Here it also waits for all
//! acknowledgments, because an earlier request may still be in flight. Every message carries the sender's clock, but
//! only a request advances it, because only requests are compared.
//!
//! **Bad input**: invalid requests are ignored and counted.
//!
//! **Checked by** systems of two and three processes, with crashes; conformance of every step to
//! `tla/mutex/LamportMutex.tla`, which refines `tla/mutex/Mutex.tla`; and mutation testing.
//! [Counterexamples](crate::counterexamples::lamport) show what it does not guarantee.

#![doc(alias("Lamport mutual exclusion"))]

use crate::crash_stop;
use crate::event::{Emit, Event, others};
use crate::link_model::{self, Links};
use crate::mutex::{Indication, LockClient, Request};
use crate::time::lamport::{Timestamp, tick};
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeSet;

/// A process that runs Lamport's mutual exclusion algorithm.
#[derive(Clone, Debug)]
pub struct Lamport {
    processes: usize,
}

impl Lamport {
    /// Creates one of `processes` processes. Panics if `processes` is 0.
    pub fn new(processes: usize) -> Self {
        assert!(processes > 0, "the number of processes must be at least 1, but is 0");
        Lamport { processes }
    }
}

/// A message between processes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Message {
    /// The sender requests the lock.
    Ask {
        /// The Lamport time of the request.
        time: u64,
    },
    /// The sender acknowledges the receiver's request.
    Acknowledge {
        /// The sender's clock.
        time: u64,
    },
    /// The sender releases the lock.
    Release {
        /// The sender's clock.
        time: u64,
    },
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct State {
    /// The status of the local application.
    pub visitor: LockClient,
    /// The Lamport clock, which counts only requests: the latest time of any request in the causal past.
    pub clock: u64,
    /// The known requests that have not been released, in timestamp order.
    pub requests: BTreeSet<Timestamp>,
    /// The number of acknowledgments of this process's latest request.
    pub acknowledged: usize,
}

impl Actor for Lamport {
    type Msg = Event<Request, Indication, Message>;
    type State = State;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _id: Id, _storage: &Option<()>, out: &mut Out<Self>) -> State {
        crash_stop::assume("lamport", out);
        link_model::assume("lamport", Links::FIFO, out);
        State::default()
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        // Without this: mutant accepts_invalid_requests.
        if let Event::Request(request) = event
            && !state.visitor.takes(request)
        {
            return;
        }
        match event {
            Event::Request(Request::Enter) => {
                state.clock = tick(state.clock);
                state.requests.insert(Timestamp { time: state.clock, process: id });
                state.acknowledged = 0;
                out.wire_all(others(self.processes, id), &Message::Ask { time: state.clock });
                self.enter_if_first(id, state, out);
            }
            Event::Request(Request::Leave) => {
                state.requests.retain(|request| request.process != id);
                out.wire_all(others(self.processes, id), &Message::Release { time: state.clock });
                out.indicate(id, Indication::Left);
            }
            Event::Wire(Message::Ask { time }) => {
                state.clock = state.clock.max(time);
                state.requests.insert(Timestamp { time, process: from });
                out.wire(from, Message::Acknowledge { time: state.clock });
            }
            Event::Wire(Message::Acknowledge { time }) => {
                // The sender may know of a request that is still in flight to this process. The next request of this
                // process happens after that one, so it needs a later time. A release can bring such news too.
                state.clock = state.clock.max(time);
                state.acknowledged += 1;
                self.enter_if_first(id, state, out);
            }
            Event::Wire(Message::Release { time }) => {
                state.clock = state.clock.max(time);
                state.requests.retain(|request| request.process != from);
                self.enter_if_first(id, state, out);
            }
            Event::Indication(_) => {}
        }
    }

    fn name(&self) -> String {
        "Mutual exclusion by a shared queue".to_string()
    }
}

impl Lamport {
    fn enter_if_first(&self, id: Id, state: &mut State, out: &mut Out<Self>) {
        let first = state.requests.first().filter(|first| first.process == id);
        // Without this: mutant enters_without_acks.
        if let Some(first) = first.filter(|_| state.acknowledged + 1 == self.processes) {
            state.visitor.enters();
            out.indicate(id, Indication::Entered { number: first.number(self.processes) });
        }
    }
}
