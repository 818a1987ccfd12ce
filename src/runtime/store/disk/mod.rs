//! On-disk node storage, which survives machine crashes.
//!
//! A [`Disk`] has its own directory with three files. `synod.store` holds a header page and a
//! [redb](https://docs.rs/redb) database, `synod.wal` is a write-ahead log of the latest saves, and `synod.pieces`
//! holds the pieces of large values. On Unix, only their owner can read them.
//!
//! **Durability.** [`save`](Store::save) returns once the value is on disk, after one `fsync`. After a process or
//! machine crash at any moment, the storage holds either the last saved value or the one that was being saved. A disk
//! that falsely reports data as durable can break this guarantee undetectably.
//!
//! **Torn sectors.** A power loss may destroy a whole sector of up to 4 KiB that is being written. In the log and the
//! pieces, such a sector never holds durable data. The header page and redb's header are rewritten in place, as is what
//! a repair after a failed `fsync` writes: if such a sector is destroyed, the storage is rejected as corrupt.
//!
//! **Integrity.** Every entry and every database page has a checksum. Storage that was modified externally is rejected
//! and left unchanged, byte for byte: it is first opened with all writes kept in memory, and verified in full. Opening,
//! which happens once per node start, therefore reads the database several times. It reads the other files, which
//! hold most of a large value, once.
//!
//! redb rolls back an incomplete commit as if a crash had interrupted it, and the end of the log may be truncated too.
//! A marker in the header shows whether the last save had become durable, in which case an incomplete save is
//! corruption. A machine crash may lose the marker, but any later save or commit serves the same purpose. So only
//! corruption of the very last save, found after a machine crash, is indistinguishable from an interrupted save.
//! Detecting it would take a second `fsync` per save.
//!
//! **Large values** can be split into [pieces](crate::patch::Patch#pieces), which go to a separate file. Only new
//! pieces are written. If the value announces them in advance, they are written a few at a time between saves
//! ([`catch_up`](Store::catch_up)); otherwise the save writes them. The duration of a save therefore depends only on
//! the size of its change.
//!
//! **Ownership.** The header names the cluster, the node and its algorithm. Opening fails if the storage has another
//! owner, is open in another process, has a newer format, or does not exist. Storage is only [created](Disk::create)
//! explicitly, because a node that forgets its promises breaks every algorithm. For the same reason, never restore a
//! single node from a backup. The storage cannot detect such a rollback, but peers can if the transport has the
//! storage's [history](Disk::history).
//!
//! **A full disk** is a [transient](Store::may_pass) error. The next call reopens the database under the same lock,
//! verifies it in full, and continues. It does not matter whether the failed save wrote its value, because the same
//! value is saved again.
//!
//! **A failed `fsync`** is transient too if it reports a full disk, as NFS does, and otherwise ends this use of the
//! storage. Linux then marks the unwritten data as clean and serves it from the page cache, so no later `fsync` would
//! write it. The failure is therefore noted in the header. The next call or the next process first *repairs* the
//! storage: it writes the database's pages and the unacknowledged record of the log again, syncs them, and verifies
//! the result. Either all of that reaches the disk, or the call fails and the next one repeats the repair.
//!
//! **Cost.** A save appends its entry to the log and waits for one `fsync`. An entry above 4 MiB or a quarter of the
//! log goes to the database instead, with redb's one-phase commit. (Its two-phase commit needs two `fsync`s, and only
//! protects against an attacker who chooses the values, crashes the machine and controls the order of its writes.) Each
//! doubling of the database's file takes one more `fsync`, and opening and closing take a few.
//!
//! An entry stays in the log until a later value supersedes it. When the log is full, its oldest entries are copied to
//! the database [between saves](Store::catch_up). The log has 4 MiB until it fills up with entries that average at
//! least 1 KiB. Then it grows to 64 MiB.
//!
//! **A start** continues the log where it ends, and adds one short entry to the database. It copies nothing, so it
//! needs no more space than a save.

