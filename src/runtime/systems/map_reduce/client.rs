//! The application of the coordinator: divides the input, submits the job, and commits its output.

use super::data::Output;
use super::input;
use super::storage::{self, Storage};
use super::{COORDINATOR, Data, Error, Plan, ProcessHandle, blocking, request};
use crate::batch::map_reduce as protocol;
use crate::batch::map_reduce::coordinator::{Indication, Request};
use crate::runtime::node;
use crate::runtime::systems::gfs;
use crate::stack::Either;
use std::hash::{BuildHasher, RandomState};
use std::num::NonZeroU64;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::path::PathBuf;
use std::sync::Arc;
use tokio::sync::Mutex;

/// The description of a job on files.
#[derive(Clone, Debug)]
pub struct Job {
    pub(super) program: String,
    inputs: Vec<PathBuf>,
    output: PathBuf,
    partitions: u32,
    split_bytes: u64,
    is_in_gfs: bool,
}

impl Job {
    /// Describes a job that runs the [program](super::Executor::program) with this name.
    ///
    /// An input is a file or a directory. A directory stands for its files, except those whose names begin with `_` or
    /// `.`, so the output of one job can be the input of the next. `output` is a directory that is empty or does not
    /// exist. All processes must see these files under the same paths.
    pub fn new(
        program: impl Into<String>,
        inputs: impl IntoIterator<Item = impl Into<PathBuf>>,
        output: impl Into<PathBuf>,
    ) -> Self {
        let inputs = inputs.into_iter().map(Into::into).collect();
        Job {
            program: program.into(),
            inputs,
            output: output.into(),
            partitions: 8,
            split_bytes: 64 << 20,
            is_in_gfs: false,
        }
    }

    /// Takes the inputs and the output as paths in GFS. The [client](Client::with_gfs) and every
    /// [executor](super::Executor::gfs) must then have a GFS client.
    ///
    /// A file that was written with `append` is one split. `map` gets the lines of each record once, without
    /// duplicates, up to the length that the file had when the job was submitted.
    pub fn in_gfs(self) -> Self {
        Job { is_in_gfs: true, ..self }
    }

    /// Sets the number of reduce tasks, and so of output files. The default is 8.
    pub fn partitions(self, partitions: u32) -> Self {
        Job { partitions, ..self }
    }

    /// Sets the input size of a map task. The default is 64 MiB. A line belongs to the split in which it begins.
    pub fn split_bytes(self, split_bytes: u64) -> Self {
        Job { split_bytes, ..self }
    }

    fn plan(self, storage: &dyn Storage) -> Result<protocol::Job<Plan, Data>, Error> {
        let size = NonZeroU64::new(self.split_bytes).ok_or(Error::EmptySplits)?;
        let splits = input::split(storage, &self.inputs, size, self.partitions)?.into();
        let output = Output(storage.absolute(&self.output)?);
        let program = Plan { program: self.program, output, is_in_gfs: self.is_in_gfs };
        Ok(protocol::Job { program, splits, partitions: self.partitions })
    }
}

/// The progress of a job.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Progress {
    /// The number of map tasks.
    pub splits: usize,
    /// The number of map tasks whose output is available. It falls when a worker is lost.
    pub mapped: usize,
    /// The number of reduce tasks.
    pub partitions: usize,
    /// The number of partitions that are committed.
    pub committed: usize,
}

/// Runs jobs on the coordinator's node. A node must have only one client, which may be cloned.
#[derive(Clone)]
pub struct Client(Arc<Mutex<Session>>, ProcessHandle);

pub(super) struct Session {
    node: ProcessHandle,
    /// Distinguishes this coordinator's claim on an output directory. With a host, it survives a restart.
    id: u64,
    /// Whether the coordinator has indicated that it has no job.
    is_ready: bool,
    gfs: Option<gfs::Client>,
}

type JobResult = Result<Vec<PathBuf>, Error>;

impl Client {
    /// Creates the client.
    ///
    /// # Errors
    ///
    /// Fails if the node is a worker.
    pub fn new(node: ProcessHandle) -> Result<Self, Error> {
        Self::of(node, None)
    }

    /// Creates a client that can also run jobs [in GFS](Job::in_gfs).
    ///
    /// # Errors
    ///
    /// Fails if the node is a worker.
    pub fn with_gfs(node: ProcessHandle, gfs: gfs::Client) -> Result<Self, Error> {
        Self::of(node, Some(gfs))
    }

    fn of(node: ProcessHandle, gfs: Option<gfs::Client>) -> Result<Self, Error> {
        match node.status().id {
            COORDINATOR => Ok(Client(Arc::new(Mutex::new(Session::new(node.clone(), gfs))), node)),
            id => Err(Error::WrongRole(id)),
        }
    }

    /// Cancels the running job, if there is one, also one that a restart has interrupted. Its call of
    /// [`run`](Self::run) fails, and the workers abandon its tasks. Calls that wait for their turn are unaffected.
    ///
    /// # Errors
    ///
    /// Fails if the node has stopped.
    pub async fn cancel(&self) -> Result<(), Error> {
        Ok(request(&self.1, Either::First(Either::First(Request::Cancel))).await?)
    }

