//! The replica's interface to the application's state machine, in terms of encoded values.

use super::keys::Name;
use super::output_codec::OutputCodec;
use super::runtime_state::RuntimeState;
use crate::runtime::codec::{Digest, Encoding, Format, Specimen};
use crate::runtime::replica::error::MachineError;
use crate::runtime::replica::storage::journal::Journal;
use crate::runtime::replica::values::encoding::{self, Blob, Chunks, Parts};
use crate::runtime::replica::values::envelope::Envelope;
use crate::runtime::replica::values::former::{Converted, Former};
use crate::runtime::replica::values::numbering::Numbering;
use crate::runtime::replica::values::tag::Tag;
use crate::runtime::replica::values::upgrade::Upgrades;
use std::any::Any;

/// A [`DiskStateMachine`](super::DiskStateMachine), or a machine in memory with a
/// [journal](crate::runtime::replica::storage::journal). The methods have the contracts of that trait.
pub(crate) trait Application: Send + 'static {
    type Output: Send + 'static;

    const IS_ON_DISK: bool;
    const OUTPUTS: OutputCodec<Self::Output>;

    /// A machine on disk has no large values, and may run under a limit that counts unused stack.
    fn has_deep_stack() -> bool {
        !Self::IS_ON_DISK && crate::runtime::env::stack::can_be_deep()
    }

    fn format() -> Format;
    fn check_postcard() -> Result<(), String>;
    fn declared(&self) -> Declared;

    /// Returns `None` for a machine on disk, beside which the runtime keeps nothing.
    fn runtime(&self) -> Option<&RuntimeState> {
        None
    }

    /// Returns the index and the output of the command with this name, if that is stored and can be decoded.
    fn kept_output(&self, _name: &Name) -> Option<(u64, Self::Output)> {
        None
    }

    /// Adds the initial state to a checksum. Called before [`load`](Self::load).
    fn hash_initial_state(&self, _checksum: &mut crc32fast::Hasher) -> Result<(), MachineError> {
        Ok(())
    }

    /// Returns whether the state, which must still be the initial one, equals this snapshot.
    fn is_initial_state(&self, _tag: Tag, _chunks: Chunks<'_>, _upgrades: &Upgrades) -> Result<bool, MachineError> {
        Ok(true)
    }

    fn journal(&self) -> Option<&Journal> {
        None
    }

    fn journal_mut(&mut self) -> Option<&mut Journal> {
        None
    }

    /// Recovers the state from the journal's file.
    fn load(&mut self) -> Result<(), MachineError> {
        Ok(())
    }

    fn numbering(&self) -> &Numbering;

    /// Sets the indices that the machine sees. At a start, that must precede [`load`](Self::load).
    fn renumber(&mut self, numbering: Numbering);

    /// Returns the position of the last command. Only an [`Invocation`] has the application's index.
    fn applied(&self) -> Result<u64, MachineError>;

    /// Must be called before the first command. It may take a snapshot of the initial state.
    fn begin(&mut self) {}

    fn apply(&mut self, invocation: Invocation<'_>) -> Result<Effect<Self::Output>, MachineError>;
    fn digest(&self) -> Result<Option<Digest>, MachineError>;

    /// Returns the state, if the digest is computed from its serialized form.
    fn specimen(&self) -> Option<Box<dyn Specimen + '_>> {
        None
    }

    fn flush(&mut self) -> Result<(), MachineError>;

    /// Stores the state so that a restart needs no earlier command.
    fn checkpoint(&mut self) -> Result<(), MachineError> {
        Ok(())
    }

    /// Replaces a pinned journal by a snapshot that the former program can read, and continues from that.
    fn checkpoint_for(&mut self, _former: &Former<'_>) -> Converted<()> {
        Ok(Ok(()))
    }

    /// Returns `None` if the machine has no queries of its command type.
    fn read(&self, query: &[u8]) -> Result<Option<Self::Output>, MachineError>;

    /// Returns the application's own value.
    fn state(&self) -> &dyn Any;

    /// Returns the state in chunks of at most `size` bytes.
    fn snapshot(&self, size: usize, encoding: Encoding) -> Result<Chunks<'static>, MachineError>;
    fn restore(&mut self, index: u64, parts: Parts<'_>) -> Result<(), MachineError>;
}

/// What the machine's trait declares.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Declared {
    /// Whether the trait passes a [`Context`](super::context::Context). Every command then gets the time, because no
    /// exact test shows beforehand whether a machine reads it.
    pub can_read_time: bool,
    pub retries: Retries,
    /// Whether it is that of a [standalone](super::locks::standalone) cluster of locks.
    pub has_only_locks: bool,
}

/// The way in which a client retries a command without applying it twice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Retries {
    /// The machine is in memory, and its outputs cannot be stored.
    Unsupported,
    /// The machine is in memory, and the runtime stores its keys and outputs in the same snapshots.
    Keys,
    /// The machine is on disk. The runtime can store nothing atomically with it, so the log keeps the sessions.
    Sessions,
}

/// What a committed command has done.
pub(crate) enum Effect<O> {
    /// The machine has applied it.
    Applied(O),
    /// An earlier command had its key.
    Repeated(Name),
    /// Its key is new, and its proposer has found no room for it.
    KeysFull,
    /// It was an operation on the locks.
    Lock,
    /// It has only advanced a clock.
    Tick,
    /// The machine has applied this command of a timer.
    Fired(Blob),
}

/// A committed command.
#[derive(Clone, Copy)]
pub(crate) struct Invocation<'c> {
    pub index: u64,
    /// The version that is in effect.
    pub version: u32,
    pub envelope: Option<&'c Envelope>,
    /// The command in the program's version.
    pub command: &'c [u8],
    /// The command in the version that is in effect.
    pub stored: &'c [u8],
}

/// Restores a machine from the chunks of a snapshot with this index and tag. A journal keeps
/// its later commands, and the snapshot's version.
pub(crate) fn restore(
    machine: &mut impl Application,
    (index, tag): (u64, Tag),
    upgrades: &Upgrades,
    chunks: &mut dyn Iterator<Item = Result<Blob, MachineError>>,
) -> Result<(), MachineError> {
    let is_old = !upgrades.since(tag)?.is_empty();
    let Tag { version, encoding } = tag;
    if let Some(journal) = machine.journal_mut()
        && version >= journal.version
        && (is_old || journal.is_held || index < journal.index || index == 0)
    {
        journal.rebase(index, version, &mut encoding::parts(chunks).map(|part| Ok(encoding.embed(part?))))?;
        return machine.load();
    }
    machine.restore(index, &mut encoding::parts(chunks).map(|part| upgrades.part(tag, part?)))
}
