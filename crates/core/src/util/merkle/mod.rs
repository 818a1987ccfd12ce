//! Merkle trees: two replicas find the keys in which they differ without sending the keys in which they agree.
//!
//! A [`MerkleTree`] is an index beside a map. It orders the keys by a 64-bit *position*, normally a hash of the key,
//! and holds a digest of each entry. Any [`Span`] of positions can be compared, so replicas that share only a part of
//! their keys need no tree per part.
//!
//! The exchange has no session state. The sender asks the receiver to [`describe`](MerkleTree::describe) a span. From
//! the description it learns the [smaller spans](MerkleTree::differing_spans) to ask about next, or the
//! [keys](MerkleTree::differing_keys) to send. Keys that only the receiver has are found by the exchange in the other
//! direction. A sender that stops after some keys resumes with [`Span::after`].
//!
//! ```
//! use synod::merkle::{MerkleTree, Span, digest};
//!
//! let mut ours = MerkleTree::default();
//! (0..1000).for_each(|key| ours.insert(digest(&key), key, "old"));
//! let theirs = ours.clone();
//! ours.insert(digest(&7), 7, "new");
//!
//! let (mut spans, mut keys) = (vec![Span::ALL], Vec::new());
//! while let Some(span) = spans.pop() {
//!     let description = theirs.describe(span); // crosses the network
//!     spans.extend(ours.differing_spans(&description));
//!     keys.extend(ours.differing_keys(&description).map(|(_, key)| *key));
//! }
//! assert_eq!(keys, [7]);
//! ```
//!
//! **Guarantees** that the exchange finds exactly the keys of the sender that the receiver lacks or holds with another
//! value, unless two 64-bit digests collide.
//!
//! **Source**: Rudder, *Distributed Systems* (BU CS351, 2025), Definition 12.5.
//!
//! **Cost** for n keys with evenly spread positions: an update and a description take O(log n) time, and a clone O(1).
//! Each differing key takes about log16(n) descriptions. A description holds no keys and takes at most about 350
//! bytes, unless more than 16 keys have the same position.
//!
//! **Deviations.** A node has 16 children, not two, which saves round trips. Its digest is the sum of the digests below
//! it, not a cryptographic hash, so that every span has a digest. It does not protect against entries chosen to
//! collide.
//!
//! **Checked by** the harness `proofs/merkle.rs`.

#![doc(alias("hash tree", "anti-entropy"))]

mod node;
#[cfg(test)]
mod tests;
mod tree;

pub use tree::MerkleTree;

use crate::random::Random;
use serde::{Deserialize, Serialize};
use std::hash::{Hash, Hasher};

/// The number of children of a node, and the most entries in a leaf or in a description.
const FANOUT: usize = 16;

/// Returns the number of spans that a query of about `bytes` bytes asks about.
#[doc(hidden)]
pub fn spans_per_message(bytes: u64) -> usize {
    (bytes / size_of::<[u64; FANOUT]>() as u64).clamp(4, 64) as usize
}

/// Returns a 64-bit digest of what `value` feeds to a [`Hasher`]. It is the same in every run and for every word size,
/// except for a slice, array or `Vec` of `usize` or `isize`, which the standard library hashes as raw memory.
///
/// The standard library does not promise that its `Hash` implementations are the same across versions and byte orders.
/// If those of two replicas differ, the exchange reports equal entries as different, but misses no difference.
pub fn digest<T: Hash + ?Sized>(value: &T) -> u64 {
    let mut hasher = Mixer(0);
    value.hash(&mut hasher);
    hasher.0
}

struct Mixer(u64);

impl Hasher for Mixer {
    fn write(&mut self, bytes: &[u8]) {
        self.write_usize(bytes.len());
        for chunk in bytes.chunks(8) {
            let mut word = [0; 8];
            word[..chunk.len()].copy_from_slice(chunk);
            self.write_u64(u64::from_le_bytes(word));
        }
    }

    fn write_u64(&mut self, word: u64) {
        self.0 = Random::new(self.0 ^ word).next_number();
    }

    fn write_usize(&mut self, word: usize) {
        self.write_u64(word as u64);
    }

    /// The default would not extend the sign of a 32-bit word.
    fn write_isize(&mut self, word: isize) {
        self.write_u64(word as i64 as u64);
    }

    fn finish(&self) -> u64 {
        self.0
    }
}

/// An inclusive range of positions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Span {
    first: u64,
    last: u64,
}

impl Span {
    /// All positions.
    pub const ALL: Span = Span { first: 0, last: u64::MAX };

    /// Returns the positions from `first` to `last`, inclusive. The span is empty if `first > last`.
    pub fn new(first: u64, last: u64) -> Self {
        Span { first, last }
    }

    /// Returns the first position.
    pub fn first(self) -> u64 {
        self.first
    }

    /// Returns the last position.
    pub fn last(self) -> u64 {
        self.last
    }

    /// Returns `true` if `position` is in the span.
    pub fn contains(self, position: u64) -> bool {
        (self.first..=self.last).contains(&position)
    }

    /// Returns the part of the span that follows `position`, or `None` if that part is empty.
    pub fn after(self, position: u64) -> Option<Span> {
        (position < self.last).then(|| Span { first: self.first.max(position + 1), ..self })
    }

    /// Splits the span into at most `FANOUT` consecutive parts.
    fn parts(self) -> impl Iterator<Item = Span> {
        let width = self.last.saturating_sub(self.first) / FANOUT as u64 + 1;
        let firsts = std::iter::successors(Some(self.first), move |first| first.checked_add(width));
        firsts
            .take_while(move |first| *first <= self.last)
            .map(move |first| Span { first, last: first.saturating_add(width - 1).min(self.last) })
    }
}

/// The number of entries in a span, and their digest. Replicas with equal summaries agree on the span.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Summary {
    count: u64,
    digest: u64,
}

impl Summary {
    /// Returns the number of entries.
    pub fn count(self) -> u64 {
        self.count
    }
}

impl std::iter::Sum for Summary {
    fn sum<I: Iterator<Item = Summary>>(summaries: I) -> Self {
        summaries.fold(Summary::default(), |sum, next| Summary {
            count: sum.count.wrapping_add(next.count),
            digest: sum.digest.wrapping_add(next.digest),
        })
    }
}

/// What a tree holds in a span: the digests of its entries if they are few, or else the summaries of its parts.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Description {
    span: Span,
    content: Content,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
enum Content {
    Entries(Vec<u64>),
    Parts(Vec<Summary>),
}

impl Description {
    /// Returns the span that is described.
    pub fn span(&self) -> Span {
        self.span
    }
}
