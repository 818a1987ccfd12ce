//! MapReduce: a [`Coordinator`] assigns the map and reduce tasks of a job to [`Worker`]s, and assigns them again when a
//! worker fails or is slow.
//!
//! The actors only schedule. A worker's application executes each task and returns a reference to its output, of type
//! `D`; the job's program, of type `P`, is opaque too. To run jobs on files, use `runtime::map_reduce`.
//!
//! ```
//! use std::time::Duration;
//! use synod::by_hand::Cluster;
//! use synod::map_reduce::{Coordinator, Job, Outcome, Worker, coordinator, worker};
//! use synod::stack::{Either, Role};
//!
//! let second = Duration::from_secs(1);
//! let worker = Role::Second(Worker::new(0.into(), second));
//! let mut cluster = Cluster::new(vec![Role::First(Coordinator::new(5 * second, 10 * second)), worker]);
//! let job = Job { program: "sum", splits: [3, 4].into(), partitions: 1 };
//! cluster.request(0, Either::First(coordinator::Request::Submit(job)));
//! cluster.settle();
//! while let Some(Either::Second(worker::Indication::Run(assignment))) = cluster.pop_indication(1) {
//!     let outcome = Outcome::Done(assignment.inputs.iter().sum::<u32>());
//!     cluster.request(1, Either::Second(worker::Finish { attempt: assignment.attempt, outcome }));
//!     cluster.settle();
//! }
//! let commit = coordinator::Indication::Commit { partition: 0, output: 7 };
//! assert!(cluster.indications(0).contains(&Either::First(commit)));
//! ```
//!
//! **Guarantees**, if map and reduce are deterministic:
//!
//! - `the output equals that of a sequential run`: this holds although a task may run several times.
//! - `each partition is committed once`: the output of only one attempt of a reduce task counts.
//! - `each job has one result`: the coordinator never reports two different outcomes of a job.
//! - `no job fails`: a job fails only if it is canceled, or one task has failed
//!   [`max_attempts`](Coordinator::max_attempts) times. A worker that always fails cannot cause that while a sound one
//!   is live.
//! - `every job terminates`: a job ends if the coordinator and one worker eventually stay up.
//!
//! **Model**: asynchronous crash-recovery processes on fair-loss links. Any worker may be suspected falsely. A map's
//! output is on its worker's disk and is lost with it. Splits and the output of reduces are in storage that all
//! processes share and that does not fail.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Rudder, *Distributed Systems* (BU CS351, 2025), §2.10.
//!
//! **Cost** of a task: two messages and one write at the worker, plus one write at the coordinator for a reduce. Each
//! worker sends one heartbeat per interval. Starting a job, assigning a reduce and suspecting a worker take time linear
//! in the number of tasks of the job; other steps do not. The coordinator runs one job at a time.
//!
//! **Deviations.** In the source every copy of a reduce renames its output to the final name. Here the coordinator
//! picks the first copy and saves that decision, so committed output never changes. A restarted coordinator therefore
//! restarts the job except for its committed partitions. Reducers fetch their input from the mappers, not through the
//! coordinator.
//!
//! **Checked by** systems of a coordinator and one or two workers, with up to two splits, partitions and jobs;
//! conformance of its steps to `tla/batch/MapReduce.tla`; the harness `proofs/batch/map_reduce.rs`; and mutation
//! testing. [Counterexamples](crate::counterexamples::map_reduce) show what it does not guarantee.

#![doc(alias("MapReduce", "Hadoop", "backup tasks", "speculative execution"))]

pub mod coordinator;
mod interface;
mod partitioning;
mod saved;
mod table;
#[cfg(test)]
mod tests;
pub mod worker;

pub use coordinator::Coordinator;
pub use partitioning::{partition, splits};
pub use worker::Worker;

use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::sync::Arc;

/// A job: one map task for each split, then one reduce task for each partition.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Job<P, D> {
    /// What the workers execute. It is sent with every task.
    pub program: P,
    /// The inputs of the map tasks.
    pub splits: Arc<[D]>,
    /// The number of reduce tasks.
    pub partitions: u32,
}

/// The kind of a task.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Phase {
    /// Reads one split, and writes a bucket for each partition to the worker's disk.
    Map,
    /// Reads its bucket of every map's output, and writes one partition to shared storage.
    Reduce,
}

/// The ID of a task.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Task {
    /// The number of the job. The coordinator numbers its jobs from 1.
    pub job: u64,
    /// The kind of the task.
    pub phase: Phase,
    /// The index of the split or the partition.
    pub index: u32,
}

/// An attempt at a task, with all that a worker needs to execute it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Assignment<P, D> {
    /// A number that the worker executes at most once. With the worker's ID, it is a unique name for the output.
    pub attempt: u64,
    /// The task.
    pub task: Task,
    /// The job's program.
    pub program: P,
    /// The job's number of partitions.
    pub partitions: u32,
    /// For a map, its split. For a reduce, one output of each map, in the order of the splits.
    pub inputs: Arc<[D]>,
}

/// The outcome of an attempt.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Outcome<D> {
    /// The output is complete. That of a reduce must be durable, but not yet visible.
    Done(D),
    /// The attempt failed for this reason, and counts toward the task's limit.
    Failed(String),
    /// A reduce could not fetch its input from this worker, whose maps must run again. That counts as a failure.
    Unreachable(Id),
}

/// A message between the coordinator and a worker.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Message<P, D> {
    /// Assigns a task to a worker.
    Assign(Assignment<P, D>),
    /// The heartbeat of a worker that is executing a task.
    Busy,
    /// The heartbeat of an idle worker. It repeats the last outcome, so no acknowledgement is needed.
    Idle {
        /// The last attempt that the worker has started, or 0.
        attempt: u64,
        /// The task and outcome of that attempt, unless the worker has restarted since.
        finished: Option<(Task, Outcome<D>)>,
    },
    /// The jobs up to this number are over. The message is sent once.
    Discard(u64),
}
