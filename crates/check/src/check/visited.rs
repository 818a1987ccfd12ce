//! The visited set: an exact hash table that all threads share.
//!
//! Each thread appends the rows that it finds to its own arena, so a search level is one range of each arena. A row is
//! identified by its offset. Nothing else is stored, not even its predecessor: memory is the bottleneck, and
//! counterexamples are rare and can be found by walking the levels backward.
//!
//! A row is written first and then published by a compare-and-swap on an empty slot, so a thread that finds the slot
//! can read the row. If another thread wins the race, the row is discarded. Insertion takes no lock. The table grows
//! only while all threads are paused.
//!
//! # Where the time goes
//!
//! A lookup in a table larger than the CPU cache misses twice: for the slot, and for the slot's row. A tag in the slot
//! avoids most of the second misses. Rows are looked up in batches, one stage at a time, so that the misses overlap and
//! no branch depends on whether a row is new. (With one table per thread, four of five rows sent to their owners were
//! duplicates, and two threads used 50% more CPU time than one.)

use super::arena::{Apart, Arena, OFFSET_BITS, Stored};
use super::hash;
use super::rows::{Mail, Quad, Row};
use bytemuck::allocation::zeroed_slice_box;
use std::cell::Cell;
use std::ops::Range;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};

/// The largest number of threads.
pub(super) const THREADS_MAX: usize = 1 << (PLACE_BITS - OFFSET_BITS);
/// The number of bits in a slot that hold a place. The rest are a tag that saves most comparisons.
const PLACE_BITS: u32 = 42;
const PLACE_MASK: u64 = (1 << PLACE_BITS) - 1;
/// The number of rows that are inserted together.
const BATCH: usize = 64;
/// The number of rows that a thread may insert between two capacity checks.
pub(super) const PIECE: usize = 1 << 8;

/// The number of slots (8 MiB) below which a table is small.
const SMALL: usize = 1 << 20;

/// The allocation size from which allocators return freed memory to the OS.
const GIVEN_BACK: usize = 32 << 20;

/// The number of slots in a page of memory, or fewer.
const PAGE: usize = (4 << 10) / size_of::<Quad>();

/// The place of a row: the number of a thread, and a place in its arena.
pub(super) type Place = u64;

/// A set of rows.
pub(super) struct Visited {
    arenas: Vec<Arena>,
    table: Table,
    count: Apart<AtomicUsize>,
    /// The seed of the hashes.
    seed: u64,
}

/// A hash table with open addressing. A slot has a tag and the place + 1, or zero. The number of slots is a power of
/// two.
struct Table(Box<[AtomicU64]>);

impl Visited {
    /// Creates an empty set. Only the places of rows in the table depend on `seed`.
    pub fn new(threads: usize, seed: u64) -> Self {
        let slots = (threads * PIECE * 8).next_power_of_two();
        Visited {
            arenas: (0..threads).map(|_| Arena::new()).collect(),
            table: Table::new(slots),
            count: Apart::default(),
            seed,
        }
    }

    pub fn threads(&self) -> usize {
        self.arenas.len()
    }

    /// Returns the number of rows.
    pub fn count(&self) -> usize {
        self.count.0.load(Ordering::Relaxed)
    }

    /// Returns an upper bound of the number of rows that a thread has written.
    pub fn quads(&self, thread: usize) -> usize {
        self.arenas[thread].end() as usize
    }

    /// Returns the number of bytes of the rows and the table.
    pub fn bytes(&self) -> usize {
        let quads: usize = (0..self.threads()).map(|thread| self.quads(thread)).sum();
        (quads + self.table.0.len()) * size_of::<Quad>()
    }

    /// Returns the place of a thread's first row.
    pub fn begin(&self, thread: usize) -> Place {
        place(thread, 0)
    }

    /// Returns the place of the next row of a thread, or one before it.
    pub fn end(&self, thread: usize) -> Place {
        place(thread, self.arenas[thread].end())
    }

    /// Returns the first place of a row from `from` on and before `to`, which are both of one thread.
    #[inline]
    pub fn next(&self, from: Place, to: Place) -> Option<Place> {
        let (thread, from) = parts(from);
        Some(place(thread, self.arenas[thread].next(from, parts(to).1)?))
    }

    /// Returns the offset just past a row.
    #[inline]
    pub fn behind(&self, at: Place) -> Place {
        let (thread, offset) = parts(at);
        place(thread, self.arenas[thread].behind(offset))
    }

    /// Returns the places of the rows in a range, which is of one thread.
    pub fn places(&self, range: Range<Place>) -> impl Iterator<Item = Place> {
        let next = move |from: Place| self.next(from, range.end);
        std::iter::successors(next(range.start), move |place| next(self.behind(*place)))
    }

