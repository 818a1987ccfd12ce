//! The digest that a replay of the [journal](super::journal) must reach, or else `apply` has changed.
//!
//! It has a file of its own, which Synod 0.1.1 ignores: that release would take any frame of a journal for commands.
//! Only the last digest is kept. A replay that reaches it has the right state there, whatever it had before.

use crate::runtime::codec::{Digest, Shape};
use crate::runtime::env::fs;
use crate::runtime::store::disk::replace_file;
use crate::runtime::store::frames::{Frames, write_header};
use serde::{Deserialize, Serialize};
use std::io::{self, Cursor};
use std::path::Path;
use std::{error, fmt};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct RecordedDigest {
    /// The [lineage](super::state_file::Header::lineage) of the journal.
    pub lineage: u64,
    /// The index of the last command in the state.
    pub index: u64,
    /// The version of the program that has computed the digest.
    pub version: u32,
    /// A checksum of the type of that program's state.
    shape: u32,
    content: u64,
    application: Option<u64>,
}

impl RecordedDigest {
    pub fn new(lineage: u64, index: u64, version: u32, state_type: &Shape, digest: Digest) -> Self {
        let Digest { content, application, .. } = digest;
        RecordedDigest { lineage, index, version, shape: checksum(state_type), content, application }
    }

    /// Returns `None` if the file is missing or damaged. The journal is complete without it.
    pub fn read(file: &Path) -> io::Result<Option<Self>> {
        let bytes = match fs::read(file) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            bytes => bytes?,
        };
        let decoded = Frames::open(Box::new(Cursor::new(bytes))).and_then(|(header, _)| Ok(Self::deserialize(header)?));
        Ok(decoded.inspect_err(|error| tracing::warn!("{} is ignored: {error}", file.display())).ok())
    }

    /// Replaces the file atomically and durably.
    pub fn write(&self, file: &Path) -> io::Result<()> {
        replace_file(file, &mut |new| write_header(new, self).map(drop))
    }

    /// Returns what a program with this version and type of state must reproduce. Another type has other digests, and
    /// another version may have another `state_digest`.
    pub fn for_program(self, version: u32, state_type: &Shape) -> Option<Self> {
        let application = self.application.filter(|_| version == self.version);
        (self.shape == checksum(state_type)).then_some(RecordedDigest { application, ..self })
    }

    /// Compares the digest of a replayed state, by the rules with which replicas compare theirs.
    pub fn check(&self, replayed: Digest, is_reproducible: impl FnOnce() -> bool) -> Result<(), ReplayDiffers> {
        let by_application = self.application.zip(replayed.application).is_some_and(|(old, new)| old != new);
        if by_application || self.content != replayed.content && is_reproducible() {
            return Err(ReplayDiffers { index: self.index, version: self.version });
        }
        Ok(())
    }
}

fn checksum(state_type: &Shape) -> u32 {
    crc32fast::hash(&postcard::to_vec(state_type).expect("it is plain data"))
}

/// The error of a replay that has not reached the recorded digest.
#[derive(Debug)]
pub(crate) struct ReplayDiffers {
    index: u64,
    version: u32,
}

impl fmt::Display for ReplayDiffers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "replaying the commands up to {} gives another state than they gave before; if `apply` has changed, add \
             `.upgrade(Upgrade::to({}))` to the options and keep the old behavior while `context.version()` is lower; \
             otherwise `apply` is not deterministic or a snapshot omits state, so fix that and replace this replica, \
             or accept the other state with Options::compare_states(false)",
            self.index,
            self.version + 1
        )
    }
}

impl error::Error for ReplayDiffers {}
