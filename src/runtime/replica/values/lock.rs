//! The operations on locks, as the log has them. A lease is named by its fencing token.

use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// A request for a lock.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Claim {
    /// A random number, by which a retry finds its lease.
    pub id: u64,
    pub name: Arc<str>,
    pub value: Arc<str>,
}

/// A change of the queues. Earlier releases have these as the commands of a state machine, so the type must not change.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Command {
    Acquire { claim: Claim, ttl_millis: u64, waits: bool },
    Renew { lease: u64 },
    Release { lease: u64 },
    Expire { lease: u64, renewals: u64 },
}

/// A change of the table. Applying it twice does no harm, so it can be repeated if its outcome is unknown.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Change {
    Queue(Command),
    Ages(Vec<Age>),
    /// Refuses further renewals of a lease. With `is_forced`, a holder does not keep the rest of its time.
    Revoke {
        lease: u64,
        is_forced: bool,
    },
    /// Makes all later tokens exceed this one.
    Floor(u64),
}

/// A lower bound on the monotonic time that has passed since a renewal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Age {
    pub lease: u64,
    /// The number of the renewal.
    pub renewals: u64,
    pub millis: u64,
}

/// A change, with the cluster in which it was proposed.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Operation {
    /// The number of restores and recoveries that have led to this cluster.
    pub restores: u64,
    pub change: Change,
}

impl Operation {
    /// Returns its approximate size, in bytes.
    pub fn weight(&self) -> u64 {
        let contents = match &self.change {
            Change::Queue(Command::Acquire { claim, .. }) => claim.name.len() + claim.value.len(),
            Change::Ages(ages) => size_of_val(&ages[..]),
            Change::Queue(_) | Change::Revoke { .. } | Change::Floor(_) => 0,
        };
        contents as u64
    }
}
