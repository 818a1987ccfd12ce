//! Quorum register with two-phase locking, on any quorum system: an operation locks the replicas of a quorum, reads or
//! writes, and releases them.
//!
//! It shows the lock-based alternative to [ABD](super::abd), which a single crash can block.
//!
//! ```
//! use synod::register::{Indication, Request, quorum_locking::QuorumLocking};
//! use synod::{by_hand::Cluster, quorum::Majority};
//!
//! let mut cluster = Cluster::new(vec![QuorumLocking::new(Majority::new(3)); 3]);
//! cluster.request(0, Request::Write { number: 1, value: "tea" });
//! cluster.request(2, Request::Read { number: 2 }); // It waits for the writer's locks.
//! cluster.settle();
//! assert_eq!(cluster.indications(2), [Indication::Value { number: 2, value: Some("tea") }]);
//! ```
//!
//! **Guarantees**:
//!
//! - `atomicity`: the register is atomic, and every process may write it.
//! - `termination`: operations complete as long as no process crashes.
//!
//! Locks are always acquired in order of process ID, so there is no deadlock.
//!
//! **Model**: asynchronous crash-stop processes; perfect links. A process that crashes while holding a lock blocks the
//! others.
//!
//! **Faults**: crash, reordering.
//!
//! **Source**: Lynch, MIT 6.852 (2009), class 23: the multi-copy schemes, read-one write-all and majority voting.
//!
//! **Cost**: three messages and one round trip for each remote replica that is locked. A read locks a read quorum; a
//! write locks a set that is both a read quorum and a write quorum. Nothing is persisted.
//!
//! **Deviations.** The source does not specify which quorum to lock. Here a process picks itself and its successors in
//! cyclic ID order until they form a quorum. All locks are exclusive.
//!
//! **Checked by** systems of two and three processes over two quorum systems, with crashes; conformance of its steps to
//! `tla/register/QuorumLocking.tla`, and of the indications to `tla/register/Histories.tla`; and mutation testing.
//! [Counterexamples](crate::counterexamples::quorum_locking) show what it does not guarantee.

#![doc(alias("quorum locking"))]

use crate::crash_stop;
use crate::event::{Data, Emit, Event, processes};
use crate::link_model::{self, Links};
use crate::quorum::{ProcessSet, Quorums};
use crate::register::abd::{Timestamp, Version, timestamp};
use crate::register::{Indication, Request};
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::VecDeque;
use std::marker::PhantomData;

/// A replica and client of a lock-based register with values `V` and quorum system `Q`.
#[derive(Clone, Debug)]
pub struct QuorumLocking<V, Q> {
    quorums: Q,
    values: PhantomData<fn() -> V>,
}

impl<V, Q: Quorums> QuorumLocking<V, Q> {
    /// Creates a process. All processes must use the same quorum system.
    pub fn new(quorums: Q) -> Self {
        QuorumLocking { quorums, values: PhantomData }
    }
}

/// A message between processes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Message<V> {
    /// Requests a replica's lock.
    Lock,
    /// Grants the lock, and carries the replica's current version.
    Granted(Option<Version<V>>),
    /// Releases the lock, and carries the version that the replica must store.
    Release(Option<Version<V>>),
}

/// A pending operation that is acquiring its locks.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Operation<V> {
    /// The application's request.
    pub request: Request<V>,
    /// The replicas locked so far.
    pub locked: ProcessSet,
    /// The latest version among the locked replicas.
    pub latest: Option<Version<V>>,
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<V> {
    /// The replica's current version.
    pub version: Option<Version<V>>,
    /// The lock queue of the replica: the current holder, followed by the waiting processes.
    pub queue: VecDeque<Id>,
    /// The pending operation of this process's application, if any.
    pub operation: Option<Operation<V>>,
}

impl<V: Data, Q: Quorums> Actor for QuorumLocking<V, Q> {
    type Msg = Event<Request<V>, Indication<V>, Message<V>>;
    type State = State<V>;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _id: Id, _storage: &Option<()>, out: &mut Out<Self>) -> State<V> {
        crash_stop::assume("quorum_locking", out);
        link_model::assume("quorum_locking", Links::PERFECT, out);
        State { version: None, queue: VecDeque::new(), operation: None }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State<V>>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        match event {
            Event::Request(request) => match request.refusal(state.operation.is_some(), true) {
                Some(refusal) => out.indicate(id, refusal),
                None => self.advance(id, state, Operation { request, locked: ProcessSet::new(), latest: None }, out),
            },
            Event::Wire(Message::Lock) => {
                // Without this: mutant lock_always_granted.
                if state.queue.is_empty() {
                    out.wire(from, Message::Granted(state.version.clone()));
                }
                state.queue.push_back(from);
            }
            Event::Wire(Message::Granted(version)) => {
                let Some(mut operation) = state.operation.take() else { return };
                operation.locked.insert(from);
                operation.latest = operation.latest.take().max(version);
                self.advance(id, state, operation, out);
            }
            Event::Wire(Message::Release(version)) => {
                state.version = version;
                state.queue.pop_front();
                out.wire_all(state.queue.front().copied(), &Message::Granted(state.version.clone()));
            }
            Event::Indication(_) => {}
        }
    }

    fn name(&self) -> String {
        "Two-phase locking".to_string()
    }
}

impl<V: Data, Q: Quorums> QuorumLocking<V, Q> {
    /// Asks for the next lock. With all of them, the operation takes effect and ends.
    fn advance(&self, id: Id, state: &mut State<V>, operation: Operation<V>, out: &mut Out<Self>) {
        let missing = self.quorum(id, &operation.request).difference(operation.locked);
        // Without this: mutant locks_own_replica_first.
        if let Some(next) = missing.iter().next() {
            state.operation = Some(operation);
            return out.wire(next, Message::Lock);
        }
        let Operation { request, locked, mut latest } = operation;
        if let Request::Write { value, .. } = &request {
            latest = Some(Version { timestamp: Timestamp::after(timestamp(&latest), id), value: value.clone() });
        }
        out.wire_all(locked.iter(), &Message::Release(latest.clone()));
        out.indicate(id, request.answer(latest.map(|latest| latest.value)));
    }

    /// Returns the replicas that a request to process `id` locks.
    fn quorum(&self, id: Id, request: &Request<V>) -> ProcessSet {
        let (n, mut members) = (self.quorums.processes(), ProcessSet::new());
        for next in processes(n).cycle().skip(usize::from(id)).take(n) {
            members.insert(next);
            if self.quorums.is_read_quorum(members)
                && (matches!(request, Request::Read { .. }) || self.quorums.is_write_quorum(members))
            {
                break;
            }
        }
        members
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::by_hand::Cluster;
    use crate::quorum::ReadWrite;

    #[test]
    fn an_operation_locks_no_more_replicas_than_its_quorum() {
        let mut cluster = Cluster::new(vec![QuorumLocking::new(ReadWrite::new(5, 2, 4).unwrap()); 5]);
        let locked = [Request::Read { number: 1 }, Request::Write { number: 2, value: 7 }].map(|request| {
            cluster.request(3, request);
            let mut remote = Vec::new();
            while let Some((_, to, message)) = cluster.in_flight.front() {
                remote.extend((*message == Message::Lock).then_some(*to));
                cluster.deliver(0);
            }
            remote
        });
        assert_eq!(locked, [vec![4], vec![0, 1, 4]]);
    }
}
