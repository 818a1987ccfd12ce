//! The directory of a chunk server, with one file for each replica. These functions block.

use super::chunk_file::{BLOCK, ChunkFile, is_damage};
use super::error::at;
use crate::replication::gfs::chunk_server::Task;
use crate::replication::gfs::{Failure, Handle, Version};
use crate::runtime::env::private;
use crate::runtime::store::disk::sync_parent;
use std::collections::BTreeMap;
use std::io::{self, ErrorKind};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, RwLock};
use std::{array, fs};

/// The most that one read returns.
pub(super) const PIECE: usize = 16 * BLOCK;

/// A task, and the pushed data of a write.
pub(super) type Work = (Task, Option<Arc<Vec<u8>>>);

pub(super) struct Replicas {
    directory: PathBuf,
    capacity: u64,
    lengths: Mutex<Lengths>,
    /// A reader must not see a header or a block that is being written.
    locks: [RwLock<()>; 64],
}

#[derive(Default)]
struct Lengths {
    of: BTreeMap<Handle, u64>,
    total: u64,
}

impl Replicas {
    /// Opens the directory, and returns the replicas whose headers are intact.
    pub fn open(directory: PathBuf, capacity: u64) -> io::Result<(Self, Vec<(Handle, Version)>)> {
        private::create_directory(&directory).and_then(|()| sync_parent(&directory)).map_err(at(&directory))?;
        // A volume may belong to another user, or have no modes. The server can still use it.
        if let Err(error) = private::restrict_directory(&directory) {
            tracing::warn!("cannot make {} private: {error}", directory.display());
        }
        let locks = array::from_fn(|_| RwLock::default());
        let (replicas, mut found) = (Replicas { directory, capacity, lengths: Mutex::default(), locks }, Vec::new());
        for entry in fs::read_dir(&replicas.directory).map_err(at(&replicas.directory))? {
            let path = entry?.path();
            let Some(handle) = path.file_stem().and_then(|stem| stem.to_str()?.parse().ok()) else { continue };
            if path == replicas.path(handle, "new") {
                fs::remove_file(&path).map_err(at(&path))?;
            } else if path == replicas.path(handle, "chunk") {
                match ChunkFile::open(&path, handle).and_then(|mut chunk| chunk.recover().map(|()| chunk)) {
                    Ok(chunk) => {
                        replicas.set_length(handle, Some(chunk.length()));
                        found.push((handle, chunk.version));
                    }
                    Err(error) if is_damage(&error) => replicas.delete(handle, true)?,
                    Err(error) => return Err(at(&path)(error)),
                }
            }
        }
        Ok((replicas, found))
    }

    pub fn path(&self, handle: Handle, extension: &str) -> PathBuf {
        self.directory.join(format!("{handle}.{extension}"))
    }

    fn lengths(&self) -> MutexGuard<'_, Lengths> {
        self.lengths.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn lock(&self, handle: Handle) -> &RwLock<()> {
        &self.locks[handle as usize % self.locks.len()]
    }

    fn set_length(&self, handle: Handle, length: Option<usize>) {
        let mut lengths = self.lengths();
        lengths.total -= lengths.of.remove(&handle).unwrap_or(0);
        lengths.total += length.unwrap_or(0) as u64;
        lengths.of.extend(length.map(|length| (handle, length as u64)));
    }

    /// Returns `true` if this many more bytes are within the capacity.
    pub fn has_room(&self, bytes: usize) -> bool {
        bytes == 0 || self.lengths().total.saturating_add(bytes as u64) <= self.capacity
    }

    /// Returns the replica that follows `handle`, cyclically.
    pub fn after(&self, handle: Handle) -> Option<Handle> {
        let lengths = self.lengths();
        lengths.of.range(handle + 1..).chain(&lengths.of).next().map(|(handle, _)| *handle)
    }

