//! The parts of a multiple-writer protocol that [`eager_release`](super::eager_release) and
//! [`lazy_release`](super::lazy_release) share: [`Pages`] with twins and diffs, distributed [`Locks`], and the
//! [`Process`] that executes requests on them. The two algorithms add how and when diffs are sent.

#![doc(alias("twins", "diffs", "multiple-writer protocol"))]

mod locks;
mod pages;
#[cfg(test)]
mod tests;

pub use locks::{Locks, Waiter};
pub use pages::{Diff, Pages};

use crate::event::Data;
use crate::shared_memory::release::{Config, Lock, Operation, Refusal, Request, Response, VALUE_BYTES};
use crate::size;
use stateright::actor::Id;
use std::collections::VecDeque;
use std::hash::Hash;
use std::iter;

/// The local memory, locks and requests of a process. A request for a lock carries a `T`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Process<V, T> {
    /// The local copy of the memory.
    pub pages: Pages<V>,
    /// The local state of the locks.
    pub locks: Locks<T>,
    requests: VecDeque<Request<V>>,
    /// The ID of the acquire or release that the algorithm is working on, and its lock.
    pending: Option<(u64, Lock)>,
}

/// What an algorithm must do for the request that a [`Process`] has just executed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Task<V> {
    /// Indicate this response.
    Respond(Response<V>),
    /// Obtain the lock from another process, and then call [`Process::acquired`].
    Acquire(Lock),
    /// Publish these diffs, and then call [`Process::released`].
    Release(Vec<Diff<V>>),
}

impl<V, T> Default for Process<V, T> {
    fn default() -> Self {
        Process { pages: Pages::default(), locks: Locks::default(), requests: VecDeque::new(), pending: None }
    }
}

impl<V: Data, T> Process<V, T> {
    /// Queues a request.
    pub fn submit(&mut self, request: Request<V>) {
        self.requests.push_back(request);
    }

    /// Returns `true` while an acquire or a release is in progress.
    pub fn is_blocked(&self) -> bool {
        self.pending.is_some()
    }

    /// Executes the next request. Returns `None` if there is none, or if the process is blocked.
    pub fn execute(&mut self, config: &Config, me: Id) -> Option<Task<V>> {
        if self.is_blocked() {
            return None;
        }
        let Request { number, operation } = self.requests.pop_front()?;
        let result = match operation {
            Operation::Read(address) => Ok(self.pages.read(address).cloned()),
            Operation::Write(_, value) if size::of(&value) > VALUE_BYTES => Err(Refusal::TooLarge(size::of(&value))),
            Operation::Write(address, value) => {
                self.pages.write(config, address, value);
                Ok(None)
            }
            Operation::Acquire(lock) if self.locks.is_held(lock) => Err(Refusal::AlreadyHeld(lock)),
            Operation::Acquire(lock) if self.locks.is_free(config, me, lock) => {
                self.locks.hold(lock);
                Ok(None)
            }
            Operation::Acquire(lock) => {
                self.pending = Some((number, lock));
                return Some(Task::Acquire(lock));
            }
            Operation::Release(lock) if self.locks.is_held(lock) => {
                self.pending = Some((number, lock));
                return Some(Task::Release(self.pages.take_diffs(config)));
            }
            Operation::Release(lock) => Err(Refusal::NotHeld(lock)),
        };
        Some(Task::Respond(Response { number, result }))
    }

    /// Completes the pending acquire, and returns its response.
    ///
    /// # Panics
    ///
    /// Panics if the process is not blocked.
    pub fn acquired(&mut self) -> Response<V> {
        let (number, lock) = self.pending.take().expect("an acquire is pending");
        self.locks.hold(lock);
        Response { number, result: Ok(None) }
    }

    /// Completes the pending release. Returns its response, and the process that must be granted the lock, if any.
    ///
    /// # Panics
    ///
    /// Panics if the process is not blocked.
    pub fn released(&mut self) -> (Response<V>, Option<Waiter<T>>) {
        let (number, lock) = self.pending.take().expect("a release is pending");
        (Response { number, result: Ok(None) }, self.locks.release(lock))
    }
}

/// Lazily groups items into batches of at most `bytes`, as estimated by [`size::of`]. A larger item forms a batch
/// alone.
pub fn batches<T: Hash>(items: impl IntoIterator<Item = T>, bytes: u64) -> impl Iterator<Item = Vec<T>> {
    let mut items = items.into_iter().peekable();
    iter::from_fn(move || {
        let first = items.next()?;
        let mut total = size::of(&first);
        let mut fits = |item: &T| {
            total += size::of(item);
            total <= bytes
        };
        Some(iter::once(first).chain(iter::from_fn(|| items.next_if(&mut fits))).collect())
    })
}
