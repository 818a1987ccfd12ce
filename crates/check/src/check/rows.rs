//! Rows: states encoded as sequences of small integers, packed four to a machine word.

use super::hash;
use std::ops::{Deref, Range};

/// An element of a row. Numbers below 2^16 - 1 take one word each, and systems seldom have more cells.
pub(super) type Word = u16;

/// Four words of a row. The first word of the first quad is the number of words that follow; the last quad is padded
/// with zeros.
pub(super) type Quad = u64;

/// The number of words in a quad.
const WORDS: usize = 4;

/// The largest number of words in a row.
pub(super) const LONGEST: usize = (1 << 14) - WORDS;

/// Returns the number of quads of a row, given its first quad.
pub(super) fn length(first: Quad) -> usize {
    words(first) / WORDS + 1
}

/// Returns the number of words of a row, given its first quad.
pub(super) fn words(first: Quad) -> usize {
    let [words, ..]: [Word; WORDS] = bytemuck::cast(first);
    words.into()
}

#[inline]
fn assert_fits(words: usize) {
    assert!(words <= LONGEST, "a state of {words} words exceeds the limit of {LONGEST}: send fewer messages");
}

/// A row that is being written or read, as words and as the quads that are stored.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Row {
    /// The quads, at least one.
    quads: Vec<Quad>,
}

impl Default for Row {
    fn default() -> Self {
        Row { quads: vec![0] }
    }
}

impl Deref for Row {
    type Target = [Word];

    #[inline]
    fn deref(&self) -> &[Word] {
        let all: &[Word] = bytemuck::cast_slice(&self.quads);
        &all[1..=usize::from(all[0])]
    }
}

impl Row {
    /// Returns the hash of the row for this seed.
    pub fn hashed(&self, seed: u64) -> u64 {
        hash::of_quads(seed, self.quads.iter().copied())
    }

    pub fn quads(&self) -> &[Quad] {
        &self.quads
    }

    /// Replaces the row by the one with these quads.
    #[inline]
    pub fn read(&mut self, quads: impl Iterator<Item = Quad>) {
        self.quads.clear();
        self.quads.extend(quads);
    }

    /// Replaces the row by a copy of another.
    #[inline]
    pub fn copy(&mut self, other: &Row) {
        self.quads.clone_from(&other.quads);
    }

    /// Replaces the row by one of this many zeros, and returns its words.
    ///
    /// # Panics
    ///
    /// When the row is too long.
    #[inline]
    pub fn reset(&mut self, words: usize) -> &mut [Word] {
        assert_fits(words);
        self.quads.clear();
        self.quads.resize(words / WORDS + 1, 0);
        let all: &mut [Word] = bytemuck::cast_slice_mut(&mut self.quads);
        all[0] = words as Word;
        &mut all[1..=words]
    }
}

/// Rows that a thread has found, before they are inserted into the set of visited states.
pub(super) struct Mail {
    /// The first quad of each row, and of the next one.
    begins: Vec<usize>,
    /// The rows, and spare room.
    quads: Vec<Quad>,
    /// The number of quads in use.
    used: usize,
}

impl Default for Mail {
    fn default() -> Self {
        Mail { begins: vec![0], quads: Vec::new(), used: 0 }
    }
}

impl Mail {
    /// Returns the number of rows.
    #[inline]
    pub fn len(&self) -> usize {
        self.begins.len() - 1
    }

    pub fn push(&mut self, row: &Row) {
        let end = self.used + row.quads.len();
        self.reserve(end);
        self.quads[self.used..end].copy_from_slice(&row.quads);
        self.used = end;
        self.begins.push(end);
    }

    /// Lets `write` fill a row in place. It gets at least `room` words with arbitrary contents, and returns the length
    /// of the row, or `None` to add no row.
    ///
    /// # Panics
    ///
    /// When the row is too long.
    #[inline(always)]
    pub fn write(&mut self, room: usize, write: impl FnOnce(&mut [Word]) -> Option<usize>) {
        self.reserve(self.used + room / WORDS + 2);
        let all: &mut [Word] = bytemuck::cast_slice_mut(&mut self.quads[self.used..]);
        let (length, row) = all.split_first_mut().expect("the room is not empty");
        let Some(words) = write(row) else { return };
        assert_fits(words);
        *length = words as Word;
        *row[words..].first_chunk_mut().expect("the room has a spare quad") = [0; WORDS];
        self.used += words / WORDS + 1;
        self.begins.push(self.used);
    }

    #[inline(always)]
    fn reserve(&mut self, quads: usize) {
        if self.quads.len() < quads {
            self.grow(quads);
        }
    }

    #[cold]
    fn grow(&mut self, quads: usize) {
        self.quads.resize(quads * 2, 0);
    }

    /// Removes the last row.
    pub fn pop(&mut self) {
        self.begins.pop();
        self.used = self.begins[self.len()];
    }

    pub fn clear(&mut self) {
        self.begins.truncate(1);
        self.used = 0;
    }

    #[inline]
    pub fn row(&self, index: usize) -> &[Quad] {
        &self.quads[self.begins[index]..self.begins[index + 1]]
    }

    /// Returns the rows in a range.
    #[inline]
    pub fn rows(&self, range: Range<usize>) -> impl Iterator<Item = &[Quad]> {
        self.begins[range.start..=range.end].windows(2).map(|ends| &self.quads[ends[0]..ends[1]])
    }

    /// Returns the words of the last row.
    #[inline]
    pub fn last(&self) -> &[Word] {
        let all: &[Word] = bytemuck::cast_slice(self.row(self.len() - 1));
        &all[1..=usize::from(all[0])]
    }
}

#[cfg(test)]
impl From<Vec<Word>> for Row {
    fn from(words: Vec<Word>) -> Self {
        let mut row = Row::default();
        row.reset(words.len()).copy_from_slice(&words);
        row
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rows_round_trip_through_quads() {
        let mut back = Row::from(vec![7]);
        for length in 0..20 {
            let words: Vec<Word> = (0..length).map(|word| Word::MAX - word).collect();
            let row = Row::from(words.clone());
            assert_eq!(row.quads().len(), super::length(row.quads()[0]));
            back.read(row.quads().iter().copied());
            assert!(back == row && *back == *words);
        }
    }

    #[test]
    fn rows_written_in_place_equal_those_that_are_pushed() {
        let mut mail = Mail::default();
        for length in 0..20 {
            let row = Row::from(vec![7; length]);
            mail.push(&Row::from(vec![9; 30]));
            mail.pop();
            mail.write(length, |_| None);
            mail.write(length, |row| {
                row[..length].fill(7);
                Some(length)
            });
            mail.push(&row);
            assert_eq!([mail.row(2 * length), mail.row(2 * length + 1)], [row.quads(); 2]);
            assert_eq!((mail.len(), mail.last()), (2 * length + 2, &*row));
        }
    }
}
