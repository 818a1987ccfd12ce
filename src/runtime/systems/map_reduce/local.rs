//! Runs a job on the cores of one machine.

use super::client::Session;
use super::error::at;
use super::tasks::Tasks;
use super::{Error, Executor, Job, Options, Program};
use crate::runtime::env::fs::create_private_directory;
use crate::runtime::node::Node;
use crate::runtime::store::Memory;
use crate::runtime::transport::memory::Hub;
use std::hash::{BuildHasher, RandomState};
use std::num::NonZeroUsize;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;
use synod_platform::files::open_limit;
use tokio::task::JoinSet;

/// A worker in this process cannot crash alone, and a backup would only compete with its task.
const NEVER: Duration = Duration::from_secs(365 * 24 * 3_600);

/// A worker has up to four files open, and the application keeps as many for itself.
const FILES_PER_WORKER: usize = 8;

/// A directory that is removed on drop.
struct Scratch(PathBuf);

impl Drop for Scratch {
    fn drop(&mut self) {
        _ = std::fs::remove_dir_all(&self.0);
    }
}

impl Job {
    /// Runs the job with `program` in this process, on one worker for each core, and returns the files of its
    /// partitions. Map output goes to the [temporary directory](std::env::temp_dir). There is at most one worker for
    /// every eight files that the process may open.
    ///
    /// # Errors
    ///
    /// See [`Client::run`](super::Client::run).
    ///
    /// # Cancel safety
    ///
    /// Dropping the future stops the job. Its output directory must then be removed before it is used again.
    pub async fn run_local(self, program: impl Program) -> Result<Vec<PathBuf>, Error> {
        program.check_values().map_err(|error| Error::ValueType(error.to_string()))?;
        let directory = std::env::temp_dir().join(format!("synod-job-{:x}", RandomState::new().hash_one(0)));
        create_private_directory(&directory).map_err(at(&directory))?;
        let (scratch, hub, mut executors) = (Scratch(directory), Hub::default(), JoinSet::new());
        let cores = std::thread::available_parallelism().map_or(1, NonZeroUsize::get);
        let workers = open_limit().map_or(cores, |limit| (limit / FILES_PER_WORKER).clamp(1, cores));
        let heartbeat = Duration::from_millis(100);
        let options = Options { heartbeat, timeout: NEVER, backup_after: NEVER, ..Options::default() };
        let start = |id| {
            let node = options.process(id).map(|process| Node::builder(process).id(id).processes(1 + workers));
            node.map(|node| node.transport(hub.transport()).store(Memory::new()).start())
        };
        let (coordinator, program) = (start(0)?.await?, Arc::new(program) as Arc<dyn Tasks>);
        for id in 1..=workers {
            let executor = Executor::new(scratch.0.join(id.to_string()));
            executors.spawn(executor.shared_program(self.program.clone(), program.clone()).run(start(id)?.await?));
        }
        let (mut session, mut ignore) = (Session::new(coordinator, None), drop);
        tokio::select! {
            result = session.run(self, &mut ignore) => result,
            Some(Ok(Err(error))) = executors.join_next() => Err(error),
        }
    }
}
