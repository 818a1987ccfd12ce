//! Page-based distributed shared memory (DSM): a page has one writer or many readers, and moves to the process that
//! uses it. Only diffs are sent. A manager serves page faults one at a time. [`Many`](crate::stack::Many) pages form a
//! memory.
//!
//! Use it for shared variables that one process at a time accesses repeatedly.
//!
//! ```
//! use synod::register::{Indication, Request};
//! use synod::shared_memory::dsm::Dsm;
//! use synod::{by_hand::Cluster, stack::Keyed};
//!
//! let mut cluster = Cluster::new(vec![Dsm::new(3, 0.into()); 3]);
//! cluster.request(1, Keyed::new("x", Request::Write { number: 1, value: 7 }));
//! assert!(cluster.settle() > 0); // A page fault moves the page to process 1.
//! cluster.request(1, Keyed::new("y", Request::Write { number: 2, value: 8 }));
//! assert_eq!(cluster.settle(), 0); // Its further accesses are local.
//! cluster.request(2, Keyed::new("y", Request::Read { number: 3 }));
//! cluster.settle();
//! assert_eq!(cluster.indications(2)[0].what, Indication::Value { number: 3, value: Some(8) });
//! ```
//!
//! **Guarantees**:
//!
//! - `atomicity`: the variables of the page are atomic registers.
//! - `termination`: accesses complete as long as no process crashes.
//!
//! If the owner crashes, its writes are lost.
//!
//! **Model**: asynchronous crash-stop processes; perfect links. All processes must use the same manager, which never
//! changes.
//!
//! **Faults**: crash, reordering.
//!
//! **Source**: Rudder, *Distributed Systems* (BU CS351, 2025), §2.8, definitions 8.2 and 8.3.
//!
//! **Cost**: no messages if the process already has the access right. A page fault takes four messages, and a write
//! fault takes two more for each other reader. Processes that write different variables of a page still contend for it
//! (false sharing). Nothing is persisted.
//!
//! **Deviations.** The source does not handle concurrent page faults, so a manager serializes them here. Instead of
//! keeping old versions of the page, each variable records the version of its last write.
//!
//! **Checked by** systems of two and three processes with a page of two variables; conformance of its steps to
//! `tla/shared_memory/Ownership.tla`; the harness `proofs/shared_memory/dsm.rs`; and mutation testing.
//! [Counterexamples](crate::counterexamples::dsm) show what it does not guarantee.

#![doc(alias("page-based DSM"))]

use crate::crash_stop;
use crate::event::{Data, Emit, Event};
use crate::link_model::{self, Links};
use crate::quorum::ProcessSet;
use crate::register::Request;
use crate::shared_memory::{Access, Accessed};
use crate::stack::{Instance, Keyed};
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::{BTreeMap, VecDeque};
use std::marker::PhantomData;

/// A process that shares a page with variable names `K` and values `V`. Initially every process has read access. A
/// process performs its accesses in order, so each waits for the earlier ones.
#[derive(Clone, Debug)]
pub struct Dsm<K, V> {
    processes: ProcessSet,
    manager: Id,
    variables: PhantomData<fn() -> (K, V)>,
}

impl<K, V> Dsm<K, V> {
    /// Creates one process in a group of `processes`.
    ///
    /// # Panics
    ///
    /// Panics if `manager` is not one of the processes, or if `processes` exceeds [`ProcessSet::LIMIT`].
    pub fn new(processes: usize, manager: Id) -> Self {
        assert!(usize::from(manager) < processes, "manager {manager:?} must be one of the {processes} processes");
        Dsm { processes: ProcessSet::all(processes), manager, variables: PhantomData }
    }
}

/// A page, or a diff between two versions of a page.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
pub struct Page<K: Ord, V> {
    /// The version of the page: the number of writes to it.
    pub version: u64,
    /// For each variable, the page version of its last write, and its value.
    pub variables: BTreeMap<K, (u64, V)>,
}

impl<K: Data, V: Data> Page<K, V> {
    /// Writes a variable.
    pub fn write(&mut self, variable: K, value: V) {
        self.version += 1;
        self.variables.insert(variable, (self.version, value));
    }

    /// Returns the diff that contains the writes after version `since`.
    pub fn difference(&self, since: u64) -> Self {
        let mut difference = self.clone();
        difference.variables.retain(|_, (written, _)| *written > since);
        difference
    }

    /// Applies a diff, which must cover all writes after this page's version.
    pub fn apply(&mut self, difference: Self) {
        self.version = difference.version;
        self.variables.extend(difference.variables);
    }
}

/// A process's access right to its copy of the page.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Right {
    /// No access: the copy may be stale.
    Invalid,
    /// Read-only access.
    Read,
    /// Read and write access.
    Write,
}

/// A page fault: an access for which a process lacks the access right.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Fault {
    /// The faulting process.
    pub process: Id,
    /// The access right that the process needs.
    pub needs: Right,
    /// The version of the process's copy.
    pub version: u64,
}

