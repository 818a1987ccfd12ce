//! A long sequence that is changed anywhere: a B-tree that counts its items, and whose nodes clones share.
//!
//! The shape of the tree makes no difference to equality.

use serde::ser::SerializeSeq;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::cmp::Ordering;
use std::collections::BTreeSet;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::Range;
use std::sync::Arc;

/// The number of items in a new leaf. One that has grown to twice as many is split.
const CHUNK: usize = 64;
/// The number of children of a new branch. One that has grown to twice as many is split.
const FANOUT: usize = 16;

/// A sequence backed by a persistent B-tree. Finding, inserting and removing an item take logarithmic time, and cloning
/// takes constant time.
#[derive(Clone)]
pub struct Sequence<T> {
    len: usize,
    node: Arc<Node<T>>,
}

/// All leaves have the same depth, and only the root may be empty. Nodes that have shrunk are not joined.
#[derive(Clone)]
enum Node<T> {
    Leaf(Vec<T>),
    Branch(Vec<Sequence<T>>),
}

impl<T> Sequence<T> {
    /// Returns the number of items.
    pub fn len(&self) -> usize {
        self.len
    }

    /// Returns `true` if the sequence has no items.
    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// Returns an iterator over the items from `index` onward.
    pub fn iter_from(&self, mut index: usize) -> impl Iterator<Item = &T> {
        let next_leaf = move || {
            let items = (index < self.len).then(|| self.rest_of_leaf(index))?;
            index += items.len();
            Some(items)
        };
        std::iter::from_fn(next_leaf).flatten()
    }

    /// Returns the index of the first item for which `is_before` is `false`, or the length if there is none. The
    /// predicate must also be `false` for all later items.
    pub fn partition_point(&self, is_before: impl Fn(&T) -> bool) -> usize {
        match &*self.node {
            Node::Leaf(items) => items.partition_point(is_before),
            Node::Branch(children) => {
                let (before, rest) = children.split_at(children.partition_point(|child| is_before(child.last())));
                total(before) + rest.first().map_or(0, |child| child.partition_point(is_before))
            }
        }
    }

    /// Returns the items of this sequence and those of `other`, in order, without the leaves that the two share.
    ///
    /// If one is a changed clone of the other, the cost is proportional to the changes.
    pub fn unshared<'a>(&'a self, other: &'a Self) -> [Vec<&'a T>; 2] {
        let address = |tree: &&Self| Arc::as_ptr(&tree.node);
        let mut sides = [vec![self], vec![other]];
        for height in (0..=self.height().max(other.height())).rev() {
            let addresses = sides.each_ref().map(|side| BTreeSet::from_iter(side.iter().map(address)));
            for (side, others) in sides.iter_mut().zip(addresses.iter().rev()) {
                side.retain(|tree| !others.contains(&address(tree)));
                let below = side.iter().flat_map(|tree| match &*tree.node {
                    Node::Branch(children) if tree.height() == height => children,
                    _ => std::slice::from_ref(*tree),
                });
                *side = below.collect();
            }
        }
        sides.map(|leaves| leaves.into_iter().flat_map(|leaf| leaf.rest_of_leaf(0)).collect())
    }

    fn rest_of_leaf(&self, index: usize) -> &[T] {
        match &*self.node {
            Node::Leaf(items) => &items[index..],
            Node::Branch(children) => {
                let (child, index) = locate(children, index);
                children[child].rest_of_leaf(index)
            }
        }
    }

    fn last(&self) -> &T {
        match &*self.node {
            Node::Leaf(items) => &items[items.len() - 1],
            Node::Branch(children) => children[children.len() - 1].last(),
        }
    }

    fn height(&self) -> usize {
        match &*self.node {
            Node::Leaf(_) => 0,
            Node::Branch(children) => 1 + children[0].height(),
        }
    }

    fn leaf(items: Vec<T>) -> Self {
        Sequence { len: items.len(), node: Arc::new(Node::Leaf(items)) }
    }

    fn branch(children: Vec<Self>) -> Self {
        Sequence { len: total(&children), node: Arc::new(Node::Branch(children)) }
    }

    /// Builds a tree on subtrees of equal height.
    fn joining(mut trees: Vec<Self>) -> Self {
        while trees.len() > 1 {
            trees = groups(trees, FANOUT).map(Self::branch).collect();
        }
        trees.pop().unwrap_or_default()
    }
}

fn total<T>(trees: &[Sequence<T>]) -> usize {
    trees.iter().map(Sequence::len).sum()
}

/// Returns the child that holds an index, and the index within it. The end belongs to the last child.
fn locate<T>(children: &[Sequence<T>], mut index: usize) -> (usize, usize) {
    let mut child = 0;
    while child + 1 < children.len() && index >= children[child].len {
        index -= children[child].len;
        child += 1;
    }
    (child, index)
}

fn groups<T>(items: impl IntoIterator<Item = T>, size: usize) -> impl Iterator<Item = Vec<T>> {
    let mut items = items.into_iter().peekable();
    std::iter::from_fn(move || {
        items.peek()?;
        let mut group = Vec::with_capacity(size);
        items.by_ref().take(size).for_each(|item| group.push(item));
        group.shrink_to_fit();
        Some(group)
    })
}

