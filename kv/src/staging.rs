//! Creates a node's data directory atomically: an interrupted `init` or `restore` leaves no store, and can be repeated.
//!
//! The data directory may be a mount point, which cannot be renamed. The files are therefore built in a subdirectory
//! and moved up one by one. `synod.store` goes last, because a store exists exactly if that file does. As long as it is
//! still in the subdirectory, the files that were moved are known to be leftovers.

use crate::exit::Refusal;
use std::ffi::OsString;
use std::fs::{self, File, TryLockError};
use std::io;
use std::path::{Path, PathBuf};
use synod::runtime::store::disk::{create_directory, sync_directory};
use synod_platform::files::is_system_entry;

const STAGING: &str = "synod.staging";

const STORE: &str = "synod.store";

/// The beginning of the name of every file of a node.
const PREFIX: &str = "synod.";

/// A data directory under construction. Unless it is committed, dropping it removes what it has created.
pub struct Staging {
    data: PathBuf,
    /// Whether the data directory existed before. If so it stays, since it may have its own owner and mode.
    existed: bool,
    /// Excludes a concurrent command, which would take this one's files for leftovers.
    _lock: Option<File>,
}

impl Staging {
    /// Creates the data directory if necessary, and removes the leftovers of an interrupted command.
    pub fn begin(data: &Path) -> Result<Self, Refusal> {
        let existed = data.exists();
        let begun = || {
            create_directory(data)?;
            // An interrupted command may have created the directory without syncing its name.
            data.parent().map_or(Ok(()), sync_directory)?;
            let _lock = lock(data)?;
            discard(data)?;
            // The store is named before any other file, because it explains most.
            let found = names(data)?.into_iter().filter(|name| !is_system_entry(name)).min_by_key(|name| name != STORE);
            match found {
                None => Ok(Staging { data: data.into(), existed, _lock }),
                Some(found) => Err(io::Error::other(format!(
                    "the directory is not empty (it contains {}); use an empty directory",
                    found.display()
                ))),
            }
        };
        begun().map_err(|error| refused(data, &error))
    }

    /// Returns the directory in which the files are to be built. The caller creates it, and makes each file durable.
    pub fn path(&self) -> PathBuf {
        self.data.join(STAGING)
    }

    /// Moves the files into the data directory, durably.
    pub fn commit(self) -> Result<(), Refusal> {
        let (staging, data) = (self.path(), &self.data);
        let committed = || {
            for name in names(&staging)?.iter().filter(|name| *name != STORE) {
                fs::rename(staging.join(name), data.join(name))?;
            }
            sync_directory(data)?;
            fs::rename(staging.join(STORE), data.join(STORE))?;
            fs::remove_dir(&staging)?;
            sync_directory(data)
        };
        committed().map_err(|error| refused(data, &error))
    }
}

impl Drop for Staging {
    fn drop(&mut self) {
        discard(&self.data).ok();
        if !self.existed {
            // Fails if there is a store.
            fs::remove_dir(&self.data).ok();
        }
    }
}

/// Tidies the directory of an open store: removes the empty staging directory of a command that was killed after its
/// last rename, and makes the files private, which earlier versions did not. A failure is no reason not to serve.
pub fn tidy(data: &Path) {
    fs::remove_dir(data.join(STAGING)).ok();
    #[cfg(unix)]
    for file in own_files(data).unwrap_or_default() {
        use std::os::unix::fs::PermissionsExt;
        if fs::metadata(&file).is_ok_and(|metadata| metadata.permissions().mode() & 0o077 != 0)
            && let Err(error) = fs::set_permissions(&file, fs::Permissions::from_mode(0o600))
        {
            tracing::warn!("cannot make {} readable by its owner alone: {error}", file.display());
        }
    }
}

/// Removes the files of an unfinished store. This may be interrupted too, so the evidence is removed last.
fn discard(data: &Path) -> io::Result<()> {
    let staging = data.join(STAGING);
    if data.join(STORE).try_exists()? || !staging.try_exists()? {
        return Ok(());
    }
    if staging.join(STORE).try_exists()? {
        own_files(data)?.into_iter().try_for_each(fs::remove_file)?;
        sync_directory(data)?;
    }
    fs::remove_dir_all(staging)
}

fn own_files(data: &Path) -> io::Result<Vec<PathBuf>> {
    let is_own = |name: &OsString| name != STAGING && name.to_string_lossy().starts_with(PREFIX);
    Ok(names(data)?.into_iter().filter(is_own).map(|name| data.join(name)).collect())
}

fn names(directory: &Path) -> io::Result<Vec<OsString>> {
    fs::read_dir(directory)?.map(|entry| Ok(entry?.file_name())).collect()
}

fn lock(data: &Path) -> io::Result<Option<File>> {
    if cfg!(not(unix)) {
        return Ok(None);
    }
    let directory = File::open(data)?;
    match directory.try_lock() {
        Ok(()) => Ok(Some(directory)),
        Err(TryLockError::WouldBlock) => Err(io::Error::other("another init or restore is running; wait for it")),
        // Some network file systems lock only regular files.
        Err(TryLockError::Error(_)) => Ok(None),
    }
}

fn refused(data: &Path, error: &io::Error) -> Refusal {
    Refusal(format!("node storage in {}: {error}", data.display()))
}
