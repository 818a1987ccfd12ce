//! A state machine that serves as a register, and shows in which order it was written.

use super::Value;
use synod::consensus::raft::StateMachine;

/// Keeps all that was written, and answers with the last.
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
