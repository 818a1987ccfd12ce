//! The write-ahead log: a file next to the database, to which each save appends its entry.
//!
//! A database commit writes about six scattered blocks, which takes a disk about three times as long as one block. A
//! save therefore writes its entry here.
//!
//! The log is a **ring**. An entry stays in it until a later value supersedes it, and so most entries are written once.
//! Only when the ring is nearly full are its oldest entries *checkpointed*: copied to the journal, many in one commit.
//! Once a ring has been full of long entries, it grows from 4 MiB to 64 MiB.
//!
//! | bytes | contents |
//! | --- | --- |
//! | 8 | the key of the log |
//! | 8 | the sequence number of the record |
//! | 4 | the length of the record |
//! | … | the [record](super::record) |
//!
//! Each record starts on a 4 KiB boundary. A power loss may destroy a whole sector that is being written, so no sector
//! holds both a durable record and a new one. Format 3 aligned records to 512 bytes, and such a log is still read.
//!
//! The journal holds the log's [name](Name): its length at the last start of the process, and a **key** that was drawn
//! at random. A start keeps the key and the records. Records with another key are ignored. So are checkpointed and
//! superseded records, which are recognized by their sequence numbers. An incomplete last record was truncated by a
//! crash. If another record follows it, it was durable, and the [reader](super::reader) finds a gap.

use super::Fault;
use super::entry::Entry;
use super::medium::{self, LOG_FILE, Medium};
use super::record::{Kind, Record, Sealed};
use crate::runtime::env::{Tunable, invariant};
use std::collections::VecDeque;
use std::io;

/// The length of a new log in sectors: 4 MiB.
const SECTORS: Tunable<u64> = Tunable::new("store log sectors", 1024, 2..=256);

/// A ring grows to this multiple of a new log. That holds what a replica logs between two compactions by default.
const GROWTH: Tunable<u64> = Tunable::new("store log growth", 16, 1..=16);

/// A ring grows only if its records, padded to whole sectors, take at most this multiple of their length. Otherwise a
/// checkpoint is cheap, and packs them.
const PADDING: Tunable<u64> = Tunable::new("store log padding", 4, 2..=256);

/// A checkpoint takes the length of a new log divided by this.
const CHECKPOINT_DIVISOR: Tunable<u64> = Tunable::new("store checkpoint divisor", 16, 1..=256);

/// The number of bytes that an interrupted write may destroy together.
const SECTOR: u64 = 4096;

/// The alignment of records in format 3.
const OLD_SECTOR: u64 = 512;

/// The number of bytes before a record.
const BEFORE: usize = 20;

/// The key of a log, and its length in bytes.
pub(super) type Name = (u64, u64);

/// The place of a record in the log.
#[derive(Clone, Copy, Debug)]
pub(super) struct Slot {
    pub number: u64,
    pub kind: Kind,
    pub start: u64,
    /// The length of the record, with the bytes before it.
    length: u64,
}

impl Slot {
    /// Returns the start of the sector after the record.
    fn end(&self) -> u64 {
        (self.start + self.length).next_multiple_of(SECTOR)
    }
}

/// The log, and the records in it that are still needed.
pub(super) struct Log {
    medium: Medium,
    /// The store's own medium.
    store: Medium,
    key: u64,
    length: u64,
    /// Whether the file has grown since the last append.
    has_grown: bool,
    /// The records that are neither checkpointed nor superseded, from the oldest to the newest.
    waiting: VecDeque<Slot>,
}

impl Log {
    /// Creates the file of a log with this key beside the store, or completes an interrupted creation. A file that is
    /// there keeps its length.
    pub fn create(store: &Medium, key: u64) -> Result<Self, Fault> {
        let medium = store.beside(LOG_FILE, true)?;
        if medium.len()? == 0 {
            medium.set_len(new_length())?;
        }
        // Preallocate by writing, so that no later sync has to wait for block allocation.
        medium::write_again(&medium, 0..medium.len()?)?;
        medium::sync(&medium, store)?;
        let name = (key, medium.len()?);
        Ok(Log::empty(medium, store, name))
    }

    fn empty(medium: Medium, store: &Medium, (key, length): Name) -> Self {
        Log { medium, store: store.clone(), key, length, has_grown: false, waiting: VecDeque::new() }
    }

