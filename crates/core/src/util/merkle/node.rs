//! The nodes of a tree: a trie on the hexadecimal digits of the position.

use super::{FANOUT, Span, Summary};
use std::sync::Arc;

const DIGIT_BITS: u32 = FANOUT.ilog2();
const DIGITS: u32 = u64::BITS / DIGIT_BITS;

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Entry<K> {
    pub position: u64,
    pub key: K,
    pub digest: u64,
}

impl<K> Entry<K> {
    fn summary(&self) -> Summary {
        Summary { count: 1, digest: self.digest }
    }
}

/// A node is a leaf if it has at most `FANOUT` entries or covers a single position. The shape of a tree therefore
/// depends only on its entries.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Node<K> {
    Leaf(Vec<Entry<K>>),
    Inner(Summary, Vec<Arc<Node<K>>>),
}

fn digit(position: u64, depth: u32) -> usize {
    (position >> ((DIGITS - 1 - depth) * DIGIT_BITS)) as usize % FANOUT
}

impl<K: Ord + Clone> Node<K> {
    /// Sets or removes the digest of `key`, and returns the previous digest.
    pub fn set(&mut self, depth: u32, position: u64, key: K, digest: Option<u64>) -> Option<u64> {
        match self {
            Node::Leaf(entries) => {
                let place = entries.binary_search_by(|entry| (entry.position, &entry.key).cmp(&(position, &key)));
                let previous = place.ok().map(|index| entries.remove(index).digest);
                if let Some(digest) = digest {
                    entries.insert(place.unwrap_or_else(|index| index), Entry { position, key, digest });
                }
                *self = Node::of(depth, std::mem::take(entries));
                previous
            }
            Node::Inner(summary, children) => {
                let previous =
                    Arc::make_mut(&mut children[digit(position, depth)]).set(depth + 1, position, key, digest);
                summary.count = summary.count + u64::from(digest.is_some()) - u64::from(previous.is_some());
                summary.digest = summary.digest.wrapping_add(digest.unwrap_or(0)).wrapping_sub(previous.unwrap_or(0));
                if summary.count <= FANOUT as u64 {
                    *self = Node::Leaf(self.entries_within(Span::ALL, Span::ALL).cloned().collect());
                }
                previous
            }
        }
    }

    fn of(depth: u32, entries: Vec<Entry<K>>) -> Self {
        if entries.len() <= FANOUT || depth == DIGITS {
            return Node::Leaf(entries);
        }
        let summary = entries.iter().map(Entry::summary).sum();
        let mut children = vec![Vec::new(); FANOUT];
        entries.into_iter().for_each(|entry| children[digit(entry.position, depth)].push(entry));
        Node::Inner(summary, children.into_iter().map(|entries| Arc::new(Node::of(depth + 1, entries))).collect())
    }
}

impl<K> Node<K> {
    pub const EMPTY: Self = Node::Leaf(Vec::new());

    /// Returns the summary of `span` within this node, which covers the positions `covered`.
    pub fn summary_within(&self, covered: Span, span: Span) -> Summary {
        match self {
            Node::Leaf(entries) => {
                entries.iter().filter(|entry| span.contains(entry.position)).map(Entry::summary).sum()
            }
            Node::Inner(summary, _) if span.contains(covered.first) && span.contains(covered.last) => *summary,
            Node::Inner(_, children) => {
                overlapping(children, covered, span).map(|(part, child)| child.summary_within(part, span)).sum()
            }
        }
    }

    /// Returns the entries of `span` within this node, which covers the positions `covered`.
    pub fn entries_within(&self, covered: Span, span: Span) -> Box<dyn Iterator<Item = &Entry<K>> + '_> {
        match self {
            Node::Leaf(entries) => Box::new(entries.iter().filter(move |entry| span.contains(entry.position))),
            Node::Inner(_, children) => Box::new(
                overlapping(children, covered, span).flat_map(move |(part, child)| child.entries_within(part, span)),
            ),
        }
    }
}

fn overlapping<T>(children: &[T], covered: Span, span: Span) -> impl Iterator<Item = (Span, &T)> {
    covered.parts().zip(children).filter(move |(part, _)| part.first <= span.last && span.first <= part.last)
}
