//! The ABD quorum register of Attiya, Bar-Noy and Dolev, on any quorum system.
//!
//! Use it for linearizable reads and writes of one value, without a leader or consensus.
//!
//! ```
//! use synod::register::{Indication, Request, abd::Abd};
//! use synod::{by_hand::Cluster, quorum::Majority};
//!
//! let mut cluster = Cluster::new(vec![Abd::many_writers(Majority::new(3)); 3]);
//! cluster.request(0, Request::Write { number: 1, value: "tea" });
//! cluster.settle_but(|_, to| to == 2); // Process 2 misses the write, but any two majorities intersect.
//! cluster.crash(0);
//! cluster.request(2, Request::Read { number: 2 });
//! cluster.settle();
//! assert_eq!(cluster.indications(2), [Indication::Value { number: 2, value: Some("tea") }]);
//! ```
//!
//! **Guarantees**:
//!
//! - `atomicity`: with [`Abd::one_writer`] and [`Abd::many_writers`], reads and writes are always atomic.
//! - `termination`: every operation of a process that stays up completes, provided that a read quorum and a write
//!   quorum stay up and their messages arrive.
//! - `regularity`: with [`Abd::regular`], reads and writes are always regular.
//!
//! An operation that is interrupted by a crash gets no response; an interrupted write may take effect later or never.
//!
//! **Model**: asynchronous crash-stop processes with perfect links, or crash-recovery processes with stable storage.
//! Messages may be duplicated and reordered, but not forged. A lost message can block an operation, so over fair-loss
//! links use [`Linked`](crate::stack::Linked) or [`Stubborn`]. With majority quorums, fewer than half of the processes
//! may be down; no register tolerates more in this model.
//!
//! **Faults**: crash, restart, duplication, reordering.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 7.2; lecture notes after Cachin, Guerraoui
//! and Rodrigues (Bern 2020), §§5.2, 5.4, 5.6; Lynch, MIT 6.852 (2009), class 23, for quorum configurations and the
//! resilience bound; Attiya, Bar-Noy and Dolev, *Sharing Memory Robustly in Message-Passing Systems* (1995). Every
//! process is both a replica and a client.
//!
//! **Cost** with n processes and no failures (a round trip is a message to every other process and its reply):
//!
//! | operation | round trips | messages |
//! | --- | --- | --- |
//! | write, one writer | 1 | 2(n-1) |
//! | write, many writers | 2 | 4(n-1) |
//! | read, atomic | 1 or 2 | 2(n-1), plus 2 for each other process that receives the write-back |
//! | read, regular | 1 | 2(n-1) |
//! | read, [repairing](Abd::repairing) | 1 | 2(n-1), plus 2 for each other process that receives the repair |
//!
//! An atomic read takes one round trip and skips the write-back if a write quorum replies with the latest version, or
//! if nothing has been written yet. Otherwise the reader writes the version back to every process that did not reply
//! with it, including itself. If its own replica completes a write quorum, as it always does with majorities of three
//! processes, the reader does not wait for the others.
//!
//! Each process writes to storage once for each version that is new to it, and once at each start.
//!
//! **Deviations.**
//!
//! - In the lecture notes, a replica acknowledges a write-back only if the version is newer than its own. A read can
//!   then wait forever for a replica that got the version from another process. Here a replica always acknowledges, as
//!   it does for a write in the notes.
//! - The sources do not specify what survives a crash. Here a process persists a version before it sends it, and never
//!   reuses a query ID from before a crash.
//! - As in the notes, an acknowledgment identifies only the version, not the operation, because it remains valid.
//! - As in Kleppmann's text, a read writes back only to the replicas that did not reply with the latest version.
//! - A write that queries the latest timestamp also receives the value, which it does not need.
//! - A process handles one operation at a time and rejects requests while it is busy. Queueing is left to the
//!   application, which can choose a suitable queue length.
//!
//! **Checked by** systems of one to five processes, with crashes, recoveries, losses, duplicates and partitions;
//! conformance of its steps to `tla/register/Abd.tla`; the harness `proofs/register/abd.rs`; and mutation testing.
//! [Counterexamples](crate::counterexamples::abd) show what it does not guarantee.

