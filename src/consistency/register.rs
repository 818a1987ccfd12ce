//! The sequential specification of a register.

use super::Object;
use crate::rename::Rename;

/// A read/write register. It holds `None` until the first write.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Register<V>(pub Option<V>);

/// An operation on a register.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub enum Operation<V> {
    /// Returns the value.
    Read,
    /// Replaces the value.
    Write(V),
}

/// A register's response.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub enum Answer<V> {
    /// The value that a read returned.
    Value(Option<V>),
    /// A write completed.
    Written,
}

impl<V> Default for Register<V> {
    fn default() -> Self {
        Register(None)
    }
}

impl<V: crate::event::Data> Object for Register<V> {
    type Operation = Operation<V>;
    type Answer = Answer<V>;

    fn apply(&mut self, operation: &Operation<V>) -> Answer<V> {
        match operation {
            Operation::Read => Answer::Value(self.0.clone()),
            Operation::Write(value) => {
                self.0 = Some(value.clone());
                Answer::Written
            }
        }
    }

    fn changes_nothing(operation: &Operation<V>) -> bool {
        *operation == Operation::Read
    }

    fn could_answer<'a>(
        &self,
        _: &Operation<V>,
        answer: &Answer<V>,
        mut others: impl Iterator<Item = &'a Operation<V>>,
    ) -> bool {
        let writes = |operation: &Operation<V>| match (operation, answer) {
            (Operation::Write(value), Answer::Value(Some(wanted))) => value == wanted,
            _ => false,
        };
        match answer {
            Answer::Value(value) => *value == self.0 || others.any(writes),
            Answer::Written => true,
        }
    }

    fn tells_of(_: &Operation<V>, answer: &Answer<V>, other: &Operation<V>) -> Option<bool> {
        Some(match (answer, other) {
            (Answer::Value(Some(value)), Operation::Write(written)) => value == written,
            _ => false,
        })
    }
}
