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

/// How many servers each side has.
pub const SERVERS: usize = 3;
/// Who leads.
const LEADER: usize = 0;
/// How many commands are proposed together.
pub const BATCHES: [usize; 4] = [1, 16, 256, 4096];

/// The command with this number.
pub fn command(number: u64) -> [u8; 16] {
    let mut bytes = [7; 16];
    bytes[..8].copy_from_slice(&number.to_le_bytes());
    bytes
}

/// Three servers of one side.
pub trait Cluster {
    /// Three servers, one of which has been elected.
    fn new() -> Self;
    /// Has the leader propose commands, delivers all messages, and sees to it that the leader has committed all.
    fn commit(&mut self, commands: Range<u64>);
    /// Sees to it that all servers have the same commands from this one on.
    fn compare(&self, from: u64);
}

/// The median of some measurements.
pub fn median(mut rates: Vec<f64>) -> f64 {
    rates.sort_by(f64::total_cmp);
    rates[rates.len() / 2]
}
