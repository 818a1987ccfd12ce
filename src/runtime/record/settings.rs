//! The location and size limits of a recording.

use serde::{Deserialize, Serialize};
use std::num::{NonZeroU64, NonZeroUsize};
use std::path::PathBuf;

/// The location and size limits of a node's recording: the `record` table of a configuration.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
#[non_exhaustive]
pub struct Settings {
    /// The directory for the files, created if missing. Recording is off without it.
    pub directory: Option<PathBuf>,
    /// The file size, in bytes, at which the next file is started. A batch is never split across files.
    pub max_file_bytes: NonZeroU64,
    /// The number of files to keep for this node, across all incarnations. The oldest are deleted.
    pub max_files: NonZeroUsize,
}

impl Default for Settings {
    fn default() -> Self {
        Settings {
            directory: None,
            max_file_bytes: NonZeroU64::new(64 << 20).expect("64 MiB is not 0"),
            max_files: NonZeroUsize::new(16).expect("16 is not 0"),
        }
    }
}
