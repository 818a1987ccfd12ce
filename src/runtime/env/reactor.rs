//! A thread that does blocking work, and runs its own tasks in between.
//!
//! Handing each sync to another thread would cost two wakeups, which on a fast disk take as long as the sync. The tasks
//! therefore wait while their thread blocks. If that lasts, a *standby* thread runs them until it returns, so that a
//! slow or hung disk stops no socket and no timer. After a slow sync, it does not wait to see whether the next one is.
//!
//! In a simulation the tasks are those of the process, and run at any point of the blocking work.

use super::simulated::{self, Process};
use super::{Spawner, catching, thread};
use std::cell::Cell;
use std::io;
use std::panic::resume_unwind;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::SeqCst};
use std::sync::{Arc, Weak, mpsc};
use std::thread::{Builder, Thread};
use std::time::{Duration, Instant};
use tokio::runtime::Runtime;
use tokio::sync::{Notify, oneshot};
use tokio_util::sync::{CancellationToken, DropGuard};
use tracing::subscriber::NoSubscriber;
use tracing::{Dispatch, dispatcher};

/// The standby takes over once the thread has blocked for one or two of these periods. It polls a busy thread, because
/// waking it for each sync would be the cost that is to be saved.
const PERIOD: Duration = Duration::from_millis(20);

/// The duration of blocking work beside which two wakeups hardly count.
const SLOW: Duration = Duration::from_millis(2);

/// The number of times after slow work that the standby takes over at once. Not all work is a sync.
const HANDOVERS: u8 = 4;

/// The longest time for which the shutdown of the application's runtime waits for the thread, whose disk may hang.
const EXIT: Duration = Duration::from_secs(1);

/// Spawns tasks on the thread. The thread ends once its work is done, these tasks have ended, and no clone is left.
#[derive(Clone)]
pub struct Tasks(Arc<TasksInner>);

/// A reference that does not keep the thread running.
pub struct WeakTasks(Weak<TasksInner>);

struct TasksInner {
    spawner: Spawner,
    /// Canceled when the application's runtime shuts down, which ends all tasks like its own.
    abandoned: CancellationToken,
    _in_use: Option<DropGuard>,
}

/// The thread's own end. It is `None` in a simulation.
pub struct Reactor<'r>(Option<Real<'r>>);

struct Real<'r> {
    runtime: &'r Runtime,
    presence: &'r Presence,
    standby: Thread,
    abandoned: CancellationToken,
    /// The time at which the thread has last left the runtime.
    left: Cell<Instant>,
    /// The number of further times that the standby takes over at once.
    handovers: Cell<u8>,
}

/// What the standby knows about the thread.
#[derive(Default)]
struct Presence {
    /// The number of times that the thread has left the runtime or returned to it. It is odd while the thread blocks.
    moves: AtomicU64,
    /// The last move at which the standby is to take over at once.
    handover: AtomicU64,
    returned: Notify,
    /// Whether the standby has stopped polling, because the thread was idle.
    is_dormant: AtomicBool,
    has_ended: AtomicBool,
}

