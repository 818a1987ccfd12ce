//! Zab, the atomic broadcast of ZooKeeper: a total order broadcast in which a new leader synchronizes a majority with
//! its history before it proposes anything.
//!
//! Use it for a durable common order, with the guarantees of ZooKeeper's log.
//!
//! ```
//! use synod::broadcast::zab::{Timer, Zab};
//! use synod::broadcast::{Broadcast, Deliver};
//! use synod::by_hand::Cluster;
//!
//! let mut cluster = Cluster::new(vec![Zab::new(3); 3]);
//! cluster.request(1, Broadcast("tea"));
//! cluster.timeout(0, Timer::Election);
//! cluster.settle();
//! assert_eq!(cluster.indications(2), [Deliver { sender: 1.into(), payload: "tea" }]);
//! ```
//!
//! **Guarantees**:
//!
//! - `total order`: of the sequences that any two processes deliver, one is a prefix of the other.
//! - `FIFO order, without duplicates`: a process delivers a message at most once, and only after all earlier messages
//!   of the same sender.
//! - `primary order`: a proposal is delivered only after all earlier ones of its epoch, and never after one of a later
//!   epoch.
//! - `validity and uniform agreement`: while a majority is up, every correct process delivers each message that a
//!   correct process broadcasts, and each message that any process delivers.
//! - `no creation`: a message that is delivered with sender s was broadcast by s.
//! - `causal order`: a process delivers a message only after every message that happened before it.
//! - `primary integrity`: a leader proposes only once it has delivered all that will ever be delivered of earlier
//!   epochs.
//!
//! **After a restart** a process delivers all messages again from the first. Messages that it broadcast before the
//! crash are lost if they had reached no other process.
//!
//! **Model**: crash-recovery processes with stable storage, and a network that loses, duplicates and reorders messages.
//! Only progress depends on timing.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Junqueira, Reed and Serafini, *Zab: High-performance broadcast for primary-backup systems* (2011), §III
//! to §V.
//!
//! **Cost** of a broadcast at the leader: 3(n-1) messages and one write at each process. The leader delivers after one
//! round trip, and followers one message delay later. The history is never compacted, and a process that catches up
//! saves all that it has missed in one write.
//!
//! **Deviations.**
//!
//! - Any process may broadcast. It forwards its messages to each leader until they are delivered, so a message that one
//!   epoch drops is proposed again in the next. Payloads must therefore be commands, not changes that are relative to a
//!   leader's undelivered state.
//! - The paper leaves the election open. Here a process that times out asks the others to follow it, and those without
//!   a leader do.
//! - The paper has a FIFO connection per epoch. Here messages carry their epoch, and a follower fetches what it lacks.
//! - The counter of a zxid is its index in the history, and does not restart with each epoch.
//!
//! **Checked by** systems of one to three processes, with leader changes, restarts, losses and duplicates; conformance
//! of its steps to `tla/broadcast/Zab.tla`; the harness `proofs/broadcast/primary_log.rs`; and mutation testing.
//! [Counterexamples](crate::counterexamples::zab) show what it does not guarantee.

#![doc(alias("ZooKeeper", "primary order"))]

mod broadcast;
mod discovery;
mod message;
mod process;
mod state;
mod synchronization;
#[cfg(test)]
mod tests;

pub use message::{Body, Message};
pub use state::{Durable, State, Timer};

use crate::broadcast::primary_log::Settings;
use crate::broadcast::{Broadcast, Deliver};
use crate::event::{Data, Event, loopback};
use crate::quorum::Majority;
use process::Process;
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::marker::PhantomData;
use std::ops::Range;
use std::time::Duration;

/// A process that broadcasts payloads `P` in total order.
#[derive(Clone, Debug)]
pub struct Zab<P> {
    quorums: Majority,
    settings: Settings,
    payloads: PhantomData<fn() -> P>,
}

impl<P> Zab<P> {
    /// Creates one of `processes` processes.
    ///
    /// # Panics
    ///
    /// Panics if `processes` is 0 or exceeds 64.
    pub fn new(processes: usize) -> Self {
        Zab { quorums: Majority::new(processes), settings: Settings::default(), payloads: PhantomData }
    }

    /// Sets the interval between the leader's heartbeats, and the range of the timeout after which it is replaced. The
    /// defaults are 50 ms, and 500 ms to 1 s. The timeout should exceed several heartbeats and round trips.
    ///
    /// # Panics
    ///
    /// Panics unless `0 < heartbeat < timeout.start <= timeout.end`.
    pub fn timeouts(self, heartbeat: Duration, timeout: Range<Duration>) -> Self {
        Self { settings: self.settings.with_timeouts(heartbeat, timeout), ..self }
    }

    /// Sets the maximum size of a message with several payloads. The slowest link must carry one within the timeout.
    /// The default is 256 KiB.
    pub fn max_message_bytes(self, bytes: u64) -> Self {
        Self { settings: self.settings.with_message_bytes(bytes), ..self }
    }
}

impl<P: Data> Actor for Zab<P> {
    type Msg = Event<Broadcast<P>, Deliver<P>, Message<P>>;
    type State = State<P>;
    type Storage = Durable<P>;
    type Timer = Timer;
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<Durable<P>>, out: &mut Out<Self>) -> State<P> {
        let mut state = State::new(storage.clone());
        Process { config: self, id, state: &mut state, out }.on_start();
        state
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State<P>>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        self.handle(id, state, from, event, out);
        // A leader counts its own acknowledgment immediately, under any driver.
        loopback(id, out, |event, out| self.handle(id, state, id, event, out));
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<State<P>>, timer: &Timer, out: &mut Out<Self>) {
        let mut process = Process { config: self, id, state: state.to_mut(), out };
        match timer {
            Timer::Heartbeat => process.on_heartbeat(),
            Timer::Election => process.on_election_timeout(),
            Timer::Transfer => process.continue_transfer(),
        }
        loopback(id, out, |event, out| self.handle(id, state, id, event, out));
    }

    fn name(&self) -> String {
        "Zab".to_string()
    }
}

impl<P: Data> Zab<P> {
    fn handle(&self, id: Id, state: &mut Cow<State<P>>, from: Id, event: <Self as Actor>::Msg, out: &mut Out<Self>) {
        let mut process = Process { config: self, id, state: state.to_mut(), out };
        match event {
            Event::Request(Broadcast(payload)) => process.on_broadcast(payload),
            Event::Wire(message) => process.on_message(from, message),
            Event::Indication(_) => {}
        }
    }
}
