//! Mutual exclusion by total order broadcast: all processes deliver the same requests in the same order, so all keep
//! the same queue, and the process at its head holds the lock.
//!
//! **Guarantees** mutual exclusion, and growing numbers: that of an entry is the place of its request in the total
//! order. While the broadcast below delivers, and whoever is inside leaves: entry, in that order.
//!
//! **Model**: that of the broadcast below, which needs total order; crash-stop processes. If a process stops that is
//! inside or waits, nobody enters after it.
//!
//! **Faults**: crash; others as the module below.
//!
//! **Source**: Cambridge lecture slides on elections, commit and replication ("totally-ordered multicast: OK, but high
//! number of messages and problems with failures").
//!
//! **Cost** of an entry: two broadcasts, one to enter and one when it is over. Every process keeps who waits. Nothing
//! is saved.
//!
//! **Bad input**: requests that make no sense are ignored and counted.
//!
//! **Checked by** systems of two and three processes on [the sequencer](crate::broadcast::sequencer), with crashes;
//! conformance of the indications to `tla/mutex/Mutex.tla`; and mutation testing. `docs/runs/queue.md` has
//! counterexamples for the properties that it does not guarantee.

#![doc(alias("lock queue"))]

use crate::broadcast::{Broadcast, Deliver};
use crate::mutex::{Indication, Request, Visitor};
use crate::rename::Rename;
use crate::stack::{Layer, Outputs};
use stateright::actor::Id;
use std::collections::VecDeque;

/// The layer of mutual exclusion, on any broadcast in total order:
/// `Stack::new(Queue, Sequencer::new(n))`.
#[derive(Clone, Debug, Default)]
pub struct Queue;

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Rename)]
pub struct State {
    /// The application above the process.
    pub visitor: Visitor,
    /// Who is inside, and then who waits, each with the number of its request.
    pub queue: VecDeque<(Id, u64)>,
    /// How many requests were delivered.
    pub delivered: u64,
}

impl Layer for Queue {
    type Request = Request;
    type Indication = Indication;
    type RequestBelow = Broadcast<Request>;
    type IndicationBelow = Deliver<Request>;
    type State = State;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, out: &mut Outputs<Self>) -> State {
        out.assume_crash_stop("queue");
        State::default()
    }

    fn on_request(&self, _me: Id, state: &mut State, request: Request, out: &mut Outputs<Self>) {
        // Without this: mutant nonsense_is_heeded.
        if state.visitor.takes(request) {
            out.request(Broadcast(request));
            if request == Request::Leave {
                out.indicate(Indication::Left);
            }
        }
    }

    fn on_indication(&self, me: Id, state: &mut State, message: Deliver<Request>, out: &mut Outputs<Self>) {
        let first = state.queue.front().copied();
        match message.payload {
            Request::Enter => state.queue.push_back((message.sender, state.delivered)),
            Request::Leave => drop(state.queue.pop_front()),
        }
        state.delivered += 1;
        if let Some(number) = state.let_in(me, first) {
            out.indicate(Indication::Entered { number });
        }
    }

    fn name(&self) -> String {
        "Mutual exclusion by total order".to_string()
    }
}

impl State {
    /// Lets the application in if its process has become the first in the queue, where `before` was. Returns the number
    /// of the entry.
    pub fn let_in(&mut self, me: Id, before: Option<(Id, u64)>) -> Option<u64> {
        let first = self.queue.front().copied();
        // Without this: mutants enters_again, enters_at_once, everyone_enters.
        let (_, number) = first.filter(|(process, _)| *process == me && first != before)?;
        self.visitor.enters();
        Some(number)
    }
}
