//! The chain of chunks that backs a log. A chunk holds runs: batches of entries that were appended together.
//!
//! Written entries are immutable, so logs can share them. A chunk has slots for several runs, and each log records how
//! many of them it owns. An append takes the next free slot; if two logs diverge at the same slot, the second starts a
//! new chunk. Most appends therefore allocate only their entries. Truncated entries are freed once no other log shares
//! the chunk.
//!
//! The chain is an applicative random-access stack (Myers, 1983): each chunk points to its predecessor and has a jump
//! pointer to an earlier chunk, so that any chunk is reached in logarithmically many hops. A jump's target depends only
//! on the height, so two chains of equal height can be descended in lockstep until they meet. Below that point they are
//! identical, and are not visited.

use super::{Entry, Position, Run};
use std::sync::{Arc, OnceLock};
use std::{iter, slice};

/// The largest number of runs in a chunk.
const ROOM: usize = 64;

/// A chain of chunks; `None` if there is no entry.
pub(super) type Chain<T> = Option<Top<T>>;

/// One log's view of a chain: the first runs of a chunk, and all chunks before it.
///
/// Invariants: there is at least one run; the chain before, if any, ends just before the first.
pub(super) struct Top<T> {
    chunk: Arc<Chunk<T>>,
    /// The number of runs of the chunk that belong to the log.
    count: usize,
}

struct Chunk<T> {
    /// The position before the first entry of the chain.
    base: Position,
    /// The index of the first entry of the chunk.
    first: u64,
    before: Chain<T>,
    jump: Chain<T>,
    /// The number of chunks in the chain up to here.
    height: u64,
    /// The runs. Each slot is written once, in order.
    pieces: Box<[OnceLock<Piece<T>>]>,
}

/// Entries that were appended together.
struct Piece<T> {
    /// The index of the first entry.
    first: u64,
    /// The entries, of which there is at least one.
    run: Run<T>,
}

impl<T> Clone for Top<T> {
    fn clone(&self) -> Self {
        Top { chunk: self.chunk.clone(), count: self.count }
    }
}

impl<T> Piece<T> {
    fn last(&self) -> u64 {
        self.first + (self.run.len() - 1) as u64
    }
}

fn height<T>(chain: &Chain<T>) -> u64 {
    chain.as_ref().map_or(0, |top| top.chunk.height)
}

fn jump<T>(chain: &Chain<T>) -> &Chain<T> {
    chain.as_ref().map_or(&None, |top| &top.chunk.jump)
}

/// Returns `true` if two chains end in the same chunk, though possibly at different runs.
fn meet<T>(a: &Chain<T>, b: &Chain<T>) -> bool {
    match (a, b) {
        (Some(a), Some(b)) => Arc::ptr_eq(&a.chunk, &b.chunk),
        (None, None) => true,
        _ => false,
    }
}

/// Returns the chain with a run on top. The first entry of the run has index `first`; if there is nothing below, it
/// comes after `base`. Takes amortised constant time.
#[inline]
pub(super) fn push<T>(chain: Chain<T>, base: Position, first: u64, run: Run<T>) -> Top<T> {
    let piece = Piece { first, run };
    let Some(Top { chunk, count }) = chain else { return begin(base, None, 1, piece) };
    let (piece, room) = match chunk.pieces.get(count) {
        None => (piece, ROOM.min(2 * count)),
        Some(place) => match place.set(piece) {
            Ok(()) => return Top { chunk, count: count + 1 },
            // Another log has already taken this slot.
            Err(piece) => (piece, 1),
        },
    };
    begin(chunk.base, Some(Top { chunk, count }), room, piece)
}

/// Creates a chunk with capacity for `room` runs, and stores the first run in it.
fn begin<T>(base: Position, before: Chain<T>, room: usize, piece: Piece<T>) -> Top<T> {
    let near = jump(&before);
    let far = jump(near);
    // Two jumps of equal length n merge into one of length 2n + 1.
    let jump = if height(&before) - height(near) == height(near) - height(far) { far.clone() } else { before.clone() };
    let (first, height) = (piece.first, height(&before) + 1);
    let pieces = iter::once(OnceLock::from(piece)).chain(iter::repeat_with(OnceLock::new)).take(room).collect();
    Top { chunk: Arc::new(Chunk { base, first, before, jump, height, pieces }), count: 1 }
}

/// Returns the prefix of a chain up to the entry at `last`, which may be empty. Takes logarithmic time, and copies part
/// of at most one run.
pub(super) fn cut<T: Clone>(chain: &Chain<T>, last: u64) -> Chain<T> {
    let top = chain.as_ref()?.reaching(last)?;
    let place = top.place_of(last);
    let piece = top.piece(place);
    if piece.last() == last {
        return Some(Top { chunk: top.chunk.clone(), count: place + 1 });
    }
    let rest = if place == 0 { top.chunk.before.clone() } else { Some(Top { chunk: top.chunk.clone(), count: place }) };
    Some(push(rest, top.base(), piece.first, piece.run[..=(last - piece.first) as usize].into()))
}

/// Returns the last index of the run that contains `index`, which must be in the chain.
pub(super) fn end_of_run<T>(chain: &Chain<T>, index: u64) -> u64 {
    let top = chain.as_ref().and_then(|top| top.reaching(index)).expect("the log has the entry");
    top.piece(top.place_of(index)).last()
}

