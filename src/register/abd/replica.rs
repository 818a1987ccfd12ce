//! The durable state of a replica.

use super::version::{Timestamp, Version, timestamp};
use crate::rename::Rename;
use serde::{Deserialize, Serialize};

/// The durable state of a process.
///
/// Invariants: neither `incarnation` nor the timestamp of `version` ever decreases.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Replica<V> {
    /// The number of times that the process has started.
    pub incarnation: u64,
    /// The latest version that the process knows.
    pub version: Option<Version<V>>,
}

impl<V> Default for Replica<V> {
    fn default() -> Self {
        Replica { incarnation: 0, version: None }
    }
}

impl<V> Replica<V> {
    /// Returns the timestamp of the stored version, if any.
    pub fn timestamp(&self) -> Option<Timestamp> {
        timestamp(&self.version)
    }

    /// Keeps a version if it is newer than the replica's own; returns whether it was.
    pub fn adopt(&mut self, version: Version<V>) -> bool {
        let newer = Some(version.timestamp) > self.timestamp();
        // Without this: mutant stores_without_timestamp_check.
        if newer {
            self.version = Some(version);
        }
        newer
    }
}
