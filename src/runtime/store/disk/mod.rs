//! A store on disk, which survives crashes of the machine: files in a folder of their own.
//!
//! A [`Disk`] is a [redb](https://docs.rs/redb) database behind a page of its own, in `synod.store`; beside it a log of the last saves, in
//! `synod.wal`, and the pieces of large values, in `synod.pieces`.
//!
//! **Durability.** [`save`](Store::save) returns once the value is on the disk, after one `fsync`. After a crash of the
//! process or of the machine at any moment, the store holds the last saved value or the one that was being saved. A
//! disk that reports data as durable when they are not can break this, and no program can tell.
//!
//! **Integrity.** Each entry has a checksum, as has each page of the database. A store that was changed by anything but
//! this program is refused and left as it is, byte for byte: it is first opened with all writes kept in memory, and
//! checked from end to end. So opening reads the database some five times, once in the life of a node, and the other files, which have
//! most of a large value, once.
//!
//! redb rolls back a commit that is not whole, as if a crash had cut it off; and the end of the log may be cut off. A witness in the first
//! page tells whether the last save had been durable: then it was damaged. After a crash of the machine the witness may be missing, and the
//! next save or commit is one. So only damage to the very last save, found after a crash of the machine, cannot be told from a save that the
//! crash cut off: that would take a second `fsync` for each save.
//!
//! **Large values** can consist of [pieces](crate::patch::Patch#pieces), which are in a file of their own. Only new pieces
//! are written: between two saves ([`catch_up`](Store::catch_up)), a few at a time, if the value announces them;
//! otherwise by the save. So a save takes no longer than its change requires.
//!
//! **Owner.** The file names the cluster, the node and its algorithm. The store of another owner is refused, and so is
//! one that another process has open, one with a later format, and one that does not exist: stores are only ever
//! [created](Disk::create) on request, because a node that has forgotten its promises breaks every algorithm. Never
//! restore one node from a copy: it forgets its promises. The store itself cannot notice that; its peers do, if the
//! transport knows the store's [history](Disk::history).
//!
//! **A full disk** is an error that [may pass](Store::may_pass): the next call opens the database again, still under
//! the same lock, checks all of it, and goes on. It makes no difference whether the failed save has left its value,
//! because the same value is saved again.
//!
//! **A disk that fails to sync** is an error that does not pass. Linux, and perhaps other systems, then treat the data
//! that they could not write as written, and return them until the machine is restarted; after that they are gone, with
//! everything that was built on them. So the store accepts no further call, notes the current boot of the machine in
//! its first page, and is not opened again during that boot. After a restart, the content that is read is on the disk,
//! and is checked as usual. Where the system does not identify its boots (only Linux does, in `/proc`), a restart
//! cannot be recognised. There the next process to open the store first rewrites all of it and waits for the disk: then
//! either all of it is on the disk, or the disk fails again and the store stays closed.
//!
//! **Cost.** A save appends its entry to the log, and waits for one `fsync`. The database takes over the entries of many saves at once, as a
//! rule [between two saves](Store::catch_up), in redb's one-phase commit. (The two-phase commit waits for two `fsync`s, and only helps against
//! an attacker who chooses the values, crashes the machine and controls the order of its writes.) An entry that is too long for the log is
//! written to the database at once. Opening and closing wait for a few more `fsync`s.

mod creation;
mod database;
mod entry;
mod error;
mod form;
mod head;
mod journal;
mod log;
mod medium;
mod pieces;
mod reader;
mod record;
mod saving;
#[cfg(test)]
mod tests;
mod writing;

pub(in crate::runtime) use creation::sync_folder;
pub use error::{Error, Fault};
pub use form::{Changes, Form, Whole};

use super::{History, Store};
use database::Contained;
use entry::Extent;
use log::Log;
use medium::{Boot, InFolder, Medium, Rehearsal};
use pieces::{Pieces, Place};
use reader::Read;
use redb::Database;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::fmt::{self, Debug, Display, Formatter};
use std::fs::{File, OpenOptions, TryLockError};
use std::io;
use std::marker::PhantomData;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use writing::Writing;

