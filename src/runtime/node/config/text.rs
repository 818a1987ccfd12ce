//! Reads a configuration file of limited size.

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

/// The maximum file size in bytes: several hundred times what the largest cluster needs.
const LIMIT: u64 = 1 << 20;

/// Reads a file in UTF-8, or in UTF-16 with a byte order mark.
pub fn read(file: &Path) -> io::Result<String> {
    let mut bytes = Vec::new();
    File::open(file)?.take(LIMIT + 1).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > LIMIT {
        return Err(io::Error::other(format!("the file exceeds the limit of {LIMIT} bytes; check the path")));
    }
    synod_platform::text::decode(&bytes)
}