    /// Reads at most a [`PIECE`] of `start..end`, if the replica has at least this version. Returns the replica's
    /// length, and the range of `buffer` that has the data.
    pub fn read(
        &self,
        (handle, version): (Handle, Version),
        (start, end): (usize, usize),
        buffer: &mut Vec<u8>,
    ) -> io::Result<Option<(usize, std::ops::Range<usize>)>> {
        let _shared = self.lock(handle).read();
        if !self.lengths().of.contains_key(&handle) {
            return Ok(None);
        }
        let chunk = ChunkFile::open(&self.path(handle, "chunk"), handle)?;
        let end = end.min(chunk.length()).min(start / BLOCK * BLOCK + PIECE);
        if chunk.version < version {
            return Ok(None);
        }
        let first = if start < end { chunk.read(start, end, buffer)? } else { 0 };
        Ok(Some((chunk.length(), first..first + end.saturating_sub(start))))
    }

    /// Deletes a replica. A damaged one is kept as `HANDLE.damaged`, in case it was the last.
    pub fn delete(&self, handle: Handle, is_damaged: bool) -> io::Result<()> {
        let (_exclusive, path) = (self.lock(handle).write(), self.path(handle, "chunk"));
        self.set_length(handle, None);
        match if is_damaged { fs::rename(&path, self.path(handle, "damaged")) } else { fs::remove_file(&path) } {
            Err(error) if error.kind() != ErrorKind::NotFound => Err(at(&path)(error)),
            _ => Ok(()),
        }
    }

    /// Makes the file `HANDLE.new` the replica, atomically.
    pub fn install(&self, handle: Handle, chunk: &ChunkFile) -> io::Result<u32> {
        chunk.commit()?;
        let (_exclusive, path) = (self.lock(handle).write(), self.path(handle, "chunk"));
        // A redo file that is left would be replayed on the new replica.
        ["redo", "damaged"].iter().for_each(|extension| _ = fs::remove_file(self.path(handle, extension)));
        fs::rename(self.path(handle, "new"), &path)?;
        sync_parent(&path).map_err(io::Error::other)?;
        self.set_length(handle, Some(chunk.length()));
        Ok(chunk.length() as u32)
    }

    pub fn create(&self, handle: Handle, version: Version) -> io::Result<ChunkFile> {
        let mut chunk = ChunkFile::create(&self.path(handle, "new"), handle)?;
        chunk.version = version;
        Ok(chunk)
    }

    /// Executes writes and version changes of one replica, with one commit for all.
    pub fn change(&self, handle: Handle, batch: &[Work]) -> io::Result<Vec<Result<u32, Failure>>> {
        let _exclusive = self.lock(handle).write();
        let mut chunk = ChunkFile::open(&self.path(handle, "chunk"), handle)?;
        let mut results = Vec::new();
        for (task, data) in batch {
            let result = match (task, data) {
                (Task::Advance { version, .. }, _) => {
                    chunk.version = *version;
                    Ok(())
                }
                (Task::Write(mutation), data) => {
                    let (offset, bytes) = (mutation.extent.offset as usize, mutation.extent.bytes as usize);
                    match data {
                        _ if !self.has_room((offset + bytes).saturating_sub(chunk.length())) => Err(Failure::Full),
                        _ if mutation.extent.is_padding => unless_full(chunk.write(offset + bytes, &[]))?,
                        Some(data) if data.len() == bytes => unless_full(chunk.write(offset, data))?,
                        _ => Err(Failure::Refused),
                    }
                }
                (Task::Copy(..) | Task::Delete(_), _) => Err(Failure::Refused),
            };
            self.set_length(handle, Some(chunk.length()));
            results.push(result.map(|()| chunk.length() as u32));
        }
        chunk.commit().map(|()| results)
    }
}

/// Separates a full disk, which loses nothing, from other errors.
pub(super) fn unless_full<T>(result: io::Result<T>) -> io::Result<Result<T, Failure>> {
    match result {
        Err(error) if matches!(error.kind(), ErrorKind::StorageFull | ErrorKind::QuotaExceeded) => {
            Ok(Err(Failure::Full))
        }
        result => result.map(Ok),
    }
}
