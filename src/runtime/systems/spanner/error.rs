//! The errors of servers and clients.

use crate::runtime::store::disk;
use crate::runtime::{clock, node};
use crate::transaction::spanner::{self, ConfigError};
use std::fmt;

/// The reason why a server or client failed to start, or why an operation failed.
#[derive(Debug)]
#[non_exhaustive]
pub enum Error {
    /// The database refused or aborted the operation.
    Transaction(spanner::Error),
    /// The client's clock has no acceptable bound. The operation had no effect.
    Clock(clock::Error),
    /// The node could not start, or has stopped. A commit that fails so may or may not have taken effect.
    Node(node::Error),
    /// The process ID does not suit the role.
    Config(ConfigError),
    /// Some servers have no address.
    Addresses {
        /// The number of addresses.
        addresses: usize,
        /// The number of servers.
        servers: usize,
    },
    /// The server's directory could not be created or opened.
    Storage(disk::Error),
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Error::Transaction(error) => error.fmt(f),
            Error::Clock(error) => error.fmt(f),
            Error::Node(error) => error.fmt(f),
            Error::Config(error) => error.fmt(f),
            Error::Addresses { addresses, servers } => {
                write!(f, "the number of addresses ({addresses}) must be at least that of the servers ({servers})")
            }
            Error::Storage(error) => error.fmt(f),
        }
    }
}

impl std::error::Error for Error {}

impl From<spanner::Error> for Error {
    fn from(error: spanner::Error) -> Self {
        Error::Transaction(error)
    }
}

impl From<node::Error> for Error {
    fn from(error: node::Error) -> Self {
        Error::Node(error)
    }
}