    /// Copies the row at a place.
    #[inline]
    pub fn read(&self, at: Place, row: &mut Row) {
        let (thread, offset) = parts(at);
        row.read(self.arenas[thread].row(offset));
    }

    /// Returns the place of an equal row, if there is one.
    pub fn find(&self, row: &Row) -> Option<Place> {
        self.find_by(row.hashed(self.seed), row.quads())
    }

    /// Does the same as [`Visited::find`], for a row with this hash.
    pub fn find_by(&self, hash: u64, row: &[Quad]) -> Option<Place> {
        self.look_up(hash, hash as usize & self.table.mask(), row).ok()
    }

    /// Searches from this slot on. Returns the place of an equal row, or else the slot where it would be entered.
    #[inline]
    fn look_up(&self, hash: u64, mut slot: usize, row: &[Quad]) -> Result<Place, usize> {
        let tag = hash & !PLACE_MASK;
        loop {
            match self.table.0[slot].load(Ordering::Acquire) {
                0 => return Err(slot),
                entry if entry & !PLACE_MASK == tag => {
                    let place = (entry & PLACE_MASK) - 1;
                    let (thread, offset) = parts(place);
                    if self.arenas[thread].stored(offset, row.len()).is(row) {
                        return Ok(place);
                    }
                }
                _ => {}
            }
            slot = (slot + 1) & self.table.mask();
        }
    }

    /// Returns whether every thread can insert [`PIECE`] rows before the next check. If not, the table must grow.
    pub fn has_room(&self) -> bool {
        (self.count() + self.threads() * PIECE) * 4 < self.table.0.len() * 3
    }

    /// Inserts the new ones among these rows, for a thread that has asked whether there is room. Only one call at a
    /// time may insert for the same thread. Passes the index and the place of each row to `placed`, and those of each
    /// new row to `added`.
    ///
    /// # Panics
    ///
    /// When the rows of one thread take more than 128 GiB.
    pub fn insert_piece(
        &self,
        thread: usize,
        mail: &Mail,
        rows: Range<usize>,
        placed: impl Fn(usize, Place),
        mut added: impl FnMut(usize, Place),
    ) {
        assert!(rows.len() <= PIECE);
        let mut new = 0;
        self.sift(mail, rows, &placed, |index, hash| {
            let (place, is_new) = self.insert(thread, hash, mail.row(index));
            if is_new {
                new += 1;
                added(index, place);
            }
            placed(index, place);
        });
        self.count.0.fetch_add(new, Ordering::Relaxed);
    }

    /// Like [`Visited::insert_piece`], but inserts a new row only if `admits` it. Returns the number of rejected rows.
    pub fn insert_admitted(
        &self,
        thread: usize,
        mail: &Mail,
        rows: Range<usize>,
        admits: &mut dyn FnMut(&[Quad]) -> bool,
    ) -> u64 {
        assert!(rows.len() <= PIECE);
        let (mut new, mut rejected) = (0, 0);
        let unknown = |index, hash| match mail.row(index) {
            row if self.find_by(hash, row).is_some() => {}
            row if admits(row) => new += usize::from(self.insert(thread, hash, row).1),
            _ => rejected += 1,
        };
        self.sift(mail, rows, |_, _| {}, unknown);
        self.count.0.fetch_add(new, Ordering::Relaxed);
        rejected
    }

    /// Replaces `places` by the place of each row, if it has one.
    pub fn find_all(&self, mail: &Mail, places: &mut Vec<Option<Place>>) {
        places.clear();
        places.resize(mail.len(), None);
        let places = Cell::from_mut(&mut places[..]).as_slice_of_cells();
        let search = |index: usize, hash| places[index].set(self.find_by(hash, mail.row(index)));
        self.sift(mail, 0..mail.len(), |index, place| places[index].set(Some(place)), search);
    }