mod body;
mod creation;
mod database;
// Public for the benchmarks alone.
#[doc(hidden)]
pub mod delta;
mod directory;
mod entry;
mod error;
mod form;
mod head;
mod invariants;
mod journal;
mod log;
mod medium;
mod new_file;
mod pieces;
mod reader;
mod record;
mod repair;
mod saving;
#[cfg(test)]
mod tests;
mod writing;

pub(in crate::runtime) use directory::{Draft, replace_file, sync_parent};
// Public for the key-value server alone.
#[doc(hidden)]
pub use directory::sync_directory;
// Public for the key-value server alone.
#[doc(hidden)]
pub use crate::runtime::env::private::create_directory;
pub use error::{Error, Fault};
pub(in crate::runtime) use form::CborChanges;
pub use form::{Changes, Form, Whole};
// Public for the key-value server alone.
#[doc(hidden)]
pub use new_file::create_file;

use super::{History, Store};
use crate::runtime::codec::Encoding;
use crate::runtime::env::fs::{File, Mode};
use crate::runtime::env::invariant;
use database::Contained;
use entry::Extent;
use invariants::{Event, Events};
use log::Log;
use medium::{InDirectory, Medium};
use pieces::{Pieces, Place};
use reader::Read;
use redb::Database;
use repair::repair;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::fmt::{self, Debug, Display, Formatter};
use std::fs::TryLockError;
use std::io;
use std::marker::PhantomData;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use writing::Writing;

/// The name of the store's file in its directory.
pub(in crate::runtime) const FILE: &str = "synod.store";

/// The names of all files. The last two are created when they are first needed.
pub(in crate::runtime) const FILES: [&str; 3] = [FILE, medium::LOG_FILE, medium::PIECES_FILE];

/// The owner of a node's storage. Opening it as any other owner fails.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Owner {
    /// The cluster name, at most 255 bytes long.
    pub cluster: String,
    /// The node's ID.
    pub node: Id,
    /// The name of the algorithm, such as `"paxos"`, at most 255 bytes long. It prevents a node that switches
    /// algorithms from reading the previous algorithm's data.
    pub algorithm: String,
}

impl Display for Owner {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        // The content of a store may come from anywhere, and must not reach a terminal unescaped.
        let algorithm = self.algorithm.escape_debug();
        write!(f, "node {} of cluster {:?} ({algorithm})", usize::from(self.node), self.cluster)
    }
}

/// On-disk storage for one process. See [the module documentation](self).
///
/// `F` selects how values are written: [`Whole`], or as [`Changes`] since the previous save. Existing storage can
/// switch from `Whole` to `Changes`, but not back.
///
/// Values must survive a serialization [round trip](crate::runtime::round_trip). Their type must not use the serde
/// attributes `skip` (on a variant), `skip_serializing_if`, `tag`, `untagged` or `flatten`, and a field with `skip` is
/// restored as its default. Every save is checked, and one that fails is rejected before anything is written.
///
/// The cluster and algorithm names are limited to 255 bytes each. Only memory limits the size of a value: saving a
/// whole value needs up to three times its encoded size.
///
/// ```
/// use synod::runtime::Store;
/// use synod::runtime::store::{Disk, Owner};
/// use synod::stateright::actor::Id;
///
/// # let directory = tempfile::tempdir()?;
/// let owner = Owner { cluster: "kitchen".into(), node: Id::from(0), algorithm: "shopping".into() };
/// let mut store: Disk<String> = Disk::create(directory.path(), &owner)?;
/// assert_eq!(store.start()?, (1, None));
/// store.save(&"milk".to_string())?;
/// drop(store);
///
/// let mut store: Disk<String> = Disk::open(directory.path(), &owner)?;
/// assert_eq!(store.start()?, (2, Some("milk".to_string())));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub struct Disk<S, F = Whole> {
    directory: PathBuf,
    owner: Owner,
    medium: Medium,
    /// The database; `None` once a call has failed.
    database: Option<Contained>,
    /// Whether the call failed because the disk was full.
    full: bool,
    extent: Extent,
    history: History,
    /// The value that was found when the store was opened, until the process starts.
    pub(in crate::runtime) found: Option<S>,
    /// The last saved value, where changes to it are to be written.
    before: Option<S>,
    /// The encoding of the last saved value, where deltas to it are to be written.
    encoded: Option<Vec<u8>>,
    /// The format that the head names.
    format: u32,
    /// The log, once the process has started.
    log: Option<Log>,
    /// Whether deferred work has failed on a full disk. The log then grows until a save needs the space and reports
    /// the error.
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
    /// Counted only in a simulation.
    events: Events,
    /// Whether the values have only Synod's own types, so that not every save needs a round trip.
    pub(in crate::runtime) has_own_types: bool,
    /// The encoding of the stored value.
    pub(in crate::runtime) encoding: Encoding,
    /// Whether a whole value may be written as a delta to the previous one. Every form can read that.
    pub(in crate::runtime) writes_deltas: bool,
    /// Whether the next start converts the value to CBOR.
    pub(in crate::runtime) converts: bool,
    form: PhantomData<fn() -> F>,
}

