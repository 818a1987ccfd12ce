//! Nodes: run one actor on a thread of its own, with its sockets and its storage.
//!
//! [`Node::builder`] configures and starts a node, and the application uses it through a [`Handle`].
//!
//! | module | contents |
//! | --- | --- |
//! | [`config`] | configuration, from a TOML file or built in code |
//! | [`meters`] | metrics, for the `metrics` facade |
//! | [`peers`] | the set of peers, which can change at run time |
//!
//! Three processes reach consensus:
//!
//! ```
//! use synod::consensus::{Decide, Propose, paxos::Paxos};
//! use synod::quorum::Majority;
//! use synod::runtime::{Node, store::Memory};
//!
//! # #[tokio::main(flavor = "current_thread")]
//! # async fn main() -> Result<(), Box<dyn std::error::Error>> {
//! # #[cfg(any())] // The test uses free ports instead.
//! let addresses = ["127.0.0.1:7400", "127.0.0.1:7401", "127.0.0.1:7402"];
//! # let free: Vec<_> = (0..3).map(|_| std::net::TcpListener::bind("127.0.0.1:0").unwrap()).collect();
//! # let addresses: Vec<_> = free.iter().map(|port| port.local_addr().unwrap().to_string()).collect();
//! # drop(free);
//! let mut nodes = Vec::new();
//! for id in 0..3 {
//!     let node = Node::builder(Paxos::new(Majority::new(3))).id(id).addresses(&addresses).store(Memory::new());
//!     nodes.push(node.start().await?);
//! }
//! let Decide(value) = nodes[0].call(Propose("tea".to_string()), |_, _| true).await?;
//! assert_eq!(value, "tea");
//! for node in nodes {
//!     node.shutdown().await?;
//! }
//! # Ok(())
//! # }
//! ```
//!
//! In production, each node is a separate program, which loads a [`Config`] from a file and starts on its directory
//! with [`Builder::open`].
//!
//! # Guarantees
//!
//! - A step's saved value is durable before its messages and indications are released, and before its request is
//!   acknowledged. Only messages declared independent of the save [may be sent earlier](Builder::sending_early).
//!   [`batch`](super::batch) explains why group commit preserves this.
//! - A request or call that has returned is never undone.
//! - Indications are never dropped. A crash may lose the last ones, even in the middle of a step, but the application
//!   always receives a prefix.
//! - A node stops when a handler panics, the actor violates its contract, or the storage fails permanently. The effect
//!   is that of a crash before the current batch, or before its first saving step. Every later call returns the reason.
//!
//! # The algorithm's model
//!
//! A node refuses to start an algorithm without the [links](crate::link_model) that it declares, and to restart one
//! that declares [crash-stop](crate::crash_stop) processes.
//!
//! Without a directory, a node cannot tell a restart from a first start, so its peers do. Over TCP, a crash-stop node
//! asks them before its first step, and waits up to two seconds for each. If one has met an earlier run, then or when
//! it connects later, the node stops with [`Error::CrashStop`]. A peer remembers runs if it is crash-stop too, or has a
//! directory.
//!
//! # Temporary storage failures
//!
//! After a transient failure such as a full disk, the node stays up and is [suspended](Handle::suspended). It retries
//! the save with exponential backoff, from 50 ms up to 2 s, and meanwhile handles no input and releases no output. New
//! requests are rejected without effect. Messages, timers and the requests in the batch wait.
//!
//! To other processes, a suspended node looks like a node with a slow disk, so the guarantees still hold. Stopping it
//! is equivalent to a crash before the commit or, if a failed attempt did write the value, to a crash after the commit
//! and before any output.
//!
//! # Backpressure
//!
//! All queues are bounded. Peers wait when the node falls behind on messages, callers wait when it falls behind on
//! requests, and the node waits when the application does not read its indications. Requests above [`REQUEST_LIMIT`]
//! are rejected, and a batch accepts no more requests once it holds 4 MiB of them.
//!
//! Over TCP, at most about `queue_bytes` of each peer's messages wait to be handled. Requests also wait while the send
//! queues to more than half of the connected peers are more than half full, not counting messages sent by timers. A
//! burst to all peers therefore does not overflow the queues. A slow minority blocks nothing: the oldest messages to it
//! are dropped.
//!
//! Algorithms also bound their batches and the data in flight, and further work waits. The settings are the `max_*`
//! methods of `PerfectLinks`, `Rpc`, `Raft`, `MultiPaxos` and `ConsensusBroadcast`, and
//! `StateMachine::session_part_bytes`. The limits of Raft also apply to `raft_broadcast`. After a timeout, links send
//! only a probe. Raft and Multi-Paxos repeat more than 1 KiB only when a probe shows a loss, or with backoff.
//!
//! Sizes are estimated with [`size::of`](crate::size::of), which is too low for a type whose `Hash` leaves out data.
//!
//! # Time
//!
//! Unless the machine is overloaded, a timer fires within about 2 ms of its deadline. It never fires early, and a
//! canceled or replaced deadline never fires. Random choices are resolved immediately.
//!
//! A node has its own thread and its own tokio runtime, so an application that blocks its tasks does not delay the
//! node. A paused tokio clock applies to it only in a [`Sandbox`](super::replica::Sandbox).
//!
//! The thread also syncs the storage. While a sync is slow or hangs, a second thread serves the sockets.

mod assumptions;
mod builder;
pub(super) mod burst;
mod calls;
mod committer;
pub mod config;
mod encoding;
mod error;
mod handle;
pub(super) mod hosting;
mod inbox;
mod indications;
mod ledger;
pub mod meters;
pub mod peers;
mod process;
mod recovery;
mod rounds;
mod run;
mod sole_run;
mod status;
mod suspension;
mod throttle;
mod timers;
mod transport_source;
mod volatile;

pub use builder::{Builder, REQUEST_LIMIT};
pub use config::{Bounds, Config, ConfigError, TimerConfig};
pub use error::{CallError, Cause, Error};
pub use handle::Handle;
// Public for the key-value server alone.
#[doc(hidden)]
pub use hosting::{Policy, knowing_peer};
pub use indications::Indications;
pub use peers::{Peers, PeersError};
#[doc(hidden)]
pub use rounds::RoundRules;
pub use status::{Done, Status, Waiting};
pub use suspension::Suspension;
pub use transport_source::{Named, OverTcp};
pub use volatile::Volatile;

/// The entry point for running an actor as a node: [`Node::builder`] returns a builder, which starts the node and
/// returns its [`Handle`].
pub struct Node;
