//! Leases: locks that expire, so that a crashed holder does not block the others.
//!
//! ```
//! use std::time::Duration;
//! use synod::time::lease::{Indication, Leases, Request};
//! use synod::{by_hand::Cluster, time::clock::Reading};
//!
//! let mut cluster = Cluster::new(vec![Leases::new(0.into(), Duration::from_secs(10)); 3]);
//! for (holder, seconds, token) in [(1, 0..5, 1), (2, 5..20, 2)] {
//!     cluster.request(holder, Request::Acquire);
//!     for now in seconds.map(|second| Reading::around(Duration::from_secs(second), Duration::from_millis(5))) {
//!         (0..3).for_each(|id| cluster.request(id, Request::Time(now)));
//!         cluster.settle();
//!     }
//!     assert!(matches!(cluster.indications(holder)[0], Indication::Held(grant) if grant.token == token));
//!     cluster.crash(holder); // Its lease expires, and the next holder gets a larger fencing token.
//! }
//! ```
//!
//! [`Lease`] is the rule that any algorithm can embed: the holder acts only while its clock is certainly before the
//! expiry, and the grantor grants again only when its clock is certainly past it. [`Leases`] is a lock service built
//! on that rule. A holder may still pause between reading its clock and acting, which no clock can prevent. So each
//! grant carries a fencing token, and the resource rejects older tokens with a [`Fence`].
//!
//! **Guarantees**:
//!
//! - `at most one process holds the lease`: at any true time, at most one process has a valid grant.
//! - `fencing tokens increase`: each holder has a larger token than the one before.
//! - `a running holder keeps the lease and its token`: this holds as long as the holder keeps renewing.
//! - `the process that has waited longest gets the lease`: once the holder stops renewing, that process gets the lease
//!   at the expiry.
//!
//! **Model**: crash-recovery processes, and fair-loss links. [Readings](crate::time::clock) must contain the true time,
//! and the application must supply them frequently. For progress, the grantor must be up, and the term must exceed a
//! message delay plus the widths of two readings. The grantor saves its last grant.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Rudder, *Distributed Systems* (BU CS351, 2025), definitions 11.6 and 11.8, for the leases of GFS;
//! Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 8.2, for readings as intervals.
//!
//! **Cost**: one round trip and one save per grant or renewal. A process asks three times per term.
//!
//! **Deviations.** The source leaves open whose clock measures the term. Here the expiry is a true time. A lease is not
//! returned early, and a waiting process that crashes or withdraws delays the next one by a term.
//!
//! **Bad input**: a reading that ends before it begins is taken as unknown. While its time is unknown, the grantor
//! grants nothing. A repeated request has no effect.
//!
//! **Checked by** systems of two or three processes, with clocks that tick; conformance to `tla/time/Lease.tla`; the
//! harness `proofs/time/lease.rs`; and mutation testing. [Counterexamples](crate::counterexamples::lease) show what it
//! does not guarantee.

#![doc(alias("fencing token"))]

mod rules;
#[cfg(test)]
mod tests;

pub use rules::{Fence, Lease};

use crate::event::{Emit, Event};
use crate::time::clock::Reading;
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::time::Duration;

/// The number of requests per lease term: enough that one lost request does not interrupt the lease.
const REQUESTS_PER_TERM: u32 = 3;

/// A process of a lock service with one lease. Every process, the grantor included, may hold it.
#[derive(Clone, Copy, Debug)]
pub struct Leases {
    grantor: Id,
    term: Duration,
}

/// A lease with its fencing token.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Grant {
    /// The fencing token. It starts at 1, and a renewal keeps it, also if the holder has restarted.
    pub token: u64,
    /// The lease.
    pub lease: Lease,
}

/// A request of the application.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Request {
    /// Asks for the lease, and keeps renewing it, from the next reading on.
    Acquire,
    /// Stops asking and renewing.
    Release,
    /// A clock reading.
    Time(Reading),
}

impl From<Reading> for Request {
    fn from(reading: Reading) -> Self {
        Request::Time(reading)
    }
}

