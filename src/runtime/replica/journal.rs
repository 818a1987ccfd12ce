//! Makes a state machine in memory durable, so that it runs like one on disk.
//!
//! One [file](super::state_file) holds a snapshot and the commands since. A flush appends to it, and replaces it with a
//! new snapshot once it has doubled. The cost of snapshots is therefore proportional to that of the commands.

use super::MachineError;
use super::application::{Application, NoSpace};
use super::encoding::{self, Blob, Chunks, Parts, Unencodable};
use super::format::{Format, Upgrades, tag, untag};
use super::state_file::{Header, Medium, Reader, SECTOR};
use crate::runtime::Encoding;
use std::any::Any;
use std::io::{self, ErrorKind};
use std::iter;

/// The bytes of a chunk in the file.
const CHUNK: usize = 1 << 20;

/// A state machine in memory, in terms of encoded values.
pub(super) trait State: Sized + Send + 'static {
    type Output: Send + 'static;

    fn format() -> Format;
    fn check_postcard() -> Result<(), String>;
    fn apply(&mut self, index: u64, command: &[u8]) -> Result<Self::Output, MachineError>;
    fn clone_output(output: &Self::Output) -> Option<Self::Output>;

    fn read(&self, query: &[u8]) -> Result<Option<Self::Output>, MachineError>;
    fn value(&self) -> &dyn Any;
    fn snapshot(&self, size: usize, encoding: Encoding) -> Result<Chunks<'static>, MachineError>;
    /// Returns a machine with the state of a snapshot.
    fn restored(&self, parts: Parts<'_>) -> Result<Self, MachineError>;
    /// Adds the state to a checksum, which must be the same in every process.
    fn hash(&self, checksum: &mut crc32fast::Hasher, encoding: Encoding) -> Result<(), MachineError>;
}

pub(super) struct Journaled<S> {
    state: S,
    index: u64,
    file: Medium,
    version: u32,
    encoding: Encoding,
    /// The length of the file, and of the snapshot in it. `None` if the file must be replaced.
    lengths: Option<(u64, u64)>,
    min_growth: u64,
    /// The length that the file must reach before a snapshot that could not be encoded is tried again.
    retry_length: u64,
    /// The commands since the last flush.
    pending: Vec<u8>,
}

impl<S: State> Journaled<S> {
    pub fn new(state: S) -> Self {
        let file = Medium::default();
        Journaled {
            state,
            index: 0,
            file,
            version: 0,
            encoding: Encoding::Postcard,
            retry_length: 0,
            lengths: None,
            min_growth: 0,
            pending: Vec::new(),
        }
    }

    fn read_snapshot(&self, header: &Header, reader: &mut Reader, upgrades: &Upgrades) -> Result<S, MachineError> {
        upgrades.since(header.version)?;
        self.state.restored(&mut encoding::parts(reader.chunks()).map(|part| upgrades.part(header.version, part?)))
    }

    /// Commands after a damaged frame are dropped. If they were flushed, the replica finds that it has lost state.
    fn replay(&mut self, upgrades: &Upgrades) -> Result<(), MachineError> {
        let Some((header, mut reader)) = self.file.open()? else { return Ok(()) };
        (self.state, self.index) = (self.read_snapshot(&header, &mut reader, upgrades)?, header.index);
        let (snapshot, mut end) = (reader.position, reader.position);
        while let Some(frame) = reader.commands()? {
            end = reader.position;
            for command in encoding::parts(iter::once(Ok(frame[..].into()))) {
                let stored = Blob::from(&command?[..]);
                let command = upgrades.command(header.version, &stored)?;
                self.index += 1;
                self.state.apply(self.index, command.bytes())?;
            }
        }
        let (version, encoding) = untag(header.version);
        self.encoding = encoding;
        let may_append = version == self.version && reader.position >= end.next_multiple_of(SECTOR);
        self.lengths =
            may_append.then_some((reader.position, if end == snapshot { reader.position } else { snapshot }));
        Ok(())
    }

    /// The origin of a cluster must not depend on its encoding, which a joining replica does not know yet.
    fn initial_encoding(&self) -> Encoding {
        let hashed = self.state.hash(&mut crc32fast::Hasher::new(), Encoding::Postcard);
        if hashed.is_ok() { Encoding::Postcard } else { Encoding::Cbor }
    }

    fn length_limit(&self, snapshot: u64) -> u64 {
        snapshot.saturating_add(snapshot.max(self.min_growth)).max(self.retry_length)
    }

