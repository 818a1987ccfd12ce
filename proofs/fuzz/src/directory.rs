//! A directory for fuzz inputs that are read as files, in memory if the system supports it.

use std::path::Path;
use tempfile::TempDir;

/// A new directory, which goes with the value.
///
/// # Panics
///
/// Panics if none can be made.
pub fn temporary() -> TempDir {
    let memory = Path::new("/dev/shm");
    let made = if memory.is_dir() { tempfile::tempdir_in(memory) } else { tempfile::tempdir() };
    made.expect("a directory can be made")
}
