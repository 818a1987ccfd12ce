//! The file with the initial state of a machine in memory, with which later programs and joining replicas compare
//! theirs.

use crate::runtime::Encoding;
use crate::runtime::replica::error::MachineError;
use crate::runtime::replica::machine::application::Application;
use crate::runtime::replica::storage::journal::CHUNK;
use crate::runtime::replica::storage::state_file::{Header, Medium};
use crate::runtime::replica::values::layout::Layout;
use crate::runtime::replica::values::tag::Tag;
use crate::runtime::replica::values::upgrade::Upgrades;

/// Returns whether the machine has the state in the file, or there is no file.
pub(super) fn matches(machine: &impl Application, file: &Medium, upgrades: &Upgrades) -> Result<bool, MachineError> {
    let Some((header, mut reader)) = file.open()? else { return Ok(true) };
    machine.is_initial_state(header.tag, Box::new(reader.chunks()), upgrades)
}

/// Returns the tag of the file, if it exists.
pub(super) fn tag(file: &Medium) -> Result<Option<Tag>, MachineError> {
    Ok(file.open()?.map(|(header, _)| header.tag))
}

/// Writes the file, unless it exists and either has this version and encoding or must stay for the previous program.
pub(super) fn store<A: Application>(
    machine: &A,
    file: &Medium,
    wanted: Tag,
    may_convert: bool,
) -> Result<(), MachineError> {
    if A::IS_ON_DISK || tag(file)?.is_some_and(|stored| stored == wanted || !may_convert) {
        return Ok(());
    }
    let write = |encoding| -> Result<(), MachineError> {
        let header = Header::new(Tag { encoding, ..wanted }, 0, None);
        Ok(file.replace(&header, &mut machine.snapshot(CHUNK.get(), Layout::plain(encoding))?).map(drop)?)
    };
    // A cluster that uses postcard starts even if postcard cannot hold its state, and then fails its snapshots.
    write(wanted.encoding)
        .or_else(|error| if wanted.encoding == Encoding::Cbor { Err(error) } else { write(Encoding::Cbor) })
}
