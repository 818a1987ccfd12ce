//! Saves the values of a [`Disk`]: as changes or whole, in the log, in the database or in pieces.

use super::entry::{CBOR, Entry, Extent, encode, unwritable};
use super::form::Form;
use super::invariants::Event;
use super::log::Log;
use super::pieces::{Pieces, Place};
use super::record::{Kind, Sealed};
use super::writing::{self, Writing};
use super::{Disk, Fault, delta, head, journal, medium, read};
use crate::runtime::codec::{self, Encoding};
use crate::runtime::env::invariant::is_synced;
use crate::runtime::env::{self, Tunable, invariant};
use redb::Database;
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::sync::atomic::Ordering::Relaxed;
use synod_core::runtime::round_trip;

/// The least number of bytes of announced pieces that are written between two saves. The next save may have to wait for
/// them.
pub(super) const UNIT: usize = 1 << 20;

/// [`UNIT`], or less in a simulation. The other amounts of deferred work are multiples of it.
const STEP: Tunable<usize> = Tunable::new("store deferred bytes", UNIT, 16..=64 << 10);

/// The number of bytes of announced pieces that are written for each byte of a change: enough to finish them in time.
const PACE: Tunable<usize> = Tunable::new("store pace of pieces", 16, 1..=32);

/// The largest number of units of announced pieces that are written between two saves, however large the changes are.
const MOST: usize = 32;

/// The weight below which a value is compacted without a check of how much that would remove.
const SMALL: Tunable<usize> = Tunable::new("store small value", 1 << 20, 256..=64 << 10);

impl<S: Serialize + DeserializeOwned, F: Form<S>> Disk<S, F> {
    /// Writes an entry durably: to the log if it qualifies, and otherwise to the database.
    fn write(&mut self, database: &Database, entry: Entry) -> Result<(), Fault> {
        self.ahead += entry.body().len();
        let entry = entry.unsplit_up_to(self.log.as_ref().map_or(0, Log::longest_body));
        if !self.append(&entry)? {
            // A whole value supersedes the records of the log.
            let count = if entry.is_whole() { 0 } else { self.due_with_commit() };
            return self.write_through(database, count, &entry.split());
        }
        invariant!(is_synced(&self.directory.join(medium::LOG_FILE)), "record {} is not synced", entry.first);
        self.extent = self.extent.with(&entry);
        self.reached()
    }

    /// Writes an entry to the database, and checkpoints the first `count` records of the log in the same commit.
    fn write_through(&mut self, database: &Database, count: usize, entry: &Entry) -> Result<(), Fault> {
        let logged = self.load_logged(count)?;
        self.extent = journal::write(database, self.extent, &logged, entry)?;
        self.on_committed(&logged);
        if self.extent.settled == 0 && !self.places.is_empty() {
            self.replace_pieces(Vec::new());
        }
        self.reached()
    }

    /// Appends an entry to the log if it qualifies and fits, and returns whether it did. A whole value that replaces
    /// pieces does not qualify: the journal references the pieces until it holds a whole value itself. Nor
    /// does the very first entry, which the reader expects in the journal.
    fn append(&mut self, entry: &Entry) -> Result<bool, Fault> {
        match &mut self.log {
            Some(log) if entry.first > 1 && (!entry.is_whole() || self.places.is_empty()) => log.append(entry),
            _ => Ok(false),
        }
    }

    /// Returns the number of the log's records that must be checkpointed when the database gets a later entry.
    fn due_with_commit(&self) -> usize {
        self.log.as_ref().filter(|log| log.is_long()).map_or(0, Log::checkpoint_size)
    }

    /// Reads the first `count` records that only the log has.
    fn load_logged(&self, count: usize) -> Result<Vec<Sealed>, Fault> {
        let Some(log) = &self.log else { return Ok(Vec::new()) };
        log.waiting().iter().take(count).map(|slot| log.load(slot)).collect()
    }

    /// Releases the records of the log that a commit has checkpointed or superseded.
    fn on_committed(&mut self, checkpointed: &[Sealed]) {
        let superseded = self.extent.settled.max(self.extent.first.saturating_sub(1));
        if let Some(log) = &mut self.log {
            log.release(checkpointed.last().map_or(0, |record| record.number).max(superseded));
        }
        self.is_crowded = false;
    }

