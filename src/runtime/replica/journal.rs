//! The [file](super::state_file) of a state machine in memory: a snapshot, and the commands since.
//!
//! A flush appends to it, and replaces it with a new snapshot once it has doubled. The cost of snapshots is therefore
//! proportional to that of the commands. While the previous program may return, the journal is *pinned*: it keeps that
//! program's snapshot and version, and only grows.

use super::MachineError;
use super::application::NoSpace;
use super::encoding::{self, Blob, Chunks, Unencodable, Values};
use super::format::{Upgrades, tag, untag};
use super::state_file::{Header, Medium, Reader, SECTOR};
use crate::runtime::Encoding;
use std::io::{self, ErrorKind};
use std::iter;

/// The bytes of a chunk in the file.
pub(super) const CHUNK: usize = 1 << 20;

/// The length of a snapshot up to which writing it costs little more than appending to the file.
const SMALL: u64 = 64 << 10;

/// Takes a snapshot of the machine.
pub(super) type Snapshot<'s> = &'s dyn Fn(Encoding) -> Result<Chunks<'static>, MachineError>;

pub(super) struct Journal {
    pub file: Medium,
    pub upgrades: Upgrades,
    /// The index of the snapshot. At 0, the file may omit it.
    pub base: u64,
    /// The index of the last command in the file.
    flushed: u64,
    /// The index of the last command.
    pub index: u64,
    pub version: u32,
    pub encoding: Encoding,
    /// Pins a journal that has the program's version.
    pub is_held: bool,
    /// The length of the file, and of the snapshot in it. `None` if the file must be replaced.
    lengths: Option<(u64, u64)>,
    min_growth: u64,
    /// The length that the file must reach before a snapshot that could not be encoded is tried again.
    retry_length: u64,
    /// The commands since the last flush.
    pending: Vec<u8>,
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
            encoding: Encoding::Postcard,
            is_held: false,
            lengths: None,
            min_growth,
            retry_length: 0,
            pending: Vec::new(),
        }
    }

    pub fn is_pinned(&self) -> bool {
        self.is_held || self.version < self.upgrades.version()
    }

    pub fn is_small(&self) -> bool {
        self.retry_length == 0 && self.lengths.is_some_and(|(_, snapshot)| snapshot < SMALL)
    }

    /// Reads the commands that follow the snapshot. Those after a damaged frame are dropped. If they were flushed, the
    /// replica finds that it has lost state.
    pub fn replay(
        &mut self,
        header: &Header,
        mut reader: Reader,
        apply: &mut dyn FnMut(u64, u32, &[u8]) -> Result<(), MachineError>,
    ) -> Result<(), MachineError> {
        ((self.version, self.encoding), self.base, self.index) = (untag(header.version), header.index, header.index);
        let (snapshot, mut end) = (reader.position, reader.position);
        while let Some(frame) = reader.commands()? {
            end = reader.position;
            for command in split(&frame) {
                self.index += 1;
                apply(self.index, self.version, self.upgrades.command(header.version, &command?[..].into())?.bytes())?;
            }
        }
        self.flushed = self.index;
        self.lengths = (reader.position >= end.next_multiple_of(SECTOR)).then_some((reader.position, snapshot));
        Ok(())
    }

    /// Makes the file CBOR from the next flush on.
    pub fn use_cbor(&mut self) {
        if self.encoding != Encoding::Cbor {
            for command in split(&std::mem::take(&mut self.pending)) {
                let command = self.encoding.embed(command.expect("it was appended whole"));
                encoding::append(&mut self.pending, &command).expect("a command is small");
            }
            (self.encoding, self.lengths) = (Encoding::Cbor, None);
        }
    }

    /// Makes the next flush a snapshot in this version, of a state that is not derived from the file.
    pub fn restart(&mut self, index: u64, version: u32) {
        (self.base, self.flushed, self.index) = (index, index, index);
        (self.version, self.lengths, self.is_held) = (version, None, false);
        self.pending.clear();
    }

    /// Must be called before the command is applied.
    pub fn push(&mut self, command: &[u8], snapshot: Snapshot<'_>) -> Result<(), MachineError> {
        if Encoding::of(command) == Encoding::Cbor {
            self.use_cbor();
        }
        if self.index == 0 && self.lengths.is_none() && !self.is_pinned() {
            // The outputs of the first commands can then be recomputed. The next flush reports a failure.
            let _ = self.write_snapshot(snapshot);
        }
        self.index += 1;
        encoding::append(&mut self.pending, self.encoding.extract(command).unwrap_or(command))
    }

    pub fn flush(&mut self, snapshot: Snapshot<'_>) -> Result<(), MachineError> {
        let added = self.pending.len() as u64;
        match self.lengths {
            None if self.index == 0 => Ok(()),
            None if self.is_pinned() => self.rebase(self.base, self.version, &mut self.parts()?),
            Some(_) if added == 0 => Ok(()),
            Some((length, first)) if self.is_pinned() || length + added < self.length_limit(first) => {
                let length = match self.file.append(length, &self.pending) {
                    Err(error) if error.kind() == ErrorKind::NotFound && !self.is_pinned() => {
                        return self.write_snapshot(snapshot);
                    }
                    appended => appended.map_err(|error| self.failed(error))?,
                };
                self.on_written(length, first);
                Ok(())
            }
            _ => match (self.write_snapshot(snapshot), self.lengths) {
                (Err(error), Some(_)) => {
                    tracing::error!("{error}; the journal grows instead");
                    self.flush(snapshot)
                }
                (result, _) => result,
            },
        }
    }

    pub fn checkpoint(&mut self, snapshot: Snapshot<'_>) -> Result<(), MachineError> {
        if self.is_pinned() || self.base == self.index { self.flush(snapshot) } else { self.write_snapshot(snapshot) }
    }

    /// Replaces the snapshot with one that is no earlier, and keeps the commands after it.
    pub fn rebase(&mut self, index: u64, version: u32, parts: encoding::Parts<'_>) -> Result<(), MachineError> {
        let (header, encoding) = (Header::new(tag(version, self.encoding), index, None), self.encoding);
        let mut commands = self.commands_after(index)?;
        let mut frames = encoding::frames(&mut commands, CHUNK, encoding);
        let written = self.file.replace_journal(&header, &mut encoding::rechunk(parts, CHUNK, encoding), &mut frames);
        let length = match written {
            Ok(length) => length,
            Err(error)
                if self
                    .file
                    .open()?
                    .is_some_and(|(now, _)| (now.index, untag(now.version).0) != (self.base, self.version)) =>
            {
                return Err(self.file.named(error.into()));
            }
            Err(error) => {
                self.lengths = None;
                return Err(self.failed(error));
            }
        };
        (self.base, self.version, self.index) = (index, version, self.index.max(index));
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
        let (encoding, mut reader) = self.open()?;
        let chunks = iter::from_fn(move || reader.chunks().next());
        Ok(Box::new(encoding::parts(chunks).map(move |part| Ok(encoding.embed(part?)))))
    }

    /// Returns the commands after this index, in the journal's version.
    pub fn commands_after(&self, index: u64) -> Result<Values, MachineError> {
        let encoding = self.encoding;
        let pending = split(&self.pending).map(move |command| Ok(encoding.embed(command?)));
        if index >= self.flushed {
            return Ok(Box::new(pending.skip(usize::try_from(index - self.flushed).unwrap_or(usize::MAX))));
        }
        let (encoding, mut reader) = self.open()?;
        reader.chunks().try_for_each(|chunk| chunk.map(drop))?;
        let frames = iter::from_fn(move || reader.commands().transpose());
        let mut stored = encoding::parts(frames.map(|frame| Ok(frame?[..].into())));
        let mut next = move || Ok(encoding.embed(stored.next().ok_or("the journal is truncated or damaged")??));
        (self.base..index).try_for_each(|_| next().map(drop))?;
        Ok(Box::new((index..self.flushed).map(move |_| next()).chain(pending)))
    }

    fn open(&self) -> Result<(Encoding, Reader), MachineError> {
        let (header, reader) = self.file.open()?.ok_or_else(|| self.failed(ErrorKind::NotFound.into()))?;
        Ok((untag(header.version).1, reader))
    }

    fn length_limit(&self, snapshot: u64) -> u64 {
        snapshot.saturating_add(snapshot.max(self.min_growth)).max(self.retry_length)
    }

    /// If the state is [`Unencodable`], the file stays usable.
    fn write_snapshot(&mut self, snapshot: Snapshot<'_>) -> Result<(), MachineError> {
        self.retry_length = self.lengths.map_or(0, |(length, _)| 2 * (length + self.pending.len() as u64));
        let header = Header::new(tag(self.version, self.encoding), self.index, None);
        let written = self.file.replace(&header, &mut snapshot(self.encoding)?);
        let length = written.map_err(|error| match error.downcast::<Unencodable>() {
            Ok(error) => error.into(),
            Err(error) => {
                // It is unknown which file has the name.
                self.lengths = None;
                self.failed(error)
            }
        })?;
        (self.base, self.retry_length) = (self.index, 0);
        self.on_written(length, length);
        Ok(())
    }

    fn on_written(&mut self, length: u64, snapshot: u64) {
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
