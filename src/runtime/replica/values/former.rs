//! Writes the state of a replica on trial so that the program whose version is in effect can read it.

use super::encoding::Blob;
use super::tag::Tag;
use super::upgrade::Upgrades;
use super::value_type::ValueType;
use crate::runtime::codec::{Encoding, Format, Shape};
use crate::runtime::replica::error::MachineError;

/// The program to which the replica may be rolled back.
pub(crate) struct Former<'a> {
    pub version: u32,
    /// Its types, as it has recorded them.
    pub format: &'a Format,
    /// The types with which this program reads that version.
    pub read_as: &'a Format,
    pub upgrades: &'a Upgrades,
}

/// A value for the former program, or the reason why there is none.
pub(crate) type Converted<T> = Result<Result<T, &'static str>, MachineError>;

const NO_WAY_BACK: &str = "the upgrade does not convert this state back; give it Upgrade::reversible_snapshots";
const UNKNOWN_TYPE: &str =
    "the record of types does not show whether the state's type has changed; use Upgrade::reversible_snapshots";
const NEW_VALUE: &str = "the state has a value that the previous release lacks; set it only from the new version on";

impl Former<'_> {
    pub fn part(&self, part: Vec<u8>, part_type: ValueType) -> Converted<Vec<u8>> {
        if self.upgrades.converts_parts_of(self.version) {
            let converted = self.upgrades.downgrade_part(self.version, part)?;
            return Ok(converted.filter(|_| self.read_as.part == self.format.part).ok_or(NO_WAY_BACK));
        }
        // A new field that the record cannot see would be written, and the former program would refuse to start.
        if !self.read_as.part.is_complete() {
            return Ok(Err(UNKNOWN_TYPE));
        }
        Ok(reduced(part, part_type, &self.read_as.part, &self.format.part)?.ok_or(NEW_VALUE))
    }

    /// Converts the command of a timer, as a proposal is converted during the trial.
    pub fn command(&self, command: Blob) -> Converted<Blob> {
        let converted = match self.upgrades.command_type {
            Some(command_type) if !self.upgrades.converts_commands_of(self.version) => {
                let bytes = reduced(command.bytes().into(), command_type, &self.read_as.command, &self.format.command)?;
                bytes.map(|bytes| bytes[..].into())
            }
            _ => self.upgrades.downgrade(Tag::new(self.version, Encoding::Cbor), command)?,
        };
        Ok(converted.ok_or("a timer has a command that the previous release lacks"))
    }

    /// Returns the version to store outputs under. No upgrade converts them back.
    pub fn outputs(&self) -> Result<u32, &'static str> {
        match self.upgrades.converts_outputs_of(self.version) {
            true => Err("the previous release cannot read the outputs that are stored for retries"),
            false => Ok(self.version),
        }
    }
}

/// Returns `None` if the value needs a variant or a field that only the `new` type has.
fn reduced(value: Vec<u8>, value_type: ValueType, new: &Shape, old: &Shape) -> Result<Option<Vec<u8>>, MachineError> {
    if new == old {
        return Ok(Some(value));
    }
    let added = new.added_variants(old, true);
    if !added.is_empty() && (value_type.new_variant)(&value, &added)?.is_some() {
        return Ok(None);
    }
    (value_type.without_new_fields)(&value, new, old)
}