/// Starts a thread with this `work`, which must not panic. It must hold no lock that a task takes while it blocks.
pub async fn start(name: String, work: impl FnOnce(&Reactor<'_>) + Send + 'static) -> io::Result<Tasks> {
    start_boxed(name, Box::new(work)).await
}

async fn start_boxed(name: String, work: Box<dyn FnOnce(&Reactor<'_>) + Send>) -> io::Result<Tasks> {
    let abandoned = CancellationToken::new();
    if let Some(process) = Process::current() {
        thread::spawn(name, || work(&Reactor(None)))?;
        return Ok(Tasks(Arc::new(TasksInner { spawner: Spawner::Simulated(process), abandoned, _in_use: None })));
    }
    let unused = CancellationToken::new();
    let in_use = unused.clone().drop_guard();
    let (started, start) = oneshot::channel();
    let (running, exited) = mpsc::channel();
    // A subscriber that the caller has set for its own thread alone must get the events too.
    let subscriber = dispatcher::get_default(|current| (!current.is::<NoSubscriber>()).then(|| current.clone()));
    let application = tokio::runtime::Handle::current();
    let owner =
        Owner { name: name.clone(), application, subscriber, unused: unused.clone(), abandoned: abandoned.clone() };
    Builder::new().name(name).spawn(move || {
        let _running: mpsc::Sender<()> = running;
        owner.run(work, started);
    })?;
    let mut anchor = Anchor { abandoned: abandoned.clone(), exited: Some(exited) };
    tokio::spawn(async move {
        unused.cancelled().await;
        anchor.release();
    });
    let runtime = start.await.map_err(io::Error::other)??;
    Ok(Tasks(Arc::new(TasksInner { spawner: Spawner::Real(runtime), abandoned, _in_use: Some(in_use) })))
}

impl Tasks {
    /// A task that this one spawns with [`spawn`](super::spawn) runs on the thread too, but does not keep it running.
    pub fn spawn(&self, task: impl Future + Send + 'static) {
        let tasks = self.clone();
        let task = Box::pin(task);
        self.0.spawner.spawn(async move { drop(tasks.0.abandoned.run_until_cancelled(task).await) });
    }

    /// Runs a future on the thread, and passes on its panic. Returns `None` if the application's runtime shuts down.
    pub async fn run<T: Send + 'static>(&self, future: impl Future<Output = T> + Send + 'static) -> Option<T> {
        let (sender, output) = oneshot::channel();
        let future = Box::pin(future);
        self.spawn(async move { sender.send(catching(future).await) });
        output.await.ok().map(|output| output.unwrap_or_else(|panic| resume_unwind(panic)))
    }

    pub fn downgrade(&self) -> WeakTasks {
        WeakTasks(Arc::downgrade(&self.0))
    }
}

impl WeakTasks {
    pub fn upgrade(&self) -> Option<Tasks> {
        self.0.upgrade().map(Tasks)
    }
}

impl Reactor<'_> {
    /// Runs the tasks until the future is ready. Returns `None` if the thread must end without it.
    pub fn wait<T>(&self, future: impl Future<Output = T>) -> Option<T> {
        match &self.0 {
            Some(real) => real.block_on(real.abandoned.run_until_cancelled(future)),
            None => simulated::thread::block_on(future),
        }
    }

    /// Runs the tasks that are ready, so that they need not wait for further blocking work.
    pub fn run_ready_tasks(&self) {
        if let Some(real) = &self.0 {
            real.block_on(tokio::task::yield_now());
        }
    }
}

impl Real<'_> {
    fn block_on<T>(&self, future: impl Future<Output = T>) -> T {
        if self.left.get().elapsed() >= SLOW {
            self.handovers.set(HANDOVERS);
        }
        self.presence.on_return();
        // If the standby still has the runtime, tokio polls only this future until it is handed back.
        let output = self.runtime.block_on(future);
        self.leave();
        output
    }

    fn leave(&self) {
        self.left.set(Instant::now());
        let moves = self.presence.moves.fetch_add(1, SeqCst) + 1;
        let hands_over = self.handovers.replace(self.handovers.get().saturating_sub(1)) > 0;
        if hands_over {
            self.presence.handover.store(moves, SeqCst);
        }
        if hands_over || self.presence.is_dormant.load(SeqCst) {
            self.standby.unpark();
        }
    }
}

impl Presence {
    fn on_return(&self) {
        self.moves.fetch_add(1, SeqCst);
        self.returned.notify_one();
    }

    fn stand_by(&self, runtime: &Runtime) {
        let mut seen = 0;
        while !self.has_ended.load(SeqCst) {
            let moves = self.moves.load(SeqCst);
            let has_moved = std::mem::replace(&mut seen, moves) != moves;
            let is_blocking = !moves.is_multiple_of(2);
            if is_blocking && (!has_moved || self.handover.load(SeqCst) == moves) {
                runtime.block_on(self.next_move(moves));
            } else if has_moved {
                std::thread::park_timeout(PERIOD);
            } else {
                self.is_dormant.store(true, SeqCst);
                // A thread that has left before the flag was set has not seen it.
                if self.moves.load(SeqCst) == moves {
                    std::thread::park();
                }
                self.is_dormant.store(false, SeqCst);
            }
        }
    }

