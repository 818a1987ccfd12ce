//! Runs one actor as a node, as a task of the application's own tokio runtime.
//!
//! | module | contents |
//! | --- | --- |
//! | [`config`] | the configuration, from a TOML file or by hand |
//! | [`meters`] | the metrics of a node, for the `metrics` facade |
//! | [`peers`] | the peers, which may change |
//!
//! Three processes decide together:
//!
//! ```
//! use synod::consensus::{Decide, Propose, paxos::Paxos};
//! use synod::quorum::Majority;
//! use synod::runtime::{Node, store::Memory};
//!
//! # #[tokio::main(flavor = "current_thread")]
//! # async fn main() -> Result<(), Box<dyn std::error::Error>> {
//! # #[cfg(any())] // Ports that are free, in place of these.
//! let addresses = ["127.0.0.1:7000", "127.0.0.1:7001", "127.0.0.1:7002"];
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
//! In production each is a program of its own, with a store on disk ([`Disk`](super::store::Disk)) and a [`Config`] from a file.
//!
//! **Guarantees of a node.** What a step saves is durable before anything that it sends or indicates leaves, and before
//! the request that caused it is acknowledged; only messages that are declared to need no save
//! [may leave earlier](Builder::sending_early). [`batch`](super::batch) shows why making several steps durable together
//! changes nothing. A request or a call that has returned is never undone. No indication is dropped; a crash may keep
//! the last ones from the application, even in the middle of a step, but never one that comes before another that was
//! delivered. A node that cannot go on (a handler that panics, an actor that breaks its contract, a store that fails
//! for good) stops as if it had crashed before the present batch, or before the first step of it that saves something, and returns
//! the reason from every later call.
//!
//! **A store that cannot save.** Where the failure may pass, as with a full disk, the node stays up and is
//! [suspended](Handle::suspended): it tries to save the same batch again, in pauses of 50 ms that double up to 2 s, and
//! meanwhile takes nothing in and lets nothing out. New requests are refused without effect; requests of the batch, and
//! messages and timers, wait. To all other processes the node looks like one with a slow disk, so its guarantees stay
//! the same. A node that is ended meanwhile has crashed before the commit, or, if a failed attempt left its value
//! behind all the same, after the commit and before any effect has left.
//!
//! **Queues.** All queues are bounded. Peers are held up when messages are not handled in time; callers when requests
//! are not; and the node itself when the application does not read its indications. A request above
//! [`REQUEST_LIMIT`] is refused, and a batch takes no further request once it has 4 MiB of them.
//!
//! Over TCP, about `queue_bytes` of each peer's messages wait to be handled at most. Requests also wait while the
//! queues to more than half of the connected peers are more than half full, not counting what timers send. So a burst
//! to all peers does not overflow the queues, and a slow minority holds up nothing: its oldest messages are dropped.
//!
//! **Time.** A timer fires within two milliseconds or so of its deadline, on a machine that keeps up; never early, and never
//! once it is cancelled or armed anew. A random choice is made at once.
//!
//! A node needs the time driver of its runtime, and on a runtime of one thread shares that thread with the application:
//! code that does not yield holds the node up, and one batch of handlers holds the application up.

mod builder;
mod calls;
mod committer;
pub mod config;
mod error;
mod handle;
mod inbox;
mod indications;
pub mod meters;
pub mod peers;
mod process;
mod run;
mod status;
mod suspension;
mod timers;
mod transport_source;
mod volatile;

pub use builder::{Builder, REQUEST_LIMIT};
pub use config::{Bounds, Config, ConfigError, TimerConfig};
pub use error::{Cause, Error};
pub use handle::Handle;
pub use indications::Indications;
pub use peers::{Peers, PeersError};
pub use status::{Done, Status, Waiting};
pub use suspension::Suspension;
pub use transport_source::{Named, OverTcp};
pub use volatile::Volatile;

use crate::event::Module;

/// The entry point for running an actor as a node: [`Node::builder`] returns a builder, which starts the node and
/// returns its [`Handle`].
pub struct Node;

impl Node {
    /// Creates a builder of a node that runs this actor.
    pub fn builder<A: Module>(actor: A) -> Builder<A> {
        Builder::new(actor)
    }
}
