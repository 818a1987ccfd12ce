//! The commands of a [`Keyspace`](super::Keyspace), and its replies.
//!
//! Both are stored in logs and sent between nodes, so existing variants never change, and new ones are added at the
//! end. The first three actions serialise as the [`Command`]s of the same name, and the first three replies as the
//! [`Output`](super::super::Output)s.

use super::super::{Bytes, Command, Condition, Held, Key};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// A command for the store.
#[non_exhaustive]
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Action {
    /// Reads a key.
    Get {
        /// The key.
        key: Key,
    },
    /// Writes a value to a key.
    Put {
        /// The key.
        key: Key,
        /// The value.
        value: Bytes,
        /// The condition on what the key holds before.
        condition: Condition,
    },
    /// Deletes a key.
    Delete {
        /// The key.
        key: Key,
        /// The condition on what the key holds before.
        condition: Condition,
    },
    /// Compares and changes several keys atomically.
    Transact(Transaction),
    /// Grants a lease.
    Grant {
        /// The identity of the request, if it has one.
        identity: Option<Identity>,
        /// The time to live (TTL), counted from each renewal, in milliseconds.
        ttl: u64,
    },
    /// Renews a lease.
    Renew {
        /// The lease.
        lease: u64,
    },
    /// Ends a lease, and deletes the keys that are attached to it.
    End {
        /// The lease.
        lease: u64,
        /// If set, the lease ends only if its renewal count equals this value.
        renewals: Option<u64>,
    },
}

/// Conditions on keys, with one branch for the case that all of them are met, and one for the other case.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Transaction {
    /// The identity of the request, if it has one.
    pub identity: Option<Identity>,
    /// The conditions, each on one key.
    pub conditions: Vec<(Key, Requirement)>,
    /// The branch that is executed if all conditions are met.
    pub then: Branch,
    /// The branch that is executed otherwise.
    pub otherwise: Branch,
}

/// A condition on a key.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Requirement {
    /// The key holds one of these versions, where `None` stands for a key that holds nothing.
    OneOf(Vec<Option<u64>>),
    /// The key holds none of these versions, where `None` stands for a key that holds nothing.
    NoneOf(Vec<Option<u64>>),
    /// The key holds this value, in any version.
    Value(Bytes),
}

/// Changes and reads that are executed atomically.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Branch {
    /// The changes. Of several changes of the same key, the last one counts.
    pub changes: Vec<Change>,
    /// The keys that are read. The reply has what they held before the changes.
    pub gets: Vec<Key>,
}

/// A write or a deletion.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Change {
    /// The key.
    pub key: Key,
    /// The new value, or `None` for a deletion.
    pub value: Option<Bytes>,
    /// The lease to which the key is attached: it is deleted when the lease ends.
    pub lease: Option<u64>,
}

/// An idempotency key: identifies a request, so that a retry is recognized.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Identity {
    /// The name of the request, which is unique.
    pub name: Arc<str>,
    /// A checksum of the request, which shows whether another request has used the same name.
    pub checksum: u32,
    /// A version that the store had reached before the first attempt, if the client has named one.
    pub since: Option<u64>,
}

/// The reply to an action.
#[non_exhaustive]
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Reply {
    /// The reply to a get: what the key holds, if it holds anything.
    Holds(Option<Held>),
    /// The action was carried out.
    Done {
        /// The number of the write.
        version: u64,
    },
    /// The condition was not met, and nothing was changed.
    Differs {
        /// The version of what it holds, if it holds anything.
        version: Option<u64>,
    },
    /// The reply to a transaction.
    Transacted(Transacted),
    /// The lease was granted or renewed.
    Leased {
        /// The number of the lease.
        lease: u64,
        /// The time until it ends, in milliseconds.
        ttl: u64,
    },
    /// The lease does not exist or has ended, and nothing was changed.
    NoLease {
        /// The number of the lease.
        lease: u64,
    },
    /// A limit was reached, and nothing was changed: of leases, or of keys that are attached to one.
    Full {
        /// The lease that has too many keys; `None` if there are too many leases.
        lease: Option<u64>,
    },
    /// Another request has the same name, and nothing was done.
    Reused,
    /// The reply to an earlier attempt may have been forgotten, and nothing was done now.
    Forgotten,
}

/// The result of a transaction.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Transacted {
    /// The first condition that was not met, or `None` if all were.
    pub unmet: Option<Unmet>,
    /// The version of all changes of the transaction. If it has none, the version that the store had reached.
    pub version: u64,
    /// What the keys of `gets` held. The reply to a retry leaves this out.
    pub found: Vec<Option<Held>>,
}

/// A condition that was not met.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Unmet {
    /// The position of the condition in the transaction, counted from 0.
    pub place: u64,
    /// The version that its key holds, if it holds anything.
    pub version: Option<u64>,
}

impl Action {
    /// Returns `true` if the action is read-only.
    pub fn changes_nothing(&self) -> bool {
        match self {
            Action::Get { .. } => true,
            Action::Transact(Transaction { identity: None, then, otherwise, .. }) => {
                then.changes.is_empty() && otherwise.changes.is_empty()
            }
            _ => false,
        }
    }

    /// Returns `true` if every version of Synod can deserialize the action. Any other action must not be proposed while
    /// a node runs an earlier version.
    pub fn is_known_everywhere(&self) -> bool {
        matches!(self, Action::Get { .. } | Action::Put { .. } | Action::Delete { .. })
    }
}

impl From<Command> for Action {
    fn from(command: Command) -> Self {
        match command {
            Command::Get { key } => Action::Get { key },
            Command::Put { key, value, condition } => Action::Put { key, value, condition },
            Command::Delete { key, condition } => Action::Delete { key, condition },
        }
    }
}

impl Requirement {
    /// Returns `true` if a key that holds `held` meets the condition.
    pub fn is_met(&self, held: Option<&Held>) -> bool {
        let version = held.map(|held| held.version);
        match self {
            Requirement::OneOf(versions) => versions.contains(&version),
            Requirement::NoneOf(versions) => !versions.contains(&version),
            Requirement::Value(value) => held.is_some_and(|held| held.value == *value),
        }
    }
}
