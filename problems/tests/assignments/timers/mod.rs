//! Correct solutions that differ from the library's. Each acts on a timer, and has a counter that grows forever.

pub mod causal_broadcast;
pub mod or_set;
pub mod paxos;
pub mod perfect_links;
pub mod raft;
pub mod register;
pub mod two_phase_commit;
pub mod uniform_broadcast;
