//! Makes a state machine in memory durable with a [`Journal`], so that it runs like one on disk.

use super::application::{Application, Declared, Effect, Invocation, Retries};
use super::context::Context;
use super::events;
use super::keys::Name;
use super::locks::queues::Queues;
use super::output_codec::OutputCodec;
use super::runtime_state::{self, RuntimeState};
use crate::runtime::codec::{Digest, Encoding, Format, Specimen};
use crate::runtime::replica::error::MachineError;
use crate::runtime::replica::storage::journal::{CHUNK, Journal, Omissions, Snapshot};
use crate::runtime::replica::storage::recorded_digest::{RecordedDigest, ReplayDiffers};
use crate::runtime::replica::storage::state_file::Medium;
use crate::runtime::replica::values::encoding::{self, Blob, Chunks, OwnedChunks, Parts};
use crate::runtime::replica::values::envelope::Envelope;
use crate::runtime::replica::values::former::{Converted, Former};
use crate::runtime::replica::values::numbering::Numbering;
use crate::runtime::replica::values::tag::Tag;
use crate::runtime::replica::values::upgrade::Upgrades;
use crate::runtime::replica::values::value_type::ValueType;
use std::any::Any;

/// A state machine in memory, in terms of encoded values.
pub(crate) trait State: Sized + Send + 'static {
    type Output: Send + 'static;

    /// See [`Declared::can_read_time`].
    const CAN_READ_TIME: bool;
    const OUTPUTS: OutputCodec<Self::Output> = OutputCodec::none();

    fn format() -> Format;
    fn part_type() -> ValueType;
    fn check_postcard() -> Result<(), String>;
    fn apply(&mut self, context: &Context<'_>, command: &[u8]) -> Result<Self::Output, MachineError>;
    fn read(&self, query: &[u8]) -> Result<Option<Self::Output>, MachineError>;
    fn value(&self) -> &dyn Any;
    fn snapshot(&self, size: usize, encoding: Encoding) -> Result<OwnedChunks, MachineError>;
    /// Returns a machine with the state of a snapshot.
    fn restored(&self, parts: Parts<'_>) -> Result<Self, MachineError>;
    /// Takes over what no snapshot has, from the machine that this one replaces.
    fn keep_local_fields(&mut self, _former: &mut Self) {}
    fn digest(&self) -> Result<Digest, MachineError>;
    fn specimen(&self) -> Box<dyn Specimen + '_>;
    /// Adds the state to the checksum of the origin, which must be the same in every process and release.
    fn hash(&self, checksum: &mut crc32fast::Hasher, encoding: Encoding) -> Result<(), MachineError>;
}

pub(crate) struct Journaled<S> {
    whole: Whole<S>,
    journal: Journal,
    numbering: Numbering,
}

/// Everything that a snapshot holds.
struct Whole<S> {
    runtime: RuntimeState,
    state: S,
    /// See [`Options::event_bytes`](super::Options::event_bytes).
    event_bytes: u64,
}

impl<S: State> Whole<S> {
    /// Takes the state of the snapshot with this index, whose parts are in the program's version.
    fn restore(&mut self, index: u64, parts: Parts<'_>, upgrades: &Upgrades) -> Result<(), MachineError> {
        let mut parts = parts.peekable();
        let runtime = RuntimeState::read(index, &mut parts, upgrades)?;
        let mut state = self.state.restored(&mut parts)?;
        state.keep_local_fields(&mut self.state);
        self.state = state;
        self.runtime = runtime;
        self.runtime.events.trim(self.event_bytes);
        Ok(())
    }

    fn apply(&mut self, invocation: Invocation<'_>) -> Result<Effect<S::Output>, MachineError> {
        let effect = self.runtime.apply(&mut self.state, invocation);
        self.runtime.events.trim(self.event_bytes);
        effect
    }

    /// Takes a snapshot for a program of this version.
    fn snapshot(
        &self,
        size: usize,
        encoding: Encoding,
        version: u32,
        omissions: Omissions,
    ) -> Result<OwnedChunks, MachineError> {
        let own = self.runtime.parts(version, omissions).map(Ok);
        let mut state = self.state.snapshot(size, encoding)?;
        if omissions.long_parts {
            state = encoding::refuse_long::<S>(state)?;
        }
        Ok(Box::new(encoding::rechunk(own, size).chain(state)))
    }

    fn digest(&self) -> Result<Digest, MachineError> {
        let mut digest = self.state.digest()?;
        self.runtime.add_to_digest(&mut digest);
        Ok(digest)
    }

    /// Fails if the state is not the one that had this digest.
    fn check(&self, expected: &RecordedDigest) -> Result<(), MachineError> {
        Ok(expected.check(self.digest()?, || self.state.specimen().is_reproducible())?)
    }

    /// Applies an entry of a journal with this tag.
    fn replay(&mut self, index: u64, tag: Tag, entry: &[u8], upgrades: &Upgrades) -> Result<(), MachineError> {
        let (envelope, stored) = Envelope::split(tag, entry)?;
        let envelope = envelope.as_ref();
        let mut command = Blob::from(stored);
        if envelope.is_none_or(Envelope::has_command) {
            command = upgrades.command(tag, &command)?.into_owned();
        }
        let invocation = Invocation { index, version: tag.version, envelope, command: command.bytes(), stored };
        self.apply(invocation).map(drop)
    }
}

impl<S: State> Journaled<S> {
    pub fn new(state: S) -> Self {
        let whole = Whole { runtime: RuntimeState::default(), state, event_bytes: events::DEFAULT_BYTES };
        let journal = Journal::new(Medium::default(), Upgrades::default(), 0);
        Journaled { whole, journal, numbering: Numbering::default() }
    }

    pub fn with_event_bytes(mut self, bytes: u64) -> Self {
        self.whole.event_bytes = bytes;
        self
    }

    fn replay(&mut self) -> Result<(), MachineError> {
        // A later replay follows a peer's snapshot, which replaces the state that had the digest.
        let expected = self.journal.expected.take();
        self.whole.runtime.program = self.journal.upgrades.version();
        let Some((header, mut reader)) = self.journal.file.open()? else { return Ok(()) };
        let upgrades = self.journal.upgrades.clone();
        upgrades.since(header.tag)?;
        let mut parts = encoding::parts(reader.chunks()).map(|part| upgrades.part(header.tag, part?)).peekable();
        if header.index > 0 || parts.peek().is_some() {
            self.whole.restore(self.numbering.index(header.index), &mut parts, &upgrades)?;
        }
        drop(parts);
        let mut apply = |index, tag, entry: &[u8]| {
            self.whole.replay(self.numbering.index(index), tag, entry, &upgrades)?;
            let expected = expected.filter(|it| it.lineage == header.lineage && it.index == index);
            expected.map_or(Ok(()), |expected| self.whole.check(&expected))
        };
        self.journal.replay(&header, reader, &mut apply)
    }

    /// Calls a method of the journal that may take a snapshot.
    fn with_journal<T>(&mut self, method: impl FnOnce(&mut Journal, Snapshot<'_>) -> T) -> T {
        let version = self.journal.upgrades.version();
        let omissions = self.journal.omissions;
        let snapshot = |encoding| self.whole.snapshot(CHUNK.get(), encoding, version, omissions);
        let last = self.journal.last_snapshot.clone();
        method(&mut self.journal, &|encoding| last.observe(snapshot(encoding)))
    }

    /// The origin of a cluster must not depend on its encoding, which a joining replica does not know yet.
    fn initial_encoding(&self) -> Encoding {
        let hashed = self.whole.state.hash(&mut crc32fast::Hasher::new(), Encoding::Postcard);
        if hashed.is_ok() { Encoding::Postcard } else { Encoding::Cbor }
    }
}

impl<S: State> Application for Journaled<S> {
    type Output = S::Output;

    const IS_ON_DISK: bool = false;
    const OUTPUTS: OutputCodec<S::Output> = S::OUTPUTS;

    fn format() -> Format {
        S::format()
    }

    fn check_postcard() -> Result<(), String> {
        S::check_postcard()
    }

    fn declared(&self) -> Declared {
        let has_only_locks = self.whole.state.value().is::<Queues>();
        let retries = if S::OUTPUTS.keeps_outputs() { Retries::Keys } else { Retries::Unsupported };
        Declared { can_read_time: S::CAN_READ_TIME, retries, has_only_locks }
    }

    fn runtime(&self) -> Option<&RuntimeState> {
        Some(&self.whole.runtime)
    }

    fn kept_output(&self, name: &Name) -> Option<(u64, S::Output)> {
        let record = self.whole.runtime.record(name)?;
        let index = record.index;
        let output = S::OUTPUTS.decode(record.output.as_ref()?.bytes())?.inspect_err(|error| {
            tracing::warn!("the stored output of command {index} needs Upgrade::outputs: {error}");
        });
        Some((index, output.ok()?))
    }

    fn hash_initial_state(&self, checksum: &mut crc32fast::Hasher) -> Result<(), MachineError> {
        self.whole.state.hash(checksum, self.initial_encoding())
    }

    /// Both states are decoded and encoded again, because the snapshot may have another version or encoding.
    fn is_initial_state(&self, tag: Tag, chunks: Chunks<'_>, upgrades: &Upgrades) -> Result<bool, MachineError> {
        upgrades.since(tag)?;
        let stored = self.whole.state.restored(&mut encoding::parts(chunks).map(|part| upgrades.part(tag, part?)))?;
        let encoding = self.initial_encoding();
        let own = self.whole.state.snapshot(CHUNK.get(), encoding)?;
        let current = self.whole.state.restored(&mut encoding::parts(own))?;
        let checksum = |state: &S| {
            let mut hasher = crc32fast::Hasher::new();
            state.hash(&mut hasher, encoding).map(|()| hasher.finalize())
        };
        // The cluster's origin must not change either.
        if checksum(&stored)? != checksum(&current)? {
            return Ok(false);
        }
        let stored = stored.specimen();
        let current = current.specimen();
        let has_same_encoding = stored.ordered_digest().ok() == current.ordered_digest().ok();
        Ok(has_same_encoding || !stored.fingerprint().contradicts(&current.fingerprint()))
    }

    fn journal(&self) -> Option<&Journal> {
        Some(&self.journal)
    }

    fn journal_mut(&mut self) -> Option<&mut Journal> {
        Some(&mut self.journal)
    }

    fn load(&mut self) -> Result<(), MachineError> {
        self.replay().map_err(|error| if error.is::<ReplayDiffers>() { error } else { self.journal.file.named(error) })
    }

    fn numbering(&self) -> &Numbering {
        &self.numbering
    }

    fn renumber(&mut self, numbering: Numbering) {
        self.numbering = numbering;
    }

    fn applied(&self) -> Result<u64, MachineError> {
        Ok(self.journal.index)
    }

    fn begin(&mut self) {
        self.with_journal(Journal::begin);
    }

    fn apply(&mut self, invocation: Invocation<'_>) -> Result<Effect<S::Output>, MachineError> {
        self.journal.push(invocation.envelope, invocation.stored);
        self.whole.apply(invocation)
    }

    fn flush(&mut self) -> Result<(), MachineError> {
        self.with_journal(Journal::flush)
    }

    fn checkpoint(&mut self) -> Result<(), MachineError> {
        self.with_journal(Journal::checkpoint)
    }

    fn checkpoint_for(&mut self, former: &Former<'_>) -> Converted<()> {
        let mut parts = Vec::new();
        for part in encoding::parts(self.snapshot(CHUNK.get(), self.journal.encoding)?) {
            let converted = match part? {
                part if encoding::is_of_runtime(&part) => runtime_state::for_former(part, former)?,
                part => former.part(part, S::part_type())?,
            };
            match converted {
                Ok(part) => parts.push(part),
                Err(reason) => return Ok(Err(reason)),
            }
        }
        self.journal.rebase(self.journal.index, former.version, &mut parts.into_iter().map(Ok))?;
        // The state on trial must depend only on the base, like that of a peer that fetches it.
        self.load().map(Ok)
    }

    fn digest(&self) -> Result<Option<Digest>, MachineError> {
        self.whole.digest().map(Some)
    }

    fn specimen(&self) -> Option<Box<dyn Specimen + '_>> {
        Some(self.whole.state.specimen())
    }

    fn read(&self, query: &[u8]) -> Result<Option<S::Output>, MachineError> {
        self.whole.state.read(query)
    }

    fn state(&self) -> &dyn Any {
        self.whole.state.value()
    }

    fn snapshot(&self, size: usize, encoding: Encoding) -> Result<Chunks<'static>, MachineError> {
        let journal = &self.journal;
        let snapshot = self.whole.snapshot(size, encoding, journal.upgrades.version(), journal.omissions);
        Ok(journal.last_snapshot.observe(snapshot)?)
    }

    fn restore(&mut self, index: u64, parts: Parts<'_>) -> Result<(), MachineError> {
        self.whole.restore(self.numbering.index(index), parts, &self.journal.upgrades)?;
        self.journal.restart(index, self.journal.upgrades.version());
        Ok(())
    }
}
