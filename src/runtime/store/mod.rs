//! Node storage (stable storage): the state of one process that survives a crash.
//!
//! A [`Store`] holds the last value that a process saved, and its incarnation number. It is local to one node, and is
//! not the replicated key-value store. Use a [`Disk`] in production, and a [`Memory`] for tests and for clusters within
//! one program.

pub mod disk;
pub(in crate::runtime) mod frames;
mod history;
mod memory;

pub use crate::patch::{MapChange, Patch};
pub use disk::{Disk, Owner};
pub use history::{History, Moment};
pub use memory::Memory;

use serde::{Serialize, de::DeserializeOwned};
use std::error::Error;
use std::path::Path;

/// Opens this node's [existing](Disk::create) storage, writing the whole value at each save. The value type is inferred
/// from the node that uses the storage.
///
/// # Errors
///
/// See [`Disk::open`].
pub fn open<S: Serialize + DeserializeOwned>(
    directory: impl AsRef<Path>,
    owner: &Owner,
) -> Result<Disk<S>, disk::Error> {
    Disk::open(directory, owner)
}

/// Stable storage for one process, with values of type `S`.
///
/// The storage belongs to one process and is used by one thread at a time. After an error that is not
/// [transient](Store::may_pass), it accepts no further calls. It then holds either the last successfully saved value or
/// the one that was being saved; reopen it to find out which.
#[doc(alias = "stable storage", alias = "Storage")]
pub trait Store<S>: Send + 'static {
    /// The error type.
    type Error: Error + Send + Sync + 'static;

    /// Records a start of the process, and returns the new incarnation number and the last saved value. Incarnation
    /// numbers start at 1, are durable, and are never repeated.
    ///
    /// # Errors
    ///
    /// Returns an error if the storage cannot be read, or the new number cannot be persisted.
    fn start(&mut self) -> Result<(u64, Option<S>), Self::Error>;

    /// Returns `true` if [`start`](Store::start) counts from 1, so that any larger number indicates a restart.
    fn counts_starts(&self) -> bool {
        true
    }

    /// Makes `value` durable: once this returns, the value survives a machine crash.
    ///
    /// # Errors
    ///
    /// Returns an error if the value cannot be persisted. The storage then holds either this value or the previous one.
    fn save(&mut self, value: &S) -> Result<(), Self::Error>;

    /// Performs some of the work that saves have deferred, and returns `true` if more remains. A node calls this after
    /// each save, and repeatedly while it has nothing to save. If it is never called, later saves do the work.
    ///
    /// # Errors
    ///
    /// Returns an error if the work fails. All saved values remain durable.
    fn catch_up(&mut self) -> Result<bool, Self::Error> {
        Ok(false)
    }

    /// Returns `true` if `error` from [`save`](Store::save) is transient, such as a full disk. The node then retries
    /// the same value until it succeeds, and does nothing else meanwhile. Any other error stops the node.
    #[doc(alias = "is_transient")]
    fn may_pass(&self, error: &Self::Error) -> bool {
        let _ = error;
        false
    }

    /// Returns the owner of the storage, if known. A node rejects storage that belongs to another node or cluster.
    fn owner(&self) -> Option<&Owner> {
        None
    }

    /// Returns the directory and the history of a [`Disk`], for the node's [host](super::host).
    #[doc(hidden)]
    fn on_disk(&self) -> Option<(&Path, History)> {
        None
    }
}