#![doc(alias("quorum register", "Attiya Bar-Noy Dolev", "read repair"))]

mod answers;
mod instance;
mod operation;
mod replica;
pub mod stubborn;
#[cfg(test)]
mod tests;
mod version;

pub use answers::Answers;
pub use operation::{Operation, Phase, Query};
pub use replica::Replica;
pub use stubborn::Stubborn;
pub use version::{Timestamp, Version, timestamp};

use crate::event::{Data, Emit, Event, loopback, processes};
use crate::link_model::{self, Links};
use crate::quorum::{ProcessSet, Quorums};
use crate::register::{Indication, Refusal, Request};
use crate::rename::Rename;
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::marker::PhantomData;

/// A replica and client of an ABD register with values `V` and quorum system `Q`.
#[derive(Clone, Debug)]
pub struct Abd<V, Q> {
    quorums: Q,
    /// The process that may write; `None` if every process may.
    writer: Option<Id>,
    reads: Reads,
    values: PhantomData<fn() -> V>,
}

/// The guarantee of a read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Reads {
    /// A read returns the latest version that it finds.
    Regular,
    /// A read also sends that version to the replicas that may lack it, without waiting for them (read repair).
    Repairing,
    /// A read also makes sure that no later read finds an earlier version.
    Atomic,
}

impl<V, Q: Quorums> Abd<V, Q> {
    /// Creates a process of a single-writer atomic register. Only `writer` may write, so it always knows the latest
    /// timestamp and writes in one round trip.
    ///
    /// # Panics
    ///
    /// Panics if `writer` is not one of the processes of `quorums`.
    pub fn one_writer(quorums: Q, writer: Id) -> Self {
        Self::new(quorums, Some(writer), Reads::Atomic)
    }

    /// Creates a process of a multi-writer atomic register. Every process may write.
    pub fn many_writers(quorums: Q) -> Self {
        Self::new(quorums, None, Reads::Atomic)
    }

    /// Creates a process of a single-writer regular register. Only `writer` may write. A read returns after one round
    /// trip; while a write is in progress, it may return an older value than an earlier read did.
    ///
    /// # Panics
    ///
    /// Panics if `writer` is not one of the processes of `quorums`.
    pub fn regular(quorums: Q, writer: Id) -> Self {
        Self::new(quorums, Some(writer), Reads::Regular)
    }

    /// Creates a process of a single-writer regular register with read repair. A read that gets differing replies
    /// returns immediately, and sends the latest version to every replica that did not reply with it. This lets
    /// replicas that missed a write catch up.
    ///
    /// # Panics
    ///
    /// Panics if `writer` is not one of the processes of `quorums`.
    pub fn repairing(quorums: Q, writer: Id) -> Self {
        Self::new(quorums, Some(writer), Reads::Repairing)
    }

    /// Creates a process. All processes of a register must have the same configuration.
    fn new(quorums: Q, writer: Option<Id>, reads: Reads) -> Self {
        let known = writer.is_none_or(|writer| usize::from(writer) < quorums.processes());
        assert!(known, "the writer's ID must be less than the number of processes ({})", quorums.processes());
        Abd { quorums, writer, reads, values: PhantomData }
    }
}

/// A message between processes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Message<V> {
    /// Phase 1 request, sent to all replicas: asks for their current versions.
    Ask {
        /// The ID of the query.
        query: Query,
    },
    /// Phase 1 reply: a replica's current version.
    Answer {
        /// The ID of the query that this message replies to.
        query: Query,
        /// The latest version that the sender knows.
        version: Option<Version<V>>,
    },
    /// Phase 2 request, sent to the replicas that may lack the version: store it, unless a later one is already stored.
    Store {
        /// The version to store.
        version: Version<V>,
    },
    /// Phase 2 acknowledgment: the sender has persisted this version or a later one. That remains true, so the
    /// acknowledgment counts regardless of which operation, or which incarnation of the receiver, it was sent to.
    Stored {
        /// The timestamp of the acknowledged version.
        timestamp: Timestamp,
    },
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct State<V> {
    /// The durable part of the state, always equal to the contents of stable storage.
    pub replica: Replica<V>,
    /// The number of queries that the process has issued since it last started.
    pub queries: u64,
    /// The pending operation of this process's application, if any.
    pub operation: Option<Operation<V>>,
}

