//! The value from which a replica starts: the program's initial value, or that of a backup.
//!
//! The name of the storage's algorithm records which of them a directory began with.

use super::backup::Backup;
use crate::crdt::Mergeable;
use crate::runtime::node::Error;
use crate::runtime::node::hosting::Site;
use crate::runtime::store::disk;
use serde::{Serialize, de::DeserializeOwned};
use std::path::{Path, PathBuf};

const PLAIN: &str = "crdt";

/// The initial value was renumbered. The logs of other directories refer to its original IDs.
const RENUMBERED: &str = "crdt with initial content";

const RESTORED: &str = "crdt from a backup";

/// A restored directory's own copy of the backup.
pub(super) const COPY: &str = "synod.restored";

/// What the program has passed.
pub(super) enum Given<T> {
    Initial(T),
    Backup(PathBuf),
}

pub(super) struct Origin<T> {
    pub value: T,
    pub algorithm: &'static str,
    /// Whether the value was built by edits, so that replicas must agree on how they number it.
    pub has_edit_ids: bool,
    /// The ID of the backup.
    pub identity: Option<u64>,
    /// The backup, if the directory needs its copy.
    pub uncopied: Option<Backup>,
}

impl<T: Mergeable<Part: Serialize + DeserializeOwned>> Origin<T> {
    /// Blocks while it reads files, and writes none.
    pub fn find(given: Given<T>, directory: &Path) -> Result<Self, Error> {
        let stored = disk::owner_of(Site::storage_in(directory)).ok().map(|owner| owner.algorithm);
        match (stored.as_deref(), given) {
            // The program's argument is for the first start only: a later backup may have replaced that file.
            (Some(RESTORED), given) => match (Backup::read(&directory.join(COPY)), given) {
                (Ok((backup, value)), _) => Ok(Origin { uncopied: None, ..Self::restored(backup, value) }),
                (Err(_), Given::Backup(file)) => Self::of_file(&file),
                (Err(error), Given::Initial(_)) => Err(Error::Backup(format!(
                    "{error}; copy that file from another replica, or start with Replica::restore and the same backup \
                     as before"
                ))),
            },
            (Some(_), Given::Backup(_)) => Err(Error::Backup(format!(
                "{} was not restored from a backup; start it with Replica::open, or restore into an empty directory",
                directory.display()
            ))),
            (None, Given::Backup(file)) => Self::of_file(&file),
            (stored, Given::Initial(value)) => {
                let has_edit_ids = value.clone().into_initial() != value;
                let is_renumbered = stored.map_or(has_edit_ids, |algorithm| algorithm == RENUMBERED);
                let algorithm = if is_renumbered { RENUMBERED } else { PLAIN };
                Ok(Origin { value, algorithm, has_edit_ids, identity: None, uncopied: None })
            }
        }
    }

    /// Returns whether the directory's log refers to the IDs of the edits that have built the value.
    pub fn keeps_edit_ids(&self) -> bool {
        self.has_edit_ids && self.algorithm == PLAIN
    }

    fn of_file(file: &Path) -> Result<Self, Error> {
        Backup::read(file).map(|(backup, value)| Self::restored(backup, value))
    }

    fn restored(backup: Backup, value: T) -> Self {
        Origin { value, algorithm: RESTORED, has_edit_ids: false, identity: Some(backup.id), uncopied: Some(backup) }
    }
}
