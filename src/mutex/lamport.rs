//! Lamport's mutual exclusion algorithm: every process keeps a queue of requests. A process sends its request to all
//! others, and enters when that request is the earliest and all have acknowledged it.
//!
//! **Guarantees** mutual exclusion, and growing numbers. While nobody stops, and whoever is inside leaves: entry, in
//! the order of the requests' timestamps. So a request that happened before another is granted before it.
//!
//! **Model**: asynchronous processes; FIFO links that lose and duplicate nothing, on any network
//! `linked(Lamport::new(n), PerfectLinks::new().in_order())`. On links that reorder, an acknowledgement may overtake an
//! earlier request of its sender, and then two are inside. If any process stops, soon nobody enters any more.
//!
//! **Faults**: crash.
//!
//! **Source**: Cambridge lecture slides on elections, commit and replication ("variant scheme, due to Lamport").
//!
//! **Cost** of an entry among n processes: 3(n-1) messages, and two message delays. A process keeps one request of
//! each. Nothing is saved.
//!
//! **Deviations.** The source says to enter when one's own request is the earliest, and not that all acknowledgements
//! must have come: without them, an earlier request may still be under way. They carry a time there; on FIFO links it
//! is enough that they come.
//!
//! **Bad input**: requests that make no sense are ignored and counted.
//!
//! **Checked by** systems of two and three processes, with crashes; conformance of the indications to
//! `tla/mutex/Mutex.tla`; and mutation testing. `docs/runs/lamport.md` has counterexamples for the properties that it
//! does not guarantee.

#![doc(alias("Lamport mutual exclusion"))]

use crate::crash_stop;
use crate::event::{Emit, Event, others};
use crate::mutex::{Indication, Request, Visitor};
use crate::time::lamport::{Timestamp, tick};
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeSet;

/// A process that keeps the requests of all.
#[derive(Clone, Debug)]
pub struct Lamport {
    processes: usize,
}

impl Lamport {
    /// Creates one of `processes` processes.
    pub fn new(processes: usize) -> Self {
        Lamport { processes }
    }
}

/// A message between processes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Message {
    /// The sender wants to enter.
    Ask {
        /// When it asked, by its Lamport clock.
        time: u64,
    },
    /// The sender has heard the receiver's request.
    Acknowledge,
    /// The sender has left.
    Release,
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct State {
    /// The application above the process.
    pub visitor: Visitor,
    /// The latest time of a request that the process has made or heard of: requests are all that its Lamport clock
    /// counts.
    pub clock: u64,
    /// The requests of those who have not left, as far as the process has heard.
    pub requests: BTreeSet<Timestamp>,
    /// How many have acknowledged the last request of the process.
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
        State::default()
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        // Without this: mutant nonsense_is_heeded.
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
                out.wire_all(others(self.processes, id), &Message::Release);
                out.indicate(id, Indication::Left);
            }
            Event::Wire(Message::Ask { time }) => {
                state.clock = state.clock.max(time);
                state.requests.insert(Timestamp { time, process: from });
                out.wire(from, Message::Acknowledge);
            }
            Event::Wire(Message::Acknowledge) => {
                state.acknowledged += 1;
                self.enter_if_first(id, state, out);
            }
            Event::Wire(Message::Release) => {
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
        // Without this: mutant enters_unacknowledged.
        if let Some(first) = first.filter(|_| state.acknowledged + 1 == self.processes) {
            state.visitor.enters();
            out.indicate(id, Indication::Entered { number: first.number(self.processes) });
        }
    }
}
