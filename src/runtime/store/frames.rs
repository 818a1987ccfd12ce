//! The frames of a replica's state files and backups.
//!
//! A file begins with the line `synod state`, and continues with frames: a length and a CRC-32 (four bytes each,
//! little-endian), and that many bytes. The first frame is a header in JSON.
//!
//! A power loss may destroy a whole sector that is being written. Empty frames therefore fill the last sector of each
//! write to a journal, so that the next write touches no sector with durable data.

use serde::Serialize;
use serde_json::Value;
use std::io::{self, Read, Write};

const MAGIC: &[u8] = b"synod state\n";

/// The number of the format that is written.
pub const FORMAT: u32 = 4;

/// The bytes of a frame before its content.
pub const OVERHEAD: u64 = 8;

/// The bytes that an interrupted write may destroy together.
pub const SECTOR: u64 = 4096;

/// The error of a file that lacks a frame.
pub const DAMAGED: &str = "it is truncated or damaged";

/// Writes the beginning of a file, and returns its length.
pub fn write_header(to: &mut dyn Write, header: &impl Serialize) -> io::Result<u64> {
    to.write_all(MAGIC)?;
    Ok(MAGIC.len() as u64 + write_frame(to, &serde_json::to_vec(header)?)?)
}

/// Writes a frame, and returns its length.
pub fn write_frame(to: &mut dyn Write, content: &[u8]) -> io::Result<u64> {
    let length = u32::try_from(content.len()).map_err(io::Error::other)?.to_le_bytes();
    to.write_all([length, checksum(length, content)].as_flattened())?;
    to.write_all(content).map(|()| OVERHEAD + content.len() as u64)
}

/// Writes empty frames from `position` to the end of its sector or just beyond, and returns the new position.
pub fn fill_sector(to: &mut dyn Write, position: u64) -> io::Result<u64> {
    let frames = (position.next_multiple_of(SECTOR) - position).div_ceil(OVERHEAD);
    let empty = [[0; 4], checksum([0; 4], &[])];
    to.write_all(&empty.as_flattened().repeat(frames as usize)).map(|()| position + frames * OVERHEAD)
}

/// It covers the length, so that zeros are no frame.
fn checksum(length: [u8; 4], content: &[u8]) -> [u8; 4] {
    let mut hasher = crc32fast::Hasher::new();
    hasher.update(&length);
    hasher.update(content);
    hasher.finalize().to_le_bytes()
}

/// Reads the frames of a file.
pub struct Frames {
    from: Box<dyn Read>,
    position: u64,
}

impl Frames {
    /// Returns the header of a file, and the frames after it.
    pub fn open(mut from: Box<dyn Read>) -> io::Result<(Value, Self)> {
        let mut magic = Vec::new();
        from.by_ref().take(MAGIC.len() as u64).read_to_end(&mut magic)?;
        if magic != MAGIC {
            return Err(io::Error::other("it is not a replica's backup or state file"));
        }
        let mut frames = Frames { from, position: MAGIC.len() as u64 };
        let header = frames.read()?.ok_or_else(|| io::Error::other(DAMAGED))?;
        Ok((serde_json::from_slice(&header)?, frames))
    }

    /// Returns the end of the last intact frame.
    pub fn position(&self) -> u64 {
        self.position
    }

    /// Returns the next frame, or `None` if it is missing, incomplete or damaged.
    pub fn read(&mut self) -> io::Result<Option<Vec<u8>>> {
        let mut head = [[0; 4]; 2];
        match self.from.read_exact(head.as_flattened_mut()) {
            Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => return Ok(None),
            read => read?,
        }
        let [length, stored_checksum] = head;
        let mut content = Vec::new();
        self.from.by_ref().take(u32::from_le_bytes(length).into()).read_to_end(&mut content)?;
        if checksum(length, &content) != stored_checksum {
            return Ok(None);
        }
        self.position += OVERHEAD + content.len() as u64;
        Ok(Some(content))
    }
}
