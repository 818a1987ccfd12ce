//! The application of a worker: executes tasks, serves map output, and deletes it afterwards.

use super::error::at;
use super::shuffle::{self, Fetcher, Shuffle};
use super::storage;
use super::tasks::{Context, Tasks};
use super::{Attempt, COORDINATOR, Data, Error, Plan, ProcessHandle, Program, blocking, request};
use crate::batch::map_reduce::worker::{Finish, Indication};
use crate::batch::map_reduce::{Assignment, Outcome, Phase};
use crate::link::Deliver;
use crate::runtime::env::private;
use crate::runtime::node;
use crate::runtime::systems::gfs;
use crate::stack::Either;
use std::collections::BTreeMap;
use std::num::NonZeroU32;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;
use std::{fs, io};
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

/// Executes the tasks that a worker's node receives, one at a time, on tokio's blocking threads.
pub struct Executor {
    directory: PathBuf,
    programs: BTreeMap<String, Arc<dyn Tasks>>,
    buffer_bytes: usize,
    fetch_timeout: Duration,
    gfs: Option<gfs::Client>,
}

impl Executor {
    /// Creates an executor that keeps intermediate files in `directory`, which no other worker may use. It deletes the
    /// subdirectories `job-N` there when their jobs are over.
    pub fn new(directory: impl Into<PathBuf>) -> Self {
        let (directory, programs) = (directory.into(), BTreeMap::new());
        Executor { directory, programs, buffer_bytes: 64 << 20, fetch_timeout: Duration::from_secs(10), gfs: None }
    }

    /// Sets the client through which tasks reach the files of a job [in GFS](super::Job::in_gfs).
    pub fn gfs(self, client: gfs::Client) -> Self {
        Executor { gfs: Some(client), ..self }
    }

    /// Registers a program under the name by which [jobs](super::Job::new) refer to it. All workers must have the same
    /// programs.
    pub fn program(self, name: impl Into<String>, program: impl Program) -> Self {
        self.shared_program(name.into(), Arc::new(program))
    }

    pub(super) fn shared_program(mut self, name: String, program: Arc<dyn Tasks>) -> Self {
        self.programs.insert(name, program);
        self
    }

    /// Sets how much output a map keeps in memory before it spills a sorted run to disk. The default is 64 MiB. What a
    /// value owns on the heap is estimated from its serialized size.
    pub fn buffer_bytes(self, buffer_bytes: usize) -> Self {
        Executor { buffer_bytes, ..self }
    }

    /// Sets how long a reduce waits for 256 KiB of map output before it reports that output as lost. The default is
    /// 10 s, and shorter values than 100 ms count as 100 ms.
    pub fn fetch_timeout(self, timeout: Duration) -> Self {
        Executor { fetch_timeout: timeout.max(Duration::from_millis(100)), ..self }
    }

    /// Executes tasks until the node is shut down.
    ///
    /// # Errors
    ///
    /// Fails if the node is the coordinator, if the directory cannot be created, or if the node stops for another
    /// reason. A task's failure goes to the coordinator instead.
    ///
    /// # Cancel safety
    ///
    /// If the future is dropped, the node must be shut down, because the running task is never reported.
    pub async fn run(self, node: ProcessHandle) -> Result<(), Error> {
        let worker = node.status().id;
        if worker == COORDINATOR {
            return Err(Error::WrongRole(worker));
        }
        private::create_directory(&self.directory).map_err(at(&self.directory))?;
        let (executor, mut indications, mut running) = (Arc::new(self), node.indications(), JoinSet::new());
        let (mut to_fetcher, mut current) = (None, None);
        while let Some(indication) = indications.next().await {
            while running.try_join_next().is_some() {}
            let (executor, node) = (executor.clone(), node.clone());
            match indication {
                Either::First(Either::Second(Indication::Run(assignment))) => {
                    let (sender, responses) = mpsc::channel(16);
                    to_fetcher = Some(sender);
                    let attempt =
                        Attempt { job: assignment.task.job, worker: worker.into(), number: assignment.attempt };
                    let fetcher = Fetcher { node: node.clone(), responses, timeout: executor.fetch_timeout };
                    let abandoned = CancellationToken::new();
                    current = Some((attempt.job, abandoned.clone().drop_guard()));
                    running.spawn(async move {
                        let outcome = executor.execute(attempt, assignment, fetcher, abandoned).await;
                        let finish = Finish { attempt: attempt.number, outcome };
                        _ = request(&node, Either::First(Either::Second(finish))).await;
                    });
                }
                Either::First(Either::Second(Indication::Discard(job))) => {
                    current.take_if(|(running, _)| *running <= job);
                    running.spawn_blocking(move || executor.discard(job));
                }
                Either::Second(Deliver { from, message: Shuffle::Fetch(position) }) => {
                    running.spawn(async move {
                        let chunk = blocking(move || shuffle::read(&executor.directory, position)).await;
                        shuffle::send(&node, from, Shuffle::Chunk(position, chunk.ok())).await;
                    });
                }
                Either::Second(Deliver { message: Shuffle::Chunk(position, chunk), .. }) => {
                    _ = to_fetcher.as_ref().map(|fetcher| fetcher.try_send((position, chunk)));
                }
                Either::First(Either::First(_)) => return Err(Error::WrongRole(worker)),
            }
        }
        match node.stopped().await {
            node::Error::ShutDown => Ok(()),
            error => Err(error.into()),
        }
    }

