//! The file that holds the pieces of a large value.
//!
//! The journal references the pieces by location and checksum. A new piece is written to free space, and is durable
//! before the journal references it. A crash at any moment therefore preserves every referenced piece; all other space
//! is free.

use super::Fault;
use super::medium::{self, Medium, PIECES_FILE};
use crate::runtime::env::invariant;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::io;

/// Pieces begin at multiples of this, in bytes.
const BLOCK: u64 = 4096;

/// The place of a piece, and its checksum.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(super) struct Place {
    /// The block in which the piece begins.
    block: u64,
    /// The length of the piece in bytes.
    pub length: u64,
    pub checksum: u32,
}

impl Place {
    /// Returns the block after the last one of the piece.
    fn end(&self) -> u64 {
        self.block.saturating_add(self.length.div_ceil(BLOCK))
    }
}

/// The file, and its free space.
pub(super) struct Pieces {
    medium: Medium,
    /// The store's own medium.
    store: Medium,
    length: u64,
    /// The free ranges: the first block of each, and the block after its last one. All blocks after the last piece are
    /// free.
    free: BTreeMap<u64, u64>,
    /// Whether there were writes since the last sync.
    unsynced: bool,
}

impl Pieces {
    /// Opens the file beside a store whose journal names these pieces. If it names none, the file is created if
    /// necessary.
    pub fn open(store: &Medium, named: &[Place]) -> Result<Self, Fault> {
        let medium = store.beside(PIECES_FILE, named.is_empty()).map_err(|error| match error.kind() {
            io::ErrorKind::NotFound => Fault::torn(format!("{PIECES_FILE} is missing")),
            _ => error.into(),
        })?;
        let length = medium.len()?;
        let mut pieces = Pieces { medium, store: store.clone(), length, free: BTreeMap::new(), unsynced: false };
        let mut named = named.to_vec();
        named.sort_unstable();
        // Equal pieces may share a place.
        named.dedup();
        let mut end = 0;
        for place in named {
            if place.block < end || place.end() > length.div_ceil(BLOCK) {
                return Err(Fault::torn(format!("{PIECES_FILE} is truncated or belongs to other storage")));
            }
            if place.block > end {
                pieces.free.insert(end, place.block);
            }
            end = place.end();
        }
        pieces.free.insert(end, u64::MAX);
        Ok(pieces)
    }

    /// Reads a piece into `bytes`, and checks it.
    pub fn read(&self, place: &Place, bytes: &mut Vec<u8>) -> Result<(), Fault> {
        bytes.resize(place.length as usize, 0);
        self.medium.read(place.block * BLOCK, bytes)?;
        match crc32fast::hash(bytes) == place.checksum {
            true => Ok(()),
            false => Err(Fault::torn(format!("checksum mismatch in block {} of {PIECES_FILE}", place.block))),
        }
    }

    /// Writes a piece to free space. It is on the disk after the next [sync](Self::sync).
    pub fn write(&mut self, bytes: &[u8]) -> Result<Place, Fault> {
        let length = bytes.len() as u64;
        let blocks = length.div_ceil(BLOCK);
        let (first, end) =
            self.free.iter().find(|(first, end)| **end - **first >= blocks).expect("the last is endless");
        let (first, end) = (*first, *end);
        let place = Place { block: first, length, checksum: crc32fast::hash(bytes) };
        if place.end() * BLOCK > self.length {
            // By an eighth at least: a sync is slower after the file has grown.
            let length = (place.end() * BLOCK).max(self.length / 8 * 9);
            self.medium.set_len(length)?;
            self.length = length;
        }
        self.medium.write(first * BLOCK, bytes)?;
        self.unsynced = true;
        self.free.remove(&first);
        if place.end() < end {
            self.free.insert(place.end(), end);
        }
        Ok(place)
    }

    /// Waits until all written pieces are on the disk.
    pub fn sync(&mut self) -> Result<(), Fault> {
        if self.unsynced {
            medium::sync(&self.medium, &self.store)?;
            self.unsynced = false;
        }
        Ok(())
    }

