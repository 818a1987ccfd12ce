//! The file with the initial state of a machine in memory, with which later programs and joining replicas compare
//! theirs.

use crate::runtime::codec::{Encoding, Fingerprint};
use crate::runtime::replica::error::MachineError;
use crate::runtime::replica::machine::application::Application;
use crate::runtime::replica::storage::journal::CHUNK;
use crate::runtime::replica::storage::state_file::{Header, Medium, Reader};
use crate::runtime::replica::values::encoding;
use crate::runtime::replica::values::tag::Tag;
use crate::runtime::replica::values::upgrade::Upgrades;

/// Returns whether the machine has the state in the file, or there is no file.
pub(super) fn matches(machine: &impl Application, file: &Medium, upgrades: &Upgrades) -> Result<bool, MachineError> {
    let Some((header, mut reader)) = file.open()? else { return Ok(true) };
    machine.is_initial_state(header.tag, Box::new(reader.chunks()), upgrades)
}

/// Returns the fingerprint of a machine that is not loaded yet. It takes many decodings, unless it is the `known` one.
pub(super) fn fingerprint(machine: &impl Application, known: Option<Fingerprint>) -> Fingerprint {
    let Some(state) = machine.specimen() else { return Fingerprint::default() };
    let is_current = |known: &Fingerprint| state.ordered_digest().is_ok_and(|digest| known.ordered == Some(digest));
    known.filter(is_current).unwrap_or_else(|| state.fingerprint())
}

/// Returns the version of the file and the encoding of its values, if it exists.
pub(super) fn tag(file: &Medium) -> Result<Option<Tag>, MachineError> {
    file.open()?.map(|(header, reader)| tag_of_values(&header, reader)).transpose()
}

/// A state without parts counts as CBOR, since nothing in it can be misread.
pub(super) fn tag_of_values(header: &Header, mut reader: Reader) -> Result<Tag, MachineError> {
    let first = encoding::parts(reader.chunks()).next().transpose()?;
    Ok(Tag::new(header.tag.version, Encoding::of(&first.unwrap_or_default())))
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
    let header = Header::new(wanted.version, 0, None);
    file.replace(&header, &mut machine.snapshot(CHUNK.get(), wanted.encoding)?)?;
    Ok(())
}
