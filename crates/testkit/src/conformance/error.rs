//! The reasons why a conformance check has no result.

use std::fmt;
use synod::check::Limit;

/// A conformance check that could not be started or finished. A rejected step is not an error, but a
/// [`Refusal`](super::Refusal) in the report.
///
/// The first line of the message names the cause. Further lines may show the state or step at which it occurred.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Error {
    message: String,
    limit: Option<Limit>,
}

impl Error {
    pub(super) fn new(message: String) -> Self {
        Error { message, limit: None }
    }

    pub(super) fn of(error: synod_tla::Error) -> Self {
        Error::new(error.to_string())
    }

    pub(super) fn limit(states: u64) -> Self {
        Error { message: format!("the system has more than {states} states"), limit: Some(Limit::States) }
    }

    pub(super) fn memory_limit() -> Self {
        Error { message: "the search reached the memory limit".to_string(), limit: Some(Limit::Memory) }
    }

    /// Returns `true` if the search reached its limit on states or on memory.
    pub fn is_limit(&self) -> bool {
        self.limit.is_some()
    }

    /// Returns `true` if the search reached the default limit on memory, which it shares with the model checker.
    pub fn is_memory_limit(&self) -> bool {
        self.limit == Some(Limit::Memory)
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl std::error::Error for Error {}

/// Like `unwrap`, but the panic's message is just the error.
#[track_caller]
pub(super) fn or_panic<T>(result: Result<T, Error>) -> T {
    match result {
        Ok(value) => value,
        Err(error) => panic!("{error}"),
    }
}
