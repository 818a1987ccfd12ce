//! The table of locks: the queues, with the ages of their leases, the revocations and the tokens.

use super::queues::Queues;
use super::tokens::Tokens;
use crate::runtime::replica::values::lock::{Age, Change, Claim, Command, Operation};
use crate::service::key_value::Key;
use imbl::ordset::DiffItem;
use imbl::{OrdMap, OrdSet};
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// Clones share their data.
#[derive(Clone, Debug, Default, PartialEq, Hash, Serialize, Deserialize)]
pub struct Table {
    queues: Queues,
    /// The highest age that was committed for each lease. It is void once the lease is renewed.
    ages: OrdMap<u64, Age>,
    /// The holders that were revoked. Each stays first in its queue until it is released or expires.
    revoked: OrdSet<u64>,
    /// The number of leases that were ever revoked.
    revocations: u64,
    tokens: Tokens,
    /// The [cluster](Operation::restores) that the tokens belong to, from the first operation on.
    restores: Option<u64>,
}

impl Table {
    /// Returns a table that continues the queues of an earlier release.
    pub fn with_queues(queues: Queues) -> Self {
        Table { queues, ..Table::default() }
    }

    /// Returns whether an operation was ever applied.
    pub fn is_used(&self) -> bool {
        self.restores.is_some()
    }

    pub fn queues(&self) -> &Queues {
        &self.queues
    }

    pub fn revocations(&self) -> u64 {
        self.revocations
    }

    /// Returns whether the lease exists, and was not revoked.
    pub fn is_live(&self, lease: u64) -> bool {
        self.queues.claim(lease).is_some() && !self.revoked.contains(&lease)
    }

    /// Returns the claim of a live lease that holds its lock.
    pub fn held_by(&self, lease: u64) -> Option<&Claim> {
        self.queues.claim(lease).filter(|_| self.is_live(lease) && self.queues.is_first(lease))
    }

    /// Returns the time that has provably passed since the last renewal of a lease.
    pub fn age(&self, lease: u64) -> Duration {
        let age = self.ages.get(&lease).filter(|age| self.is_since_last_renewal(age));
        Duration::from_millis(age.map_or(0, |age| age.millis))
    }

    /// Returns the names whose queues have other leases than in `former`, or a holder that was revoked since. A name
    /// may be repeated. The time depends only on the difference, if this table was derived from that one.
    pub fn names_changed_since<'t>(&'t self, former: &'t Table) -> impl Iterator<Item = &'t Key> {
        let revoked = former.revoked.diff(&self.revoked).filter_map(|change| match change {
            DiffItem::Add(lease) => self.queues.claim(*lease).map(|claim| &claim.name),
            // The lease has ended, which also changes its queue.
            DiffItem::Remove(_) => None,
        });
        self.queues.names_changed_since(&former.queues).chain(revoked)
    }

    /// Applies the operation at this index of the log. The date affects only the tokens, and never an expiry.
    pub fn apply(&mut self, index: u64, date_millis: u64, operation: Operation) {
        if self.restores < Some(operation.restores) {
            self.begin(index, date_millis);
            self.restores = Some(operation.restores);
        }
        match operation.change {
            Change::Queue(command) => self.change_queue(command),
            Change::Ages(ages) => ages.into_iter().for_each(|age| self.note_age(age)),
            Change::Revoke { lease, is_forced } => self.revoke(lease, is_forced),
            Change::Floor(floor) => {
                self.tokens.set_floor(floor, date_millis);
                let is_low_waiter = |lease: &u64| *lease <= floor && !self.queues.is_first(*lease);
                for lease in Vec::from_iter(self.queues.in_order().filter(is_low_waiter)) {
                    self.revoke(lease, false);
                }
            }
        }
    }

    /// Prepares for the first operation of a cluster.
    fn begin(&mut self, index: u64, date_millis: u64) {
        if self.is_used() {
            // These leases are from a backup. The old cluster may have granted later ones, so their tokens are stale.
            for lease in Vec::from_iter(self.queues.in_order()) {
                self.revoke(lease, false);
            }
        } else {
            // In earlier releases a token is the index of a command.
            self.tokens.use_up(index);
        }
        self.tokens.begin(date_millis);
    }

    fn change_queue(&mut self, command: Command) {
        let token = self.tokens.next();
        let (lease, is_renewal) = match &command {
            Command::Acquire { claim, .. } => (self.queues.lease_of(claim).unwrap_or(token), true),
            Command::Renew { lease } => (*lease, true),
            Command::Release { lease } | Command::Expire { lease, .. } => (*lease, false),
        };
        if is_renewal && self.revoked.contains(&lease) {
            return;
        }
        self.queues.change(token, command);
        match self.queues.claim(lease) {
            Some(_) => self.tokens.use_up(lease),
            None => self.end(lease),
        }
    }

    /// Each age is a lower bound on the same time, so the highest counts. A sum would count some time twice.
    fn note_age(&mut self, age: Age) {
        if self.is_since_last_renewal(&age) && Duration::from_millis(age.millis) > self.age(age.lease) {
            self.ages.insert(age.lease, age);
        }
    }

    fn is_since_last_renewal(&self, age: &Age) -> bool {
        self.queues.leases().get(age.lease).is_some_and(|lease| lease.renewals == age.renewals)
    }

    fn revoke(&mut self, lease: u64, is_forced: bool) {
        if self.is_live(lease) {
            self.revocations += 1;
        }
        // A holder that is cut off relies on its lease until the deadline. A waiter relies on nothing.
        if self.queues.is_first(lease) && !is_forced {
            self.revoked.insert(lease);
        } else {
            self.end(lease);
        }
    }

    fn end(&mut self, lease: u64) {
        self.queues.end(lease);
        self.ages.remove(&lease);
        self.revoked.remove(&lease);
    }
}