    /// Finds all intact records of the log with this name. The caller must forget those that are not needed.
    pub fn read(store: &Medium, name: Name) -> Result<Self, Fault> {
        let medium = store.beside(LOG_FILE, false).map_err(|error| match error.kind() {
            io::ErrorKind::NotFound => Fault::torn(format!("{LOG_FILE} is missing")),
            _ => error.into(),
        })?;
        let mut log = Log::empty(medium, store, name);
        let length = log.medium.len()?;
        if length < log.length {
            return Err(Fault::torn(format!("{LOG_FILE} is truncated")));
        }
        // It may have grown since it was named.
        log.length = log.length.max(length.min(grown_length()));
        let mut bytes = vec![0; log.length as usize];
        log.medium.read(0, &mut bytes)?;
        let starts = (0..log.length).step_by(OLD_SECTOR as usize);
        let mut slots = Vec::from_iter(starts.filter_map(|start| parse(&bytes[start as usize..], start, log.key)));
        slots.sort_by_key(|slot| slot.number);
        log.waiting = slots.into();
        Ok(log)
    }

    /// Makes a log that was read durable: a process that has crashed may have left its last record in the page cache.
    pub fn sync(&self) -> Result<(), Fault> {
        Ok(medium::sync(&self.medium, &self.store)?)
    }

    /// Writes the record with this number once more, if the log has it.
    pub fn write_again(&self, number: u64) -> Result<(), Fault> {
        let Some(slot) = self.waiting.iter().rfind(|slot| slot.number == number) else { return Ok(()) };
        Ok(medium::write_again(&self.medium, slot.start..slot.start + slot.length)?)
    }

    pub fn name(&self) -> Name {
        (self.key, self.length)
    }

    /// Returns the records that only the log has, in order.
    pub fn waiting(&self) -> &VecDeque<Slot> {
        &self.waiting
    }

    /// Reads a record, and verifies it.
    pub fn load(&self, slot: &Slot) -> Result<Sealed, Fault> {
        let mut bytes = vec![0; slot.length as usize];
        self.medium.read(slot.start, &mut bytes)?;
        if parse(&bytes, slot.start, self.key).is_none_or(|found| found.number != slot.number) {
            return Err(Fault::torn(format!("record {} in {LOG_FILE} is corrupt", slot.number)));
        }
        bytes.drain(..BEFORE);
        Ok(Sealed { number: slot.number, kind: slot.kind, bytes })
    }

    /// Forgets the records up to this number, which are checkpointed or superseded. That must be durable, because their
    /// space is reused.
    pub fn release(&mut self, last: u64) {
        let count = self.waiting.partition_point(|slot| slot.number <= last);
        self.waiting.drain(..count);
    }

    /// Appends an entry, durably, with one `fsync`, if it has a single record and there is room. Returns whether it was
    /// appended.
    pub fn append(&mut self, entry: &Entry) -> Result<bool, Fault> {
        let record = if entry.is_short() { entry.records().next() } else { None };
        let Some(record) = record else { return Ok(false) };
        let length = (BEFORE + record.bytes.len()) as u64;
        let Some(start) = self.room_for(length.next_multiple_of(SECTOR)) else { return Ok(false) };
        let mut bytes = Vec::with_capacity(length as usize);
        bytes.extend(self.key.to_le_bytes());
        bytes.extend(record.number.to_le_bytes());
        bytes.extend((record.bytes.len() as u32).to_le_bytes());
        bytes.extend(&record.bytes);
        self.medium.write(start, &bytes)?;
        self.sync()?;
        self.has_grown = false;
        if record.kind == Kind::Whole {
            // A whole value supersedes the earlier entries.
            self.waiting.clear();
        }
        self.waiting.push_back(Slot { number: record.number, kind: record.kind, start, length });
        Ok(true)
    }

    /// Returns the start of this many free bytes, which follow the newest record.
    fn room_for(&self, bytes: u64) -> Option<u64> {
        let (oldest, end) = self.span();
        if self.is_wrapped() {
            (end + bytes <= oldest).then_some(end)
        } else if end + bytes <= self.length {
            Some(end)
        } else {
            (bytes <= oldest).then_some(0)
        }
    }

