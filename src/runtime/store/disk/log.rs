//! The write-ahead log: a fixed-size file next to the database, to which each save appends its entry.
//!
//! A database commit writes about six scattered blocks, which takes a disk about three times as long as one block. A
//! save therefore writes its entry here, and the entries of many saves are checkpointed into the journal in one commit.
//! The log is then reused from its start.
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
//! The journal holds the log's [name](Name): its length, and a **key** that is drawn at random at each start of the
//! process. Records left by another incarnation or other storage are ignored. So are checkpointed records, which are
//! recognized by their sequence numbers. An incomplete last record was truncated by a crash. If another record follows
//! it, it was durable, and the storage is corrupt.

use super::Fault;
use super::entry::Entry;
use super::medium::{self, LOG_FILE, Medium};
use super::record::{Kind, Record, Sealed};
use crate::runtime::env::{Tunable, invariant};
use std::io;

/// The length of a new log in sectors: 4 MiB. One that is there keeps its length.
const SECTORS: Tunable<u64> = Tunable::new("store log sectors", 1024, 2..=256);

/// A checkpoint takes the log's length divided by this.
const CHECKPOINT_DIVISOR: Tunable<u64> = Tunable::new("store checkpoint divisor", 16, 1..=256);

/// The number of bytes that an interrupted write may destroy together.
const SECTOR: u64 = 4096;

/// The alignment of records in format 3.
const OLD_SECTOR: u64 = 512;

/// The number of bytes before a record.
const BEFORE: usize = 20;

/// The key of a log, and its length in bytes.
pub(super) type Name = (u64, u64);

/// The log, and the records in it that the journal does not have yet.
pub(super) struct Log {
    medium: Medium,
    /// The store's own medium.
    store: Medium,
    name: Name,
    /// The place of the next record.
    end: u64,
    waiting: Vec<Sealed>,
}

impl Log {
    /// Begins a log with this key. Unless the journal names a log already, the file beside the store is created, or
    /// its interrupted creation is completed.
    pub fn begin(store: &Medium, key: u64, is_named: bool) -> Result<Self, Fault> {
        let medium = store.beside(LOG_FILE, true)?;
        if medium.len()? == 0 {
            medium.set_len(SECTORS.get() * SECTOR)?;
        }
        if !is_named {
            // Preallocate by writing, so that no later sync has to wait for block allocation.
            medium::write_again(&medium)?;
        }
        // Also if it is named: earlier versions named a log whose creation was interrupted before its sync.
        medium::sync(&medium, store)?;
        let name = (key, medium.len()?);
        Ok(Log { medium, store: store.clone(), name, end: 0, waiting: Vec::new() })
    }

    /// Returns the name of the log.
    pub fn name(&self) -> Name {
        self.name
    }

    /// Reads the log with this name beside a store whose journal has the records up to `last`.
    pub fn read(store: &Medium, name: Name, last: u64) -> Result<Self, Fault> {
        let (key, length) = name;
        let medium = store.beside(LOG_FILE, false).map_err(|error| match error.kind() {
            io::ErrorKind::NotFound => Fault::torn(format!("{LOG_FILE} is missing")),
            _ => error.into(),
        })?;
        if medium.len()? < length {
            return Err(Fault::torn(format!("{LOG_FILE} is truncated")));
        }
        let mut bytes = vec![0; length as usize];
        medium.read(0, &mut bytes)?;
        let mut log = Log { medium, store: store.clone(), name, end: 0, waiting: Vec::new() };
        let (mut before, mut end) = (None, 0_u64);
        let at = |start: u64| Some((start, parse(bytes.get(start as usize..)?, key)?));
        while let Some((start, record)) = at(end).or_else(|| at(end.next_multiple_of(SECTOR))) {
            if before.is_some_and(|before: u64| record.number != before + 1) {
                break;
            }
            before = Some(record.number);
            end = start + padded(&record, OLD_SECTOR);
            log.waiting.push(record);
        }
        log.end = end.next_multiple_of(SECTOR);
        log.waiting.retain(|record| record.number > last);
        let last = last.max(before.unwrap_or(0));
        let after = (end..length).step_by(OLD_SECTOR as usize).filter_map(at);
        match after.map(|(_, record)| record.number).find(|number| *number > last) {
            Some(number) => Err(Fault::torn(format!("a record before record {number} in {LOG_FILE} is corrupt"))),
            None => {
                log.begin_anew_if_empty();
                Ok(log)
            }
        }
    }

