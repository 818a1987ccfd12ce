//! Errors of on-disk storage. Each message states the remedy.

use super::Owner;
use std::error;
use std::fmt::{self, Display, Formatter};
use std::io;
use std::path::PathBuf;

/// An error of on-disk node storage.
#[derive(Debug)]
#[non_exhaustive]
pub struct Error {
    /// The storage directory.
    pub folder: PathBuf,
    /// The kind of error.
    pub fault: Fault,
}

/// The kinds of error of on-disk node storage.
#[derive(Debug)]
#[non_exhaustive]
pub enum Fault {
    /// The directory, or the storage in it, does not exist.
    #[doc(alias = "NotFound")]
    Vanished,
    /// Storage cannot be created, because the directory is not empty.
    NotEmpty {
        /// An entry of the directory.
        found: PathBuf,
    },
    /// The storage is already open, in this process or another.
    InUse,
    /// The storage belongs to another node, cluster or algorithm.
    Foreign {
        /// The actual owner.
        found: Box<Owner>,
        /// The expected owner.
        wanted: Box<Owner>,
    },
    /// A later version of Synod wrote the storage, in a format that this version does not support.
    Newer {
        /// The storage's format version.
        found: u32,
        /// The latest supported format version.
        known: u32,
    },
    /// A file is corrupt, truncated, or not Synod storage.
    #[doc(alias = "Corrupt")]
    Torn {
        /// The first inconsistency found.
        what: String,
    },
    /// The storage is intact, but its values are not of the requested type.
    Mistyped {
        /// The first decoding error.
        what: String,
    },
    /// The cluster or algorithm name is too long.
    NameTooLong {
        /// The maximum length, in bytes.
        limit: usize,
    },
    /// The value cannot be serialized, or would not survive a [round trip](crate::runtime::round_trip).
    Unwritable {
        /// The reason.
        what: String,
    },
    /// The disk is full, or a quota or file size limit was reached.
    Full(io::Error),
    /// The operating system reported an error.
    Io(io::Error),
    /// An earlier call failed. Reopen the storage to find out which value it holds.
    Stopped,
}

impl Fault {
    pub(super) fn torn(what: impl Into<String>) -> Self {
        Fault::Torn { what: what.into() }
    }
}

impl Display for Error {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "node storage in {}: {}", self.folder.display(), self.fault)
    }
}

impl Display for Fault {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Fault::Vanished => f.write_str(
                "not found; create the storage if this node has never run, but a node that has lost its storage must \
                 not start with an empty one",
            ),
            Fault::NotEmpty { found } => {
                write!(f, "the directory is not empty (it contains {}); use an empty directory", found.display())
            }
            Fault::InUse => f.write_str("in use; is this node already running?"),
            Fault::Foreign { found, wanted } => {
                write!(f, "belongs to {found}, not to {wanted}; use this node's own directory")
            }
            Fault::Newer { found, known } => write!(
                f,
                "format {found} is not supported (the latest is {known}); run the version of Synod that wrote it"
            ),
            Fault::Torn { what } => write!(
                f,
                "damaged ({what}) and left unchanged; replace this node as after a lost disk, or repair the disk"
            ),
            Fault::Mistyped { what } => {
                write!(f, "the stored values have another type ({what}); run the program that wrote them")
            }
            Fault::NameTooLong { limit } => {
                write!(f, "the cluster and algorithm names must be at most {limit} bytes long")
            }
            Fault::Unwritable { what } => write!(f, "cannot save: {what}"),
            Fault::Full(error) if error.kind() == io::ErrorKind::FileTooLarge => {
                write!(f, "a file cannot grow ({error}); raise the file size limit (ulimit -f)")
            }
            Fault::Full(error) => {
                write!(f, "the disk is full ({error}); free some space, and a running node resumes automatically")
            }
            Fault::Io(error) => write!(f, "{error}"),
            Fault::Stopped => f.write_str("closed after an earlier error; restart the node"),
        }
    }
}

impl error::Error for Error {
    fn source(&self) -> Option<&(dyn error::Error + 'static)> {
        Some(&self.fault)
    }
}

impl error::Error for Fault {
    fn source(&self) -> Option<&(dyn error::Error + 'static)> {
        match self {
            Fault::Full(error) | Fault::Io(error) => Some(error),
            _ => None,
        }
    }
}

/// Returns whether more space would end an error.
pub(super) fn is_full(error: &io::Error) -> bool {
    use io::ErrorKind::{FileTooLarge, QuotaExceeded, StorageFull, WriteZero};
    matches!(error.kind(), StorageFull | QuotaExceeded | FileTooLarge | WriteZero)
}

impl From<io::Error> for Fault {
    fn from(error: io::Error) -> Self {
        use io::ErrorKind::{InvalidData, UnexpectedEof};
        match error.kind() {
            _ if is_full(&error) => Fault::Full(error),
            UnexpectedEof => Fault::torn("a file is truncated"),
            InvalidData => Fault::torn(error.to_string()),
            _ => Fault::Io(error),
        }
    }
}

impl From<redb::BackendError> for Fault {
    fn from(error: redb::BackendError) -> Self {
        io::Error::from(error).into()
    }
}

impl From<redb::Error> for Fault {
    fn from(error: redb::Error) -> Self {
        match error {
            redb::Error::Io(error) => error.into(),
            redb::Error::PreviousIo | redb::Error::DatabaseClosed => Fault::Stopped,
            // A single writer of a single table gets other errors only when the content of the file is not what was
            // written.
            other => Fault::torn(other.to_string()),
        }
    }
}
