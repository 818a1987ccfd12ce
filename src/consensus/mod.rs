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
//! [`raft`] and [`multi_paxos`] agree on a sequence of commands, and share the types in [`replicated_log`]. So does
//! [`pbft`], which tolerates Byzantine replicas.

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

pub use crate::compat::consensus::*;

/// Request: proposes a value.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Propose<V>(pub V);

/// Indication: a value is decided.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Decide<V>(pub V);
