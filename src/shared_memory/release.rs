//! Release consistency: the interface and the settings of [`eager_release`](super::eager_release) and
//! [`lazy_release`](super::lazy_release).
//!
//! Each process reads and writes its own copy of the memory, without messages. A write becomes visible to another
//! process at the latest when that process acquires a lock that the writer released after the write, directly or
//! through a chain of locks. The write then *happens before* the other process's accesses. Two accesses to one address
//! form a *data race* if one is a write and neither happens before the other.
//!
//! | property | meaning |
//! | --- | --- |
//! | mutual exclusion | at most one process holds a lock |
//! | release consistency | a read returns no value that a write which happens before the read has overwritten |
//! | sequential consistency without races | in a run without data races, every read returns the latest write |
//! | termination | every request gets a response, if holders release their locks and the program has no deadlock |
//!
//! `consistency::release` checks a history for the first two, and finds data races.
//!
//! ```
//! use synod::by_hand::Cluster;
//! use synod::shared_memory::lazy_release::LazyRelease;
//! use synod::shared_memory::release::{Config, Operation::*, Request};
//!
//! let mut cluster = Cluster::new(vec![LazyRelease::new(Config::new(2)); 2]);
//! let mut run = |process, operation| {
//!     cluster.request(process, Request { number: 0, operation });
//!     cluster.settle();
//!     cluster.pop_indication(process).unwrap().result
//! };
//! for operation in [Acquire(0), Write(40, 'a'), Release(0)] {
//!     run(0, operation)?;
//! }
//! assert_eq!(run(1, Read(40))?, None); // stale: process 1 has not acquired the lock
//! run(1, Acquire(0))?;
//! assert_eq!(run(1, Read(40))?, Some('a'));
//! # Ok::<(), synod::shared_memory::release::Refusal>(())
//! ```
//!
//! Source: Rudder, *Distributed Systems* (BU CS351, 2025), §2.5.3 and §2.8.

#![doc(alias("release consistency", "DRF-SC"))]

use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::fmt;
use std::num::NonZeroU64;

/// The address of a word. A word holds one value of any type, and is empty until it is first written.
pub type Address = u64;

/// The ID of a lock. Every lock exists from the start, and is not tied to an address.
pub type Lock = u64;

/// The size limit of a value, as estimated by [`size::of`](crate::size::of): 256 MiB, so that it fits into a message.
pub const VALUE_BYTES: u64 = 256 << 20;

/// An operation on the shared memory.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Operation<V> {
    /// Waits for a lock, and for the writes that happen before its last release. Locks are not reentrant.
    Acquire(Lock),
    /// Releases a lock that the process holds.
    Release(Lock),
    /// Reads the local copy of a word.
    Read(Address),
    /// Writes the local copy of a word.
    Write(Address, V),
}

/// Request: an operation. A process executes its requests one at a time, in order.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Request<V> {
    /// A request ID, which is returned in the response.
    pub number: u64,
    /// The operation.
    pub operation: Operation<V>,
}

impl<V> Request<V> {
    /// Returns `true` if `response`, from the same process, is the response to this request.
    pub fn is_answered_by(&self, response: &Response<V>) -> bool {
        self.number == response.number
    }
}

/// Indication: the response to a request.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Response<V> {
    /// The ID of the request.
    pub number: u64,
    /// The value of a read. It is `None` for an empty word, and for the other operations.
    pub result: Result<Option<V>, Refusal>,
}

/// The reason why a request was rejected. A rejected request has no effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Refusal {
    /// The process tried to acquire a lock that it holds.
    AlreadyHeld(Lock),
    /// The process tried to release a lock that it does not hold.
    NotHeld(Lock),
    /// The process tried to write a value of this size, which exceeds [`VALUE_BYTES`].
    TooLarge(u64),
}

impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Refusal::AlreadyHeld(lock) => {
                write!(f, "this process already holds lock {lock}, and locks are not reentrant: release it first")
            }
            Refusal::NotHeld(lock) => write!(f, "this process does not hold lock {lock}: acquire it first"),
            Refusal::TooLarge(bytes) => {
                write!(f, "the value has {bytes} bytes, but the limit is {VALUE_BYTES}: split it over several words")
            }
        }
    }
}

impl std::error::Error for Refusal {}

/// The settings of a process. All processes must use the same number of processes.
#[derive(Clone, Copy, Debug)]
pub struct Config {
    processes: usize,
    page_words: u64,
    message_bytes: u64,
}

impl Config {
    /// Creates the default settings for a group of `processes`: pages of 64 words, and messages of 256 KiB.
    ///
    /// # Panics
    ///
    /// Panics if `processes` is 0.
    pub fn new(processes: usize) -> Self {
        assert!(processes > 0, "processes (0) must be at least 1");
        Config { processes, page_words: 64, message_bytes: 256 << 10 }
    }

    /// Sets the number of words in a page. The first write to a page after a release copies the page.
    pub fn page_words(self, words: NonZeroU64) -> Self {
        Config { page_words: words.get(), ..self }
    }

    /// Sets the size at which diffs are split into several messages, as estimated by [`size::of`](crate::size::of). A
    /// message carries at least one word. Sizes above [`VALUE_BYTES`] count as that limit.
    pub fn max_message_bytes(self, bytes: u64) -> Self {
        Config { message_bytes: bytes.min(VALUE_BYTES), ..self }
    }

    /// Returns the number of processes.
    pub fn processes(&self) -> usize {
        self.processes
    }

    /// Returns the process that manages a lock: the lock's ID modulo the number of processes.
    pub fn manager(&self, lock: Lock) -> Id {
        Id::from((lock % self.processes as u64) as usize)
    }

    /// Returns the addresses of the page that contains `address`.
    pub fn page(&self, address: Address) -> std::ops::RangeInclusive<Address> {
        let first = address - address % self.page_words;
        first..=first.saturating_add(self.page_words - 1)
    }

    /// Returns the size at which diffs are split.
    pub fn message_limit(&self) -> u64 {
        self.message_bytes
    }
}
