//! What the coordinator and the workers pass on without reading it.

use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::io;
use std::path::{Path, PathBuf};

/// What all tasks of a job have in common.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Plan {
    pub(super) program: String,
    pub(super) output: Output,
    pub(super) is_in_gfs: bool,
}

/// The input or the output of a task.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Data {
    Split(Split),
    Written(Attempt),
    /// The records that were appended to a file in GFS, up to the end of the split.
    Records(Split),
}

impl Data {
    pub(super) fn attempt(&self) -> io::Result<Attempt> {
        match self {
            Data::Written(attempt) => Ok(*attempt),
            Data::Split(_) | Data::Records(_) => {
                Err(io::Error::other("expected the output of a task, but got a split"))
            }
        }
    }
}

/// The lines that begin in a range of a file.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Split {
    pub(super) file: PathBuf,
    pub(super) file_bytes: u64,
    pub(super) start: u64,
    pub(super) end: u64,
}

/// The output directory of a job.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(super) struct Output(pub PathBuf);

/// The unique name of an attempt, and of the file that it writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Attempt {
    pub(super) job: u64,
    pub(super) worker: Id,
    pub(super) number: u64,
}

impl Attempt {
    pub(super) fn file_name(self) -> String {
        format!("attempt-{}-{}", usize::from(self.worker), self.number)
    }

    /// Returns the path of a map's output in its worker's directory.
    pub(super) fn path(self, directory: &Path) -> PathBuf {
        directory.join(format!("job-{}", self.job)).join(self.file_name())
    }
}
