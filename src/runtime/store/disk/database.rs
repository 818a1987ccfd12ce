//! The storage's database, wrapped so that a corrupt file cannot crash the program.

use super::body::Body;
use super::medium::{Medium, Rehearsal};
use super::{Fault, head};
use redb::{Builder, Database, StorageBackend};
use std::ops::{Deref, DerefMut};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

/// The size of the database's cache, in bytes. A store is read once, when it is opened.
const CACHE: usize = 4 << 20;

/// The place of the database's flags in redb's file format (the "god byte" of its design document).
const FLAGS_AT: u64 = head::LENGTH + 9;

/// The places of redb's two commit slots, and their length.
const SLOTS_AT: [u64; 2] = [head::LENGTH + 64, head::LENGTH + 192];
const SLOT_BYTES: usize = 128;

/// The flag that selects the slot of the last complete commit.
const PRIMARY_SLOT: u8 = 1;

/// The flag of a database that was not closed.
const RECOVERY_REQUIRED: u8 = 2;

/// The flag of a last commit that was made in two phases, as closing does. redb trusts it without verifying it.
const VERIFIED_WHEN_WRITTEN: u8 = 4;

/// A database whose panics are caught, also when it is closed.
pub(super) struct Contained(Option<Database>);

impl Contained {
    /// Opens the database behind the [head](super::head) of a medium, or creates one if the medium ends there.
    pub fn open(medium: Medium) -> Result<Self, Fault> {
        let body = Body::new(medium);
        let database = guarded(|| Ok(Builder::new().set_cache_size(CACHE).create_with_backend(body)?))?;
        Ok(Contained(Some(database)))
    }

    /// Refuses the database behind the head of a medium unless its content is what was written. Only reads the medium.
    ///
    /// redb verifies a database that was not closed, and trusts one that was: it would panic where the content has
    /// changed. So it first gets a copy that claims not to have been closed.
    pub fn verify(medium: &Medium) -> Result<(), Fault> {
        let unclosed = Rehearsal::new(medium.clone())?;
        let mut flags = [0];
        unclosed.read(FLAGS_AT, &mut flags)?;
        // A database that was not closed may also have a later, incomplete commit.
        if flags[0] & (VERIFIED_WHEN_WRITTEN | RECOVERY_REQUIRED) == VERIFIED_WHEN_WRITTEN {
            unclosed.write(FLAGS_AT, &[flags[0] & !VERIFIED_WHEN_WRITTEN | RECOVERY_REQUIRED])?;
            // After an interrupted recovery, the other slot can have an incomplete commit, which redb would now prefer.
            let (primary, mut slot) = (usize::from(flags[0] & PRIMARY_SLOT), [0; SLOT_BYTES]);
            unclosed.read(SLOTS_AT[primary], &mut slot)?;
            unclosed.write(SLOTS_AT[1 - primary], &slot)?;
            let body = Body::new(Arc::new(unclosed));
            let mut builder = Builder::new();
            // redb has found the last commit incomplete. Only a crash justifies a rollback, and there was none.
            builder.set_repair_callback(|repair| {
                if (0.2..0.5).contains(&repair.progress()) {
                    repair.abort()
                }
            });
            let opened = guarded(|| Ok(builder.set_cache_size(CACHE).create_with_backend(body)?))?;
            drop(Contained(Some(opened)));
        }
        let mut database = Self::open(Arc::new(Rehearsal::new(medium.clone())?))?;
        match guarded(|| Ok(database.check_integrity()?))? {
            true => Ok(()),
            false => Err(Fault::torn("the database failed its integrity check")),
        }
    }
}

impl Deref for Contained {
    type Target = Database;

    fn deref(&self) -> &Database {
        self.0.as_ref().expect("it is there until it is dropped")
    }
}

impl DerefMut for Contained {
    fn deref_mut(&mut self) -> &mut Database {
        self.0.as_mut().expect("it is there until it is dropped")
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
