//! Records of clients: their operations on a store, with the times of call and answer, and the answers.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;

/// An operation of a client on one key of a store.
///
/// Moments are of one clock, which all clients share: nanoseconds, or places in an order of events. An answer and a call at
/// the same moment count as concurrent.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Record<K, V, T = u64> {
    /// The client, for people only. A client may have several operations open at once.
    pub client: u64,
    /// The key.
    pub key: K,
    /// The operation.
    pub access: Access<V, T>,
    /// The moment of the call.
    pub called: u64,
    /// The moment of the answer, and the answer. `None` when the client never learnt it: then the operation may have
    /// taken effect, may still do so at any later time, or never. An operation that certainly has had no effect, and
    /// will have none, has no record at all.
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

/// An answer of a store.
///
/// A version is the store's name for the value that one operation has written. Recording versions is optional, for each
/// answer; but where they are recorded, a store that gives two operations on a key the same version has no explanation.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Outcome<V, T = u64> {
    /// To a read: the key has a value.
    Found {
        /// The value.
        value: V,
        /// The version of the value, if it was recorded.
        version: Option<T>,
    },
    /// To a read: the key has no value.
    Nothing,
    /// To an operation that changes the key: it has done so.
    Done {
        /// The version of the written value, if it was recorded. A deletion has none.
        version: Option<T>,
    },
    /// To a compare-and-set: the key is not as expected, and nothing was changed.
    Mismatch,
}

/// The reason why a record is impossible.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum BadRecord {
    /// The operation was answered before it was called.
    AnsweredBeforeCalled {
        /// The place of the record, in the order given.
        record: usize,
    },
    /// The answer is not one to an operation of this kind.
    NotItsAnswer {
        /// The place of the record, in the order given.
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
    /// Checks that the record, which has this number, is possible.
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

/// Records the operations of several clients in the order in which it hears of them.
///
/// Note a call before its request is sent, and an answer after it has arrived: then the moments are right whatever the
/// clocks do.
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

/// An operation that was called and is not answered yet. Drop the ticket when the answer will not be learnt: the
/// operation stays pending.
#[derive(Debug, PartialEq, Eq, Hash)]
pub struct Ticket(u64);

impl<K, V, T> Default for Recorder<K, V, T> {
    fn default() -> Self {
        Recorder { records: BTreeMap::new(), events: 0 }
    }
}

impl<K: Clone, V: Clone, T: Clone> Recorder<K, V, T> {
    /// Notes that an operation is about to be requested.
    pub fn call(&mut self, client: u64, key: K, access: Access<V, T>) -> Ticket {
        let called = self.next_moment();
        self.records.insert(called, Record { client, key, access, called, answered: None });
        Ticket(called)
    }

    /// Notes that an operation was answered.
    ///
    /// # Panics
    ///
    /// When the ticket is from another recorder.
    pub fn answer(&mut self, ticket: Ticket, outcome: Outcome<V, T>) {
        let now = self.next_moment();
        let record = self.records.get_mut(&ticket.0);
        record.expect("the ticket must come from this recorder").answered = Some((now, outcome));
    }

    /// Notes that an operation failed, and certainly has had no effect, and will have none: its record is removed.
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
