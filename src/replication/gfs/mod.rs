//! The Google File System (GFS): a [`Master`] keeps the metadata of files, [`ChunkServer`]s keep replicas of their
//! chunks, and [`Client`]s read, write and append records.
//!
//! Use it for large files to which many clients append.
//!
//! The actors exchange only control messages. The applications of clients and chunk servers move and store the data.
//! To store real files, use `runtime::gfs`, which also replicates the master as a [`Group`](super::group::Group).
//!
//! ```
//! use synod::by_hand::Cluster;
//! use synod::replication::gfs::client::{Indication, Operation, Request};
//! use synod::replication::gfs::{Access, Client, Error, Master, Query, Settings};
//! use synod::stack::{Either, Role};
//!
//! let settings = Settings::default();
//! let client = Client::new(0.into(), 7, settings)?;
//! let mut cluster = Cluster::new(vec![Role::First(Master::new(settings)?), Role::Second(client)]);
//! for number in [1, 2] {
//!     let create = Operation::Query(Query::Create("/log".parse()?, Access::Read));
//!     cluster.request(1, Either::Second(Request::Start(number, create)));
//!     cluster.settle();
//! }
//! assert_eq!(cluster.indications(1)[1], Either::Second(Indication::Ended(2, Err(Error::Exists))));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! **Guarantees**:
//!
//! - `an acknowledged record is on every current replica`: an acknowledged record append is present at least once,
//!   whole, at the same offset on every current replica.
//! - `the replicas of a chunk are equal`: all replicas apply a chunk's mutations in one order.
//! - `the master hands out no stale replica`: the locations that it gives a client are those of current replicas.
//! - `a chunk has at most one primary with a correct clock`: a chunk has at most one primary if the clocks are within
//!   their bounds. The other guarantees need no clock.
//! - `all operations complete`: this holds once faults end, if one current replica and enough servers remain.
//! - `each namespace change takes effect exactly once`: a change of the namespace never takes effect twice, even if its
//!   request is repeated.
//! - `lost replicas are restored, and stale ones deleted`: this holds once faults end, if one current replica and
//!   enough servers remain.
//!
//! Not guaranteed: a file may contain duplicates and padding, a cached location may lead to a stale replica, and writes
//! to several chunks have no common order.
//!
//! **Model**: asynchronous crash-recovery processes on lossy links. Any chunk server may be suspected falsely. A
//! replica may be damaged, which its checksums reveal, and a disk may be full; the master replaces both kinds.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Rudder, *Distributed Systems* (BU CS351, 2025), §2.11.
//!
//! **Cost** of a mutation with r replicas and a cached lease: 2r control messages, four message delays, and one disk
//! write at each replica. A lease costs 2r + 2 messages and two saves at the master, and a new chunk one more save. A
//! heartbeat covers 256 replicas, and takes the master time linear in those and in the open rounds. Suspecting or
//! polling a server takes time linear in its replicas, and deleting a file in its chunks.
//!
//! **Deviations.** The source's text acknowledges before the secondaries have applied a mutation, and its figure
//! afterwards; [`Settings::acknowledge_early`] selects the former. The master raises a chunk's version before each
//! lease and each copy, and commands name the server's epoch, so that no delayed message revives a replica. The client
//! carries the lease to the primary. A failed mutation is retried under a new lease. A record that does not fit pads
//! its chunk.
//!
//! **Checked by** systems of one master process, up to four chunk servers and two clients; conformance of its steps to
//! `tla/replication/Gfs.tla`; the harness `proofs/replication/gfs.rs`; and mutation testing. The system with a
//! replicated master is only simulated. [Counterexamples](crate::counterexamples::gfs) show what it does not guarantee.

#![doc(alias("Google File System", "HDFS", "distributed file system", "record append"))]

pub mod chunk_server;
pub mod client;
mod clock;
pub mod master;
mod message;
mod namespace;
mod path;
mod placement;
mod rounds;
mod settings;
#[cfg(test)]
mod tests;

pub use chunk_server::ChunkServer;
pub use client::Client;
pub use clock::median_time;
pub use master::Master;
pub use message::{Attempt, Failure, Heartbeat, Location, Message, Mutation, Ticket};
pub use namespace::{Access, Answer, Chunk, Error, LIST_MAX, Metadata, Namespace, Query};
pub use path::{PATH_BYTES_MAX, Path, PathError};
pub use placement::{Extent, place};
pub use settings::{CHUNK_BYTES_MAX, InvalidSettings, Settings};

/// The ID of a chunk. The master numbers chunks from 1.
pub type Handle = u64;

/// The version of a chunk or a replica, from 1. It is the fencing token of a lease.
pub type Version = u64;

/// The ID of a file. The master numbers files from 1.
pub type FileId = u64;
