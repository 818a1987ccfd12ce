//! Conflict-free replicated data types (CRDTs) and operational transformation: each process edits its replica without
//! coordination, and the replicas converge.
//!
//! | property | meaning |
//! | --- | --- |
//! | convergence | processes that have seen the same edits have the same value |
//! | own edits | an edit does to the copy of its author what it says |
//! | nothing comes back | a copy has nothing that was removed or replaced by an edit that it has seen |
//! | nothing is lost | it has all else that those edits have added |
//! | one order | of a text: one order of all characters ever typed explains every copy at every time |
//!
//! | type | is | needs | nothing is lost | one order |
//! | --- | --- | --- | --- | --- |
//! | [`last_writer`] | a map | reliable broadcast | no | |
//! | [`multi_value`] | a map that keeps concurrent values | causal order | yes | |
//! | [`text`] | a text | causal order | yes | yes |
//! | [`transformation`] | a text | total order | yes | no |
//!
//! A type is a pure value, a [`Crdt`]. [`Replica`] sends its updates by a broadcast; [`merged`] sends whole states.
//! `examples/likes.rs` has a type of its own.
//!
//! Source: Kleppmann, *Distributed Systems* (Cambridge 2021/22), sections 5.1 and 8.1.

#![doc(alias("strong eventual consistency"))]

pub mod last_writer;
pub mod merged;
pub mod multi_value;
mod replica;
mod sequence;
#[cfg(test)]
mod tests;
pub mod text;
pub mod transformation;
mod value;

pub use replica::{OnBroadcast, OnLog, Replica, State};
pub use sequence::Sequence;
pub use value::{Crdt, Dot, Mergeable, Versioned, in_bounded_parts, in_parts};

use crate::broadcast::logged;
use crate::time::vector::VectorClock;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::ops::Range;

/// A request of an application to its replica.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Request<E> {
    /// Edits the copy.
    Edit {
        /// The number that names the request in its answer.
        number: u64,
        /// The edit.
        edit: E,
    },
    /// Reads the whole copy.
    Read {
        /// The number that names the request in its answer.
        number: u64,
    },
}

/// An indication of a replica of a value `T`, whose changes are `C`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Indication<T, C> {
    /// The copy has changed. An application that begins with the first value at each start, and makes all changes, has
    /// the same.
    Changed {
        /// The number of edits of each process that the copy has now.
        version: VectorClock,
        /// The changes, in order.
        changes: Vec<C>,
    },
    /// The edit with this number is made, and saved if the replica saves.
    Edited(u64),
    /// The read with this number has found this value.
    Value(u64, T),
    /// The edit with this number has had no effect.
    Refused(u64, Refusal),
    /// The log below [lacks](logged::Indication::Lacking) so many updates.
    Lacking(u64),
    /// The log below has met another format.
    Error(logged::Error),
}

impl<E> Request<E> {
    /// Returns whether an indication of the same process answers this request.
    pub fn is_answered_by<T, C>(&self, indication: &Indication<T, C>) -> bool {
        let (Request::Edit { number, .. } | Request::Read { number }) = self;
        matches!(
            indication,
            Indication::Edited(of) | Indication::Value(of, _) | Indication::Refused(of, _) if of == number
        )
    }
}

/// The reason why an edit has had no effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Refusal {
    /// It reaches beyond the end of a value of this length.
    BeyondTheEnd(usize),
    /// No larger number is left for it.
    Overflow,
    /// The log below has refused it.
    Log(logged::Error),
}

impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Refusal::BeyondTheEnd(length) => write!(f, "the edit reaches beyond the end, which is at {length}"),
            Refusal::Overflow => write!(f, "no larger number is left for the edit"),
            Refusal::Log(error) => error.fmt(f),
        }
    }
}

impl std::error::Error for Refusal {}

/// An edit of a map.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Put<K, V> {
    /// The key.
    pub key: K,
    /// Its new value. None removes the key.
    pub value: Option<V>,
}

/// An edit of a text. Characters are counted as by [`str::chars`].
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Splice {
    /// The number of characters before the place.
    pub index: usize,
    /// The number of characters that are deleted there.
    pub delete: usize,
    /// The characters that are inserted there.
    pub insert: String,
}

impl Splice {
    /// Creates an insertion.
    pub fn insert(index: usize, text: impl Into<String>) -> Self {
        Splice { index, delete: 0, insert: text.into() }
    }

    /// Creates a deletion of so many characters.
    pub fn delete(index: usize, count: usize) -> Self {
        Splice { index, delete: count, insert: String::new() }
    }

    /// Returns the indices of the deleted characters, in a text of this length.
    ///
    /// # Errors
    ///
    /// When the text is too short.
    pub fn within(&self, length: usize) -> Result<Range<usize>, Refusal> {
        let end = self.index.checked_add(self.delete).filter(|end| *end <= length);
        Ok(self.index..end.ok_or(Refusal::BeyondTheEnd(length))?)
    }

    /// Makes the edit in a plain text.
    ///
    /// # Errors
    ///
    /// When the text is too short.
    pub fn apply_to(&self, text: &mut Vec<char>) -> Result<(), Refusal> {
        text.splice(self.within(text.len())?, self.insert.chars());
        Ok(())
    }
}
