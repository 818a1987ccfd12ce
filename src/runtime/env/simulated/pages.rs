//! The bytes of a simulated file. Clones share their pages, and zeros take no memory, so a disk is cheap to copy.

use std::ops::Range;
use std::sync::Arc;

pub const PAGE: usize = 4096;
const ZEROS: [u8; PAGE] = [0; PAGE];

/// The bytes beyond the length are zero.
#[derive(Clone, Debug, Default)]
pub struct Pages {
    pages: Vec<Option<Arc<[u8; PAGE]>>>,
    length: usize,
}

impl Pages {
    pub fn len(&self) -> usize {
        self.length
    }

    pub fn resize(&mut self, length: usize) {
        if length < self.length {
            self.write(length, &ZEROS[..length.next_multiple_of(PAGE) - length]);
        }
        self.pages.resize(length.div_ceil(PAGE), None);
        self.length = length;
    }

    /// Reads the bytes that lie within the length, and returns their number.
    pub fn read(&self, offset: usize, out: &mut [u8]) -> usize {
        let mut count = 0;
        for (number, range) in self.spans(offset, out.len()) {
            let bytes = &self.pages[number].as_deref().unwrap_or(&ZEROS)[range];
            out[count..][..bytes.len()].copy_from_slice(bytes);
            count += bytes.len();
        }
        count
    }

    /// Writes the bytes that lie within the length.
    pub fn write(&mut self, offset: usize, mut bytes: &[u8]) {
        for (number, range) in self.spans(offset, bytes.len()) {
            let (written, rest) = bytes.split_at(range.len());
            bytes = rest;
            let page = &mut self.pages[number];
            if page.is_some() || *written != ZEROS[..written.len()] {
                Arc::make_mut(page.get_or_insert_with(|| Arc::new(ZEROS)))[range].copy_from_slice(written);
            }
        }
    }

    /// Returns the bytes of the pages that have held data.
    pub fn allocated(&self) -> usize {
        self.pages.iter().flatten().count() * PAGE
    }

    /// Returns the bytes of the further pages that a write to this range would take.
    pub fn unallocated(&self, offset: usize, count: usize) -> usize {
        let numbers = offset / PAGE..(offset + count).div_ceil(PAGE);
        numbers.filter(|number| self.pages.get(*number).is_none_or(Option::is_none)).count() * PAGE
    }

    /// Returns the ranges of the pages that have held data, without their trailing zeros.
    pub fn used(&self) -> Vec<Range<usize>> {
        let range = |(number, page): (usize, &Option<Arc<[u8; PAGE]>>)| {
            let last = page.as_ref()?.iter().rposition(|byte| *byte != 0)?;
            Some(number * PAGE..number * PAGE + last + 1)
        };
        self.pages.iter().enumerate().filter_map(range).collect()
    }

    pub fn to_vec(&self) -> Vec<u8> {
        let mut bytes = vec![0; self.length];
        self.read(0, &mut bytes);
        bytes
    }

    /// Returns each page that a range of the file touches, with the range within that page.
    fn spans(&self, offset: usize, count: usize) -> impl Iterator<Item = (usize, Range<usize>)> + use<> {
        let end = self.length.min(offset + count);
        let numbers = if offset < end { offset / PAGE..end.div_ceil(PAGE) } else { 0..0 };
        numbers.map(move |number| (number, offset.saturating_sub(number * PAGE)..PAGE.min(end - number * PAGE)))
    }
}

#[cfg(test)]
impl From<Vec<u8>> for Pages {
    fn from(bytes: Vec<u8>) -> Self {
        let mut pages = Pages::default();
        pages.resize(bytes.len());
        pages.write(0, &bytes);
        pages
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::random::Random;

    #[test]
    fn pages_behave_like_a_vector() {
        let mut random = Random::new(1);
        let mut pages = Pages::default();
        let mut expected = Vec::new();
        for _ in 0..500 {
            let before = (pages.clone(), expected.clone());
            let offset = random.below(4 * PAGE);
            if random.below(4) == 0 {
                pages.resize(offset);
                expected.resize(offset, 0);
            } else {
                let bytes = vec![random.below(3) as u8; random.below(2 * PAGE)];
                pages.write(offset, &bytes);
                expected.iter_mut().skip(offset).zip(bytes).for_each(|(old, new)| *old = new);
            }
            assert_eq!(pages.to_vec(), expected);
            assert_eq!(before.0.to_vec(), before.1);
        }
    }
}