    async fn execute(
        self: Arc<Self>,
        attempt: Attempt,
        assignment: Assignment<Plan, Data>,
        fetcher: Fetcher,
        abandoned: CancellationToken,
    ) -> Outcome<Data> {
        let scratch = attempt.path(&self.directory).with_extension("tmp");
        // A function of the program that does not return keeps its thread, but must not keep the worker.
        let task = self.execute_in(scratch.clone(), attempt, assignment, (fetcher, abandoned.clone()));
        let outcome = abandoned.run_until_cancelled(task).await.unwrap_or(Err(io::Error::other("the job is over")));
        _ = blocking(move || fs::remove_dir_all(scratch)).await;
        outcome.unwrap_or_else(|error| Outcome::Failed(error.to_string()))
    }

    async fn execute_in(
        self: Arc<Self>,
        scratch: PathBuf,
        attempt: Attempt,
        Assignment { task, program: plan, partitions, inputs, .. }: Assignment<Plan, Data>,
        (mut fetcher, abandoned): (Fetcher, CancellationToken),
    ) -> io::Result<Outcome<Data>> {
        let Some(program) = self.programs.get(&plan.program).cloned() else {
            let (name, known) = (&plan.program, self.programs.keys());
            return Err(io::Error::other(format!(
                "program {name:?} is not among {known:?}: register it at every worker"
            )));
        };
        let storage = storage::select(plan.is_in_gfs, self.gfs.as_ref())?;
        let (executor, directory) = (self.clone(), scratch.clone());
        blocking(move || {
            executor.discard(task.job.saturating_sub(1));
            // The job's directory comes first, because it holds the output of maps.
            directory.parent().map_or(Ok(()), private::create_directory).map_err(at(&directory))?;
            private::create_directory(&directory).map_err(at(&directory))
        })
        .await?;
        let buffer_bytes = self.buffer_bytes;
        match (task.phase, &inputs[..], NonZeroU32::new(partitions)) {
            (Phase::Map, [split], Some(partitions)) => {
                let (split, output) = (split.clone(), attempt.path(&self.directory));
                blocking(move || {
                    let context = Context { scratch: &scratch, buffer_bytes, abandoned: &abandoned };
                    program.check_values()?;
                    program.run_map(&*storage, &split, partitions, context, &output)
                })
                .await?;
            }
            (Phase::Map, ..) => return Err(io::Error::other("a map needs one split and at least one partition")),
            (Phase::Reduce, ..) => {
                let maps = inputs.iter().map(Data::attempt).collect::<io::Result<Vec<_>>>()?;
                let runs = match fetcher.fetch(&maps, task.index, &scratch.join("input")).await? {
                    Ok(runs) => runs,
                    Err(holder) => return Ok(Outcome::Unreachable(holder)),
                };
                let name = attempt.file_name();
                blocking(move || {
                    let context = Context { scratch: &scratch, buffer_bytes, abandoned: &abandoned };
                    storage.write(
                        &plan.output,
                        &name,
                        &scratch,
                        Box::new(|file| program.run_reduce(runs, context, file)),
                    )
                })
                .await?;
            }
        }
        Ok(Outcome::Done(Data::Written(attempt)))
    }

    /// Deletes the files of the jobs up to `last`. What cannot be deleted now is tried again with the next task.
    fn discard(&self, last: u64) {
        for entry in fs::read_dir(&self.directory).into_iter().flatten().flatten() {
            let job = entry.file_name().to_str().and_then(|name| name.strip_prefix("job-")?.parse::<u64>().ok());
            if job.is_some_and(|job| job <= last) {
                _ = fs::remove_dir_all(entry.path());
            }
        }
    }
}
