//! An arena: rows stored one after the other, written by one thread and read by all.
//!
//! A row does not cross the boundary of a block, so each block can be read without those before it: that is how threads
//! share the work of a level. Memory is allocated in chunks. Each chunk is as large as all chunks before it together,
//! and is used only when it is written.

use super::rows::{Quad, length};
use bytemuck::allocation::zeroed_slice_box;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicU64, Ordering};

const BLOCK_BITS: u32 = 12;
/// The number of quads in a block: no row is longer.
pub(super) const BLOCK: u64 = 1 << BLOCK_BITS;
/// The base-2 logarithm of the number of quads in the first chunk, which is as large as the second.
const FIRST_BITS: u32 = BLOCK_BITS + 3;
/// The base-2 logarithm of the number of quads in the largest chunks.
const LARGEST_BITS: u32 = 27;
/// The number of chunks.
const CHUNKS: usize = (LARGEST_BITS - FIRST_BITS) as usize + (1 << (OFFSET_BITS - LARGEST_BITS));

/// The number of bits in the place of a row within an arena.
pub(super) const OFFSET_BITS: u32 = 34;

/// The rows that one thread has written.
pub(super) struct Arena {
    chunks: Box<[OnceLock<Box<[AtomicU64]>>]>,
    end: Apart<AtomicU64>,
}

/// A frequently written value, padded to its own cache lines to avoid false sharing.
#[derive(Default)]
#[repr(align(128))]
pub(super) struct Apart<T>(pub T);

/// Quads in an arena, to be compared with a row.
#[derive(Clone, Copy, Default)]
pub(super) struct Stored<'a>(&'a [AtomicU64]);

impl Stored<'_> {
    /// Reads the first and the last quad, which brings a short row into the cache.
    #[inline(always)]
    pub fn touch(self) -> Quad {
        let read = |quad: Option<&AtomicU64>| quad.map_or(0, |quad| quad.load(Ordering::Relaxed));
        read(self.0.first()) ^ read(self.0.last())
    }

    #[inline(always)]
    pub fn is(self, row: &[Quad]) -> bool {
        // The first quad contains the length of the row, so rows of different lengths differ there.
        self.0.iter().zip(row).all(|(quad, other)| quad.load(Ordering::Relaxed) == *other)
    }
}

impl Arena {
    /// Creates an arena without rows.
    pub fn new() -> Self {
        Arena { chunks: (0..CHUNKS).map(|_| OnceLock::new()).collect(), end: Apart::default() }
    }

    /// Returns the place of the next row, or one before it.
    pub fn end(&self) -> u64 {
        self.end.0.load(Ordering::Relaxed)
    }

    /// Appends a row and returns its place. Only the thread that owns the arena may call this.
    ///
    /// # Panics
    ///
    /// When the rows of one thread take more than 128 GiB.
    #[inline]
    pub fn append(&self, row: &[Quad]) -> u64 {
        let mut place = self.end();
        let left = BLOCK - place % BLOCK;
        if (left as usize) < row.len() {
            // A row that was rolled back may have left a quad there.
            self.chunk(place)[0].store(0, Ordering::Relaxed);
            place += left;
        }
        assert!(place >> OFFSET_BITS == 0, "the states of one thread exceed the limit of 128 GiB: use more threads");
        for (written, quad) in self.chunk_to_write(place).iter().zip(row) {
            written.store(*quad, Ordering::Relaxed);
        }
        self.end.0.store(place + row.len() as u64, Ordering::Relaxed);
        place
    }

    /// Rolls back the last row, which no other thread has read.
    pub fn take_back(&self, place: u64) {
        self.end.0.store(place, Ordering::Relaxed);
    }

    /// Returns the quads of the row at a place.
    #[inline]
    pub fn row(&self, place: u64) -> impl Iterator<Item = Quad> {
        let chunk = self.chunk(place);
        chunk[..length(first(chunk))].iter().map(|quad| quad.load(Ordering::Relaxed))
    }