/// The name of the store's file in its folder.
const FILE: &str = "synod.store";

/// The owner of a store, which is refused to all others.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Owner {
    /// The name of the cluster, of at most 255 bytes.
    pub cluster: String,
    /// The id of the node.
    pub node: Id,
    /// The name of the algorithm that saves there ("paxos"), of at most 255 bytes: a node that changes its algorithm
    /// does not take the old one's data for its own.
    pub algorithm: String,
}

impl Display for Owner {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        // The content of a store may come from anywhere, and must not reach a terminal unescaped.
        let algorithm = self.algorithm.escape_debug();
        write!(f, "node {} of cluster {:?} ({algorithm})", usize::from(self.node), self.cluster)
    }
}

/// The durable memory of a process, on disk: see [the module](self).
///
/// `F` is the form in which values are written: [`Whole`], or as [`Changes`] since the last one. A store can be changed
/// from the first to the second, and not back.
///
/// A value has to be [read back](crate::runtime::round_trip) unchanged. So its type must not use serde's attributes
/// `skip` on a variant, `skip_serializing_if`, `tag`, `untagged` or `flatten`; a field with `skip` comes back as its
/// default. Any other value is refused before anything is written.
///
/// The names of the cluster and of the algorithm have at most 255 bytes each. The size of a value is limited only by
/// memory: a whole save takes up to three times its bytes.
///
/// ```
/// use synod::runtime::Store;
/// use synod::runtime::store::{Disk, Owner};
/// use synod::stateright::actor::Id;
///
/// # let folder = tempfile::tempdir()?;
/// let owner = Owner { cluster: "kitchen".into(), node: Id::from(0), algorithm: "shopping".into() };
/// let mut store: Disk<String> = Disk::create(folder.path(), &owner)?;
/// assert_eq!(store.start()?, (1, None));
/// store.save(&"milk".to_string())?;
/// drop(store);
///
/// let mut store: Disk<String> = Disk::open(folder.path(), &owner)?;
/// assert_eq!(store.start()?, (2, Some("milk".to_string())));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub struct Disk<S, F = Whole> {
    folder: PathBuf,
    owner: Owner,
    medium: Medium,
    /// The database; `None` once a call has failed.
    database: Option<Contained>,
    /// Whether the call failed because the disk was full.
    full: bool,
    extent: Extent,
    history: History,
    /// The value that was found when the store was opened, until the process starts.
    found: Option<S>,
    /// The last saved value, where changes to it are to be written.
    before: Option<S>,
    /// Whether the head names the latest format.
    is_latest: bool,
    /// The log, once the process has started.
    log: Option<Log>,
    /// Whether the disk had no room for what the database was to take over from the log. Then the log gets longer, until a save needs the
    /// room and reports the error.
    is_crowded: bool,
    /// The pieces that the journal names.
    places: Vec<Place>,
    /// The file of the pieces, once a piece is written.
    pieces: Option<Pieces>,
    /// The value with the announced pieces.
    coming: Option<Writing<S>>,
    /// The number of bytes of changes for which no announced pieces were written yet.
    ahead: usize,
    /// The number of saves since the store was opened.
    saves: u64,
    form: PhantomData<fn() -> F>,
}

impl<S: Serialize + DeserializeOwned, F: Form<S>> Disk<S, F> {
    /// Creates the store of a node that has never run, and opens it. The folder is created if it does not exist; it
    /// must be empty.
    ///
    /// # Errors
    ///
    /// [`Fault::NotEmpty`] when the folder is not empty, [`Fault::NameTooLong`], and those of [`open`](Disk::open).
    /// Then everything that was created is removed.
    pub fn create(folder: impl AsRef<Path>, owner: &Owner) -> Result<Self, Error> {
        let folder = folder.as_ref();
        let created = creation::create(folder, owner, |medium| Self::open_on(medium, folder, owner));
        created.map_err(|fault| Error { folder: folder.into(), fault })
    }

