//! Files and directories. The functions behave like their namesakes in `std::fs`.

use super::simulated::file::{Location, OpenFile};
use redb::StorageBackend;
use redb::backends::FileBackend;
use std::ffi::OsString;
use std::fs::{self, DirBuilder, OpenOptions, TryLockError};
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};
use tempfile::TempPath;

/// How a file is opened. Only its owner can read a file that is created.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Mode {
    Read,
    Write,
    /// Like `Write`, and creates a missing file.
    Create,
    /// Like `Create`, and empties an existing file.
    Truncate,
    /// Like `Create`, and fails if the name is taken.
    New,
}

#[derive(Debug)]
pub enum File {
    Real(fs::File),
    Simulated(OpenFile),
}

/// Unlocks a file when it is dropped. Closing the file would not suffice: a child process that another thread is
/// starting has a copy of the descriptor until its `exec`, and so holds the lock.
#[derive(Debug)]
pub struct Lock(Option<fs::File>);

impl Drop for Lock {
    fn drop(&mut self) {
        if let Some(file) = &self.0 {
            file.unlock().ok();
        }
    }
}

macro_rules! forward {
    ($file:expr, $($call:tt)*) => {
        match $file {
            File::Real(file) => file.$($call)*,
            File::Simulated(file) => file.$($call)*,
        }
    };
}

impl File {
    pub fn open(path: impl AsRef<Path>, mode: Mode) -> io::Result<Self> {
        let creates = matches!(mode, Mode::Create | Mode::Truncate | Mode::New);
        let truncates = mode == Mode::Truncate;
        if let Some(location) = Location::of(path.as_ref()) {
            if mode == Mode::New && location.inode().is_ok() {
                return Err(io::ErrorKind::AlreadyExists.into());
            }
            return location.open(creates, truncates).map(File::Simulated);
        }
        let mut options = private_file();
        options.read(true).write(mode != Mode::Read).create(creates).create_new(mode == Mode::New).truncate(truncates);
        options.open(path).map(File::Real)
    }

    /// Sets the length, and moves to the end.
    pub fn truncate(&mut self, length: u64) -> io::Result<()> {
        match self {
            File::Real(file) => file.set_len(length).and_then(|()| file.seek(SeekFrom::End(0))).map(drop),
            File::Simulated(file) => file.truncate(length),
        }
    }

    pub fn sync_data(&self) -> io::Result<()> {
        match self {
            File::Real(file) => file.sync_data(),
            File::Simulated(file) => Ok(file.sync_data()?),
        }
    }

    pub fn sync_all(&self) -> io::Result<()> {
        match self {
            File::Real(file) => file.sync_all(),
            File::Simulated(file) => Ok(file.sync_data()?),
        }
    }

    /// Locks the file. The caller must keep the result for as long as the file is open.
    pub fn try_lock(&self) -> Result<Lock, TryLockError> {
        match self {
            File::Real(file) => {
                let duplicate = file.try_clone().map_err(TryLockError::Error)?;
                file.try_lock().map(|()| Lock(Some(duplicate)))
            }
            File::Simulated(file) => file.try_lock().map(|()| Lock(None)),
        }
    }

    /// Returns the file for access at arbitrary positions.
    pub fn into_backend(self) -> Box<dyn StorageBackend> {
        match self {
            File::Real(file) => Box::new(FileBackend::new(file)),
            File::Simulated(file) => Box::new(file),
        }
    }
}

impl Read for File {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        forward!(self, read(buffer))
    }
}

impl Write for File {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        forward!(self, write(bytes))
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Returns options that create a real file which only its owner can read.
pub fn private_file() -> OpenOptions {
    #[cfg_attr(not(unix), allow(unused_mut))]
    let mut options = OpenOptions::new();
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    options
}

pub fn read(path: &Path) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    File::open(path, Mode::Read)?.read_to_end(&mut bytes).map(|_| bytes)
}

pub fn exists(path: &Path) -> bool {
    inode(path).is_ok()
}

pub fn is_dir(path: &Path) -> bool {
    Location::of(path).map_or_else(|| path.is_dir(), |location| location.list().is_ok())
}

