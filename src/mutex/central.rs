//! Centralized mutual exclusion: a lock server grants the critical section to one process at a time.
//!
//! Use it for a lock with few messages, if a single point of failure is acceptable.
//!
//! ```
//! use synod::by_hand::Cluster;
//! use synod::mutex::{Indication, Request, central::Central};
//!
//! let mut cluster = Cluster::new(vec![Central::new(); 3]);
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
//! - `starvation freedom`: if the server stays up and every holder leaves, every request is granted.
//! - `a waiting process is not overtaken`: requests are granted in the order in which they reach the server.
//!
//! **Model**: asynchronous crash-stop processes and reliable links, which may reorder messages but not lose or
//! duplicate them. On other networks, use `linked(Central::new(), PerfectLinks::new())`. No further request is granted
//! once the server crashes, or a crashed process holds or has been granted the lock.
//!
//! **Faults**: crash, reordering.
//!
//! **Source**: Cambridge lecture slides on elections, commit and replication ("central server OK, but bottleneck and
//! single point of failure").
//!
//! **Cost** of an entry: three messages, and two message delays to acquire the lock; none if the server itself enters.
//! The server keeps a queue of waiting processes. Nothing is persisted.
//!
//! **Bad input**: invalid requests are ignored and counted.
//!
//! **Checked by** systems of two and three processes, with crashes; conformance of every step to
//! `tla/mutex/CentralMutex.tla`, which refines `tla/mutex/Mutex.tla`, and of the indications to the latter if the
//! server enters too; and mutation testing. [Counterexamples](crate::counterexamples::central) show what it does not
//! guarantee.

#![doc(alias("lock server", "centralized mutual exclusion"))]

use crate::crash_stop;
use crate::event::{Emit, Event, loopback};
use crate::link_model::{self, Links};
use crate::mutex::{Indication, LockClient, Request};
use crate::rename::Rename;
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::VecDeque;

/// A client of the lock server, or the server itself.
///
/// ```
/// use synod::check::check;
/// use synod::mutex::{Indication, Request, central::Central};
/// use synod::system::{Observation, Script, System};
///
/// let visit = || Script::in_turn([Request::Enter, Request::Leave], |_, _| true);
/// let system = System::new(vec![Central::new(); 3])
///     .script(1, visit())
///     .script(2, visit())
///     .observing(0, |inside, seen| match seen {
///         Observation::Indication { indication: Indication::Entered { .. }, .. } => *inside += 1,
///         Observation::Request { request: Request::Leave, .. } => *inside -= 1,
///         _ => {}
///     })
///     .sometimes("a process enters").history(|inside| *inside == 1)
///     .always("mutual exclusion").history(|inside| *inside <= 1);
/// check(&system).verified();
/// ```
#[derive(Clone, Debug)]
pub struct Central {
    server: Id,
}

impl Central {
    /// Creates a process that uses process 0 as the server. The server may also acquire the lock.
    pub fn new() -> Self {
        Central { server: Id::from(0) }
    }

    /// Sets the server. All processes must use the same one.
    pub fn server(self, server: Id) -> Self {
        Central { server }
    }
}

impl Default for Central {
    fn default() -> Self {
        Central::new()
    }
}

/// A message between a process and the server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Message {
    /// Client to server: requests the lock.
    Ask,
    /// Server to client: grants the lock.
    Admit {
        /// The fencing token of the entry.
        number: u64,
    },
    /// Client to server: releases the lock.
    Release,
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize, Rename)]
pub struct State {
    /// The status of the local application.
    pub visitor: LockClient,
    /// On the server: the holder, followed by the waiting processes in request order.
    pub queue: VecDeque<Id>,
    /// On the server: the number of grants so far.
    pub entries: u64,
}

impl Actor for Central {
    type Msg = Event<Request, Indication, Message>;
    type State = State;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _id: Id, _storage: &Option<()>, out: &mut Out<Self>) -> State {
        crash_stop::assume("central", out);
        link_model::assume("central", Links::PERFECT, out);
        State::default()
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        self.handle(id, state, from, event, out);
        // The server's own request must not be overtaken.
        loopback(id, out, |event, out| self.handle(id, state, id, event, out));
    }

    fn name(&self) -> String {
        "Mutual exclusion by a server".to_string()
    }
}

impl Central {
    fn handle(&self, id: Id, state: &mut Cow<State>, from: Id, event: <Self as Actor>::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        // Without this: mutant accepts_invalid_requests.
        if let Event::Request(request) = event
            && !state.visitor.takes(request)
        {
            return;
        }
        match event {
            Event::Request(Request::Enter) => out.wire(self.server, Message::Ask),
            Event::Request(Request::Leave) => {
                out.wire(self.server, Message::Release);
                out.indicate(id, Indication::Left);
            }
            Event::Wire(Message::Ask) => {
                state.queue.push_back(from);
                // Without this: mutant grants_every_request.
                if state.queue.len() == 1 {
                    state.admit_first(out);
                }
            }
            Event::Wire(Message::Release) => {
                state.queue.pop_front();
                state.admit_first(out);
            }
            Event::Wire(Message::Admit { number }) => {
                state.visitor.enters();
                out.indicate(id, Indication::Entered { number });
            }
            Event::Indication(_) => {}
        }
    }
}

impl State {
    /// Grants the lock to the process at the head of the queue, if there is one.
    fn admit_first(&mut self, out: &mut Out<Central>) {
        if let Some(first) = self.queue.front() {
            out.wire(*first, Message::Admit { number: self.entries });
            self.entries += 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::by_hand::without_loopback;
    use crate::step::Input;

    #[test]
    fn a_process_handles_its_own_messages() {
        let actor = Central::new();
        let inputs = [Request::Enter, Request::Leave].map(Input::Request);
        assert!(matches!(without_loopback(&actor, 1, &inputs)[..], [Indication::Entered { .. }, Indication::Left]));
    }
}
