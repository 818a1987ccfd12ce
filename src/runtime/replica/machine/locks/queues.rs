//! A queue of leases for each name. The first in a queue holds the lock.

use crate::runtime::env::invariant;
use crate::runtime::replica::values::lock::{Claim, Command};
use crate::service::key_value::Key;
use crate::service::key_value::keyspace::{Leases, Term};
use imbl::ordset::DiffItem;
use imbl::{OrdMap, OrdSet};
use serde::{Deserialize, Serialize};

/// Clones share their data. Earlier releases have this as their whole state, so its encoding must not change.
#[derive(Clone, Debug, Default, PartialEq, Hash, Serialize, Deserialize)]
#[serde(rename = "Table", from = "Vec<(Term, Claim)>", into = "Vec<(Term, Claim)>")]
pub struct Queues {
    leases: Leases,
    claims: OrdMap<u64, Claim>,
    by_claim: OrdMap<Claim, u64>,
    order: OrdSet<(Key, u64)>,
}

impl Queues {
    pub fn leases(&self) -> &Leases {
        &self.leases
    }

    pub fn is_empty(&self) -> bool {
        self.claims.is_empty()
    }

    pub fn claim(&self, lease: u64) -> Option<&Claim> {
        self.claims.get(&lease)
    }

    pub fn lease_of(&self, claim: &Claim) -> Option<u64> {
        self.by_claim.get(claim).copied()
    }

    pub fn first(&self, name: &Key) -> Option<u64> {
        let (found, lease) = self.order.get_next(&(name.clone(), 0))?;
        (found == name).then_some(*lease)
    }

    pub fn is_first(&self, lease: u64) -> bool {
        self.claim(lease).is_some_and(|claim| self.first(&claim.name) == Some(lease))
    }

    /// Returns all leases, by name and then in the order of their queue.
    pub fn in_order(&self) -> impl Iterator<Item = u64> {
        self.order.iter().map(|(_, lease)| *lease)
    }

    /// Returns the name of each lease that was added or has ended since `former`.
    pub fn names_changed_since<'q>(&'q self, former: &'q Queues) -> impl Iterator<Item = &'q Key> {
        former.order.diff(&self.order).map(|(DiffItem::Add((name, _)) | DiffItem::Remove((name, _)))| name)
    }

    /// Applies a command. If that creates a lease, it gets this token.
    pub fn change(&mut self, token: u64, command: Command) {
        match command {
            Command::Acquire { claim, ttl_millis, waits } => match self.lease_of(&claim) {
                Some(lease) => _ = self.leases.renew(lease),
                None if !waits && self.first(&claim.name).is_some() => {}
                None if !self.leases.has_room() => {}
                None => {
                    invariant!(
                        self.claims.get_max().is_none_or(|(last, _)| *last < token),
                        "lease {token} must queue behind all others, and have a larger token"
                    );
                    self.add(Term { lease: token, ttl: ttl_millis, renewals: 0 }, claim);
                }
            },
            Command::Renew { lease } => _ = self.leases.renew(lease),
            Command::Release { lease } => self.end(lease),
            Command::Expire { lease, renewals } => {
                if self.leases.get(lease).is_some_and(|current| current.renewals <= renewals) {
                    self.end(lease);
                }
            }
        }
    }

    pub fn end(&mut self, lease: u64) {
        if let Some(claim) = self.claims.remove(&lease) {
            self.leases.end(lease);
            self.by_claim.remove(&claim);
            self.order.remove(&(claim.name, lease));
        }
        self.check_invariants(lease);
    }

    fn add(&mut self, term: Term, claim: Claim) {
        self.leases.add(term);
        self.order.insert((claim.name.clone(), term.lease));
        self.by_claim.insert(claim.clone(), term.lease);
        self.claims.insert(term.lease, claim);
        self.check_invariants(term.lease);
    }

    /// Holds after a change of this lease.
    fn check_invariants(&self, lease: u64) {
        invariant!(
            self.by_claim.len() == self.claims.len() && self.order.len() == self.claims.len(),
            "each claim must have one lease, and one place in a queue"
        );
        invariant!(
            self.leases.get(lease).is_some() == self.claims.contains_key(&lease),
            "lease {lease} must exist exactly while it has a claim"
        );
    }
}

impl From<Vec<(Term, Claim)>> for Queues {
    fn from(entries: Vec<(Term, Claim)>) -> Self {
        let mut queues = Queues::default();
        for (term, claim) in entries {
            queues.add(term, claim);
        }
        queues
    }
}

impl From<Queues> for Vec<(Term, Claim)> {
    fn from(queues: Queues) -> Self {
        let terms = queues.leases.iter().map(|(lease, it)| Term { lease, ttl: it.ttl, renewals: it.renewals });
        terms.zip(queues.claims.values().cloned()).collect()
    }
}
