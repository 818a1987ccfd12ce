//! State machine replication: one handle for [Raft](crate::consensus::raft) or
//! [Multi-Paxos](crate::consensus::multi_paxos), with TCP and on-disk storage.
//!
//! [`Replica::open`] starts a replica of an in-memory [`StateMachine`](crate::consensus::replicated_log::StateMachine),
//! and [`Replica::open_on_disk`] starts one of a [`DiskStateMachine`]. Any replica accepts
//! [proposals](Replica::propose) and linearizable [reads](Replica::read). There is nothing to poll or drain.
//!
//! ```
//! use synod::runtime::replica::{Options, Replica};
//! # #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
//! # struct Counter(u64);
//! # impl synod::consensus::replicated_log::StateMachine for Counter {
//! #     type Command = u64;
//! #     type Output = u64;
//! #     type Part = u64;
//! #     fn apply(&mut self, by: &u64) -> u64 { self.0 += by; self.0 }
//! #     fn snapshot(&self) -> Vec<u64> { vec![self.0] }
//! #     fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p u64>) { self.0 = parts.sum() }
//! # }
//!
//! # #[tokio::main(flavor = "current_thread")]
//! # async fn main() -> Result<(), Box<dyn std::error::Error>> {
//! # let (temporary, id, addresses) = (tempfile::tempdir()?, 0, ["127.0.0.1:0"]);
//! # let directory = temporary.path();
//! let counter = Replica::open(Counter(0), Options::new(directory, id, addresses)).await?;
//! assert_eq!(counter.propose(5).await?, 5);
//! assert_eq!(counter.read(0).await?, 5);
//! counter.shutdown().await?;
//! # Ok(())
//! # }
//! ```
//!
//! # Guarantees
//!
//! A successful proposal is applied exactly once, in the same order on all replicas. A failed one reports [whether it
//! was applied](Error::outcome). The outcome is unknown only if the replica that accepted the proposal stops, or loses
//! contact with the majority for longer than the timeout. To retry such a command safely, give it an ID that the state
//! machine remembers.
//!
//! A state machine must be deterministic, and must not panic on any command: every replica would stop at that command,
//! at every start. A panic in a query fails only that call.
//!
//! Commands and snapshots are encoded as [`round_trip`](super::round_trip) describes. A command that cannot be decoded
//! again is refused. A replica stops rather than write such a snapshot, or ignore the end of a command or snapshot part
//! that a newer version of the program has written. Its log is intact, so a corrected program can take over.
//!
//! # Lost disks
//!
//! A replica that has lost its directory, or runs on an old copy, has forgotten its votes and must not participate
//! again. Replicas record one another's storage IDs, and such a replica fails with [`Error::LostState`]: in `open` if
//! the directory is empty and a peer is reachable, and otherwise when it first reaches a peer that has evidence of the
//! loss.
//!
//! - An empty directory is detected unless all other founders (the cluster's initial members) have lost theirs too. To
//!   ensure this, a new cluster starts only once all founders have connected to one another. A replica that joins later
//!   must connect to a majority of the others.
//! - An old copy is detected by any peer that has seen a later state. Peers record that about once a second. The copy
//!   goes undetected while it reaches only peers that have been down since it was made, so never restore a single
//!   replica from a backup.
//!
//! To recover, [remove](Replica::remove) the replica and [add](Replica::add_voter) one with a new ID.
//!
//! # What is checked
//!
//! The engines are the model-checked actors, unchanged. They provide ordering, deduplication of proposals, reads, log
//! compaction and joint consensus. The code of this module, including snapshot transfer for on-disk state machines, is
//! tested on real nodes and is not model-checked.

mod applied;
mod call;
mod directory;
mod disk;
mod driver;
mod encoding;
mod engine;
mod error;
mod handle;
mod host;
mod leadership;
mod machine;
mod members;
mod open;
mod options;
mod progress;
mod shared;
mod transfer;

pub use applied::{Applied, Entry, Lagged};
pub use disk::DiskStateMachine;
pub use error::{Error, MachineError, Outcome};
pub use handle::Replica;
pub use members::Member;
// Public for the key-value server alone.
#[doc(hidden)]
pub use members::next_configuration;
pub use options::{Engine, Options};

/// The maximum size of an encoded command or query, in bytes: 1 MiB.
pub const COMMAND_LIMIT: usize = 1 << 20;
