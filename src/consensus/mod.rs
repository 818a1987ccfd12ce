//! Consensus: processes propose values and decide one of them.
//!
//! | property | meaning |
//! | --- | --- |
//! | agreement | no two processes decide different values |
//! | validity | a value that is decided was proposed |
//! | integrity | a process decides at most once |
//! | termination | every correct process decides eventually |
//!
//! No deterministic algorithm for asynchronous processes that may crash has all four (Fischer, Lynch and Paterson,
//! 1985). The algorithms of this family always keep the first three, and the fourth once the system has become stable, or as long as
//! the broadcast below delivers; [`ben_or`] tosses coins, and keeps it with a probability.

use crate::rename::Rename;
use serde::{Deserialize, Serialize};

pub mod arbiter;
pub mod ben_or;
pub mod first_delivered;
pub mod impatient;
pub mod multi_paxos;
pub mod paxos;
pub mod raft;
pub mod replicated_log;

/// Request: proposes a value.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Propose<V>(pub V);

/// Indication: a value is decided.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Decide<V>(pub V);
