//! GFS on nodes: stores the files whose metadata and mutations [`gfs`] manages.
//!
//! 1. Bind an [`Endpoint`] for each node, and describe the [`Cluster`] by their addresses.
//! 2. [Format](Cluster::format) a directory for each node, once.
//! 3. [Serve](Cluster::serve) the masters, shadows and chunk servers, and [connect](Cluster::connect) the clients.
//!
//! The master is a Raft [`Group`], whose log is the operation log and whose snapshots are the checkpoints. A shadow is
//! a learner of that group. File data flows on a second port of each node, without encryption or authentication, so
//! all nodes must be on a trusted network.
//!
//! `examples/gfs.rs` is a complete program, and `docs/systems/gfs.md` has the limits.

mod chunk_file;
mod chunk_server;
mod client;
mod cluster;
mod error;
mod file;
mod flow;
mod frame;
mod records;
mod replicas;
mod server;
mod staging;
mod start;
#[cfg(test)]
pub(super) mod tests;

pub use client::Client;
pub use cluster::{Address, Cluster};
pub use error::Error;
pub use file::File;
pub use frame::{RECORD_HEADER_BYTES, RecordId};
pub use records::{Record, Records};
pub use server::Server;
pub use start::Endpoint;

use super::{Handle, node};
use crate::event::Module;
use crate::replication::gfs;
use crate::replication::group::{Group, StateOf};
use crate::stack::Role;

type Process = Group<Role<gfs::Master, Role<gfs::ChunkServer, gfs::Client>>>;
type NodeState = StateOf<Role<gfs::Master, Role<gfs::ChunkServer, gfs::Client>>>;
type Request = <Process as Module>::Request;
type NodeHandle = Handle<Request, <Process as Module>::Indication>;

/// Returns the system time, which distinguishes a node from one that had its ID before.
fn micros() -> u64 {
    std::time::UNIX_EPOCH.elapsed().map_or(0, |time| time.as_micros() as u64)
}

/// Makes a request, and waits while the node's disk is full. If the node has stopped, its indications end too.
async fn request(node: &NodeHandle, request: Request) {
    while let Err(node::Error::Suspended(_)) = node.request(request.clone()).await {
        node.resumed().await;
    }
}
