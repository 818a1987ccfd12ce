//! Virtual memory on one machine: multi-level [page tables](PageTable), a translation lookaside buffer (TLB), swapping,
//! and the [effective memory access time](Latencies) (EMAT).
//!
//! [Distributed shared memory](super::dsm) divides addresses into pages in the same way; see [`shared`]. It
//! serves a page fault from another process instead of the disk, and has no frames, TLB or swap.
//!
//! **Guarantees** that memory behaves as a flat, zero-initialized array of bytes, regardless of the number of frames.
//!
//! **Source**: Rudder, *Distributed Systems* (BU CS351, 2025), §2.7. The source omits that an evicted page must also be
//! removed from the TLB. Its EMAT formula (definition 7.17) omits the access to the data after a TLB miss, which its
//! example 7.2 counts; this module follows the example.
//!
//! **Checked by** the harness `proofs/shared_memory/paging.rs`, and the source's worked values.
//!
//! ```
//! use synod::shared_memory::paging::{Memory, Path, physical};
//!
//! assert_eq!(physical(104, 2, 4096), 8296);
//! let mut memory = Memory::new(4096, 2, 1);
//! let paths = [0, 1, 4096, 0, 8192, 0, 4096].map(|address| memory.write(address, 7));
//! assert_eq!(paths, [Path::Fault, Path::Hit, Path::Fault, Path::Miss, Path::Fault, Path::Miss, Path::Fault]);
//! ```

#![doc(alias("virtual memory", "TLB"))]

mod table;
#[cfg(test)]
mod tests;
mod timing;

pub use table::PageTable;
pub use timing::Latencies;

use crate::register::Request;
use crate::shared_memory::Access;
use crate::stack::Keyed;
use std::collections::{BTreeMap, VecDeque};
use std::fmt;

/// Returns the physical address for the virtual `address`, given that its page is in `frame`.
pub fn physical(address: usize, frame: usize, page_size: usize) -> usize {
    frame * page_size + address % page_size
}

/// Returns the request that accesses the virtual `address` in a distributed memory of [`Many`](crate::stack::Many)
/// [`Dsm`](super::dsm::Dsm) pages: the page number selects the instance, and the offset the variable.
///
/// # Panics
///
/// Panics if `page_size` is 0.
pub fn shared<V>(address: usize, page_size: usize, request: Request<V>) -> Keyed<usize, Access<usize, V>> {
    assert!(page_size > 0, "page_size (0) must be at least 1");
    Keyed::new(address / page_size, Keyed::new(address % page_size, request))
}

/// How an access resolved its page to a frame.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Path {
    /// TLB hit: the translation was cached.
    Hit,
    /// TLB miss: the translation was found in the page table.
    Miss,
    /// Page fault: the page was loaded into the least recently used frame.
    Fault,
}

/// A virtual address space.
#[derive(Clone, Debug)]
pub struct Memory {
    page_size: usize,
    bytes: Vec<u8>,
    /// The frames, the least recently used first, each with whether it was written since it was loaded.
    frames: VecDeque<(usize, bool)>,
    /// The frame of each page that has one.
    table: PageTable,
    /// The page in each frame that has one.
    resident: BTreeMap<usize, usize>,
    /// The entries of the table that were last looked up.
    cache: VecDeque<(usize, usize)>,
    cached: usize,
    swap: BTreeMap<usize, Vec<u8>>,
}

impl Memory {
    /// Creates a memory with `frames` frames of `page_size` bytes each, and a TLB with `cached` entries.
    ///
    /// # Panics
    ///
    /// Panics if `page_size` or `frames` is 0.
    pub fn new(page_size: usize, frames: usize, cached: usize) -> Self {
        assert!(page_size > 0 && frames > 0, "page_size ({page_size}) and frames ({frames}) must be at least 1");
        let (table, resident, cache, swap) = Default::default();
        Memory {
            page_size,
            bytes: vec![0; frames * page_size],
            frames: (0..frames).map(|frame| (frame, false)).collect(),
            table,
            resident,
            cache,
            cached,
            swap,
        }
    }

