//! Byzantine safe register with masking quorums, without signatures: [ABD](super::abd) runs on masking quorums, and a
//! read accepts a version only if more than f replicas report it.
//!
//! Use it when replicas may be compromised and signatures are not available.
//!
//! ```
//! use synod::by_hand::Cluster;
//! use synod::register::{Indication, Request, masking::Masking};
//!
//! assert!(Masking::<&str>::new(4, 1, 0.into()).is_err()); // Masking one Byzantine replica takes five.
//! let mut cluster = Cluster::new(vec![Masking::new(5, 1, 0.into())?; 5]);
//! cluster.crash(4);
//! cluster.request(0, Request::Write { number: 1, value: "tea" });
//! cluster.settle();
//! cluster.request(1, Request::Read { number: 2 });
//! cluster.settle();
//! assert_eq!(cluster.indications(1), [Indication::Value { number: 2, value: Some("tea") }]);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! **Guarantees**:
//!
//! - `safeness`: a read by a correct process returns the last written value if it overlaps no write.
//! - `no creation`: a read that overlaps a write returns some value that was written, or no value.
//! - `termination`: all operations of correct processes complete.
//!
//! **Model**: as for ABD, with authenticated links. Up to f of n > 4f processes may be Byzantine, but the writer must
//! not be.
//!
//! **Faults**: crash, restart, Byzantine, duplication, reordering.
//!
//! **Source**: lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), §6.1.2.
//!
//! **Cost**: as for regular ABD, with quorums of more than (n + 2f) / 2 processes.
//!
//! **Bad input**: the constructor returns an error if there are too many Byzantine processes for the group size. A
//! store request from any process other than the writer is ignored, and so is a replica's second reply to a query.
//!
//! **Checked by** systems of two to five processes, with restarts or a Byzantine process; conformance of its steps to
//! `tla/register/Masking.tla`, and of the indications to `tla/register/Histories.tla`; the harness
//! `proofs/register/masking.rs`; and mutation testing. [Counterexamples](crate::counterexamples::masking) show what it
//! does not guarantee.

#![doc(alias("Byzantine masking quorum"))]

use crate::event::{Data, Event, loopback};
use crate::quorum::{Byzantine, QuorumError};
use crate::register::abd::{self, Abd, Message, Operation, Phase, Replica, Version};
use crate::register::{Indication, Request};
use crate::stack::inner;
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::convert::identity;

/// A process of a Byzantine safe register with values `V`.
#[derive(Clone, Debug)]
pub struct Masking<V> {
    register: Abd<V, Byzantine>,
    writer: Id,
    faulty: usize,
}

impl<V> Masking<V> {
    /// Creates one process in a group of `processes`, of which up to `faulty` may be Byzantine.
    ///
    /// # Errors
    ///
    /// Returns an error unless `processes > 4 * faulty`.
    ///
    /// # Panics
    ///
    /// Panics if `writer` is not one of the processes.
    pub fn new(processes: usize, faulty: usize, writer: Id) -> Result<Self, QuorumError> {
        Ok(Masking { register: Abd::regular(Byzantine::masking(processes, faulty)?, writer), writer, faulty })
    }
}

/// Returns the greatest element that occurs more than `faulty` times in `answers`, if any. With at most `faulty`
/// Byzantine processes, at least one correct process reported it.
pub fn vouched<T: Ord>(answers: &[T], faulty: usize) -> Option<&T> {
    answers.iter().filter(|answer| answers.iter().filter(|other| other == answer).count() > faulty).max()
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<V> {
    /// The state of the underlying ABD register.
    pub register: abd::State<V>,
    /// The versions reported so far in the replies to the pending read, sorted.
    pub told: Vec<Version<V>>,
}

impl<V: Data> Actor for Masking<V> {
    type Msg = Event<Request<V>, Indication<V>, Message<V>>;
    type State = State<V>;
    type Storage = Replica<V>;
    type Timer = ();
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<Replica<V>>, out: &mut Out<Self>) -> State<V> {
        let mut commands = Out::new();
        let register = self.register.on_start(id, storage, &mut commands);
        inner::forward(id, commands, out, identity, identity);
        State { register, told: Vec::new() }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State<V>>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        self.handle(id, state, from, event, out);
        // As in ABD, a writer must store its own version before it chooses another timestamp.
        loopback(id, out, |event, out| self.handle(id, state, id, event, out));
    }

    fn name(&self) -> String {
        "Masking register".to_string()
    }
}

impl<V: Data> Masking<V> {
    fn handle(
        &self,
        id: Id,
        state: &mut Cow<State<V>>,
        from: Id,
        mut event: <Self as Actor>::Msg,
        out: &mut Out<Self>,
    ) {
        let State { register, told } = state.to_mut();
        match (&mut event, &register.operation) {
            // Without this: mutant accepts_store_from_non_writer.
            (Event::Wire(Message::Store { .. }), _) if from != self.writer => return,
            (
                Event::Wire(Message::Answer { query, version }),
                Some(Operation { phase: Phase::Asking { answers }, .. }),
            ) => {
                // Without this: mutant duplicate_replies_counted.
                if *query != register.query() || answers.from.contains(from) {
                    return;
                }
                // ABD counts the answer, and does not see its version.
                told.extend(version.take());
                told.sort();
            }
            _ => {}
        }
        let commands = inner::handle(register, |register, out| self.register.handle(id, register, from, event, out));
        inner::forward(id, commands, out, identity, |indication| match indication {
            Indication::Value { number, .. } => {
                Indication::Value { number, value: vouched(told, self.faulty).map(|version| version.value.clone()) }
            }
            other => other,
        });
        if register.operation.is_none() {
            told.clear();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::by_hand::without_loopback;
    use crate::step::Input;

    #[test]
    fn a_process_handles_its_own_messages() {
        let actor = Masking::new(1, 0, 0.into()).unwrap();
        let inputs = [Input::Request(Request::Write { number: 1, value: 7 })];
        assert!(matches!(without_loopback(&actor, 1, &inputs)[..], [Indication::Written { number: 1 }]));
    }
}
