//! GFS on nodes: stores the files whose metadata and mutations [`gfs`] manages.
//!
//! Describe the [`Cluster`] by the addresses of its nodes. Then start each master, shadow and chunk server with
//! [`Cluster::open_server`], and each client with [`Cluster::open_client`].
//!
//! The master is a Raft [`Group`], whose log is the operation log and whose snapshots are the checkpoints. A shadow is
//! a learner of that group. File data flows on a second port of each node. [`Cluster::secret_file`] protects both
//! ports.
//!
//! `examples/gfs.rs` is a complete program, and `docs/systems/gfs.md` has the limits.

mod chunk_file;
mod chunk_server;
mod client;
mod clock;
mod cluster;
mod error;
mod file;
mod flow;
mod frame;
mod progress;
mod records;
mod replicas;
mod server;
mod staging;
mod start;
#[cfg(test)]
pub(in crate::runtime) mod tests;

pub use client::Client;
pub use cluster::{Address, Cluster};
pub use error::Error;
pub use file::File;
pub(in crate::runtime) use frame::MAGIC as RECORD_MAGIC;
pub use frame::{RECORD_HEADER_BYTES, RecordId};
pub use records::{Record, Records};
pub use server::Server;
pub use start::Endpoint;
pub(in crate::runtime) use start::NODE;

use crate::event::Module;
use crate::replication::gfs;
use crate::replication::group::{Group, StateOf};
use crate::runtime::host::micros;
use crate::runtime::node;
use crate::runtime::node::Handle;
use crate::stack::Role;

type Process = Group<Role<gfs::Master, Role<gfs::ChunkServer, gfs::Client>>>;
type NodeState = StateOf<Role<gfs::Master, Role<gfs::ChunkServer, gfs::Client>>>;
type Request = <Process as Module>::Request;
type NodeHandle = Handle<Request, <Process as Module>::Indication>;

/// Makes a request, and waits while the node's disk is full. If the node has stopped, its indications end too.
async fn request(node: &NodeHandle, request: Request) {
    while let Err(node::Error::Suspended(_)) = node.request(request.clone()).await {
        node.resumed().await;
    }
}
