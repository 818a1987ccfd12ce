//! The origin of a cluster: the backup that it was restored from. A cluster created by `init` has none.
//!
//! Replication only transfers changes, so nodes that start from different data stay different. Nodes therefore compare
//! their origins before they connect.

use super::digest::digest;
use crate::exit::Refusal;
use serde::{Deserialize, Serialize};
use std::fs;
use std::io::{self, Write};
use std::path::Path;
use synod::service::key_value::KeyValue;
use synod::service::key_value::keyspace::Beside;
use tempfile::NamedTempFile;

/// The name of the file in the data directory.
const FILE: &str = "synod.origin";

/// Identifies the contents of a backup.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Origin {
    /// The store's version when the backup was taken.
    version: u64,
    /// The [digest] of its keys, continued over the replies to its idempotency keys.
    digest: u32,
}

impl Origin {
    /// Returns the origin of a cluster that is restored with these keys and replies.
    pub fn of(store: &KeyValue, replies: &[Beside]) -> Self {
        // Replies come and go without a new version, and nodes with other ones would apply a retry differently.
        let mut hasher = crc32fast::Hasher::new_with_initial(digest(store));
        replies.iter().for_each(|part| hasher.update(&postcard::to_vec(part).expect("it was read from a backup")));
        Origin { version: store.version(), digest: hasher.finalize() }
    }

    /// Reads the origin of the node with this data directory.
    pub fn read(data: &Path) -> Result<Option<Self>, Refusal> {
        let file = data.join(FILE);
        let read = || match fs::read(&file) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            text => io::Result::Ok(Some(serde_json::from_slice(&text?)?)),
        };
        read().map_err(|error| Refusal(format!("cannot read {}: {error}", file.display())))
    }

    /// Writes the origin into a [staging](super::staging) directory.
    pub fn write(self, directory: &Path) -> Result<(), Refusal> {
        let file = directory.join(FILE);
        let written = || {
            let mut new = NamedTempFile::new_in(directory)?;
            new.write_all(&serde_json::to_vec(&self)?)?;
            new.as_file().sync_all()?;
            new.persist(&file)?;
            io::Result::Ok(())
        };
        written().map_err(|error| Refusal(format!("cannot write {}: {error}", file.display())))
    }

    /// Returns the number that nodes compare.
    pub fn fingerprint(self) -> u64 {
        self.version.rotate_left(32) ^ u64::from(self.digest)
    }
}
