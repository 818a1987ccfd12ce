//! Token ring mutual exclusion: the process that holds the token may enter, and passes the token on when it leaves.
//!
//! Use it for a heavily contended lock, where no process crashes.
//!
//! ```
//! use std::time::Duration;
//! use synod::by_hand::Cluster;
//! use synod::mutex::{Indication, Request, token::Token};
//!
//! let mut cluster = Cluster::new(vec![Token::new(3); 3]);
//! cluster.request(2, Request::Enter);
//! cluster.request(1, Request::Enter); // It asks later, but the token reaches it first.
//! cluster.run_for(Duration::from_secs(1));
//! assert!(matches!(cluster.indications(1)[..], [Indication::Entered { .. }]));
//! assert_eq!(cluster.indications(2), []);
//! ```
//!
//! **Guarantees**:
//!
//! - `mutual exclusion`: at most one process is in the critical section.
//! - `fencing tokens increase`: each entry into the critical section has a larger token than the one before.
//! - `starvation freedom`: if no process crashes and every holder leaves, every request is granted.
//! - `a waiting process is not overtaken`, `the token follows the ring`: requests are granted in ring order.
//!
//! **Model**: asynchronous crash-stop processes and reliable links, which may reorder messages but not lose or
//! duplicate them. On other networks, use `linked(Token::new(n), PerfectLinks::new())`. The token is lost if it is held
//! by, or sent to, a process that crashes. It must not be regenerated while it may only be delayed, because two tokens
//! violate mutual exclusion.
//!
//! **Faults**: crash, reordering.
//!
//! **Source**: Cambridge lecture slides on elections, commit and replication ("token passing OK, but traffic, repair,
//! token loss").
//!
//! **Cost** of an entry among n processes: at most n messages, and none if the process already has the token. The token
//! also circulates while the ring is idle, at one message per pause. Nothing is persisted.
//!
//! **Deviations.** In the source, an idle process forwards the token immediately, so an idle ring sends messages as
//! fast as its links allow. Here the process holds the token for a [pause](Token::pause).
//!
//! **Bad input**: an invalid ring panics on construction, and a process that is not in the ring panics when it starts.
//! Invalid requests are ignored and counted.
//!
//! **Checked by** systems of two and three processes, with crashes; conformance of every step to
//! `tla/mutex/TokenMutex.tla`, which refines `tla/mutex/Mutex.tla`; and mutation testing.
//! [Counterexamples](crate::counterexamples::token) show what it does not guarantee.

#![doc(alias("token ring"))]

use crate::crash_stop;
use crate::event::{Emit, Event, processes};
use crate::link_model::{self, Links};
use crate::mutex::{Indication, LockClient, Place, Request};
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::ops::Range;
use std::time::Duration;

/// The default of [`Token::pause`].
pub const PAUSE: Range<Duration> = Duration::from_millis(10)..Duration::from_millis(20);

/// A process in a token ring.
#[derive(Clone, Debug)]
pub struct Token {
    ring: Vec<Id>,
    pause: Range<Duration>,
}

impl Token {
    /// Creates one of `processes` processes, which form a ring in ID order.
    pub fn new(processes: usize) -> Self {
        Token::in_ring(self::processes(processes))
    }

    /// Creates a process of `ring`, whose first member starts with the token. All processes must use the same ring.
    ///
    /// # Panics
    ///
    /// Panics if `ring` is empty, or is not a permutation of the IDs from 0 to its length minus 1.
    pub fn in_ring(ring: impl IntoIterator<Item = Id>) -> Self {
        let ring: Vec<Id> = ring.into_iter().collect();
        let missing = processes(ring.len()).find(|process| !ring.contains(process)).map(usize::from);
        let count = ring.len();
        assert!(count > 0, "a ring must have at least one process");
        assert!(
            missing.is_none(),
            "a ring of {count} processes must contain each ID from 0 to {} exactly once; missing: {missing:?}",
            count - 1
        );
        Token { ring, pause: PAUSE }
    }

    /// Sets how long an idle process holds the token before forwarding it.
    pub fn pause(self, pause: Range<Duration>) -> Self {
        Token { pause, ..self }
    }

    /// Returns the successor of `id` on the ring.
    fn after(&self, id: Id) -> Id {
        let place = self.ring.iter().position(|process| *process == id).expect("a process outside the ring is refused");
        self.ring[(place + 1) % self.ring.len()]
    }
}

/// The message that passes the token to the next process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Pass {
    /// The number of entries into the critical section so far.
    pub entries: u64,
}

/// The timer after which an idle process forwards the token.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Rested;

/// The state of a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State {
    /// The status of the local application.
    pub visitor: LockClient,
    /// The number of entries so far if this process holds the token, or `None` if it does not.
    pub token: Option<u64>,
}

impl Actor for Token {
    type Msg = Event<Request, Indication, Pass>;
    type State = State;
    type Storage = ();
    type Timer = Rested;
    type Random = ();

    fn on_start(&self, id: Id, _storage: &Option<()>, out: &mut Out<Self>) -> State {
        crash_stop::assume("token", out);
        link_model::assume("token", Links::PERFECT, out);
        let count = self.ring.len();
        assert!(self.ring.contains(&id), "process {} is outside the ring of {count} processes", usize::from(id));
        let mut state = State { visitor: LockClient::default(), token: None };
        if self.ring[0] == id {
            self.receive(id, &mut state, 0, out);
        }
        state
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State>, _from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        // Without this: mutant accepts_invalid_requests.
        if let Event::Request(request) = event
            && !state.visitor.takes(request)
        {
            return;
        }
        match event {
            Event::Request(Request::Enter) => {
                if let Some(entries) = state.token {
                    out.cancel_timer(Rested);
                    self.receive(id, state, entries, out);
                }
            }
            Event::Request(Request::Leave) => {
                self.pass_on(id, state, out);
                out.indicate(id, Indication::Left);
            }
            Event::Wire(Pass { entries }) => self.receive(id, state, entries, out),
            Event::Indication(_) => {}
        }
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<State>, _timer: &Rested, out: &mut Out<Self>) {
        self.pass_on(id, state.to_mut(), out);
    }

    fn name(&self) -> String {
        "Mutual exclusion by a token".to_string()
    }
}

impl Token {
    /// Handles the token: grants the lock if the application is waiting, or else holds the token for a pause.
    fn receive(&self, id: Id, state: &mut State, entries: u64, out: &mut Out<Self>) {
        if state.visitor.place == Place::Waiting {
            state.visitor.enters();
            state.token = Some(entries + 1);
            out.indicate(id, Indication::Entered { number: entries });
        } else {
            state.token = Some(entries);
            out.set_timer(Rested, self.pause.clone());
        }
    }

    fn pass_on(&self, id: Id, state: &mut State, out: &mut Out<Self>) {
        if let Some(entries) = state.token.take() {
            out.wire(self.after(id), Pass { entries });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::step::start;

    #[test]
    #[should_panic = "a ring of 3 processes must contain each ID from 0 to 2 exactly once; missing: Some(1)"]
    fn a_ring_with_a_duplicate_id_is_refused() {
        Token::in_ring([0, 2, 2].map(Id::from));
    }

    #[test]
    #[should_panic = "process 3 is outside the ring of 3 processes"]
    fn a_process_outside_the_ring_is_refused() {
        let _ = start(&Token::new(3), Id::from(3), 4, &None);
    }
}
