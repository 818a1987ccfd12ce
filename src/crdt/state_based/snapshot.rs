//! A map with its Merkle tree, and the two sides of a comparison between two such maps.

use crate::crdt::{MergeableMap, Versioned};
use crate::merkle::spans_per_message;
use crate::merkle::{Description, MerkleTree, Span, digest};
use crate::size;
use crate::time::vector::VectorClock;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// A replica and its Merkle tree. Cloning takes constant time.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Snapshot<T: MergeableMap> {
    pub copy: Versioned<T>,
    tree: MerkleTree<T::Key>,
}

/// The next spans that a process wants to compare with a peer's snapshot.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Query {
    /// The versions of the peer's snapshot and of the process's own. A version identifies the content.
    versions: (VectorClock, VectorClock),
    /// The peer must find its entries that these lack.
    descriptions: Vec<Description>,
    /// The peer must describe these.
    spans: Vec<Span>,
}

/// The reply to a [`Query`], with keys `K` and entries `E`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Reply<K, E> {
    versions: (VectorClock, VectorClock),
    /// The described spans that were compared, each with its parts that remain to be compared.
    compared: Vec<(Span, Vec<Span>)>,
    entries: Vec<(K, E)>,
    descriptions: Vec<Description>,
}

impl<T: MergeableMap> Snapshot<T> {
    pub fn new(copy: Versioned<T>) -> Self {
        let mut tree = MerkleTree::default();
        copy.value.entries().iter().for_each(|(key, entry)| tree.insert(digest(key), key.clone(), entry));
        Snapshot { copy, tree }
    }

    /// Changes the replica, and updates the tree.
    pub fn update<R>(&mut self, change: impl FnOnce(&mut Versioned<T>) -> R) -> R {
        let before = self.copy.value.clone();
        let result = change(&mut self.copy);
        for key in before.differing_keys(&self.copy.value) {
            match self.copy.value.entries().get(key) {
                Some(entry) => self.tree.insert(digest(key), key.clone(), entry),
                None => self.tree.remove(digest(key), key),
            }
        }
        result
    }

    /// Answers a query, unless it is about another snapshot. The reply ends with the entry that exceeds `limit` bytes.
    pub fn reply(&self, Query { versions, descriptions, spans }: Query, limit: u64) -> Option<Reply<T::Key, T::Entry>> {
        // Without this: mutant answers_from_wrong_snapshot.
        if versions.0 != self.copy.version {
            return None;
        }
        let (mut compared, mut entries, mut bytes) = (Vec::new(), Vec::new(), 0);
        for description in &descriptions {
            let (span, mut rest) = (description.span(), self.tree.differing_spans(description));
            let mut keys = self.tree.differing_keys(description).peekable();
            while let Some((position, key)) = keys.next() {
                let entry = (key.clone(), self.copy.value.entries()[key].clone());
                bytes += size::of(&entry);
                entries.push(entry);
                // A span cannot begin between two keys of one position.
                if bytes > limit && keys.peek().is_some_and(|(next, _)| *next > position) {
                    rest.extend(span.after(position));
                    break;
                }
            }
            compared.push((span, rest));
            if bytes > limit {
                break;
            }
        }
        let descriptions = spans.into_iter().map(|span| self.tree.describe(span)).collect();
        Some(Reply { versions, compared, entries, descriptions })
    }
}

/// Reconstructs a peer's snapshot from a local one. The Merkle exchange runs in both directions, because a key that the
/// peer lacks may have been removed there.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Pull<T: MergeableMap> {
    /// The version of the peer's snapshot.
    pub version: VectorClock,
    base: Snapshot<T>,
    /// The peer's entry for each key that is known to differ, or `None` if none has been received.
    differences: BTreeMap<T::Key, Option<T::Entry>>,
    /// The spans in which the peer may have further entries that the base lacks.
    theirs: BTreeSet<Span>,
    /// The spans in which the base may have further entries that the peer lacks.
    ours: BTreeSet<Span>,
}

impl<T: MergeableMap> Pull<T> {
    pub fn new(version: VectorClock, base: Snapshot<T>) -> Self {
        Pull { version, base, differences: BTreeMap::new(), theirs: [Span::ALL].into(), ours: [Span::ALL].into() }
    }

    fn versions(&self) -> (VectorClock, VectorClock) {
        (self.version.clone(), self.base.copy.version.clone())
    }

    pub fn query(&self, message_bytes: u64) -> Query {
        let limit = spans_per_message(message_bytes);
        let descriptions = self.theirs.iter().take(limit).map(|span| self.base.tree.describe(*span)).collect();
        Query { versions: self.versions(), descriptions, spans: self.ours.iter().take(limit).copied().collect() }
    }

    /// Returns `true` if the reply is about these two snapshots and answers a span that is still open.
    pub fn awaits(&self, reply: &Reply<T::Key, T::Entry>) -> bool {
        let is_open = reply.compared.iter().any(|(span, _)| self.theirs.contains(span))
            || reply.descriptions.iter().any(|description| self.ours.contains(&description.span()));
        reply.versions == self.versions() && is_open
    }

    /// Records a reply. Returns the peer's snapshot when it is complete.
    pub fn receive(&mut self, reply: Reply<T::Key, T::Entry>) -> Option<Versioned<T>> {
        self.differences.extend(reply.entries.into_iter().map(|(key, entry)| (key, Some(entry))));
        for (span, rest) in reply.compared {
            self.theirs.remove(&span);
            self.theirs.extend(rest);
        }
        for description in &reply.descriptions {
            self.ours.remove(&description.span());
            self.ours.extend(self.base.tree.differing_spans(description));
            for (_, key) in self.base.tree.differing_keys(description) {
                self.differences.entry(key.clone()).or_default();
            }
        }
        (self.theirs.is_empty() && self.ours.is_empty()).then(|| {
            let mut entries = self.base.copy.value.entries().clone();
            self.differences.iter().for_each(|(key, entry)| entries.set(key.clone(), entry.clone()));
            Versioned { version: self.version.clone(), value: T::from_entries(entries) }
        })
    }
}
