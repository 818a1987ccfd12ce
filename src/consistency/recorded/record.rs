//! Client records: operations on a store, with their invocation times, response times and responses.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;

/// A client operation on one key.
///
/// All timestamps must come from one clock, such as nanoseconds or event sequence numbers. A response and an invocation
/// with the same timestamp are concurrent.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Record<K, V, T = u64> {
    /// The client, used only in reports. A client may have concurrent operations.
    pub client: u64,
    /// The key.
    pub key: K,
    /// The operation.
    pub access: Access<V, T>,
    /// The invocation time.
    pub called: u64,
    /// The response time and the response. `None` means that the outcome is unknown: the operation may take effect at
    /// any time after its invocation, or never. Omit operations that definitely had no effect.
    pub answered: Option<(u64, Outcome<V, T>)>,
}

/// An operation on a key.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Access<V, T = u64> {
    /// Returns the value of the key.
    Read,
    /// Sets the value of the key.
    Write(V),
    /// Removes the key.
    Delete,
    /// Sets the value of the key, if the key is as expected.
    CompareAndSet {
        /// The expected state of the key.
        expected: Expected<V, T>,
        /// The new value.
        new: V,
    },
}

/// The expectation of a compare-and-set.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Expected<V, T = u64> {
    /// The key has no value.
    Nothing,
    /// The key has this value.
    Value(V),
    /// The value of the key has this version.
    Version(T),
}

/// A store's response.
///
/// A version identifies one write. Versions are optional in each response, but two writes to a key with the same
/// version are a violation.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Outcome<V, T = u64> {
    /// A read found a value.
    Found {
        /// The value.
        value: V,
        /// The version of the value, if it was recorded.
        version: Option<T>,
    },
    /// A read found no value.
    Nothing,
    /// A write, delete or compare-and-set succeeded.
    Done {
        /// The version of the written value, if it was recorded. A deletion has none.
        version: Option<T>,
    },
    /// A compare-and-set failed its comparison and changed nothing.
    Mismatch,
}

/// The error for a malformed record.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum BadRecord {
    /// The operation was answered before it was called.
    AnsweredBeforeCalled {
        /// The index of the record.
        record: usize,
    },
    /// The response does not match the kind of operation.
    NotItsAnswer {
        /// The index of the record.
        record: usize,
    },
}

impl fmt::Display for BadRecord {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            BadRecord::AnsweredBeforeCalled { record } => {
                write!(f, "record {record} was answered before it was called: use one clock for all clients")
            }
            BadRecord::NotItsAnswer { record } => {
                write!(f, "record {record} has a response that does not match its kind of operation")
            }
        }
    }
}

impl std::error::Error for BadRecord {}

impl<K, V, T> Record<K, V, T> {
    /// Checks that the record is well-formed. `record` is its index, for the error.
    pub(super) fn verify(&self, record: usize) -> Result<(), BadRecord> {
        let Some((answered, outcome)) = &self.answered else { return Ok(()) };
        if *answered < self.called {
            return Err(BadRecord::AnsweredBeforeCalled { record });
        }
        let fits = match self.access {
            Access::Read => matches!(outcome, Outcome::Found { .. } | Outcome::Nothing),
            Access::Write(_) => matches!(outcome, Outcome::Done { .. }),
            Access::Delete => matches!(outcome, Outcome::Done { version: None }),
            Access::CompareAndSet { .. } => matches!(outcome, Outcome::Done { .. } | Outcome::Mismatch),
        };
        if fits { Ok(()) } else { Err(BadRecord::NotItsAnswer { record }) }
    }
}

impl<K: fmt::Debug, V: fmt::Debug, T: fmt::Debug> fmt::Display for Record<K, V, T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Record { client, key, access, called, .. } = self;
        write!(f, "client {client}, key {key:?}, from {called} ")?;
        match &self.answered {
            Some((answered, outcome)) => write!(f, "to {answered}: {access:?} answered {outcome:?}"),
            None => write!(f, "on: {access:?} never answered"),
        }
    }
}

/// Records the operations of several clients in the order in which they are reported.
///
/// Record an invocation before sending its request, and a response after it arrives. The order is then correct
/// regardless of clocks.
///
/// ```
/// use synod::consistency::linearizable;
/// use synod::consistency::recorded::{Access, Judgement, Outcome, Recorder};
///
/// let mut recorder: Recorder<&str, u8> = Recorder::default();
/// let write = recorder.call(1, "x", Access::Write(7));
/// let read = recorder.call(2, "x", Access::Read);
/// recorder.answer(read, Outcome::Found { value: 7, version: None });
/// drop(write); // a time-out: the write is pending, and it has taken effect, since it was read
/// assert_eq!(linearizable(&recorder.records()), Ok(Judgement::Linearizable));
/// ```
#[derive(Clone, Debug)]
pub struct Recorder<K, V, T = u64> {
    records: BTreeMap<u64, Record<K, V, T>>,
    events: u64,
}

/// A handle to a pending operation. Drop it if the outcome is unknown; the operation then stays pending.
#[derive(Debug, PartialEq, Eq, Hash)]
pub struct Ticket(u64);

impl<K, V, T> Default for Recorder<K, V, T> {
    fn default() -> Self {
        Recorder { records: BTreeMap::new(), events: 0 }
    }
}

impl<K: Clone, V: Clone, T: Clone> Recorder<K, V, T> {
    /// Records an invocation. Call this before sending the request.
    pub fn call(&mut self, client: u64, key: K, access: Access<V, T>) -> Ticket {
        let called = self.next_moment();
        self.records.insert(called, Record { client, key, access, called, answered: None });
        Ticket(called)
    }

    /// Records a response.
    ///
    /// # Panics
    ///
    /// Panics if the ticket is from another recorder.
    pub fn answer(&mut self, ticket: Ticket, outcome: Outcome<V, T>) {
        let now = self.next_moment();
        let record = self.records.get_mut(&ticket.0);
        record.expect("the ticket must come from this recorder").answered = Some((now, outcome));
    }

    /// Removes an operation that failed and definitely never takes effect.
    pub fn refuse(&mut self, ticket: Ticket) {
        self.records.remove(&ticket.0);
    }

    /// Returns the records so far, in the order of the calls.
    pub fn records(&self) -> Vec<Record<K, V, T>> {
        self.records.values().cloned().collect()
    }

    fn next_moment(&mut self) -> u64 {
        self.events += 1;
        self.events
    }
}
