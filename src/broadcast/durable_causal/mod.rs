//! Durable causal broadcast with anti-entropy: each process logs the updates that it delivers, and fetches missing ones
//! from its peers.
//!
//! It carries the updates of a CRDT: those of a [`Replica`](crate::crdt::Replica), or those of any CRDT library as
//! [bytes](DurableCausal::bytes). The application needs no storage of its own. After a restart it receives its last
//! snapshot and the updates since then.
//!
//! ```
//! use std::time::Duration;
//! use synod::broadcast::durable_causal::{DurableCausal, Indication, Request};
//! use synod::{broadcast::Deliver, by_hand::Cluster};
//!
//! let mut cluster = Cluster::new(vec![DurableCausal::<&str>::new(2); 2]);
//! cluster.crash(1);
//! cluster.request(0, Request::Broadcast("tea"));
//! cluster.settle();
//! cluster.restart(1); // It fetches the update that it has missed.
//! cluster.run_for(Duration::from_secs(1));
//! assert!(cluster.indications(1).contains(&Indication::Deliver(vec![Deliver { sender: 0.into(), payload: "tea" }])));
//! ```
//!
//! **Guarantees**:
//!
//! - `no duplication, and causal order`: within an incarnation, a process delivers an update at most once, and only
//!   after every update that happened before it.
//! - `no creation`: an update that is delivered with sender s was broadcast by s.
//! - `delivered updates survive a restart`: a process redelivers its updates after a restart.
//! - `every update is eventually delivered`: if a process has an update, every process that can reach it for long
//!   enough, directly or through others, delivers that update too.
//! - `a broadcast never waits`: a process delivers its own update without waiting for another process.
//!
//! **Model**: a fixed set of asynchronous crash-recovery processes with stable storage, and fair-loss links. A process
//! that has lost its storage must not rejoin under the same ID, because it would reuse sequence numbers.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 4.3 for causal order, and 5.1 for
//! anti-entropy.
//!
//! **Cost** of a broadcast among n processes: n-1 messages that each carry a vector clock, one message delay, and one
//! write at each process. Each process also sends n-1 small probes per interval.
//!
//! **Catching up.** A process that is behind fetches one message of up to [`BYTES`] at a time. An answer above 1 KiB is
//! retransmitted only if the reply to a later probe shows that it was lost, so duplicates do not fill a slow link.
//!
//! A large answer postpones the next probes, and `Lacking`, by up to 2 s, so that other peers do not send the same
//! data. Below about 500 kB/s they may still send it, which matters only if they share the link.
//!
//! **Bounds.** The application is asked for a snapshot after each [period](DurableCausal::period). The updates that it
//! includes are discarded once all processes have them, and at the latest with the next snapshot. So the log holds up
//! to two periods, and a process that was away for longer receives a snapshot. If the application provides no
//! snapshots, the log grows without bound.
//!
//! **Deviations.** An update that arrives before its causal predecessors is not buffered. The receiver drops it, and
//! fetches it from the sender together with the predecessors.
//!
//! **Bad input** has no effect, and is reported as an [`Error`]. Updates that are known to be missing are
//! [counted](Indication::Lacking).
//!
//! **Checked by** systems of two and three processes, with crashes, recoveries, losses, duplicates and snapshots;
//! conformance of its steps to `tla/broadcast/Logged.tla`; the harness `proofs/broadcast/durable_causal.rs`; random
//! runs of four processes; and mutation testing. [Counterexamples](crate::counterexamples::durable_causal) show what it
//! does not guarantee.

#![doc(alias("anti-entropy", "durable causal broadcast", "CRDT sync"))]

mod events;
mod log;
mod process;
mod repair;
#[cfg(test)]
mod tests;
mod transfer;

pub use events::{Body, Error, Indication, Message, Request, Snapshot};
pub use log::{Log, Update, lacking};
pub use process::{Peer, State};

use crate::bytes::Bytes;
use crate::event::{Data, Event};
use crate::size;
use process::Process;
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::marker::PhantomData;
use std::time::Duration;

/// The default of [`DurableCausal::interval`].
pub const INTERVAL: Duration = Duration::from_millis(200);
/// The default of [`DurableCausal::period`].
pub const PERIOD: u64 = 16_384;
/// The weight of [`BYTES`] of updates, unless [`DurableCausal::weighing`] sets another weight function.
pub const BATCH: u64 = 256;
/// The maximum size of an update of [`DurableCausal::bytes`], and the intended size of a snapshot part: 1 MiB.
pub const BYTES: usize = 1 << 20;
/// The minimum weight of an update under [`DurableCausal::bytes`], which accounts for its metadata.
const OVERHEAD: usize = 32;
/// The bytes of one unit of the default weight.
const UNIT: u64 = BYTES as u64 / BATCH;
/// The largest default weight of an update: 256 MiB, well below the largest message of the transport.
const HEAVIEST: u64 = 256 * BATCH;

