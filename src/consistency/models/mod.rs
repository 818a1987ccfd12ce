//! Consistency models: checks recorded histories of any [`Object`] against nine models.
//!
//! A history satisfies a model if its operations have an order (or one order per view) that produces the recorded
//! responses and preserves what the model requires:
//!
//! | model | orders | must preserve |
//! | --- | --- | --- |
//! | [`Model::Linearizable`], [`Model::StrictlySerializable`] | one | real-time order |
//! | [`Model::Sequential`] | one | each client's order |
//! | [`Model::Serializable`] | one | nothing |
//! | [`Model::Causal`] | one per client | each client's order, and writes before the reads that observe them |
//! | [`Model::Fifo`] | one per client | each client's order |
//! | [`Model::ReadYourWrites`] | one per client | the client's writes before its later operations |
//! | [`Model::Regular`] | one per read | real-time order |
//! | [`Model::Safe`] | one per read that overlaps no write | real-time order |
//!
//! A client's order must produce only that client's responses. For a [`Register`](super::Register) these are the usual
//! definitions. [`recorded`](super::recorded) runs the same search with more pruning, for single-key operations on a
//! key-value store.
//!
//! Eventual consistency constrains only the end of a history, so it is not a [`Model`]: use [`check_eventual`].
//!
//! ```
//! use synod::consistency::Object;
//! use synod::consistency::models::{Finding, Model, Recorded, check_history};
//!
//! /// A counter, which is increased by one, or read.
//! #[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
//! struct Counter(u64);
//!
//! #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
//! enum Operation {
//!     Increase,
//!     Read,
//! }
//!
//! impl Object for Counter {
//!     type Operation = Operation;
//!     type Answer = u64;
//!
//!     fn apply(&mut self, operation: &Operation) -> u64 {
//!         self.0 += u64::from(*operation == Operation::Increase);
//!         self.0
//!     }
//!
//!     fn changes_nothing(operation: &Operation) -> bool {
//!         *operation == Operation::Read
//!     }
//! }
//!
//! // Client 1 increments the counter, and client 2 later reads 0.
//! let history: [Recorded<Counter>; 2] = [
//!     Recorded { client: 1, operation: Operation::Increase, called: 0, answered: Some((1, 1)) },
//!     Recorded { client: 2, operation: Operation::Read, called: 2, answered: Some((3, 0)) },
//! ];
//! let check = |model| check_history(&Counter::default(), &history, model);
//! assert!(matches!(check(Model::Linearizable), Ok(Finding::Violated(_))));
//! assert_eq!(check(Model::Sequential), Ok(Finding::Satisfied));
//! ```
//!
//! Sources: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 7.2; Ahamad et al., *Causal Memory:
//! Definitions, Implementation, and Programming* (1995); Lipton and Sandberg, *PRAM: A Scalable Shared Memory* (1988);
//! Lamport, *On Interprocess Communication* (1986).

mod eventual;
mod objects;
#[cfg(test)]
mod tests;
mod views;
mod violation;

pub use eventual::{check_eventual, final_reads};
pub use violation::Violation;

use super::Object;
use super::search::Found;
use objects::find_order;
use std::fmt;
use views::views;

/// The number of search states that [`check_history`] visits before it gives up.
pub const POSITIONS: u64 = 10_000_000;

/// A recorded client operation.
///
/// All timestamps must come from one clock, such as nanoseconds or event sequence numbers. A response and an invocation
/// with the same timestamp are concurrent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Recorded<O: Object> {
    /// The client. Its concurrent operations are unordered.
    pub client: u64,
    /// The operation.
    pub operation: O::Operation,
    /// The invocation time.
    pub called: u64,
    /// The response time and the response. `None` means that the outcome is unknown: the operation may take effect at
    /// any time after its invocation, or never. Omit operations that definitely had no effect.
    pub answered: Option<(u64, O::Answer)>,
}

/// A model of consistency.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Model {
    /// Every operation takes effect atomically between its invocation and response.
    Linearizable,
    /// Linearizability for transactions on several objects.
    StrictlySerializable,
    /// All clients see one order, which preserves each client's own order.
    Sequential,
    /// Transactions have the same effect as some serial order.
    Serializable,
    /// No client sees an effect without its causes.
    Causal,
    /// All clients see each client's writes in the order it issued them. Also called PRAM consistency.
    Fifo,
    /// Each client sees its own writes.
    ReadYourWrites,
    /// A read returns the last value written before it began, or the value of a concurrent write.
    Regular,
    /// A read that overlaps no write returns the last value written. Other reads may return anything.
    Safe,
}

impl Model {
    /// All models.
    pub const ALL: [Model; 9] = [
        Model::Linearizable,
        Model::StrictlySerializable,
        Model::Sequential,
        Model::Serializable,
        Model::Causal,
        Model::Fifo,
        Model::ReadYourWrites,
        Model::Regular,
        Model::Safe,
    ];

    /// Returns "linearizable", "strictly-serializable", "sequential", "serializable", "causal", "fifo",
    /// "read-your-writes", "regular" or "safe".
    pub fn name(self) -> &'static str {
        match self {
            Model::Linearizable => "linearizable",
            Model::StrictlySerializable => "strictly-serializable",
            Model::Sequential => "sequential",
            Model::Serializable => "serializable",
            Model::Causal => "causal",
            Model::Fifo => "fifo",
            Model::ReadYourWrites => "read-your-writes",
            Model::Regular => "regular",
            Model::Safe => "safe",
        }
    }

    /// Returns whether an operation must precede those that are invoked after its response.
    fn respects_real_time(self) -> bool {
        matches!(self, Model::Linearizable | Model::StrictlySerializable | Model::Regular | Model::Safe)
    }
}

