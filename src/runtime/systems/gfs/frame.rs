//! The framing of appended records, which distinguishes them from padding and from fragments of failed appends.
//!
//! A frame is a magic number, a CRC-32 of the file's ID and the rest of the frame, the length, the ID and the record.

use crate::replication::gfs::FileId;

/// The length of the header that precedes each appended record.
pub const RECORD_HEADER_BYTES: usize = 32;

pub(in crate::runtime) const MAGIC: [u8; 4] = *b"\xF5gfs";

/// The ID of one call of [`File::append`](super::File::append). Duplicates of a record have the same.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct RecordId {
    pub(super) client: u32,
    pub(super) incarnation: u64,
    pub(super) number: u64,
}

impl RecordId {
    /// Returns the block of 64 consecutive IDs that has this one, and its bit there.
    pub(in crate::runtime) fn in_bitmap(self) -> (RecordId, u64) {
        (RecordId { number: self.number / 64, ..self }, 1 << (self.number % 64))
    }
}

pub(super) fn checksum(file: FileId, rest: &[u8]) -> [u8; 4] {
    let mut hasher = crc32fast::Hasher::new();
    hasher.update(&file.to_le_bytes());
    hasher.update(rest);
    hasher.finalize().to_le_bytes()
}

pub(super) fn frame(file: FileId, id: RecordId, record: &[u8]) -> Vec<u8> {
    let (length, client) = ((record.len() as u32).to_le_bytes(), id.client.to_le_bytes());
    let mut frame =
        [&MAGIC[..], &[0; 4], &length, &client, &id.incarnation.to_le_bytes(), &id.number.to_le_bytes(), record]
            .concat();
    let checksum = checksum(file, &frame[8..]);
    frame[4..8].copy_from_slice(&checksum);
    frame
}
