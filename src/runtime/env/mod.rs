//! The runtime's access to tasks, threads, files, sockets, the date and randomness.
//!
//! Each function uses the operating system, unless its caller runs in a [simulated process](simulated::Process).
//! Monotonic time is `tokio::time`, which a simulation pauses, or a [`Clock`] where its rate matters.
//!
//! A simulation is deterministic only if the code in it uses nothing else. In particular, every `select!` must be
//! `biased`, and no effect may depend on the order of a hash map.
//!
//! The scheduler is our own, because turmoil runs no threads and cannot run within a test's runtime.

mod clock;
pub(super) mod fs;
pub(super) mod invariant;
mod milestone;
pub(super) mod net;
pub(super) mod private;
pub(super) mod reactor;
pub(super) mod simulated;
pub(super) mod stack;
pub(super) mod thread;
mod tunable;

pub(super) use clock::Clock;
pub(super) use invariant::invariant;
pub(super) use milestone::Milestone;
pub(super) use tunable::{Redundancy, Tunable};

use simulated::Process;
use std::any::Any;
use std::fs::File;
use std::future::poll_fn;
use std::hash::{BuildHasher, RandomState};
use std::io::{self, Read};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::pin::{Pin, pin};
use std::sync::{LazyLock, Mutex, MutexGuard, PoisonError};
use std::task::Poll;
use std::time::{Duration, UNIX_EPOCH};

pub(super) type BoxFuture<T> = Pin<Box<dyn Future<Output = T> + Send>>;

/// Spawns tasks in the environment in which it was created, from any thread.
pub(super) enum Spawner {
    Real(tokio::runtime::Handle),
    Simulated(Process),
}

impl Spawner {
    pub fn current() -> Self {
        Process::current().map_or_else(|| Spawner::Real(tokio::runtime::Handle::current()), Spawner::Simulated)
    }

    pub fn spawn(&self, task: impl Future + Send + 'static) {
        let task = Box::pin(async move { drop(task.await) }) as BoxFuture<()>;
        match self {
            Spawner::Real(runtime) => drop(runtime.spawn(task)),
            Spawner::Simulated(process) => process.spawn(task),
        }
    }
}

pub(super) fn spawn(task: impl Future + Send + 'static) {
    Spawner::current().spawn(task);
}

/// Returns the future's output, or its panic.
pub(super) async fn catching<T>(mut future: impl Future<Output = T> + Unpin) -> std::thread::Result<T> {
    poll_fn(|context| match catch_unwind(AssertUnwindSafe(|| Pin::new(&mut future).poll(context))) {
        Ok(poll) => poll.map(Ok),
        Err(panic) => Poll::Ready(Err(panic)),
    })
    .await
}

/// Returns the message of a panic.
pub(super) fn panic_message(panic: &(dyn Any + Send)) -> String {
    let text = panic.downcast_ref::<&str>().copied().or(panic.downcast_ref::<String>().map(String::as_str));
    text.unwrap_or("(the panic payload is not a string)").to_string()
}

/// Returns the first output. The futures take turns in being polled first, so that neither can starve the other.
pub(super) async fn race<T>(a: impl Future<Output = T> + Send, b: impl Future<Output = T> + Send) -> T {
    let (a, b) = (pin!(a), pin!(b));
    let mut futures: [Pin<&mut (dyn Future<Output = T> + Send)>; 2] = [a, b];
    poll_fn(|context| {
        futures.reverse();
        futures.iter_mut().map(|future| future.as_mut().poll(context)).find(Poll::is_ready).unwrap_or(Poll::Pending)
    })
    .await
}

pub(super) fn random() -> u64 {
    Process::current().map_or_else(|| RandomState::new().hash_one(0), |process| process.world().random())
}

/// Returns the time since the Unix epoch.
pub(super) fn unix_time() -> Duration {
    match Process::current() {
        None => UNIX_EPOCH.elapsed().unwrap_or_default(),
        Some(process) => process.world().unix_time(process.machine()),
    }
}

/// Returns the most memory that the process may use, in bytes. Every simulated machine has 16 GiB.
pub(super) fn memory_limit() -> u64 {
    if Process::current().is_some() { 16 << 30 } else { synod_platform::memory::limit() }
}

/// Returns a checksum of the running executable, or a random number if it cannot be read. The first call blocks.
pub(super) fn executable() -> u32 {
    fn checksum() -> io::Result<u32> {
        // A deployment may have replaced the file at the executable's path.
        let mut file = File::open("/proc/self/exe").or_else(|_| File::open(std::env::current_exe()?))?;
        let (mut hasher, mut buffer) = (crc32fast::Hasher::new(), vec![0; 1 << 16]);
        while let length @ 1.. = file.read(&mut buffer)? {
            hasher.update(&buffer[..length]);
        }
        Ok(hasher.finalize())
    }
    static CHECKSUM: LazyLock<u32> = LazyLock::new(|| checksum().unwrap_or_else(|_| random() as u32));
    if Process::current().is_some() { 0 } else { *CHECKSUM }
}

/// Returns whether the caller runs in a simulated process. Without the feature `simulation` it is always `false`, so
/// that invariants and tunable constants cost nothing.
#[inline]
pub(super) fn is_simulated() -> bool {
    cfg!(feature = "simulation") && Process::is_entered()
}

/// Returns `true` while a simulated process winds down after a crash. It must then leave real files alone.
pub(super) fn is_killed() -> bool {
    Process::with_current(Process::is_killed).unwrap_or(false)
}

pub(super) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
