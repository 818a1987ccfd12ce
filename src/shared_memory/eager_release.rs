//! Eager release consistency: a distributed shared memory in which a release sends the process's diffs to all others,
//! and passes the lock on when all have acknowledged them. Several processes may write one page at the same time.
//!
//! Use it for programs that guard their data with locks, if most processes read each update.
//!
//! ```
//! use synod::shared_memory::release::{Config, Operation::*, Request};
//! use synod::{by_hand::Cluster, shared_memory::eager_release::EagerRelease};
//!
//! let mut cluster = Cluster::new(vec![EagerRelease::new(Config::new(2)); 2]);
//! for (number, (id, operation)) in (1..).zip([(0, Acquire(0)), (0, Write(8, "tea")), (0, Release(0)), (1, Read(8))]) {
//!     cluster.request(id, Request { number, operation });
//!     cluster.settle();
//! }
//! assert_eq!(cluster.indications(1)[0].result, Ok(Some("tea"))); // The release has sent the write.
//! ```
//!
//! **Guarantees**, which include the [properties of release consistency](super::release):
//!
//! - `release consistency`: a read returns no value that a write which happens before the read has overwritten.
//! - `mutual exclusion`: at most one process holds a lock.
//! - `sequential consistency without races`: programs without data races are sequentially consistent.
//! - `termination`: as long as no process crashes, every request gets a response, if holders release their locks and
//!   the program has no deadlock.
//! - `released writes reach every process`: a write is visible everywhere once the next release of its process has
//!   completed.
//!
//! After a data race on a word, the copies of that word may differ, and a write that leaves the local copy unchanged
//! does not repair them.
//!
//! **Model**: asynchronous crash-stop processes; perfect links.
//!
//! **Faults**: crash, reordering.
//!
//! **Source**: Rudder, *Distributed Systems* (BU CS351, 2025), definition 5.7; twins and diffs as in definition 8.3.
//!
//! **Cost** among n processes: reads and writes take no messages. An acquire takes up to three, and none if the process
//! was the last holder. A release after a write takes 2(n-1) for each message's worth of diffs. Nothing is persisted.
//!
//! **Deviations.** The source sends the updates after the release, so the next holder can read before they arrive.
//! Here the release waits for acknowledgements. The source does not say how locks are granted; see
//! [`Locks`](super::multiple_writer::Locks).
//!
//! **Checked by** systems of two and three processes, with a crash; conformance of its steps to
//! `tla/shared_memory/Release.tla`; the harness `proofs/shared_memory/eager_release.rs`; and mutation testing.
//! [Counterexamples](crate::counterexamples::eager_release) show what it does not guarantee.

#![doc(alias("eager release consistency", "ERC"))]

use crate::crash_stop;
use crate::event::{Data, Emit, Event, others};
use crate::link_model::{self, Links};
use crate::shared_memory::multiple_writer::{Diff, Process, Task, Waiter, batches};
use crate::shared_memory::release::{Config, Lock, Request, Response};
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::marker::PhantomData;

/// A process that shares a memory of values `V`.
#[derive(Clone, Debug)]
pub struct EagerRelease<V> {
    config: Config,
    values: PhantomData<fn() -> V>,
}

impl<V> EagerRelease<V> {
    /// Creates a process.
    pub fn new(config: Config) -> Self {
        EagerRelease { config, values: PhantomData }
    }
}

/// A message between processes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Message<V> {
    /// To a lock's manager: requests the lock.
    Request(Waiter<()>),
    /// From the manager to the previous requester: grant the lock to this process next.
    Forward(Waiter<()>),
    /// From a lock's last holder to the next.
    Grant(Lock),
    /// From a releasing process to all others: apply these diffs.
    Update(Vec<Diff<V>>),
    /// The reply to an update.
    Updated,
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub struct State<V> {
    /// The memory, locks and requests.
    pub process: Process<V, ()>,
    /// The number of acknowledgements that the pending release waits for.
    pub awaited: usize,
}

impl<V: Data> Actor for EagerRelease<V> {
    type Msg = Event<Request<V>, Response<V>, Message<V>>;
    type State = State<V>;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _id: Id, _storage: &Option<()>, out: &mut Out<Self>) -> State<V> {
        crash_stop::assume("eager_release", out);
        link_model::assume("eager_release", Links::PERFECT, out);
        State { process: Process::default(), awaited: 0 }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State<V>>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        match event {
            Event::Request(request) => state.process.submit(request),
            Event::Wire(Message::Request(waiter)) => {
                out.wire(state.process.locks.enqueue(&self.config, &waiter), Message::Forward(waiter));
            }
            Event::Wire(Message::Forward(waiter)) => {
                Self::grant(state.process.locks.forwarded(&self.config, id, waiter), out);
            }
            Event::Wire(Message::Grant(_)) => out.indicate(id, state.process.acquired()),
            Event::Wire(Message::Update(diffs)) => {
                for (address, value) in diffs.into_iter().flatten() {
                    state.process.pages.apply(&self.config, address, value);
                }
                out.wire(from, Message::Updated);
            }
            Event::Wire(Message::Updated) => {
                state.awaited -= 1;
                Self::finish_release(id, state, out);
            }
            Event::Indication(_) => {}
        }
        self.execute(id, state, out);
    }

    fn name(&self) -> String {
        "Eager release consistency".to_string()
    }
}

impl<V: Data> EagerRelease<V> {
    /// Executes queued requests until one must wait for a message.
    fn execute(&self, id: Id, state: &mut State<V>, out: &mut Out<Self>) {
        while let Some(task) = state.process.execute(&self.config, id) {
            match task {
                Task::Respond(response) => out.indicate(id, response),
                Task::Acquire(lock) => {
                    out.wire(self.config.manager(lock), Message::Request(Waiter { lock, process: id, version: () }));
                }
                Task::Release(diffs) => {
                    for batch in batches(diffs, self.config.message_limit()) {
                        out.wire_all(others(self.config.processes(), id), &Message::Update(batch));
                        state.awaited += self.config.processes() - 1;
                    }
                    Self::finish_release(id, state, out);
                }
            }
        }
    }

    fn finish_release(id: Id, state: &mut State<V>, out: &mut Out<Self>) {
        // Without this: mutant releases_before_acknowledged.
        if state.awaited == 0 {
            let (response, successor) = state.process.released();
            out.indicate(id, response);
            Self::grant(successor, out);
        }
    }

    fn grant(waiter: Option<Waiter<()>>, out: &mut Out<Self>) {
        if let Some(Waiter { lock, process, .. }) = waiter {
            out.wire(process, Message::Grant(lock));
        }
    }
}
