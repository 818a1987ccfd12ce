//! The commands of a [`Keyspace`](super::Keyspace), and its replies.
//!
//! Both are stored in logs and sent between nodes, so existing variants must not change, and new ones must be added at
//! the end. The first three actions serialize like the [`Command`]s of the same name, and the first three replies like
//! the [`Output`](super::super::Output)s.

use super::super::{Bytes, Command, Condition, Held, Key};
use crate::service::idempotency::{Retention, Tick};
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
        /// The precondition on the key.
        condition: Condition,
    },
    /// Deletes a key.
    Delete {
        /// The key.
        key: Key,
        /// The precondition on the key.
        condition: Condition,
    },
    /// Compares and changes several keys atomically.
    Transact(Transaction),
    /// Grants a lease.
    Grant {
        /// The idempotency key of the request, if any.
        identity: Option<Identity>,
        /// The time to live (TTL), counted from each renewal, in milliseconds.
        ttl: u64,
    },
    /// Renews a lease.
    Renew {
        /// The lease ID.
        lease: u64,
    },
    /// Revokes or expires a lease, and deletes the keys attached to it.
    End {
        /// The lease ID.
        lease: u64,
        /// If set, the lease ends only if its renewal count equals this value.
        renewals: Option<u64>,
    },
    /// Raises the version of a [restored](super::Keyspace::restored) store, once. Has no effect on any other store.
    Advance {
        /// The new version, which should exceed every version that the old cluster issued.
        to: u64,
    },
    /// A [`Transact`](Self::Transact) [with a retention](Self::with_retention).
    TransactOnce {
        /// The transaction, with its idempotency key.
        transaction: Box<Transaction>,
        /// How long the key is kept, and the size at which a new one is refused.
        retention: Retention,
    },
    /// A [`Grant`](Self::Grant) [with a retention](Self::with_retention).
    GrantOnce {
        /// The idempotency key of the request.
        identity: Identity,
        /// The time to live (TTL), counted from each renewal, in milliseconds.
        ttl: u64,
        /// How long the key is kept, and the size at which a new one is refused.
        retention: Retention,
    },
    /// Ages the idempotency keys, when the store's [schedule](super::Keyspace::key_schedule) asks for it.
    Tick(Tick),
}

/// An atomic if-then-else: executes one branch if all conditions hold, and the other if any fails.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Transaction {
    /// The idempotency key of the request, if any.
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
    /// The key's version is one of these. `None` matches a key that does not exist.
    OneOf(Vec<Option<u64>>),
    /// The key's version is none of these. `None` matches a key that does not exist.
    NoneOf(Vec<Option<u64>>),
    /// The key has this value, regardless of its version.
    Value(Bytes),
}

/// Changes and reads that are executed atomically.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Branch {
    /// The changes to apply. If a key is changed more than once, the last change wins.
    pub changes: Vec<Change>,
    /// The keys to read. The reply contains their values from before the changes.
    pub gets: Vec<Key>,
}

/// A write or a deletion.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Change {
    /// The key.
    pub key: Key,
    /// The new value, or `None` for a deletion.
    pub value: Option<Bytes>,
    /// The lease to attach the key to, if any. The key is deleted when the lease ends.
    pub lease: Option<u64>,
}

/// An idempotency key: identifies a request, so that a retry is recognized.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Identity {
    /// The name of the request, which must be unique.
    pub name: Arc<str>,
    /// A checksum of the request, used to detect a different request with the same name.
    pub checksum: u32,
    /// A version that the store had reached before the first attempt, if the client supplied one. It lets the store
    /// reject a retry whose reply may have expired.
    pub since: Option<u64>,
}

/// The reply to an action.
#[non_exhaustive]
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Reply {
    /// The reply to a get: the value and its version, or `None` if the key does not exist.
    Holds(Option<Held>),
    /// The action was executed.
    Done {
        /// The version assigned to the write, or the store's current version if a lease without keys was ended.
        version: u64,
    },
    /// The precondition failed, and nothing was changed.
    Differs {
        /// The current version of the key, or `None` if it does not exist.
        version: Option<u64>,
    },
    /// The reply to a transaction.
    Transacted(Transacted),
    /// The lease was granted or renewed, or was not ended because its renewal count did not match.
    Leased {
        /// The lease ID.
        lease: u64,
        /// The time to live (TTL) of the lease, in milliseconds.
        ttl: u64,
    },
    /// The lease does not exist or has ended, and nothing was changed.
    NoLease {
        /// The lease ID.
        lease: u64,
    },
    /// The limit on leases, or on keys per lease, was reached. Nothing was changed.
    Full {
        /// The lease that would have too many keys, or `None` if there are too many leases.
        lease: Option<u64>,
    },
    /// A different request has used the same idempotency key. This request was not executed.
    Reused,
    /// The reply to an earlier attempt may have expired. This attempt was not executed.
    Forgotten,
    /// The idempotency key is new, and the others fill their [limit](Retention::bytes). The request was not executed.
    TooManyKeys,
}

/// The result of a transaction.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Transacted {
    /// The first condition that was not met, or `None` if all were.
    pub unmet: Option<Unmet>,
    /// The version assigned to the transaction's changes, or the store's current version if it made none.
    pub version: u64,
    /// The values of the keys in `gets`, in order. Empty in the reply to a retry.
    pub found: Vec<Option<Held>>,
}

/// A condition that was not met.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Unmet {
    /// The zero-based index of the condition in the transaction.
    pub place: u64,
    /// The version of the condition's key, or `None` if the key does not exist.
    pub version: Option<u64>,
}

impl Action {
    /// Returns the idempotency key of the action, if it has one.
    pub fn identity(&self) -> Option<&Identity> {
        match self {
            Action::Transact(Transaction { identity, .. }) | Action::Grant { identity, .. } => identity.as_ref(),
            Action::TransactOnce { transaction, .. } => transaction.identity.as_ref(),
            Action::GrantOnce { identity, .. } => Some(identity),
            _ => None,
        }
    }

    /// Makes the store keep the idempotency key of a transaction or a grant for this retention. Any other action is
    /// returned unchanged. Synod 0.1.1 cannot decode the result.
    ///
    /// A key without a retention gets that of the last action that had one. Before the first such action, the store
    /// keeps only the last [`ANSWERS`](super::ANSWERS) keys.
    pub fn with_retention(self, retention: Retention) -> Self {
        match self {
            Action::Transact(transaction) if transaction.identity.is_some() => {
                Action::TransactOnce { transaction: transaction.into(), retention }
            }
            Action::Grant { identity: Some(identity), ttl } => Action::GrantOnce { identity, ttl, retention },
            other => other,
        }
    }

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
    /// Returns `true` if a key whose current value is `held` meets the condition.
    pub fn is_met(&self, held: Option<&Held>) -> bool {
        let version = held.map(|held| held.version);
        match self {
            Requirement::OneOf(versions) => versions.contains(&version),
            Requirement::NoneOf(versions) => !versions.contains(&version),
            Requirement::Value(value) => held.is_some_and(|held| held.value == *value),
        }
    }
}
