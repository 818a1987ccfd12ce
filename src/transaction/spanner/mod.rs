//! Spanner: a sharded, replicated, multi-version database with strictly serializable transactions.
//!
//! Use it for transactions across shards that must stay available when a replica crashes.
//!
//! ```
//! use std::time::Duration;
//! use synod::stack::{Either, Role};
//! use synod::transaction::spanner::{Client, Config, Indication, Request, Server};
//! use synod::{by_hand::Cluster, time::clock::Reading};
//!
//! let config = Config::new(2, 1, |key: &usize| key % 2)?; // Two shards, with one replica each.
//! let server = |id| Server::new(config.clone(), id).map(Role::First);
//! let mut cluster = Cluster::new(vec![server(0)?, server(1)?, Role::Second(Client::new(config))]);
//! let time = |millis| Reading::around(Duration::from_millis(millis), Duration::from_millis(5));
//! let begin = Request::Begin { number: 1, now: time(1000), first_begun: None };
//! for request in [begin, Request::Write(1, 0, Some(-7)), Request::Write(1, 1, Some(7)), Request::Commit(1)] {
//!     (0..2).for_each(|id| cluster.request(id, Either::First(time(1000))));
//!     cluster.request(2, Either::Second(request));
//!     cluster.run_for(Duration::from_secs(1));
//! }
//! cluster.request(2, Either::Second(Request::Time(time(5000)))); // Commit wait ends once the timestamp has passed.
//! assert!(matches!(cluster.indications(2).last(), Some(Either::Second(Indication::Committed(1, _)))));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! Each shard is a [group](crate::replication::group) of [servers](Server). A [client](Client) runs interactive
//! *read-write transactions* under two-phase locking with wound-wait, and commits them by two-phase commit among the
//! shards. Each commit has a timestamp from a clock with bounded error, and is reported only once that timestamp has
//! passed (*commit wait*). *Read-only transactions* take no locks: any replica serves the versions at a timestamp, once
//! its *safe time* has reached it. A *leader lease* lets the leader do so without an entry in the log.
//!
//! `runtime::spanner` has the async API, and `docs/systems/spanner.md` is the guide.
//!
//! **Guarantees**:
//!
//! - `strict serializability`: committed and read-only transactions are strictly serializable.
//! - `external consistency`: a transaction that begins after another has committed gets a larger timestamp.
//! - `a snapshot has exactly the commits up to its timestamp`: a read at a timestamp returns exactly those commits, or
//!   an error if it is too old.
//! - `no transaction blocks`: this holds while each group has a majority. The locks of a vanished client expire.
//! - `a read waits only for the safe time or a prepared writer`: a read-only transaction never waits for a lock. A
//!   replica delays it only until the safe time reaches its timestamp, and for the outcome of a transaction that is
//!   prepared, with a timestamp up to its own, to write one of its keys. The client then performs the commit wait of
//!   the versions that it has read.
//!
//! A transaction that aborts may have read an inconsistent state.
//!
//! **Model**: asynchronous crash-recovery processes; fair-loss links; servers have stable storage. The
//! [readings](crate::time::clock) of the clients must contain the true time, or else transactions are serializable but
//! not strictly so. Those of the servers matter only for liveness, and a group of three or more tolerates wrong
//! ones in a minority.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Rudder, *Distributed Systems* (BU CS351, 2025), §2.13; Kleppmann, *Distributed Systems* (Cambridge
//! 2021/22), section 8.2.
//!
//! **Cost**: a locking read takes one log entry, and so does a commit on one shard. A commit on n shards takes 4n - 3
//! entries, two of them in sequence before the response. A read-only transaction takes one round trip and no entry.
//! All data is held in memory.
//!
//! **Deviations.** Commit wait lasts until the earliest possible time is past the timestamp: the sources' rules allow
//! equal or smaller timestamps. The client performs it, for its commits and for the versions that it reads, so it
//! overlaps the whole transaction and no lock is held meanwhile. The client sends the prepare messages itself. Locks
//! are replicated, so they survive a change of leader. A lease is a range of timestamps: a new leader starts at once,
//! above the former lease, and commit wait outlasts that lease. The groups run Raft.
//!
//! **Checked by** systems of up to three shards on an ideal log, with crashes, recoveries, losses, duplicates and rival
//! leaders; simulation of the whole on Raft; conformance to `tla/transaction/Spanner.tla`; the harness
//! `proofs/spanner.rs`; and mutation testing. [Counterexamples](crate::counterexamples::spanner) show what it does not
//! guarantee.

#![doc(alias("wound-wait", "safe time", "leader lease", "snapshot read"))]

pub mod client;
mod config;
mod error;
pub mod history;
mod message;
pub mod server;
pub mod shard;
#[cfg(test)]
mod tests;
pub mod timestamp;

pub use client::{Client, Indication, Request};
pub use config::Config;
pub use error::{ConfigError, Error};
pub use message::{Address, Message, Name, Outcome, Part};
pub use server::Server;

/// The limit on the writes of a transaction, and on the keys of a read, in [bytes](crate::size): 1 MiB.
pub const WRITE_LIMIT: u64 = 1 << 20;
/// The limit on the result of a read-only transaction at one shard, in [bytes](crate::size): 8 MiB.
pub const READ_LIMIT: u64 = 8 << 20;
