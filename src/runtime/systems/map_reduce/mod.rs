//! MapReduce on files: executes the tasks that [`map_reduce`](crate::batch::map_reduce) schedules.
//!
//! It is meant for embedding in an application, and for study. For jobs at the scale of a cluster, use Spark or Flink.
//!
//! 1. Implement [`Program`]: `map`, `reduce` and optionally `combine`.
//! 2. To use the cores of one machine, call [`Job::run_local`].
//! 3. For a cluster, start each node with [`Options::open`]. Submit [`Job`]s through a [`Client`] on node 0, which is
//!    the coordinator, and run an [`Executor`] on each other node.
//!
//! Input and output are in a file system that all processes share, or [in GFS](Job::in_gfs). A map writes to its
//! worker's own directory, and a reduce fetches that output over the node's transport. The output directory gets one
//! file `part-NNNNN` for each partition, by an atomic rename, and an empty file `_SUCCESS` once all are durable.
//!
//! `examples/word_count.rs` is a complete program, and `docs/systems/map-reduce.md` has the limits.

mod buffer;
mod client;
mod data;
mod error;
mod executor;
mod files;
mod input;
mod local;
mod program;
mod runs;
mod shuffle;
mod storage;
mod tasks;
#[cfg(test)]
mod tests;
mod value;

pub use buffer::Emitter;
pub use client::{Client, Job, Progress};
pub use error::Error;
pub use executor::Executor;
pub use input::LINE_BYTES_MAX;
pub use program::{Program, Record};

use crate::batch::map_reduce::{Coordinator, Worker};
use crate::event::Module;
use crate::link::fair_loss::FairLossLinks;
use crate::runtime::node;
use crate::runtime::node::{Config, Handle, Node};
use crate::runtime::store::disk::Whole;
use crate::stack::{Both, Role};
use data::{Attempt, Data, Plan};
use std::io;
use std::num::NonZeroU32;
use std::path::PathBuf;
use std::time::Duration;

const COORDINATOR: usize = 0;

/// The actor of a node: the coordinator or a worker, and links for the shuffle.
pub type Process = Both<Role<Coordinator<Plan, Data>, Worker<Plan, Data>>, FairLossLinks<shuffle::Shuffle>>;

/// The handle of a node that runs a [`Process`].
pub type ProcessHandle = Handle<<Process as Module>::Request, <Process as Module>::Indication>;

/// The settings of the coordinator and the workers. All processes should have the same.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Options {
    /// The interval between a worker's heartbeats. The default is 1 s.
    pub heartbeat: Duration,
    /// The time without a heartbeat after which a worker's task and finished maps run elsewhere. The default is 5 s.
    pub timeout: Duration,
    /// The running time of a task after which an idle worker runs a backup of it. The default is 10 s.
    pub backup_after: Duration,
    /// The number of failed attempts of one task at which the job fails, including crashes. The default is 4.
    pub max_attempts: NonZeroU32,
}

impl Default for Options {
    fn default() -> Self {
        let [heartbeat, timeout, backup_after] = [1, 5, 10].map(Duration::from_secs);
        Options { heartbeat, timeout, backup_after, max_attempts: const { NonZeroU32::new(4).unwrap() } }
    }
}

impl Options {
    /// Starts a node on TCP with its storage in `directory`, which is created at the first start. A node that has lost
    /// its directory may start with a new one; a coordinator has then forgotten its job.
    ///
    /// # Errors
    ///
    /// See [`process`](Self::process) and [`Builder::open`](node::Builder::open).
    pub async fn open(self, config: Config, directory: impl Into<PathBuf>) -> Result<ProcessHandle, Error> {
        let node = Node::builder(self.process(config.id)?).config(config).replaceable();
        Ok(node.open_with::<Whole>(directory.into(), "map_reduce".into(), None, |_| {}).await?)
    }

    /// Returns the actor of node `id`: the coordinator for 0, and otherwise a worker.
    ///
    /// # Errors
    ///
    /// Fails unless the heartbeat interval is above zero and below the timeout.
    pub fn process(self, id: usize) -> Result<Process, Error> {
        if self.heartbeat.is_zero() || self.heartbeat >= self.timeout {
            return Err(Error::Heartbeat(self.heartbeat, self.timeout));
        }
        let role = match id {
            COORDINATOR => {
                Role::First(Coordinator::new(self.timeout, self.backup_after).max_attempts(self.max_attempts))
            }
            _ => Role::Second(Worker::new(COORDINATOR.into(), self.heartbeat)),
        };
        Ok(Both::new(role, FairLossLinks::new()))
    }
}

/// Makes a request, and waits while the node's disk is full.
async fn request(node: &ProcessHandle, request: <Process as Module>::Request) -> Result<(), node::Error> {
    loop {
        match node.request(request.clone()).await {
            Err(node::Error::Suspended(_)) => node.resumed().await,
            result => return result,
        }
    }
}

/// Runs file operations off the node's thread, which must go on sending heartbeats.
async fn blocking<T: Send + 'static>(work: impl FnOnce() -> io::Result<T> + Send + 'static) -> io::Result<T> {
    tokio::task::spawn_blocking(work).await?
}
