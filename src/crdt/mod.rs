//! Conflict-free replicated data types (CRDTs) and operational transformation: each process edits its replica without
//! coordination, and the replicas converge.
//!
//! | property | meaning |
//! | --- | --- |
//! | convergence | processes that have seen the same edits have the same value |
//! | an edit takes effect at its author | the author's replica shows the intended change at once |
//! | removed values stay removed | a replica contains nothing that an edit it has seen removed or replaced |
//! | no added element is lost | a replica keeps what the edits it has seen added, unless one removed or replaced it |
//! | replicas agree on the order of elements | each text always follows one total order of all characters ever typed |
//!
//! Every type has the first two properties, and each that can remove has the third.
//!
//! | type | data | requires | no added element is lost | agreement on order |
//! | --- | --- | --- | --- | --- |
//! | [`counter`] | a number | reliable broadcast | yes | |
//! | [`or_set`] | a set in which additions win | causal order | yes | |
//! | [`last_writer`] | a map | reliable broadcast | no | |
//! | [`multi_value`] | a map that keeps concurrent values | causal order | yes | |
//! | [`text`] | a text | causal order | yes | yes |
//! | [`transformation`] | a text | total order | yes | no |
//!
//! Each type is a plain value that implements [`Crdt`]. [`Replica`] broadcasts its updates (operation-based), and
//! [`state_based`] sends whole states (state-based). [`counter`] is a short model for your own.
//!
//! Source: Kleppmann, *Distributed Systems* (Cambridge 2021/22), sections 5.1 and 8.1.

#![doc(alias("strong eventual consistency"))]

pub mod counter;
pub mod last_writer;
mod map;
pub mod multi_value;
pub mod or_set;
mod replica;
mod sequence;
pub mod state_based;
#[cfg(test)]
mod tests;
pub mod text;
pub mod transformation;

mod value;

pub use map::MergeableMap;
pub use replica::{OnBroadcast, OnLog, Replica, State};
pub use sequence::Sequence;
pub use value::{BlindEdits, Crdt, Dot, Mergeable, Rebase, Versioned, in_bounded_parts, in_parts};

use crate::broadcast::durable_causal;
use crate::time::vector::VectorClock;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::ops::Range;

/// A request from the application to its replica.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Request<E> {
    /// Edits the local replica.
    Edit {
        /// A request ID, which is returned in the response.
        number: u64,
        /// The edit.
        edit: E,
    },
    /// Reads the whole value of the local replica.
    Read {
        /// A request ID, which is returned in the response.
        number: u64,
    },
}

/// An indication from a replica with value type `T` and change type `C`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Indication<T, C> {
    /// The replica has changed. An application can mirror the replica by starting from the initial value at each start
    /// and applying all changes.
    Changed {
        /// The replica's version vector: the number of edits that it includes from each process.
        version: VectorClock,
        /// The changes, in order.
        changes: Vec<C>,
    },
    /// The edit with this request ID was applied, and saved if the replica is durable.
    Edited(u64),
    /// The result of the read with this request ID.
    Value(u64, T),
    /// The edit with this request ID was rejected and had no effect.
    Refused(u64, Refusal),
    /// The number of updates that the underlying log [lacks](durable_causal::Indication::Lacking).
    Lacking(u64),
    /// The underlying log found a peer or a saved log with a different format.
    Error(durable_causal::Error),
}

impl<E> Request<E> {
    /// Returns `true` if `indication`, from the same process, is the response to this request.
    pub fn is_answered_by<T, C>(&self, indication: &Indication<T, C>) -> bool {
        let (Request::Edit { number, .. } | Request::Read { number }) = self;
        matches!(
            indication,
            Indication::Edited(of) | Indication::Value(of, _) | Indication::Refused(of, _) if of == number
        )
    }
}

/// The reason why an edit was rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Refusal {
    /// The edit is out of bounds for a value of this length.
    BeyondTheEnd(usize),
    /// A counter, such as the key's timestamp, would overflow.
    Overflow,
    /// The underlying log rejected the update.
    Log(durable_causal::Error),
    /// The edit would replace initial content that the value which its caller has read lacks. That value comes from
    /// another replica or cluster.
    Unread,
    /// The edit would make the value, or one of its entries, too large for [state-based](state_based) replication.
    TooLarge {
        /// The resulting size in bytes, as estimated by [`size::of`](crate::size::of).
        size: u64,
        /// The largest size that an edit may produce.
        limit: u64,
    },
}

impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Refusal::BeyondTheEnd(length) => write!(f, "the edit is out of bounds: the length is {length}"),
            Refusal::Overflow => write!(f, "the edit would overflow a counter"),
            Refusal::Log(error) => error.fmt(f),
            Refusal::TooLarge { size, limit } => write!(
                f,
                "the edit would leave {size} bytes to send in one message, but the limit is {limit}; remove data, or \
                 raise StateBased::message_limit and the transport's frame_limit"
            ),
            Refusal::Unread => {
                write!(f, "the edit would replace an initial value that was not read; read this replica")
            }
        }
    }
}

impl std::error::Error for Refusal {}

/// An edit of a map.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Put<K, V> {
    /// The key.
    pub key: K,
    /// The new value. `None` removes the key.
    pub value: Option<V>,
}

/// An edit of a text. Characters are counted as by [`str::chars`].
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Splice {
    /// The character index at which the edit starts.
    pub index: usize,
    /// The number of characters to delete at `index`.
    pub delete: usize,
    /// The text to insert at `index`.
    pub insert: String,
}

impl Splice {
    /// Creates an insertion of `text` at `index`.
    pub fn insert(index: usize, text: impl Into<String>) -> Self {
        Splice { index, delete: 0, insert: text.into() }
    }

    /// Creates a deletion of `count` characters at `index`.
    pub fn delete(index: usize, count: usize) -> Self {
        Splice { index, delete: count, insert: String::new() }
    }

    /// Returns the range of the deleted characters in a text of `length` characters.
    ///
    /// # Errors
    ///
    /// Returns an error if the range is out of bounds.
    pub fn within(&self, length: usize) -> Result<Range<usize>, Refusal> {
        let end = self.index.checked_add(self.delete).filter(|end| *end <= length);
        Ok(self.index..end.ok_or(Refusal::BeyondTheEnd(length))?)
    }

    /// Applies the edit to a plain text.
    ///
    /// # Errors
    ///
    /// Returns an error if the edit is out of bounds.
    pub fn apply_to(&self, text: &mut Vec<char>) -> Result<(), Refusal> {
        text.splice(self.within(text.len())?, self.insert.chars());
        Ok(())
    }
}
