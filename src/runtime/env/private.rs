//! Files and directories that only their owner can read.

use super::fs::{create_dir, create_private_directory, is_dir, private_file, sync_dir};
use std::fs::File;
use std::io;
use std::path::Path;

/// Creates or empties a real file, and opens it for reading and writing.
pub fn create_file(path: &Path) -> io::Result<File> {
    private_file().read(true).write(true).create(true).truncate(true).open(path)
}

/// Creates a directory durably, unless it exists. Missing directories above it get the usual mode, since other users
/// may share them.
pub fn create_directory(path: &Path) -> io::Result<()> {
    let missing = path.ancestors().take_while(|directory| !directory.as_os_str().is_empty() && !is_dir(directory));
    for (height, directory) in Vec::from_iter(missing).into_iter().enumerate().rev() {
        let created = if height == 0 { create_private_directory(directory) } else { create_dir(directory) };
        // Another process may have been faster.
        created.or_else(|error| if is_dir(directory) { Ok(()) } else { Err(error) })?;
        // The storage that is created inside syncs only the directories that it has made itself.
        sync_dir(directory.parent().filter(|parent| !parent.as_os_str().is_empty()).unwrap_or(Path::new(".")))?;
    }
    Ok(())
}

/// Takes away the access of other users to a directory that an earlier release has created.
pub fn restrict_directory(path: &Path) -> io::Result<()> {
    #[cfg(unix)]
    std::fs::set_permissions(path, std::os::unix::fs::PermissionsExt::from_mode(0o700))?;
    let _ = path;
    Ok(())
}

/// Returns the files and directories at and below `path` to which other users have any access.
#[cfg(all(test, unix))]
pub fn exposed(path: &Path) -> Vec<std::path::PathBuf> {
    use std::os::unix::fs::PermissionsExt;
    // A running node may remove a file meanwhile.
    let is_exposed = path.metadata().is_ok_and(|metadata| metadata.permissions().mode() & 0o077 != 0);
    let below = std::fs::read_dir(path).into_iter().flatten().flatten().flat_map(|entry| exposed(&entry.path()));
    is_exposed.then(|| path.into()).into_iter().chain(below).collect()
}
