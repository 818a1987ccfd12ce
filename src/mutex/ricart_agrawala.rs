//! The Ricart–Agrawala algorithm for mutual exclusion: a process asks all others for permission, and enters when all
//! have granted it. A process that is in the critical section, or has an earlier request, defers its reply until it
//! leaves.
//!
//! Use it for a fair lock without a server, where no process crashes.
//!
//! ```
//! use synod::by_hand::Cluster;
//! use synod::mutex::{Indication, Request, ricart_agrawala::RicartAgrawala};
//!
//! let mut cluster = Cluster::new(vec![RicartAgrawala::new(3); 3]);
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
//! **Model**: asynchronous processes and reliable links, which may reorder messages but not lose or duplicate them. On
//! other networks, use `linked(RicartAgrawala::new(n), PerfectLinks::new())`. The crash of any process eventually
//! blocks all requests.
//!
//! **Faults**: crash, reordering.
//!
//! **Source**: Cambridge lecture slides on elections, commit and replication.
//!
//! **Cost** of an entry among n processes: n-1 requests, n-1 replies and two message delays. A process keeps the set of
//! deferred replies. Nothing is persisted.
//!
//! **Deviations.** The source lets the most recent holder re-enter without sending any message. That is unsafe if it
//! has since granted another process's request, so here it asks for permission every time. Every message carries the
//! sender's clock, but only a request advances it, because only requests are compared.
//!
//! **Bad input**: invalid requests are ignored and counted.
//!
//! **Checked by** systems of two and three processes, with crashes; conformance of every step to
//! `tla/mutex/RicartAgrawala.tla`, which refines `tla/mutex/Mutex.tla`; the harness `proofs/mutex/ricart_agrawala.rs`;
//! and mutation testing. [Counterexamples](crate::counterexamples::ricart_agrawala) show what it does not guarantee.

#![doc(alias("Ricart-Agrawala"))]

use crate::crash_stop;
use crate::event::{Emit, Event, others};
use crate::link_model::{self, Links};
use crate::mutex::{Indication, LockClient, Place, Request};
use crate::time::lamport::{Timestamp, tick};
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeSet;

/// A process that runs the Ricart–Agrawala algorithm.
#[derive(Clone, Debug)]
pub struct RicartAgrawala {
    processes: usize,
}

impl RicartAgrawala {
    /// Creates one of `processes` processes. Panics if `processes` is 0.
    pub fn new(processes: usize) -> Self {
        assert!(processes > 0, "the number of processes must be at least 1, but is 0");
        RicartAgrawala { processes }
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
    /// The sender permits the receiver to enter.
    Agree {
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
    /// The Lamport time of this process's latest request.
    pub asked: u64,
    /// The number of processes that have granted that request.
    pub agreed: usize,
    /// The processes whose replies are deferred until this process leaves.
    pub waiting: BTreeSet<Id>,
}

impl Actor for RicartAgrawala {
    type Msg = Event<Request, Indication, Message>;
    type State = State;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _id: Id, _storage: &Option<()>, out: &mut Out<Self>) -> State {
        crash_stop::assume("ricart_agrawala", out);
        link_model::assume("ricart_agrawala", Links::PERFECT, out);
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
                state.asked = state.clock;
                state.agreed = 0;
                out.wire_all(others(self.processes, id), &Message::Ask { time: state.asked });
                self.enter_if_all_agree(id, state, out);
            }
            Event::Request(Request::Leave) => {
                out.wire_all(std::mem::take(&mut state.waiting), &Message::Agree { time: state.clock });
                out.indicate(id, Indication::Left);
            }
            Event::Wire(Message::Ask { time }) => {
                state.clock = state.clock.max(time);
                let own = Timestamp { time: state.asked, process: id };
                if defers(state.visitor.place, own, Timestamp { time, process: from }) {
                    state.waiting.insert(from);
                } else {
                    out.wire(from, Message::Agree { time: state.clock });
                }
            }
            Event::Wire(Message::Agree { time }) => {
                // The sender may know of a request that is still in flight to this process. The next request of this
                // process happens after that one, so it needs a later time.
                state.clock = state.clock.max(time);
                state.agreed += 1;
                self.enter_if_all_agree(id, state, out);
            }
            Event::Indication(_) => {}
        }
    }

    fn name(&self) -> String {
        "Mutual exclusion by consent".to_string()
    }
}

impl RicartAgrawala {
    fn enter_if_all_agree(&self, id: Id, state: &mut State, out: &mut Out<Self>) {
        // Without this: mutant enters_after_one_reply.
        if state.agreed + 1 == self.processes {
            state.visitor.enters();
            let asked = Timestamp { time: state.asked, process: id };
            out.indicate(id, Indication::Entered { number: asked.number(self.processes) });
        }
    }
}

/// Returns whether a process whose last request is `own` defers its reply to `other`. Public for the harness.
#[doc(hidden)]
pub fn defers(place: Place, own: Timestamp, other: Timestamp) -> bool {
    // Without this: mutants timestamp_ties_not_broken, holder_does_not_defer.
    place != Place::Outside && own < other
}
