//! Measures disk space.

use std::os::unix::fs::MetadataExt;
use std::path::Path;

/// Returns the bytes that a file or a directory tree takes on the disk. Holes and files that vanish count as nothing.
pub fn allocated_bytes(path: &Path) -> u64 {
    match path.read_dir() {
        Ok(entries) => entries.flatten().map(|entry| allocated_bytes(&entry.path())).sum(),
        Err(_) => path.metadata().map_or(0, |metadata| 512 * metadata.blocks()),
    }
}
