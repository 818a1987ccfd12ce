//! Runs the tasks of all processes within one tokio task, in an order that the seed chooses.
//!
//! The ready tasks are a set, because tokio's `watch` wakes its receivers in a random order.

use super::{Process, World};
use crate::runtime::env::panic_message;
use crate::runtime::env::{BoxFuture, lock};
use std::collections::{BTreeMap, BTreeSet};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::pin::Pin;
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll, Wake, Waker};
use std::time::Duration;
use tokio::time::{Instant, Sleep, sleep_until};

/// The number of steps after which tokio's other tasks get a turn.
const BATCH: usize = 1024;

/// The number of steps at one instant that count as a livelock.
const LIVELOCK: u64 = 1_000_000;

#[derive(Default)]
pub(super) struct Scheduler {
    tasks: Mutex<Tasks>,
    ready: Arc<Mutex<Ready>>,
}

#[derive(Default)]
struct Tasks {
    by_id: BTreeMap<u64, Task>,
    created: u64,
    has_executor: bool,
}

#[derive(Default)]
struct Ready {
    tasks: BTreeSet<u64>,
    executor: Option<Waker>,
}

struct Task {
    process: Process,
    future: BoxFuture<()>,
    waker: Waker,
    pause: Option<Pin<Box<Sleep>>>,
}

struct Wakeup(Arc<Mutex<Ready>>, u64);

impl Wake for Wakeup {
    fn wake(self: Arc<Self>) {
        lock(&self.0).insert(self.1);
    }
}

impl Ready {
    fn insert(&mut self, task: u64) {
        self.tasks.insert(task);
        self.executor.take().into_iter().for_each(Waker::wake);
    }
}

impl Scheduler {
    pub fn spawn(&self, process: &Process, future: BoxFuture<()>) {
        let mut tasks = lock(&self.tasks);
        tasks.created += 1;
        let (id, had_executor) = (tasks.created, std::mem::replace(&mut tasks.has_executor, true));
        let waker = Arc::new(Wakeup(self.ready.clone(), id)).into();
        tasks.by_id.insert(id, Task { process: process.clone(), future, waker, pause: None });
        process.tasks().send_modify(|tasks| _ = tasks.insert(id));
        drop(tasks);
        self.wake(id);
        if !had_executor {
            let world = process.world().clone();
            tokio::spawn(tokio::task::unconstrained(Executor { world, now: Duration::ZERO, steps: 0, is_done: false }));
        }
    }

    pub fn wake(&self, task: u64) {
        lock(&self.ready).insert(task);
    }
}

impl Task {
    fn poll(&mut self) -> Poll<()> {
        let Task { process, future, waker, pause } = self;
        if process.is_killed() {
            return Poll::Ready(());
        }
        let mut context = Context::from_waker(waker);
        if let Some(end) = process.faults(|faults| faults.paused_until).filter(|end| *end > Instant::now()) {
            std::task::ready!(pause.insert(Box::pin(sleep_until(end))).as_mut().poll(&mut context));
        }
        process.enter(|| catch_unwind(AssertUnwindSafe(|| future.as_mut().poll(&mut context)))).unwrap_or_else(
            |panic| {
                process.world().failure.get_or_init(|| format!("a task panicked: {}", panic_message(&*panic)));
                Poll::Ready(())
            },
        )
    }

    fn finish(self, id: u64) {
        self.process.enter(|| drop(self.future));
        self.process.tasks().send_modify(|tasks| _ = tasks.remove(&id));
    }
}

/// Runs until there are no tasks.
struct Executor {
    world: Arc<World>,
    now: Duration,
    /// The number of steps at `now`.
    steps: u64,
    is_done: bool,
}

impl Executor {
    fn choose(&self, context: &Context<'_>) -> Option<u64> {
        let mut ready = lock(&self.world.scheduler.ready);
        if ready.tasks.is_empty() {
            ready.executor = Some(context.waker().clone());
            return None;
        }
        let id = *ready.tasks.iter().nth(self.world.below(ready.tasks.len()))?;
        ready.tasks.take(&id)
    }

    fn step(&mut self, id: u64) {
        let Some(mut task) = lock(&self.world.scheduler.tasks).by_id.remove(&id) else { return };
        self.world.record(&id.to_le_bytes());
        self.steps += 1;
        if self.world.is_strict && self.steps > LIVELOCK {
            self.world.failure.get_or_init(|| format!("tasks spin without waiting: {LIVELOCK} steps at one instant"));
            task.process.kill();
        }
        match task.poll() {
            Poll::Ready(()) => task.finish(id),
            Poll::Pending => _ = lock(&self.world.scheduler.tasks).by_id.insert(id, task),
        }
    }
}

impl Future for Executor {
    type Output = ();

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        let (now, executor) = (self.world.elapsed(), self.get_mut());
        if now != executor.now {
            (executor.now, executor.steps) = (now, 0);
            executor.world.record(&now.as_nanos().to_le_bytes());
        }
        for _ in 0..BATCH {
            let Some(id) = executor.choose(context) else {
                let mut tasks = lock(&executor.world.scheduler.tasks);
                executor.is_done = tasks.by_id.is_empty();
                tasks.has_executor = !executor.is_done;
                return if executor.is_done { Poll::Ready(()) } else { Poll::Pending };
            };
            executor.step(id);
        }
        context.waker().wake_by_ref();
        Poll::Pending
    }
}

/// The end of the runtime kills all processes.
impl Drop for Executor {
    fn drop(&mut self) {
        if self.is_done {
            return;
        }
        loop {
            let mut tasks = lock(&self.world.scheduler.tasks);
            let Some((id, task)) = tasks.by_id.pop_first() else { return tasks.has_executor = false };
            drop(tasks);
            task.process.kill();
            task.finish(id);
        }
    }
}