    async fn next_move(&self, moves: u64) {
        while self.moves.load(SeqCst) == moves {
            self.returned.notified().await;
        }
    }
}

/// The thread that owns the runtime.
struct Owner {
    name: String,
    application: tokio::runtime::Handle,
    subscriber: Option<Dispatch>,
    unused: CancellationToken,
    abandoned: CancellationToken,
}

impl Owner {
    fn run(self, work: impl FnOnce(&Reactor<'_>), started: oneshot::Sender<io::Result<tokio::runtime::Handle>>) {
        let _subscriber = self.subscriber.as_ref().map(dispatcher::set_default);
        thread::share_pool_of(self.application.clone());
        let runtime = match tokio::runtime::Builder::new_current_thread().enable_all().build() {
            Ok(runtime) => runtime,
            Err(error) => return drop(started.send(Err(error))),
        };
        let presence = Presence::default();
        std::thread::scope(|scope| {
            let stand_by = || {
                let _subscriber = self.subscriber.as_ref().map(dispatcher::set_default);
                thread::share_pool_of(self.application.clone());
                presence.stand_by(&runtime);
            };
            let builder = Builder::new().name(format!("{}-standby", self.name));
            let standby = match builder.spawn_scoped(scope, stand_by) {
                Ok(standby) => standby.thread().clone(),
                Err(error) => return drop(started.send(Err(error))),
            };
            let _ = started.send(Ok(runtime.handle().clone()));
            let real = Real {
                runtime: &runtime,
                presence: &presence,
                standby: standby.clone(),
                abandoned: self.abandoned.clone(),
                left: Cell::new(Instant::now()),
                handovers: Cell::new(0),
            };
            real.leave();
            let reactor = Reactor(Some(real));
            work(&reactor);
            reactor.wait(self.unused.cancelled());
            presence.has_ended.store(true, SeqCst);
            presence.on_return();
            standby.unpark();
        });
        // A blocking task may wait for a disk that hangs.
        runtime.shutdown_background();
    }
}

/// Ends the thread with the application's runtime, which drops its tasks when it shuts down.
struct Anchor {
    abandoned: CancellationToken,
    /// Disconnected when the thread has exited.
    exited: Option<mpsc::Receiver<()>>,
}

impl Anchor {
    fn release(&mut self) {
        self.exited = None;
    }
}

impl Drop for Anchor {
    fn drop(&mut self) {
        if let Some(exited) = self.exited.take() {
            self.abandoned.cancel();
            // The application may reuse the port at once.
            let _ = exited.recv_timeout(EXIT);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::future::pending;

    #[tokio::test]
    async fn tasks_run_on_the_thread_while_it_waits() {
        let (resume, resumed) = oneshot::channel::<()>();
        let (wait, waiting) = oneshot::channel();
        let work = move |reactor: &Reactor<'_>| {
            reactor.wait(async {
                wait.send(std::thread::current().id()).unwrap();
                resumed.await
            });
        };
        let tasks = start("test".into(), work).await.unwrap();
        let thread = waiting.await.unwrap();
        // The standby may have had to begin, and then hands the runtime back.
        while tasks.run(async { std::thread::current().id() }).await != Some(thread) {}
        drop(resume);
    }

    #[tokio::test]
    async fn tasks_and_timers_run_while_the_thread_hangs() {
        let (_hang, hung) = mpsc::channel::<()>();
        let tasks = start("test".into(), move |_| _ = hung.recv()).await.unwrap();
        assert_eq!(tasks.run(async { tokio::time::sleep(PERIOD).await }).await, Some(()));
    }

    #[test]
    fn tasks_end_with_the_runtime_of_the_application() {
        let (alive, ended) = mpsc::channel::<()>();
        let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
        let tasks = runtime.block_on(start("test".into(), |reactor| _ = reactor.wait(pending::<()>()))).unwrap();
        tasks.spawn(async move {
            let _alive = alive;
            pending::<()>().await;
        });
        drop(runtime);
        assert!(ended.recv().is_err());
    }
}