    /// Opens the store that was created for this node.
    ///
    /// Reads and checks all of it. Nobody else can open it until it is closed, by dropping it.
    ///
    /// # Errors
    ///
    /// [`Fault::Vanished`], [`Fault::InUse`], [`Fault::Foreign`], [`Fault::Newer`], [`Fault::Unsynced`],
    /// [`Fault::Torn`] and [`Fault::Mistyped`]: then the file is unchanged. [`Fault::Full`] and [`Fault::Io`] when the
    /// operating system reports an error.
    pub fn open(folder: impl AsRef<Path>, owner: &Owner) -> Result<Self, Error> {
        let folder = folder.as_ref();
        let opened = existing(&folder.join(FILE)).and_then(|file| locked(file, folder));
        let opened = opened.and_then(|medium| Self::open_on(medium, folder, owner));
        opened.map_err(|fault| Error { folder: folder.into(), fault })
    }

    fn open_on(medium: Medium, folder: &Path, owner: &Owner) -> Result<Self, Fault> {
        let head = read_head(&*medium)?;
        if head.owner != *owner {
            return Err(Fault::Foreign { found: head.owner.into(), wanted: owner.clone().into() });
        }
        match head.unsynced {
            None => {}
            // Whether the machine was restarted since cannot be known.
            Some(boot) if [boot, medium.boot()].contains(&Boot::UNNAMED) => medium::renew(&medium)?,
            Some(boot) if boot == medium.boot() => return Err(Fault::Unsynced),
            // The machine was restarted, so everything that is read is on the disk.
            Some(_) => {}
        }
        let Read { extent, value: found, places, log } = rehearse::<S, F>(&medium, head.witnessed)?;
        Ok(Disk {
            folder: folder.into(),
            owner: head.owner,
            database: Some(Contained::open(medium.clone())?),
            medium,
            full: false,
            extent,
            history: History::new(head.beginnings, extent.last),
            before: found.as_ref().and_then(F::remembered),
            found,
            is_latest: head.format == head::FORMAT,
            log,
            is_crowded: false,
            places,
            pieces: None,
            coming: None,
            ahead: 0,
            saves: 0,
            form: PhantomData,
        })
    }

    /// Returns the number of the last incarnation, or 0 if there was none.
    pub fn incarnation(&self) -> u64 {
        self.extent.incarnation
    }

    /// Returns the store's history, which grows while the store is used. Peers that know it recognise an old copy.
    pub fn history(&self) -> History {
        self.history.clone()
    }

    /// Calls `act` with the database. After an error there is no further call, unless the disk was full.
    fn try_with<T>(&mut self, act: impl FnOnce(&mut Self, &Database) -> Result<T, Fault>) -> Result<T, Error> {
        self.attempt(act).map_err(|fault| {
            self.full = matches!(fault, Fault::Full(_));
            Error { folder: self.folder.clone(), fault }
        })
    }

    fn attempt<T>(&mut self, act: impl FnOnce(&mut Self, &Database) -> Result<T, Fault>) -> Result<T, Fault> {
        let database = match self.database.take() {
            Some(database) => database,
            None if self.full => self.reopen()?,
            None => return Err(Fault::Stopped),
        };
        let result = act(self, &database)?;
        self.database = Some(database);
        Ok(result)
    }

    /// Opens the database again, which accepts no call after an error.
    fn reopen(&mut self) -> Result<Contained, Fault> {
        let Read { extent, value, places, log } = rehearse::<S, F>(&self.medium, self.extent.last)?;
        let database = Contained::open(self.medium.clone())?;
        (self.extent, self.before, self.places) = (extent, value.as_ref().and_then(F::remembered), places);
        self.log = log;
        (self.pieces, self.coming) = (None, None);
        self.history.reach(self.extent.last);
        Ok(database)
    }
}