    /// Does some of the work that saves have deferred, and returns whether more remains.
    pub(super) fn do_deferred_work(&mut self, database: &Database) -> Result<bool, Fault> {
        let is_long = !self.is_crowded && self.make_room(database)?;
        // Even while the log is long: deferred pieces must be written before a save needs them.
        if self.do_some()? || is_long {
            return Ok(true);
        }
        if self.is_crowded || !self.extent.has_settled() {
            return Ok(false);
        }
        self.extent = journal::remove_settled(database, self.extent, 4 * STEP.get())?;
        self.check_invariants(Event::Removal, None);
        Ok(self.extent.has_settled())
    }

    /// Grows the log and checkpoints some of its entries, if either is due. Returns whether it is still long.
    fn make_room(&mut self, database: &Database) -> Result<bool, Fault> {
        if let Some(log) = &mut self.log
            && log.grow()?
        {
            self.check_invariants(Event::Growth, None);
        }
        if let Some(log) = self.log.as_ref().filter(|log| log.is_long()) {
            let logged = self.load_logged(log.checkpoint_size())?;
            journal::take_over(database, &logged)?;
            self.on_committed(&logged);
            self.reached()?;
            self.check_invariants(Event::Checkpoint, None);
        }
        Ok(self.log.as_ref().is_some_and(Log::is_long))
    }

    /// Notes that the last record is durable.
    fn reached(&mut self) -> Result<(), Fault> {
        self.history.reach(self.extent.last);
        Ok(head::testify(&*self.medium, self.extent.last)?)
    }

    pub(super) fn count_start(&mut self, database: &Database) -> Result<(u64, Option<S>), Fault> {
        let value = match self.found.take() {
            Some(value) => Some(value),
            None => read::<S, F>(database, &self.medium)?.value,
        };
        self.encoded = None;
        let incarnation = self.extent.incarnation + 1;
        head::note_beginnings(&*self.medium, &self.history.begin(incarnation))?;
        let converts = self.converts && std::mem::replace(&mut self.encoding, Encoding::Cbor) != Encoding::Cbor;
        // A long journal waits for the next save, and the log keeps its records: a start must not need their space.
        let entry = match &value {
            Some(_) if !converts => self.extent.next(Kind::Start, incarnation, ())?,
            _ => self.entry(Kind::Whole, incarnation, &value)?,
        };
        // The name has no sequence number, so it must not be in the last commit, which redb rolls back if it is
        // damaged. The log's records would vanish with their key, whereas a missing start leaves a gap before them.
        self.name_log(database)?;
        // Not to the log: only a sync of the database's file makes the header's starting positions durable.
        self.write_through(database, 0, &entry)?;
        self.check_invariants(Event::Start, value.as_ref());
        Ok((incarnation, value))
    }

    /// Records the log's key and its present length, after creating it if there is none.
    fn name_log(&mut self, database: &Database) -> Result<(), Fault> {
        let log = match self.log.take() {
            Some(log) => log,
            None => Log::create(&self.medium, env::random())?,
        };
        journal::name_log(database, log.name())?;
        self.log = Some(log);
        Ok(())
    }

    /// Returns the change from the last saved value, and its entry. `None` also if the whole value would have to be
    /// written after the change, which may be as large.
    fn change_to(&mut self, value: &S) -> Result<Option<(Entry, F::Change)>, Fault> {
        let Some(before) = self.before.as_ref().filter(|before| F::has_pieces_of(value, before)) else {
            return Ok(None);
        };
        let Some(mut change) = F::change(before, value) else { return Ok(None) };
        F::shorten(before, &mut change);
        let entry = self.entry(Kind::Change, self.extent.incarnation, &change)?;
        Ok((!self.must_compact(self.extent.with(&entry), value)).then_some((entry, change)))
    }

    /// Returns whether a journal of this extent must be replaced by its value. If the changes have mostly added to the
    /// value, that would gain little, and their weight counts as the value's from now on.
    fn must_compact(&mut self, extent: Extent, value: &S) -> bool {
        let (whole, changes) = extent.weights;
        // Other forms must not compile the code of CBOR.
        if !F::SUPPORTS_CBOR || !extent.is_long() || self.extent.settled > 0 || self.extent.weights.0 < SMALL.get() {
            return extent.is_long();
        }
        let length = match self.encoding {
            Encoding::Cbor => codec::cbor_length(value).ok(),
            Encoding::Postcard => encode(value).ok().map(|bytes| bytes.len()),
        };
        let growth = length.unwrap_or(0).saturating_sub(whole).min(self.extent.weights.1);
        self.extent.weights = (whole + growth, self.extent.weights.1 - growth);
        // The margin keeps the cost of these checks proportional to that of the changes.
        changes - growth > (whole + growth) / 2
    }

