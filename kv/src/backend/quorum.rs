//! Tracks whether a quorum of nodes is reachable.

use std::sync::Arc;
use std::time::Duration;
use synod::consensus::raft::Configuration;
use synod::quorum::{ProcessSet, majority};
use synod::runtime::transport::Counters;
use synod::stateright::actor::Id;
use tokio::time::{Instant, sleep_until};

/// The polling interval.
pub const LOOK_AGAIN: Duration = Duration::from_millis(20);

/// The error when no quorum is reachable.
pub const NO_MAJORITY: &str = "cannot reach a majority of the nodes";

/// The nodes that a node can reach.
#[derive(Clone)]
pub struct Reach {
    counters: Arc<Counters>,
    own: Id,
}

impl Reach {
    /// Derives reachability from the transport's counters.
    pub fn new(counters: Arc<Counters>, own: Id) -> Self {
        Reach { counters, own }
    }

    /// Returns `true` if this node and the reachable ones are a majority of `nodes`.
    pub fn is_majority(&self, nodes: usize) -> bool {
        self.counters.reached() + 1 >= majority(nodes)
    }

    /// Returns `true` if this node and the reachable ones are a quorum of `configuration`.
    pub fn is_quorum(&self, configuration: Configuration) -> bool {
        configuration.is_quorum(self.all())
    }

    /// Returns this node's ID.
    pub fn own(&self) -> Id {
        self.own
    }

    /// The node itself, and those that it can reach.
    pub fn all(&self) -> ProcessSet {
        self.others().into_iter().chain([self.own]).collect()
    }

    /// The other nodes that can be reached.
    pub fn others(&self) -> Vec<Id> {
        self.counters.reachable().into_iter().filter(|id| usize::from(*id) < ProcessSet::LIMIT).collect()
    }
}

/// Waits until `hindrance` returns `None`. At the deadline, returns its last result as the error.
pub async fn unhindered(hindrance: impl Fn() -> Option<&'static str>, deadline: Instant) -> Result<(), &'static str> {
    while let Some(hindrance) = hindrance() {
        let now = Instant::now();
        if now >= deadline {
            return Err(hindrance);
        }
        sleep_until(deadline.min(now + LOOK_AGAIN)).await;
    }
    Ok(())
}
