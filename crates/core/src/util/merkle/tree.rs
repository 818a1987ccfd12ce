//! The tree, and its side of the exchange.

use super::node::{Entry, Node};
use super::{Content, Description, FANOUT, Span, Summary, digest};
use std::fmt;
use std::hash::Hash;
use std::sync::Arc;

/// A Merkle tree over keys `K`. Clones share their nodes. Trees with the same entries are equal, whatever their
/// history.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct MerkleTree<K>(Arc<Node<K>>);

impl<K> Default for MerkleTree<K> {
    fn default() -> Self {
        MerkleTree(Arc::new(Node::EMPTY))
    }
}

impl<K: Ord + Clone + Hash> MerkleTree<K> {
    /// Records that `key` has `value`, replacing its previous value. Only a digest of the value is kept, so a version
    /// that identifies the value does as well. A key must have the same `position` at all times and on all replicas.
    pub fn insert<V: Hash + ?Sized>(&mut self, position: u64, key: K, value: &V) {
        let digest = digest(&(position, &key, value));
        Arc::make_mut(&mut self.0).set(0, position, key, Some(digest));
    }

    /// Removes `key`, if it is present at `position`.
    pub fn remove(&mut self, position: u64, key: &K) {
        Arc::make_mut(&mut self.0).set(0, position, key.clone(), None);
    }
}

impl<K> MerkleTree<K> {
    /// Returns the summary of the entries in `span`.
    pub fn summary(&self, span: Span) -> Summary {
        self.0.summary_within(Span::ALL, span)
    }

    /// Returns the positions and keys in `span`, in ascending order. The iterator is lazy.
    pub fn keys(&self, span: Span) -> impl Iterator<Item = (u64, &K)> {
        self.entries(span).map(|entry| (entry.position, &entry.key))
    }

    /// Describes `span` for comparison with another tree.
    pub fn describe(&self, span: Span) -> Description {
        let content = if self.summary(span).count <= FANOUT as u64 || span.first == span.last {
            Content::Entries(self.entries(span).map(|entry| entry.digest).collect())
        } else {
            Content::Parts(span.parts().map(|part| self.summary(part)).collect())
        };
        Description { span, content }
    }

    /// Returns, in ascending order, the parts of the described span in which this tree has entries and differs from the
    /// other tree. There are none if the description lists entries.
    pub fn differing_spans(&self, theirs: &Description) -> Vec<Span> {
        let Content::Parts(summaries) = &theirs.content else { return Vec::new() };
        let differs = |(part, theirs): &(Span, &Summary)| {
            let ours = self.summary(*part);
            ours.count > 0 && ours != **theirs
        };
        theirs.span.parts().zip(summaries).filter(differs).map(|(part, _)| part).collect()
    }

    /// Returns, in ascending order, the positions and keys in the described span that the other tree lacks or holds
    /// with another value. There are none unless the description lists entries.
    ///
    /// The iterator is lazy. If the other tree is empty, it yields every key of the span.
    pub fn differing_keys<'a>(&'a self, theirs: &'a Description) -> impl Iterator<Item = (u64, &'a K)> {
        let digests = match &theirs.content {
            Content::Entries(digests) => Some(digests),
            Content::Parts(_) => None,
        };
        digests
            .into_iter()
            .flat_map(|digests| self.entries(theirs.span).filter(|entry| !digests.contains(&entry.digest)))
            .map(|entry| (entry.position, &entry.key))
    }

    fn entries(&self, span: Span) -> impl Iterator<Item = &Entry<K>> {
        self.0.entries_within(Span::ALL, span)
    }
}

impl<K: fmt::Debug> fmt::Debug for MerkleTree<K> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.entries(Span::ALL).map(|entry| (&entry.key, entry.digest))).finish()
    }
}
