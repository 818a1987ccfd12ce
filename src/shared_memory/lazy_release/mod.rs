//! Lazy release consistency (LRC), as in TreadMarks: a distributed shared memory in which a release sends nothing. An
//! acquire fetches from the lock's last holder all diffs that the acquirer's vector clock lacks, including those that
//! the holder received from others. Several processes may write one page at the same time.
//!
//! Use it for programs that guard their data with locks, if few processes read each update.
//!
//! ```
//! use synod::shared_memory::release::{Config, Operation::*, Request};
//! use synod::{by_hand::Cluster, shared_memory::lazy_release::LazyRelease};
//!
//! let mut cluster = Cluster::new(vec![LazyRelease::new(Config::new(2)); 2]);
//! let steps = [(0, Acquire(0)), (0, Write(8, "tea")), (0, Release(0)), (1, Read(8)), (1, Acquire(0)), (1, Read(8))];
//! for (number, (id, operation)) in (1..).zip(steps) {
//!     cluster.request(id, Request { number, operation });
//!     cluster.settle();
//! }
//! assert_eq!(cluster.indications(1)[0].result, Ok(None)); // The release has sent nothing.
//! assert_eq!(cluster.indications(1)[2].result, Ok(Some("tea"))); // The acquire has fetched the write.
//! ```
//!
//! **Guarantees**, which include the [properties of release consistency](super::release):
//!
//! - `release consistency`: a read returns no value that a write which happens before the read has overwritten.
//! - `mutual exclusion`: at most one process holds a lock.
//! - `sequential consistency without races`: programs without data races are sequentially consistent.
//! - `processes with the same diffs have the same memory`: processes that have applied the same diffs agree on every
//!   word, even after data races.
//! - `termination`: as long as no process crashes, every request gets a response, if holders release their locks and
//!   the program has no deadlock.
//! - `a crash blocks no other lock`: a crash blocks the locks that the process manages, last held or waits for. A
//!   process that then waits for a blocked lock blocks those that it holds. All other locks keep working.
//!
//! A read without a lock may be stale indefinitely. A crash stops garbage collection.
//!
//! **Model**: asynchronous crash-stop processes; perfect links.
//!
//! **Faults**: crash, reordering.
//!
//! **Source**: Rudder, *Distributed Systems* (BU CS351, 2025), §2.8, definitions 8.4 to 8.6 and example 8.1.
//!
//! **Cost** among n processes: reads, writes and releases take no messages. An acquire takes up to three, and none if
//! the process was the last holder; each further message's worth of diffs takes two more. A garbage collection takes
//! 3(n-1), besides the diffs that processes lack. Nothing is persisted.
//!
//! **Deviations.** The source keeps diffs forever. Here a process whose own diffs reach a
//! [threshold](LazyRelease::collect_after) makes all others fetch them, and then all discard them. Only locks order
//! writes: a read without a lock may see a collected diff before one that happens before it. Each word keeps the
//! timestamp of its last diff, so diffs need not arrive in causal order. Locks are not tied to pages. The source does
//! not say how they are granted; see [`Locks`](super::multiple_writer::Locks).
//!
//! **Checked by** systems of two and three processes, with a crash; conformance of its steps to
//! `tla/shared_memory/Release.tla`; the harness `proofs/shared_memory/lazy_release.rs`; and mutation testing.
//! [Counterexamples](crate::counterexamples::lazy_release) show what it does not guarantee.

#![doc(alias("lazy release consistency", "LRC", "TreadMarks"))]

mod log;
#[cfg(test)]
mod tests;

pub use log::{Entry, Log};

use crate::event::{Data, Emit, Event, others};
use crate::link_model::{self, Links};
use crate::shared_memory::multiple_writer::{Process, Task, Waiter, batches};
use crate::shared_memory::release::{Config, Lock, Request, Response};
use crate::time::vector::VectorClock;
use crate::{crash_stop, size};
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::marker::PhantomData;

/// A process that shares a memory of values `V`.
#[derive(Clone, Debug)]
pub struct LazyRelease<V> {
    config: Config,
    collect_after: u64,
    values: PhantomData<fn() -> V>,
}

impl<V> LazyRelease<V> {
    /// Creates a process.
    pub fn new(config: Config) -> Self {
        LazyRelease { config, collect_after: 256 << 10, values: PhantomData }
    }

    /// Starts a garbage collection when the process's new diffs exceed `bytes`, as estimated by [`size::of`]. The
    /// default is 256 KiB. A smaller threshold saves memory, and costs messages.
    pub fn collect_after(self, bytes: u64) -> Self {
        LazyRelease { collect_after: bytes, ..self }
    }
}

/// The reason why a process must apply the diffs up to a target clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Purpose {
    /// The sender grants this lock.
    Grant(Lock),
    /// The sender is collecting its diffs.
    Collection,
}

