//! The node's thread. It makes batches durable, and runs the node's tasks [in between](reactor): its sockets, its loop,
//! and those that its handle adds.
//!
//! After a [transient](Store::may_pass) failure, the thread retries the same value until the save succeeds. Meanwhile
//! the process is ahead of the disk, but no effect is released before it is durable, so a disk that is full for an hour
//! looks like one that is slow for an hour. Restarting the process from the disk's contents would also be safe, since
//! that is a crash, but it would fail pending requests that only need disk space.

use super::error::{Cause, Error};
use super::suspension::{Failing, Trouble, Unresponsive};
use crate::event::Module;
use crate::runtime::env::reactor::{self, Reactor, Tasks};
use crate::runtime::env::{self, Tunable};
use crate::runtime::record::Tape;
use crate::runtime::store::Store;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::time::Duration;
use synod_core::runtime::Batch;
use tokio::sync::mpsc::{self, error::TryRecvError};
use tokio::sync::{oneshot, watch};
use tokio::time::{Instant, timeout};

/// The delay before the first retry of a failed save. It doubles with each retry.
const PAUSE: Tunable<Duration> = Tunable::new(
    "node first pause after a failed save",
    Duration::from_millis(50),
    Duration::from_millis(12)..=Duration::from_millis(100),
);

/// The maximum delay before a retry, unless the failed attempt itself took longer.
const PAUSE_MAX: Tunable<Duration> = Tunable::new(
    "node longest pause after a failed save",
    Duration::from_secs(2),
    Duration::from_millis(500)..=Duration::from_secs(4),
);

/// A store on the node's thread. When the committer is dropped, the store is closed after its current attempt.
pub(super) struct Committer<A: Module> {
    commits: mpsc::UnboundedSender<Commit<A>>,
    trouble: watch::Sender<Trouble>,
    /// The time after which a store that has not responded counts as unresponsive.
    save_timeout: Option<Duration>,
    /// Reports that the store is closed, with its panic if it had one. `None` once that was received.
    closed: Option<oneshot::Receiver<Result<(), Error>>>,
}

/// A batch that is to be made durable, and the channel on which it is returned then.
struct Commit<A: Module> {
    work: Work<A>,
    durable: oneshot::Sender<Result<Work<A>, Error>>,
}

/// A batch, and the recording that must be written before the batch is durable.
pub(super) type Work<A> = (Batch<A>, Option<Tape<A>>);

/// The number of this incarnation of the process, and the value that it had made durable.
pub(super) type Past<A> = (u64, Option<<A as stateright::actor::Actor>::Storage>);

impl<A: Module> Committer<A> {
    /// Starts the node's thread with the store, and counts a start of the process.
    pub async fn start(
        name: String,
        mut store: impl Store<A::Storage>,
        save_timeout: Option<Duration>,
    ) -> Result<(Self, Tasks, Past<A>), Error> {
        let (commits, mut work) = mpsc::unbounded_channel();
        let (started, start) = oneshot::channel();
        let (closing, closed) = oneshot::channel();
        let trouble = watch::Sender::new(None);
        let tell = trouble.clone();
        let run = move |reactor: &Reactor<'_>| {
            let outcome = catch_unwind(AssertUnwindSafe(move || {
                let past = store.start().map_err(failed);
                if started.send(past).is_ok() {
                    serve(reactor, store, &mut work, &tell);
                }
            }));
            // The store was dropped, so it can be reopened as soon as this is known.
            let _ = closing.send(outcome.map_err(|panic| Error::Panicked(env::panic_message(&*panic))));
        };
        let tasks = reactor::start(name, run).await.map_err(failed)?;
        let mut committer = Committer { commits, trouble, save_timeout, closed: Some(closed) };
        match start.await {
            Ok(Ok(past)) => Ok((committer, tasks, past)),
            Ok(Err(error)) => committer.close().await.and(Err(error)),
            Err(_) => Err(committer.ended().await),
        }
    }

    /// Returns a channel that reports whether the current save has failed so far.
    pub fn trouble(&self) -> watch::Receiver<Trouble> {
        self.trouble.subscribe()
    }

    /// Returns the batch once it is recorded and durable. A caller that does not wait for it has to
    /// [close](Self::close) the store.
    pub async fn commit(&mut self, work: Work<A>) -> Result<Work<A>, Error> {
        let (durable, done) = oneshot::channel();
        // When the store is closed, `durable` is gone too.
        let _ = self.commits.send(Commit { work, durable });
        match self.reporting_delay(done).await {
            Ok(outcome) => outcome,
            Err(_) => Err(self.ended().await),
        }
    }

    /// Waits for a save, and reports trouble for as long as it is overdue.
    async fn reporting_delay<T>(&self, mut done: impl Future<Output = T> + Unpin) -> T {
        let Some(limit) = self.save_timeout else { return done.await };
        if let Ok(outcome) = timeout(limit, &mut done).await {
            return outcome;
        }
        self.trouble.send_modify(|trouble| _ = trouble.get_or_insert_with(|| Failing::overdue(limit)));
        let outcome = done.await;
        // The thread may have cleared the report just before it was made.
        self.trouble.send_replace(None);
        outcome
    }

    /// Closes the store, and waits until that is done or overdue.
    pub async fn close(self) -> Result<(), Error> {
        let Committer { commits, closed, save_timeout, .. } = self;
        drop(commits);
        match save_timeout {
            Some(limit) => timeout(limit, outcome(closed)).await.map_err(|_| failed(Unresponsive(limit)))?,
            None => outcome(closed).await,
        }
    }

    /// Returns the reason why the store was closed with work pending.
    async fn ended(&mut self) -> Error {
        let panicked = outcome(self.closed.take()).await.err();
        panicked.unwrap_or_else(|| Error::Panicked("the storage is already closed".to_string()))
    }
}

