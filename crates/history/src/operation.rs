//! A history: the operations of all clients, and what they returned.

use super::value::{Value, shortened};
use std::collections::{BTreeMap, BTreeSet};

/// The time of a response that never came.
pub const NEVER: u32 = u32::MAX;

/// A history, with its operations in the order of their invocations.
#[derive(Clone, Debug, Default)]
pub struct History {
    pub operations: Vec<Operation>,
    /// The names of the clients.
    pub clients: Vec<String>,
    /// The keys. A history of one object has the key `nil`.
    pub keys: Vec<Value>,
    /// The value of every key before its first update.
    pub initial: Value,
    /// Whether the operations acquire and release locks, which are represented as compare-and-set.
    pub has_locks: bool,
    /// The parts of the input that are not checked, by reason.
    pub ignored: BTreeMap<&'static str, Ignored>,
}

/// Events or lines that are not checked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Ignored {
    /// The number of events or lines.
    pub count: u64,
    /// The line of the first, counted from 1.
    pub first_line: usize,
}

/// One access, or a transaction of several.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Operation {
    pub client: u32,
    pub accesses: Vec<Access>,
    /// The result of each access, if the operation completed. That of an update is `nil`.
    pub results: Vec<Value>,
    pub outcome: Outcome,
    /// The positions of the invocation and the response among all events. Only [`Outcome::Ok`] has a response.
    pub called: u32,
    pub answered: u32,
    /// The lines of the invocation and of the completion.
    pub lines: (usize, Option<usize>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    Ok,
    /// The operation did not take effect.
    Failed,
    /// The operation may take effect at any time after its invocation, or never.
    Unknown,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Access {
    /// An index into [`History::keys`].
    pub key: u32,
    pub action: Action,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Action {
    Read,
    Write(Value),
    /// A write in a history with appends, so that a read may return its value with a suffix.
    Reset(Value),
    /// Appends an element to a list.
    Append(Value),
    /// Appends a string to a string.
    Concat(Value),
    /// A compare-and-set that succeeded: the expected value and the new one.
    Swap(Value, Value),
    /// A compare-and-set that found a value other than the expected one.
    Mismatch(Value, Value),
    /// A compare-and-set without a result.
    TrySwap(Value, Value),
    Insert(Value),
    Remove(Value),
    Increment(i64),
    Enqueue(Value),
    Dequeue,
}

impl Action {
    /// Returns the value that replaces the key's value if the action succeeds.
    pub fn written(&self) -> Option<&Value> {
        match self {
            Action::Write(new) | Action::Reset(new) | Action::Swap(_, new) | Action::TrySwap(_, new) => Some(new),
            _ => None,
        }
    }

    pub fn is_read_only(&self) -> bool {
        matches!(self, Action::Read | Action::Mismatch(..))
    }
}

impl Operation {
    pub fn is_ok(&self) -> bool {
        self.outcome == Outcome::Ok
    }

    pub fn is_read_only(&self) -> bool {
        self.accesses.iter().all(|access| access.action.is_read_only())
    }

    /// Returns the value that an access is known to have found, provided that the operation took effect.
    pub fn observed(&self, access: usize) -> Option<&Value> {
        match &self.accesses[access].action {
            Action::Read => self.results.get(access),
            Action::Swap(expected, _) | Action::TrySwap(expected, _) => Some(expected),
            _ => None,
        }
    }
}

impl History {
    /// Returns the indices of the operations that may have taken effect.
    pub fn effective(&self) -> impl Iterator<Item = usize> {
        (0..self.operations.len()).filter(|index| self.operations[*index].outcome != Outcome::Failed)
    }

    pub fn has_transactions(&self) -> bool {
        self.operations.iter().any(|operation| operation.accesses.len() > 1)
    }

    /// Counts events or lines that are not checked.
    pub fn ignore(&mut self, reason: &'static str, line: usize, count: u64) {
        self.ignored.entry(reason).or_insert(Ignored { count: 0, first_line: line }).count += count;
    }

    /// Returns the reads of a register that returned `nil`, outside transactions.
    pub fn nil_reads(&self) -> Vec<usize> {
        let accesses = || self.operations.iter().flat_map(|operation| &operation.accesses);
        let is_of_register = |access: &&Access| access.action.is_read_only() || access.action.written().is_some();
        let others = BTreeSet::from_iter(accesses().filter(|one| !is_of_register(one)).map(|access| access.key));
        let is_nil_read = |index: &usize| {
            let Operation { accesses, results, .. } = &self.operations[*index];
            matches!((&accesses[..], &results[..]), ([Access { key, action: Action::Read }], [Value::Nil])
                if !others.contains(key))
        };
        (0..self.operations.len()).filter(is_nil_read).collect()
    }

    /// Treats the [`nil_reads`](Self::nil_reads) as failed.
    pub fn ignore_nil_reads(&mut self) {
        for index in self.nil_reads() {
            let read = &mut self.operations[index];
            (read.outcome, read.answered, read.results) = (Outcome::Failed, NEVER, Vec::new());
            self.ignore("events of reads that returned nil", self.operations[index].lines.0, 2);
        }
    }

    /// Describes an operation: "append 1 5, read 2: [3 4]".
    pub fn describe(&self, index: usize) -> String {
        let operation = &self.operations[index];
        let describe = |(position, Access { key, action }): (usize, &Access)| {
            let key = match &self.keys[*key as usize] {
                Value::Nil => String::new(),
                key => format!(" {}", key.brief()),
            };
            let result = operation.results.get(position).map_or(String::new(), |value| format!(": {}", value.brief()));
            match action {
                Action::Read => format!("read{key}{result}"),
                Action::Dequeue => format!("dequeue{key}{result}"),
                Action::Swap(Value::Nil, _) | Action::TrySwap(Value::Nil, _) if self.has_locks => {
                    format!("acquire{key}")
                }
                Action::Swap(..) | Action::TrySwap(..) if self.has_locks => format!("release{key}"),
                Action::Swap(old, new) | Action::TrySwap(old, new) => {
                    format!("cas{key} {} {}", old.brief(), new.brief())
                }
                Action::Mismatch(old, new) => format!("cas{key} {} {}: refused", old.brief(), new.brief()),
                Action::Write(value) | Action::Reset(value) => format!("write{key} {}", value.brief()),
                Action::Append(value) | Action::Concat(value) => format!("append{key} {}", value.brief()),
                Action::Insert(value) => format!("add{key} {}", value.brief()),
                Action::Remove(value) => format!("remove{key} {}", value.brief()),
                Action::Increment(amount) => format!("add{key} {amount}"),
                Action::Enqueue(value) => format!("enqueue{key} {}", value.brief()),
            }
        };
        shortened(&Vec::from_iter(operation.accesses.iter().enumerate().map(describe)).join(", "), 400)
    }
}