    pub(super) fn save_value(&mut self, database: &Database, value: &S) -> Result<(), Fault> {
        match self.write_value(database, value) {
            // A peer that has been converted, or a client, has sent a value that needs CBOR.
            Err(Fault::Unwritable { .. }) if F::SUPPORTS_CBOR && self.encoding == Encoding::Postcard => {
                self.convert_to_cbor(database, value)?;
            }
            written => written?,
        }
        self.found = None;
        self.saves += 1;
        if self.coming.is_none() {
            let until = (self.extent.last, self.extent.weights.1);
            self.coming = F::coming(value).map(|coming| Writing::new(coming, until, &self.places));
        }
        Ok(())
    }

    fn write_value(&mut self, database: &Database, value: &S) -> Result<(), Fault> {
        if let Some((entry, change)) = self.change_to(value)? {
            self.write(database, entry)?;
            // Cheaper than to remember all of the new value.
            if let Some(before) = &mut self.before {
                F::follow(before, value, change);
            }
        } else {
            if !self.save_what_was_coming(database, value)? {
                self.save_whole(database, value)?;
            }
            self.before = F::remembered(value);
        }
        Ok(())
    }

    /// Saves the value whole, since only a whole value names the encoding of the changes after it.
    fn convert_to_cbor(&mut self, database: &Database, value: &S) -> Result<(), Fault> {
        if let Some(coming) = self.coming.take() {
            self.abandon(&coming);
        }
        self.encoding = Encoding::Cbor;
        self.before = F::remembered(value);
        let entry = self.entry(Kind::Whole, self.extent.incarnation, &self.before)?;
        self.write(database, entry)
    }

    /// Frees the space of announced pieces that no value will have.
    fn abandon(&mut self, coming: &Writing<S>) {
        if let Some(pieces) = &mut self.pieces {
            writing::release(pieces, coming.places(), &self.places);
        }
    }

    /// Saves a value if it has the announced pieces, and returns whether it has.
    fn save_what_was_coming(&mut self, database: &Database, value: &S) -> Result<bool, Fault> {
        let Some(mut coming) = self.coming.take() else { return Ok(false) };
        let before = self.before.as_ref().filter(|_| F::has_pieces_of(value, coming.value())).and_then(F::coming);
        let Some(change) = before.and_then(|before| F::change(&before, value)) else {
            self.abandon(&coming);
            return Ok(false);
        };
        let entry = self.entry(Kind::Change, self.extent.incarnation, &change)?;
        self.write_pieces(&mut coming, usize::MAX)?;
        self.settle(database, &coming, Some(&entry))?;
        Ok(true)
    }

    fn save_whole(&mut self, database: &Database, value: &S) -> Result<(), Fault> {
        let has_pieces = F::piece(value, 0).is_some();
        if let Some(whole) = F::remembered(value).filter(|_| has_pieces) {
            let mut whole = Writing::new(whole, (self.extent.last + 1, self.extent.weights.1), &self.places);
            self.write_pieces(&mut whole, usize::MAX)?;
            return self.settle(database, &whole, None);
        }
        if F::SUPPORTS_CBOR {
            let entry = self.entry(Kind::Whole, self.extent.incarnation, &F::remembered(value))?;
            return self.write(database, entry);
        }
        let entry = self.extent.next(Kind::Whole, self.extent.incarnation, Some(value))?;
        self.try_out::<Option<S>>(&entry)?;
        let entry = self.shorten(&entry)?.unwrap_or(entry);
        self.write(database, entry)
    }