/// Waits until the store is closed, and returns its panic unless that was returned before.
async fn outcome(closed: Option<oneshot::Receiver<Result<(), Error>>>) -> Result<(), Error> {
    match closed {
        Some(closed) => closed.await.unwrap_or(Ok(())),
        None => Ok(()),
    }
}

fn serve<A: Module>(
    reactor: &Reactor<'_>,
    mut store: impl Store<A::Storage>,
    commits: &mut mpsc::UnboundedReceiver<Commit<A>>,
    trouble: &watch::Sender<Trouble>,
) {
    while let Some(Commit { work: (batch, mut tape), durable }) = next(reactor, &mut store, commits) {
        if let Some(tape) = &mut tape {
            tape.write_out();
        }
        // No batch follows one that is not durable, so only the end of the node can cut the pause short.
        let gone = |pause| reactor.wait(async { timeout(pause, commits.recv()).await.is_ok() }).unwrap_or(true);
        let saved = batch.saved().map_or(Ok(()), |value| save(&mut store, value, trouble, gone));
        let failure = saved.is_err();
        if !failure {
            tracing::trace!("durable");
        }
        let _ = durable.send(saved.map(|()| (batch, tape)).map_err(Error::Store));
        if failure {
            return;
        }
        // The batch's outputs must not wait for deferred work.
        reactor.run_ready_tasks();
    }
}

/// Waits for the next batch. Meanwhile the store does its deferred work, and at least some before each batch, since a
/// busy node is never idle. If that fails, the next batch gets the error and is the last one.
fn next<A: Module>(
    reactor: &Reactor<'_>,
    store: &mut impl Store<A::Storage>,
    commits: &mut mpsc::UnboundedReceiver<Commit<A>>,
) -> Option<Commit<A>> {
    loop {
        match store.catch_up() {
            Ok(true) => reactor.run_ready_tasks(),
            Ok(false) => return reactor.wait(commits.recv())?,
            Err(error) => {
                let commit = reactor.wait(commits.recv())??;
                let _ = commit.durable.send(Err(failed(error)));
                return None;
            }
        }
        match commits.try_recv() {
            Ok(commit) => return Some(commit),
            Err(TryRecvError::Empty) => {}
            Err(TryRecvError::Disconnected) => return None,
        }
    }
}

/// Saves a value, and retries after transient failures until the node is `gone`.
fn save<S, T: Store<S>>(
    store: &mut T,
    value: &S,
    trouble: &watch::Sender<Trouble>,
    mut gone: impl FnMut(Duration) -> bool,
) -> Result<(), Cause> {
    let mut pause = PAUSE.get();
    loop {
        let began = Instant::now();
        let Err(error) = store.save(value) else {
            trouble.send_if_modified(|trouble| trouble.take().is_some());
            return Ok(());
        };
        let may_pass = store.may_pass(&error);
        let cause: Cause = Arc::new(error);
        if !may_pass {
            return Err(cause);
        }
        trouble.send_modify(|trouble| *trouble = Some(Failing::again(trouble.take(), cause.clone())));
        if gone(pause.max(began.elapsed())) {
            return Err(cause);
        }
        pause = (2 * pause).min(PAUSE_MAX.get());
    }
}

fn failed(error: impl std::error::Error + Send + Sync + 'static) -> Error {
    Error::Store(Arc::new(error))
}