/// A process that broadcasts updates `P` for an application whose snapshots have parts `S`. `examples/document.rs` runs
/// three of them.
#[derive(Clone, Debug)]
pub struct DurableCausal<P, S = P> {
    processes: usize,
    format: u32,
    interval: Duration,
    period: u64,
    batch: u64,
    weight: Option<fn(&P) -> u64>,
    parts: PhantomData<fn() -> S>,
}

impl DurableCausal<Bytes> {
    /// Creates one of `processes` processes, for opaque updates of up to [`BYTES`] each. It asks for a snapshot after
    /// every [`BYTES`] of updates.
    pub fn bytes(processes: usize) -> Self {
        DurableCausal::new(processes)
            .weighing(|update: &Bytes| update.len().max(OVERHEAD) as u64, BYTES as u64)
            .period(BYTES as u64)
    }
}

impl<P, S> DurableCausal<P, S> {
    /// Creates one of `processes` processes.
    ///
    /// The weight of an update is its size, as estimated by [`size::of`], in units of 4 KiB and rounded up. An update
    /// above 256 MiB is rejected. A message holds up to [`BYTES`] of updates, or a single larger one. Panics if
    /// `processes` is 0.
    pub fn new(processes: usize) -> Self {
        assert!(processes > 0, "the number of processes must be at least 1, but is 0");
        DurableCausal {
            processes,
            format: u32::MIN,
            interval: INTERVAL,
            period: PERIOD,
            batch: BATCH,
            weight: None,
            parts: PhantomData,
        }
    }

    /// Sets a number, chosen by the application, that identifies the type and version of its updates. Peers and saved
    /// logs with a different number are rejected.
    pub fn format(self, format: u32) -> Self {
        DurableCausal { format, ..self }
    }

    /// Sets the anti-entropy interval: how often a process asks all peers for the updates that it lacks.
    pub fn interval(self, interval: Duration) -> Self {
        DurableCausal { interval, ..self }
    }

    /// Sets the total weight of updates after which the application is asked for a snapshot. If the last snapshot fills
    /// several messages and weighs more than `period`, its weight is used instead.
    #[doc(alias = "snapshot interval")]
    pub fn period(self, period: u64) -> Self {
        DurableCausal { period, ..self }
    }

    /// Sets the function that weighs an update, and the maximum weight `batch` of a message. An update that weighs more
    /// than `batch` is rejected.
    pub fn weighing(self, weight: fn(&P) -> u64, batch: u64) -> Self {
        DurableCausal { weight: Some(weight), batch, ..self }
    }
}

impl<P: Data, S> DurableCausal<P, S> {
    fn weight(&self, payload: &P) -> u64 {
        self.weight.map_or_else(|| size::of(payload).div_ceil(UNIT).max(1), |weight| weight(payload))
    }

    fn heaviest(&self) -> u64 {
        self.weight.map_or(HEAVIEST, |_| self.batch)
    }

    /// Returns as many updates as fit into a message, and at least one if there is any.
    fn fill<'a>(&self, updates: impl Iterator<Item = &'a Update<P>>) -> Vec<Update<P>> {
        let limit = self.weight.map_or(BYTES as u64, |_| self.batch);
        let mut total = 0;
        let fits = |update: &&Update<P>| {
            total += self.weight.map_or_else(|| size::of(update), |weight| weight(&update.payload)).min(limit);
            total <= limit
        };
        updates.take_while(fits).cloned().collect()
    }
}

impl<P: Data, S: Data> Actor for DurableCausal<P, S> {
    type Msg = Event<Request<P, S>, Indication<P, S>, Message<P, S>>;
    type State = State<P, S>;
    type Storage = Log<P, S>;
    type Timer = ();
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<Log<P, S>>, out: &mut Out<Self>) -> State<P, S> {
        let mut state = State::new(storage.clone().unwrap_or_else(|| Log::new(self.format)), self.processes, id);
        Process { logged: self, id, state: &mut state, out }.on_start();
        state
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State<P, S>>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        Process { logged: self, id, state: state.to_mut(), out }.on_event(from, event);
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<State<P, S>>, (): &(), out: &mut Out<Self>) {
        Process { logged: self, id, state: state.to_mut(), out }.on_interval();
    }

    fn name(&self) -> String {
        "Logged broadcast".to_string()
    }
}