    /// Returns `length` quads from a place on, or fewer at the end of a chunk.
    #[inline(always)]
    pub fn stored(&self, place: u64, length: usize) -> Stored<'_> {
        let chunk = self.chunk(place);
        Stored(&chunk[..length.min(chunk.len())])
    }

    /// Returns the first place of a row from `place` on and before `end`.
    #[inline]
    pub fn next(&self, place: u64, end: u64) -> Option<u64> {
        if place >= end || first(self.chunk(place)) != 0 {
            return (place < end).then_some(place);
        }
        let next_block = (place / BLOCK + 1) * BLOCK;
        (next_block < end).then_some(next_block)
    }

    /// Returns the offset just past the row at `place`.
    #[inline]
    pub fn behind(&self, place: u64) -> u64 {
        place + length(first(self.chunk(place))) as u64
    }

    /// Returns the quads from a place on, at least to the end of its block.
    #[inline(always)]
    fn chunk(&self, place: u64) -> &[AtomicU64] {
        let (chunk, start, _) = locate(place);
        let chunk = self.chunks[chunk].get().expect("what is read was written");
        &chunk[(place - start) as usize..]
    }

    #[inline]
    fn chunk_to_write(&self, place: u64) -> &[AtomicU64] {
        let (chunk, start, size) = locate(place);
        let chunk = self.chunks[chunk].get_or_init(|| zeroed_slice_box(size as usize));
        &chunk[(place - start) as usize..]
    }
}

#[inline]
fn first(chunk: &[AtomicU64]) -> Quad {
    chunk[0].load(Ordering::Relaxed)
}

/// Returns the chunk of a place, the first place of that chunk, and its number of quads.
#[inline]
fn locate(place: u64) -> (usize, u64, u64) {
    if place >> LARGEST_BITS == 0 {
        const FIRST: u64 = 1 << FIRST_BITS;
        let bits = (place | (FIRST - 1)).ilog2();
        let start = 1 << bits & !(FIRST - 1);
        return ((bits + 1 - FIRST_BITS) as usize, start, start.max(FIRST));
    }
    let size = 1 << LARGEST_BITS;
    ((LARGEST_BITS - FIRST_BITS) as usize + (place >> LARGEST_BITS) as usize, place & !(size - 1), size)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::check::rows::Row;

    #[test]
    fn chunks_are_contiguous() {
        let (mut expected, mut before) = (0, 0);
        for chunk in 0..CHUNKS {
            let (found, start, size) = locate(expected);
            assert_eq!((found, start), (chunk, expected));
            assert_eq!(locate(expected + size - 1), (chunk, start, size));
            assert!(size >= before && size % BLOCK == 0);
            (expected, before) = (expected + size, size);
        }
        assert_eq!(expected, 1 << OFFSET_BITS);
    }

    #[test]
    fn rows_are_read_in_order_also_from_the_middle() {
        let arena = Arena::new();
        let row = |number: usize| Row::from(vec![number as u16; 1 + number % 700]);
        let mut places = Vec::new();
        for number in 0..2_000 {
            arena.take_back(arena.append(row(number + 1).quads()));
            places.push(arena.append(row(number).quads()));
        }
        let (mut place, mut number) = (0, 0);
        while let Some(found) = arena.next(place, arena.end()) {
            assert_eq!(found, places[number]);
            let is_at = |row: Row| arena.stored(found, row.quads().len()).is(row.quads());
            assert!(is_at(row(number)) && !is_at(row(number + 1)));
            place = arena.behind(found);
            number += 1;
        }
        assert_eq!(number, places.len());
        for block in (0..arena.end()).step_by(BLOCK as usize) {
            let found = arena.next(block, arena.end());
            assert_eq!(found, places.iter().copied().find(|place| *place >= block));
        }
    }
}
