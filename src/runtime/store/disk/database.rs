//! The storage's database, wrapped so that a corrupt file cannot crash the program.

use super::Fault;
use super::body::Body;
use super::medium::{Medium, Rehearsal};
use crate::runtime::env::Tunable;
use redb::{Builder, Database};
use std::ops::Deref;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

/// The size of the database's cache, in bytes. A store is read once, when it is opened.
const CACHE: Tunable<usize> = Tunable::new("store cache", 4 << 20, 16 << 10..=1 << 20);

/// A database whose panics are caught, also when it is closed.
pub(super) struct Contained(Option<Database>);

impl Contained {
    /// Opens the database behind the [head](super::head) of a medium, or creates one if the medium ends there.
    ///
    /// redb trusts a database that was closed, so an existing one must be [verified](Self::verified) first.
    pub fn open(medium: Medium) -> Result<Self, Fault> {
        Self::open_with(&mut Builder::new(), medium)
    }

    /// Opens the database only if the checksums of all its pages are right. Its writes stay in memory, so the medium
    /// does not change.
    pub fn verified(medium: &Medium) -> Result<Self, Fault> {
        let rehearsal = Rehearsal::new(medium.clone())?;
        Self::open_with(Builder::new().set_check_integrity_on_open(true), Arc::new(rehearsal))
    }

    fn open_with(builder: &mut Builder, medium: Medium) -> Result<Self, Fault> {
        let body = Body::new(medium);
        let database = guarded(|| Ok(builder.set_cache_size(CACHE.get()).create_with_backend(body)?))?;
        Ok(Contained(Some(database)))
    }
}

impl Deref for Contained {
    type Target = Database;

    fn deref(&self) -> &Database {
        self.0.as_ref().expect("it is there until it is dropped")
    }
}

impl Drop for Contained {
    fn drop(&mut self) {
        // Closing writes, and may fail. Then the next process that opens the file repairs it, as after a crash.
        catch_unwind(AssertUnwindSafe(|| self.0 = None)).ok();
    }
}

/// Calls redb, which may panic if another program has changed the file.
pub(super) fn guarded<T>(act: impl FnOnce() -> Result<T, redb::Error>) -> Result<T, Fault> {
    match catch_unwind(AssertUnwindSafe(act)) {
        Ok(result) => result.map_err(Fault::from),
        Err(_) => Err(Fault::torn("the database panicked")),
    }
}
