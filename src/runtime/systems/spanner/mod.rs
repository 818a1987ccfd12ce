//! [Spanner](crate::transaction::spanner) on nodes: a [`Server`] for each replica, and an async [`Client`].
//!
//! ```no_run
//! use synod::runtime::spanner::{Client, Error};
//!
//! async fn transfer(bank: &Client<String, i64>, from: &str, to: &str, amount: i64) -> Result<(), Error> {
//!     let (_timestamp, ()) = bank
//!         .run(async |transaction| {
//!             for (account, change) in [(from, -amount), (to, amount)] {
//!                 let balance = transaction.read_for_update(account.to_string()).await?.unwrap_or(0);
//!                 transaction.write(account.to_string(), balance + change).await?;
//!             }
//!             Ok::<_, Error>(())
//!         })
//!         .await?;
//!     Ok(())
//! }
//!
//! # fn example(bank: Client<String, i64>) {
//! tokio::spawn(async move { transfer(&bank, "checking", "savings", 10).await });
//! # }
//! ```
//!
//! Every server and client is a node, with an ID and an address that all servers know. `examples/spanner.rs` starts a
//! whole database. The protocol's actors run unchanged; the code of this module is tested, not model-checked.
//!
//! # Overload
//!
//! A leader drops a message whose earlier copy is still in its log, so retransmissions cannot fill the log of an
//! overloaded shard. A client has at most 2 MiB of large commits in flight, and further ones wait. A shard decodes and
//! encodes each snapshot again to verify it, which must take less than its election timeout.
//!
//! # The servers' clocks
//!
//! A server ignores timestamps more than two leases ahead of its own clock. The leader advances the safe time ten times
//! per lease.
//!
//! In a group of three or more, the replicas report their clocks to the leader. It uses a reading only if most clocks
//! agree with it, which allows it to be four leases ahead or one behind. The last lease breaks a tie. After three
//! readings that are rejected or unknown, it transfers its leadership.
//!
//! With one or two replicas, or a majority of wrong clocks, a leader that is far ahead stalls its shard until the true
//! time catches up.

mod client;
mod error;
mod retry;
mod server;
#[cfg(test)]
mod tests;
mod transaction;

pub use client::{Client, Snapshot};
pub use error::Error;
pub use server::Server;
pub use transaction::Transaction;

use crate::event::Data;
use crate::runtime::clock::ClockSource;
use crate::runtime::node::{Builder, Config as NodeConfig, Node};
use crate::runtime::transport::tcp::Tcp;
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::sync::Arc;
use synod_core::runtime::Runnable;
use tokio::task::JoinHandle;

/// A key or a value. Implemented for every type that qualifies.
pub trait Storable: Data + Serialize + DeserializeOwned {}
impl<T: Data + Serialize + DeserializeOwned> Storable for T {}

/// The settings of one server or client.
#[derive(Debug)]
pub struct Options {
    node: NodeConfig,
    clock: ClockSource,
    listener: Option<Tcp>,
}

impl Options {
    /// Creates the options of a process. `node` has its ID, and the addresses of all servers followed by those of the
    /// clients. The readings of `clock` must contain the true time.
    pub fn new(node: NodeConfig, clock: ClockSource) -> Self {
        Options { node, clock, listener: None }
    }

    /// Uses a port that is already bound, instead of binding the process's address.
    pub fn listener(self, listener: Tcp) -> Self {
        Options { listener: Some(listener), ..self }
    }

    /// Returns the builder of the process's node, and its port if that is bound already.
    async fn builder<A: Runnable>(mut self, actor: A, servers: usize) -> Result<(Builder<A>, Tcp), Error> {
        if self.node.addresses.len() < servers {
            return Err(Error::Addresses { addresses: self.node.addresses.len(), servers });
        }
        self.node.consistent().map_err(crate::runtime::node::Error::from)?;
        let tcp = match self.listener {
            Some(listener) => listener,
            None => crate::runtime::node::hosting::Site::bind(&self.node).await?,
        };
        let conflict = |error| crate::runtime::node::Error::Transport(Arc::new(error));
        self.node.transport.adopt_security(tcp.settings()).map_err(conflict)?;
        let tcp = tcp.with_settings(self.node.transport.clone());
        Ok((Node::builder(actor).config(self.node), tcp))
    }
}

/// A background task, which ends with its owner.
#[derive(Debug)]
struct Task(JoinHandle<()>);

impl Drop for Task {
    fn drop(&mut self) {
        self.0.abort();
    }
}
