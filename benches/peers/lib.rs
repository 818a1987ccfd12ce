//! Compares Synod's Raft with omnipaxos, raft-rs and openraft: commit throughput and number of allocations.
//!
//! ```text
//! cargo bench -p synod-peers --bench raft                commits per second
//! cargo bench -p synod-peers --bench raft_allocations    allocations for each command and server
//! ```
//!
//! The replicated logs run without I/O: three servers on one thread, in-memory storage, and 16-byte commands.
//!
//! All sides do the same work. A batch of commands is proposed to the leader, and messages are delivered in FIFO order
//! until none remain. The batch counts once the leader has reported all its commands as committed.

pub mod omnipaxos;
pub mod openraft;
pub mod raft_rs;
pub mod synod;

use std::ops::Range;

/// The number of servers in each cluster.
pub const SERVERS: usize = 3;
/// The index of the leader.
const LEADER: usize = 0;
/// The batch sizes: the numbers of commands that are proposed together.
pub const BATCHES: [usize; 4] = [1, 16, 256, 4096];

/// Returns the command with this number.
pub fn command(number: u64) -> [u8; 16] {
    let mut bytes = [7; 16];
    bytes[..8].copy_from_slice(&number.to_le_bytes());
    bytes
}

/// A three-server cluster of one implementation.
pub trait Cluster {
    /// Creates the servers and elects a leader.
    fn new() -> Self;
    /// Proposes `commands` at the leader, delivers all messages, and asserts that the leader has committed them all.
    fn commit(&mut self, commands: Range<u64>);
    /// Asserts that all servers' logs hold the same commands, starting at command `from`.
    fn compare(&self, from: u64);
}

/// Returns the median of `rates`.
pub fn median(mut rates: Vec<f64>) -> f64 {
    rates.sort_by(f64::total_cmp);
    rates[rates.len() / 2]
}
