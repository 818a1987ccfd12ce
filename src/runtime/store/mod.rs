//! Stores: the durable memory of processes, which survives crashes.
//!
//! A [`Store`] keeps the last value that a process has saved, and the number of the process's incarnation. Nodes use a
//! [`Disk`]; tests, and clusters within one program, use a [`Memory`].

pub mod disk;
mod history;
mod memory;

pub use crate::patch::{MapChange, Patch};
pub use disk::{Disk, Owner};
pub use history::{History, Moment};
pub use memory::Memory;

use serde::{Serialize, de::DeserializeOwned};
use std::error::Error;
use std::path::Path;

/// Opens the store that was [created](Disk::create) for this node, in which each save writes the whole value. The type
/// of the values is inferred from the node that gets the store.
///
/// # Errors
///
/// Those of [`Disk::open`].
pub fn open<S: Serialize + DeserializeOwned>(folder: impl AsRef<Path>, owner: &Owner) -> Result<Disk<S>, disk::Error> {
    Disk::open(folder, owner)
}

/// The durable memory of one process, whose values are of type `S`.
///
/// A store belongs to one process and is used by one thread at a time. After an error that does not
/// [pass](Store::may_pass) it accepts no further call. It then holds the value of the last successful call or the value
/// that was being saved; opening it again tells which.
pub trait Store<S>: Send + 'static {
    /// The errors of the store.
    type Error: Error + Send + Sync + 'static;

    /// Counts a start of the process. Returns the number of this incarnation, and the value that the process has saved
    /// last. The number is 1 for the first incarnation; it is durable, and never returned again.
    ///
    /// # Errors
    ///
    /// When the store cannot be read, or the new number cannot be made durable.
    fn start(&mut self) -> Result<(u64, Option<S>), Self::Error>;

    /// Returns whether [`start`](Store::start) counts from 1, so that a larger number means a restart.
    fn counts_starts(&self) -> bool {
        true
    }

    /// Makes `value` durable: once this returns, the value survives a crash of the machine.
    ///
    /// # Errors
    ///
    /// When the value cannot be made durable. The store then holds either this value or the one before.
    fn save(&mut self, value: &S) -> Result<(), Self::Error>;

    /// Does a part of the work that saves have postponed, and returns whether more is left. A node calls this after
    /// each save, and again while it has nothing to save. If it is never called, later saves do the work.
    ///
    /// # Errors
    ///
    /// When the work fails. All saved values are durable nevertheless.
    fn catch_up(&mut self) -> Result<bool, Self::Error> {
        Ok(false)
    }

    /// Returns whether the cause of a failed [`save`](Store::save) may pass, as a full disk does. Then the node saves
    /// the same value again until that succeeds, and does nothing else meanwhile. After any other error it stops.
    fn may_pass(&self, error: &Self::Error) -> bool {
        let _ = error;
        false
    }

    /// Returns the owner of the store, if the store knows it. A node refuses the store of another node or another
    /// cluster.
    fn owner(&self) -> Option<&Owner> {
        None
    }
}
