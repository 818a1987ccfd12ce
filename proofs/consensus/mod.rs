//! Consensus.

mod ben_or;
mod multi_paxos;
mod paxos;
mod pbft;
mod raft;