/// A message between processes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Message<V> {
    /// To a lock's manager: requests the lock.
    Request(Waiter<VectorClock>),
    /// From the manager to the previous requester: grant the lock to this process next.
    Forward(Waiter<VectorClock>),
    /// A target clock, and the first of the diffs that the receiver needs to reach it.
    Diffs(Purpose, VectorClock, Vec<Entry<V>>),
    /// Requests more diffs: the target clock, and the sender's clock.
    Fetch(Purpose, VectorClock, VectorClock),
    /// To a collecting process: the sender has reached the target clock.
    Collected,
    /// From a collecting process: all processes have its diffs up to this sequence number.
    Discard(u64),
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub struct State<V> {
    /// The memory, locks and requests.
    pub process: Process<V, VectorClock>,
    /// The applied diffs.
    pub log: Log<V>,
    /// The last sequence number that this process's latest collection includes.
    pub collected: u64,
    /// The number of processes that this collection waits for.
    pub awaited: usize,
    /// The size of this process's diffs after `collected`.
    new_bytes: u64,
}

impl<V: Data> Actor for LazyRelease<V> {
    type Msg = Event<Request<V>, Response<V>, Message<V>>;
    type State = State<V>;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _id: Id, _storage: &Option<()>, out: &mut Out<Self>) -> State<V> {
        crash_stop::assume("lazy_release", out);
        link_model::assume("lazy_release", Links::PERFECT, out);
        State { process: Process::default(), log: Log::default(), collected: 0, awaited: 0, new_bytes: 0 }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State<V>>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        match event {
            Event::Request(request) => state.process.submit(request),
            Event::Wire(Message::Request(waiter)) => {
                out.wire(state.process.locks.enqueue(&self.config, &waiter), Message::Forward(waiter));
            }
            Event::Wire(Message::Forward(waiter)) => {
                self.grant(state.process.locks.forwarded(&self.config, id, waiter), &state.log, out);
            }
            Event::Wire(Message::Diffs(purpose, target, entries)) => {
                for entry in entries {
                    let pages = &mut state.process.pages;
                    state.log.merge(entry, |address, value| pages.apply(&self.config, address, value.clone()));
                }
                match purpose {
                    // Without this: mutant acquires_before_all_diffs_arrive.
                    _ if !target.at_most(state.log.clock()) => {
                        out.wire(from, Message::Fetch(purpose, target, state.log.clock().clone()));
                    }
                    Purpose::Grant(_) => out.indicate(id, state.process.acquired()),
                    Purpose::Collection => out.wire(from, Message::Collected),
                }
            }
            Event::Wire(Message::Fetch(purpose, target, known)) => {
                out.wire(from, self.diffs(&state.log, purpose, target, &known));
            }
            Event::Wire(Message::Collected) => {
                state.awaited -= 1;
                self.finish_collection(id, state, out);
            }
            Event::Wire(Message::Discard(last)) => state.log.discard(from, last),
            Event::Indication(_) => {}
        }
        self.execute(id, state, out);
        self.collect(id, state, out);
    }

    fn name(&self) -> String {
        "Lazy release consistency".to_string()
    }
}

impl<V: Data> LazyRelease<V> {
    /// Executes queued requests until one must wait for a message.
    fn execute(&self, id: Id, state: &mut State<V>, out: &mut Out<Self>) {
        while let Some(task) = state.process.execute(&self.config, id) {
            match task {
                Task::Respond(response) => out.indicate(id, response),
                Task::Acquire(lock) => {
                    let waiter = Waiter { lock, process: id, version: state.log.clock().clone() };
                    out.wire(self.config.manager(lock), Message::Request(waiter));
                }
                Task::Release(diffs) => {
                    for diff in diffs {
                        state.new_bytes += size::of(&diff);
                        state.log.append(id, diff);
                    }
                    let (response, successor) = state.process.released();
                    out.indicate(id, response);
                    self.grant(successor, &state.log, out);
                }
            }
        }
    }

    fn grant(&self, waiter: Option<Waiter<VectorClock>>, log: &Log<V>, out: &mut Out<Self>) {
        if let Some(Waiter { lock, process, version }) = waiter {
            out.wire(process, self.diffs(log, Purpose::Grant(lock), log.clock().clone(), &version));
        }
    }

    /// Returns the next message for a process that must get from the clock `known` to `target`.
    fn diffs(&self, log: &Log<V>, purpose: Purpose, target: VectorClock, known: &VectorClock) -> Message<V> {
        let batch = batches(log.between(known, &target), self.config.message_limit()).next();
        let entries = batch.into_iter().flatten().cloned().collect();
        Message::Diffs(purpose, target, entries)
    }

    /// Starts a garbage collection if one is due.
    fn collect(&self, id: Id, state: &mut State<V>, out: &mut Out<Self>) {
        if state.awaited == 0 && state.new_bytes > self.collect_after {
            (state.collected, state.new_bytes) = (state.log.clock().get(id), 0);
            state.awaited = self.config.processes() - 1;
            let mut target = VectorClock::default();
            target.set(id, state.collected);
            out.wire_all(others(self.config.processes(), id), &Message::Diffs(Purpose::Collection, target, Vec::new()));
            self.finish_collection(id, state, out);
        }
    }

    fn finish_collection(&self, id: Id, state: &mut State<V>, out: &mut Out<Self>) {
        // Without this: mutant discards_diffs_before_all_fetched.
        if state.awaited == 0 {
            state.log.discard(id, state.collected);
            out.wire_all(others(self.config.processes(), id), &Message::Discard(state.collected));
        }
    }
}
