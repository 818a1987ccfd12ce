//! Leases, and the keys that are attached to them.
//!
//! The state machine has no clock, so a lease expires through a log entry. The leader proposes that entry once the TTL
//! has elapsed since the last renewal, and the entry has no effect if the lease was renewed in the meantime. All
//! servers therefore expire a lease at the same log index. Each server measures the TTL from the moment at which it
//! applies the renewal, so no lease expires early.

use super::super::Key;
use super::action::{Change, Reply};
use imbl::{OrdMap, OrdSet};
use serde::{Deserialize, Serialize};

/// The maximum number of active leases.
pub const LEASES: usize = 10_000;

/// The maximum number of keys attached to one lease.
pub const KEYS: usize = 1_000;

/// A lease.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Lease {
    /// The time to live (TTL), counted from each renewal, in milliseconds.
    pub ttl: u64,
    /// The number of renewals.
    pub renewals: u64,
    /// The keys attached to the lease.
    pub keys: OrdSet<Key>,
}

/// A lease in a snapshot, without its keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Term {
    /// The lease ID.
    pub lease: u64,
    /// The time to live (TTL), counted from each renewal, in milliseconds.
    pub ttl: u64,
    /// The number of renewals.
    pub renewals: u64,
}

/// All current leases.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Leases {
    current: OrdMap<u64, Lease>,
    /// The lease to which each key is attached.
    attached: OrdMap<Key, u64>,
}

impl Leases {
    /// Whether another lease can be granted.
    pub fn has_room(&self) -> bool {
        self.current.len() < LEASES
    }

    /// Adds a lease.
    pub fn add(&mut self, Term { lease, ttl, renewals }: Term) {
        self.current.insert(lease, Lease { ttl, renewals, keys: OrdSet::new() });
    }

    /// Renews a lease.
    pub fn renew(&mut self, lease: u64) -> Reply {
        let Some(found) = self.current.get_mut(&lease) else { return Reply::NoLease { lease } };
        found.renewals += 1;
        Reply::Leased { lease, ttl: found.ttl }
    }

    /// The refusal of these changes, if a lease does not exist or would have too many keys.
    pub fn refuse(&self, changes: &[Change]) -> Option<Reply> {
        let mut keys: OrdMap<u64, OrdSet<Key>> = OrdMap::new();
        changes.iter().find_map(|change| {
            let lease = change.lease?;
            let Some(found) = self.current.get(&lease) else { return Some(Reply::NoLease { lease }) };
            let keys = keys.entry(lease).or_insert_with(|| found.keys.clone());
            keys.insert(change.key.clone());
            (keys.len() > KEYS).then_some(Reply::Full { lease: Some(lease) })
        })
    }

    /// Attaches a key that was changed to this lease, or to none.
    pub fn attach(&mut self, key: &Key, lease: Option<u64>) {
        if !self.attached.is_empty()
            && let Some(before) = self.attached.remove(key)
            && let Some(before) = self.current.get_mut(&before)
        {
            before.keys.remove(key);
        }
        if let Some(lease) = lease
            && let Some(found) = self.current.get_mut(&lease)
        {
            found.keys.insert(key.clone());
            self.attached.insert(key.clone(), lease);
        }
    }

    /// Removes a lease, and returns the keys that were attached to it.
    pub fn end(&mut self, lease: u64) -> OrdSet<Key> {
        let keys = self.current.remove(&lease).map_or_else(OrdSet::new, |lease| lease.keys);
        for key in &keys {
            self.attached.remove(key);
        }
        keys
    }

    /// A current lease.
    pub fn get(&self, lease: u64) -> Option<&Lease> {
        self.current.get(&lease)
    }

    /// The current leases with their numbers, in the order in which they were granted.
    pub fn iter(&self) -> impl Iterator<Item = (u64, &Lease)> {
        self.current.iter().map(|(number, lease)| (*number, lease))
    }

    /// The keys that are attached to a lease, with its number.
    pub fn keys(&self) -> impl Iterator<Item = (&Key, u64)> {
        self.attached.iter().map(|(key, lease)| (key, *lease))
    }
}
