//! Log entries and log positions.

use crate::rename::Rename;
use serde::{Deserialize, Serialize};
use std::fmt;

/// A position in a log: the index of an entry, starting at 1, and the term in which a leader created the entry. The
/// position before the first entry is `Position::default()`.
///
/// Positions are ordered by term, then by index. Of two logs, the one that ends at the greater position is more *up to
/// date*. The order of positions is total, so "at least as up to date as" is a total preorder on logs.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Position {
    /// The term of the entry.
    pub term: u64,
    /// The index of the entry.
    pub index: u64,
}

impl fmt::Debug for Position {
    /// Formats as `term.index`, to keep states readable.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if f.sign_minus() {
            return f.debug_struct("Position").field("term", &self.term).field("index", &self.index).finish();
        }
        write!(f, "{}.{}", self.term, self.index)
    }
}

/// A log entry.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Entry<T> {
    /// The term in which a leader created the entry.
    pub term: u64,
    /// The content of the entry.
    pub payload: T,
}

impl<T: fmt::Debug> fmt::Debug for Entry<T> {
    /// Formats as `term:payload`, on one line.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if f.sign_minus() {
            return f.debug_struct("Entry").field("term", &self.term).field("payload", &self.payload).finish();
        }
        write!(f, "{}:{:?}", self.term, self.payload)
    }
}
