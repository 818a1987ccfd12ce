//! Creates new storage in its own directory, durably or not at all.

use super::database::Contained;
use super::folder::{create_private_folder, private_file, sync_folder};
use super::medium::Medium;
use super::{FILE, Fault, Owner, head, journal, locked};
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

/// The name of the file while it is being written. The store exists from the moment when the file gets its final name.
pub(super) const UNFINISHED: &str = "synod.store.unfinished";

/// The only entry of a freshly formatted volume.
const LOST_AND_FOUND: &str = "lost+found";

/// Creates a store and opens it. The file is locked from the beginning, so nobody else can open it before or after it
/// is whole.
pub(super) fn create<T>(
    folder: &Path,
    owner: &Owner,
    open: impl FnOnce(Medium) -> Result<T, Fault>,
) -> Result<T, Fault> {
    let head = head::encode(owner)?;
    let mut made = Made::default();
    made.folder(folder)?;
    // Named before any other file of a store, by which fewer people would know it.
    if folder.join(FILE).exists() {
        return Err(Fault::NotEmpty { found: FILE.into() });
    }
    for entry in fs::read_dir(folder)? {
        let name = entry?.file_name();
        if name != LOST_AND_FOUND {
            return Err(Fault::NotEmpty { found: name.into() });
        }
    }
    let medium = locked(made.file(folder.join(UNFINISHED))?, folder, true)?;
    write_new(medium.clone(), &head)?;
    let opened = open(medium)?;
    made.rename(folder.join(FILE))?;
    made.sync_names(folder)?;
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

/// The files and folders created so far. They are removed again unless the creation succeeds.
#[derive(Default)]
struct Made {
    /// The folders, each within the one before.
    folders: Vec<PathBuf>,
    file: Option<PathBuf>,
}

impl Made {
    /// Creates a folder, and those above it that do not exist.
    fn folder(&mut self, folder: &Path) -> io::Result<()> {
        let is_missing = |folder: &&Path| !folder.as_os_str().is_empty() && !folder.exists();
        let missing: Vec<_> = folder.ancestors().take_while(is_missing).collect();
        for (height, folder) in missing.into_iter().enumerate().rev() {
            // The folders above may be shared with other users.
            match if height == 0 { create_private_folder(folder) } else { fs::create_dir(folder) } {
                Ok(()) => self.folders.push(folder.into()),
                // Another process was faster, or the name ends in "..".
                Err(_) if folder.is_dir() => {}
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }

    fn file(&mut self, path: PathBuf) -> Result<File, Fault> {
        let new = private_file().read(true).write(true).create_new(true).open(&path);
        let file = new.map_err(|error| match error.kind() {
            io::ErrorKind::AlreadyExists => Fault::NotEmpty { found: UNFINISHED.into() },
            _ => error.into(),
        })?;
        self.file = Some(path);
        Ok(file)
    }

    fn rename(&mut self, path: PathBuf) -> io::Result<()> {
        if let Some(file) = &mut self.file {
            fs::rename(&*file, &path)?;
            *file = path;
        }
        Ok(())
    }

    /// Makes the names of the new folders and of the file in the last one durable.
    fn sync_names(&self, folder: &Path) -> io::Result<()> {
        let folder = folder.canonicalize()?;
        sync_folder(&folder)?;
        for made in &self.folders {
            match made.canonicalize()?.parent().map_or(Ok(()), sync_folder) {
                // A user may be allowed to write to a folder, and not to read it.
                Err(error) if error.kind() == io::ErrorKind::PermissionDenied => {}
                synced => synced?,
            }
        }
        if let (true, Some(above)) = (self.folders.is_empty(), folder.parent()) {
            // Another process may have created the folder just now. If it has always existed, the folder above it may
            // refuse.
            sync_folder(above).ok();
        }
        Ok(())
    }

    fn keep(mut self) {
        (self.folders, self.file) = Default::default();
    }
}

impl Drop for Made {
    fn drop(&mut self) {
        if let Some(file) = &self.file {
            fs::remove_file(file).ok();
        }
        for folder in self.folders.iter().rev() {
            // The folder stays if somebody else has put a file there.
            fs::remove_dir(folder).ok();
        }
    }
}