    /// Calls `known` with the index and the place of most rows that are in the set, and `other` with the index and the
    /// hash of all other rows.
    #[inline]
    fn sift(
        &self,
        mail: &Mail,
        rows: Range<usize>,
        mut known: impl FnMut(usize, Place),
        mut other: impl FnMut(usize, u64),
    ) {
        let (slots, mask) = (&*self.table.0, self.table.mask());
        let (mut batch, mut hashes, mut entries) = ([&[][..]; BATCH], [0; BATCH], [0; BATCH]);
        // The rows of the batch whose tag was found, and the rest.
        let (mut tagged, mut rest) = ([0_u8; BATCH], [0_u8; BATCH]);
        let mut stored = [Stored::default(); BATCH];
        for start in rows.clone().step_by(BATCH) {
            let hashes = &mut hashes[..BATCH.min(rows.end - start)];
            for ((row, kept), hash) in mail.rows(start..start + hashes.len()).zip(&mut batch).zip(hashes.iter_mut()) {
                (*kept, *hash) = (row, hash::of_quads(self.seed, row.iter().copied()));
            }
            for (entry, hash) in entries.iter_mut().zip(&*hashes) {
                *entry = slots[*hash as usize & mask].load(Ordering::Acquire);
            }
            let (mut tags, mut others) = (0, 0);
            for (index, (entry, hash)) in entries.iter_mut().zip(&*hashes).enumerate() {
                let mut slot = *hash as usize;
                // Zero for an empty slot and for the row's tag.
                while (*entry).min((*entry ^ hash) >> PLACE_BITS) != 0 {
                    slot = slot.wrapping_add(1);
                    *entry = slots[slot & mask].load(Ordering::Acquire);
                }
                (tagged[tags % BATCH], rest[others % BATCH]) = (index as u8, index as u8);
                tags += usize::from(*entry != 0);
                others += usize::from(*entry == 0);
            }
            let tagged = || tagged[..tags].iter().map(|index| usize::from(*index) % BATCH);
            let place = |index: usize| entries[index].wrapping_sub(1) & PLACE_MASK;
            for (stored, index) in stored.iter_mut().zip(tagged()) {
                let (thread, offset) = parts(place(index));
                *stored = self.arenas[thread].stored(offset, batch[index].len());
            }
            std::hint::black_box(stored[..tags].iter().fold(0, |bits, stored| bits ^ stored.touch()));
            for (stored, index) in stored.iter().zip(tagged()) {
                if stored.is(batch[index]) {
                    known(start + index, place(index));
                } else {
                    other(start + index, hashes[index]);
                }
            }
            for index in rest[..others].iter().map(|index| usize::from(*index)) {
                other(start + index, hashes[index]);
            }
        }
    }

    /// Inserts a row if it is new. Returns its place, and whether it was new.
    fn insert(&self, thread: usize, hash: u64, row: &[Quad]) -> (Place, bool) {
        let mut slot = hash as usize & self.table.mask();
        let mut written = None;
        loop {
            match self.look_up(hash, slot, row) {
                Ok(place) => {
                    if let Some(offset) = written {
                        self.arenas[thread].take_back(offset);
                    }
                    return (place, false);
                }
                Err(empty) => slot = empty,
            }
            let offset = *written.get_or_insert_with(|| self.arenas[thread].append(row));
            let place = place(thread, offset);
            let entry = (hash & !PLACE_MASK) | (place + 1);
            // A thread that finds the entry must find the row. If another thread was faster, it may have entered an
            // equal row.
            if self.table.claim(slot, entry, self.threads()) {
                return (place, true);
            }
        }
    }

    /// Inserts a row if it is new, and returns its place and whether it was new. For few rows, and one thread.
    pub fn add(&mut self, row: &Row) -> (Place, bool) {
        if !self.has_room() {
            self.grow();
        }
        let (place, is_new) = self.insert(0, row.hashed(self.seed), row.quads());
        *self.count.0.get_mut() += usize::from(is_new);
        (place, is_new)
    }

    /// Returns the number of additional bytes after the next growth. An allocator may keep the freed memory of a small
    /// table.
    pub fn growth(&self) -> usize {
        let old = self.table.0.len() * size_of::<Quad>();
        self.larger() * size_of::<Quad>() - if old >= GIVEN_BACK { old } else { 0 }
    }

    /// Returns the number of slots of the next larger table. A small table grows faster, which halves the cost of
    /// growing.
    fn larger(&self) -> usize {
        self.table.0.len() * if self.table.0.len() < SMALL { 4 } else { 2 }
    }

    /// Makes the table larger. The old table is freed first, since all its entries can be computed from the rows. A
    /// thread enters the rows of each arena.
    pub fn grow(&mut self) {
        let slots = self.larger();
        self.table = Table(Box::default());
        self.table = Table::new(slots);
        let visited = &*self;
        std::thread::scope(|scope| {
            for thread in 1..visited.threads() {
                scope.spawn(move || visited.enter_rows_of(thread));
            }
            visited.enter_rows_of(0);
        });
    }

    /// Enters the rows of a thread, which are all different and in no slot yet.
    fn enter_rows_of(&self, thread: usize) {
        let mut batch = Vec::with_capacity(BATCH);
        for place in self.places(self.begin(thread)..self.end(thread)) {
            batch.push((hash::of_quads(self.seed, self.arenas[thread].row(parts(place).1)), place));
            if batch.len() == BATCH {
                self.table.enter_all(&mut batch, self.threads());
            }
        }
        self.table.enter_all(&mut batch, self.threads());
    }
}

impl Table {
    fn new(slots: usize) -> Self {
        let table = Table(zeroed_slice_box(slots));
        // Every page will be written soon. A page that is read first would be allocated twice.
        table.0.iter().step_by(PAGE).for_each(|slot| slot.store(0, Ordering::Relaxed));
        table
    }

