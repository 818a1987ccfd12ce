//! The errors of jobs.

use crate::batch::map_reduce::coordinator::{Failure, Refusal};
use crate::runtime::node;
use std::path::{Path, PathBuf};
use std::time::Duration;
use std::{fmt, io};

/// The reason why a job has no output, or why a worker has stopped.
#[derive(Debug)]
#[non_exhaustive]
pub enum Error {
    /// A task has failed in all of its attempts, or the job was [canceled](Failure::is_canceled).
    Failed(Failure),
    /// The job has too many splits, or an invalid number of partitions. It has not started.
    Refused(Refusal),
    /// The split size is 0. The job has not started.
    EmptySplits,
    /// The output directory has the complete output of an earlier job. The job has not started.
    OutputComplete(PathBuf),
    /// The output directory has other files. The job has not started.
    OutputNotEmpty(PathBuf),
    /// Another coordinator has claimed the output directory with this file. The job has not started.
    OutputInUse(PathBuf),
    /// The program's values cannot be read back, for this reason. The job has not started.
    ValueType(String),
    /// The heartbeat interval, which comes first, is 0 or not below the timeout.
    Heartbeat(Duration, Duration),
    /// The node with this ID has the other role.
    WrongRole(usize),
    /// A file cannot be read or written. The message names it.
    Io(io::Error),
    /// The node has stopped, or has rejected a request.
    Node(node::Error),
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Error::Failed(failure) => failure.fmt(f),
            Error::Refused(refusal) => refusal.fmt(f),
            Error::EmptySplits => write!(f, "split_bytes (0) must be at least 1"),
            Error::OutputComplete(path) => {
                write!(f, "output {} has the result of an earlier job: remove it or choose another", path.display())
            }
            Error::OutputNotEmpty(path) => {
                write!(f, "output {} must be an empty directory: empty it or choose another", path.display())
            }
            Error::OutputInUse(claim) => {
                let claim = claim.display();
                write!(f, "another job uses the output: choose another, or remove {claim} if that job is not running")
            }
            Error::Heartbeat(heartbeat, timeout) => {
                write!(
                    f,
                    "heartbeat ({heartbeat:?}) must be above 0 and below timeout ({timeout:?}): use a fifth of it"
                )
            }
            Error::WrongRole(id) => {
                write!(f, "node {id} has the other role: use a Client on node 0, and an Executor on the other nodes")
            }
            Error::ValueType(reason) => f.write_str(reason),
            Error::Io(error) => error.fmt(f),
            Error::Node(error) => error.fmt(f),
        }
    }
}

impl std::error::Error for Error {}

impl From<io::Error> for Error {
    fn from(error: io::Error) -> Self {
        Error::Io(error)
    }
}

impl From<node::Error> for Error {
    fn from(error: node::Error) -> Self {
        Error::Node(error)
    }
}

/// Returns a function that adds the path to an error.
pub(super) fn at(path: &Path) -> impl Fn(io::Error) -> io::Error {
    move |error| io::Error::new(error.kind(), format!("{}: {error}", path.display()))
}
