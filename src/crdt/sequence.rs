//! A long sequence that is changed anywhere: items in chunks, which clones share. Where the chunks end makes no difference to equality.

use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::Range;
use std::sync::Arc;

/// The number of items in a new chunk. One that has grown to twice as many is split.
const CHUNK: usize = 128;

/// A sequence. To find an item takes logarithmic time; a change moves part of a chunk, and a number for each later chunk.
#[derive(Clone)]
pub struct Sequence<T> {
    /// The items. No chunk is empty.
    chunks: Vec<Arc<Vec<T>>>,
    /// The index of the first item of each chunk, and the length.
    starts: Vec<usize>,
}

impl<T> Sequence<T> {
    /// Returns the number of items.
    pub fn len(&self) -> usize {
        self.starts[self.chunks.len()]
    }

    /// Returns whether there are none.
    pub fn is_empty(&self) -> bool {
        self.chunks.is_empty()
    }

    /// Returns the items from this index on.
    pub fn iter_from(&self, index: usize) -> impl Iterator<Item = &T> {
        let chunk = self.chunk_of(index);
        self.chunks[chunk..].iter().flat_map(|chunk| chunk.iter()).skip(index - self.starts[chunk])
    }

    /// Returns the number of items before the first one for which a test fails. It has to fail for all later ones too.
    pub fn partition_point(&self, is_before: impl Fn(&T) -> bool) -> usize {
        let chunk = self.chunks.partition_point(|chunk| chunk.last().is_some_and(&is_before));
        self.starts[chunk] + self.chunks.get(chunk).map_or(0, |chunk| chunk.partition_point(is_before))
    }

    /// Returns the chunk that has an index; for the end, the last one.
    fn chunk_of(&self, index: usize) -> usize {
        self.starts[..self.chunks.len()].partition_point(|start| *start <= index).saturating_sub(1)
    }
}

impl<T: Clone> Sequence<T> {
    /// Inserts items before an index.
    ///
    /// # Panics
    ///
    /// When the index is beyond the end.
    pub fn insert(&mut self, index: usize, items: impl Iterator<Item = T>) {
        if self.chunks.is_empty() {
            self.chunks.push(Arc::default());
            self.starts.push(0);
        }
        self.change(index, |chunk, at| drop(chunk.splice(at..at, Vec::from_iter(items))));
    }

    /// Removes the items with these indices, as far as there are any.
    pub fn remove(&mut self, range: Range<usize>) {
        let rest = self.len() - (range.start..range.end.min(self.len())).len();
        while let count @ 1.. = self.len() - rest {
            self.change(range.start, |chunk, at| drop(chunk.drain(at..chunk.len().min(at + count))));
        }
    }

    /// Changes the chunk that has an index, given the place within it.
    fn change(&mut self, index: usize, change: impl FnOnce(&mut Vec<T>, usize)) {
        let place = self.chunk_of(index);
        let (chunk, start) = (Arc::make_mut(&mut self.chunks[place]), self.starts[place]);
        let before = chunk.len();
        change(chunk, index - start);
        let growth = chunk.len().wrapping_sub(before);
        self.starts[place + 1..].iter_mut().for_each(|later| *later = later.wrapping_add(growth));
        if chunk.is_empty() || chunk.len() >= 2 * CHUNK {
            let Sequence { chunks, starts } = std::mem::take(chunk).into_iter().collect();
            self.starts.splice(place..=place + 1, starts.iter().map(|within| start + within));
            self.chunks.splice(place..=place, chunks);
        }
    }
}

impl<T> FromIterator<T> for Sequence<T> {
    fn from_iter<I: IntoIterator<Item = T>>(items: I) -> Self {
        let (mut sequence, mut items) = (Sequence::default(), items.into_iter().peekable());
        while items.peek().is_some() {
            let mut chunk = Vec::with_capacity(CHUNK);
            items.by_ref().take(CHUNK).for_each(|item| chunk.push(item));
            chunk.shrink_to_fit();
            sequence.starts.push(sequence.len() + chunk.len());
            sequence.chunks.push(Arc::new(chunk));
        }
        sequence
    }
}

impl<T> Default for Sequence<T> {
    fn default() -> Self {
        Sequence { chunks: Vec::new(), starts: vec![0] }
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
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn it_behaves_as_a_vector(edits in proptest::collection::vec((any::<usize>(), 0..3 * CHUNK, 0..3 * CHUNK), 0..20)) {
            let (mut sequence, mut plain) = (Sequence::default(), Vec::new());
            for (edit, (index, removed, added)) in edits.into_iter().enumerate() {
                let (index, items) = (index % (plain.len() + 1), (0..added).map(|item| (edit, item)));
                sequence.remove(index..index + removed);
                sequence.insert(index, items.clone());
                plain.splice(index..plain.len().min(index + removed), items);
                prop_assert!(sequence.len() == plain.len() && sequence.iter_from(index).eq(&plain[index..]));
                prop_assert_eq!(sequence.partition_point(|item| plain[..index].contains(item)), index);
            }
            prop_assert_eq!(sequence, Sequence::from_iter(plain));
        }
    }
}
