//! The request queue of one process. It batches client operations, because a register handles one at a time.
//!
//! Operations on different keys are independent. Operations that arrive while another is in flight on the same key
//! wait, and are then executed as one batch. If the batch contains writes, only the last value is written. Otherwise a
//! single read serves the whole batch.
//!
//! **Why that is linearizable.** Every operation in a batch is invoked before the register operation begins and returns
//! after it ends, so each can be linearized at that operation's linearization point. For a write, the order at that
//! point is: the overwritten writes, the last write, and then the reads, which return the last write's value. For a
//! read, all reads return the same value. An operation never joins a batch that is in flight, because the batch's
//! linearization point may already have passed.

use super::{Bytes, Entry, Indication, Key, Request, Version};
use crate::register;
use crate::stack::Keyed;
use stateright::actor::Id;
use std::collections::BTreeMap;

/// A client operation on one key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Operation {
    /// Reads the value of the key.
    Read,
    /// Sets the value of the key, or deletes the key if the value is `None`.
    Write(Option<Bytes>),
}

/// The result of a client operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The entry of the key; `None` if it was never written.
    Read(Option<Entry>),
    /// The write has completed, with this version.
    Written(Version),
}

/// The response to one caller.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Answer<C> {
    /// The caller.
    pub caller: C,
    /// The outcome.
    pub outcome: Outcome,
}

/// A handle to a queued operation, used to withdraw it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ticket {
    key: Key,
    number: u64,
}

/// The outcome of an operation that was withdrawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Withdrawn {
    /// The operation has not taken effect and never will.
    WithoutEffect,
    /// The outcome is unknown: the operation may have taken effect, may do so later, or may never do so.
    Unknown,
}

/// The request queue in front of one replica. `C` identifies a caller.
#[derive(Clone, Debug)]
pub struct RequestQueue<C> {
    writer: Id,
    incarnation: u64,
    /// The number of operations that were submitted.
    submitted: u64,
    /// The number of requests that were made to the process.
    requests: u64,
    /// The number of operations in the queue.
    pending: usize,
    lines: BTreeMap<Key, Line<C>>,
}

/// The operations on one key.
#[derive(Clone, Debug)]
struct Line<C> {
    /// The number of the request in flight.
    under_way: u64,
    /// The entry that the request writes, if it is a write.
    written: Option<Entry>,
    /// The operations that the request serves.
    served: Vec<Waiting<C>>,
    /// The operations that come after the request.
    waiting: Vec<Waiting<C>>,
}

#[derive(Clone, Debug)]
struct Waiting<C> {
    number: u64,
    operation: Operation,
    caller: C,
}

impl<C> RequestQueue<C> {
    /// Creates an empty queue. The pair of `writer` and `incarnation` identifies its writes, and must not be used by
    /// any other queue.
    pub fn new(writer: Id, incarnation: u64) -> Self {
        RequestQueue { writer, incarnation, submitted: 0, requests: 0, pending: 0, lines: BTreeMap::new() }
    }

    /// Returns the number of operations that have not been answered or withdrawn.
    pub fn pending(&self) -> usize {
        self.pending
    }

    /// Adds an operation; returns its ticket and, if the key is idle, the request to send to the replica.
    pub fn submit(&mut self, key: Key, operation: Operation, caller: C) -> (Ticket, Option<Request>) {
        self.submitted += 1;
        self.pending += 1;
        let number = self.submitted;
        let waiting = Waiting { number, operation, caller };
        let ticket = Ticket { key: key.clone(), number };
        if let Some(line) = self.lines.get_mut(&key) {
            line.waiting.push(waiting);
            return (ticket, None);
        }
        (ticket, Some(self.begin(key, vec![waiting])))
    }

    /// Handles an indication from the replica. Returns the responses for the callers, and the next request to send to
    /// the replica, if any.
    pub fn take(&mut self, Keyed { key, what }: Indication) -> (Vec<Answer<C>>, Option<Request>) {
        if self.lines.get(&key).is_none_or(|line| line.under_way != what.number()) {
            return (Vec::new(), None);
        }
        let Some(line) = self.lines.remove(&key) else { return (Vec::new(), None) };
        self.pending -= line.served.len();
        let found = match what {
            register::Indication::Value { value, .. } => value,
            register::Indication::Written { .. } => line.written,
            // The queue makes one request at a time, and every process may write, so this cannot happen. If it did, no
            // caller would get an answer: the outcome of the operation is unknown.
            register::Indication::Refused { .. } => {
                self.pending -= line.waiting.len();
                return (Vec::new(), None);
            }
        };
        let answers = line.served.into_iter().map(|waiting| self.answer(waiting, found.clone())).collect();
        let next = (!line.waiting.is_empty()).then(|| self.begin(key, line.waiting));
        (answers, next)
    }

    /// Withdraws an operation whose caller has stopped waiting. The result says whether it may still take effect.
    pub fn withdraw(&mut self, Ticket { key, number }: &Ticket) -> Withdrawn {
        let Some(line) = self.lines.get_mut(key) else { return Withdrawn::Unknown };
        if let Some(place) = line.waiting.iter().position(|waiting| waiting.number == *number) {
            line.waiting.remove(place);
            self.pending -= 1;
            return Withdrawn::WithoutEffect;
        }
        let Some(place) = line.served.iter().position(|waiting| waiting.number == *number) else {
            return Withdrawn::Unknown;
        };
        self.pending -= 1;
        match line.served.remove(place).operation {
            Operation::Read => Withdrawn::WithoutEffect,
            Operation::Write(_) => Withdrawn::Unknown,
        }
    }

    /// Starts one register request that serves all these operations.
    fn begin(&mut self, key: Key, served: Vec<Waiting<C>>) -> Request {
        self.requests += 1;
        let number = self.requests;
        let last = served.iter().rev().find_map(|waiting| match &waiting.operation {
            Operation::Write(value) => Some((waiting.number, value.clone())),
            Operation::Read => None,
        });
        let written = last.map(|(number, value)| Entry { version: self.version(number), value });
        let what = match &written {
            Some(entry) => register::Request::Write { number, value: entry.clone() },
            None => register::Request::Read { number },
        };
        self.lines.insert(key.clone(), Line { under_way: number, written, served, waiting: Vec::new() });
        Keyed { key, what }
    }

    fn answer(&self, Waiting { number, operation, caller }: Waiting<C>, found: Option<Entry>) -> Answer<C> {
        let outcome = match operation {
            Operation::Read => Outcome::Read(found),
            Operation::Write(_) => Outcome::Written(self.version(number)),
        };
        Answer { caller, outcome }
    }

    fn version(&self, number: u64) -> Version {
        Version { writer: self.writer, incarnation: self.incarnation, number }
    }
}

#[cfg(test)]
mod tests;
