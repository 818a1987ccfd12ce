//! A state machine that acts as a register and records the order of its writes.

use super::Value;
use synod::consensus::raft::StateMachine;

/// A register that keeps every written value. A read returns the last.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Journal(pub Vec<Value>);

impl StateMachine for Journal {
    type Command = Option<Value>;
    type Output = Option<Value>;
    type Part = Value;

    fn apply(&mut self, written: &Option<Value>) -> Option<Value> {
        self.0.extend(written);
        self.0.last().copied()
    }

    fn snapshot(&self) -> Vec<Value> {
        self.0.clone()
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p Value>) {
        self.0 = parts.copied().collect();
    }
}
