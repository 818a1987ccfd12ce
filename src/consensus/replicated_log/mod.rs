//! Replicated log: the building blocks of state machine replication that do not depend on a consensus protocol.
//!
//! [Raft](super::raft) and [Multi-Paxos](super::multi_paxos) are built from these types, and chain and primary-backup
//! [replication](crate::replication) use some of them. An application implements [`StateMachine`], sends a [`Request`]
//! to any server and receives an [`Indication`] in response. The other types are for code that implements or inspects
//! a protocol.
//!
//! | module or type | contents |
//! | --- | --- |
//! | [`log`] | a log that is cheap to clone, and Raft's log matching rule |
//! | [`configuration`] | voters, learners and their quorums, including joint configurations |
//! | [`operations`] | creating, weighing and applying entries |
//! | [`proposal_order`] | sequence numbers that order and deduplicate the proposals of each server |
//! | [`client_sessions`] | client sessions, which apply a retried command only once |
//! | [`snapshot`] | snapshots, and their transfer to a follower in parts |
//! | [`compaction`] | when to take a snapshot, and how much of the log to discard |
//! | [`Durable`] | the state that must survive a crash |
//! | [`Proposals`] | a server's pending proposals |
//! | [`Reads`], [`Rounds`] | pending linearizable reads, and the ReadIndex rounds that confirm them |

#![doc(alias("state machine replication", "SMR"))]

pub mod client_sessions;
pub mod compaction;
pub mod configuration;
pub mod log;
pub mod operations;
pub mod proposal_order;
pub mod snapshot;

// Flow control. Public only because mutants of the protocols are compiled outside this crate: not a stable interface.
#[doc(hidden)]
pub mod catch_up;
#[doc(hidden)]
pub mod forwarding;
#[doc(hidden)]
pub mod limits;
#[doc(hidden)]
pub mod sending;

mod durable;
mod entry;
mod machine;
mod parts;
mod pending_reads;
mod proposals;
mod request;
#[cfg(test)]
mod tests;

pub use client_sessions::{Clients, Operation};
pub use configuration::{Configuration, ConfigurationError};
pub use durable::{Ballot, Change, Durable, Payload, Proposal};
#[doc(no_inline)]
pub use log::{Entry, Log, Position, Run};
pub use machine::StateMachine;
pub use pending_reads::{Read, Reads, Rounds};
pub use proposal_order::{Sessions, Turn};
pub use proposals::{Proposals, Waiting};
pub use request::{Indication, Refusal, Request};
pub use snapshot::{Piece, Snapshot};

use std::ops::Range;
use std::time::Duration;

/// The default election timeout: how long a server waits for a leader, or for an election to succeed.
pub const ELECTION_TIMEOUT: Range<Duration> = Duration::from_millis(150)..Duration::from_millis(300);
/// The default interval between a leader's heartbeats.
pub const HEARTBEAT_INTERVAL: Duration = Duration::from_millis(30);
/// The default maximum size, in bytes, of a message that carries several commands.
pub const BATCH_BYTES: u64 = 512 << 10;
/// The default number of bytes in flight to a peer at which sending pauses.
pub const FLIGHT_BYTES: u64 = 4 << 20;
/// The default maximum number of pending proposals per server.
pub const WINDOW: usize = 4096;
/// The default maximum number of client sessions.
pub const SESSIONS: u64 = 1024;

/// The durable state of a server that replicates the state machine `M`.
pub type DurableOf<M> = Durable<<M as StateMachine>::Command, PieceOf<M>>;
/// One part of a snapshot of the state machine `M`.
pub type PieceOf<M> = Piece<<M as StateMachine>::Part, <M as StateMachine>::Output>;
/// A snapshot of the state machine `M`.
pub type SnapshotOf<M> = Snapshot<PieceOf<M>>;
