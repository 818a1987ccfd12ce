//! Consensus: processes propose values and decide on one of them.
//!
//! | property | meaning |
//! | --- | --- |
//! | agreement | no two processes decide different values |
//! | validity | a decided value was proposed |
//! | integrity | a process decides at most once |
//! | termination | every correct process eventually decides |
//!
//! No deterministic algorithm for asynchronous processes that may crash satisfies all four (the FLP result: Fischer,
//! Lynch and Paterson, 1985). The algorithms here always satisfy the first three. They terminate once the system is
//! stable, or as long as the underlying broadcast delivers. [`ben_or`] is randomized, and terminates probabilistically.
//!
//! | algorithm | decides | progress needs | restarts | choose it for |
//! | --- | --- | --- | --- | --- |
//! | [`raft`] | a log | a majority | yes | most services; only it changes its members |
//! | [`multi_paxos`] | a log | a read and a write quorum | yes | quorums other than majorities |
//! | [`pbft`] | a log | 2f+1 of 3f+1 replicas | if durable | replicas that may be Byzantine |
//! | [`paxos`] | one value | a read and a write quorum | yes | one decision; add [`proposal_retry`] |
//! | [`ben_or`] | one bit | a majority | no | progress without a leader or timeouts |
//! | [`first_delivered`] | one value | total order broadcast | no | a system that has such a broadcast |
//! | [`arbiter`] | one value | the arbiter | no | model checking the layer above in few states |
//!
//! The three logs share the types in [`replicated_log`]. To replicate an application's state on Raft or Multi-Paxos,
//! start with [`Replicated`](crate::runtime::Replicated) (feature `runtime`). [Zab](crate::broadcast::zab) and
//! [Viewstamped Replication](crate::broadcast::viewstamped) also agree on a log, and have the interface of a broadcast.

use crate::rename::Rename;
use serde::{Deserialize, Serialize};

pub mod arbiter;
pub mod ben_or;
pub mod first_delivered;
pub mod multi_paxos;
pub mod paxos;
pub mod pbft;
pub mod proposal_retry;
pub mod raft;
pub mod replicated_log;

/// Request: proposes a value.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Propose<V>(pub V);

/// Indication: a value is decided.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Decide<V>(pub V);
