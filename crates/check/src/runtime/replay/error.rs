//! Errors for unreadable or inconsistent recordings.

use crate::runtime::one_line::OneLine;
use crate::runtime::record::form::FORMAT;
use std::fmt;
use std::path::PathBuf;

/// A location in a recording: a file and a line number.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Place {
    /// The file.
    pub file: PathBuf,
    /// The line number, from 1.
    pub line: usize,
}

impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}, line {}", self.file.display(), self.line)
    }
}

/// The reason why recordings cannot be read, or are inconsistent.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Error {
    /// A file cannot be read.
    Unreadable {
        /// The file.
        file: PathBuf,
        /// The operating system's error message.
        reason: String,
    },
    /// A file does not start with a recording header.
    NoRecord {
        /// The file.
        file: PathBuf,
        /// The error in its first line.
        reason: String,
    },
    /// A file has an unsupported format version.
    OtherFormat {
        /// The file.
        file: PathBuf,
        /// The file's format version.
        version: u64,
    },
    /// The files belong to different algorithms, clusters or incarnations, or two of them are the same part.
    Mixed {
        /// The first file that conflicts with the preceding ones.
        file: PathBuf,
        /// The conflict.
        reason: String,
    },
    /// No recording files were found.
    Nothing,
    /// A line is invalid.
    Line {
        /// The location of the line.
        place: Place,
        /// The reason.
        reason: String,
    },
    /// Lines are missing.
    Gap {
        /// The line after the gap.
        place: Place,
        /// The expected line index.
        expected: u64,
        /// The actual line index.
        found: u64,
    },
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Error::Unreadable { file, reason } => write!(f, "cannot read {}: {reason}", file.display()),
            Error::NoRecord { file, reason } => {
                write!(f, "{} is not a node recording: {}", file.display(), OneLine(reason))
            }
            Error::OtherFormat { file, version } => {
                write!(f, "{} has format version {version}; this program supports version {FORMAT}", file.display())
            }
            Error::Mixed { file, reason } => {
                write!(f, "{} conflicts with the preceding files: {}", file.display(), OneLine(reason))
            }
            Error::Nothing => write!(f, "no recording found: expected files that end in .ndjson"),
            Error::Line { place, reason } => write!(f, "{place}: {}", OneLine(reason)),
            Error::Gap { place, expected, found } => {
                write!(f, "{place}: lines are missing: expected line index {expected}, found {found}")
            }
        }
    }
}

impl std::error::Error for Error {}