    fn mask(&self) -> usize {
        self.0.len() - 1
    }

    /// Fills a slot if it is empty, and returns whether it was. A single thread needs no atomic exchange.
    #[inline]
    fn claim(&self, slot: usize, entry: u64, threads: usize) -> bool {
        let slot = &self.0[slot];
        if threads > 1 {
            return slot.compare_exchange(0, entry, Ordering::Release, Ordering::Relaxed).is_ok();
        }
        let is_empty = slot.load(Ordering::Relaxed) == 0;
        if is_empty {
            slot.store(entry, Ordering::Relaxed);
        }
        is_empty
    }

    /// Enters rows that are all different. Their slots are read first, so that the cache misses overlap.
    fn enter_all(&self, batch: &mut Vec<(u64, Place)>, threads: usize) {
        let mask = self.mask();
        let taken = batch.iter().filter(|(hash, _)| self.0[*hash as usize & mask].load(Ordering::Relaxed) != 0).count();
        std::hint::black_box(taken);
        for (hash, place) in batch.drain(..) {
            let entry = (hash & !PLACE_MASK) | (place + 1);
            let mut slot = hash as usize & mask;
            while !self.claim(slot, entry, threads) {
                slot = (slot + 1) & mask;
            }
        }
    }
}

fn place(thread: usize, offset: u64) -> Place {
    (thread as u64) << OFFSET_BITS | offset
}

/// Returns the thread of a place, and the place in its arena.
pub(super) fn parts(place: Place) -> (usize, u64) {
    ((place >> OFFSET_BITS) as usize, place & ((1 << OFFSET_BITS) - 1))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::check::rows::Word;

    /// Returns a row that is long enough for several chunks and several growths of the table.
    fn row(number: u32) -> Row {
        let mut row = vec![number as Word; 2 + number as usize % 80];
        row[0] = (number >> 16) as Word;
        row.into()
    }

    #[test]
    fn rows_are_found_again_and_in_order() {
        let mut visited = Visited::new(1, 0);
        for number in (0..100_000).flat_map(|number| [number, number / 2]) {
            visited.add(&row(number));
        }
        assert_eq!(visited.count(), 100_000);
        let mut read = Row::default();
        let places: Vec<Place> = visited.places(visited.begin(0)..visited.end(0)).collect();
        assert_eq!(places.len(), 100_000);
        for (number, place) in (0..).zip(places) {
            visited.read(place, &mut read);
            assert_eq!(read, row(number));
            assert_eq!(visited.find(&read), Some(place));
        }
        assert_eq!(visited.find(&row(100_000)), None);
        let (mut mail, mut found) = (Mail::default(), Vec::new());
        (99_900..100_100).for_each(|number| mail.push(&row(number)));
        visited.find_all(&mail, &mut found);
        assert_eq!(found, (99_900..100_100).map(|number| visited.find(&row(number))).collect::<Vec<_>>());
    }

    #[test]
    fn equal_hashes_do_not_make_rows_equal() {
        let visited = Visited::new(1, 0);
        let [one, other, none] = [3, 2, 4].map(|word| Row::from(vec![1, word]));
        let rows = [&other, &one, &other].map(Row::quads);
        let new = rows.map(|row| visited.insert(0, 7, row).1);
        assert_eq!(new, [true, true, false]);
        assert_eq!(visited.find_by(7, none.quads()), None);
        assert!(visited.find_by(7, one.quads()).is_some());
    }

    #[test]
    fn concurrently_inserted_rows_are_stored_once() {
        const THREADS: usize = 4;
        let mut visited = Visited::new(THREADS, 5);
        let all = 60_000;
        let mut done = 0;
        while done < all {
            // All threads find the same rows, in different orders, and stop where the table is full.
            let piece = done..all.min(done + PIECE as u32 / 2);
            let found = |thread: usize| {
                let mut mail = Mail::default();
                let turned = piece.clone().cycle().skip(thread * 31).take(piece.len());
                turned.for_each(|number| mail.push(&row(number)));
                mail
            };
            while !visited.has_room() {
                visited.grow();
            }
            let shared = &visited;
            std::thread::scope(|scope| {
                for thread in 0..THREADS {
                    let mail = found(thread);
                    scope.spawn(move || shared.insert_piece(thread, &mail, 0..mail.len(), |_, _| {}, |_, _| {}));
                }
            });
            done = piece.end;
        }
        assert_eq!(visited.count(), all as usize);
        let mut rows = Vec::new();
        for thread in 0..THREADS {
            for place in visited.places(visited.begin(thread)..visited.end(thread)) {
                let mut read = Row::default();
                visited.read(place, &mut read);
                rows.push(read);
            }
        }
        rows.sort();
        let mut expected: Vec<_> = (0..all).map(row).collect();
        expected.sort();
        assert!(rows == expected);
    }
}