impl<S: Serialize + DeserializeOwned + Send + 'static, F: Form<S>> Store<S> for Disk<S, F> {
    type Error = Error;

    fn start(&mut self) -> Result<(u64, Option<S>), Error> {
        self.try_with(Self::count_start)
    }

    fn save(&mut self, value: &S) -> Result<(), Error> {
        self.try_with(|store, database| store.save_value(database, value))
    }

    fn catch_up(&mut self) -> Result<bool, Error> {
        if self.database.is_none() {
            return Ok(false);
        }
        let mut is_long = !self.is_crowded && self.log.as_ref().is_some_and(Log::is_long);
        if is_long {
            match self.try_with(Self::take_over) {
                Ok(more) => is_long = more,
                Err(error) => {
                    self.is_crowded = self.may_pass(&error);
                    return if self.is_crowded { Ok(false) } else { Err(error) };
                }
            }
        }
        // Also while the log is long: what is put off has to be written before the saves need it.
        match self.do_some() {
            Ok(true) => Ok(true),
            Ok(false) if is_long => Ok(true),
            Ok(false) if self.extent.has_settled() => self.try_with(|store, database| {
                store.extent = journal::remove_settled(database, store.extent, 4 * saving::UNIT)?;
                Ok(store.extent.has_settled())
            }),
            Ok(false) => Ok(false),
            Err(fault) => self.try_with(|_, _| Err(fault)),
        }
    }

    fn may_pass(&self, error: &Error) -> bool {
        matches!(error.fault, Fault::Full(_))
    }

    fn owner(&self) -> Option<&Owner> {
        Some(&self.owner)
    }
}

impl<S, F> Debug for Disk<S, F> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.debug_struct("Disk").field("folder", &self.folder).field("extent", &self.extent).finish_non_exhaustive()
    }
}

fn existing(file: &Path) -> Result<File, Fault> {
    OpenOptions::new().read(true).write(true).open(file).map_err(|error| match error.kind() {
        io::ErrorKind::NotFound => Fault::Vanished,
        _ => error.into(),
    })
}

/// Returns the medium of a file, locked so that nobody else can open it until it is closed.
fn locked(file: File, folder: &Path) -> Result<Medium, Fault> {
    match file.try_lock() {
        Ok(()) => Ok(Arc::new(InFolder::new(file, folder.into())?)),
        Err(TryLockError::WouldBlock) => Err(Fault::InUse),
        Err(TryLockError::Error(error)) => Err(error.into()),
    }
}

fn read_head(medium: &dyn redb::StorageBackend) -> Result<head::Head, Fault> {
    let mut page = vec![0; medium.len()?.min(head::LENGTH) as usize];
    medium.read(0, &mut page)?;
    head::decode(&page)
}

/// Reads the journal, the pieces that it names, and the log.
fn read<S: DeserializeOwned, F: Form<S>>(database: &Database, medium: &Medium) -> Result<Read<S>, Fault> {
    let in_pieces = |places: &[Place]| writing::read::<S, F>(medium, places);
    reader::read::<S, F>(database, in_pieces, |name, last| Log::read(medium, name, last))
}

/// Opens, checks and reads a store without changing it.
fn rehearse<S: DeserializeOwned, F: Form<S>>(medium: &Medium, witnessed: u64) -> Result<Read<S>, Fault> {
    if medium.len()? <= head::LENGTH {
        return Err(Fault::torn("it is cut off behind its first page"));
    }
    Contained::verify(medium)?;
    let database = Contained::open(Arc::new(Rehearsal::new(medium.clone())?))?;
    let read = read::<S, F>(&database, medium)?;
    if read.extent.last < witnessed {
        return Err(Fault::torn(format!(
            "commit {witnessed} was durable, and the last that is left is {}",
            read.extent.last
        )));
    }
    Ok(read)
}
