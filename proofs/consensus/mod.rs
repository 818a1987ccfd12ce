//! Consensus.

mod multi_paxos;
mod paxos;
mod raft;
