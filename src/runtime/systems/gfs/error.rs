//! The errors of GFS on nodes.

use crate::replication::gfs::{self, InvalidSettings, PathError};
use crate::runtime::{node, store, transport};
use std::path::Path;
use std::{fmt, io};

/// The reason why an operation has failed, or why a node has not started or has stopped.
#[derive(Debug)]
#[non_exhaustive]
pub enum Error {
    /// The path is invalid. Nothing was sent.
    Path(PathError),
    /// The file system has refused the operation on the file with this path, or has not completed it in time.
    File(String, gfs::Error),
    /// The settings are invalid.
    Settings(InvalidSettings),
    /// The cluster has too few nodes, or the node has another role. The message says which.
    Layout(String),
    /// A port cannot be bound, or the node lacks a usable secret.
    Transport(transport::tcp::Error),
    /// The node's storage cannot be created or opened.
    Store(store::disk::Error),
    /// A chunk server cannot use its disk. The message names the file.
    Io(io::Error),
    /// The node has stopped, or has rejected a request.
    Node(node::Error),
}

impl Error {
    /// Returns the file system's reason, if it has refused the operation.
    pub fn reason(&self) -> Option<gfs::Error> {
        if let Error::File(_, reason) = self { Some(*reason) } else { None }
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Error::Path(error) => error.fmt(f),
            Error::File(path, error) => write!(f, "{path:?}: {error}"),
            Error::Settings(error) => error.fmt(f),
            Error::Layout(rule) => rule.fmt(f),
            Error::Transport(error) => error.fmt(f),
            Error::Store(error) => error.fmt(f),
            Error::Io(error) => error.fmt(f),
            Error::Node(error) => error.fmt(f),
        }
    }
}

impl std::error::Error for Error {}

macro_rules! from {
    ($($Variant:ident($Cause:ty)),*) => {$(
        impl From<$Cause> for Error {
            fn from(error: $Cause) -> Self {
                Error::$Variant(error)
            }
        }
    )*};
}

from!(Path(PathError), Settings(InvalidSettings), Transport(transport::tcp::Error), Store(store::disk::Error));
from!(Io(io::Error), Node(node::Error));

/// Returns a function that adds the path to an error.
pub(super) fn at(path: &Path) -> impl Fn(io::Error) -> io::Error {
    move |error| io::Error::new(error.kind(), format!("{}: {error}", path.display()))
}