    /// Runs a job, and returns the files of its partitions. `progress` is called after every change.
    ///
    /// Concurrent calls run one after another. The call waits for as long as no worker is available. After a restart of
    /// the coordinator, the first call completes the interrupted job; if that is the same job, it returns its result.
    ///
    /// # Errors
    ///
    /// See [`Error`]. A job that fails may leave some partitions in its output directory, but no `_SUCCESS` file.
    ///
    /// # Cancel safety
    ///
    /// Once the future has been polled, the job runs to its end even if the future is dropped. Use
    /// [`cancel`](Self::cancel) to end it.
    pub async fn run(&self, job: Job, mut progress: impl FnMut(Progress) + Send + 'static) -> JobResult {
        let session = self.0.clone();
        let task = tokio::spawn(async move {
            // A panic of `progress` must wait, or the session would lose track of the job.
            let mut reported = Ok(());
            let mut report = |now| {
                if reported.is_ok() {
                    reported = catch_unwind(AssertUnwindSafe(|| progress(now)));
                }
            };
            let result = session.lock().await.run(job, &mut report).await;
            reported.map_or_else(|panic| resume_unwind(panic), |()| result)
        });
        task.await.unwrap_or_else(|error| match error.try_into_panic() {
            Ok(panic) => resume_unwind(panic),
            Err(_) => Err(node::Error::RuntimeEnded.into()),
        })
    }
}

impl Session {
    pub fn new(node: ProcessHandle, gfs: Option<gfs::Client>) -> Self {
        let id = node.host().map_or_else(|| RandomState::new().hash_one(0), |host| host.store().get().into());
        Session { node, id, is_ready: false, gfs }
    }

    pub async fn run(&mut self, job: Job, progress: &mut (dyn FnMut(Progress) + Send)) -> JobResult {
        let storage = storage::select(job.is_in_gfs, self.gfs.as_ref())?;
        let inputs = storage.clone();
        let job = blocking(move || Ok(job.plan(&*inputs))).await??;
        loop {
            if !self.is_ready
                && let Some(result) = self.follow(&job, progress).await?
            {
                return result;
            }
            let (storage, output, id) = (storage.clone(), job.program.output.clone(), self.id);
            blocking(move || Ok(storage.prepare(&output, id))).await??;
            request(&self.node, Either::First(Either::First(Request::Submit(job.clone())))).await?;
            self.is_ready = false;
        }
    }

    /// Handles indications until the coordinator is ready. Returns the result of its job, if that was `wanted`.
    async fn follow(
        &mut self,
        wanted: &protocol::Job<Plan, Data>,
        report: &mut (dyn FnMut(Progress) + Send),
    ) -> Result<Option<JobResult>, Error> {
        let (mut current, mut progress, mut is_wanted) = (None, Progress::default(), false);
        let (mut indications, mut result) = (self.node.indications(), Ok(Vec::new()));
        while !self.is_ready {
            let Some(indication) = indications.next().await else { return Err(self.node.stopped().await.into()) };
            let Either::First(Either::First(indication)) = indication else { continue };
            let before = progress;
            match (indication, current.clone()) {
                (Indication::Ready, _) => self.is_ready = true,
                (Indication::Refused(refusal), _) => return Err(Error::Refused(refusal)),
                (Indication::Started { number, job }, _) => {
                    (progress.splits, progress.partitions) = (job.splits.len(), job.partitions as usize);
                    result = Ok((0..job.partitions).map(|partition| job.program.output.part(partition)).collect());
                    (current, is_wanted) = (Some((number, job.program.clone())), *job == *wanted);
                }
                (Indication::Mapped(mapped), _) => progress.mapped = mapped,
                (Indication::Commit { partition, output }, Some((_, plan))) => {
                    let storage = storage::select(plan.is_in_gfs, self.gfs.as_ref());
                    let committed = blocking(move || storage?.commit(&plan.output, partition, &output)).await;
                    result = result.and_then(|parts| Ok(committed.map(|()| parts)?));
                    progress.committed += 1;
                }
                (Indication::Ended(ended), Some((number, plan))) => {
                    // If a commit has failed, its file stays in the temporary directory.
                    if result.is_ok() {
                        let (succeeded, storage) = (ended.is_ok(), storage::select(plan.is_in_gfs, self.gfs.as_ref()));
                        let finished = blocking(move || storage?.finish(&plan.output, succeeded)).await;
                        result = ended.map_err(Error::Failed).and(finished.map_err(Error::Io)).and(result);
                    }
                    request(&self.node, Either::First(Either::First(Request::Acknowledge(number)))).await?;
                }
                (Indication::Commit { .. } | Indication::Ended(_), None) => {}
            }
            if is_wanted && progress != before {
                report(progress);
            }
        }
        Ok(is_wanted.then_some(result))
    }
}
