//! Causal broadcast that survives crashes: each process logs what it delivers, and asks the others for what it lacks.
//!
//! It carries the updates of data that merges: of a [`Replica`](crate::crdt::Replica), or as [bytes](Logged::bytes) those of any CRDT
//! library. The application saves nothing. After a restart it is given its last snapshot, and the updates since.
//!
//! **Guarantees** causal order, no creation, and no duplication within an incarnation. What a process has delivered it delivers again after
//! a restart, and so does every process that can reach it for long enough, also by way of others. No broadcast waits for another process.
//!
//! **Model**: a fixed set of asynchronous processes that crash and recover with what they saved; fair-loss links. A process that has lost its
//! store must not return under its id: it would use its numbers again.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 4.3 for causal order, and 5.1 for anti-entropy.
//!
//! **Cost** of a broadcast among n processes: n-1 messages with a number for each process, one message delay, and a write at each. Besides,
//! each process sends n-1 small probes in each interval.
//!
//! **Catching up.** A process that is behind asks for one message of up to [`BYTES`] at a time. An answer above 1 KiB
//! is repeated only when the reply to a later probe shows that it was lost, so copies do not fill a slow link.
//!
//! **Bounds.** The application is asked for a snapshot after each [period](Logged::period). The updates in it are forgotten once all
//! processes have them, and with the next snapshot at the latest. So the log has up to two periods, and a process that was away for longer gets
//! a snapshot. Where the application gives none, the log grows.
//!
//! **Deviations.** An update that comes before its causes does not wait. It is dropped, and its sender asked for both.
//!
//! **Bad input** changes nothing, and is indicated as an [`Error`]. Updates whose causes do not come are [counted](Indication::Lacking).
//!
//! **Checked by** systems of two and three processes, with crashes, recoveries, losses, duplicates and snapshots; what their
//! applications see against `tla/broadcast/Delivery.tla`; the harness `proofs/broadcast/logged.rs`; random runs of five processes;
//! errors put into its source, each of which must be noticed. `docs/runs/logged.md` shows what it does not guarantee.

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

/// The default of [`Logged::interval`].
pub const INTERVAL: Duration = Duration::from_millis(200);
/// The default of [`Logged::period`].
pub const PERIOD: u64 = 16_384;
/// The weight of [`BYTES`] of updates, unless they are [weighed](Logged::weighing) otherwise.
pub const BATCH: u64 = 256;
/// The size of the largest update of [`Logged::bytes`], and that for the parts of its snapshots: 1 MiB.
pub const BYTES: usize = 1 << 20;
/// The least weight of an update of [`Logged::bytes`], which stands for its numbers.
const OVERHEAD: usize = 32;
/// The bytes of one unit of the default weight.
const UNIT: u64 = BYTES as u64 / BATCH;
/// The largest default weight of an update: 256 MiB, well below the largest message of the transport.
const HEAVIEST: u64 = 256 * BATCH;

/// A process that broadcasts updates `P`, of an application whose snapshots have parts `S`. `examples/document.rs` runs three.
#[derive(Clone, Debug)]
pub struct Logged<P, S = P> {
    processes: usize,
    format: u32,
    interval: Duration,
    period: u64,
    batch: u64,
    weight: Option<fn(&P) -> u64>,
    parts: PhantomData<fn() -> S>,
}

impl Logged<Bytes> {
    /// Creates one of so many processes, whose updates have up to [`BYTES`]. It asks for a snapshot after as many.
    pub fn bytes(processes: usize) -> Self {
        Logged::new(processes)
            .weighing(|update: &Bytes| update.len().max(OVERHEAD) as u64, BYTES as u64)
            .period(BYTES as u64)
    }
}

impl<P, S> Logged<P, S> {
    /// Creates one of so many processes.
    ///
    /// An update weighs 1 for each 4 KiB or part of it, as [`size::of`] estimates them; one above 256 MiB is refused. A
    /// message has up to [`BYTES`] of updates, or a single larger one.
    pub fn new(processes: usize) -> Self {
        Logged {
            processes,
            format: u32::MIN,
            interval: INTERVAL,
            period: PERIOD,
            batch: BATCH,
            weight: None,
            parts: PhantomData,
        }
    }

    /// Names type and version of the updates by a number of the application's choice. Peers and logs with another one are refused.
    pub fn format(self, format: u32) -> Self {
        Logged { format, ..self }
    }

    /// Sets the time after which a process asks all others for what it lacks.
    pub fn interval(self, interval: Duration) -> Self {
        Logged { interval, ..self }
    }

    /// Sets the weight of the updates after which a snapshot is wanted. Where the last one fills several messages, it takes their weight.
    pub fn period(self, period: u64) -> Self {
        Logged { period, ..self }
    }

    /// Gives updates a weight, and limits that of a message. A heavier update is refused.
    pub fn weighing(self, weight: fn(&P) -> u64, batch: u64) -> Self {
        Logged { weight: Some(weight), batch, ..self }
    }
}

impl<P: Data, S> Logged<P, S> {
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

impl<P: Data, S: Data> Actor for Logged<P, S> {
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