impl<S: Serialize + DeserializeOwned, F: Form<S>> Disk<S, F> {
    /// Creates and opens storage for a node that has never run. The directory is created if missing. It must be empty,
    /// except for system files such as `lost+found` or `.DS_Store`, and what an interrupted call has left.
    ///
    /// # Errors
    ///
    /// Fails with [`Fault::NotEmpty`], [`Fault::NameTooLong`], or an error of [`open`](Disk::open). Anything that the
    /// call created is then removed.
    pub fn create(directory: impl AsRef<Path>, owner: &Owner) -> Result<Self, Error> {
        let directory = directory.as_ref();
        let created = creation::create(directory, owner, |medium| Self::open_on(medium, directory, owner));
        let mut store = created.map_err(|fault| Error { folder: directory.into(), fault })?;
        store.check_invariants(Event::Creation, None);
        Ok(store)
    }

    /// Opens this node's existing storage, and verifies all of it. The storage stays locked until it is dropped.
    ///
    /// # Errors
    ///
    /// Fails with [`Fault::Vanished`], [`Fault::InUse`], [`Fault::Foreign`], [`Fault::Newer`], [`Fault::Torn`] or
    /// [`Fault::Mistyped`], without changing the files. Fails with [`Fault::Full`] or [`Fault::Io`] if the operating
    /// system reports an error.
    pub fn open(directory: impl AsRef<Path>, owner: &Owner) -> Result<Self, Error> {
        let directory = directory.as_ref();
        let opened = existing(directory, true).and_then(|medium| Self::open_on(medium, directory, owner));
        opened.map_err(|fault| Error { folder: directory.into(), fault })
    }

    /// Returns the last saved value of a stopped node's storage, after verifying all of it. Nothing is written, so the
    /// disk may be full or read-only.
    ///
    /// # Errors
    ///
    /// Fails like [`open`](Disk::open).
    pub fn read(directory: impl AsRef<Path>, owner: &Owner) -> Result<Option<S>, Error> {
        let directory = directory.as_ref();
        let read = existing(directory, false)
            .and_then(|medium| rehearse::<S, F>(&medium, own_head(&medium, owner)?.witnessed));
        read.map(|read| read.value).map_err(|fault| Error { folder: directory.into(), fault })
    }