/// Returns the index of the last entry that both chains share; `None` if they share nothing.
pub(super) fn common<T>(mut a: &Chain<T>, mut b: &Chain<T>) -> Option<u64> {
    let least = height(a).min(height(b));
    a = descend(a, least);
    b = descend(b, least);
    while !meet(a, b) {
        let (one, other) = (&a.as_ref()?.chunk, &b.as_ref()?.chunk);
        (a, b) = if meet(&one.jump, &other.jump) { (&one.before, &other.before) } else { (&one.jump, &other.jump) };
    }
    let (one, other) = (a.as_ref()?, b.as_ref()?);
    Some(one.last().min(other.last()))
}

/// Returns the prefix of a chain with height `target`, which must not exceed the chain's height.
fn descend<T>(mut chain: &Chain<T>, target: u64) -> &Chain<T> {
    while let Some(Top { chunk, .. }) = chain.as_ref().filter(|top| top.chunk.height > target) {
        chain = if height(&chunk.jump) >= target { &chunk.jump } else { &chunk.before };
    }
    chain
}

impl<T> Top<T> {
    fn piece(&self, place: usize) -> &Piece<T> {
        self.chunk.pieces[place].get().expect("what a log counts is written")
    }

    /// Returns the position before the first entry of the chain.
    pub(super) fn base(&self) -> Position {
        self.chunk.base
    }

    /// Returns the index of the last entry.
    fn last(&self) -> u64 {
        self.piece(self.count - 1).last()
    }

    /// Returns the slot of the run that contains the entry at `index`, which must be in this chunk.
    #[inline(always)]
    fn place_of(&self, index: u64) -> usize {
        // Every run has at least one entry, so `latest` is an upper bound. It is exact for single-entry appends.
        let latest = (self.count - 1).min((index - self.chunk.first) as usize);
        if self.piece(latest).first <= index {
            return latest;
        }
        let begins_by_then = |piece: &OnceLock<Piece<T>>| piece.get().is_some_and(|piece| piece.first <= index);
        self.chunk.pieces[..latest].partition_point(begins_by_then) - 1
    }

    /// Returns the prefix of the chain whose last chunk contains `index`, or `None` if the chain starts after it.
    /// `index` must not be past the end.
    pub(super) fn reaching(&self, index: u64) -> Option<&Self> {
        let mut top = self;
        while top.chunk.first > index {
            top = match &top.chunk.jump {
                Some(jump) if jump.last() >= index => jump,
                _ => top.chunk.before.as_ref()?,
            };
        }
        Some(top)
    }

    /// Returns the entry at `index`, which is in this chunk.
    pub(super) fn entry(&self, index: u64) -> &Entry<T> {
        let piece = self.piece(self.place_of(index));
        &piece.run[(index - piece.first) as usize]
    }

    /// Returns the entries from `first`, which must be in this chunk, to `last`, if they form exactly one run.
    pub(super) fn whole(&self, first: u64, last: u64) -> Option<&Run<T>> {
        let piece = self.piece(self.place_of(last));
        (piece.first == first && piece.last() == last).then_some(&piece.run)
    }

    /// Returns the runs from slot `place` on.
    fn pieces(&self, place: usize) -> slice::Iter<'_, OnceLock<Piece<T>>> {
        self.chunk.pieces[place..self.count].iter()
    }
}

impl<T> Drop for Chunk<T> {
    /// Drops the chunks iteratively, because a recursive drop of a long chain would overflow the stack.
    fn drop(&mut self) {
        // While `before` is alive, `jump` is not the last reference to its target, so this drop does not recurse.
        drop(self.jump.take());
        let mut rest = self.before.take();
        while let Some(mut chunk) = rest.and_then(|top| Arc::into_inner(top.chunk)) {
            drop(chunk.jump.take());
            rest = chunk.before.take();
        }
    }
}

/// An iterator over a range of log entries, in index order.
pub struct Entries<'a, T> {
    /// The rest of the run that is being read.
    run: slice::Iter<'a, Entry<T>>,
    /// The runs after that one in the same chunk.
    pieces: slice::Iter<'a, OnceLock<Piece<T>>>,
    /// The remaining chunks, in reverse order.
    above: Vec<&'a Top<T>>,
    /// The number of entries that are left, in all runs.
    left: usize,
}

impl<'a, T> Entries<'a, T> {
    /// Creates an iterator over the entries in `first..end`, which must all be in the chain.
    #[inline(always)]
    pub(super) fn new(chain: &'a Chain<T>, first: u64, end: u64) -> Self {
        if first >= end {
            return Entries { run: [].iter(), pieces: [].iter(), above: Vec::new(), left: 0 };
        }
        let mut above = Vec::new();
        let mut lowest = chain.as_ref().and_then(|top| top.reaching(end - 1)).expect("the log has the entries");
        while lowest.chunk.first > first {
            above.push(lowest);
            lowest = lowest.chunk.before.as_ref().expect("the log has the entries");
        }
        let place = lowest.place_of(first);
        let piece = lowest.piece(place);
        let run = piece.run[(first - piece.first) as usize..].iter();
        Entries { run, pieces: lowest.pieces(place + 1), above, left: (end - first) as usize }
    }

    /// Returns the first entry of the next run.
    fn next_run(&mut self) -> Option<&'a Entry<T>> {
        if self.pieces.len() == 0 {
            self.pieces = self.above.pop()?.pieces(0);
        }
        self.run = self.pieces.next()?.get()?.run.iter();
        self.run.next()
    }
}

impl<'a, T> Iterator for Entries<'a, T> {
    type Item = &'a Entry<T>;

    fn next(&mut self) -> Option<&'a Entry<T>> {
        self.left = self.left.checked_sub(1)?;
        match self.run.next() {
            None => self.next_run(),
            entry => entry,
        }
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        (self.left, Some(self.left))
    }
}

impl<T> ExactSizeIterator for Entries<'_, T> {}
