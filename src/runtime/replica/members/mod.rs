//! The desired membership of the cluster, which is replicated data.
//!
//! - **Thread:** the node's, which applies each change in the order of the log.
//! - **Invariant:** a change that is refused has no effect, and every change leaves a voter.

pub mod healing;
pub mod reuse;
pub mod roster;

pub(crate) const FIXED_MEMBERS: &str = "Multi-Paxos does not support membership changes; use Raft";
