//! The files of a machine in memory, and backups. The node stores the log, and the host the member record.
//!
//! - **Thread:** the machine's, or a blocking one during the start.
//! - **Invariant:** a file is replaced atomically, and a write to a journal touches no sector with durable data.
//! - **Invariant:** a flushed journal gives the machine's state, with each command once.

pub mod journal;
pub mod last_snapshot;
pub mod recorded_digest;
pub mod state_file;

use std::{fmt, io};

/// The member record.
pub(crate) const RECORD: &str = "replica.json";

/// The journal of a machine in memory.
pub(crate) const STATE: &str = "replica.state";

/// The last digest of the states that the journal gives.
pub(crate) const DIGEST: &str = "replica.digest";

/// The initial state of a machine in memory.
pub(crate) const INITIAL: &str = "replica.initial";

/// The error of a flush that has changed nothing, and can be repeated once there is space on the disk.
#[derive(Debug)]
pub(crate) struct NoSpace(pub io::Error);

impl fmt::Display for NoSpace {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "cannot save the state machine: {}", self.0)
    }
}

impl std::error::Error for NoSpace {}
