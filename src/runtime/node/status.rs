//! A snapshot of a node's status, for monitoring.

use super::suspension::Suspension;
use crate::runtime::transport::Traffic;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering::Relaxed};

/// The status of a node. The fields are read one at a time while the node runs, so they are not an atomic snapshot.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Status {
    /// The name of the cluster.
    pub cluster: String,
    /// The node's ID.
    pub id: usize,
    /// The node's incarnation number.
    pub incarnation: u64,
    /// The number of IDs ever assigned.
    pub processes: usize,
    /// The address of each current process, including this one.
    pub addresses: BTreeMap<usize, String>,
    /// Whether the node is paused because the application is not reading its indications.
    pub stalled: bool,
    /// The details of the suspension, if the node is paused because its storage cannot save.
    pub suspended: Option<Suspension>,
    /// The reason why the node has stopped, if it has.
    pub stopped: Option<String>,
    /// The work that the node has done in this incarnation.
    pub done: Done,
    /// The lengths of the queues, and the numbers of pending calls and timers.
    pub waiting: Waiting,
    /// The counters of the transport.
    pub traffic: Traffic,
}

/// The work that a node has done in this incarnation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Done {
    /// Events handled whose effects have been released.
    pub steps: u64,
    /// Batches of steps whose effects were released together.
    pub batches: u64,
    /// Batches that required a write to storage.
    pub commits: u64,
    /// Messages handled.
    pub received: u64,
    /// Messages passed to the transport.
    pub sent: u64,
    /// Messages rejected because the sender is not a member.
    pub refused: u64,
}

/// The pending work of a node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Waiting {
    /// Received messages waiting to be handled.
    pub messages: usize,
    /// Requests waiting to be handled.
    pub requests: usize,
    /// Indications that the application has not read yet.
    pub indications: usize,
    /// Calls waiting for a response.
    pub calls: usize,
    /// Armed timers.
    pub timers: usize,
}

/// The counters of the node's loop, which other tasks can read at any time.
#[derive(Default)]
pub(super) struct Told {
    pub steps: AtomicU64,
    pub batches: AtomicU64,
    pub commits: AtomicU64,
    pub received: AtomicU64,
    pub sent: AtomicU64,
    pub refused: AtomicU64,
    /// Messages that were taken from the transport's queue and are not handled yet.
    pub taken: AtomicUsize,
    pub calls: AtomicUsize,
    pub timers: AtomicUsize,
    pub stalled: AtomicBool,
}

impl Told {
    pub fn done(&self) -> Done {
        Done {
            steps: self.steps.load(Relaxed),
            batches: self.batches.load(Relaxed),
            commits: self.commits.load(Relaxed),
            received: self.received.load(Relaxed),
            sent: self.sent.load(Relaxed),
            refused: self.refused.load(Relaxed),
        }
    }
}
