//! The verdict of an algorithm, and the budget of its search.

use super::graph::Found;
use super::operation::History;
use super::witness::Witness;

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
pub enum Limit {
    States,
    Time,
    /// The search would keep too many copies of a large object.
    Memory,
    /// An isolation level was to be checked, and reads do not identify their writes.
    Ambiguity,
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
