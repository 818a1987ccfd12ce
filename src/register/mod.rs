//! Read/write registers: a single value that is replicated over several processes.
//!
//! Start with [`abd`], which tolerates the crash of a minority. [`read_one`] and [`invalidation`] have local reads,
//! under stronger assumptions. [`signed`] and [`masking`] tolerate Byzantine replicas.
//!
//! A read that overlaps no write returns the last written value. Registers differ in what a read may return while a
//! write is in progress.
//!
//! - A *safe* register returns the last written value if no write is concurrent, and otherwise any value.
//! - A *regular* register returns the last value written before the read began, or that of a concurrent write.
//! - An *atomic* register is regular, and a read never returns an older value than a read that completed before it
//!   began. Each operation appears to take effect at one instant between its request and its response
//!   (linearizability).
//!
//! In the table, (1,N) means one writer and many readers, and (N,N) means many writers and many readers.
//!
//! | register | constructor | writers |
//! | --- | --- | --- |
//! | (1,N) regular | [`abd::Abd::regular`] | one |
//! | (1,N) atomic | [`abd::Abd::one_writer`] | one |
//! | (N,N) atomic | [`abd::Abd::many_writers`] | all |
//! | (1,N) regular, with read repair | [`abd::Abd::repairing`] | one |
//! | atomic, with fast reads | [`abd_fast_reads::AbdFastReads`] | one or all |
//! | (1,N) safe, from binary registers | [`bitwise::Bitwise`] | one |
//! | (1,N) atomic, from (1,1) registers | [`many_readers::ManyReaders`] | one |
//! | (N,N) atomic, from (1,N) registers | [`many_writers::ManyWriters`] | several |
//! | (1,N) regular, with a perfect failure detector | [`read_one::ReadOne`] | one |
//! | (N,N) atomic, with write-invalidate caching | [`invalidation::Invalidation`] | all |
//! | (N,N) atomic, with two-phase locking | [`quorum_locking::QuorumLocking`] | all |
//! | (1,N) regular, with f Byzantine processes of n > 3f | [`signed::Signed`] | one |
//! | (1,N) safe, with f Byzantine processes of n > 4f | [`masking::Masking`] | one |
//!
//! Every regular register is safe. [`consistency`](crate::consistency) has a checker for each of the three semantics.
//!
//! Source: lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), §4.1; Kleppmann, *Distributed Systems*
//! (Cambridge 2021/22), section 7.2, for linearizability.

#![doc(alias("atomic register", "regular register", "safe register"))]

use crate::rename::Rename;
use crate::stack::Keyed;
use serde::{Deserialize, Serialize};
use std::fmt::Debug;

pub mod abd;
pub mod abd_fast_reads;
pub mod bitwise;
pub mod invalidation;
pub mod many_readers;
pub mod many_writers;
pub mod masking;
pub mod quorum_locking;
pub mod read_one;
pub mod signed;

/// A request from the application to a register.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Request<V> {
    /// Reads the register's value.
    Read {
        /// The request ID, which the response repeats. It must be unique among the requests to this process since it
        /// last started.
        number: u64,
    },
    /// Replaces the register's value.
    Write {
        /// The request ID, which the response repeats. It must be unique among the requests to this process since it
        /// last started.
        number: u64,
        /// The new value.
        value: V,
    },
}

/// A register's response to the application. Each request gets exactly one response, which carries the request's
/// number, unless the process crashes.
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
    /// A read completed.
    Value {
        /// The number of the request.
        number: u64,
        /// The register's value; `None` before the first write.
        value: Option<V>,
    },
    /// A write completed.
    Written {
        /// The number of the request.
        number: u64,
    },
    /// The request was rejected. It has had no effect and will have none.
    Refused {
        /// The number of the request.
        number: u64,
        /// Why the request was rejected.
        reason: Refusal,
    },
}

/// The reason why a register rejects a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Refusal {
    /// An earlier request is still pending. A process handles one request at a time.
    Busy,
    /// The request is a write, and this process is not a writer.
    NotTheWriter,
}

impl<V> Request<V> {
    /// Returns the number of the request.
    pub fn number(&self) -> u64 {
        match self {
            Request::Read { number } | Request::Write { number, .. } => *number,
        }
    }

    /// Returns the rejection of this request if the process is busy, or if it is a write and the process may not write.
    /// Returns `None` if the process can accept the request.
    pub fn refusal<W>(&self, is_busy: bool, may_write: bool) -> Option<Indication<W>> {
        let reason = match self {
            _ if is_busy => Refusal::Busy,
            Request::Write { .. } if !may_write => Refusal::NotTheWriter,
            _ => return None,
        };
        Some(Indication::Refused { number: self.number(), reason })
    }

    /// Returns the response to this request, given the register's current `value`.
    pub fn answer(&self, value: Option<V>) -> Indication<V> {
        match *self {
            Request::Read { number } => Indication::Value { number, value },
            Request::Write { number, .. } => Indication::Written { number },
        }
    }

    /// Returns `true` if `indication`, which must come from the same process, is the response to this request.
    pub fn is_answered_by(&self, indication: &Indication<V>) -> bool {
        self.number() == indication.number()
    }
}

impl<V> Indication<V> {
    /// Returns the number of the request that this indication responds to.
    pub fn number(&self) -> u64 {
        match self {
            Indication::Value { number, .. } | Indication::Written { number } | Indication::Refused { number, .. } => {
                *number
            }
        }
    }
}

/// Request: reads or writes the cell identified by a key of type `K`.
pub type Access<K, V> = Keyed<K, Request<V>>;

/// Indication: the response to a cell access.
pub type Accessed<K, V> = Keyed<K, Indication<V>>;

/// Returns the value that an access read. Returns `None` for a write, and for a cell that was never written.
///
/// # Panics
///
/// Panics if the access was rejected. This means that the cells were not configured with the writers that the layer
/// above them needs.
pub fn found<K: Debug, V>(Keyed { key, what }: Accessed<K, V>) -> Option<V> {
    match what {
        Indication::Value { value, .. } => value,
        Indication::Written { .. } => None,
        Indication::Refused { reason, .. } => {
            panic!("cell {key:?} rejected an access ({reason:?}); the cells must allow the writers of the layer above")
        }
    }
}
