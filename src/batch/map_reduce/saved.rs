//! What the coordinator saves.

use super::Job;
use super::coordinator::Failure;
use crate::event::Data;
use crate::patch::Patch;
use crate::shared_map::SharedMap;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// The coordinator's storage: the current job, and the decisions about it. As a [`Patch`], a commit writes one entry.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(bound(deserialize = "P: Deserialize<'de>, D: Clone + Deserialize<'de>"))]
#[non_exhaustive]
pub struct Saved<P, D> {
    /// The number of the latest job, or 0.
    pub number: u64,
    /// That job, until the application acknowledges its result.
    pub job: Option<Arc<Job<P, D>>>,
    /// The output of each committed partition.
    pub committed: SharedMap<u32, D>,
    /// The reason why the job has failed, if it has.
    pub failure: Option<Failure>,
}

impl<P, D> Saved<P, D> {
    pub(super) fn new(number: u64, job: Option<Arc<Job<P, D>>>) -> Self {
        Saved { number, job, committed: SharedMap::default(), failure: None }
    }
}

impl<P: Data, D: Data + Serialize + DeserializeOwned> Patch for Saved<P, D> {
    type Change = (Vec<(u32, D)>, Option<Failure>);

    fn change_since(&self, before: &Self) -> Option<Self::Change> {
        let is_same_job = self.number == before.number && self.job.is_some() == before.job.is_some();
        let added = self.committed.added_since(&before.committed);
        is_same_job.then(|| (added.map(|(index, output)| (*index, output.clone())).collect(), self.failure.clone()))
    }

    fn apply(&mut self, (committed, failure): Self::Change) {
        self.committed.extend(committed);
        self.failure = failure;
    }
}