/// Messages that serve a page fault, in protocol order.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Message<K: Ord, V> {
    /// From the faulting process to the manager: requests an access right.
    Fault(Fault),
    /// From the manager to a reader, before a write: invalidate the copy.
    Invalidate,
    /// From a reader to the manager: the copy has been invalidated.
    Invalidated,
    /// From the manager to the owner (the last writer): serve this fault.
    Forward(Fault),
    /// From the owner to the faulting process: the access right, and the diff that updates its copy.
    Grant(Right, Page<K, V>),
    /// From the faulting process to the manager: the fault has been served.
    Done,
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<K: Ord, V> {
    /// The local copy of the page.
    pub page: Page<K, V>,
    /// The access right to the local copy.
    pub right: Right,
    /// The queued accesses. The first one has caused a page fault.
    pub accesses: VecDeque<Access<K, V>>,
    /// At the manager: the current owner of the page.
    pub owner: Id,
    /// At the manager: the processes that may have an access right (the copy set).
    pub holders: ProcessSet,
    /// At the manager: the queued page faults. The first one is being served.
    pub faults: VecDeque<Fault>,
}

impl<K: Data, V: Data> Actor for Dsm<K, V> {
    type Msg = Event<Access<K, V>, Accessed<K, V>, Message<K, V>>;
    type State = State<K, V>;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _id: Id, _storage: &Option<()>, out: &mut Out<Self>) -> State<K, V> {
        crash_stop::assume("dsm", out);
        link_model::assume("dsm", Links::PERFECT, out);
        let (version, variables, accesses, faults) = Default::default();
        State {
            page: Page { version, variables },
            right: Right::Read,
            accesses,
            owner: self.manager,
            holders: self.processes,
            faults,
        }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State<K, V>>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        match event {
            Event::Request(access) => {
                state.accesses.push_back(access);
                if state.accesses.len() == 1 {
                    self.access(id, state, out);
                }
            }
            Event::Wire(Message::Fault(fault)) => {
                state.faults.push_back(fault);
                if state.faults.len() == 1 {
                    state.serve(out);
                }
            }
            Event::Wire(Message::Invalidate) => {
                state.right = Right::Invalid;
                out.wire(from, Message::Invalidated);
            }
            Event::Wire(Message::Invalidated) => {
                state.holders.remove(from);
                state.forward(out);
            }
            Event::Wire(Message::Forward(Fault { process, needs, version })) => {
                state.right = if needs == Right::Write { Right::Invalid } else { Right::Read };
                out.wire(process, Message::Grant(needs, state.page.difference(version)));
            }
            Event::Wire(Message::Grant(right, difference)) => {
                state.page.apply(difference);
                state.right = right;
                out.wire(self.manager, Message::Done);
                self.access(id, state, out);
            }
            Event::Wire(Message::Done) => {
                if let Some(Fault { needs: Right::Write, .. }) = state.faults.pop_front() {
                    (state.owner, state.holders) = (from, ProcessSet::new());
                }
                state.holders.insert(from);
                state.serve(out);
            }
            Event::Indication(_) => {}
        }
    }

    fn name(&self) -> String {
        "Page ownership".to_string()
    }
}

impl<K: Data, V: Data> Instance for Dsm<K, V> {}

impl<K: Data, V: Data> Dsm<K, V> {
    /// Executes the queued accesses, up to the next page fault.
    fn access(&self, id: Id, state: &mut State<K, V>, out: &mut Out<Self>) {
        while let Some(Keyed { key, what: request }) = state.accesses.front() {
            let needs = if let Request::Read { .. } = request { Right::Read } else { Right::Write };
            if state.right < needs {
                return out
                    .wire(self.manager, Message::Fault(Fault { process: id, needs, version: state.page.version }));
            }
            if let Request::Write { value, .. } = request {
                state.page.write(key.clone(), value.clone());
            }
            let value = state.page.variables.get(key).map(|(_, value)| value.clone());
            out.indicate(id, Keyed::new(key.clone(), request.answer(value)));
            state.accesses.pop_front();
        }
    }
}

impl<K: Data, V: Data> State<K, V> {
    /// Returns the readers that must be invalidated before the first fault can be served.
    fn in_the_way(&self) -> impl Iterator<Item = Id> {
        let write = self.faults.front().filter(|fault| fault.needs == Right::Write);
        self.holders
            .iter()
            .filter(move |holder| write.is_some_and(|write| ![write.process, self.owner].contains(holder)))
    }

    fn serve(&self, out: &mut Out<Dsm<K, V>>) {
        out.wire_all(self.in_the_way(), &Message::Invalidate);
        self.forward(out);
    }

    fn forward(&self, out: &mut Out<Dsm<K, V>>) {
        // Without this: mutant invalidation_acks_not_awaited.
        if let (Some(fault), None) = (self.faults.front(), self.in_the_way().next()) {
            out.wire(self.owner, Message::Forward(*fault));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::by_hand::Cluster;

    #[test]
    fn only_page_faults_send_messages_and_only_diffs_are_transferred() {
        let mut cluster = Cluster::new(vec![Dsm::new(4, 3.into()); 4]);
        let (read, write) = (Request::Read { number: 1 }, Request::Write { number: 2, value: 7 });
        let accesses = [
            (1, 'x', &read),
            (0, 'x', &write),
            (1, 'y', &write),
            (0, 'x', &read),
            (2, 'x', &read),
            (1, 'x', &read),
            (0, 'x', &write),
        ];
        let messages = accesses.map(|(id, variable, request)| {
            (0..2).for_each(|_| cluster.request(id, Keyed::new(variable, request.clone())));
            cluster.settle()
        });
        // The manager is the first owner, and sends nothing to itself.
        assert_eq!(messages, [0, 3 + 2 * 2, 4, 4, 4, 0, 4 + 2]);
        assert_eq!(cluster.processes[0].state.page.difference(4).variables, [('x', (6, 7))].into());
    }
}