    /// Replaces the page table, which initially has one level and covers all addresses, by one with [these
    /// levels](PageTable::new). An access outside the new address space panics.
    ///
    /// # Errors
    ///
    /// Fails if the levels are invalid, or do not cover a page that is in use.
    pub fn with_levels(self, index_bits: &[u32]) -> Result<Self, Error> {
        let mut table = PageTable::new(index_bits)?;
        self.swap.keys().try_for_each(|page| table.indices(*page).map(drop))?;
        self.resident.iter().try_for_each(|(frame, page)| table.set(*page, Some(*frame)))?;
        Ok(Memory { table, ..self })
    }

    /// Returns the page table.
    pub fn table(&self) -> &PageTable {
        &self.table
    }

    /// Returns the byte at `address`, and how the address was resolved.
    pub fn read(&mut self, address: usize) -> (u8, Path) {
        let (physical, path) = self.translate(address, false);
        (self.bytes[physical], path)
    }

    /// Writes `byte` at `address`, and returns how the address was resolved.
    pub fn write(&mut self, address: usize, byte: u8) -> Path {
        let (physical, path) = self.translate(address, true);
        self.bytes[physical] = byte;
        path
    }

    fn translate(&mut self, address: usize, is_write: bool) -> (usize, Path) {
        let page = address / self.page_size;
        let (frame, path) = match (self.cache.iter().find(|(cached, _)| *cached == page), self.table.frame(page)) {
            (Some((_, frame)), _) => (*frame, Path::Hit),
            (None, Some(frame)) => (frame, Path::Miss),
            (None, None) => (self.load(page), Path::Fault),
        };
        if path != Path::Hit {
            self.cache.push_front((page, frame));
            self.cache.truncate(self.cached);
        }
        let is_dirty = is_write || self.frames.contains(&(frame, true));
        self.frames.retain(|(other, _)| *other != frame);
        self.frames.push_back((frame, is_dirty));
        (physical(address, frame, self.page_size), path)
    }

    fn load(&mut self, page: usize) -> usize {
        let (frame, is_dirty) = self.frames.pop_front().expect("there is a frame");
        self.table.set(page, Some(frame)).unwrap_or_else(|error| panic!("{error}"));
        let bytes = &mut self.bytes[frame * self.page_size..][..self.page_size];
        if let Some(victim) = self.resident.insert(frame, page) {
            self.table.set(victim, None).expect("a resident page is in the address space");
            self.cache.retain(|(cached, _)| *cached != victim);
            self.swap.extend(is_dirty.then(|| (victim, bytes.to_vec())));
        }
        match self.swap.get(&page) {
            Some(swapped) => bytes.copy_from_slice(swapped),
            None => bytes.fill(0),
        }
        frame
    }
}

/// The error for an invalid page table, page or rate.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub enum Error {
    /// The levels of a page table are invalid.
    Levels {
        /// The bits of each level.
        index_bits: Vec<u32>,
    },
    /// A page is outside the address space.
    Page {
        /// The page number.
        page: usize,
        /// The number of pages in the address space.
        pages: u128,
    },
    /// A rate is not between 0 and 1.
    Rate {
        /// The name of the parameter.
        name: &'static str,
        /// Its value.
        rate: f64,
    },
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Error::Levels { index_bits } => {
                write!(f, "index_bits ({index_bits:?}) must be positive numbers with a sum from 1 to {}", usize::BITS)
            }
            Error::Page { page, pages } => {
                write!(f, "page ({page}) must be below the {pages} pages of the address space; add index bits")
            }
            Error::Rate { name, rate } => write!(f, "{name} ({rate}) must be a fraction between 0 and 1"),
        }
    }
}

impl std::error::Error for Error {}
