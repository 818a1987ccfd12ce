//! Decides when a lease has expired, across restarts and changes of the leader.
//!
//! A replica counts down each lease in memory, which a restart loses. So the leader commits how much time has passed
//! since a renewal, and every replica counts on from there. An age is committed before a replica sees it, so the times
//! that add up never overlap.

use super::countdown::{Countdowns, Tick};
use crate::runtime::env::Tunable;
use crate::runtime::replica::machine::locks::table::Table;
use crate::runtime::replica::values::lock::{Age, Change, Command};
use std::time::Duration;

/// The shortest time between two reports of ages.
const REPORT_INTERVAL: Tunable<Duration> =
    Tunable::new("lease age interval", Duration::from_millis(500), Duration::from_millis(250)..=Duration::from_secs(1));

/// The largest number of ages in one operation.
const AGES: Tunable<usize> = Tunable::new("ages in a report", 1000, 1..=100);

/// A replica may lose this fraction of its uptime at a restart, as a divisor.
const UPTIME_PER_REPORT: u32 = 8;

/// The timers of one run of a replica.
#[derive(Clone, Debug, Default, PartialEq, Hash)]
pub struct Timers {
    countdowns: Countdowns,
    uptime: Duration,
    /// The uptime at the last report.
    reported: Duration,
}

impl Timers {
    /// Counts the time that has `passed`. The clock must be read after the table, so that no time is counted twice.
    pub fn advance(&mut self, table: &Table, passed: Duration) {
        let leases = table.queues().leases();
        self.uptime += passed;
        self.countdowns.retain(|lease| leases.get(lease).is_some());
        // A holder gives up at its own deadline, so unlike the store's clients it needs no extension.
        self.countdowns.advance(leases.iter(), Tick::Passed(passed));
        for (id, lease) in leases.iter() {
            self.countdowns.shorten(id, Duration::from_millis(lease.ttl).saturating_sub(table.age(id)));
        }
    }

    /// Returns what a leader must propose. `table` must be that of the last [`advance`](Self::advance).
    pub fn take_due(&mut self, table: &Table) -> Vec<Change> {
        let expired = self.countdowns.take_expired().into_iter();
        let expiries = expired.map(|(lease, renewals)| Change::Queue(Command::Expire { lease, renewals }));
        let ages = self.take_ages(table);
        expiries.chain(ages.chunks(AGES.get()).map(|ages| Change::Ages(ages.to_vec()))).collect()
    }

    /// A replica that has just started reports often, so that it contributes even if it never runs for long. One that
    /// has run for three leases waits for half a lease, which a live holder never lets pass without a renewal.
    fn take_ages(&mut self, table: &Table) -> Vec<Age> {
        let mut ages = Vec::new();
        if self.uptime < self.reported + REPORT_INTERVAL.get() {
            return ages;
        }
        for (id, lease) in table.queues().leases().iter() {
            let Some(left) = self.countdowns.left(id) else { continue };
            let ttl = Duration::from_millis(lease.ttl);
            let age = ttl.saturating_sub(left);
            let may_lose = (self.uptime / UPTIME_PER_REPORT).max(REPORT_INTERVAL.get()).min(ttl / 2);
            if age >= table.age(id) + may_lose {
                ages.push(Age { lease: id, renewals: lease.renewals, millis: age.as_millis() as u64 });
                self.reported = self.uptime;
            }
        }
        ages
    }
}
