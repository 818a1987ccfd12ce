//! Mutual exclusion by total order broadcast: all processes deliver the same requests in the same order, so all keep
//! the same queue, and the process at its head holds the lock.
//!
//! Use it for a fair lock in a system that already has such a broadcast.
//!
//! ```
//! use synod::mutex::{Indication, Request, queue::Queue};
//! use synod::{broadcast::sequencer::Sequencer, by_hand::Cluster, stack::Stack};
//!
//! let mut cluster = Cluster::new(vec![Stack::new(Queue, Sequencer::new(3)); 3]);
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
//! - `starvation freedom`: if the underlying broadcast keeps delivering and every holder leaves, every request is
//!   granted.
//! - `requests are granted in the total order`: this is the order in which the broadcast delivers them.
//! - `a token is the position of its request`: an entry's fencing token is the position of its request in the total
//!   order.
//!
//! **Model**: crash-stop processes, and the model of the underlying broadcast, which must provide total order. A
//! process that crashes while holding or waiting for the lock blocks all later requests.
//!
//! **Faults**: crash; others as the module below, except Byzantine.
//!
//! **Source**: Cambridge lecture slides on elections, commit and replication ("totally-ordered multicast: OK, but high
//! number of messages and problems with failures").
//!
//! **Cost** of an entry: two broadcasts, one to acquire the lock and one to release it. Every process keeps the queue
//! of waiting processes. Nothing is persisted.
//!
//! **Bad input**: invalid requests are ignored and counted.
//!
//! **Checked by** systems of two and three processes on [the sequencer](crate::broadcast::sequencer), with crashes;
//! conformance of every step to `tla/mutex/QueueMutex.tla`, which refines `tla/mutex/Mutex.tla`; and mutation testing.
//! [Counterexamples](crate::counterexamples::queue) show what it does not guarantee.

#![doc(alias("lock queue"))]

use crate::broadcast::{Broadcast, Deliver};
use crate::mutex::{Indication, LockClient, Request};
use crate::rename::Rename;
use crate::stack::{Layer, Outputs};
use stateright::actor::Id;
use std::collections::VecDeque;

/// A mutual exclusion layer on any total order broadcast, such as `Stack::new(Queue, Sequencer::new(n))`.
#[derive(Clone, Debug, Default)]
pub struct Queue;

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Rename)]
pub struct State {
    /// The status of the local application.
    pub visitor: LockClient,
    /// The holder, followed by the waiting processes, each with the position of its request in the total order.
    pub queue: VecDeque<(Id, u64)>,
    /// The number of requests delivered.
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
        // Without this: mutant accepts_invalid_requests.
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
    /// Grants the lock to the application if a request of `me` has just reached the head of the queue, and returns its
    /// fencing token. `before` is the previous head.
    pub fn let_in(&mut self, me: Id, before: Option<(Id, u64)>) -> Option<u64> {
        let first = self.queue.front().copied();
        // Without this: mutants lock_regranted_to_holder, enters_before_request_is_ordered, enters_out_of_turn.
        let (_, number) = first.filter(|(process, _)| *process == me && first != before)?;
        self.visitor.enters();
        Some(number)
    }
}
