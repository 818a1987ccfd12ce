//! State machines that keep their state on disk.
//!
//! The engine replicates only the commands. It indicates them once they are committed, and a dedicated thread applies
//! them. They stay in the engine's snapshots until the machine reports them as durable, so compaction never loses one.

mod applier;
mod receiver;
mod sender;
mod spool;

use super::call::{Committed, Input};
use super::driver::Backend;
use super::error::catch_panic;
use super::shared::Shared;
use super::transfer::Transfer;
use super::{Error, MachineError};
use crate::consensus::replicated_log::StateMachine;
use applier::Applier;
use receiver::Work;
use serde::Serialize;
use serde::de::DeserializeOwned;
use stateright::actor::Id;
use std::path::PathBuf;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, mpsc};
use std::thread;
use std::time::{Duration, Instant};
use tokio::sync::{mpsc::UnboundedSender, oneshot};

/// A deterministic state machine that keeps its state on disk, for
/// [`Replica::open_on_disk`](super::Replica::open_on_disk). `examples/archive.rs` implements it on redb.
///
/// The machine runs on a dedicated thread, so its methods may block. It must store the index of the last command
/// atomically with that command's changes. After a crash it may be at any index since its last [`flush`](Self::flush);
/// the replica applies the later commands again.
///
/// # Errors
///
/// An error or a panic of any method stops this replica with [`Error::Machine`], and the command is applied again at
/// the next start. Return errors for local failures such as I/O errors. To reject a command, return an output that says
/// so. The exception is a panic in [`read`](Self::read), which fails only that call.
pub trait DiskStateMachine: Send + 'static {
    /// A command, or a query.
    type Command: Serialize + DeserializeOwned;
    /// The output of a command or a query.
    type Output: Send + 'static;
    /// A part of a snapshot, such as one row. Only a few parts are in memory at a time.
    type Part: Serialize + DeserializeOwned + 'static;

    /// Returns the index of the last command that was applied, or 0 if there was none.
    fn applied(&self) -> Result<u64, MachineError>;

    /// Applies the command with this index, which is one more than the last. The change need not be durable yet.
    fn apply(&mut self, index: u64, command: Self::Command) -> Result<Self::Output, MachineError>;

    /// Makes all changes durable. The replica may then discard the commands.
    fn flush(&mut self) -> Result<(), MachineError>;

    /// Answers a query from the state after the last applied command.
    fn read(&self, query: Self::Command) -> Result<Self::Output, MachineError>;

    /// Returns the current state as a lazy iterator, typically over a read transaction. Commands that are applied while
    /// it is being consumed must not show in it. It is called only when another replica needs the state.
    fn snapshot(&self) -> Result<Box<dyn Iterator<Item = Result<Self::Part, MachineError>>>, MachineError>;

    /// Replaces the state with `parts` of another replica's snapshot, and sets the applied index to `index`.
    ///
    /// The replacement must be atomic, even across a crash. If the transfer is interrupted, `parts` yields an error:
    /// the method must then keep the previous state and return an error. That does not stop the replica, which retries.
    fn restore(
        &mut self,
        index: u64,
        parts: impl Iterator<Item = Result<Self::Part, MachineError>>,
    ) -> Result<(), MachineError>;
}

/// The time after which a machine that applies none of its pending commands counts as hung.
const HUNG: Duration = Duration::from_secs(3);

/// Takes the place of a machine on disk in the engine.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct StandIn;

impl StateMachine for StandIn {
    type Command = ();
    type Output = ();
    type Part = ();

    fn apply(&mut self, (): &()) {}

    fn snapshot(&self) -> Vec<()> {
        Vec::new()
    }

    fn restore<'p>(&mut self, _: impl Iterator<Item = &'p ()>) {}
}

/// The driver's end of the thread that owns the machine.
pub(super) struct OnDisk<O> {
    work: mpsc::Sender<Work<O>>,
    ended: oneshot::Receiver<Result<(), Error>>,
    /// The index of the last command that was handed to the thread.
    committed: u64,
    /// The index of the last command that the thread has applied.
    applied: Arc<AtomicU64>,
    /// The value of `applied` when it was last seen to change or to be up to date, and that time.
    progress: (u64, Instant),
}

impl<O: Send + 'static> OnDisk<O> {
    pub fn start<M: DiskStateMachine<Output = O>>(
        machine: M,
        applied: u64,
        directory: PathBuf,
        shared: Arc<Shared>,
        driver: UnboundedSender<Input<O>>,
    ) -> Self {
        let ((work, inbox), (end, ended)) = (mpsc::channel(), oneshot::channel());
        let (thread, report) = (thread::Builder::new().name(format!("synod-machine-{}", shared.id)), driver.clone());
        shared.subscribers.skip_to(applied);
        let published = Arc::new(AtomicU64::new(applied));
        let on_disk =
            OnDisk { work, ended, committed: 0, applied: published.clone(), progress: (applied, Instant::now()) };
        let spawned = thread.spawn(move || {
            let run = || Applier::new(machine, published, directory, shared, inbox, driver.clone()).run();
            let result = catch_panic(run).unwrap_or_else(|text| Err(failed(format!("it panicked: {text}").into())));
            if let Err(error) = &result {
                let _ = driver.send(Input::Stop(error.clone()));
            }
            let _ = end.send(result);
        });
        if let Err(error) = spawned {
            let _ = report.send(Input::Stop(failed(format!("cannot start its thread: {error}").into())));
        }
        on_disk
    }
}

fn failed(error: MachineError) -> Error {
    Error::Machine(error.into())
}

/// A send fails only after the thread has reported why it ended.
impl<O: Send + 'static> Backend<(), O> for OnDisk<O> {
    fn committed(&mut self, committed: Committed<(), O>) {
        self.committed = committed.first + committed.commands.len() as u64 - 1;
        let _ = self.work.send(Work::Committed(committed));
    }

    fn is_hung(&mut self) -> bool {
        let applied = self.applied.load(Relaxed);
        if applied >= self.committed || applied != self.progress.0 {
            self.progress = (applied, Instant::now());
        }
        self.progress.1.elapsed() > HUNG
    }

    fn behind(&mut self, peer: Id, index: u64) {
        let _ = self.work.send(Work::Behind(peer, index));
    }

    fn received(&mut self, peer: Id, message: Transfer) {
        let _ = self.work.send(Work::Received(peer, message));
    }

    async fn close(self) -> Result<(), Error> {
        drop(self.work);
        self.ended.await.unwrap_or(Ok(()))
    }
}
