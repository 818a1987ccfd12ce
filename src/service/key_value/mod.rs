//! A replicated key-value store, in two implementations. In both, reads and writes are linearizable, and go on while a
//! majority is up.
//!
//! **By consensus**: [`KeyValue`] is a state machine, replicated by [`server`]s, with conditional writes (compare and
//! set). All requests go through one leader, so none is answered between the failure of a leader and the next election.
//! A [`Keyspace`](keyspace::Keyspace) is a state machine with more commands: transactions, leases, and requests that
//! are executed once however often they are sent.
//!
//! **On registers**: each key is a register of its own. There is no leader, so clients do not notice the failure of a
//! node; but registers have no compare and set, which needs consensus. (The whole store is linearizable, because
//! linearizability is a local property.) A key holds an [`Entry`]: a value, or the mark of its deletion, under a
//! [`Version`] that identifies the write. [`replica`] is the actor that keeps the entries, and a [`Desk`] is the queue
//! of the clients of one process.

mod desk;
mod held;
pub mod keyspace;
mod machine;
mod parts;
mod server;
#[cfg(test)]
mod spared;
mod version;

pub use crate::bytes::Bytes;
pub use desk::{Answer, Desk, Operation, Outcome, Ticket, Withdrawn};
pub use held::Held;
pub use machine::{Command, Condition, KeyValue, Output};
pub use parts::{PART, Part};
pub use server::{KeyspaceServer, PaxosServer, Server, keyspace_server, paxos_server, server};
pub use version::Version;

use crate::quorum::Majority;
use crate::register::abd::{Abd, Stubborn};
use crate::stack::{Keyed, Many};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// A key.
pub type Key = Arc<str>;

/// The content of a key.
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

/// An indication of a replica.
pub type Indication = Keyed<Key, crate::register::Indication<Entry>>;

/// Creates a replica of a store with these majorities.
///
/// ```
/// use synod::quorum::Majority;
/// use synod::service::key_value::{Bytes, Desk, Operation, Outcome, replica};
/// use synod::stateright::actor::Id;
/// use synod::step::{Input, react, start};
///
/// # fn main() -> Result<(), synod::step::Misuse> {
/// // A cluster of one, driven by hand.
/// let process = replica(Majority::new(1));
/// let (state, _) = start(&process, Id::from(0), 1, &None)?;
/// let mut desk = Desk::new(Id::from(0), 1);
/// let (_, request) = desk.submit("milk".into(), Operation::Write(Some(Bytes::from("2 pints"))), "Ann");
/// let input = Input::Request(request.expect("nobody else is in line"));
/// let (_, effects) = react(&process, Id::from(0), 1, &state, input)?;
/// let (answers, _) = desk.take(effects.indications.into_iter().next().expect("a majority of one is up"));
/// assert_eq!(answers[0].caller, "Ann");
/// assert!(matches!(answers[0].outcome, Outcome::Written(_)));
/// # Ok(())
/// # }
/// ```
pub fn replica(majorities: Majority) -> Replica {
    Many::new(Stubborn::new(Abd::many_writers(majorities)))
}