impl<V> State<V> {
    /// Returns the ID of the most recent query.
    pub fn query(&self) -> Query {
        Query { incarnation: self.replica.incarnation, number: self.queries }
    }
}

impl<V: Data, Q: Quorums> Actor for Abd<V, Q> {
    type Msg = Event<Request<V>, Indication<V>, Message<V>>;
    type State = State<V>;
    type Storage = Replica<V>;
    type Timer = ();
    type Random = ();

    fn on_start(&self, _id: Id, storage: &Option<Replica<V>>, out: &mut Out<Self>) -> State<V> {
        link_model::assume("abd", Links::LOSSLESS, out);
        let mut replica = storage.clone().unwrap_or_default();
        replica.incarnation += 1;
        out.save(replica.clone());
        State { replica, queries: 0, operation: None }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State<V>>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        self.handle(id, state, from, event, out);
        // A writer that had not yet stored its own version could use the timestamp again for another value.
        loopback(id, out, |event, out| self.handle(id, state, id, event, out));
    }

    fn name(&self) -> String {
        "ABD".to_string()
    }
}

impl<V: Data, Q: Quorums> Abd<V, Q> {
    /// Handles one event. The registers that extend ABD call this, because they must see its messages to itself.
    #[doc(hidden)]
    pub fn handle(
        &self,
        id: Id,
        state: &mut Cow<State<V>>,
        from: Id,
        event: <Self as Actor>::Msg,
        out: &mut Out<Self>,
    ) {
        let state = state.to_mut();
        match event {
            Event::Request(request) => self.begin(id, state, request, out),
            Event::Wire(Message::Ask { query }) => self.answer(state, from, query, out),
            Event::Wire(Message::Answer { query, version }) => self.collect(id, state, from, query, version, out),
            Event::Wire(Message::Store { version }) => self.store(state, from, version, out),
            Event::Wire(Message::Stored { timestamp }) => self.count(id, state, from, timestamp, out),
            Event::Indication(_) => {}
        }
    }

    fn everyone(&self) -> impl Iterator<Item = Id> + use<V, Q> {
        processes(self.quorums.processes())
    }

    /// Begins an operation: the only writer writes at once, every other process asks for the latest version first.
    fn begin(&self, id: Id, state: &mut State<V>, request: Request<V>, out: &mut Out<Self>) {
        let number = request.number();
        match &request {
            // Without this: mutant request_replaces_pending_one.
            _ if state.operation.is_some() => out.indicate(id, Indication::Refused { number, reason: Refusal::Busy }),
            Request::Write { value, .. } => match self.writer {
                None => self.ask(state, request, out),
                // Without this: mutant non_writer_may_write.
                Some(writer) if writer == id => {
                    let version = next_version(state.replica.timestamp(), id, value.clone());
                    self.spread(state, request, version, ProcessSet::new(), out);
                }
                Some(_) => out.indicate(id, Indication::Refused { number, reason: Refusal::NotTheWriter }),
            },
            Request::Read { .. } => self.ask(state, request, out),
        }
    }

    /// Begins phase 1: queries all replicas for the latest version.
    fn ask(&self, state: &mut State<V>, request: Request<V>, out: &mut Out<Self>) {
        state.queries += 1;
        state.operation = Some(Operation { request, phase: Phase::Asking { answers: Answers::default() } });
        out.wire_all(self.everyone(), &Message::Ask { query: state.query() });
    }

    /// Phase 1 at a replica: replies to a query with its saved version.
    fn answer(&self, state: &State<V>, from: Id, query: Query, out: &mut Out<Self>) {
        out.wire(from, Message::Answer { query, version: state.replica.version.clone() });
    }

