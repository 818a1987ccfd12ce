//! The journal: a database table that maps sequence numbers to [records](Record).
//!
//! Each start or save writes one entry. An entry consists of one record, or of several if it is long; all but the last
//! are marked as parts.
//!
//! The first entry holds a whole value, or states that there is none yet. Starts and changes follow without gaps. When
//! the changes would outweigh the value, a save compacts them: it writes a whole value and removes the earlier entries.
//! Reading the journal therefore costs at most about twice as much as reading the value, and the amortized cost of a
//! save is about twice the size of its change. The forms with CBOR do not compact a large value that has mostly grown.
//!
//! A value in [pieces](super::pieces) supersedes all entries up to a sequence number. A second table holds that number
//! and the locations of the pieces. Superseded entries are no longer read, and are removed incrementally.
//!
//! A short entry is in the [log](super::log) instead, unless a commit has checkpointed it. A third table identifies the
//! log.

use super::Fault;
use super::database::guarded;
use super::entry::{ENTRY, Entry, Extent, LONGEST, encode};
use super::log::Name;
use super::pieces::Place;
#[cfg(doc)]
use super::record::Record;
use super::record::{Kind, Sealed};
use crate::runtime::env::Tunable;
use redb::{Database, ReadableTable, Table, TableDefinition, WriteTransaction};

pub(super) const TABLE: TableDefinition<'_, u64, &[u8]> = TableDefinition::new("journal");

/// The places of the value in pieces, as a record, under the number of the last entry that the value replaces.
pub(super) const IN_PIECES: TableDefinition<'_, u64, &[u8]> = TableDefinition::new("in pieces");

/// The name of the log.
pub(super) const LOG: TableDefinition<'_, (), Name> = TableDefinition::new("log");

/// The number of bytes of replaced entries that a save removes, besides twice as many as it writes.
const REMOVED: Tunable<usize> = Tunable::new("store removed bytes", LONGEST, 1..=4096);

/// Creates an empty journal.
pub(super) fn create(database: &Database) -> Result<(), Fault> {
    guarded(|| {
        let transaction = database.begin_write()?;
        transaction.open_table(TABLE)?;
        Ok(transaction.commit()?)
    })
}

/// Records the name of the log. A commit with an entry must follow before the log gets a record.
pub(super) fn name_log(database: &Database, name: Name) -> Result<(), Fault> {
    guarded(|| {
        let transaction = database.begin_write()?;
        transaction.open_table(LOG)?.insert((), name)?;
        Ok(transaction.commit()?)
    })
}

/// Checkpoints records of the log, durably, with one `fsync`.
pub(super) fn take_over(database: &Database, logged: &[Sealed]) -> Result<(), Fault> {
    guarded(|| {
        let transaction = database.begin_write()?;
        insert(&transaction, logged, 0)?;
        Ok(transaction.commit()?)
    })
}

/// Inserts the records of the log whose numbers are greater than `settled`.
fn insert(transaction: &WriteTransaction, logged: &[Sealed], settled: u64) -> Result<(), redb::Error> {
    let mut table = transaction.open_table(TABLE)?;
    if let Some(whole) = logged.first().filter(|first| first.kind == Kind::Whole) {
        table.retain_in(..whole.number, |_, _| false)?;
    }
    for record in logged.iter().filter(|record| record.number > settled) {
        table.insert(record.number, record.bytes.as_slice())?;
    }
    Ok(())
}

/// Checkpoints records of the log and writes the next entry, durably, with one `fsync`.
pub(super) fn write(database: &Database, extent: Extent, logged: &[Sealed], entry: &Entry) -> Result<Extent, Fault> {
    let mut extent = extent;
    guarded(|| {
        // redb commits in one phase by default, and recognises the commit by its checksums.
        let transaction = database.begin_write()?;
        if entry.is_whole() {
            transaction.open_table(TABLE)?.retain_in(..entry.first, |_, _| false)?;
            transaction.delete_table(IN_PIECES)?;
        } else {
            insert(&transaction, logged, 0)?;
        }
        add(&transaction, &mut extent, entry)?;
        Ok(transaction.commit()?)
    })?;
    Ok(extent)
}

/// Replaces the entries up to the number `settled` by a value in these places, checkpoints records of the log, and
/// writes the next entry, if there is one, durably. `after` is the weight of the entries after `settled`. One `fsync`.
pub(super) fn write_in_pieces(
    database: &Database,
    extent: Extent,
    (settled, after, places): (u64, usize, &[Place]),
    logged: &[Sealed],
    entry: Option<&Entry>,
) -> Result<Extent, Fault> {
    let weight = places.iter().map(|place| place.length as usize).sum();
    let mut extent = Extent { last: extent.last.max(settled), settled, weights: (weight, after), ..extent };
    let body = encode(&places)?;
    guarded(|| {
        let transaction = database.begin_write()?;
        {
            let mut table = transaction.open_table(IN_PIECES)?;
            table.retain(|_, _| false)?;
            let record = Sealed::new(settled, Kind::Whole, extent.incarnation, &body);
            table.insert(settled, record.bytes.as_slice())?;
        }
        insert(&transaction, logged, settled)?;
        // The table may begin before a whole value that only the log has had.
        extent.first = first_superseded(&transaction.open_table(TABLE)?, settled)?.unwrap_or(settled + 1);
        if let Some(entry) = entry {
            add(&transaction, &mut extent, entry)?;
        }
        Ok(transaction.commit()?)
    })?;
    Ok(extent)
}

/// Removes replaced entries: at least `bytes` of them, or all.
pub(super) fn remove_settled(database: &Database, extent: Extent, bytes: usize) -> Result<Extent, Fault> {
    let mut extent = extent;
    guarded(|| {
        let transaction = database.begin_write()?;
        remove(&mut transaction.open_table(TABLE)?, &mut extent, bytes)?;
        Ok(transaction.commit()?)
    })?;
    Ok(extent)
}

fn add(transaction: &WriteTransaction, extent: &mut Extent, entry: &Entry) -> Result<(), redb::Error> {
    let mut table = transaction.open_table(TABLE)?;
    for record in entry.records() {
        table.insert(record.number, record.bytes.as_slice())?;
    }
    *extent = extent.with(entry);
    remove(&mut table, extent, REMOVED.get() + 2 * entry.body().len())
}

fn remove(table: &mut Table<'_, u64, &[u8]>, extent: &mut Extent, bytes: usize) -> Result<(), redb::Error> {
    let mut removed = 0;
    while extent.has_settled() && removed < bytes {
        removed += ENTRY + table.remove(extent.first)?.map_or(0, |record| record.value().len());
        extent.first = first_superseded(table, extent.settled)?.unwrap_or(extent.settled + 1);
    }
    Ok(())
}

/// Returns the first number in the table, if it is at most `settled`.
fn first_superseded(table: &Table<'_, u64, &[u8]>, settled: u64) -> Result<Option<u64>, redb::Error> {
    Ok(table.first()?.map(|(number, _)| number.value()).filter(|number| *number <= settled))
}
