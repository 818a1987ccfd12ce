//! Makes storage durable again after a failed sync.
//!
//! Linux marks the pages of a failed sync as clean, and keeps serving them from its cache. No later sync writes them.
//! A repair therefore writes again whatever a reader depends on and the disk may lack:
//!
//! - The head, and the database's pages that are in use. Its free pages may be holes, which would take space.
//! - The last record of the log, unless it is known to be durable. A save waits for its sync, so the earlier ones are.
//! - No piece, because the journal names only those whose sync has succeeded.

use super::form::Form;
use super::medium::{self, Ground, LOG_FILE, Medium, PIECES_FILE};
use super::{Fault, head, rehearse};
use redb::{BackendError, StorageBackend};
use serde::{Serialize, de::DeserializeOwned};
use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

/// Rewrites and syncs a store whose records up to `durable` are known to be on the disk. It changes none of its data.
///
/// The caller must verify and read the store afterwards: the cache may have dropped a lost page meanwhile.
pub(super) fn repair<S: Serialize + DeserializeOwned, F: Form<S>>(store: &Medium, durable: u64) -> Result<(), Fault> {
    // First, because what lies beyond a lost length would be lost again.
    store.set_len(store.len()?)?;
    for name in [LOG_FILE, PIECES_FILE] {
        match store.beside(name, false) {
            Ok(medium) => {
                medium.set_len(medium.len()?)?;
                medium::sync(&medium, store)?;
            }
            Err(error) if error.kind() == io::ErrorKind::NotFound => {}
            Err(error) => return Err(error.into()),
        }
    }

    // A verification reads every page that is in use.
    let rewriting: Medium = Arc::new(Rewriting(store.clone()));
    let read = rehearse::<S, F>(&rewriting, durable)?;
    medium::write_again(store, 0..head::LENGTH)?;
    medium::sync(store, store)?;

    // A durable record is left alone, because a power loss may destroy a sector that is being written.
    if let Some(log) = read.log.filter(|_| read.extent.last > durable) {
        log.write_again(read.extent.last)?;
        log.sync()?;
    }

    // Only now, or a process that follows a crash would trust the cache.
    head::note_unsynced(&**store, false)?;
    medium::sync(store, store)?;
    store.unsynced().store(false, Relaxed);
    Ok(())
}

/// A medium that writes back whatever is read from it. The media beside it do not.
#[derive(Debug)]
struct Rewriting(Medium);

impl StorageBackend for Rewriting {
    fn len(&self) -> Result<u64, BackendError> {
        self.0.len()
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> Result<(), BackendError> {
        self.0.read(offset, out)?;
        self.0.write(offset, out)
    }

    fn set_len(&self, len: u64) -> Result<(), BackendError> {
        self.0.set_len(len)
    }

    fn sync_data(&self) -> Result<(), BackendError> {
        self.0.sync_data()
    }

    fn write(&self, offset: u64, data: &[u8]) -> Result<(), BackendError> {
        self.0.write(offset, data)
    }
}

impl Ground for Rewriting {
    fn unsynced(&self) -> &AtomicBool {
        self.0.unsynced()
    }

    fn beside(&self, name: &str, wanted: bool) -> io::Result<Medium> {
        self.0.beside(name, wanted)
    }
}
