//! [ABD](super::abd) with fast reads: a process announces each version that has reached a write quorum, and a read that
//! finds an announced version skips the write-back.
//!
//! Use it instead of ABD when reads are much more frequent than writes.
//!
//! ```
//! use synod::register::{Indication, Request, abd_fast_reads::AbdFastReads};
//! use synod::{by_hand::Cluster, quorum::Majority};
//!
//! let mut cluster = Cluster::new(vec![AbdFastReads::many_writers(Majority::new(5)); 5]);
//! cluster.request(0, Request::Write { number: 1, value: "tea" });
//! cluster.settle_but(|_, to| to == 1 || to == 2); // Two replicas miss the write.
//! cluster.request(4, Request::Read { number: 2 });
//! assert_eq!(cluster.settle(), 8); // Four queries and four replies, but no write-back.
//! assert_eq!(cluster.indications(4), [Indication::Value { number: 2, value: Some("tea") }]);
//! ```
//!
//! **Guarantees**:
//!
//! - `atomicity`: reads and writes are always atomic.
//! - `termination`: every operation of a process that stays up completes, provided that a read quorum and a write
//!   quorum stay up and their messages arrive.
//!
//! **Model**: as for atomic ABD. If an announcement is lost in the network or in a crash, a read may take an extra
//! round trip.
//!
//! **Faults**: crash, restart, duplication, reordering.
//!
//! **Source**: Lynch, MIT 6.852 (2009), class 23, the optimization of ABD's reads.
//!
//! **Cost** with n processes: n-1 extra messages for each write and each write-back. A read of an announced version
//! takes one round trip, however few replies contain that version. This helps only with four or more replicas: with
//! three, the reader and one replica that holds the version already form a majority.
//!
//! **Checked by** systems of two to four processes, with crashes and recoveries; conformance of its steps with one
//! writer to `tla/register/AbdFastReads.tla`, and of the indications to `tla/register/Histories.tla`; and mutation
//! testing. [Counterexamples](crate::counterexamples::abd_fast_reads) show what it does not guarantee.

#![doc(alias("fast reads"))]

use crate::event::{Data, Emit, Event, loopback, processes};
use crate::quorum::Quorums;
use crate::register::abd::{self, Abd, Operation, Phase, Replica, Timestamp};
use crate::register::{Indication, Request};
use crate::rename::Rename;
use crate::stack::inner;
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::convert::identity;

/// A process of an atomic register with values `V` and quorum system `Q` that announces its completed writes.
#[derive(Clone, Debug)]
pub struct AbdFastReads<V, Q> {
    processes: usize,
    register: Abd<V, Q>,
}

impl<V, Q: Quorums> AbdFastReads<V, Q> {
    /// Creates a process of a single-writer register. Only `writer` may write.
    ///
    /// # Panics
    ///
    /// Panics if `writer` is not one of the processes of `quorums`.
    pub fn one_writer(quorums: Q, writer: Id) -> Self {
        AbdFastReads { processes: quorums.processes(), register: Abd::one_writer(quorums, writer) }
    }

    /// Creates a process of a multi-writer register. Every process may write.
    pub fn many_writers(quorums: Q) -> Self {
        AbdFastReads { processes: quorums.processes(), register: Abd::many_writers(quorums) }
    }
}

/// A message between processes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename, Serialize, Deserialize)]
pub enum Message<V> {
    /// A message of the underlying ABD register.
    Register(abd::Message<V>),
    /// An announcement to all processes: a write quorum holds the version with this timestamp, or later versions.
    Complete(Timestamp),
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct State<V> {
    /// The state of the underlying ABD register.
    pub register: abd::State<V>,
    /// The latest timestamp that was announced to this process.
    pub complete: Option<Timestamp>,
}

impl<V: Data, Q: Quorums> Actor for AbdFastReads<V, Q> {
    type Msg = Event<Request<V>, Indication<V>, Message<V>>;
    type State = State<V>;
    type Storage = Replica<V>;
    type Timer = ();
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<Replica<V>>, out: &mut Out<Self>) -> State<V> {
        let mut commands = Out::new();
        let register = self.register.on_start(id, storage, &mut commands);
        inner::forward(id, commands, out, Message::Register, identity);
        State { register, complete: None }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State<V>>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        self.handle(id, state, from, event, out);
        // As in ABD, a writer must store its own version before it chooses another timestamp.
        loopback(id, out, |event, out| self.handle(id, state, id, event, out));
    }

    fn name(&self) -> String {
        "ABD with announced writes".to_string()
    }
}

impl<V: Data, Q: Quorums> AbdFastReads<V, Q> {
    fn handle(&self, id: Id, state: &mut Cow<State<V>>, from: Id, event: <Self as Actor>::Msg, out: &mut Out<Self>) {
        let State { register, complete } = state.to_mut();
        let event = match event {
            Event::Request(request) => Event::Request(request),
            Event::Wire(Message::Register(message)) => Event::Wire(message),
            Event::Wire(Message::Complete(timestamp)) => {
                *complete = Some(timestamp).max(*complete);
                return;
            }
            Event::Indication(_) => return,
        };
        let was_storing = match &register.operation {
            Some(Operation { phase: Phase::Storing { version, .. }, .. }) => Some(version.timestamp),
            _ => None,
        };
        let commands = inner::handle(register, |register, out| self.register.handle(id, register, from, event, out));
        match (was_storing, &register.operation) {
            // Without this: mutant stale_announcement_accepted.
            (None, Some(Operation { request, phase: Phase::Storing { version, .. } }))
                if Some(version.timestamp) <= *complete =>
            {
                // Skip the commands that begin phase 2: this version or a later one is already complete.
                out.indicate(id, request.answer(Some(version.value.clone())));
                register.operation = None;
                return;
            }
            (Some(timestamp), None) => out.wire_all(processes(self.processes), &Message::Complete(timestamp)),
            _ => {}
        }
        inner::forward(id, commands, out, Message::Register, identity);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::by_hand::Cluster;
    use crate::by_hand::without_loopback;
    use crate::quorum::Majority;
    use crate::step::Input;

    #[test]
    fn a_read_skips_the_write_back_of_the_latest_announced_version() {
        let mut cluster = Cluster::new(vec![AbdFastReads::one_writer(Majority::new(5), Id::from(0)); 5]);
        // Processes 1 and 2 miss both writes, and process 1 gets the announcements in reverse order.
        let mut announcements = Vec::new();
        for number in [1, 2] {
            cluster.request(0, Request::Write { number, value: number });
            while let Some((_, to, message)) = cluster.in_flight.front() {
                match (to, message) {
                    (1, Message::Complete(_)) => announcements.extend(cluster.in_flight.pop_front()),
                    (1 | 2, _) => _ = cluster.in_flight.pop_front(),
                    _ => cluster.deliver(0),
                }
            }
        }
        cluster.in_flight.extend(announcements.into_iter().rev());
        assert_eq!(cluster.settle(), 2);
        cluster.request(1, Request::Read { number: 3 });
        assert_eq!(cluster.settle(), 2 * 4, "one query to each other process, and its reply");
        assert_eq!(cluster.told[1], [Indication::Value { number: 3, value: Some(2) }]);
    }

    #[test]
    fn a_process_handles_its_own_messages() {
        let actor = AbdFastReads::one_writer(crate::quorum::Majority::new(1), 0.into());
        let inputs = [Input::Request(Request::Write { number: 1, value: 7 })];
        assert!(matches!(without_loopback(&actor, 1, &inputs)[..], [Indication::Written { number: 1 }]));
    }
}
