//! The replica's interface to the application's state machine, in terms of encoded values.

use super::keys::Name;
use super::runtime_state::RuntimeState;
use crate::runtime::Encoding;
use crate::runtime::codec::Format;
use crate::runtime::codec::{Digest, Specimen};
use crate::runtime::replica::error::MachineError;
use crate::runtime::replica::storage::journal::Journal;
use crate::runtime::replica::values::encoding::{self, Blob, Chunks, Parts};
use crate::runtime::replica::values::envelope::Envelope;
use crate::runtime::replica::values::layout::Layout;
use crate::runtime::replica::values::tag::Tag;
use crate::runtime::replica::values::upgrade::Upgrades;
use std::any::Any;

/// A [`DiskStateMachine`](super::DiskStateMachine), or a machine in memory with a
/// [journal](crate::runtime::replica::storage::journal). The methods have the contracts of that trait.
pub(crate) trait Application: Send + 'static {
    type Output: Send + 'static;

    const IS_ON_DISK: bool;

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

    fn applied(&self) -> Result<u64, MachineError>;
    fn apply(&mut self, invocation: Invocation<'_>) -> Result<Effect<Self::Output>, MachineError>;
    fn digest(&self) -> Result<Option<Digest>, MachineError>;
    fn clone_output(output: &Self::Output) -> Option<Self::Output>;

    /// Returns the state, if the digest is computed from its serialized form.
    fn specimen(&self) -> Option<Box<dyn Specimen + '_>> {
        None
    }

    /// Applies the commands since the last snapshot to a copy of it, if they include the `needed` index.
    fn recompute_outputs(&self, _needed: u64, _each: &mut dyn FnMut(u64, Self::Output)) -> Result<(), MachineError> {
        Ok(())
    }

    fn flush(&mut self) -> Result<(), MachineError>;

    /// Stores the state so that a restart needs no earlier command.
    fn checkpoint(&mut self) -> Result<(), MachineError> {
        Ok(())
    }

    /// Returns `None` if the machine has no queries of its command type.
    fn read(&self, query: &[u8]) -> Result<Option<Self::Output>, MachineError>;

    /// Returns the application's own value.
    fn state(&self) -> &dyn Any;

    /// Returns the state in chunks of at most `size` bytes.
    fn snapshot(&self, size: usize, layout: Layout) -> Result<Chunks<'static>, MachineError>;
    fn restore(&mut self, index: u64, parts: Parts<'_>) -> Result<(), MachineError>;
}

/// What the machine's trait declares. Either makes this replica write envelopes.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Declared {
    pub uses_context: bool,
    pub keeps_outputs: bool,
    /// Whether it is that of a [standalone](super::locks::standalone) cluster of locks.
    pub has_only_locks: bool,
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
        // The journal already follows the cluster's encoding, so the values in such a stream are embedded postcard.
        if encoding == Encoding::Cbor && journal.layout.stream() == Encoding::Postcard {
            journal.extend();
        }
        journal.rebase(index, version, &mut encoding::parts(chunks).map(|part| Ok(encoding.embed(part?))))?;
        return machine.load();
    }
    machine.restore(index, &mut encoding::parts(chunks).map(|part| upgrades.part(tag, part?)))
}
