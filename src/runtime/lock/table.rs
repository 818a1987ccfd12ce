//! The replicated state of all locks: a queue of leases for each name. The first in a queue holds the lock.
//!
//! A lease's ID is the index of the command that has created it, and is also its fencing token. A lease that is first
//! stays first until it ends, so even an outdated copy of the table shows when a live lease holds its lock.

use crate::runtime::MemoryStateMachine;
use crate::runtime::env::invariant;
use crate::service::key_value::Key;
use crate::service::key_value::keyspace::{Leases, Reply, Term};
use imbl::{OrdMap, OrdSet};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// A request for a lock.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(super) struct Claim {
    /// A random number, by which a retry finds its lease.
    pub id: u64,
    pub name: Key,
    pub value: Arc<str>,
}

#[derive(Clone, Debug, PartialEq, Hash, Serialize, Deserialize)]
pub(super) enum Command {
    Acquire { claim: Claim, ttl_millis: u64, waits: bool },
    Renew { lease: u64 },
    Release { lease: u64 },
    Expire { lease: u64, renewals: u64 },
}

#[derive(Clone, Copy, Debug, PartialEq, Hash)]
pub(super) enum Output {
    Leased(u64),
    NoLease,
    Full,
}

/// The holder of a lock, or the leader of an election.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Holder {
    token: u64,
    value: Arc<str>,
}

impl Holder {
    /// Returns its [fencing token](super::LeaseGuard::token).
    pub fn token(&self) -> u64 {
        self.token
    }

    /// Returns the value of its [campaign](super::Locks::campaign), or the empty string for a plain lock.
    pub fn value(&self) -> &str {
        &self.value
    }
}

/// Clones share their data.
#[derive(Clone, Debug, Default, PartialEq, Hash, Serialize, Deserialize)]
#[serde(from = "Vec<(Term, Claim)>", into = "Vec<(Term, Claim)>")]
pub(super) struct Table {
    pub leases: Leases,
    claims: OrdMap<u64, Claim>,
    by_claim: OrdMap<Claim, u64>,
    queues: OrdSet<(Key, u64)>,
}

impl Table {
    pub fn holder(&self, name: &Key) -> Option<Holder> {
        let &(_, token) = self.queues.get_next(&(name.clone(), 0)).filter(|(first, _)| first == name)?;
        Some(Holder { token, value: self.claims[&token].value.clone() })
    }

    fn add(&mut self, term: Term, claim: Claim) {
        self.leases.add(term);
        self.queues.insert((claim.name.clone(), term.lease));
        self.by_claim.insert(claim.clone(), term.lease);
        self.claims.insert(term.lease, claim);
        self.check_invariants(term.lease);
    }

    /// Holds after a change of this lease.
    fn check_invariants(&self, lease: u64) {
        invariant!(
            self.by_claim.len() == self.claims.len() && self.queues.len() == self.claims.len(),
            "each claim must have one lease, and one place in a queue"
        );
        invariant!(
            self.leases.get(lease).is_some() == self.claims.contains_key(&lease),
            "lease {lease} must exist exactly while it has a claim"
        );
    }

    fn renew(&mut self, lease: u64) -> Output {
        if matches!(self.leases.renew(lease), Reply::Leased { .. }) { Output::Leased(lease) } else { Output::NoLease }
    }

    fn end(&mut self, lease: u64) -> Output {
        if let Some(claim) = self.claims.remove(&lease) {
            self.leases.end(lease);
            self.by_claim.remove(&claim);
            self.queues.remove(&(claim.name, lease));
        }
        self.check_invariants(lease);
        Output::NoLease
    }
}

impl MemoryStateMachine for Table {
    type Command = Command;
    type Output = Output;
    type Query = ();
    type Answer = Table;

    fn apply(&mut self, index: u64, command: Command) -> Output {
        match command {
            Command::Acquire { claim, ttl_millis, waits } => match self.by_claim.get(&claim) {
                Some(lease) => self.renew(*lease),
                None if !waits && self.holder(&claim.name).is_some() => Output::NoLease,
                None if !self.leases.has_room() => Output::Full,
                None => {
                    invariant!(
                        self.claims.get_max().is_none_or(|(last, _)| *last < index),
                        "lease {index} must queue behind all others, and have a larger token"
                    );
                    self.add(Term { lease: index, ttl: ttl_millis, renewals: 0 }, claim);
                    Output::Leased(index)
                }
            },
            Command::Renew { lease } => self.renew(lease),
            Command::Release { lease } => self.end(lease),
            Command::Expire { lease, renewals } => match self.leases.get(lease) {
                Some(current) if current.renewals > renewals => Output::Leased(lease),
                _ => self.end(lease),
            },
        }
    }

    fn query(&self, (): ()) -> Table {
        self.clone()
    }
}

impl From<Vec<(Term, Claim)>> for Table {
    fn from(entries: Vec<(Term, Claim)>) -> Self {
        let mut table = Table::default();
        entries.into_iter().for_each(|(term, claim)| table.add(term, claim));
        table
    }
}

impl From<Table> for Vec<(Term, Claim)> {
    fn from(table: Table) -> Self {
        let terms = table.leases.iter().map(|(lease, it)| Term { lease, ttl: it.ttl, renewals: it.renewals });
        terms.zip(table.claims.values().cloned()).collect()
    }
}
