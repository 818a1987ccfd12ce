//! Fault-tolerant mutual exclusion by total order broadcast: like [`queue`], but a process that the failure detector
//! suspects is evicted from the queue.
//!
//! Use it when the crash of a holder must not block the lock.
//!
//! ```
//! use std::time::Duration;
//! use synod::mutex::{Indication, Request, evicting_queue::EvictingQueue};
//! use synod::stack::{Both, Stack};
//! use synod::{broadcast::sequencer::Sequencer, by_hand::Cluster, detector::ping::Ping};
//!
//! let below = Both::new(Ping::new(3, Duration::from_millis(10)), Sequencer::new(3));
//! let mut cluster = Cluster::new(vec![Stack::new(EvictingQueue, below); 3]);
//! cluster.request(1, Request::Enter);
//! cluster.request(2, Request::Enter);
//! cluster.settle();
//! assert_eq!(cluster.indications(2), []); // Process 1 holds the lock.
//! cluster.crash(1);
//! cluster.run_for(Duration::from_secs(1));
//! assert!(matches!(cluster.indications(2)[..], [Indication::Entered { .. }]));
//! ```
//!
//! **Guarantees**, given a perfect failure detector:
//!
//! - `mutual exclusion`: at most one process is in the critical section.
//! - `fencing tokens increase`: each entry into the critical section has a larger token than the one before.
//! - `starvation freedom`: if the underlying broadcast keeps delivering and every holder leaves or crashes, every
//!   request is granted.
//! - `requests are granted in the total order`: this is the order in which the broadcast delivers them.
//! - `a token is the position of its request`: an entry's fencing token is the position of its request in the total
//!   order.
//!
//! A falsely suspected holder and its successor may both be in the critical section until the former learns of its
//! eviction. The successor has the larger token, so the protected resource must reject any token smaller than one it
//! has seen.
//!
//! **Model**: crash-stop processes, and the models of the failure detector and of the underlying broadcast, which must
//! provide total order.
//!
//! **Faults**: crash; others as the module below, except Byzantine.
//!
//! **Source**: Cambridge lecture slides on elections, commit and replication ("totally-ordered multicast: OK, but high
//! number of messages and problems with failures"). This module adds the failure detector.
//!
//! **Cost** of an entry: two broadcasts, one to acquire the lock and one to release it. Evicting a holder or waiter
//! takes one broadcast from each process that suspects it. Every process keeps the queue of waiting processes. Nothing
//! is persisted.
//!
//! **Bad input**: invalid requests are ignored and counted.
//!
//! **Checked by** systems of two and three processes on [the sequencer](crate::broadcast::sequencer), with crashes and
//! false suspicions; conformance of every step to `tla/mutex/EvictingQueueMutex.tla`, which refines
//! `tla/mutex/Mutex.tla` if the detector is perfect; and mutation testing.
//! [Counterexamples](crate::counterexamples::evicting_queue) show what it does not guarantee.

#![doc(alias("fencing token"))]

use crate::broadcast::{Broadcast, Deliver};
use crate::detector;
use crate::mutex::{Indication, Place, Request, queue};
use crate::quorum::ProcessSet;
use crate::rename::Rename;
use crate::stack::{Either, Layer, Outputs};
use serde::{Deserialize, Serialize};
use stateright::actor::Id;

/// A mutual exclusion layer on a failure detector and any total order broadcast, such as `Stack::new(EvictingQueue,
/// Both::new(Ping::new(n, delay), Sequencer::new(n)))`.
#[derive(Clone, Debug, Default)]
pub struct EvictingQueue;

/// The payload of a broadcast.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Message {
    /// The sender requests the lock.
    Enter,
    /// Removes the request with this fencing token from the queue: its process has left, or the sender suspects it.
    Over(u64),
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Rename)]
pub struct State {
    /// The status of the local application, and the queue of the holder and waiters.
    pub line: queue::State,
    /// The suspected processes.
    pub suspected: ProcessSet,
    /// The fencing token of the entry that the application has released, until that entry is removed from the queue.
    pub ended: Option<u64>,
}

impl Layer for EvictingQueue {
    type Request = Request;
    type Indication = Indication;
    type RequestBelow = Either<detector::Request, Broadcast<Message>>;
    type IndicationBelow = Either<detector::Indication, Deliver<Message>>;
    type State = State;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, out: &mut Outputs<Self>) -> State {
        out.assume_crash_stop("evicting_queue");
        State::default()
    }

    fn on_request(&self, _me: Id, state: &mut State, request: Request, out: &mut Outputs<Self>) {
        // Without this: mutant accepts_invalid_requests.
        if !state.line.visitor.takes(request) {
            return;
        }
        match request {
            Request::Enter => broadcast(Message::Enter, out),
            Request::Leave => {
                state.ended = state.line.queue.front().map(|(_, number)| *number);
                state.ended.into_iter().for_each(|number| broadcast(Message::Over(number), out));
                out.indicate(Indication::Left);
            }
        }
    }

    fn on_indication(
        &self,
        me: Id,
        state: &mut State,
        below: Either<detector::Indication, Deliver<Message>>,
        out: &mut Outputs<Self>,
    ) {
        match below {
            Either::First(detector::Indication::Suspect(suspect)) => {
                state.suspected.insert(suspect);
                for (_, number) in state.line.queue.iter().filter(|(process, _)| *process == suspect) {
                    broadcast(Message::Over(*number), out);
                }
            }
            Either::First(detector::Indication::Restore(process)) => {
                state.suspected.remove(process);
            }
            Either::Second(Deliver { sender, payload }) => {
                let first = state.line.queue.front().copied();
                match payload {
                    Message::Enter => state.enqueue(sender, out),
                    Message::Over(number) => state.end(me, number, out),
                }
                state.line.delivered += 1;
                if let Some(number) = state.line.let_in(me, first) {
                    out.indicate(Indication::Entered { number });
                }
            }
        }
    }

    fn name(&self) -> String {
        "Mutual exclusion by total order, without suspects".to_string()
    }
}

impl State {
    fn enqueue(&mut self, process: Id, out: &mut Outputs<EvictingQueue>) {
        let number = self.line.delivered;
        self.line.queue.push_back((process, number));
        // Without this: mutant late_request_not_evicted.
        if self.suspected.contains(process) {
            broadcast(Message::Over(number), out);
        }
    }

    /// Removes a request from the queue, and notifies the local application if it was evicted.
    fn end(&mut self, me: Id, number: u64, out: &mut Outputs<EvictingQueue>) {
        let is_mine = self.line.queue.contains(&(me, number));
        self.line.queue.retain(|(_, other)| *other != number);
        // Without this: mutant release_reported_as_eviction.
        if is_mine && self.ended.take_if(|ended| *ended == number).is_none() {
            self.line.visitor.place = Place::Outside;
            out.indicate(Indication::Left);
        }
    }
}

fn broadcast(message: Message, out: &mut Outputs<EvictingQueue>) {
    out.request(Either::Second(Broadcast(message)));
}
