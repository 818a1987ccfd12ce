//! The client-side state of a read or write.

use super::answers::Answers;
use super::version::Version;
use crate::quorum::ProcessSet;
use crate::register::Request;
use crate::rename::Rename;
use serde::{Deserialize, Serialize};

/// A pending read or write.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Operation<V> {
    /// The application's request.
    pub request: Request<V>,
    /// The current phase.
    pub phase: Phase<V>,
}

/// The phase of a pending operation.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub enum Phase<V> {
    /// Phase 1 (query): the process waits for replies from a read quorum to learn the latest version.
    Asking {
        /// The replies received so far.
        answers: Answers<V>,
    },
    /// Phase 2 (write or write-back): the process waits until a write quorum has stored the version.
    Storing {
        /// The version being stored.
        version: Version<V>,
        /// The processes that hold the version, or a later one.
        holders: ProcessSet,
    },
}

/// The ID of a query. A process never reuses one, even after a restart.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Query {
    /// The incarnation of the querying process: the number of times that it has started.
    pub incarnation: u64,
    /// The sequence number of the query within that incarnation, starting at 1.
    pub number: u64,
}
