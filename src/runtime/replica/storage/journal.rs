//! The [file](super::state_file) of a state machine in memory: a snapshot, and the commands since.
//!
//! A flush appends to it, and replaces it with a new snapshot once it has doubled. The cost of snapshots is therefore
//! proportional to that of the commands. While the previous program may return, the journal is *pinned*: it keeps that
//! program's version, and its snapshot is replaced only by one that such a program can read.
//!
//! Until a flush, the node's log keeps the commands. If a snapshot is much shorter than they are, the flush writes that
//! instead, and they never reach this file. A flush is [deferred](Journal::gains_by_deferring) to that end.
//!
//! Commands wait for a flush, so each flush writes only a share of a large snapshot. Until the new file is complete,
//! commands go to both files.

mod invariants;

use super::NoSpace;
use super::last_snapshot::LastSnapshot;
use super::recorded_digest::RecordedDigest;
use super::state_file::{Header, Medium, Reader, Rewrite};
use crate::runtime::codec::Encoding;
use crate::runtime::env::{self, Tunable, invariant};
use crate::runtime::replica::error::MachineError;
use crate::runtime::replica::values::encoding::{self, Blob, OwnedChunks, Unencodable, Values};
use crate::runtime::replica::values::envelope::Envelope;
use crate::runtime::replica::values::tag::Tag;
use crate::runtime::replica::values::upgrade::Upgrades;
use crate::runtime::store::frames::{OVERHEAD, SECTOR};
use std::io::{self, ErrorKind};
use std::iter;

/// The bytes of a chunk in the file.
pub(crate) const CHUNK: Tunable<usize> = Tunable::new("journal chunk", 1 << 20, 256..=64 << 10);

/// The length of a snapshot up to which writing it costs little more than appending to the file.
const SMALL: Tunable<u64> = Tunable::new("small snapshot", 64 << 10, 0..=1 << 20);

/// The factor by which the commands of a flush must exceed the last snapshot to be replaced by a new one. A byte of a
/// snapshot costs more, because it must be encoded first.
const SNAPSHOT_COST: Tunable<u64> = Tunable::new("snapshot cost", 4, 0..=4);

/// The factor by which the commands must exceed the last snapshot for a longer wait to save little.
const NEGLIGIBLE: u64 = 16;

/// The bytes of a new file that a flush writes for each byte of commands.
const PACE: Tunable<u64> = Tunable::new("journal pace", 8, 2..=16);

/// The number of flushes within which a new file of the minimum growth is written, even without commands.
const STEPS: Tunable<u64> = Tunable::new("journal rewrite steps", 16, 4..=256);

/// Takes a snapshot of the machine.
pub(crate) type Snapshot<'s> = &'s dyn Fn(Encoding) -> Result<OwnedChunks, MachineError>;

/// What a snapshot must not have while a member may run Synod 0.1.1, which cannot read it.
#[derive(Clone, Copy, Default)]
pub(crate) struct Omissions {
    /// A state of 4 GiB or more is refused.
    pub long_parts: bool,
    /// Events are left out, so a watch that needs them is told that they are gone.
    pub events: bool,
}

pub(crate) struct Journal {
    pub file: Medium,
    pub upgrades: Upgrades,
    /// The index of the snapshot. At 0, the file may omit it.
    pub base: u64,
    /// The index of the last command in the file.
    flushed: u64,
    /// The index of the last command.
    pub index: u64,
    pub version: u32,
    /// See [`Header::lineage`].
    pub lineage: u64,
    /// The digest that the next replay must reach.
    pub expected: Option<RecordedDigest>,
    /// The encoding of the next snapshot.
    pub encoding: Encoding,
    pub omissions: Omissions,
    pub last_snapshot: LastSnapshot,
    /// Pins a journal that has the program's version.
    pub is_held: bool,
    /// The length of the file, and of the snapshot in it. `None` if the file must be replaced.
    lengths: Option<(u64, u64)>,
    min_growth: u64,
    /// The length that the file must reach before a snapshot that could not be encoded is tried again.
    retry_length: u64,
    /// The commands since the last flush.
    pending: Vec<u8>,
    /// The next file, which has all flushed commands. It is void if `lengths` is `None`.
    rewrite: Option<Rewrite>,
}

impl Journal {
    pub fn new(file: Medium, upgrades: Upgrades, min_growth: u64) -> Self {
        Journal {
            file,
            upgrades,
            base: 0,
            flushed: 0,
            index: 0,
            version: 0,
            lineage: env::random(),
            expected: None,
            encoding: Encoding::Cbor,
            omissions: Omissions::default(),
            last_snapshot: LastSnapshot::default(),
            is_held: false,
            lengths: None,
            min_growth,
            retry_length: 0,
            pending: Vec::new(),
            rewrite: None,
        }
    }

