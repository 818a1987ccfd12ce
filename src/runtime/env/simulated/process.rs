//! A simulated process: tasks, threads, sockets and open files that end together.

use super::{Faults, World};
use crate::runtime::env::{BoxFuture, catching, lock};
use std::cell::RefCell;
use std::collections::BTreeSet;
use std::fmt;
use std::panic::{AssertUnwindSafe, resume_unwind};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use std::time::Duration;
use tokio::sync::{oneshot, watch};

thread_local! {
    static CURRENT: RefCell<Option<Process>> = const { RefCell::new(None) };
}

#[derive(Clone)]
pub struct Process(Arc<AssertUnwindSafe<State>>);

struct State {
    world: Arc<World>,
    machine: usize,
    is_killed: AtomicBool,
    tasks: watch::Sender<BTreeSet<u64>>,
}

impl Process {
    pub fn start(world: &Arc<World>, machine: usize) -> Self {
        lock(&world.disk).mount(machine);
        let (is_killed, tasks) = Default::default();
        Process(Arc::new(AssertUnwindSafe(State { world: world.clone(), machine, is_killed, tasks })))
    }

    /// Returns the process in which the caller runs, if it is simulated.
    pub fn current() -> Option<Self> {
        CURRENT.try_with(|current| current.borrow().clone()).ok()?
    }

    /// Like [`current`](Self::current), without a clone. `access` must not enter another process.
    pub fn with_current<T>(access: impl FnOnce(&Process) -> T) -> Option<T> {
        CURRENT.try_with(|current| current.borrow().as_ref().map(access)).ok()?
    }

    #[inline]
    pub fn is_entered() -> bool {
        CURRENT.try_with(|current| current.borrow().is_some()).unwrap_or(false)
    }

    pub fn world(&self) -> &Arc<World> {
        &self.0.world
    }

    pub fn machine(&self) -> usize {
        self.0.machine
    }

    pub fn faults<T>(&self, access: impl FnOnce(&mut Faults) -> T) -> T {
        self.world().faults(self.machine(), access)
    }

    pub fn disk_delay(&self) -> Duration {
        let faults = self.faults(|faults| *faults);
        faults.sync_time + self.world().up_to(faults.disk_delay)
    }

    pub fn spawn(&self, task: BoxFuture<()>) {
        self.world().scheduler.spawn(self, task);
    }

    /// Runs a future in the process, and passes on its panic. Returns `None` if the process is killed first.
    pub async fn run<T: Send + 'static>(&self, future: BoxFuture<T>) -> Option<T> {
        let (mut sender, output) = oneshot::channel();
        self.spawn(Box::pin(async move {
            tokio::select! {
                biased;
                () = sender.closed() => {}
                output = catching(future) => drop(sender.send(output)),
            }
        }));
        output.await.ok().map(|output| output.unwrap_or_else(|panic| resume_unwind(panic)))
    }

    /// From now on the process has no effect on files and sockets, and its tasks take no step.
    pub fn kill(&self) {
        self.0.is_killed.store(true, SeqCst);
        self.tasks().borrow().iter().for_each(|task| self.world().scheduler.wake(*task));
    }

    pub fn is_killed(&self) -> bool {
        self.0.is_killed.load(SeqCst)
    }

    /// Kills the process, and waits until it has released everything.
    pub async fn terminate(&self) {
        self.kill();
        let _ = self.tasks().subscribe().wait_for(BTreeSet::is_empty).await;
    }

    pub(super) fn tasks(&self) -> &watch::Sender<BTreeSet<u64>> {
        &self.0.tasks
    }

    /// Runs code as a part of this process.
    pub(super) fn enter<T>(&self, work: impl FnOnce() -> T) -> T {
        struct Restore(Option<Process>);
        impl Drop for Restore {
            fn drop(&mut self) {
                CURRENT.set(self.0.take());
            }
        }
        let _restore = Restore(CURRENT.replace(Some(self.clone())));
        work()
    }
}

impl fmt::Debug for Process {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Process").field("machine", &self.machine()).finish_non_exhaustive()
    }
}
