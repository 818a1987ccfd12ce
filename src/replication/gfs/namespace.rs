//! The master's persistent metadata: names, access control, and the chunks of each file.

use super::{FileId, Handle, Location, Path, Ticket, Version};
use crate::shared_map::SharedMap;
use crate::time::lease::Lease;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::fmt;
use std::ops::Bound::{Excluded, Unbounded};

/// The largest number of paths in one [`Answer::Paths`].
pub const LIST_MAX: usize = 256;

/// What users other than its owner may do with a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Access {
    /// Nothing, except to see its metadata.
    None,
    /// Read it.
    Read,
    /// Read, write, rename and delete it.
    Write,
}

/// The metadata of a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Metadata {
    /// The ID, which a rename keeps and no later file reuses.
    pub id: FileId,
    /// The user who created the file.
    pub owner: u32,
    /// The rights of all other users.
    pub others: Access,
    /// The index of the last chunk plus 1.
    pub chunks: u32,
}

/// A query to the master.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Query {
    /// Creates an empty file, with these rights for other users.
    Create(Path, Access),
    /// Deletes a file. Its replicas are collected later.
    Delete(Path),
    /// Renames a file atomically, unless the second path exists.
    Rename(Path, Path),
    /// Looks up a path.
    Open(Path),
    /// Returns the metadata of an open file.
    Stat(FileId),
    /// Lists the next [`LIST_MAX`] files, at any depth.
    List {
        /// The directory, or `None` for the root.
        directory: Option<Path>,
        /// The last path of the previous answer.
        after: Option<Path>,
    },
    /// Locates the chunk with this index, for reading.
    Locate(FileId, u32),
    /// Locates a chunk and its primary, for writing. The chunk is created if necessary.
    Lease {
        /// The file.
        file: FileId,
        /// The index of the chunk.
        index: u32,
        /// Whether to take the last chunk instead, if its index is higher.
        or_last: bool,
        /// A lease under which a mutation has failed.
        failed: Option<(Handle, Version)>,
    },
}

impl Query {
    /// Returns `true` if the query changes nothing, so that a shadow master can answer it.
    pub fn is_read_only(&self) -> bool {
        matches!(self, Query::Open(_) | Query::Stat(_) | Query::List { .. } | Query::Locate(..))
    }
}

/// The result of a query or an operation.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Answer {
    /// The file that was created, deleted, renamed or looked up.
    File(Metadata),
    /// Paths, in order.
    Paths(Vec<Path>),
    /// The location of a chunk. As the result of a read, the location from which the data came.
    Chunk(Location),
    /// The chunk has never been written.
    Hole,
    /// The data of a write or a record append is at this place.
    Written {
        /// The index of the chunk.
        index: u32,
        /// The offset in the chunk.
        offset: u32,
    },
}

/// The reason why a query or an operation has failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Error {
    /// The file does not exist.
    NotFound,
    /// A file with this path exists.
    Exists,
    /// The user lacks the right.
    Denied,
    /// The data is empty or too large, or ends outside its chunk. Nothing was written.
    Size {
        /// The length of the data.
        bytes: u64,
        /// The largest length allowed.
        limit: u64,
    },
    /// The file has its largest number of chunks.
    FileTooLarge,
    /// The disks of too many chunk servers are full. Some replicas may have the data.
    Full,
    /// The chunk has too few live replicas, or no primary yet. A client retries, and never reports this error.
    Unavailable,
    /// The deadline has passed. The operation may still take effect.
    TimedOut,
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Error::NotFound => write!(f, "no such file"),
            Error::Exists => write!(f, "the file exists: delete it, or choose another path"),
            Error::Denied => write!(f, "permission denied: the file belongs to another user"),
            Error::Size { bytes: 0, .. } => write!(f, "the data must not be empty"),
            Error::Size { bytes, limit } => write!(f, "the data ({bytes} bytes) must have at most {limit} bytes"),
            Error::FileTooLarge => write!(f, "a file must have fewer than 2^32 chunks"),
            Error::Full => write!(f, "the chunk servers' disks are full: delete files, or add space"),
            Error::Unavailable => write!(f, "the chunk has too few live replicas, or no primary yet"),
            Error::TimedOut => write!(f, "timed out, with unknown outcome: check the master and the chunk servers"),
        }
    }
}

impl std::error::Error for Error {}

/// What the master saves about a chunk. The locations of its replicas are not part of it.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Chunk {
    /// The lowest version that is current, or 0 if nothing can have been written.
    pub version: Version,
    /// The highest version that the master has sent to any server.
    pub proposed: Version,
    /// The last lease that was granted.
    pub grant: Option<Location>,
}

