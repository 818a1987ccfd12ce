//! Entries of a log, and positions in it.

use crate::rename::Rename;
use serde::{Deserialize, Serialize};
use std::fmt;

/// A place in a log: the index of an entry, counted from 1, and the term in which a leader created the entry. The place
/// before the first entry is `Position::default()`.
///
/// Positions are ordered by term first. Of two logs, the one that ends at the larger position is the more *up to date*;
/// the order of positions is total, so "at least as up to date as" is a total preorder of logs.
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
        write!(f, "{}.{}", self.term, self.index)
    }
}

/// An entry of a log.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Entry<T> {
    /// The term in which a leader created the entry.
    pub term: u64,
    /// The content of the entry.
    pub payload: T,
}

impl<T: fmt::Debug> fmt::Debug for Entry<T> {
    /// Writes term and content on one line.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{:?}", self.term, self.payload)
    }
}
