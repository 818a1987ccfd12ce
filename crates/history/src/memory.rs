//! Asks the memory budget before each stage of a check.
//!
//! The reader and the searches ask as they grow. The other stages allocate in proportion to the history, and ask once,
//! for an estimate. The estimates are close to the peak heap of long histories of each kind of object, and the budget
//! keeps a quarter in reserve.

use super::operation::{Access, Action, History, Operation};
use super::value::Value;
use synod_platform::budget::Budget;

/// The error for a history that is within the limits of the format, but cannot be read.
pub const DOES_NOT_FIT: &str = "the history does not fit into the available memory";

/// The most bytes of a value: its place in a collection, and the smallest allocation for a text.
pub const VALUE_BYTES: usize = size_of::<Value>() + 32;

/// The bytes of the index and the graph: for each operation, for each access, and for each value that is read.
const GRAPH: Cost = Cost { operation: 400, access: 150, value: 16 };
/// The bytes of a copy of the operations, with the tables that a search derives from it.
const COPY: Cost = Cost { operation: 300, access: 150, value: VALUE_BYTES };

struct Cost {
    operation: usize,
    access: usize,
    value: usize,
}

/// Returns an error unless the budget allows `bytes` more while a history is read.
pub fn reserve(budget: &Budget, bytes: usize) -> Result<(), String> {
    if budget.allows(bytes as u64) { Ok(()) } else { Err(DOES_NOT_FIT.to_string()) }
}

/// Returns the bytes by which a vector doubles if it gets `more` elements, or zero if it has room for them.
pub fn growth<T>(vector: &Vec<T>, more: usize) -> usize {
    if vector.len() + more > vector.capacity() { size_of_val(&vector[..]) } else { 0 }
}

/// Returns whether there is memory for the index and the graph of a history.
pub fn allows_graph(history: &History) -> bool {
    GRAPH.is_affordable(&mut history.operations.iter())
}

/// Returns whether there is memory for a copy of these operations.
pub fn allows_copy<'a>(mut operations: impl Iterator<Item = &'a Operation>) -> bool {
    COPY.is_affordable(&mut operations)
}

impl Cost {
    fn is_affordable(&self, operations: &mut dyn Iterator<Item = &Operation>) -> bool {
        let bytes = |operation: &Operation| {
            let arguments: usize = operation.accesses.iter().map(argument_size).sum();
            let results: usize = operation.results.iter().map(Value::size).sum();
            (self.operation + operation.accesses.len() * self.access + (arguments + results) * self.value) as u64
        };
        let total = operations.map(bytes).sum();
        Budget::default().allows(total)
    }
}

fn argument_size(access: &Access) -> usize {
    match &access.action {
        Action::Read | Action::Dequeue | Action::Increment(_) => 0,
        Action::Swap(old, new) | Action::Mismatch(old, new) | Action::TrySwap(old, new) => old.size() + new.size(),
        Action::Write(value)
        | Action::Reset(value)
        | Action::Append(value)
        | Action::Concat(value)
        | Action::Insert(value)
        | Action::Remove(value)
        | Action::Enqueue(value) => value.size(),
    }
}
