//! The contents of the members file, and how it is read and replaced.

use super::{Changes, LEVEL, Refused};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::hash::{BuildHasher, RandomState};
use std::io::{self, Write};
use std::path::Path;
use synod::runtime::store::Moment;
use synod::runtime::transport::tcp::StoreNumber;
use tempfile::NamedTempFile;

/// The name of the file in the data directory.
pub const FILE: &str = "synod.members";

/// The format that this version writes, and the only one that it reads. Older builds ignore fields that they lack.
const FORMAT: u32 = 1;

/// What the file holds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MembersFile {
    format: u32,
    /// This node's storage ID.
    pub store: StoreNumber,
    /// The number of initial members.
    pub founders: usize,
    /// The feature level of the build that initialized this node, or 0 if it is unknown.
    #[serde(default)]
    pub initial_level: u64,
    /// The addresses in the configuration.
    pub configured: Vec<String>,
    /// The membership changes since the cluster was bootstrapped.
    pub changes: Changes,
    /// The version of `changes`, or 0 if it is unknown.
    #[serde(default)]
    pub version: u64,
    /// The last addresses of removed nodes that may still vote.
    #[serde(default)]
    pub leaving: BTreeMap<usize, String>,
    /// Addresses that were edited in the configuration. They repair a move that has cost the cluster its majority.
    edited: BTreeMap<usize, String>,
    /// The storage IDs of the peers.
    pub stores: BTreeMap<usize, StoreNumber>,
    /// The position at which the storage of each peer was last seen.
    #[serde(default)]
    pub seen: BTreeMap<usize, Moment>,
}

impl MembersFile {
    /// Creates the contents for a node with new storage.
    pub fn new(founders: usize, configured: &[String], changes: Changes) -> Self {
        MembersFile {
            format: FORMAT,
            store: new_store_number(),
            founders,
            initial_level: LEVEL,
            configured: configured.to_vec(),
            version: changes.version,
            changes,
            leaving: BTreeMap::new(),
            edited: BTreeMap::new(),
            stores: BTreeMap::new(),
            seen: BTreeMap::new(),
        }
    }

    /// Returns the address of each node with these changes; a removed node's is empty.
    pub fn addresses_with(&self, changes: &Changes) -> Vec<String> {
        let mut addresses = changes.applied_to(&self.configured);
        for (id, edited) in &self.edited {
            if let Some(address) = addresses.get_mut(*id).filter(|address| !address.is_empty()) {
                address.clone_from(edited);
            }
        }
        addresses
    }

    /// Returns the address of each node; a removed node's is empty.
    pub fn addresses(&self) -> Vec<String> {
        self.addresses_with(&self.changes)
    }

    /// Takes the addresses of the same nodes from the current configuration.
    pub fn configure(&mut self, configured: &[String]) {
        let known = self.addresses();
        for (id, address) in configured.iter().enumerate() {
            let is_edited = self.configured.get(id) != Some(address) && !address.is_empty();
            if is_edited && known.get(id).is_some_and(|known| known != address) {
                self.edited.insert(id, address.clone());
            }
        }
        self.configured = configured.to_vec();
    }

    /// Takes committed changes, unless they are older than the known ones, as they are while the log is replayed.
    /// Returns whether anything has changed.
    pub fn learn(&mut self, changes: &Changes) -> bool {
        if changes.version < self.version || *changes == self.changes {
            return false;
        }
        for (id, address) in self.addresses().into_iter().enumerate() {
            if changes.removes(id) && !address.is_empty() {
                self.leaving.insert(id, address);
            }
        }
        self.edited.retain(|id, _| changes.of(*id) == self.changes.of(*id));
        (self.changes, self.version) = (changes.clone(), changes.version);
        true
    }

    /// Reads the file, if it exists.
    pub fn read(file: &Path) -> Result<Option<Self>, Refused> {
        let unreadable = |error: &dyn std::fmt::Display| Refused(format!("{}: {error}", file.display()));
        let text = match fs::read(file) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            text => text.map_err(|error| unreadable(&error))?,
        };
        let mut read: MembersFile = serde_json::from_slice(&text).map_err(|error| unreadable(&error))?;
        if read.format != FORMAT {
            let why = format!("the file format is {}, but this version supports only format {FORMAT}", read.format);
            return Err(unreadable(&why));
        }
        read.changes.version = read.version;
        Ok(Some(read))
    }

    /// Replaces the file atomically and durably.
    pub fn write(&self, file: &Path) -> Result<(), Refused> {
        let directory = file.parent().unwrap_or(Path::new("."));
        let write = || -> io::Result<()> {
            let mut new = NamedTempFile::new_in(directory)?;
            new.write_all(&[&serde_json::to_vec_pretty(self)?[..], b"\n"].concat())?;
            new.as_file().sync_all()?;
            new.persist(file)?;
            if cfg!(unix) { unless_unsupported(File::open(directory)?.sync_all()) } else { Ok(()) }
        };
        write().map_err(|error| Refused(format!("cannot write {}: {error}", file.display())))
    }
}

/// Ignores the error of file systems that cannot sync a directory, and need not.
pub(super) fn unless_unsupported(synced: io::Result<()>) -> io::Result<()> {
    match synced {
        Err(error) if matches!(error.kind(), io::ErrorKind::InvalidInput | io::ErrorKind::Unsupported) => Ok(()),
        synced => synced,
    }
}

/// Draws a random storage ID.
fn new_store_number() -> StoreNumber {
    // The smallest is reserved for queries.
    let mut drawn = (0_u64..).map(|turn| RandomState::new().hash_one(turn) as u32).filter_map(StoreNumber::new);
    drawn.find(|number| *number > StoreNumber::MIN).expect("the iterator is endless")
}