    fn open_on(medium: Medium, directory: &Path, owner: &Owner) -> Result<Self, Fault> {
        let head = own_head(&medium, owner)?;
        if head.unsynced {
            repair::<S, F>(&medium, head.witnessed)?;
        }
        let Read { extent, value: found, places, log, encoding } = rehearse::<S, F>(&medium, head.witnessed)?;
        log.iter().try_for_each(Log::sync)?;
        Ok(Disk {
            directory: directory.into(),
            owner: head.owner,
            database: Some(Contained::open(medium.clone())?),
            medium,
            full: false,
            extent,
            history: History::new(head.beginnings, extent.last),
            before: found.as_ref().and_then(F::remembered),
            found,
            encoded: None,
            format: head.format,
            log,
            is_crowded: false,
            places,
            pieces: None,
            coming: None,
            ahead: 0,
            saves: 0,
            events: Events::new(),
            has_own_types: false,
            encoding,
            writes_deltas: false,
            converts: false,
            form: PhantomData,
        })
    }

    /// Returns the last saved value, until [`start`](Store::start) takes it.
    pub(crate) fn found(&self) -> Option<&S> {
        self.found.as_ref()
    }

    /// Returns the latest incarnation number, or 0 if the process has never started.
    pub fn incarnation(&self) -> u64 {
        self.extent.incarnation
    }

    /// Makes the next incarnation greater than `last`.
    pub(in crate::runtime) fn skip_incarnations(&mut self, last: u64) {
        self.extent.incarnation = self.extent.incarnation.max(last);
    }

    /// Returns the storage's history, which grows as it is used. Peers use it to detect a rollback to an old copy.
    pub fn history(&self) -> History {
        self.history.clone()
    }

    /// Calls `act` with the database. After an error there is no further call, unless the disk was full.
    fn try_with<T>(&mut self, act: impl FnOnce(&mut Self, &Database) -> Result<T, Fault>) -> Result<T, Error> {
        self.attempt(act).map_err(|fault| {
            self.full = matches!(fault, Fault::Full(_));
            Error { folder: self.directory.clone(), fault }
        })
    }

    fn attempt<T>(&mut self, act: impl FnOnce(&mut Self, &Database) -> Result<T, Fault>) -> Result<T, Fault> {
        let database = match self.database.take() {
            Some(database) => database,
            None if self.full => self.reopen()?,
            None => return Err(Fault::Stopped),
        };
        self.raise_format()?;
        let result = act(self, &database)?;
        self.database = Some(database);
        Ok(result)
    }

    /// Gives older storage the current format. That must be durable before anything is written that an earlier release
    /// would misread, and must not happen in `open`, after which the caller may still refuse the storage.
    fn raise_format(&mut self) -> Result<(), Fault> {
        if self.format < head::FORMAT {
            head::note_format(&*self.medium, head::FORMAT)?;
            medium::sync(&self.medium, &self.medium)?;
            self.format = head::FORMAT;
        }
        Ok(())
    }

    /// Opens the database again, which accepts no call after an error.
    fn reopen(&mut self) -> Result<Contained, Fault> {
        if self.medium.unsynced().load(Relaxed) {
            repair::<S, F>(&self.medium, self.extent.last)?;
        }
        let Read { extent, value, places, log, encoding } = rehearse::<S, F>(&self.medium, self.extent.last)?;
        let database = Contained::open(self.medium.clone())?;
        (self.extent, self.before, self.places) = (extent, value.as_ref().and_then(F::remembered), places);
        (self.log, self.encoding) = (log, encoding);
        (self.pieces, self.coming, self.encoded) = (None, None, None);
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
        let settled = self.extent.settled;
        let is_reopened = self.database.is_none();
        self.try_with(|store, database| store.save_value(database, value))?;
        if invariant::is_checked() {
            self.check_save(value, settled, is_reopened);
        }
        Ok(())
    }

    fn catch_up(&mut self) -> Result<bool, Error> {
        if self.database.is_none() {
            return Ok(false);
        }
        match self.try_with(Self::do_deferred_work) {
            // The work can wait, whereas an error would stop the node.
            Err(error) if self.may_pass(&error) => {
                self.is_crowded = true;
                Ok(false)
            }
            more => more,
        }
    }

