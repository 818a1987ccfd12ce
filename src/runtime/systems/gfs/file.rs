//! An open file: maps byte offsets to chunks.

use super::client::Payload;
use super::flow::PUSH_BYTES_MAX;
use super::frame::{RECORD_HEADER_BYTES, frame};
use super::{Client, Error};
use crate::replication::gfs::client::Operation;
use crate::replication::gfs::{self, Answer, FileId, Metadata, Query};
use std::fmt;

/// The most that one operation reads, so that it ends well within the timeout.
const READ_BYTES_MAX: usize = 16 << 20;

/// An open file. It stays valid across a rename, and fails with `NotFound` some time after a deletion.
#[derive(Clone)]
pub struct File {
    client: Client,
    path: String,
    pub(super) id: FileId,
}

impl File {
    pub(super) fn new(client: Client, path: &str, metadata: Metadata) -> Self {
        File { client, path: path.into(), id: metadata.id }
    }

    fn chunk_bytes(&self) -> u64 {
        self.client.settings().chunk_bytes.into()
    }

    fn error(&self, error: gfs::Error) -> Error {
        Error::File(self.path.clone(), error)
    }

    /// Returns the file's metadata, and clears the cached locations of its chunks.
    ///
    /// # Errors
    ///
    /// Fails if the file has been deleted.
    pub async fn metadata(&self) -> Result<Metadata, Error> {
        self.client.query(&self.path, Query::Stat(self.id)).await
    }

    /// Returns the length of the file in bytes, including padding and duplicate records.
    ///
    /// # Errors
    ///
    /// Fails if the user may not read the file, or if its last chunk stays unavailable.
    pub async fn length(&self) -> Result<u64, Error> {
        let Some(last) = self.metadata().await?.chunks.checked_sub(1) else { return Ok(0) };
        Ok(u64::from(last) * self.chunk_bytes() + u64::from(self.fetch(last, (0, 0), &mut Vec::new()).await?))
    }

    /// Returns the length of the replica that was read.
    async fn fetch(&self, index: u32, range: (u32, u32), buffer: &mut Vec<u8>) -> Result<u32, Error> {
        let mut length = 0;
        let payload = Payload::Fetch(range, buffer, &mut length);
        let answer = self.client.run(&self.path, Operation::Read(self.id, index), payload).await?;
        Ok(if answer == Answer::Hole { 0 } else { length })
    }

    /// Appends `bytes` from `offset` on to `buffer`, or fewer at the end of the file. Returns their number. Bytes that
    /// were never written are zeros.
    ///
    /// A cached location may lead to a stale replica, and so to data that has since been overwritten.
    /// [`metadata`](Self::metadata) clears the cache.
    ///
    /// # Errors
    ///
    /// Fails if the user may not read the file, or if a chunk stays unavailable.
    pub async fn read_at(&self, offset: u64, bytes: usize, buffer: &mut Vec<u8>) -> Result<usize, Error> {
        let (first, mut read) = (buffer.len(), 0);
        while read < bytes {
            let position = offset.saturating_add(read as u64);
            let Ok(index) = u32::try_from(position / self.chunk_bytes()) else { break };
            let start = position % self.chunk_bytes();
            let wanted = (bytes - read).min((self.chunk_bytes() - start) as usize).min(READ_BYTES_MAX);
            let range = (start as u32, (start as usize + wanted) as u32);
            if self.fetch(index, range, buffer).await? < range.1 {
                // This is the end of the file, a hole, or a stale replica. Only fresh metadata can distinguish them.
                let is_last = self.metadata().await?.chunks.saturating_sub(1) <= index;
                buffer.truncate(first + read);
                if self.fetch(index, range, buffer).await? < range.1 && is_last {
                    break;
                }
                buffer.resize(first + read + wanted, 0);
            }
            read += wanted;
        }
        Ok(buffer.len() - first)
    }

    /// Writes `data` at `offset`, and returns once it is durable on all replicas.
    ///
    /// The write is divided at chunk boundaries and into parts of 16 MiB. Each part is atomic at a replica, but the
    /// parts of concurrent writes may interleave.
    ///
    /// # Errors
    ///
    /// Fails if the user may not write the file, if disks are full, or if a chunk stays unavailable. The range may then
    /// differ between replicas until it is written again. Data outside it is unchanged.
    pub async fn write_at(&self, offset: u64, data: &[u8]) -> Result<(), Error> {
        let end = offset.checked_add(data.len() as u64);
        if end.is_none_or(|end| end.div_ceil(self.chunk_bytes()) > u64::from(u32::MAX)) {
            return Err(self.error(gfs::Error::FileTooLarge));
        }
        // While one chunk goes to the disks, the next is pushed.
        let (even, odd) = tokio::join!(self.write_chunks(offset, data, 0), self.write_chunks(offset, data, 1));
        even.and(odd)
    }

    /// Writes the parts that fall into chunks whose index has this parity.
    async fn write_chunks(&self, mut position: u64, mut data: &[u8], parity: u32) -> Result<(), Error> {
        while !data.is_empty() {
            let (index, offset) = ((position / self.chunk_bytes()) as u32, position % self.chunk_bytes());
            let part;
            (part, data) = data.split_at(data.len().min((self.chunk_bytes() - offset) as usize).min(PUSH_BYTES_MAX));
            if index % 2 == parity {
                let write = Operation::Write { file: self.id, index, offset: offset as u32, bytes: part.len() as u32 };
                self.client.run(&self.path, write, Payload::Push(part)).await?;
            }
            position += part.len() as u64;
        }
        Ok(())
    }

    /// Appends a record with a header, at least once and in one piece. Returns the offset of a copy that is durable on
    /// all replicas. Any number of clients may append at once; [`records`](Self::records) reads the file.
    ///
    /// # Errors
    ///
    /// Fails without effect if the record and its header exceed `Settings::record_bytes` or 16 MiB, or if the user may
    /// not write the file. Fails if disks are full, or if the last chunk stays unavailable; the record may then be in
    /// the file.
    pub async fn append(&self, record: &[u8]) -> Result<u64, Error> {
        let limit = (self.client.settings().record_bytes as usize).min(PUSH_BYTES_MAX);
        if record.len() + RECORD_HEADER_BYTES > limit {
            let limit = limit.saturating_sub(RECORD_HEADER_BYTES) as u64;
            return Err(self.error(gfs::Error::Size { bytes: record.len() as u64, limit }));
        }
        let frame = frame(self.id, self.client.new_record_id(), record);
        match self.client.run(&self.path, Operation::Append(self.id, frame.len() as u32), Payload::Push(&frame)).await?
        {
            Answer::Written { index, offset } => Ok(u64::from(index) * self.chunk_bytes() + u64::from(offset)),
            _ => unreachable!("an append ends with its place"),
        }
    }
}

impl fmt::Debug for File {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("File").field("path", &self.path).field("id", &self.id).finish_non_exhaustive()
    }
}
