//! Makes the entries of a directory durable.

use std::fs::File;
use std::io;
use std::path::Path;

/// Makes the names of the files in a folder durable. On systems other than Unix, the system does so itself.
pub(in crate::runtime) fn sync_folder(folder: &Path) -> io::Result<()> {
    if cfg!(not(unix)) {
        return Ok(());
    }
    unless_impossible(File::open(folder)?.sync_all())
}

/// Ignores the error of file systems that cannot sync folders: they do not need it.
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
    fn a_file_system_that_cannot_sync_folders_is_no_error_and_a_broken_disk_is() {
        let synced = |code| unless_impossible(Err(io::Error::from_raw_os_error(code)));
        const EIO: i32 = 5;
        const EINVAL: i32 = 22;
        assert!(synced(EINVAL).is_ok() && unless_impossible(Err(io::ErrorKind::Unsupported.into())).is_ok());
        assert!(synced(EIO).is_err());
    }
}