/// An indication to the application.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Indication {
    /// The process has acquired or renewed the lease. Check [`Lease::is_valid`] with a new reading before each action.
    Held(Grant),
    /// The lease was released, or may have expired. Unless it was released, the process keeps asking.
    Lost,
}

/// A message between a process and the grantor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Message {
    /// To the grantor: asks for the lease or its renewal.
    Ask,
    /// To the holder: the grant.
    Grant(Grant),
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
#[non_exhaustive]
pub struct State {
    /// While the application wants the lease, the time from which to ask again.
    pub next_ask: Option<Duration>,
    /// The newest grant that this process has received.
    pub received: Option<Grant>,
    /// The grant that was valid at the last reading.
    pub held: Option<Grant>,
    /// At the grantor, the processes that have asked, in order.
    pub waiting: Vec<Id>,
    /// At the grantor, the last grant and its holder.
    pub granted: Option<(Id, Grant)>,
}

impl Actor for Leases {
    type Msg = Event<Request, Indication, Message>;
    type State = State;
    /// The last grant and its holder.
    type Storage = (Id, Grant);
    type Timer = ();
    type Random = ();

    fn on_start(&self, _id: Id, storage: &Option<(Id, Grant)>, _out: &mut Out<Self>) -> State {
        State { granted: *storage, ..State::default() }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        match event {
            Event::Request(Request::Acquire) => _ = state.next_ask.get_or_insert_default(),
            Event::Request(Request::Release) => {
                state.next_ask = None;
                hold(id, state, None, out);
            }
            Event::Request(Request::Time(now)) => {
                // Without this: mutant trusts_invalid_clock_reading.
                let now = if now.earliest <= now.latest { now } else { Reading::UNKNOWN };
                if now != Reading::UNKNOWN {
                    self.grant(state, now, out);
                }
                self.ask(id, state, now, out);
            }
            Event::Wire(Message::Ask) if id == self.grantor && !state.waiting.contains(&from) => {
                state.waiting.push(from);
            }
            Event::Wire(Message::Grant(grant)) => state.received = state.received.max(Some(grant)),
            _ => {}
        }
    }

    fn name(&self) -> String {
        "Leases".to_string()
    }
}

impl Leases {
    /// Creates a process. All processes must have the same `grantor`, whose grants last for `term`.
    pub fn new(grantor: Id, term: Duration) -> Self {
        Leases { grantor, term }
    }

    /// Renews the running lease if its holder has asked, or grants an expired one to the longest-waiting process.
    fn grant(&self, state: &mut State, now: Reading, out: &mut Out<Self>) {
        // Without this: mutants grants_before_expiry, grantor_ignores_clock_error.
        let (holder, grant) = match state.granted {
            Some((holder, last)) if !last.lease.has_expired(now) => {
                (holder, Grant { lease: last.lease.renewed(now, self.term), ..last })
            }
            last => {
                let Some(&first) = state.waiting.first() else { return };
                let token = last.map_or(1, |(_, last)| last.token + 1);
                (first, Grant { token, lease: Lease::starting(now, self.term) })
            }
        };
        if state.waiting.contains(&holder) {
            state.waiting.retain(|process| *process != holder);
            state.granted = Some((holder, grant));
            out.save((holder, grant));
            out.wire(holder, Message::Grant(grant));
        }
    }

    /// Checks the newest grant against the clock, and asks the grantor again when it is time to.
    fn ask(&self, id: Id, state: &mut State, now: Reading, out: &mut Out<Self>) {
        let Some(next_ask) = state.next_ask else { return };
        hold(id, state, state.received.filter(|grant| grant.lease.is_valid(now)), out);
        if now.earliest >= next_ask {
            state.next_ask = Some(now.earliest.saturating_add(self.term / REQUESTS_PER_TERM));
            out.wire(self.grantor, Message::Ask);
        }
    }
}

/// Records which grant is valid, and indicates a change.
fn hold(id: Id, state: &mut State, valid: Option<Grant>, out: &mut Out<Leases>) {
    if state.held != valid {
        state.held = valid;
        out.indicate(id, valid.map_or(Indication::Lost, Indication::Held));
    }
}
