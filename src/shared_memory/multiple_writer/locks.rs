//! Distributed queue locks.

use crate::shared_memory::release::{Config, Lock};
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::collections::BTreeMap;

/// A process's request for a lock.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Waiter<T> {
    /// The lock.
    pub lock: Lock,
    /// The process that waits for it.
    pub process: Id,
    /// What the algorithm must know about that process to grant the lock.
    pub version: T,
}

/// A process's part of all locks.
///
/// A lock starts at its [manager](Config::manager), and stays with its last holder, which can acquire it again without
/// messages. The manager forwards each request to the previous requester, so the waiting processes form a queue in
/// which each knows its successor.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Locks<T> {
    /// The locks that this process has held or granted.
    status: BTreeMap<Lock, Status>,
    successors: BTreeMap<Lock, Waiter<T>>,
    /// At a lock's manager: the last process that has requested it.
    tails: BTreeMap<Lock, Id>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Status {
    Held,
    Free,
    Elsewhere,
}

impl<T> Default for Locks<T> {
    fn default() -> Self {
        Locks { status: BTreeMap::new(), successors: BTreeMap::new(), tails: BTreeMap::new() }
    }
}

impl<T> Locks<T> {
    /// Returns `true` if the application holds the lock.
    pub fn is_held(&self, lock: Lock) -> bool {
        self.status.get(&lock) == Some(&Status::Held)
    }

    /// Returns `true` if the lock is at this process, `me`, and the application does not hold it.
    pub fn is_free(&self, config: &Config, me: Id, lock: Lock) -> bool {
        self.status.get(&lock).map_or(config.manager(lock) == me, |status| *status == Status::Free)
    }

    /// Returns the request that this process grants when it next releases the lock.
    pub fn successor(&self, lock: Lock) -> Option<&Waiter<T>> {
        self.successors.get(&lock)
    }

    /// At the manager: returns the last process in the lock's queue.
    pub fn tail(&self, config: &Config, lock: Lock) -> Id {
        self.tails.get(&lock).copied().unwrap_or(config.manager(lock))
    }

    /// At the manager: appends a request to the lock's queue. Returns the process to forward it to.
    pub fn enqueue(&mut self, config: &Config, waiter: &Waiter<T>) -> Id {
        let previous = self.tail(config, waiter.lock);
        self.tails.insert(waiter.lock, waiter.process);
        previous
    }

    /// Handles a forwarded request. Returns it if it must be granted now; otherwise the next release returns it.
    pub fn forwarded(&mut self, config: &Config, me: Id, waiter: Waiter<T>) -> Option<Waiter<T>> {
        if self.is_free(config, me, waiter.lock) {
            self.status.insert(waiter.lock, Status::Elsewhere);
            return Some(waiter);
        }
        self.successors.insert(waiter.lock, waiter);
        None
    }

    pub(super) fn hold(&mut self, lock: Lock) {
        self.status.insert(lock, Status::Held);
    }

    pub(super) fn release(&mut self, lock: Lock) -> Option<Waiter<T>> {
        let successor = self.successors.remove(&lock);
        self.status.insert(lock, if successor.is_some() { Status::Elsewhere } else { Status::Free });
        successor
    }
}
