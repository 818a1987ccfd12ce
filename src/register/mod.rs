//! Read/write registers: a single value that is replicated over several processes.
//!
//! A read that overlaps no write returns the value that was written last. Registers differ in what a read may return
//! while a write is under way.
//!
//! - A *safe* register returns the last written value if no write is concurrent, and otherwise any value.
//! - A *regular* register returns the last value written before the read began, or that of a concurrent write.
//! - An *atomic* register is regular, and a read never returns an older value than a read that ended before it began.
//!   Each operation appears to take effect at one instant between its request and its response (linearizability).
//!
//! | register | constructor | writers |
//! | --- | --- | --- |
//! | (1,N) regular | [`abd::Abd::regular`] | one |
//! | (1,N) atomic | [`abd::Abd::one_writer`] | one |
//! | (N,N) atomic | [`abd::Abd::many_writers`] | everyone |
//! | (1,N) regular, with read repair | [`abd::Abd::repairing`] | one |
//! | atomic, with cheaper reads | [`announcing::Announcing`] | one, or everyone |
//! | (1,N) atomic, from (1,1) cells | [`many_readers::ManyReaders`] | one |
//! | (N,N) atomic, from (1,N) cells | [`many_writers::ManyWriters`] | several |
//! | (1,N) regular, on a perfect detector | [`read_one::ReadOne`] | one |
//! | (N,N) atomic, with caches | [`invalidation::Invalidation`] | everyone |
//! | (N,N) atomic, by locks | [`locked::Locked`] | everyone |
//! | (1,N) regular, where less than a third lie | [`signed::Signed`] | one |
//! | (1,N) safe, where less than a quarter lie | [`masking::Masking`] | one |
//!
//! Every regular register is safe. [`consistency`](crate::consistency) has a checker for each of the three.
//!
//! Source: lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), §4.1; Kleppmann, *Distributed Systems*
//! (Cambridge 2021/22), section 7.2, for linearizability.

#![doc(alias("atomic register", "regular register", "safe register"))]

use crate::rename::Rename;
use serde::{Deserialize, Serialize};

pub mod abd;
pub mod announcing;
pub mod invalidation;
pub mod locked;
pub mod many_readers;
pub mod many_writers;
pub mod masking;
pub mod read_one;
pub mod signed;

/// A request of an application to a register.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Request<V> {
    /// Reads the register's value.
    Read {
        /// The number that names the request in its answer, unique among the requests to this process since it last
        /// started.
        number: u64,
    },
    /// Replaces the register's value.
    Write {
        /// The number that names the request in its answer, unique among the requests to this process since it last
        /// started.
        number: u64,
        /// The new value.
        value: V,
    },
}

/// An indication of a register to its application. Each request is answered once, by its number, unless the process
/// crashes.
///
/// ```
/// use synod::register::{Indication, Request};
///
/// let request = Request::Write { number: 2, value: "new" };
/// assert!(request.is_answered_by(&Indication::Written { number: 2 }));
/// assert!(!request.is_answered_by(&Indication::Written { number: 1 }));
/// ```
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Indication<V> {
    /// A read has ended.
    Value {
        /// The number of the request.
        number: u64,
        /// The register's value; `None` before the first write.
        value: Option<V>,
    },
    /// A write has ended.
    Written {
        /// The number of the request.
        number: u64,
    },
    /// The request has had no effect, and will have none.
    Refused {
        /// The number of the request.
        number: u64,
        /// The reason of the refusal.
        reason: Refusal,
    },
}

/// The reason why a register refuses a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Refusal {
    /// The process has not answered an earlier request yet. It handles one at a time.
    Busy,
    /// Only another process may write.
    NotTheWriter,
}

impl<V> Request<V> {
    /// Returns the number of the request.
    pub fn number(&self) -> u64 {
        match self {
            Request::Read { number } | Request::Write { number, .. } => *number,
        }
    }

    /// Returns the answer of a process that cannot take the request: because it is busy, or because it may not write.
    pub fn refusal<W>(&self, is_busy: bool, may_write: bool) -> Option<Indication<W>> {
        let reason = match self {
            _ if is_busy => Refusal::Busy,
            Request::Write { .. } if !may_write => Refusal::NotTheWriter,
            _ => return None,
        };
        Some(Indication::Refused { number: self.number(), reason })
    }

    /// Returns the answer to the request, when the register has this value.
    pub fn answer(&self, value: Option<V>) -> Indication<V> {
        match *self {
            Request::Read { number } => Indication::Value { number, value },
            Request::Write { number, .. } => Indication::Written { number },
        }
    }

    /// Returns whether an indication of the same process answers this request.
    pub fn is_answered_by(&self, indication: &Indication<V>) -> bool {
        self.number() == indication.number()
    }
}

impl<V> Indication<V> {
    /// Returns the number of the request that the indication answers.
    pub fn number(&self) -> u64 {
        match self {
            Indication::Value { number, .. } | Indication::Written { number } | Indication::Refused { number, .. } => {
                *number
            }
        }
    }
}
