//! The replies to a query.

use super::version::{Version, timestamp};
use crate::quorum::ProcessSet;
use crate::rename::Rename;
use stateright::actor::Id;

/// A summary of the replies to a query: the processes that replied, the latest version, and the processes that hold it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Answers<V> {
    /// The processes that have replied.
    pub from: ProcessSet,
    /// The latest version among the replies.
    pub latest: Option<Version<V>>,
    /// The processes that replied with the latest version.
    pub holders: ProcessSet,
}

impl<V> Default for Answers<V> {
    fn default() -> Self {
        Answers { from: ProcessSet::new(), latest: None, holders: ProcessSet::new() }
    }
}

impl<V> Answers<V> {
    /// Adds the answer of `process`, which may have answered before.
    pub fn add(&mut self, process: Id, version: Option<Version<V>>) {
        self.from.insert(process);
        // Without this: mutants last_reply_wins, later_reply_counted_as_current.
        if timestamp(&version) > timestamp(&self.latest) {
            self.latest = version;
            self.holders = ProcessSet::new();
            self.holders.insert(process);
        } else if timestamp(&version) == timestamp(&self.latest) {
            self.holders.insert(process);
        }
    }
}
