//! A replicated key-value store, in two implementations. Both provide linearizable reads and writes, and are available
//! while a majority of the nodes is up.
//!
//! **By consensus**: [`KeyValue`] is a state machine with conditional writes (compare-and-set), replicated by
//! [`server`]s. All requests go through the leader, so the store is unavailable from a leader's failure until the next
//! election. [`Keyspace`](keyspace::Keyspace) extends it with transactions, leases and idempotent requests, which are
//! executed once even if the client retries them.
//!
//! **On registers**: each key is a separate atomic register. There is no leader, so a node failure causes no failover
//! delay. There is also no compare-and-set, which requires consensus. The store as a whole is linearizable because
//! linearizability is a local property. Each key holds an [`Entry`]: a value or a tombstone, with a [`Version`] that
//! identifies the write. [`replica`] creates the actor that stores the entries, and a [`RequestQueue`] queues the
//! client requests of one process.

mod desk;
mod held;
pub mod keyspace;
mod machine;
mod packed_map;
mod parts;
mod server;
#[cfg(test)]
mod spared;
mod version;

pub use crate::bytes::Bytes;
pub use desk::{Answer, Operation, Outcome, RequestQueue, Ticket, Withdrawn};
pub use held::Held;
pub use machine::{Command, Condition, KeyValue, Output};
pub use parts::{PART, Part};
pub use server::{
    KeyspaceServer, PaxosServer, Server, keyspace_server, keyspace_server_with_history, paxos_server,
    paxos_server_with_history, server,
};
pub use version::Version;

use crate::quorum::Majority;
use crate::register::abd::{Abd, Stubborn};
use crate::stack::{Keyed, Many};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// A key.
pub type Key = Arc<str>;

/// The contents of a key's register: a value or a tombstone, and its version.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Entry {
    /// The version, which identifies the write.
    pub version: Version,
    /// The value; `None` if the key was deleted.
    pub value: Option<Bytes>,
}

/// The actor that replicates the store on registers.
pub type Replica = Many<Key, Stubborn<Entry, Majority>>;

/// A request to a replica.
pub type Request = Keyed<Key, crate::register::Request<Entry>>;

/// An indication from a replica.
pub type Indication = Keyed<Key, crate::register::Indication<Entry>>;

/// Creates a replica of the register-based store, which uses `majorities` as its quorum system.
///
/// ```
/// use synod::quorum::Majority;
/// use synod::service::key_value::{Bytes, RequestQueue, Operation, Outcome, replica};
/// use synod::stateright::actor::Id;
/// use synod::step::{Input, react, start};
///
/// # fn main() -> Result<(), synod::step::Misuse> {
/// // A cluster of one, driven by hand.
/// let process = replica(Majority::new(1));
/// let (state, _) = start(&process, Id::from(0), 1, &None)?;
/// let mut queue = RequestQueue::new(Id::from(0), 1);
/// let (_, request) = queue.submit("milk".into(), Operation::Write(Some(Bytes::from("2 pints"))), "Ann");
/// let input = Input::Request(request.expect("no other request is queued"));
/// let (_, effects) = react(&process, Id::from(0), 1, &state, input)?;
/// let (answers, _) = queue.take(effects.indications.into_iter().next().expect("a majority of one is up"));
/// assert_eq!(answers[0].caller, "Ann");
/// assert!(matches!(answers[0].outcome, Outcome::Written(_)));
/// # Ok(())
/// # }
/// ```
pub fn replica(majorities: Majority) -> Replica {
    Many::new(Stubborn::new(Abd::many_writers(majorities)))
}
