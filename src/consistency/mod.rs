//! Consistency checkers: decide whether a history of operations is linearizable, or satisfies a weaker model.
//!
//! - [`Linearizable`], for any [`Object`]: every operation takes effect atomically between its invocation and response.
//! - [`Regular`], for a single-writer register: a read returns the last value written before it began, or the value of
//!   a concurrent write.
//! - [`Safe`], for a single-writer register: a read that overlaps no write returns the last value written.
//!
//! These are incremental checkers ([`HistoryChecker`]s), for use in model checking. To check a history recorded from a
//! running key-value store, use [`linearizable()`] in [`recorded`]. For other objects and weaker models, use
//! [`models`]. For a memory with locks, use [`release`].
//!
//! An incremental checker receives invocations (*calls*), responses (*answers*) and crashes as they occur. It keeps
//! only what later events depend on, so it makes a compact history for a [`System`](crate::system::System): histories
//! that allow the same futures are one state. A violation is permanent.
//!
//! A crash leaves the process's pending operations without a response. Each may have taken effect, may do so at any
//! later time, or may never do so. A recovered process counts as a new client.
//!
//! ```
//! use stateright::actor::Id;
//! use synod::consistency::{Answer, Call, HistoryChecker, Linearizable, Operation, Register};
//!
//! let call = |process, number| Call { process: Id::from(process), number };
//! let (write, read, later) = (call(0, 1), call(1, 1), call(2, 1));
//! let mut checker = Linearizable::new(Register::<u8>::default());
//! checker.call(write, Operation::Write(7));
//! checker.call(read, Operation::Read);
//! checker.answer(read, Answer::Value(Some(7))); // the pending write has taken effect
//! assert!(checker.is_satisfied());
//! checker.call(later, Operation::Read);
//! checker.answer(later, Answer::Value(None)); // so a later read must not find it empty
//! assert!(!checker.is_satisfied());
//! ```
#![doc(alias = "linearizability", alias = "jepsen")]

mod linearizable;
pub mod models;
pub mod recorded;
mod register;
mod regular;
pub mod release;
mod safe;
mod search;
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

/// The identifier of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Call {
    /// The process at which the operation was called.
    pub process: Id,
    /// A number that is unique among the pending operations of the process.
    pub number: u64,
}

/// An incremental consistency checker: it receives the events of a history and reports whether they are consistent.
pub trait HistoryChecker: Data {
    /// An operation that can be called.
    type Operation: Data;
    /// An answer to a call.
    type Answer: Data;

    /// Records the invocation of an operation.
    ///
    /// # Panics
    ///
    /// Panics if an operation with this identifier is pending.
    fn call(&mut self, call: Call, operation: Self::Operation);

    /// Records a response. A response to an operation that is not pending is a violation.
    fn answer(&mut self, call: Call, answer: Self::Answer);

    /// Records that an operation was rejected and never takes effect. Rejecting an operation that is not pending is a
    /// violation.
    fn refuse(&mut self, call: Call);

    /// Records a crash. The process's pending operations never get a response.
    fn crash(&mut self, process: Id);

    /// Returns `true` if the history so far is consistent.
    fn is_satisfied(&self) -> bool;

    /// Returns `true` if every operation has completed, was rejected, or belongs to a crashed process.
    fn is_idle(&self) -> bool;
}

/// The sequential specification of an object: its behavior when operations run one at a time.
pub trait Object: Data {
    /// An operation on the object.
    type Operation: Data;
    /// An answer of the object.
    type Answer: Data;

    /// Applies an operation; returns the answer.
    fn apply(&mut self, operation: &Self::Operation) -> Self::Answer;

    /// Returns `true` if the operation is read-only in every state.
    fn changes_nothing(operation: &Self::Operation) -> bool;

    /// Returns whether `operation` could return `answer`, now or after some of `others` in any order.
    ///
    /// This prunes the search of [recorded histories](models). A wrong `true` only costs time; `false` must be certain.
    fn could_answer<'a>(
        &self,
        operation: &Self::Operation,
        answer: &Self::Answer,
        others: impl Iterator<Item = &'a Self::Operation>,
    ) -> bool {
        let _ = (operation, answer, others);
        true
    }

    /// Returns whether this state is irrelevant to `operation`, which must return `answer` if one is given.
    ///
    /// The search merges states that are irrelevant to all remaining operations, such as texts that are overwritten
    /// before any read. Such states must allow the same orders of those operations. A wrong `false` only costs time;
    /// `true` must be certain.
    fn is_useless_to(&self, operation: &Self::Operation, answer: Option<&Self::Answer>) -> bool {
        let _ = (operation, answer);
        false
    }

    /// Returns whether `operation` observed `other`: `Some(true)` if `answer` shows that `other` came first,
    /// `Some(false)` if the response would be the same without it, and `None` if neither is certain.
    ///
    /// With `None`, [causal consistency](models::Model::Causal) cannot be checked, and reports of violations list more
    /// operations than necessary.
    fn tells_of(operation: &Self::Operation, answer: &Self::Answer, other: &Self::Operation) -> Option<bool> {
        let _ = (operation, answer, other);
        None
    }
}