    fn may_pass(&self, error: &Error) -> bool {
        matches!(error.fault, Fault::Full(_))
    }

    fn owner(&self) -> Option<&Owner> {
        Some(&self.owner)
    }

    fn on_disk(&self) -> Option<(&Path, History)> {
        Some((&self.directory, self.history()))
    }
}

impl<S, F> Debug for Disk<S, F> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.debug_struct("Disk").field("folder", &self.directory).field("extent", &self.extent).finish_non_exhaustive()
    }
}

/// Opens and locks the store's file in a directory.
fn existing(directory: &Path, is_writable: bool) -> Result<Medium, Fault> {
    match File::open(directory.join(FILE), if is_writable { Mode::Write } else { Mode::Read }) {
        Ok(file) => locked(file, directory, is_writable),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Err(Fault::Vanished),
        Err(error) => Err(error.into()),
    }
}

/// Returns the medium of a file, locked against other opens until it is closed.
fn locked(file: File, directory: &Path, is_writable: bool) -> Result<Medium, Fault> {
    match file.try_lock() {
        Ok(lock) => Ok(Arc::new(InDirectory::new(file, Some(lock), directory.into(), is_writable))),
        Err(TryLockError::WouldBlock) => Err(Fault::InUse),
        Err(TryLockError::Error(error)) => Err(error.into()),
    }
}

/// Returns the owner of the storage in a directory. It reads only the header, so the storage may be in use.
///
/// # Errors
///
/// Fails with [`Fault::Vanished`] if there is no storage, and like [`Disk::open`] if the header cannot be read.
pub fn owner_of(directory: impl AsRef<Path>) -> Result<Owner, Error> {
    let (directory, mut page) = (directory.as_ref(), Vec::new());
    let read = |file: File| io::Read::read_to_end(&mut io::Read::take(file, head::LENGTH), &mut page);
    let head = match File::open(directory.join(FILE), Mode::Read).and_then(read) {
        Ok(_) => head::decode(&page),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Err(Fault::Vanished),
        Err(error) => Err(error.into()),
    };
    head.map(|head| head.owner).map_err(|fault| Error { folder: directory.into(), fault })
}

fn read_head(medium: &dyn redb::StorageBackend) -> Result<head::Head, Fault> {
    let mut page = vec![0; medium.len()?.min(head::LENGTH) as usize];
    medium.read(0, &mut page)?;
    head::decode(&page)
}

/// Reads the head of a store that must belong to `owner`.
fn own_head(medium: &Medium, owner: &Owner) -> Result<head::Head, Fault> {
    let head = read_head(&**medium)?;
    if head.owner != *owner {
        return Err(Fault::Foreign { found: head.owner.into(), wanted: owner.clone().into() });
    }
    Ok(head)
}

/// Reads the journal, the pieces that it names, and the log.
fn read<S: Serialize + DeserializeOwned, F: Form<S>>(database: &Database, medium: &Medium) -> Result<Read<S>, Fault> {
    let in_pieces = |places: &[Place]| writing::read::<S, F>(medium, places);
    reader::read::<S, F>(database, in_pieces, |name| Log::read(medium, name))
}

/// Opens, checks and reads a store without changing it.
fn rehearse<S: Serialize + DeserializeOwned, F: Form<S>>(medium: &Medium, witnessed: u64) -> Result<Read<S>, Fault> {
    if medium.len()? <= head::LENGTH {
        return Err(Fault::torn("the file is truncated after its header"));
    }
    let database = Contained::verified(medium)?;
    let read = read::<S, F>(&database, medium)?;
    if read.extent.last < witnessed {
        return Err(Fault::torn(format!(
            "commit {witnessed} was durable, but the last intact commit is {}",
            read.extent.last
        )));
    }
    Ok(read)
}
