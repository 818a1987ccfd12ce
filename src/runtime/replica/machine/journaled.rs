//! Makes a state machine in memory durable with a [`Journal`], so that it runs like one on disk.

use super::application::{Application, Invocation};
use crate::runtime::Encoding;
use crate::runtime::codec::Digest;
use crate::runtime::codec::Format;
use crate::runtime::replica::error::MachineError;
use crate::runtime::replica::storage::journal::{CHUNK, Journal};
use crate::runtime::replica::storage::state_file::Medium;
use crate::runtime::replica::values::encoding::{self, Chunks, OwnedChunks, Parts};
use crate::runtime::replica::values::tag::Tag;
use crate::runtime::replica::values::upgrade::Upgrades;
use std::any::Any;

/// A state machine in memory, in terms of encoded values.
pub(crate) trait State: Sized + Send + 'static {
    type Output: Send + 'static;

    fn format() -> Format;
    fn check_postcard() -> Result<(), String>;
    fn apply(&mut self, index: u64, version: u32, command: &[u8]) -> Result<Self::Output, MachineError>;
    fn clone_output(output: &Self::Output) -> Option<Self::Output>;

    fn read(&self, query: &[u8]) -> Result<Option<Self::Output>, MachineError>;
    fn value(&self) -> &dyn Any;
    fn snapshot(&self, size: usize, encoding: Encoding) -> Result<OwnedChunks, MachineError>;
    /// Returns a machine with the state of a snapshot.
    fn restored(&self, parts: Parts<'_>) -> Result<Self, MachineError>;
    fn digest(&self) -> Result<Digest, MachineError>;
    /// Adds the state to a checksum, which must be the same in every process.
    fn hash(&self, checksum: &mut crc32fast::Hasher, encoding: Encoding) -> Result<(), MachineError>;
}

pub(crate) struct Journaled<S> {
    state: S,
    journal: Journal,
}

impl<S: State> Journaled<S> {
    pub fn new(state: S) -> Self {
        Journaled { state, journal: Journal::new(Medium::default(), Upgrades::default(), 0) }
    }

    fn replay(&mut self) -> Result<(), MachineError> {
        let Some((header, mut reader)) = self.journal.file.open()? else { return Ok(()) };
        self.journal.upgrades.since(header.tag)?;
        let convert = |part: Result<_, _>| self.journal.upgrades.part(header.tag, part?);
        let mut parts = encoding::parts(reader.chunks()).map(convert).peekable();
        if header.index > 0 || parts.peek().is_some() {
            self.state = self.state.restored(&mut parts)?;
        }
        drop(parts);
        self.journal.replay(&header, reader, &mut |index, version, it| self.state.apply(index, version, it).map(drop))
    }

    /// The origin of a cluster must not depend on its encoding, which a joining replica does not know yet.
    fn initial_encoding(&self) -> Encoding {
        let hashed = self.state.hash(&mut crc32fast::Hasher::new(), Encoding::Postcard);
        if hashed.is_ok() { Encoding::Postcard } else { Encoding::Cbor }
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

    /// Both states are decoded and encoded again, because the snapshot may have another version or encoding.
    fn is_initial_state(&self, tag: Tag, chunks: Chunks<'_>, upgrades: &Upgrades) -> Result<bool, MachineError> {
        upgrades.since(tag)?;
        let stored = self.state.restored(&mut encoding::parts(chunks).map(|part| upgrades.part(tag, part?)))?;
        let encoding = self.initial_encoding();
        let own = self.state.snapshot(CHUNK.get(), encoding)?;
        let current = self.state.restored(&mut encoding::parts(own).map(|part| Ok(encoding.embed(part?))))?;
        let checksum = |state: &S| {
            let mut hasher = crc32fast::Hasher::new();
            state.hash(&mut hasher, encoding).map(|()| hasher.finalize())
        };
        Ok(checksum(&stored)? == checksum(&current)?)
    }

    fn journal(&self) -> Option<&Journal> {
        Some(&self.journal)
    }

    fn journal_mut(&mut self) -> Option<&mut Journal> {
        Some(&mut self.journal)
    }

    fn load(&mut self) -> Result<(), MachineError> {
        self.replay().map_err(|error| self.journal.file.named(error))
    }

    fn applied(&self) -> Result<u64, MachineError> {
        Ok(self.journal.index)
    }

    fn apply(
        &mut self,
        Invocation { index, version, command, stored }: Invocation<'_>,
    ) -> Result<S::Output, MachineError> {
        self.journal.push(stored, &|encoding| self.state.snapshot(CHUNK.get(), encoding))?;
        self.state.apply(index, version, command)
    }

    fn clone_output(output: &S::Output) -> Option<S::Output> {
        S::clone_output(output)
    }

    fn recompute_outputs(&self, needed: u64, each: &mut dyn FnMut(u64, S::Output)) -> Result<(), MachineError> {
        let journal @ Journal { upgrades, base, version, .. } = &self.journal;
        if !journal.is_complete() || *base >= needed {
            return Ok(());
        }
        let embedded = Tag::new(*version, Encoding::Cbor);
        let mut state = self.state.restored(&mut journal.parts()?.map(|part| upgrades.part(embedded, part?)))?;
        for (index, command) in (base + 1..).zip(journal.commands_after(*base)?) {
            each(index, state.apply(index, *version, upgrades.command(embedded, &command?[..].into())?.bytes())?);
        }
        Ok(())
    }

    fn flush(&mut self) -> Result<(), MachineError> {
        self.journal.flush(&|encoding| self.state.snapshot(CHUNK.get(), encoding))
    }

    fn checkpoint(&mut self) -> Result<(), MachineError> {
        self.journal.checkpoint(&|encoding| self.state.snapshot(CHUNK.get(), encoding))
    }

    fn digest(&self) -> Result<Option<Digest>, MachineError> {
        self.state.digest().map(Some)
    }

    fn read(&self, query: &[u8]) -> Result<Option<S::Output>, MachineError> {
        self.state.read(query)
    }

    fn state(&self) -> &dyn Any {
        self.state.value()
    }

    fn snapshot(&self, size: usize, encoding: Encoding) -> Result<Chunks<'static>, MachineError> {
        Ok(self.state.snapshot(size, encoding)?)
    }

    fn restore(&mut self, index: u64, parts: Parts<'_>) -> Result<(), MachineError> {
        self.state = self.state.restored(parts)?;
        self.journal.restart(index, self.journal.upgrades.version());
        Ok(())
    }
}