    /// Counts a reply. Phase 1 ends once a read quorum has replied, which determines the latest version.
    fn collect(
        &self,
        id: Id,
        state: &mut State<V>,
        from: Id,
        query: Query,
        version: Option<Version<V>>,
        out: &mut Out<Self>,
    ) {
        // Without this: mutants pre_crash_reply_counted, stale_reply_counted.
        if query != state.query() {
            return;
        }
        let Some(Operation { request, phase: Phase::Asking { answers } }) = &mut state.operation else {
            return;
        };
        answers.add(from, version);
        // Without this: mutants half_is_a_quorum, query_uses_write_quorum.
        if !self.quorums.is_read_quorum(answers.from) {
            return;
        }
        let (request, answers) = (request.clone(), answers.clone());
        match (&request, answers.latest) {
            (Request::Write { value, .. }, latest) => {
                let version = next_version(timestamp(&latest), id, value.clone());
                self.spread(state, request, version, ProcessSet::new(), out);
            }
            (Request::Read { .. }, Some(latest))
                if self.reads == Reads::Repairing && answers.holders != answers.from =>
            {
                self.spread(state, request.clone(), latest.clone(), answers.holders, out);
                self.end(id, state, request, Some(latest), out);
            }
            // Without this: mutants half_is_a_quorum, write_back_skipped_on_read_quorum, reads_without_writing_back.
            (Request::Read { .. }, Some(latest))
                if self.reads == Reads::Atomic && !self.quorums.is_write_quorum(answers.holders) =>
            {
                self.spread(state, request, latest, answers.holders, out);
            }
            // Every process holds at least nothing.
            (Request::Read { .. }, latest) => self.end(id, state, request, latest, out),
        }
    }

    /// Begins phase 2: sends a version to all processes but those that are known to hold it.
    ///
    /// A writer is among the recipients, and saves the new version durably before any other process receives it. So a
    /// crash cannot make it reuse a timestamp: the next one exceeds that of its own replica, which is also among the
    /// replies if it queries first.
    fn spread(
        &self,
        state: &mut State<V>,
        request: Request<V>,
        version: Version<V>,
        holders: ProcessSet,
        out: &mut Out<Self>,
    ) {
        let lacking = self.everyone().filter(|process| !holders.contains(*process));
        out.wire_all(lacking, &Message::Store { version: version.clone() });
        state.operation = Some(Operation { request, phase: Phase::Storing { version, holders } });
    }

    /// Phase 2 at a replica: stores a version if it is newer, and always acknowledges it.
    fn store(&self, state: &mut State<V>, from: Id, version: Version<V>, out: &mut Out<Self>) {
        let timestamp = version.timestamp;
        // Without this: mutant version_not_saved.
        if state.replica.adopt(version) {
            out.save(state.replica.clone());
        }
        out.wire(from, Message::Stored { timestamp });
    }

    /// Counts an acknowledgement. When a write quorum holds the version, phase 2 ends: no later operation can miss it.
    fn count(&self, id: Id, state: &mut State<V>, from: Id, timestamp: Timestamp, out: &mut Out<Self>) {
        let Some(Operation { request, phase: Phase::Storing { version, holders } }) = &mut state.operation else {
            return;
        };
        // Without this: mutant stale_ack_counted.
        if timestamp != version.timestamp {
            return;
        }
        holders.insert(from);
        // Without this: mutants half_is_a_quorum, write_uses_read_quorum.
        if self.quorums.is_write_quorum(*holders) {
            let (request, version) = (request.clone(), version.clone());
            self.end(id, state, request, Some(version), out);
        }
    }

    /// Completes the operation, and indicates its result.
    fn end(&self, id: Id, state: &mut State<V>, request: Request<V>, found: Option<Version<V>>, out: &mut Out<Self>) {
        state.operation = None;
        let value = found.map(|version| version.value);
        out.indicate(
            id,
            match request {
                Request::Read { number } => Indication::Value { number, value },
                Request::Write { number, .. } => Indication::Written { number },
            },
        );
    }
}

/// Returns a version by `writer` with a timestamp after `latest`.
fn next_version<V>(latest: Option<Timestamp>, writer: Id, value: V) -> Version<V> {
    Version { timestamp: Timestamp::after(latest, writer), value }
}