    /// If the state is [`Unencodable`], the file stays usable.
    fn write_snapshot(&mut self) -> Result<(), MachineError> {
        let header = Header::new(tag(self.version, self.encoding), self.index, None);
        let written = self.file.replace(&header, &mut self.state.snapshot(CHUNK, self.encoding)?);
        let length = written.map_err(|error| match error.downcast::<Unencodable>() {
            Ok(error) => error.into(),
            Err(error) => {
                // It is unknown which file has the name.
                self.lengths = None;
                self.failed(error)
            }
        })?;
        (self.lengths, self.retry_length) = (Some((length, length)), 0);
        self.pending.clear();
        Ok(())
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

impl<S: State> Application for Journaled<S> {
    type Output = S::Output;

    const IS_ON_DISK: bool = false;

    fn format() -> Format {
        S::format()
    }

    fn check_postcard() -> Result<(), String> {
        S::check_postcard()
    }

    fn hash_initial_state(&self, checksum: &mut crc32fast::Hasher) -> Result<(), MachineError> {
        self.state.hash(checksum, self.initial_encoding())
    }

    /// The states are compared in the current encoding, which may differ from the file's.
    fn has_initial_state(&self, file: &Medium, upgrades: &Upgrades) -> Result<bool, MachineError> {
        let encoding = self.initial_encoding();
        let (current_tag, snapshot) = (tag(upgrades.version(), encoding), || self.state.snapshot(CHUNK, encoding));
        let checksum = |state: &S| {
            let mut hasher = crc32fast::Hasher::new();
            state.hash(&mut hasher, encoding).map(|()| hasher.finalize())
        };
        let mut version = None;
        if let Some((header, mut reader)) = file.open()? {
            let stored = self.read_snapshot(&header, &mut reader, upgrades)?;
            let current =
                self.state.restored(&mut encoding::parts(snapshot()?).map(|part| Ok(encoding.embed(part?))))?;
            if checksum(&stored)? != checksum(&current)? {
                return Ok(false);
            }
            version = Some(header.version);
        }
        if version != Some(current_tag) {
            file.replace(&Header::new(current_tag, 0, None), &mut snapshot()?)?;
        }
        Ok(true)
    }

    fn load(&mut self, file: Medium, upgrades: &Upgrades, min_growth: u64) -> Result<(), MachineError> {
        (self.file, self.version, self.min_growth) = (file, upgrades.version(), min_growth);
        self.replay(upgrades).map_err(|error| self.file.named(error))
    }

    fn use_cbor(&mut self) {
        if self.encoding != Encoding::Cbor {
            (self.encoding, self.lengths) = (Encoding::Cbor, None);
        }
    }

    fn applied(&self) -> Result<u64, MachineError> {
        Ok(self.index)
    }

    fn apply(&mut self, index: u64, command: &[u8]) -> Result<S::Output, MachineError> {
        if Encoding::of(command) == Encoding::Cbor {
            self.use_cbor();
        }
        if self.index == 0 && self.lengths.is_none() {
            // The outputs of the first commands can then be recomputed. The next flush reports a failure.
            let _ = self.write_snapshot();
        }
        let output = self.state.apply(index, command)?;
        self.index = index;
        encoding::append(&mut self.pending, self.encoding.extract(command).unwrap_or(command)).map(|()| output)
    }

    fn clone_output(output: &S::Output) -> Option<S::Output> {
        S::clone_output(output)
    }

    fn recompute_outputs(&self, needed: u64, each: &mut dyn FnMut(u64, S::Output)) -> Result<(), MachineError> {
        let is_useful = |(header, _): &(Header, _)| self.lengths.is_some() && header.index < needed;
        let Some((header, mut reader)) = self.file.open()?.filter(is_useful) else { return Ok(()) };
        let embed = |bytes| self.encoding.embed(bytes);
        let mut state = self.state.restored(&mut encoding::parts(reader.chunks()).map(|part| part.map(embed)))?;
        let length = self.lengths.map_or(0, |(length, _)| length);
        let mut pending = Some(self.pending.clone());
        // After a damaged frame, the pending commands would get the wrong indices.
        let frames = iter::from_fn(|| {
            reader.commands().transpose().or_else(|| pending.take_if(|_| reader.position == length).map(Ok))
        });
        for (index, command) in (header.index + 1..).zip(encoding::parts(frames.map(|frame| Ok(frame?[..].into())))) {
            each(index, state.apply(index, &embed(command?))?);
        }
        Ok(())
    }

    fn flush(&mut self) -> Result<(), MachineError> {
        let added = self.pending.len() as u64;
        match self.lengths {
            None if self.index == 0 => Ok(()),
            Some(_) if added == 0 => Ok(()),
            Some((length, snapshot)) if length + added < self.length_limit(snapshot) => {
                let length = match self.file.append(length, &self.pending) {
                    Err(error) if error.kind() == ErrorKind::NotFound => return self.write_snapshot(),
                    appended => appended.map_err(|error| self.failed(error))?,
                };
                self.lengths = Some((length, snapshot));
                self.pending.clear();
                Ok(())
            }
            _ => match (self.write_snapshot(), self.lengths) {
                (Err(error), Some((length, _))) => {
                    tracing::error!("{error}; the journal grows instead");
                    self.retry_length = 2 * (length + added);
                    self.flush()
                }
                (result, _) => result,
            },
        }
    }

    fn checkpoint(&mut self) -> Result<(), MachineError> {
        let is_current = self.pending.is_empty() && self.lengths.is_some_and(|(length, snapshot)| length == snapshot);
        if self.index > 0 && !is_current { self.write_snapshot() } else { Ok(()) }
    }

    fn read(&self, query: &[u8]) -> Result<Option<S::Output>, MachineError> {
        self.state.read(query)
    }

    fn state(&self) -> &dyn Any {
        self.state.value()
    }

    fn snapshot(&self, size: usize, encoding: Encoding) -> Result<Chunks<'static>, MachineError> {
        self.state.snapshot(size, encoding)
    }

    fn restore(&mut self, index: u64, parts: Parts<'_>) -> Result<(), MachineError> {
        (self.state, self.index, self.lengths) = (self.state.restored(parts)?, index, None);
        self.pending.clear();
        Ok(())
    }
}
