//! Demand paging on one machine: a page table, a translation lookaside buffer (TLB), and swapping. It is a standalone
//! illustration of page faults; no other module uses it.
//!
//! **Guarantees** that memory behaves as a flat, zero-initialized array of bytes, regardless of the number of frames.
//!
//! **Source**: Rudder, *Distributed Systems* (BU CS351, 2025), §2.7. The source omits that an evicted page must also be
//! removed from the TLB.
//!
//! **Checked by** the harness `proofs/shared_memory/paging.rs`.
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

use std::collections::{BTreeMap, VecDeque};

/// Returns the physical address for the virtual `address`, given that its page is in `frame`.
pub fn physical(address: usize, frame: usize, page_size: usize) -> usize {
    frame * page_size + address % page_size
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
    table: BTreeMap<usize, usize>,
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
        let (table, cache, swap) = Default::default();
        Memory {
            page_size,
            bytes: vec![0; frames * page_size],
            frames: (0..frames).map(|frame| (frame, false)).collect(),
            table,
            cache,
            cached,
            swap,
        }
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
        let (frame, path) = match (self.cache.iter().find(|(cached, _)| *cached == page), self.table.get(&page)) {
            (Some((_, frame)), _) => (*frame, Path::Hit),
            (None, Some(frame)) => (*frame, Path::Miss),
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
        let bytes = &mut self.bytes[frame * self.page_size..][..self.page_size];
        if let Some((&victim, _)) = self.table.iter().find(|(_, used)| **used == frame) {
            self.table.remove(&victim);
            self.cache.retain(|(cached, _)| *cached != victim);
            self.swap.extend(is_dirty.then(|| (victim, bytes.to_vec())));
        }
        match self.swap.get(&page) {
            Some(swapped) => bytes.copy_from_slice(swapped),
            None => bytes.fill(0),
        }
        self.table.insert(page, frame);
        frame
    }
}