    pub fn is_pinned(&self) -> bool {
        self.is_held || self.version < self.upgrades.version()
    }

    /// Returns whether a flush has work to do even without new commands.
    pub fn is_rewriting(&self) -> bool {
        self.rewrite.is_some()
    }

    /// Returns the bytes of the commands since the last flush.
    pub fn pending_bytes(&self) -> u64 {
        self.pending.len() as u64
    }

    pub fn is_small(&self) -> bool {
        self.retry_length == 0 && self.lengths.is_some_and(|(_, snapshot)| snapshot < SMALL.get())
    }

    /// Returns whether a later flush, with up to this many bytes pending, would write much less for each command.
    pub fn gains_by_deferring(&self, bytes: u64) -> bool {
        let may_take_snapshot = !self.is_pinned() && !self.is_rewriting() && self.retry_length == 0;
        let gains = |snapshot| bytes > snapshot * SNAPSHOT_COST.get() && self.pending_bytes() < snapshot * NEGLIGIBLE;
        may_take_snapshot && self.lengths.is_some_and(|(_, snapshot)| gains(snapshot))
    }

    /// Returns the length of the file, if that has doubled since its snapshot.
    pub fn excessive_length(&self) -> Option<u64> {
        self.lengths.filter(|(length, snapshot)| self.has_doubled(*length, *snapshot)).map(|(length, _)| length)
    }

    fn has_doubled(&self, length: u64, snapshot: u64) -> bool {
        length >= snapshot.saturating_add(snapshot.max(self.min_growth))
    }

    /// Returns whether a replay of the file would apply the command with this index.
    pub fn replays(&self, index: u64) -> bool {
        self.lengths.is_some() && self.base < index && index <= self.flushed
    }

    /// Reads the commands that follow the snapshot. Those after a damaged frame are dropped. If they were flushed, the
    /// replica finds that it has lost state.
    pub fn replay(
        &mut self,
        header: &Header,
        mut reader: Reader,
        apply: &mut dyn FnMut(u64, Tag, &[u8]) -> Result<(), MachineError>,
    ) -> Result<(), MachineError> {
        self.version = header.tag.version;
        self.lineage = header.lineage;
        self.base = header.index;
        self.index = header.index;
        let snapshot = reader.position();
        let mut end = snapshot;
        while let Some(frame) = reader.commands()? {
            end = reader.position();
            for command in split(&frame) {
                self.index += 1;
                apply(self.index, header.tag, &command?)?;
            }
        }
        self.flushed = self.index;
        self.lengths = (reader.position() >= end.next_multiple_of(SECTOR)).then_some((reader.position(), snapshot));
        Ok(())
    }

    /// Makes the next flush a snapshot in this version, of a state that is not derived from the file.
    pub fn restart(&mut self, index: u64, version: u32) {
        (self.base, self.flushed, self.index) = (index, index, index);
        (self.version, self.lengths, self.is_held) = (version, None, false);
        self.lineage = env::random();
        self.pending.clear();
    }

    /// Must be called before the first command is applied.
    pub fn begin(&mut self, snapshot: Snapshot<'_>) {
        if self.index == 0 && self.lengths.is_none() && !self.is_pinned() {
            // The file can then take commands even if no later state can be encoded. The next flush reports a failure.
            let _ = self.write_snapshot(snapshot);
        }
    }

    pub fn push(&mut self, envelope: Option<&Envelope>, command: &[u8]) {
        self.index += 1;
        match envelope {
            Some(envelope) => encoding::append(&mut self.pending, &envelope.wrap(command)),
            None => encoding::append(&mut self.pending, command),
        }
    }

    pub fn flush(&mut self, snapshot: Snapshot<'_>) -> Result<(), MachineError> {
        invariant!(
            split(&self.pending).count() as u64 == self.index - self.flushed,
            "each command between {} and {} must be pending once",
            self.flushed,
            self.index
        );
        let added = self.pending_bytes();
        match self.lengths {
            None if self.index == 0 => Ok(()),
            None if self.is_pinned() => self.rebase(self.base, self.version, &mut self.parts()?),
            None => self.write_snapshot(snapshot),
            Some((length, first)) => {
                if self.is_rewriting() || added > 0 && !self.is_pinned() && self.is_snapshot_due(length, first) {
                    match self.advance_rewrite(snapshot, (PACE.get() * added).max(self.min_growth / STEPS.get())) {
                        Err(error) if self.lengths.is_some() => tracing::error!("{error}; the journal grows instead"),
                        result => result?,
                    }
                }
                if self.pending.is_empty() {
                    return Ok(());
                }
                match self.file.append(length, &self.pending) {
                    Ok(length) => self.on_written(length, first),
                    Err(error) if error.kind() == ErrorKind::NotFound && !self.is_pinned() => {
                        self.write_snapshot(snapshot)?
                    }
                    Err(error) => {
                        // A rewrite would get the pending commands twice.
                        self.lengths.take_if(|_| self.rewrite.is_some());
                        return Err(self.failed(error));
                    }
                }
                Ok(())
            }
        }
    }

