//! A simulated thread is a real one that runs only while the scheduler polls its task.

use super::Process;
use crate::runtime::env::lock;
use std::cell::OnceCell;
use std::io;
use std::pin::{Pin, pin};
use std::sync::{Arc, Condvar, Mutex, PoisonError};
use std::task::{Context, Poll, Waker};
use std::thread::{Builder, JoinHandle};
use std::time::Duration;

/// The real time after which a world that is not strict goes on without a thread.
const BLOCKED: Duration = Duration::from_secs(1);

thread_local! {
    static CURRENT: OnceCell<Arc<Thread>> = const { OnceCell::new() };
}

struct Thread {
    process: Process,
    /// Whether other tasks run while this thread syncs. Pooled work holds locks meanwhile, so it is atomic.
    is_dedicated: bool,
    state: Mutex<State>,
    changed: Condvar,
}

#[derive(Clone)]
enum State {
    Waiting,
    Running(Waker),
    /// The process was killed, and the thread runs to its end without waiting.
    Released,
    Finished,
}

impl State {
    fn is_running(&mut self) -> bool {
        matches!(self, State::Running(_) | State::Released)
    }
}

impl Thread {
    fn set_if(&self, condition: fn(&State) -> bool, next: State) -> bool {
        let mut state = lock(&self.state);
        let is_set = condition(&state);
        if is_set {
            *state = next;
            drop(state);
            self.changed.notify_all();
        }
        is_set
    }

    /// Waits for the thread's turn. Returns `None` if it was released.
    fn turn(&self) -> Option<Waker> {
        let state = self.changed.wait_while(lock(&self.state), |state| !state.is_running());
        if let State::Running(waker) = &*state.unwrap_or_else(PoisonError::into_inner) {
            Some(waker.clone())
        } else {
            None
        }
    }

    /// Waits for the end of the thread's turn.
    fn end_of_turn(&self) -> State {
        let state = lock(&self.state);
        if self.process.world().is_strict {
            return self.changed.wait_while(state, State::is_running).unwrap_or_else(PoisonError::into_inner).clone();
        }
        let waited = self.changed.wait_timeout_while(state, BLOCKED, State::is_running);
        waited.unwrap_or_else(PoisonError::into_inner).0.clone()
    }
}

/// The task that stands for a thread.
struct Proxy(Arc<Thread>);

impl Future for Proxy {
    type Output = ();

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        let (thread, waker) = (self.0.clone(), context.waker().clone());
        let is_resumed = thread.set_if(|state| matches!(state, State::Waiting), State::Running(waker.clone()));
        let state = if is_resumed { thread.end_of_turn() } else { lock(&thread.state).clone() };
        match state {
            State::Finished => return Poll::Ready(()),
            // A paused clock stands still while a blocking task runs.
            State::Running(_) if is_resumed => drop(tokio::task::spawn_blocking(move || {
                while matches!(thread.end_of_turn(), State::Running(_)) {}
                waker.wake();
            })),
            _ => {}
        }
        Poll::Pending
    }
}

impl Drop for Proxy {
    fn drop(&mut self) {
        self.0.set_if(|state| !matches!(state, State::Finished), State::Released);
        self.0.end_of_turn();
    }
}

pub fn spawn(
    process: Process,
    builder: Builder,
    is_dedicated: bool,
    work: Box<dyn FnOnce() + Send>,
) -> io::Result<JoinHandle<()>> {
    struct Finish(Arc<Thread>);
    impl Drop for Finish {
        fn drop(&mut self) {
            self.0.set_if(|_| true, State::Finished);
        }
    }
    let (state, runtime) = (Mutex::new(State::Waiting), tokio::runtime::Handle::current());
    let thread = Arc::new(Thread { process: process.clone(), is_dedicated, state, changed: Condvar::new() });
    let finish = Finish(thread.clone());
    let handle = builder.spawn(move || {
        let (finish, _clock) = (finish, runtime.enter());
        CURRENT.with(|current| _ = current.set(finish.0.clone()));
        let may_run = finish.0.turn().is_some();
        finish.0.process.enter(|| may_run.then(work));
    })?;
    process.spawn(Box::pin(Proxy(thread)));
    Ok(handle)
}

/// Blocks a simulated thread until the future is ready. Returns `None` if its process is killed.
pub fn block_on<T>(future: impl Future<Output = T>) -> Option<T> {
    let (thread, mut future) = (CURRENT.with(|current| current.get().cloned())?, pin!(future));
    loop {
        let waker = thread.turn().filter(|_| !thread.process.is_killed())?;
        if let Poll::Ready(output) = future.as_mut().poll(&mut Context::from_waker(&waker)) {
            return Some(output);
        }
        thread.set_if(|state| matches!(state, State::Running(_)), State::Waiting);
    }
}

/// Lets time pass, if the caller is a dedicated thread. One that panics may be being joined, and must not wait.
/// Returns whether it has waited to the end.
pub fn sleep(duration: Duration) -> bool {
    let is_dedicated = CURRENT.with(|current| current.get().is_some_and(|thread| thread.is_dedicated));
    is_dedicated && !duration.is_zero() && !std::thread::panicking() && block_on(tokio::time::sleep(duration)).is_some()
}
