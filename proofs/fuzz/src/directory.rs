//! A directory for fuzz inputs that are read as files, in memory if the system supports it.

use std::path::Path;
use tempfile::TempDir;

/// Creates a temporary directory, which is deleted on drop.
///
/// # Panics
///
/// Panics if the directory cannot be created.
pub fn temporary() -> TempDir {
    let memory = Path::new("/dev/shm");
    let made = if memory.is_dir() { tempfile::tempdir_in(memory) } else { tempfile::tempdir() };
    made.expect("a directory can be made")
}
