//! The coordinator's tables of tasks and workers.

use super::{Assignment, Phase, Task};
use stateright::actor::Id;
use std::collections::{BTreeMap, BTreeSet};

/// The number of consecutive failures after which a worker gets only the tasks that no other worker is better for.
pub(super) const EXCLUDED: u32 = 2;

/// The tasks of the running job. The table is empty if no job is running.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub struct Tasks<D> {
    /// The splits that have no map output.
    pub unmapped: BTreeSet<u32>,
    /// The other splits, each with the worker that holds its output, and that output.
    pub mapped: BTreeSet<(u32, Id, D)>,
    /// The partitions that are not committed.
    pub unreduced: BTreeSet<u32>,
    /// The number of failed attempts that count toward the limit, for each task that has any.
    pub failures: BTreeMap<Task, u32>,
    /// The number of failed attempts of each task at each worker, up to that limit.
    pub failed_at: BTreeMap<(Task, Id), u32>,
    /// The number of consecutive failures of each worker, up to 2, at which it is excluded.
    pub strikes: BTreeMap<Id, u32>,
}

/// What the coordinator knows about a worker.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub struct Slot<P, D> {
    /// The highest attempt that was assigned to the worker, or that it has reported.
    pub attempt: u64,
    /// What the worker is doing.
    pub status: Status<P, D>,
}

/// What a worker is doing, as far as the coordinator knows.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Status<P, D> {
    /// The worker is suspected, or its last attempt has failed. It gets no task until it reports that it is idle.
    Unavailable,
    /// The worker waits for a task.
    Idle,
    /// The worker has a task.
    Assigned {
        /// The task.
        assignment: Assignment<P, D>,
        /// Whether the attempt has taken so long that another worker may run a backup.
        straggling: bool,
    },
}

impl<P, D> Default for Slot<P, D> {
    fn default() -> Self {
        Slot { attempt: 0, status: Status::Unavailable }
    }
}

impl<D> Default for Tasks<D> {
    fn default() -> Self {
        let (unmapped, mapped, unreduced, failures, failed_at, strikes) = Default::default();
        Tasks { unmapped, mapped, unreduced, failures, failed_at, strikes }
    }
}

impl<D: Ord> Tasks<D> {
    /// Returns the tasks of a phase that have no output.
    pub(super) fn open(&self, phase: Phase) -> &BTreeSet<u32> {
        match phase {
            Phase::Map => &self.unmapped,
            Phase::Reduce => &self.unreduced,
        }
    }

    /// Returns how unlikely a worker is to complete a task.
    fn penalty(&self, task: Task, worker: Id) -> (u32, bool) {
        (self.failed_at.get(&(task, worker)).copied().unwrap_or(0), self.strikes.get(&worker) == Some(&EXCLUDED))
    }

    /// Returns `true` if a worker that is idle or has a task has a lower penalty for `task` than `worker` has.
    pub(super) fn has_better<P>(
        &self,
        (task, worker): (Task, Id),
        workers: &BTreeMap<Id, Slot<P, D>>,
        with_stragglers: bool,
    ) -> bool {
        workers.iter().any(|(other, slot)| {
            let is_candidate = match slot.status {
                Status::Unavailable => false,
                Status::Idle => true,
                Status::Assigned { straggling, .. } => with_stragglers || !straggling,
            };
            is_candidate && self.penalty(task, *other) < self.penalty(task, worker)
        })
    }

    /// Returns the task for an idle worker: the first that no worker has, or else the first that only stragglers have.
    /// It skips the tasks that wait for a better worker. Each search ends after one task per worker and failure.
    pub(super) fn next<P>(&self, job: u64, worker: Id, workers: &BTreeMap<Id, Slot<P, D>>) -> Option<Task> {
        // Without this: mutant reduces_before_maps_finish.
        let phase = if self.unmapped.is_empty() { Phase::Reduce } else { Phase::Map };
        let open = || self.open(phase).iter().map(|&index| Task { job, phase, index });
        let copies = |task: Task| {
            workers.values().filter_map(move |slot| match &slot.status {
                Status::Assigned { assignment, straggling } if assignment.task == task => Some(*straggling),
                _ => None,
            })
        };
        let first = open().take(workers.len() + self.failed_at.len());
        // Without this: mutant retries_at_failing_worker.
        let mut suitable = first.filter(|task| !self.has_better((*task, worker), workers, false));
        let fresh = suitable.clone().find(|task| copies(*task).next().is_none());
        fresh.or_else(|| suitable.find(|task| copies(*task).all(|straggling| straggling)))
    }

    /// Forgets the map output that a worker holds, so that these maps run again.
    pub(super) fn forget_output_of(&mut self, worker: Id) {
        let lost = self.mapped.iter().filter(|(_, holder, _)| *holder == worker);
        self.unmapped.extend(lost.map(|(split, ..)| *split));
        self.mapped.retain(|(split, ..)| !self.unmapped.contains(split));
    }
}