    /// Returns the delta to write in place of a whole value, unless it saves little or the journal is too long.
    fn shorten(&mut self, whole: &Entry) -> Result<Option<Entry>, Fault> {
        let (old, new) = (self.encoded.take(), whole.body());
        if !self.writes_deltas || new.len() < delta::MIN_LENGTH.get() {
            return Ok(None);
        }
        self.encoded = Some(new.to_vec());
        let Some(old) = old else { return Ok(None) };
        let entry = self.extent.next(Kind::Delta, self.extent.incarnation, ())?.with_body(delta::between(&old, new));
        invariant!(delta::apply(&old, &[entry.body().into()]).as_deref() == Some(new), "a delta yields another value");
        if entry.body().len() > new.len() / 2 || self.extent.with(&entry).is_long() {
            return Ok(None);
        }
        Ok(Some(entry))
    }

    /// Writes at least `bytes` more of a value, or all that is left.
    fn write_pieces(&mut self, writing: &mut Writing<S>, bytes: usize) -> Result<(), Fault> {
        let is_checked = self.is_checked();
        let pieces = match &mut self.pieces {
            Some(pieces) => pieces,
            none => none.insert(Pieces::open(&self.medium, &self.places)?),
        };
        writing.go_on::<F>(pieces, bytes, self.encoding, is_checked)
    }

    /// Replaces the entries that a value includes by the value, whose pieces are written, and writes the next entry.
    fn settle(&mut self, database: &Database, whole: &Writing<S>, entry: Option<&Entry>) -> Result<(), Fault> {
        invariant!(
            whole.is_whole() && is_synced(&self.directory.join(medium::PIECES_FILE)),
            "the journal is to name pieces that are not synced"
        );
        let after = self.extent.weights.1 - whole.before;
        let value = (whole.last, after, whole.places());
        // The entry is in the same commit as the pieces, without which it would not apply.
        let logged = self.load_logged(self.due_with_commit())?;
        self.extent = journal::write_in_pieces(database, self.extent, value, &logged, entry)?;
        self.on_committed(&logged);
        self.replace_pieces(whole.places().to_vec());
        self.reached()
    }

    /// Frees the space of the pieces that the journal does not name any more.
    fn replace_pieces(&mut self, places: Vec<Place>) {
        let gone = std::mem::replace(&mut self.places, places);
        if let Some(pieces) = &mut self.pieces {
            writing::release(pieces, &gone, &self.places);
        }
    }

    /// Writes some of the announced pieces, and returns whether there were any.
    fn do_some(&mut self) -> Result<bool, Fault> {
        if let Some(mut coming) = self.coming.take_if(|coming| !coming.is_whole()) {
            let bytes = (PACE.get() * self.ahead).clamp(STEP.get(), MOST * STEP.get());
            self.ahead = self.ahead.saturating_sub(bytes / PACE.get());
            let written = self.write_pieces(&mut coming, bytes);
            self.coming = Some(coming);
            if written.is_ok() {
                self.check_invariants(Event::AnnouncedPieces, None);
            }
            return match written {
                // The next save will need the room and report the error. After a failed sync, however, the pieces that
                // count as written may be lost.
                Err(Fault::Full(_)) if !self.medium.unsynced().load(Relaxed) => Ok(false),
                written => written.map(|()| true),
            };
        }
        self.ahead = 0;
        Ok(false)
    }

    /// Returns the next entry, unless its body would be read back as something else.
    fn entry<T: Serialize + DeserializeOwned>(&self, kind: Kind, incarnation: u64, body: &T) -> Result<Entry, Fault> {
        if F::SUPPORTS_CBOR && self.encoding == Encoding::Cbor {
            let mut bytes = Encoding::Cbor.encode(body).map_err(unwritable)?;
            if kind == Kind::Whole {
                bytes.splice(..0, CBOR);
            }
            return Ok(self.extent.next(kind, incarnation, ())?.with_body(bytes));
        }
        let entry = self.extent.next(kind, incarnation, body)?;
        self.try_out::<T>(&entry).map(|()| entry)
    }

    fn is_checked(&self) -> bool {
        !self.has_own_types || round_trip::is_tried(self.saves)
    }

    /// Refuses an entry whose body, of type `T`, would be read back as something else.
    fn try_out<T: Serialize + DeserializeOwned>(&self, entry: &Entry) -> Result<(), Fault> {
        if self.is_checked() {
            round_trip::read_back::<T>(entry.body())
                .map_err(|misread| Fault::Unwritable { what: misread.to_string() })?;
        }
        Ok(())
    }
}
