//! Threads, and the ways in which they wait.

use super::simulated::{Process, thread as simulated};
use super::stack;
use std::cell::RefCell;
use std::io;
use std::sync::Arc;
use std::sync::mpsc::{self, RecvTimeoutError, SendError, TryRecvError};
use std::thread::{Builder, JoinHandle};
use std::time::Duration;
use tokio::runtime::Handle;
use tokio::sync::{Notify, oneshot};
use tokio::time::{sleep, timeout};

thread_local! {
    /// The runtime whose pool does this thread's blocking work, if that is not the current one.
    static POOL: RefCell<Option<Handle>> = const { RefCell::new(None) };
}

/// Lets [`spawn_blocking`] on this thread use the pool of another runtime. Each further thread takes address space.
pub fn share_pool_of(runtime: Handle) {
    POOL.set(Some(runtime));
}

/// Starts a dedicated thread. While it waits or syncs a file, it must hold no lock that another thread takes.
pub fn spawn(name: String, work: impl FnOnce() + Send + 'static) -> io::Result<JoinHandle<()>> {
    spawn_with(Builder::new().name(name), Box::new(work))
}

/// Like [`spawn`], with a stack for deeply nested values.
pub fn spawn_deep(name: String, work: impl FnOnce() + Send + 'static) -> io::Result<JoinHandle<()>> {
    spawn_with(stack::deep().name(name), Box::new(|| stack::enter_deep(work)))
}

fn spawn_with(builder: Builder, work: Box<dyn FnOnce() + Send>) -> io::Result<JoinHandle<()>> {
    match Process::current() {
        None => builder.spawn(work),
        Some(process) => simulated::spawn(process, builder, true, work),
    }
}

/// Starts short blocking work on a pooled thread. The future returns its result, or the reason why it has none.
pub fn spawn_blocking<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> super::BoxFuture<Result<T, String>> {
    let Some(process) = Process::current() else {
        let task = POOL.with_borrow(Clone::clone).unwrap_or_else(Handle::current).spawn_blocking(work);
        return Box::pin(async { task.await.map_err(|error| error.to_string()) });
    };
    simulate_blocking(process, Builder::new(), work)
}

/// Like [`spawn_blocking`], with a stack for deeply nested values.
pub async fn spawn_blocking_deep<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Result<T, String> {
    if let Some(process) = Process::current() {
        return simulate_blocking(process, stack::deep(), || stack::enter_deep(work)).await;
    }
    let runtime = Handle::current();
    let spawned = stack::deep().spawn(move || {
        let _context = runtime.enter();
        stack::enter_deep(work)
    });
    let thread = spawned.map_err(|error| format!("cannot start a thread: {error}"))?;
    spawn_blocking(|| thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))).await
}

fn simulate_blocking<T: Send + 'static>(
    process: Process,
    builder: Builder,
    work: impl FnOnce() -> T + Send + 'static,
) -> super::BoxFuture<Result<T, String>> {
    let ((sender, result), delay) = (oneshot::channel(), process.disk_delay());
    let spawned = simulated::spawn(process, builder, false, Box::new(|| drop(sender.send(work()))));
    Box::pin(async move {
        spawned.map_err(|error| error.to_string())?;
        if !delay.is_zero() {
            sleep(delay).await;
        }
        result.await.map_err(|_| "a blocking task panicked".to_string())
    })
}

/// Blocks until a tokio channel has a value or is closed.
pub fn blocking_recv<T>(channel: &mut tokio::sync::mpsc::Receiver<T>) -> Option<T> {
    match Process::current() {
        None => channel.blocking_recv(),
        Some(_) => simulated::block_on(channel.recv()).flatten(),
    }
}

/// Creates a channel to a thread, like `std::sync::mpsc::channel`.
pub fn channel<T>() -> (Sender<T>, Receiver<T>) {
    let ((sender, receiver), signal) = (mpsc::channel(), Process::current().map(|_| Arc::new(Notify::new())));
    (Sender(sender, signal.clone().map(Signal)), Receiver(receiver, signal))
}

pub struct Sender<T>(mpsc::Sender<T>, Option<Signal>);

pub struct Receiver<T>(mpsc::Receiver<T>, Option<Arc<Notify>>);

/// Wakes a simulated receiver, also after the channel is closed.
struct Signal(Arc<Notify>);

impl Drop for Signal {
    fn drop(&mut self) {
        self.0.notify_one();
    }
}

impl<T> Sender<T> {
    pub fn send(&self, value: T) -> Result<(), SendError<T>> {
        self.0.send(value).inspect(|()| self.1.iter().for_each(|signal| signal.0.notify_one()))
    }
}

impl<T> Receiver<T> {
    pub fn recv_timeout(&self, limit: Duration) -> Result<T, RecvTimeoutError> {
        let Some(signal) = &self.1 else { return self.0.recv_timeout(limit) };
        match simulated::block_on(timeout(limit, self.next(signal))) {
            Some(Ok(Some(value))) => Ok(value),
            Some(Err(_)) => Err(RecvTimeoutError::Timeout),
            Some(Ok(None)) | None => Err(RecvTimeoutError::Disconnected),
        }
    }

    async fn next(&self, signal: &Notify) -> Option<T> {
        loop {
            match self.0.try_recv() {
                Err(TryRecvError::Empty) => signal.notified().await,
                received => return received.ok(),
            }
        }
    }
}