    /// Forgets the records that a later whole value replaces.
    pub fn forget_replaced(&mut self) {
        let whole = self.waiting.iter().rposition(|record| record.kind == Kind::Whole);
        self.waiting.drain(..whole.unwrap_or(0));
    }

    /// Returns the records that the journal does not have yet, in order.
    pub fn waiting(&self) -> &[Sealed] {
        &self.waiting
    }

    /// Appends an entry, durably, with one `fsync`, if it has a single record and there is room. Returns whether it was
    /// appended.
    pub fn append(&mut self, entry: &Entry) -> Result<bool, Fault> {
        let record = if entry.is_short() { entry.records().next() } else { None };
        let Some(record) = record else { return Ok(false) };
        if self.end + padded(&record, SECTOR) > self.name.1 {
            return Ok(false);
        }
        let mut bytes = Vec::with_capacity(BEFORE + record.bytes.len());
        bytes.extend(self.name.0.to_le_bytes());
        bytes.extend(record.number.to_le_bytes());
        bytes.extend((record.bytes.len() as u32).to_le_bytes());
        bytes.extend(&record.bytes);
        invariant!(
            self.waiting.last().is_none_or(|last| last.number + 1 == record.number),
            "record {} does not follow the last one in the log",
            record.number
        );
        self.medium.write(self.end, &bytes)?;
        medium::sync(&self.medium, &self.store)?;
        self.end += padded(&record, SECTOR);
        if record.kind == Kind::Whole {
            // A whole value supersedes the earlier entries.
            self.waiting.clear();
        }
        self.waiting.push(record);
        Ok(true)
    }

    /// Returns whether a checkpoint is due. Once started, it continues until the journal has all records.
    pub fn is_long(&self) -> bool {
        self.end > self.name.1 / 4 * 3
    }

    /// Returns the next records to checkpoint. They are few, because the next save waits for the checkpoint.
    pub fn first(&self) -> &[Sealed] {
        let limit = self.name.1 / CHECKPOINT_DIVISOR.get();
        let mut before = 0;
        let count = self.waiting.iter().take_while(|record| {
            let is_first = before < limit;
            before += padded(record, OLD_SECTOR);
            is_first
        });
        &self.waiting[..count.count()]
    }

    /// Notes that the first `count` records are checkpointed. If none remain, the log restarts at its beginning.
    pub fn taken(&mut self, count: usize) {
        self.waiting.drain(..count);
        self.begin_anew_if_empty();
    }

    /// Checks the log of a store whose last record has this number.
    pub fn check_invariants(&self, last: u64) {
        let Log { end, waiting, name: (_, length), .. } = self;
        let count = waiting.len() as u64;
        invariant!(end.is_multiple_of(SECTOR) && end <= length, "the next record is at byte {end} of {length}");
        invariant!((*end == 0) == (count == 0), "the log has {count} records before byte {end}");
        invariant!(
            waiting.first().is_none_or(|first| first.number + count == last + 1),
            "the {count} records of the log do not end with record {last}"
        );
    }

    fn begin_anew_if_empty(&mut self) {
        if self.waiting.is_empty() {
            self.end = 0;
        }
    }
}

/// Returns the number of bytes that a record takes in whole sectors of this size.
fn padded(record: &Sealed, sector: u64) -> u64 {
    ((BEFORE + record.bytes.len()) as u64).next_multiple_of(sector)
}

/// Returns the record with which these bytes begin, if it is one of the log with this key.
fn parse(bytes: &[u8], key: u64) -> Option<Sealed> {
    let (named, bytes) = bytes.split_first_chunk()?;
    let (number, bytes) = bytes.split_first_chunk()?;
    let (length, bytes) = bytes.split_first_chunk()?;
    if u64::from_le_bytes(*named) != key {
        return None;
    }
    let number = u64::from_le_bytes(*number);
    let bytes = bytes.get(..u32::from_le_bytes(*length) as usize)?;
    let kind = Record::read(number, bytes)?.kind;
    Some(Sealed { number, kind, bytes: bytes.to_vec() })
}