    pub fn checkpoint(&mut self, snapshot: Snapshot<'_>) -> Result<(), MachineError> {
        if self.is_pinned() || self.base == self.index { self.flush(snapshot) } else { self.write_snapshot(snapshot) }
    }

    /// Replaces the snapshot with one that is no earlier, and keeps the commands after it.
    pub fn rebase(&mut self, index: u64, version: u32, parts: encoding::Parts<'_>) -> Result<(), MachineError> {
        self.rewrite = None;
        let header = Header::of_journal(version, index, env::random());
        let mut commands = self.commands_after(index)?;
        let mut frames = encoding::frames(&mut commands, CHUNK.get());
        let written = self.file.replace_journal(&header, &mut encoding::rechunk(parts, CHUNK.get()), &mut frames);
        let length = match written {
            Ok(length) => length,
            Err(error)
                if self
                    .file
                    .open()?
                    .is_some_and(|(now, _)| (now.index, now.tag.version) != (self.base, self.version)) =>
            {
                return Err(self.file.named(error.into()));
            }
            Err(error) => {
                self.lengths = None;
                return Err(self.failed(error));
            }
        };
        (self.base, self.version, self.index) = (index, version, self.index.max(index));
        self.lineage = header.lineage;
        self.on_written(length, length);
        Ok(())
    }

    /// Returns whether the file and the pending commands give the machine's state.
    pub fn is_complete(&self) -> bool {
        self.lengths.is_some() || self.is_pinned()
    }

    /// Returns the parts of the snapshot, in the journal's version.
    pub fn parts(&self) -> Result<Values, MachineError> {
        if self.base == 0 && self.lengths.is_none() {
            return Ok(Box::new(iter::empty()));
        }
        let mut reader = self.open()?;
        let chunks = iter::from_fn(move || reader.chunks().next());
        Ok(Box::new(encoding::parts(chunks)))
    }

    /// Returns the commands after this index, in the journal's version.
    pub fn commands_after(&self, index: u64) -> Result<Values, MachineError> {
        invariant!(index >= self.base, "the commands after {index} must not be in the snapshot at {}", self.base);
        let pending = split(&self.pending);
        if index >= self.flushed {
            return Ok(Box::new(pending.skip(usize::try_from(index - self.flushed).unwrap_or(usize::MAX))));
        }
        let mut reader = self.open()?;
        reader.chunks().try_for_each(|chunk| chunk.map(drop))?;
        let frames = iter::from_fn(move || reader.commands().transpose());
        let mut stored = encoding::parts(frames.map(|frame| Ok(frame?[..].into())));
        let mut next = move || stored.next().ok_or("the journal is truncated or damaged")?;
        (self.base..index).try_for_each(|_| next().map(drop))?;
        Ok(Box::new((index..self.flushed).map(move |_| next()).chain(pending)))
    }

    fn open(&self) -> Result<Reader, MachineError> {
        let (_, reader) = self.file.open()?.ok_or_else(|| self.failed(ErrorKind::NotFound.into()))?;
        Ok(reader)
    }

    /// Returns whether the pending commands should go into a new snapshot, given the lengths of the file and its own.
    fn is_snapshot_due(&self, length: u64, snapshot: u64) -> bool {
        let added = self.pending_bytes();
        let has_doubled = self.has_doubled(length + added, snapshot);
        let is_cheaper = added > snapshot * SNAPSHOT_COST.get();
        (has_doubled || is_cheaper) && length + added >= self.retry_length
    }

    fn write_snapshot(&mut self, snapshot: Snapshot<'_>) -> Result<(), MachineError> {
        self.rewrite = None;
        self.advance_rewrite(snapshot, u64::MAX)
    }

    /// Writes about `bytes` of the next file. If the state is [`Unencodable`], the present file stays usable.
    fn advance_rewrite(&mut self, snapshot: Snapshot<'_>, bytes: u64) -> Result<(), MachineError> {
        invariant!(!self.is_pinned(), "a pinned journal must keep the snapshot of the previous program");
        let rewrite = if let Some(mut rewrite) = self.rewrite.take() {
            rewrite.frames.push_back(self.pending[..].into());
            Ok(rewrite)
        } else {
            self.retry_length = self.lengths.map_or(0, |(length, _)| 2 * (length + self.pending.len() as u64));
            let header = Header::of_journal(self.version, self.index, self.lineage);
            Rewrite::begin(&self.file, header, snapshot(self.encoding)?)
        };
        let written = rewrite.and_then(|mut rewrite| Ok((rewrite.advance(bytes)?, rewrite)));
        let (is_complete, rewrite) = written.map_err(|error| match error.downcast::<Unencodable>() {
            Ok(error) => error.into(),
            Err(error) => {
                // It is unknown which file has the name.
                self.lengths = None;
                self.failed(error)
            }
        })?;
        if is_complete {
            (self.base, self.retry_length) = (rewrite.header.index, 0);
            self.on_written(rewrite.length, rewrite.snapshot_length.next_multiple_of(SECTOR));
        } else {
            self.rewrite = Some(rewrite);
        }
        Ok(())
    }

