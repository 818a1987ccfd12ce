//! Multi-level page tables.

use super::Error;
use std::collections::BTreeMap;

/// A page table of one or more levels, which maps page numbers to frames.
///
/// A table below the first level exists only while it maps a page. Tables are never swapped out.
#[derive(Clone, Debug)]
pub struct PageTable {
    index_bits: Vec<u32>,
    root: Table,
}

/// The present entries of one table, by index.
#[derive(Clone, Debug, Default)]
struct Table {
    /// Above the last level: the tables of the next level.
    tables: BTreeMap<usize, Table>,
    /// At the last level: the frames.
    frames: BTreeMap<usize, usize>,
}

impl Default for PageTable {
    /// Creates a table of one level that covers every page number.
    fn default() -> Self {
        PageTable { index_bits: vec![usize::BITS], root: Table::default() }
    }
}

impl PageTable {
    /// Creates an empty table. Each level takes its number of `index_bits` from the page number, the highest bits
    /// first: `[10, 10]` for 32-bit addresses with 4 KiB pages, or `[9; 4]` for x86-64.
    ///
    /// # Errors
    ///
    /// Fails if there is no level, if a level has no bits, or if the levels have more bits than a `usize`.
    pub fn new(index_bits: &[u32]) -> Result<Self, Error> {
        let total: u64 = index_bits.iter().copied().map(u64::from).sum();
        if index_bits.contains(&0) || !(1..=usize::BITS.into()).contains(&total) {
            return Err(Error::Levels { index_bits: index_bits.to_vec() });
        }
        Ok(PageTable { index_bits: index_bits.to_vec(), root: Table::default() })
    }

    /// Returns the number of pages in the address space.
    pub fn pages(&self) -> u128 {
        1 << self.index_bits.iter().sum::<u32>()
    }

    /// Returns the index of `page` in the table of each level.
    ///
    /// # Errors
    ///
    /// Fails if `page` is outside the address space.
    pub fn indices(&self, page: usize) -> Result<Vec<usize>, Error> {
        let mut below = self.pages();
        if page as u128 >= below {
            return Err(Error::Page { page, pages: below });
        }
        let index = |bits: &u32| {
            below >>= bits;
            (page as u128 / below % (1 << bits)) as usize
        };
        Ok(self.index_bits.iter().map(index).collect())
    }

    /// Walks the levels, and returns the frame of `page` if it is mapped.
    pub fn frame(&self, page: usize) -> Option<usize> {
        let mut indices = self.indices(page).ok()?;
        let last = indices.pop()?;
        indices.iter().try_fold(&self.root, |table, index| table.tables.get(index))?.frames.get(&last).copied()
    }

    /// Maps `page` to `frame`, or unmaps it if `frame` is `None`. Allocates and frees tables as needed.
    ///
    /// # Errors
    ///
    /// Fails if `page` is outside the address space.
    pub fn set(&mut self, page: usize, frame: Option<usize>) -> Result<(), Error> {
        self.root.set(&self.indices(page)?, frame);
        Ok(())
    }

    /// Returns the number of entries, present or not, in all allocated tables: the space that hardware tables take.
    pub fn allocated_entries(&self) -> u128 {
        self.root.entries(&self.index_bits)
    }
}

impl Table {
    fn set(&mut self, indices: &[usize], frame: Option<usize>) {
        match (indices[0], &indices[1..], frame) {
            (index, [], Some(frame)) => _ = self.frames.insert(index, frame),
            (index, [], None) => _ = self.frames.remove(&index),
            (index, below, _) => {
                let next = self.tables.entry(index).or_default();
                next.set(below, frame);
                if next.tables.is_empty() && next.frames.is_empty() {
                    self.tables.remove(&index);
                }
            }
        }
    }

    fn entries(&self, index_bits: &[u32]) -> u128 {
        (1 << index_bits[0]) + self.tables.values().map(|table| table.entries(&index_bits[1..])).sum::<u128>()
    }
}