impl Chunk {
    /// Returns the primary and its lease.
    pub fn primary(&self) -> Option<(Id, Lease)> {
        self.grant.as_ref().and_then(|grant| Some((*grant.replicas.first()?, grant.lease?)))
    }
}

/// The master's storage. It clones in constant time.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Namespace {
    /// The chunks of all files.
    pub chunks: SharedMap<Handle, Chunk>,
    /// The chunk at each index of each file.
    pub handles: SharedMap<(FileId, u32), Handle>,
    pub(super) last_handle: Handle,
    names: SharedMap<Path, FileId>,
    files: SharedMap<FileId, Metadata>,
    last_file: FileId,
    /// Each client has abandoned or completed its changes below this ticket.
    floors: SharedMap<Id, Ticket>,
    /// The results of the other changes, for retransmitted queries.
    results: SharedMap<(Id, Ticket), Result<Metadata, Error>>,
}

impl Namespace {
    /// Returns the file if `user` has the `right` to it.
    pub(super) fn file(&self, id: FileId, user: u32, right: Access) -> Result<Metadata, Error> {
        let file = *self.files.get(&id).ok_or(Error::NotFound)?;
        if file.owner == user || file.others >= right { Ok(file) } else { Err(Error::Denied) }
    }

    pub(super) fn open(&self, path: &Path, user: u32, right: Access) -> Result<Metadata, Error> {
        self.file(*self.names.get(path).ok_or(Error::NotFound)?, user, right)
    }

    pub(super) fn list(&self, directory: Option<&Path>, after: Option<&Path>) -> Vec<Path> {
        let prefix = Path::prefix(directory);
        let paths = self.names.range::<_, Path>((Excluded(after.unwrap_or(&prefix).max(&prefix)), Unbounded));
        let inside = paths.map(|(path, _)| path).take_while(|path| path.as_str().starts_with(prefix.as_str()));
        inside.take(LIST_MAX).cloned().collect()
    }

    /// Makes a change at most once. Returns its result, or `None` if the client no longer waits for it.
    pub(super) fn once(
        &mut self,
        client: Id,
        ticket: Ticket,
        floor: Ticket,
        change: impl FnOnce(&mut Self) -> Result<Metadata, Error>,
    ) -> Option<Result<Metadata, Error>> {
        let floor = self.floors.get(&client).map_or(floor, |known| floor.max(*known));
        self.floors.insert(client, floor);
        let old = Vec::from_iter(self.results.range((client, Ticket::default())..(client, floor)).map(|(key, _)| *key));
        old.iter().for_each(|key| _ = self.results.remove(key));
        // Without this: mutant late_duplicate_reexecuted.
        if ticket < floor {
            return None;
        }
        let result = self.results.get(&(client, ticket)).copied().unwrap_or_else(|| change(self));
        self.results.insert((client, ticket), result);
        Some(result)
    }

    pub(super) fn create(&mut self, path: Path, owner: u32, others: Access) -> Result<Metadata, Error> {
        if self.names.contains_key(&path) {
            return Err(Error::Exists);
        }
        self.last_file += 1;
        let file = Metadata { id: self.last_file, owner, others, chunks: 0 };
        self.names.insert(path, file.id);
        self.files.insert(file.id, file);
        Ok(file)
    }

    pub(super) fn rename(&mut self, from: &Path, to: Path, user: u32) -> Result<Metadata, Error> {
        let file = self.open(from, user, Access::Write)?;
        if self.names.contains_key(&to) {
            return Err(Error::Exists);
        }
        self.names.remove(from);
        self.names.insert(to, file.id);
        Ok(file)
    }

    /// Deletes a file, and adds its chunks to `freed`.
    pub(super) fn delete(&mut self, path: &Path, user: u32, freed: &mut Vec<Handle>) -> Result<Metadata, Error> {
        let file = self.open(path, user, Access::Write)?;
        self.names.remove(path);
        self.files.remove(&file.id);
        let chunks = self.handles.range((file.id, 0)..=(file.id, u32::MAX));
        for (key, handle) in Vec::from_iter(chunks.map(|(key, handle)| (*key, *handle))) {
            self.handles.remove(&key);
            self.chunks.remove(&handle);
            freed.push(handle);
        }
        Ok(file)
    }

    /// Adds an empty chunk to a file.
    pub(super) fn allocate(&mut self, file: Metadata, index: u32) -> Result<Handle, Error> {
        let chunks = file.chunks.max(index.checked_add(1).ok_or(Error::FileTooLarge)?);
        self.last_handle += 1;
        self.files.insert(file.id, Metadata { chunks, ..file });
        self.handles.insert((file.id, index), self.last_handle);
        self.chunks.insert(self.last_handle, Chunk::default());
        Ok(self.last_handle)
    }
}