/// Returns a number that changes when the file is replaced, or 0 on systems other than Unix.
pub fn inode(path: &Path) -> io::Result<u64> {
    #[cfg(unix)]
    let number = |metadata: fs::Metadata| std::os::unix::fs::MetadataExt::ino(&metadata);
    #[cfg(not(unix))]
    let number = |_| 0;
    Location::of(path).map_or_else(|| fs::metadata(path).map(number), |location| location.inode())
}

pub fn canonicalize(path: &Path) -> io::Result<PathBuf> {
    Location::of(path).map_or_else(|| path.canonicalize(), |_| Ok(path.into()))
}

/// Returns the names in a directory.
pub fn list(path: &Path) -> io::Result<Vec<OsString>> {
    let real = || fs::read_dir(path)?.map(|entry| Ok(entry?.file_name())).collect();
    Location::of(path).map_or_else(real, |location| location.list())
}

pub fn create_dir(path: &Path) -> io::Result<()> {
    Location::of(path).map_or_else(|| fs::create_dir(path), |location| location.create_dir())
}

/// Creates a directory that only its owner can read.
pub fn create_private_directory(path: &Path) -> io::Result<()> {
    #[cfg_attr(not(unix), allow(unused_mut))]
    let mut builder = DirBuilder::new();
    #[cfg(unix)]
    std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
    Location::of(path).map_or_else(|| builder.create(path), |location| location.create_dir())
}

pub fn remove_dir(path: &Path) -> io::Result<()> {
    Location::of(path).map_or_else(|| fs::remove_dir(path), |location| location.remove())
}

pub fn remove_file(path: &Path) -> io::Result<()> {
    Location::of(path).map_or_else(|| fs::remove_file(path), |location| location.remove())
}

/// Renames a file within its directory.
pub fn rename(from: &Path, to: &Path) -> io::Result<()> {
    Location::of(from).map_or_else(|| fs::rename(from, to), |location| location.rename(to))
}

/// Like [`rename`], but fails if the new name is taken. The test and the rename are one atomic step.
pub fn rename_without_replacing(from: &Path, to: &Path) -> io::Result<()> {
    match Location::of(from) {
        Some(_) if exists(to) => Err(io::ErrorKind::AlreadyExists.into()),
        Some(location) => location.rename(to),
        None => {
            let mut from = TempPath::try_from_path(from)?;
            from.disable_cleanup(true);
            Ok(from.persist_noclobber(to)?)
        }
    }
}

/// Makes the entries of a directory durable. Systems other than Unix do so themselves.
pub fn sync_dir(path: &Path) -> io::Result<()> {
    match Location::of(path) {
        Some(location) => location.sync_dir(),
        None if cfg!(not(unix)) => Ok(()),
        None => match fs::File::open(path) {
            // A user may be allowed to write to a directory, and not to read it.
            Err(error) if error.kind() == io::ErrorKind::PermissionDenied => Ok(()),
            opened => unless_impossible(opened?.sync_all()),
        },
    }
}

/// Ignores the error of file systems that cannot sync directories: they do not need it.
fn unless_impossible(synced: io::Result<()>) -> io::Result<()> {
    match synced {
        Err(error) if matches!(error.kind(), io::ErrorKind::InvalidInput | io::ErrorKind::Unsupported) => Ok(()),
        synced => synced,
    }
}

/// Waits for the lock of a directory. Some systems lock only regular files, and simulated blocking work is atomic.
pub fn lock_dir(path: &Path) -> Option<DirectoryLock> {
    Location::of(path).is_none().then(|| fs::File::open(path).ok().filter(|directory| directory.lock().is_ok()))?
}

/// An open directory, which is locked until it is dropped.
pub type DirectoryLock = fs::File;

#[cfg(all(test, unix))]
mod tests {
    use super::*;

    #[test]
    fn an_unsupported_directory_sync_is_ignored_but_an_io_error_is_not() {
        let synced = |code| unless_impossible(Err(io::Error::from_raw_os_error(code)));
        const EIO: i32 = 5;
        const EINVAL: i32 = 22;
        assert!(synced(EINVAL).is_ok() && unless_impossible(Err(io::ErrorKind::Unsupported.into())).is_ok());
        assert!(synced(EIO).is_err());
    }
}
