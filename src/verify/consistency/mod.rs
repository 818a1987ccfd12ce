//! Judges: checkers of histories, which decide whether the answers that applications got are consistent.
//!
//! | judge | for | satisfied when |
//! | --- | --- | --- |
//! | [`Linearizable`] | any [`Object`] | every operation could have happened at one moment between its call and its answer |
//! | [`Regular`] | a register with one writer | every read returns the value that was written last before it began, or one that was being written meanwhile |
//! | [`Safe`] | a register with one writer | every read that overlaps no write returns the value that was written last |
//!
//! These judges belong to systems that are checked. The records of the clients of a running store are judged afterwards
//! by [`linearizable()`], see [`recorded`]; those of any other object, and under weaker models, by [`models`].
//!
//! A judge hears of calls, answers and crashes as they happen, and remembers no more than it needs to judge later
//! events: an answered operation is forgotten, except for its effect on what is still possible. So a judge is as small
//! as the history of a [`System`](crate::system::System) can be, and two histories after which the same may happen are
//! one state. Once a judge is dissatisfied it stays so: no continuation explains the events so far.
//!
//! A process that crashes leaves its open operations without an answer. Each of them may have happened, may still
//! happen at any later time, or may never happen. When the process recovers, it is a new client.
//!
//! ```
//! use stateright::actor::Id;
//! use synod::consistency::{Answer, Call, Judge, Linearizable, Operation, Register};
//!
//! let call = |process, number| Call { process: Id::from(process), number };
//! let (write, read, later) = (call(0, 1), call(1, 1), call(2, 1));
//! let mut judge = Linearizable::new(Register::<u8>::default());
//! judge.call(write, Operation::Write(7));
//! judge.call(read, Operation::Read);
//! judge.answer(read, Answer::Value(Some(7))); // the write has happened, though it is not answered yet
//! assert!(judge.is_satisfied());
//! judge.call(later, Operation::Read);
//! judge.answer(later, Answer::Value(None)); // so nobody may find the register empty any more
//! assert!(!judge.is_satisfied());
//! ```

mod linearizable;
pub mod models;
pub mod recorded;
mod register;
mod regular;
mod safe;
#[cfg(test)]
mod tests;

pub use linearizable::Linearizable;
pub use recorded::linearizable;
pub use register::{Answer, Operation, Register};
pub use regular::Regular;
pub use safe::Safe;

use crate::event::Data;
use crate::rename::Rename;
use stateright::actor::Id;

/// The name of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Call {
    /// The process at which the operation was called.
    pub process: Id,
    /// A number that distinguishes the operation from others that are open at the process.
    pub number: u64,
}

/// A judge of an object: it hears of operations, and decides whether their answers can be explained.
pub trait Judge: Data {
    /// An operation that can be called.
    type Operation: Data;
    /// An answer to a call.
    type Answer: Data;

    /// Notes that an operation is called.
    ///
    /// # Panics
    ///
    /// When an operation of that name is open.
    fn call(&mut self, call: Call, operation: Self::Operation);

    /// Notes that a call is answered. An answer to a call that is not open has no explanation.
    fn answer(&mut self, call: Call, answer: Self::Answer);

    /// Notes that a call is refused: it has had no effect, and will have none. A refusal of a call that is not open has
    /// no explanation.
    fn refuse(&mut self, call: Call);

    /// Notes that a process crashes: its open calls will not be answered.
    fn crash(&mut self, process: Id);

    /// Returns whether the events so far can be explained.
    fn is_satisfied(&self) -> bool;

    /// Returns whether no call is open: each was answered or refused, or its process has crashed.
    fn is_idle(&self) -> bool;
}

/// The sequential specification of an object: its behaviour when one operation happens after the other.
pub trait Object: Data {
    /// An operation on the object.
    type Operation: Data;
    /// An answer of the object.
    type Answer: Data;

    /// Applies an operation; returns the answer.
    fn apply(&mut self, operation: &Self::Operation) -> Self::Answer;

    /// Returns whether an operation leaves every object as it is, so that later answers do not depend on whether it has
    /// happened.
    fn changes_nothing(operation: &Self::Operation) -> bool;

    /// Returns whether the object can come to give this answer to an operation: at once, or after some of the others, in any order. It may say
    /// yes too often, and never no: the sooner it says no, the faster [recorded histories](models) are judged.
    fn could_answer<'a>(
        &self,
        operation: &Self::Operation,
        answer: &Self::Answer,
        others: impl Iterator<Item = &'a Self::Operation>,
    ) -> bool {
        let _ = (operation, answer, others);
        true
    }

    /// Returns whether this state is of no use to an operation, which has to get this answer if there is one. States that are of no use to
    /// any of some operations have to allow the same orders of them, and are searched as one: such as texts that are replaced before anybody
    /// reads them. It may say no too often, and never yes.
    fn is_useless_to(&self, operation: &Self::Operation, answer: Option<&Self::Answer>) -> bool {
        let _ = (operation, answer);
        false
    }

    /// Returns whether an answer tells that another operation has happened before. If not, the answer would have been the same without it.
    /// `None` where neither is certain: then [causal consistency](models::Model::Causal) cannot be judged, and violations are explained with
    /// more operations than necessary.
    fn tells_of(operation: &Self::Operation, answer: &Self::Answer, other: &Self::Operation) -> Option<bool> {
        let _ = (operation, answer, other);
        None
    }
}
