//! Regularity of a register with one writer.
//!
//! Source: lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), §4.1; Lamport, *On Interprocess
//! Communication* (1986).

use super::{Answer, Call, HistoryChecker, Operation};
use crate::event::Data;
use crate::rename::Rename;
use stateright::actor::Id;
use std::collections::{BTreeMap, BTreeSet};

/// An incremental checker for a regular single-writer register: a read returns the last value written before it began,
/// or the value of a concurrent write. A write interrupted by a crash stays concurrent forever.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Regular<V> {
    /// The value of the last completed write; `None` before the first.
    last: Option<V>,
    /// The pending write.
    writing: Option<Write<V>>,
    /// The values of writes that a crash interrupted.
    cut_off: BTreeSet<V>,
    /// The pending reads, each with every value that `last` has had since it began.
    reading: BTreeMap<Call, BTreeSet<Option<V>>>,
    satisfied: bool,
}

/// A pending write.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
struct Write<V> {
    call: Call,
    value: V,
    /// Whether a read has returned the value while only this write justified it. Then the write can't be refused any
    /// more.
    seen: bool,
}

impl<V> Default for Regular<V> {
    /// Creates a checker for an empty register.
    fn default() -> Self {
        let (cut_off, reading) = (BTreeSet::new(), BTreeMap::new());
        Regular { last: None, writing: None, cut_off, reading, satisfied: true }
    }
}

impl<V: Data> Regular<V> {
    /// Returns whether a read may return `value`, if `since` holds every value that `last` has had during the read.
    fn allows(&mut self, since: &BTreeSet<Option<V>>, value: &Option<V>) -> bool {
        if since.contains(value) || value.as_ref().is_some_and(|value| self.cut_off.contains(value)) {
            return true;
        }
        match &mut self.writing {
            Some(write) if Some(&write.value) == value.as_ref() => {
                write.seen = true;
                true
            }
            _ => false,
        }
    }

    /// Returns the pending reads, if a write is pending or was interrupted by a crash.
    pub(super) fn reads_during_a_write(&self) -> impl Iterator<Item = Call> {
        self.reading.keys().copied().filter(|_| self.writing.is_some() || !self.cut_off.is_empty())
    }

    /// Removes and returns the pending write, if it is `call`.
    fn end_write(&mut self, call: Call) -> Option<Write<V>> {
        self.writing.take_if(|write| write.call == call)
    }
}

impl<V: Data> HistoryChecker for Regular<V> {
    type Operation = Operation<V>;
    type Answer = Answer<V>;

    /// # Panics
    ///
    /// Panics if a read with this identifier is pending, or if two writes overlap.
    fn call(&mut self, call: Call, operation: Operation<V>) {
        let fresh = match operation {
            Operation::Read => self.reading.insert(call, BTreeSet::from([self.last.clone()])).is_none(),
            Operation::Write(value) => self.writing.replace(Write { call, value, seen: false }).is_none(),
        };
        assert!(fresh, "{call:?} is already pending, or another write is: the register must have a single writer");
    }

    fn answer(&mut self, call: Call, answer: Answer<V>) {
        self.satisfied &= match answer {
            Answer::Value(value) => self.reading.remove(&call).is_some_and(|since| self.allows(&since, &value)),
            Answer::Written => match self.end_write(call) {
                Some(write) => {
                    self.last = Some(write.value);
                    self.reading.values_mut().for_each(|since| _ = since.insert(self.last.clone()));
                    true
                }
                None => false,
            },
        };
    }

    fn refuse(&mut self, call: Call) {
        self.satisfied &= self.reading.remove(&call).is_some() || self.end_write(call).is_some_and(|write| !write.seen);
    }

    fn crash(&mut self, process: Id) {
        self.reading.retain(|call, _| call.process != process);
        let cut_off = self.writing.take_if(|write| write.call.process == process);
        self.cut_off.extend(cut_off.map(|write| write.value));
    }

    fn is_satisfied(&self) -> bool {
        self.satisfied
    }

    fn is_idle(&self) -> bool {
        self.writing.is_none() && self.reading.is_empty()
    }
}
