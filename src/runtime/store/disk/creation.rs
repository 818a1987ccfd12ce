//! Creates new storage in its own directory, durably or not at all.

use super::database::Contained;
use super::directory::sync_directory;
use super::medium::Medium;
use super::{FILE, Fault, Owner, head, journal, locked};
use crate::runtime::env::fs::{self, File, Mode, create_private_directory};
use std::io;
use std::path::{Path, PathBuf};
use synod_platform::files::is_system_entry;

/// The name of the file while it is being written. The store exists from the moment when the file gets its final name.
pub(super) const UNFINISHED: &str = "synod.store.unfinished";

/// Creates and opens a store. The file is locked from the start, so no other process can open it, complete or not.
pub(super) fn create<T>(
    directory: &Path,
    owner: &Owner,
    open: impl FnOnce(Medium) -> Result<T, Fault>,
) -> Result<T, Fault> {
    let head = head::encode(owner)?;
    let mut made = Made::default();
    made.directory(directory)?;
    // Report the main file in preference to the others, since users recognize it.
    if fs::exists(&directory.join(FILE)) {
        return Err(Fault::NotEmpty { found: FILE.into() });
    }
    for name in fs::list(directory)? {
        if !is_system_entry(&name) && name != UNFINISHED {
            return Err(Fault::NotEmpty { found: name.into() });
        }
    }
    let medium = made.file(directory)?;
    write_new(medium.clone(), &head)?;
    let opened = open(medium)?;
    made.rename(directory.join(FILE))?;
    made.sync_names(directory)?;
    made.keep();
    Ok(opened)
}

/// Writes a new store onto an empty medium.
pub(super) fn write_new(medium: Medium, head: &[u8]) -> Result<(), Fault> {
    medium.set_len(head::LENGTH)?;
    medium.write(0, head)?;
    journal::create(&*Contained::open(medium.clone())?)?;
    Ok(medium.sync_data()?)
}

/// The files and directories created so far. They are removed again unless the creation succeeds.
#[derive(Default)]
struct Made {
    /// The directories, each within the one before.
    directories: Vec<PathBuf>,
    file: Option<PathBuf>,
}

impl Made {
    /// Creates a directory, and those above it that do not exist.
    fn directory(&mut self, directory: &Path) -> io::Result<()> {
        let is_missing = |directory: &&Path| !directory.as_os_str().is_empty() && !fs::exists(directory);
        let missing: Vec<_> = directory.ancestors().take_while(is_missing).collect();
        for (height, directory) in missing.into_iter().enumerate().rev() {
            // The directories above may be shared with other users.
            match if height == 0 { create_private_directory(directory) } else { fs::create_dir(directory) } {
                Ok(()) => self.directories.push(directory.into()),
                // Another process was faster, or the name ends in "..".
                Err(_) if fs::is_dir(directory) => {}
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }

    /// Creates and locks the unfinished file, or takes over the one that an interrupted creation has left.
    fn file(&mut self, directory: &Path) -> Result<Medium, Fault> {
        let path = directory.join(UNFINISHED);
        let file = File::open(&path, Mode::Create)?;
        let medium = locked(file, directory, true).map_err(|fault| match fault {
            Fault::InUse => Fault::NotEmpty { found: UNFINISHED.into() },
            fault => fault,
        })?;
        self.file = Some(path);
        // Another process may have finished this very file between the open and the lock.
        if fs::exists(&directory.join(FILE)) {
            return Err(Fault::NotEmpty { found: FILE.into() });
        }
        medium.set_len(0)?;
        Ok(medium)
    }

    fn rename(&mut self, path: PathBuf) -> io::Result<()> {
        if let Some(file) = &mut self.file {
            fs::rename(file, &path)?;
            *file = path;
        }
        Ok(())
    }

    /// Makes the names of the new directories and of the file in the last one durable.
    fn sync_names(&self, directory: &Path) -> io::Result<()> {
        let directory = fs::canonicalize(directory)?;
        sync_directory(&directory)?;
        for made in &self.directories {
            match fs::canonicalize(made)?.parent().map_or(Ok(()), sync_directory) {
                // A user may be allowed to write to a directory, and not to read it.
                Err(error) if error.kind() == io::ErrorKind::PermissionDenied => {}
                synced => synced?,
            }
        }
        if let (true, Some(above)) = (self.directories.is_empty(), directory.parent()) {
            // Another process may have just created the directory. If it existed before, syncing its parent may fail,
            // which is harmless.
            sync_directory(above).ok();
        }
        Ok(())
    }

    fn keep(mut self) {
        (self.directories, self.file) = Default::default();
    }
}

impl Drop for Made {
    fn drop(&mut self) {
        if let Some(file) = &self.file {
            fs::remove_file(file).ok();
        }
        for directory in self.directories.iter().rev() {
            // The directory stays if another process has put a file there.
            fs::remove_dir(directory).ok();
        }
    }
}
