//! Safeness of a register with one writer.
//!
//! Source: lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), §4.1.

use super::{Answer, Call, HistoryChecker, Operation, Regular};
use crate::event::Data;
use crate::rename::Rename;
use stateright::actor::Id;
use std::collections::BTreeSet;

/// An incremental checker for a safe single-writer register: a read that overlaps no write returns the last value
/// written. A write interrupted by a crash stays concurrent forever; a rejected write, until its rejection.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Safe<V> {
    regular: Regular<V>,
    /// The pending reads that have overlapped a write.
    excused: BTreeSet<Call>,
}

impl<V> Default for Safe<V> {
    /// Creates a checker for an empty register.
    fn default() -> Self {
        Safe { regular: Regular::default(), excused: BTreeSet::new() }
    }
}

impl<V: Data> HistoryChecker for Safe<V> {
    type Operation = Operation<V>;
    type Answer = Answer<V>;

    /// # Panics
    ///
    /// Panics if a read with this identifier is pending, or if two writes overlap.
    fn call(&mut self, call: Call, operation: Operation<V>) {
        self.regular.call(call, operation);
        self.excused.extend(self.regular.reads_during_a_write());
    }

    fn answer(&mut self, call: Call, answer: Answer<V>) {
        match answer {
            Answer::Value(_) if self.excused.contains(&call) => self.refuse(call),
            answer => self.regular.answer(call, answer),
        }
    }

    fn refuse(&mut self, call: Call) {
        self.excused.remove(&call);
        self.regular.refuse(call);
    }

    fn crash(&mut self, process: Id) {
        self.excused.retain(|call| call.process != process);
        self.regular.crash(process);
    }

    fn is_satisfied(&self) -> bool {
        self.regular.is_satisfied()
    }

    fn is_idle(&self) -> bool {
        self.regular.is_idle()
    }
}
