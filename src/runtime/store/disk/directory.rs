//! Makes the entries of a directory durable, and replaces files atomically.

use crate::runtime::env::fs::{self, File, Mode};
use std::io;
use std::path::{Path, PathBuf};

/// Makes the names of the files in a directory durable. On systems other than Unix, the system does so itself.
pub fn sync_directory(directory: &Path) -> io::Result<()> {
    fs::sync_dir(directory)
}

/// Replaces a file atomically and durably with what `write` writes.
pub(in crate::runtime) fn replace_file(
    path: &Path,
    write: &mut dyn FnMut(&mut File) -> io::Result<()>,
) -> io::Result<()> {
    let mut draft = Draft::create(path)?;
    draft.write(write)?;
    draft.commit()
}

/// A file that is to replace another. It is removed after an error, and the next draft overwrites an abandoned one.
pub(in crate::runtime) struct Draft {
    file: File,
    path: PathBuf,
    target: PathBuf,
}

impl Draft {
    pub fn create(target: &Path) -> io::Result<Self> {
        let mut path = target.to_owned();
        path.as_mut_os_string().push(".new");
        Ok(Draft { file: File::open(&path, Mode::Truncate)?, path, target: target.into() })
    }

    /// Appends durably what `write` writes.
    pub fn write(&mut self, write: &mut dyn FnMut(&mut File) -> io::Result<()>) -> io::Result<()> {
        write(&mut self.file).and_then(|()| self.file.sync_all()).inspect_err(|_| _ = fs::remove_file(&self.path))
    }

    /// Replaces the target atomically and durably.
    pub fn commit(&self) -> io::Result<()> {
        fs::rename(&self.path, &self.target).inspect_err(|_| _ = fs::remove_file(&self.path))?;
        sync_parent(&self.target)
    }
}

/// Makes the name of a file or directory durable.
pub(in crate::runtime) fn sync_parent(path: &Path) -> io::Result<()> {
    sync_directory(path.parent().filter(|parent| !parent.as_os_str().is_empty()).unwrap_or(Path::new(".")))
}
