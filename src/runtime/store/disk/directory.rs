//! Makes the entries of a directory durable, and replaces files atomically.

use crate::runtime::env::fs::{self, File, Mode};
use std::io;
use std::path::Path;

/// Makes the names of the files in a directory durable. On systems other than Unix, the system does so itself.
pub fn sync_directory(directory: &Path) -> io::Result<()> {
    unless_impossible(fs::sync_dir(directory))
}

/// Replaces a file atomically and durably with what `write` writes.
pub(in crate::runtime) fn replace_file(
    path: &Path,
    write: &mut dyn FnMut(&mut File) -> io::Result<()>,
) -> io::Result<()> {
    let mut new = path.as_os_str().to_owned();
    new.push(".new");
    let new = Path::new(&new);
    let mut file = File::open(new, Mode::Truncate)?;
    if let Err(error) = write(&mut file).and_then(|()| file.sync_all()).and_then(|()| fs::rename(new, path)) {
        let _ = fs::remove_file(new);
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
