//! The verdict of an algorithm, and the budget of its search.

use super::graph::Found;
use super::operation::History;
use super::witness::Witness;
use std::fmt::{self, Display, Formatter};

/// The search states per operation for an attempt whose failure decides nothing.
const ATTEMPT: u64 = 50;

pub enum Verdict<'a> {
    Satisfied,
    /// Finding a small witness may take longer than the verdict did.
    Violated(Box<dyn FnOnce() -> Witness + 'a>),
    Unknown(Limit),
}

/// The reason for an unknown verdict.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Limit {
    /// A search reached the maximum number of states.
    States,
    /// The search would keep too many copies of a large object.
    Memory,
    /// An isolation level was to be checked, and reads do not identify their writes.
    Ambiguity,
    /// The check reached the default limit on memory, which it shares with the model checker.
    AvailableMemory,
    /// No operation succeeded. Such a history satisfies every model, whatever the store does.
    Unanswered,
}

impl Display for Limit {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Limit::States => "the search exceeds the maximum number of states",
            Limit::Memory => "the search would need too much memory; write each value only once",
            Limit::Ambiguity => "this model needs registers, lists or sets to which each value is written once",
            Limit::AvailableMemory => {
                "the check reached the memory limit; check a shorter history, or provide more memory"
            }
            Limit::Unanswered => "no operation was answered with ok, so the history shows nothing about the store",
        })
    }
}

impl<'a> From<Found> for Verdict<'a> {
    fn from(found: Found) -> Self {
        match found {
            Found::Order => Verdict::Satisfied,
            Found::Violation(witness) => Verdict::Violated(Box::new(|| witness)),
            Found::Exceeded => Verdict::Unknown(Limit::States),
        }
    }
}

/// Returns the budget of an attempt whose failure decides nothing.
pub fn attempt(history: &History, max_states: u64) -> u64 {
    max_states.min(ATTEMPT * (history.operations.len() as u64 + 1000))
}