    /// Returns the start of the oldest record, and the end of the newest. An empty log begins again at 0.
    fn span(&self) -> (u64, u64) {
        (self.waiting.front().map_or(0, |slot| slot.start), self.waiting.back().map_or(0, Slot::end))
    }

    /// Returns whether the newest record lies before the oldest in the file.
    fn is_wrapped(&self) -> bool {
        let (oldest, end) = self.span();
        !self.waiting.is_empty() && end <= oldest
    }

    /// Returns the bytes that later records can take.
    fn free(&self) -> u64 {
        let (oldest, end) = self.span();
        if self.is_wrapped() { oldest - end } else { self.length.saturating_sub(end) + oldest }
    }

    /// Returns the length from which the amounts of deferred work follow. They do not grow with the ring.
    fn unit(&self) -> u64 {
        self.length.min(new_length())
    }

    /// Returns the bytes up to which a long entry goes to the log too. It is not split, because a crash could otherwise
    /// leave a later record without an earlier one.
    pub fn longest_body(&self) -> usize {
        self.unit().min(self.length / 4) as usize
    }

    /// Returns whether a checkpoint is due.
    pub fn is_long(&self) -> bool {
        self.free() < self.unit() / 4
    }

    /// Returns whether the log is full of long records, or has not finished growing.
    fn must_grow(&self) -> bool {
        let is_dense = || {
            let bytes: u64 = self.waiting.iter().map(|slot| slot.length).sum();
            bytes * PADDING.get() >= self.length - self.free()
        };
        self.length < grown_length() && (self.length > new_length() || self.is_long() && is_dense())
    }

    /// Extends the file if that is due, and returns whether it did.
    ///
    /// The `fsync` of the next append covers the extension, so that no save waits for two. The file therefore grows by
    /// little, and only once between two appends.
    pub fn grow(&mut self) -> Result<bool, Fault> {
        if self.has_grown || !self.must_grow() {
            return Ok(false);
        }
        let length = (self.length + self.unit() / 4).next_multiple_of(SECTOR).min(grown_length());
        self.medium.set_len(length)?;
        // Preallocate by writing, as for a new log.
        if let Err(error) = self.medium.write(self.length, &vec![0; (length - self.length) as usize]) {
            // Otherwise a later save would need space that the disk may lack.
            self.medium.set_len(self.length)?;
            return Err(error.into());
        }
        self.length = length;
        self.has_grown = true;
        Ok(true)
    }

    /// Returns the number of records that the next checkpoint takes. They are few, because the next save waits for it.
    pub fn checkpoint_size(&self) -> usize {
        let limit = self.unit() / CHECKPOINT_DIVISOR.get();
        let mut before = 0;
        let taken = self.waiting.iter().take_while(|slot| {
            let is_taken = before < limit;
            before += slot.length.next_multiple_of(OLD_SECTOR);
            is_taken
        });
        taken.count()
    }

    pub fn check_invariants(&self) {
        let Log { waiting, length, .. } = self;
        let pairs = || waiting.iter().zip(waiting.iter().skip(1));
        invariant!(waiting.iter().all(|slot| slot.end() <= *length), "a record ends after byte {length}");
        invariant!(pairs().all(|(one, next)| one.number < next.number), "the records of the log are out of order");
        let wraps = pairs().filter(|(one, next)| next.start < one.start + one.length).count();
        invariant!(wraps == usize::from(self.is_wrapped()), "records of the log overlap");
    }
}

/// Returns the length of a new log in bytes.
fn new_length() -> u64 {
    SECTORS.get() * SECTOR
}

/// Returns the length to which a ring grows, in bytes.
fn grown_length() -> u64 {
    GROWTH.get() * new_length()
}

/// Returns the record with which these bytes begin, if it is one of the log with this key. They lie at `start`.
fn parse(bytes: &[u8], start: u64, key: u64) -> Option<Slot> {
    let (named, bytes) = bytes.split_first_chunk()?;
    let (number, bytes) = bytes.split_first_chunk()?;
    let (length, bytes) = bytes.split_first_chunk()?;
    if u64::from_le_bytes(*named) != key {
        return None;
    }
    let number = u64::from_le_bytes(*number);
    let bytes = bytes.get(..u32::from_le_bytes(*length) as usize)?;
    let kind = Record::read(number, bytes)?.kind;
    Some(Slot { number, kind, start, length: (BEFORE + bytes.len()) as u64 })
}
