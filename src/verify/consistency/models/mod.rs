//! Judging recorded histories of any [`Object`], under nine models of consistency.
//!
//! A history satisfies a model if there is an order of its operations, or one for each view, in which the object gives the answers that were
//! got, and which keeps what the model asks for:
//!
//! | model | orders | which keep |
//! | --- | --- | --- |
//! | [`Linearizable`](Model::Linearizable), [`StrictlySerializable`](Model::StrictlySerializable) | one | that an operation that was answered comes before all that were called later |
//! | [`Sequential`](Model::Sequential) | one | the order of each client |
//! | [`Serializable`](Model::Serializable) | one | nothing |
//! | [`Causal`](Model::Causal) | one for each client, with the answers that it got | the order of each client, and what an answer tells of comes before it |
//! | [`Fifo`](Model::Fifo) | the same | the order of each client |
//! | [`ReadYourWrites`](Model::ReadYourWrites) | the same | that what the client has changed comes before all that it did later |
//! | [`Regular`](Model::Regular) | one for each read | the order in time, as for linearizability |
//! | [`Safe`](Model::Safe) | the same, but for reads during which something may change | the same |
//!
//! For a [`Register`](super::Register) these are the usual definitions. Histories of a key-value store with single keys, as
//! [`recorded`](super::recorded) has them, are judged faster there.
//!
//! ```
//! use synod::consistency::Object;
//! use synod::consistency::models::{Finding, Model, Recorded, judge};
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
//! // Somebody has increased it, and later somebody else finds 0.
//! let history: [Recorded<Counter>; 2] = [
//!     Recorded { client: 1, operation: Operation::Increase, called: 0, answered: Some((1, 1)) },
//!     Recorded { client: 2, operation: Operation::Read, called: 2, answered: Some((3, 0)) },
//! ];
//! let judge = |model| judge(&Counter::default(), &history, model);
//! assert!(matches!(judge(Model::Linearizable), Ok(Finding::Violated(_))));
//! assert_eq!(judge(Model::Sequential), Ok(Finding::Satisfied));
//! ```
//!
//! Sources: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 7.2; Ahamad et al., *Causal Memory: Definitions, Implementation,
//! and Programming* (1995); Lipton and Sandberg, *PRAM: A Scalable Shared Memory* (1988); Lamport, *On Interprocess Communication*
//! (1986).

mod precedence;
mod rest;
mod search;
#[cfg(test)]
mod tests;
mod views;
mod violation;

pub use violation::Violation;

use super::Object;
use search::{Found, search};
use std::fmt;
use views::views;

/// The number of positions that [`judge`] visits before it gives up.
pub const POSITIONS: u64 = 10_000_000;

/// An operation of a client, as it was recorded.
///
/// Moments are of one clock, which all clients share: nanoseconds, or places in an order of events. An answer and a call at the same moment
/// count as concurrent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Recorded<O: Object> {
    /// The client. It may have several operations open at once, which then have no order.
    pub client: u64,
    /// The operation.
    pub operation: O::Operation,
    /// The moment of the call.
    pub called: u64,
    /// The moment of the answer, and the answer. `None` when the client never got it: then the operation may have happened, may still happen
    /// at any later time, or never. An operation that certainly has not happened, and will not, has no record at all.
    pub answered: Option<(u64, O::Answer)>,
}

/// A model of consistency.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Model {
    /// Every operation seems to happen at one moment between its call and its answer.
    Linearizable,
    /// The same, where operations are transactions on several objects.
    StrictlySerializable,
    /// Everyone sees the same order, and each client finds its own operations there in the order in which it called them.
    Sequential,
    /// Transactions have the effects of some order, in which each happens at once.
    Serializable,
    /// Nobody sees an effect without its causes.
    Causal,
    /// Everyone sees what a client has changed in the order in which it did so. Also called PRAM consistency.
    Fifo,
    /// Each client sees what it has changed itself.
    ReadYourWrites,
    /// A read returns what was written last before it began, or what was being written meanwhile.
    Regular,
    /// The same for reads during which nothing is written. Others may return anything.
    Safe,
}

impl Model {
    /// All of them.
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

    /// Returns what a history is called that satisfies the model: "linearizable", "strictly-serializable", "sequential", "serializable",
    /// "causal", "fifo", "read-your-writes", "regular" or "safe".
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
}

/// What a judge finds.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Finding {
    /// The history satisfies the model.
    Satisfied,
    /// It does not.
    Violated(Violation),
    /// The search was cut short.
    Undecided {
        /// The number of positions that were allowed to be visited.
        positions: u64,
    },
}

/// The reason why a history cannot be judged.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Unjudged {
    /// An operation was answered before it was called.
    AnsweredBeforeCalled {
        /// The place of its record in the history.
        record: usize,
    },
    /// The answer could be owed to several operations, or the object does not say to which: then nobody knows the causes.
    Ambiguous {
        /// The place of its record in the history.
        record: usize,
    },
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
        }
    }
}

impl std::error::Error for Unjudged {}

/// Judges a history of an object whose first state is `first`.
///
/// Cost: a history with k operations open at the same time has up to n · 2ᵏ positions; usually there are few, since an answer leaves little
/// choice. When [`POSITIONS`] were not enough, it is [`Finding::Undecided`].
///
/// # Errors
///
/// When the history cannot be one, or the model asks for more than is known.
pub fn judge<O: Object>(first: &O, history: &[Recorded<O>], model: Model) -> Result<Finding, Unjudged> {
    judge_within(first, history, model, POSITIONS)
}

/// Does the same as [`judge`], with this number of positions. To explain a violation, as many again are allowed.
///
/// # Errors
///
/// As [`judge`].
pub fn judge_within<O: Object>(
    first: &O,
    history: &[Recorded<O>],
    model: Model,
    positions: u64,
) -> Result<Finding, Unjudged> {
    let is_early = |recorded: &Recorded<O>| recorded.answered.as_ref().is_some_and(|(at, _)| *at < recorded.called);
    if let Some(record) = history.iter().position(is_early) {
        return Err(Unjudged::AnsweredBeforeCalled { record });
    }
    let mut known: Vec<Known<O>> = history.iter().enumerate().map(Known::new).collect();
    known.sort_by_key(|known| known.called);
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

/// What is known of an operation at some moment.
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
    let mut found = Found::Order;
    for view in views(history, model)? {
        match search(first, history, &view, allowance) {
            Found::Order => {}
            Found::None => return Ok(Found::None),
            Found::Exceeded => found = Found::Exceeded,
        }
    }
    Ok(found)
}
