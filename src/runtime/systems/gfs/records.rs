//! Reads the records that were appended to a file.

use super::flow::PUSH_BYTES_MAX;
use super::frame::{MAGIC, RECORD_HEADER_BYTES, RecordId, checksum};
use super::{Error, File};

const READ_AHEAD: usize = 4 << 20;

/// An appended record.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Record {
    /// Its ID.
    pub id: RecordId,
    /// The offset of its header in the file.
    pub offset: u64,
    /// Its content.
    pub bytes: Vec<u8>,
}

/// Reads the records of a file in order. It skips padding and fragments, but returns duplicates, and may return
/// records whose append has failed.
#[derive(Debug)]
pub struct Records {
    file: File,
    buffer: Vec<u8>,
    /// The offset of the buffer in the file.
    start: u64,
    /// The number of bytes of the buffer that have been examined.
    used: usize,
    is_at_end: bool,
    has_skipped_data: bool,
}

impl File {
    /// Returns a reader of the appended records. It finds every record that was acknowledged before this call.
    ///
    /// # Errors
    ///
    /// Fails if the file has been deleted.
    pub async fn records(&self) -> Result<Records, Error> {
        self.metadata().await.map(|_| Records::new(self.clone()))
    }
}

impl Records {
    fn new(file: File) -> Self {
        Records { file, buffer: Vec::new(), start: 0, used: 0, is_at_end: false, has_skipped_data: false }
    }

    /// Returns `true` if any bytes so far were neither records nor zeros, which is all that appends leave.
    pub(in crate::runtime) fn has_skipped_data(&self) -> bool {
        self.has_skipped_data
    }

    /// Returns `true` if the buffer has this many unexamined bytes, after reading more if necessary.
    async fn has(&mut self, bytes: usize) -> Result<bool, Error> {
        if self.buffer.len() - self.used < bytes && !self.is_at_end {
            let (mut more, wanted) = (Vec::new(), bytes.max(READ_AHEAD));
            self.is_at_end =
                self.file.read_at(self.start + self.buffer.len() as u64, wanted, &mut more).await? < wanted;
            self.buffer.drain(..self.used);
            self.buffer.append(&mut more);
            (self.start, self.used) = (self.start + self.used as u64, 0);
        }
        Ok(self.buffer.len() - self.used >= bytes)
    }

    fn number(&self, at: usize, bytes: usize) -> u64 {
        self.buffer[self.used + at..][..bytes].iter().rev().fold(0, |number, byte| number << 8 | u64::from(*byte))
    }

    /// Returns the next record, or `None` at the end of the file.
    ///
    /// # Errors
    ///
    /// See [`File::read_at`]. The call may be repeated.
    pub async fn next(&mut self) -> Result<Option<Record>, Error> {
        while self.has(RECORD_HEADER_BYTES).await? {
            let bytes = RECORD_HEADER_BYTES + self.number(8, 4) as usize;
            if self.buffer[self.used..].starts_with(&MAGIC) && bytes <= PUSH_BYTES_MAX && self.has(bytes).await? {
                let frame = &self.buffer[self.used..][..bytes];
                if frame[4..8] == checksum(self.file.id, &frame[8..]) {
                    let (client, incarnation, number) =
                        (self.number(12, 4) as u32, self.number(16, 8), self.number(24, 8));
                    let (id, offset) = (RecordId { client, incarnation, number }, self.start + self.used as u64);
                    self.used += bytes;
                    return Ok(Some(Record { id, offset, bytes: frame[RECORD_HEADER_BYTES..].to_vec() }));
                }
            }
            let rest = &self.buffer[self.used + 1..];
            let skipped = 1 + rest.iter().position(|byte| *byte == MAGIC[0]).unwrap_or(rest.len());
            self.has_skipped_data |= self.buffer[self.used..][..skipped].iter().any(|byte| *byte != 0);
            self.used += skipped;
        }
        self.has_skipped_data |= self.buffer[self.used..].iter().any(|byte| *byte != 0);
        Ok(None)
    }
}
