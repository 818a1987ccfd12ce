//! Errors from constructing a quorum system.

use std::error::Error;
use std::fmt::{self, Display, Formatter};

use super::ProcessSet;

/// The operation that a quorum is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Operation {
    /// A read.
    Read,
    /// A write.
    Write,
}

impl Display for Operation {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Read => "read",
            Self::Write => "write",
        })
    }
}

/// An error from constructing an invalid quorum system.
#[non_exhaustive]
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum QuorumError {
    /// The number of processes is 0 or exceeds [`ProcessSet::LIMIT`].
    Size {
        /// The requested number of processes.
        processes: usize,
    },
    /// A quorum size exceeds the number of processes.
    Unreachable {
        /// The operation that the quorum is for.
        operation: Operation,
        /// The requested quorum size.
        threshold: usize,
        /// The number of processes.
        processes: usize,
    },
    /// The quorum sizes are too small for read and write quorums to intersect.
    Apart {
        /// The read quorum size.
        read: usize,
        /// The write quorum size.
        write: usize,
        /// The number of processes.
        processes: usize,
    },
    /// There are more faulty processes than this kind of quorum tolerates.
    TooManyFaulty {
        /// The number of processes that may be faulty, `f`.
        faulty: usize,
        /// The number of processes, which must be more than `share · f`.
        processes: usize,
        /// The factor of `f` that the number of processes must exceed: 3, or 4 for masking quorums.
        share: usize,
    },
    /// A configuration lists no quorum for an operation, so that operation could never complete.
    NoQuorum {
        /// The operation without a quorum.
        operation: Operation,
    },
    /// A quorum contains a process outside the system.
    Stranger {
        /// The quorum.
        quorum: ProcessSet,
        /// The number of processes in the system.
        processes: usize,
    },
    /// A configuration has a read quorum and a write quorum that do not intersect.
    Disjoint {
        /// The read quorum.
        read: ProcessSet,
        /// The write quorum.
        write: ProcessSet,
    },
}

impl Display for QuorumError {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Size { processes } => {
                write!(f, "cluster size ({processes}) must be between 1 and {}", ProcessSet::LIMIT)
            }
            Self::Unreachable { operation, threshold, processes } => {
                write!(f, "{operation} quorum ({threshold}) must not exceed cluster size ({processes})")
            }
            Self::Apart { read, write, processes } => {
                write!(f, "read quorum ({read}) + write quorum ({write}) must exceed cluster size ({processes})")
            }
            Self::TooManyFaulty { faulty, processes, share } => write!(
                f,
                "cluster size ({processes}) must exceed {share} times the number of faulty processes ({faulty})"
            ),
            Self::NoQuorum { operation } => {
                write!(f, "the configuration has no {operation} quorum: add at least one")
            }
            Self::Stranger { quorum, processes } => {
                write!(f, "the IDs in quorum {quorum:?} must be less than cluster size ({processes})")
            }
            Self::Disjoint { read, write } => {
                write!(f, "read quorum {read:?} and write quorum {write:?} must intersect")
            }
        }
    }
}

impl Error for QuorumError {}