    fn on_written(&mut self, length: u64, snapshot: u64) {
        invariant!(length % SECTOR < OVERHEAD, "the next write, at {length}, must touch no sector with durable data");
        (self.lengths, self.flushed) = (Some((length, snapshot)), self.index);
        self.pending.clear();
    }

    /// A deleted directory counts as a full disk: the state in memory may be the last copy, and a backup can save it.
    fn failed(&self, error: io::Error) -> MachineError {
        use ErrorKind::{FileTooLarge, NotFound, QuotaExceeded, StorageFull};
        match error.kind() {
            StorageFull | QuotaExceeded | FileTooLarge | NotFound => NoSpace(error).into(),
            _ => self.file.named(error.into()),
        }
    }
}

fn split(frame: &[u8]) -> impl Iterator<Item = Result<Vec<u8>, MachineError>> + use<> {
    encoding::parts(iter::once(Ok(Blob::from(frame))))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fs;

    /// The state is the list of all commands, and the snapshot has one part for each.
    fn put(journal: &mut Journal) -> Result<(), MachineError> {
        let snapshot_at = |index| {
            move |encoding| Ok(Box::new(encoding::chunks((1..=index).map(Ok::<u64, _>), 8, encoding)) as OwnedChunks)
        };
        journal.begin(&snapshot_at(journal.index));
        journal.push(None, &encoding::encode(&(journal.index + 1), Encoding::Cbor)?);
        journal.flush(&snapshot_at(journal.index))?;
        let (header, mut reader) = journal.file.open()?.expect("it was flushed");
        let mut stored = encoding::parts(reader.chunks()).collect::<Result<Vec<_>, _>>()?;
        Journal::new(Medium::default(), Upgrades::default(), 0).replay(&header, reader, &mut |_, _, command| {
            stored.push(command.into());
            Ok(())
        })?;
        assert!(stored.iter().map(|it| encoding::decode::<u64>(it).unwrap()).eq(1..=journal.index));
        assert_eq!(header.index, journal.base);
        Ok(())
    }

    #[test]
    fn a_flush_writes_a_snapshot_in_place_of_much_longer_commands() {
        let flush = |commands: u64, prepare: fn(&mut Journal)| {
            let directory = tempfile::tempdir().unwrap();
            let mut journal = Journal::new(Medium(directory.path().join("state")), Upgrades::default(), 1 << 20);
            let snapshot =
                |encoding| Ok(Box::new(encoding::chunks(iter::once(Ok::<u64, _>(0)), 8, encoding)) as OwnedChunks);
            let command = encoding::encode(&"x".repeat(1000), Encoding::Cbor).unwrap();
            journal.begin(&snapshot);
            journal.push(None, &command);
            prepare(&mut journal);
            (1..commands).for_each(|_| journal.push(None, &command));
            journal.flush(&snapshot).unwrap();
            (journal.base, fs::metadata(&journal.file.0).unwrap().len() / SECTOR)
        };
        assert_eq!(flush(20, |_| {}), (20, 1));
        assert_eq!(flush(12, |_| {}), (0, 4));
        assert_eq!(flush(20, |journal| journal.is_held = true), (0, 6));
    }

    #[test]
    fn the_file_has_each_command_once_however_a_rewrite_ends() {
        let interruptions: [fn(&mut Journal); 5] = [
            |_| {},
            |journal| journal.restart(journal.index, 0),
            |journal| journal.rebase(journal.base, 0, &mut journal.parts().unwrap()).unwrap(),
            |journal| journal.file.remove().unwrap(),
            |journal| {
                journal.file.remove().and(fs::create_dir(&journal.file.0)).unwrap();
                put(journal).expect_err("the append fails");
                fs::remove_dir(&journal.file.0).unwrap();
            },
        ];
        for interrupt in interruptions {
            let directory = tempfile::tempdir().unwrap();
            let mut journal = Journal::new(Medium(directory.path().join("state")), Upgrades::default(), 0);
            journal.restart(30, 0);
            (0..4).for_each(|_| put(&mut journal).unwrap());
            assert!(journal.is_rewriting() && journal.base == 31);
            interrupt(&mut journal);
            (0..20).for_each(|_| put(&mut journal).unwrap());
            assert!(journal.base > 31);
        }
    }
}
