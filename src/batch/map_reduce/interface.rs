//! The requests and indications of the coordinator.

use super::{Job, Phase, Task};
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::fmt;
use std::sync::Arc;

/// The largest number of splits of a job, and of its partitions.
pub const TASKS_MAX: usize = 100_000;

/// A request of the coordinator's application.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Request<P, D> {
    /// Submits a job. The response is [`Indication::Started`] or [`Indication::Refused`].
    Submit(Job<P, D>),
    /// Confirms that the application has handled the commits and the result of the job with this number. It is ignored
    /// unless that job is the current one and has ended.
    Acknowledge(u64),
    /// Ends the running job, if there is one, with a failure that [says so](Failure::is_canceled).
    Cancel,
}

/// An indication to the coordinator's application.
///
/// Until a job is acknowledged, a restart repeats its `Started`, `Commit` and `Ended`, with the same contents.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Indication<P, D> {
    /// The coordinator has no job, and accepts one.
    Ready,
    /// A submitted job was refused, without effect.
    Refused(Refusal),
    /// A job has started or restarted. The indications up to `Ended` are about this job.
    Started {
        /// The number of the job.
        number: u64,
        /// The job.
        job: Arc<Job<P, D>>,
    },
    /// This many splits have map output. The number falls when output is lost.
    Mapped(usize),
    /// The application must make this output visible, atomically and idempotently.
    Commit {
        /// The partition.
        partition: u32,
        /// The output of the first attempt that finished.
        output: D,
    },
    /// All partitions are committed, or the job has failed. The application must respond with [`Request::Acknowledge`].
    Ended(Result<(), Failure>),
}

/// The reason why a job was refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Refusal {
    /// The job with this number is not acknowledged yet.
    Busy(u64),
    /// The job has this many splits, which is more than [`TASKS_MAX`].
    Splits(usize),
    /// The job has this many partitions, which is 0 or more than [`TASKS_MAX`].
    Partitions(u32),
}

impl Refusal {
    /// Returns the reason why a job of this size is invalid, if it is.
    pub fn of_size(splits: usize, partitions: u32) -> Option<Self> {
        if splits > TASKS_MAX {
            return Some(Refusal::Splits(splits));
        }
        (!(1..=TASKS_MAX).contains(&(partitions as usize))).then_some(Refusal::Partitions(partitions))
    }
}

impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Refusal::Busy(job) => write!(f, "the coordinator runs one job at a time: submit after job {job} has ended"),
            Refusal::Splits(splits) => {
                write!(f, "the number of splits ({splits}) must be at most {TASKS_MAX}: use larger splits or files")
            }
            Refusal::Partitions(partitions) => {
                write!(f, "the number of partitions ({partitions}) must be between 1 and {TASKS_MAX}")
            }
        }
    }
}

impl std::error::Error for Refusal {}

/// The reason why a job has failed: one of its tasks has used up its attempts, or the job was canceled.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Failure {
    /// The task.
    pub task: Task,
    /// The number of its failed attempts.
    pub attempts: u32,
    /// The worker of the last attempt.
    pub worker: Id,
    /// The reason that this worker gave.
    pub reason: String,
}

impl Failure {
    pub(super) fn canceled(job: u64, coordinator: Id) -> Self {
        let task = Task { job, phase: Phase::Map, index: 0 };
        Failure { task, attempts: 0, worker: coordinator, reason: String::new() }
    }

    /// Returns `true` if the job was [canceled](Request::Cancel). The fields then give only the number of the job.
    pub fn is_canceled(&self) -> bool {
        self.attempts == 0
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_canceled() {
            return write!(f, "job {} was canceled", self.task.job);
        }
        let Failure { task: Task { job, phase, index }, attempts, worker, reason } = self;
        let (phase, worker) = (format!("{phase:?}").to_lowercase(), usize::from(*worker));
        write!(f, "{phase} task {index} of job {job} failed in attempt {attempts}, at worker {worker}: {reason}")
    }
}

impl std::error::Error for Failure {}
