//! Creates files and directories that only their owner can read, and makes the entries of a directory durable.

use std::fs::{self, DirBuilder, File, OpenOptions};
use std::io;
use std::path::Path;

/// Returns options that create a file which only its owner can read.
pub(in crate::runtime) fn private_file() -> OpenOptions {
    #[cfg_attr(not(unix), allow(unused_mut))]
    let mut options = OpenOptions::new();
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    options
}

/// Creates a directory that only its owner can read.
pub(in crate::runtime) fn create_private_directory(directory: &Path) -> io::Result<()> {
    #[cfg_attr(not(unix), allow(unused_mut))]
    let mut builder = DirBuilder::new();
    #[cfg(unix)]
    std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
    builder.create(directory)
}

/// Makes the names of the files in a directory durable. On systems other than Unix, the system does so itself.
pub fn sync_directory(directory: &Path) -> io::Result<()> {
    if cfg!(not(unix)) {
        return Ok(());
    }
    match File::open(directory) {
        // A user may be allowed to write to a directory, and not to read it.
        Err(error) if error.kind() == io::ErrorKind::PermissionDenied => Ok(()),
        opened => unless_impossible(opened?.sync_all()),
    }
}

/// Replaces a file atomically and durably with what `write` writes.
pub(in crate::runtime) fn replace_file(
    path: &Path,
    write: &mut dyn FnMut(&mut File) -> io::Result<()>,
) -> io::Result<()> {
    let mut new = path.as_os_str().to_owned();
    new.push(".new");
    let mut file = private_file().write(true).create(true).truncate(true).open(&new)?;
    if let Err(error) = write(&mut file).and_then(|()| file.sync_all()).and_then(|()| fs::rename(&new, path)) {
        let _ = fs::remove_file(&new);
        return Err(error);
    }
    sync_parent(path)
}

/// Makes the name of a file or directory durable.
pub(in crate::runtime) fn sync_parent(path: &Path) -> io::Result<()> {
    sync_directory(path.parent().filter(|parent| !parent.as_os_str().is_empty()).unwrap_or(Path::new(".")))
}

/// Ignores the error of file systems that cannot sync directories: they do not need it.
fn unless_impossible(synced: io::Result<()>) -> io::Result<()> {
    match synced {
        Err(error) if matches!(error.kind(), io::ErrorKind::InvalidInput | io::ErrorKind::Unsupported) => Ok(()),
        synced => synced,
    }
}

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