    /// Frees the space of a piece.
    pub fn release(&mut self, place: &Place) {
        let (mut first, mut end) = (place.block, place.end());
        if first == end {
            return;
        }
        if let Some(after) = self.free.remove(&end) {
            end = after;
        }
        if let Some((before, _)) = self.free.range(..first).next_back().filter(|(_, end)| **end == first) {
            first = *before;
        }
        self.free.insert(first, end);
    }

    /// Checks that each block is either free or in exactly one of the pieces that are `used`.
    pub fn check_invariants<'p>(&self, used: impl Iterator<Item = &'p Place>) {
        // Equal pieces may share a place.
        let used = BTreeSet::from_iter(used.filter(|place| place.length > 0));
        let mut ranges = Vec::from_iter(used.iter().map(|place| (place.block, place.end())));
        ranges.extend(self.free.iter().map(|(first, end)| (*first, *end)));
        ranges.sort_unstable();
        let mut next = 0;
        for (first, end) in ranges {
            invariant!(first >= next, "block {first} of the pieces has two uses");
            invariant!(first <= next, "block {next} of the pieces is leaked");
            next = end;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::tests::simulated::Simulated;
    use super::*;
    use std::sync::Arc;

    fn store() -> Medium {
        Arc::new(Simulated::holding(Vec::new()))
    }

    #[test]
    fn pieces_reuse_free_space_and_survive_a_reopen() {
        let store = store();
        let mut pieces = Pieces::open(&store, &[]).expect("there is memory");
        let bytes = |byte: u8, blocks: usize| vec![byte; blocks * BLOCK as usize - 1];
        let mut write = |byte, blocks| pieces.write(&bytes(byte, blocks)).expect("there is memory");
        let (a, b, c, d) = (write(1, 2), write(2, 1), write(3, 3), write(4, 1));
        assert_eq!([a, b, c, d].map(|place| place.block), [0, 2, 3, 6]);
        // In any order, ranges that touch become one.
        for place in [&a, &c, &b] {
            pieces.release(place);
        }
        assert_eq!(pieces.free, BTreeMap::from([(0, 6), (7, u64::MAX)]));
        let e = pieces.write(&bytes(5, 6)).expect("there is memory");
        let f = pieces.write(&bytes(6, 1)).expect("there is memory");
        assert_eq!((e.block, f.block), (0, 7));
        pieces.release(&e);
        let (free, mut found) = (pieces.free.clone(), Vec::new());
        let pieces = Pieces::open(&store, &[f, d]).expect("it is there");
        assert_eq!(pieces.free, free);
        pieces.read(&d, &mut found).expect("it is whole");
        assert_eq!(found, bytes(4, 1));
        assert!(pieces.read(&b, &mut found).is_err(), "another lies there");
    }

    #[test]
    fn an_empty_piece_takes_no_room() {
        let mut pieces = Pieces::open(&store(), &[]).expect("there is memory");
        let (none, some) = (pieces.write(&[]).expect("there is memory"), pieces.write(&[1]).expect("there is memory"));
        assert_eq!((none.block, some.block), (0, 0));
        pieces.release(&none);
        assert_eq!(pieces.free, BTreeMap::from([(1, u64::MAX)]));
    }

    #[test]
    fn a_file_that_is_missing_or_of_another_store_is_refused() {
        let store = store();
        let place = |block, length| Place { block, length, checksum: 0 };
        let fault = |named: &[Place]| Pieces::open(&store, named).err().expect("it is refused").to_string();
        assert!(fault(&[place(0, 1)]).contains("is missing"));
        Pieces::open(&store, &[]).and_then(|mut pieces| pieces.write(&[1; 9000])).expect("there is memory");
        for named in [[place(0, 1), place(2, 5000)], [place(0, 5000), place(1, 1)], [place(u64::MAX, u64::MAX); 2]] {
            assert!(fault(&named).contains("truncated or belongs to other storage"));
        }
    }
}
