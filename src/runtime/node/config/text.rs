//! Decodes a configuration file from UTF-8 or UTF-16.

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
    decoded(bytes).ok_or_else(|| io::Error::other("the file is not UTF-8; save it as UTF-8"))
}

fn decoded(bytes: Vec<u8>) -> Option<String> {
    let wide = |unit: fn([u8; 2]) -> u16| {
        let (pairs, rest) = bytes[2..].as_chunks();
        let units: Vec<u16> = pairs.iter().map(|pair| unit(*pair)).collect();
        String::from_utf16(&units).ok().filter(|_| rest.is_empty())
    };
    match bytes[..] {
        [0xFF, 0xFE, ..] => wide(u16::from_le_bytes),
        [0xFE, 0xFF, ..] => wide(u16::from_be_bytes),
        // UTF-16 without a byte order mark parses as UTF-8 in which every other byte is zero.
        _ => String::from_utf8(bytes).ok().filter(|text| !text.contains('\0')),
    }
}