impl<T: Clone> Sequence<T> {
    /// Inserts `items` before `index`.
    ///
    /// # Panics
    ///
    /// Panics if `index` is greater than the length.
    pub fn insert(&mut self, index: usize, items: impl Iterator<Item = T>) {
        if let Some(pieces) = self.insert_or_split(index, Vec::from_iter(items)) {
            *self = Self::joining(pieces);
        }
    }

    /// Inserts items. Returns the nodes that must replace this one, if it has become too large.
    fn insert_or_split(&mut self, index: usize, new: Vec<T>) -> Option<Vec<Self>> {
        self.len += new.len();
        match Arc::make_mut(&mut self.node) {
            Node::Leaf(items) => {
                items.splice(index..index, new);
                (items.len() >= 2 * CHUNK).then(|| groups(items.drain(..), CHUNK).map(Self::leaf).collect())
            }
            Node::Branch(children) => {
                let (child, index) = locate(children, index);
                let pieces = children[child].insert_or_split(index, new)?;
                children.splice(child..=child, pieces);
                (children.len() >= 2 * FANOUT).then(|| groups(children.drain(..), FANOUT).map(Self::branch).collect())
            }
        }
    }

    /// Removes the items in `range`. Indices past the end are ignored.
    pub fn remove(&mut self, range: Range<usize>) {
        let range = range.start..range.end.min(self.len);
        if range.is_empty() {
            return;
        }
        if range.len() == self.len {
            return *self = Self::default();
        }
        self.len -= range.len();
        match Arc::make_mut(&mut self.node) {
            Node::Leaf(items) => drop(items.drain(range)),
            Node::Branch(children) => {
                let mut start = 0;
                children.retain_mut(|child| {
                    let within = range.start.saturating_sub(start)..range.end.saturating_sub(start);
                    start += child.len;
                    child.remove(within);
                    !child.is_empty()
                });
            }
        }
    }
}

impl<T> FromIterator<T> for Sequence<T> {
    fn from_iter<I: IntoIterator<Item = T>>(items: I) -> Self {
        Self::joining(groups(items, CHUNK).map(Self::leaf).collect())
    }
}

impl<T> Default for Sequence<T> {
    fn default() -> Self {
        Self::leaf(Vec::new())
    }
}

/// Serializes like a `Vec`.
impl<T: Serialize> Serialize for Sequence<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut items = serializer.serialize_seq(Some(self.len))?;
        self.iter_from(0).try_for_each(|item| items.serialize_element(item))?;
        items.end()
    }
}

impl<'d, T: Deserialize<'d>> Deserialize<'d> for Sequence<T> {
    fn deserialize<D: Deserializer<'d>>(deserializer: D) -> Result<Self, D::Error> {
        Vec::deserialize(deserializer).map(Self::from_iter)
    }
}

impl<T: PartialEq> PartialEq for Sequence<T> {
    fn eq(&self, other: &Self) -> bool {
        self.iter_from(0).eq(other.iter_from(0))
    }
}

impl<T: Eq> Eq for Sequence<T> {}

impl<T: PartialOrd> PartialOrd for Sequence<T> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        self.iter_from(0).partial_cmp(other.iter_from(0))
    }
}

impl<T: Ord> Ord for Sequence<T> {
    fn cmp(&self, other: &Self) -> Ordering {
        self.iter_from(0).cmp(other.iter_from(0))
    }
}

impl<T: Hash> Hash for Sequence<T> {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.len().hash(hasher);
        self.iter_from(0).for_each(|item| item.hash(hasher));
    }
}

impl<T: fmt::Debug> fmt::Debug for Sequence<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.iter_from(0)).finish()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::random::Random;

    #[test]
    fn it_behaves_like_a_vec() {
        let (mut sequence, mut plain, mut random, mut next) = (Sequence::default(), Vec::new(), Random::new(1), 0);
        let mut heights = BTreeSet::new();
        for _ in 0..300 {
            let [removed, added] = [12, 13].map(|bits| random.below(1 << bits) >> random.below(bits));
            let index = random.below(plain.len() + 1);
            sequence.remove(index..index + removed);
            sequence.insert(index, next..next + added);
            plain.splice(index..plain.len().min(index + removed), next..next + added);
            next += added;
            assert!(
                sequence.len() == plain.len()
                    && sequence.iter_from(index).take(200).eq(plain[index..].iter().take(200))
            );
            heights.insert(sequence.height());
        }
        assert!(heights.contains(&2) && sequence.iter_from(0).eq(&plain));
        assert_eq!(sequence, Sequence::from_iter(plain.clone()));
        assert_eq!(serde_json::to_string(&sequence).unwrap(), serde_json::to_string(&plain).unwrap());
        sequence.remove(0..usize::MAX);
        assert!(sequence.is_empty() && sequence.iter_from(1).next().is_none());
    }

    #[test]
    fn a_search_finds_every_index() {
        let sequence = Sequence::from_iter(0..3_000);
        assert!((0..=3_000).all(|index| sequence.partition_point(|item| *item < index) == index));
    }

    #[test]
    fn a_change_copies_one_leaf_of_a_clone() {
        let mut sequence = Sequence::default();
        for item in 0..5_000 {
            let before = sequence.clone();
            sequence.insert(item / 2, [item].into_iter());
            let [new, old] = sequence.unshared(&before);
            assert!(new.contains(&&item) && new.len() == old.len() + 1 && new.len() <= 2 * CHUNK);
        }
        assert_eq!(sequence.height(), 2);
    }
}
