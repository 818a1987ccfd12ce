//! What must hold for a journal and its file.

use super::{Journal, split};
use crate::runtime::env::{fs, invariant};
use crate::runtime::replica::error::MachineError;
use crate::runtime::replica::storage::state_file::Reader;
use std::io::Cursor;
use std::path::Path;

/// A file is audited once in this many flushes, and more rarely with each [`AUDITED_BYTES`] of its length.
const AUDIT_ODDS: u64 = 8;
const AUDITED_BYTES: u64 = 16 << 10;

impl Journal {
    pub fn check_invariants(&self) {
        let Journal { base, flushed, index, .. } = *self;
        invariant!(base <= flushed && flushed <= index, "the indices {base}, {flushed} and {index} must be in order");
        invariant!(
            self.pending.is_empty() == (flushed == index),
            "exactly the commands between {flushed} and {index} must be pending"
        );
        let Some((length, snapshot)) = self.lengths else { return };
        invariant!(snapshot <= length, "a file of {length} bytes must contain its snapshot of {snapshot}");
        invariant!(
            self.rewrite.as_ref().is_none_or(|rewrite| (base..=flushed).contains(&rewrite.header.index)),
            "the next file must have a snapshot between {base} and {flushed}"
        );
    }

    /// Checks that a power loss now leaves a file with exactly the commands up to this index.
    pub fn check_durable(&self, index: u64) {
        if !invariant::is_checked() || index == 0 {
            return;
        }
        invariant!(self.flushed == index, "command {index} must be flushed, not only {}", self.flushed);
        invariant!(self.lengths.is_some(), "the file must have been replaced before command {index} counts as flushed");
        let path = &self.file.0;
        // The host detects a deleted directory.
        let (Some(directory), Some(name), true) = (path.parent(), path.file_name(), fs::exists(path)) else { return };
        invariant!(invariant::is_durable(path), "the journal must be durable up to command {index}");
        let odds = AUDIT_ODDS + self.lengths.map_or(0, |(length, _)| length / AUDITED_BYTES);
        invariant::audit(directory, odds as usize, |copy| match last_index(&copy.join(name)) {
            Ok(None) => Ok(()),
            Ok(Some(last)) if last == index => Ok(()),
            Ok(Some(last)) => Err(format!("the journal ends with command {last}, and must end with {index}")),
            Err(error) => Err(format!("the journal with command {index} is unreadable: {error}")),
        });
    }
}

/// Returns the index of a file's last command, or `None` if the file is damaged. The disk may have done that.
fn last_index(file: &Path) -> Result<Option<u64>, MachineError> {
    let bytes = fs::read(file)?;
    let length = bytes.len() as u64;
    let Ok((header, mut reader)) = Reader::open(Box::new(Cursor::new(bytes))) else { return Ok(None) };
    let snapshot = reader.chunks().try_for_each(|chunk| chunk.map(drop));
    let mut index = header.index;
    while snapshot.is_ok()
        && let Some(frame) = reader.commands()?
    {
        for command in split(&frame) {
            command?;
            index += 1;
        }
    }
    if reader.position() < length { Ok(None) } else { snapshot.map(|()| Some(index)) }
}