/// The result of checking a history.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Finding {
    /// The history satisfies the model.
    Satisfied,
    /// The history violates the model.
    Violated(Violation),
    /// The search reached its limit on states, or the default limit on memory.
    Undecided {
        /// The limit on search states.
        positions: u64,
    },
}

/// The error for a history that cannot be checked.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Unjudged {
    /// An operation was answered before it was called.
    AnsweredBeforeCalled {
        /// The index of its record in the history.
        record: usize,
    },
    /// A response could stem from several operations, or the object does not say from which, so causality is unknown.
    Ambiguous {
        /// The index of its record in the history.
        record: usize,
    },
    /// No read follows the last update, so the history does not show whether the replicas converged.
    NoFinalRead,
}

impl fmt::Display for Unjudged {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Unjudged::AnsweredBeforeCalled { record } => {
                write!(f, "operation {record} was answered before it was called: use one clock for all clients")
            }
            Unjudged::Ambiguous { record } => write!(
                f,
                "cannot determine which write operation {record} observed: to check causal consistency, each value \
                 must be written once"
            ),
            Unjudged::NoFinalRead => f.write_str(
                "no read follows the last update: to check eventual consistency, stop the updates, let the replicas \
                 settle, and read from each",
            ),
        }
    }
}

impl std::error::Error for Unjudged {}

/// Checks a history against `model`, starting from the object state `first`.
///
/// A history of n operations, k of them concurrent, has up to n · 2ᵏ search states, but usually far fewer. The result
/// is [`Finding::Undecided`] if the search exceeds [`POSITIONS`].
///
/// # Errors
///
/// Returns an error if a response precedes its invocation, or if the model needs causal information that is ambiguous.
pub fn check_history<O: Object>(first: &O, history: &[Recorded<O>], model: Model) -> Result<Finding, Unjudged> {
    check_history_within(first, history, model, POSITIONS)
}

/// Like [`check_history`], with a limit of `positions` search states. Minimizing a violation may use as many again.
///
/// # Errors
///
/// Returns an error if the history cannot be checked; see [`check_history`].
pub fn check_history_within<O: Object>(
    first: &O,
    history: &[Recorded<O>],
    model: Model,
    positions: u64,
) -> Result<Finding, Unjudged> {
    let known = in_invocation_order(history)?;
    let mut allowance = positions;
    match explain(first, &known, model, &mut allowance)? {
        Found::Order => Ok(Finding::Satisfied),
        Found::Exceeded => Ok(Finding::Undecided { positions }),
        Found::None => {
            allowance = positions;
            Ok(Finding::Violated(violation::of(first, known, model, &mut allowance)))
        }
    }
}

/// Like [`check_history_within`], but does not look for the conflicting operations, which often takes longer than the
/// verdict. Returns `None` if the search exceeds `max_states` or the default limit on memory.
///
/// # Errors
///
/// Returns an error if the history cannot be checked; see [`check_history`].
pub fn satisfies<O: Object>(
    first: &O,
    history: &[Recorded<O>],
    model: Model,
    mut max_states: u64,
) -> Result<Option<bool>, Unjudged> {
    let found = explain(first, &in_invocation_order(history)?, model, &mut max_states)?;
    Ok((found != Found::Exceeded).then_some(found == Found::Order))
}

fn in_invocation_order<O: Object>(history: &[Recorded<O>]) -> Result<Vec<Known<'_, O>>, Unjudged> {
    reject_early_answers(history)?;
    let mut known: Vec<Known<O>> = history.iter().enumerate().map(Known::new).collect();
    known.sort_by_key(|known| known.called);
    Ok(known)
}

fn reject_early_answers<O: Object>(history: &[Recorded<O>]) -> Result<(), Unjudged> {
    let is_early = |recorded: &Recorded<O>| recorded.answered.as_ref().is_some_and(|(at, _)| *at < recorded.called);
    history.iter().position(is_early).map_or(Ok(()), |record| Err(Unjudged::AnsweredBeforeCalled { record }))
}

/// An operation as seen in a prefix of the history, where it may still be pending.
#[derive(Debug)]
struct Known<'a, O: Object> {
    record: usize,
    client: u64,
    operation: &'a O::Operation,
    called: u64,
    answered: Option<(u64, &'a O::Answer)>,
}

impl<O: Object> Clone for Known<'_, O> {
    fn clone(&self) -> Self {
        Known { ..*self }
    }
}

impl<'a, O: Object> Known<'a, O> {
    fn new((record, recorded): (usize, &'a Recorded<O>)) -> Self {
        let Recorded { client, operation, called, answered } = recorded;
        let answered = answered.as_ref().map(|(at, answer)| (*at, answer));
        Known { record, client: *client, operation, called: *called, answered }
    }

    fn changes_nothing(&self) -> bool {
        O::changes_nothing(self.operation)
    }
}

/// Searches for an order for each view.
fn explain<O: Object>(first: &O, history: &[Known<O>], model: Model, allowance: &mut u64) -> Result<Found, Unjudged> {
    for view in views(history, model)? {
        match find_order(first, history, &view, allowance) {
            Found::Order => {}
            Found::None => return Ok(Found::None),
            // The remaining views would each be prepared only to exceed the limit too.
            Found::Exceeded => return Ok(Found::Exceeded),
        }
    }
    Ok(Found::Order)
}
