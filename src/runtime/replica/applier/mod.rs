//! The thread that runs the application's state machine, so that no command, query or snapshot can stall consensus.
//!
//! The engine replicates only the commands, and indicates them once they are committed. They stay in its snapshots
//! until the machine reports them as durable, so compaction never loses one.
//!
//! - **Thread:** the machine's. Only [`Applier`] belongs to the driver.
//! - **Invariant:** each command is applied once, in order, and a read sees every command that was indicated before it.
//! - **Invariant:** an index is reported as stored only after a flush has made it durable.

mod answers;
mod auditor;
mod mailbox;
pub(super) mod outputs;
mod receiver;
mod sender;
mod spool;
mod thread;

pub(super) use auditor::DIVERGED;

use crate::runtime::env::{self, Tunable, invariant};
use crate::runtime::replica::error::{Error, catch_panic};
use crate::runtime::replica::log::transfer::Transfer;
use crate::runtime::replica::machine::application::Application;
use crate::runtime::replica::packs::pack::Pack;
use crate::runtime::replica::shared::call::{Committed, Input};
use crate::runtime::replica::shared::{HUNG_IN_SNAPSHOT, Shared};
use answers::Answers;
use mailbox::{Mailbox, Work};
use stateright::actor::Id;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;
use tokio::sync::{mpsc::UnboundedSender, oneshot};
use tokio::time::Instant;

/// The time after which a machine that applies none of its pending commands counts as hung.
const HUNG: Tunable<Duration> =
    Tunable::new("hung machine", Duration::from_secs(3), Duration::from_millis(750)..=Duration::from_secs(6));

/// The driver's end of the thread.
pub(crate) struct Applier {
    work: env::thread::Sender<Work>,
    ended: oneshot::Receiver<Result<(), Error>>,
    shared: Arc<Shared>,
    /// Commands that are not handed over yet, with their weight.
    held: Option<(Committed, u64)>,
    /// The index of the last committed command.
    committed: u64,
    /// The applied index when it was last seen to change or to be up to date, and that time.
    progress: (u64, Instant),
    is_saving: bool,
}

impl Applier {
    pub fn start<A: Application>(machine: A, shared: Arc<Shared>, driver: UnboundedSender<Input>) -> Self {
        let ((work, inbox), (end, ended)) = (env::thread::channel(), oneshot::channel());
        let applied = shared.machine.applied.load(Relaxed);
        let report = driver.clone();
        shared.machine.subscribers.skip_to(applied);
        let mailbox = Mailbox::new(inbox, driver.clone(), shared.clone());
        let answers = Answers::new();
        let spawn = if A::has_deep_stack() { env::thread::spawn_deep } else { env::thread::spawn };
        let spawned = spawn(format!("synod-machine-{}", shared.id), move || {
            let run = || thread::Thread::new(machine, mailbox, answers).run();
            let result = catch_panic(run).unwrap_or_else(|text| Err(Error::machine(format!("it panicked: {text}"))));
            if let Err(error) = &result {
                let _ = driver.send(Input::Stop(error.clone()));
            }
            let _ = end.send(result);
        });
        if let Err(error) = spawned {
            let _ = report.send(Input::Stop(Error::machine(format!("cannot start its thread: {error}"))));
        }
        Applier { work, ended, shared, held: None, committed: 0, progress: (applied, Instant::now()), is_saving: false }
    }

    /// Commands without a pending call are buffered, which saves a follower most wakeups of the thread.
    pub fn committed(&mut self, mut committed: Committed) {
        invariant!(committed.first > self.committed, "command {} must be indicated once", committed.first);
        invariant!(
            self.held.as_ref().is_none_or(|(held, _)| !held.is_awaited()),
            "only commands may be held back, because a merge keeps nothing else"
        );
        let is_contiguous = committed.first == self.committed + 1 && committed.image.is_none();
        self.committed = committed.last();
        let mut bytes: u64 = committed.commands.iter().map(|run| run.weight()).sum();
        if let Some((mut held, weight)) = self.held.take_if(|_| is_contiguous) {
            held.commands.append(&mut committed.commands);
            committed = Committed { first: held.first, image: held.image, commands: held.commands, ..committed };
            bytes += weight;
        }
        self.release();
        let is_urgent = committed.is_awaited();
        self.held = Some((committed, bytes));
        if is_urgent || bytes > self.shared.settings.limits.batch() / 8 || self.is_observed() {
            self.release();
        }
    }

    /// Returns whether a stream, a watcher or the task that fires timers waits for the effects of commands.
    fn is_observed(&self) -> bool {
        let machine = &self.shared.machine;
        let fires_timers = || machine.agenda.borrow().is_some() && self.shared.leader() == Some(self.shared.id);
        machine.subscribers.any() || machine.feed.has_watchers() || fires_timers()
    }

    /// Hands over the commands that were held back.
    pub fn release(&mut self) {
        if let Some((committed, _)) = self.held.take() {
            self.send(Work::Committed(committed));
        }
    }

    pub fn local(&mut self, mut pack: Pack) {
        self.release();
        pack.submit(|_| ());
        self.send(Work::Local(pack));
    }

    /// Asks for the table of locks after the commands so far.
    pub fn request_locks(&mut self) {
        self.release();
        self.send(Work::ReportLocks);
    }

    /// The machine must reach this index, which that of the peer has.
    pub fn behind(&mut self, peer: Id, index: u64) {
        self.release();
        self.send(Work::Behind(peer, index));
    }

    pub fn received(&mut self, peer: Id, message: Transfer) {
        self.release();
        self.send(Work::Received(peer, message));
    }

    /// Returns whether the machine has applied none of its pending commands for a while, or cannot store any.
    pub fn is_hung(&mut self) -> bool {
        let applied = self.shared.machine.applied.load(Relaxed);
        let was_saving = std::mem::replace(&mut self.is_saving, self.shared.machine.is_saving.load(Relaxed));
        if applied >= self.committed || applied != self.progress.0 || was_saving && !self.is_saving {
            self.progress = (applied, Instant::now());
        }
        let limit = if self.is_saving { HUNG_IN_SNAPSHOT.get() } else { HUNG.get() };
        // The node's log is written in place, so it may still work on a full disk.
        self.progress.1.elapsed() > limit || self.shared.machine.is_out_of_space.load(Relaxed)
    }

    /// Finishes the work that was handed over, and closes the machine.
    pub async fn close(mut self) -> Result<(), Error> {
        self.release();
        drop(self.work);
        self.ended.await.unwrap_or(Ok(()))
    }

    /// A send fails only after the thread has reported why it ended.
    fn send(&self, work: Work) {
        let _ = self.work.send(work);
    }
}
