//! The leader's check of its own clock. A reading that is far ahead would stop the shard until that time has come.

use super::super::Message;
use super::super::shard::Body;
use super::{Log, Step};
use crate::event::{Data, Emit};
use crate::stack::Either;
use crate::time::clock::Reading;
use stateright::actor::Id;
use std::cmp::Ordering;
use std::time::Duration;

/// The number of leases by which a reading may be ahead of a report, which includes the report's delay.
const MAX_LEAD: u32 = 4;
/// The number of rejected readings in a row after which a leader steps down.
const STEP_DOWN_AFTER: u8 = 3;
/// The number of readings for which a leader waits for reports. Replicas of an earlier release send none.
const REPORT_TIMEOUT: u8 = 10;

/// What a leader knows about the clocks of its group.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Clocks {
    /// The last reports, newest first. Those of a replica that has stopped are displaced by the others'.
    reports: Vec<(usize, Option<Duration>)>,
    rejected: u8,
}

impl<K: Data, V: Data, L: Log<K, V>> Step<'_, K, V, L> {
    /// Renews the lease with a reading that the group confirms, or reports the reading to the leader.
    pub(super) fn use_reading(&mut self, now: Reading) {
        let time = (now.earliest <= now.latest && now != Reading::UNKNOWN).then_some(now.earliest);
        if !L::is_leader(&self.state.log) {
            self.state.clocks = Clocks::default();
            return self.report(time);
        }
        // Without this: mutant leader_trusts_its_clock.
        if time.is_some_and(|time| self.is_confirmed(time)) {
            self.state.clocks.rejected = 0;
            return self.submit(Body::Tick(now, self.shard().holder));
        }
        if self.state.in_flight == 0 {
            self.state.clocks.rejected = (self.state.clocks.rejected + 1).min(REPORT_TIMEOUT);
        }
        if now.earliest <= now.latest {
            // This advances no time, but tells the replicas where to report.
            self.submit(Body::Tick(Reading::UNKNOWN, self.shard().holder));
        }
        // Without this: mutant leader_never_steps_down.
        if let Some(successor) = self.successor(time).filter(|_| self.state.clocks.rejected >= STEP_DOWN_AFTER) {
            self.state.clocks = Clocks::default();
            let log = &self.server.log;
            self.run_log(|_, state, out| log.step_down(state, successor.into(), out));
        }
    }

    /// In a smaller group, no majority can contradict the leader.
    fn compares_clocks(&self) -> bool {
        self.server.config.replicas >= 3
    }

    fn report(&mut self, time: Option<Duration>) {
        if let Some(leader) = self.shard().holder.filter(|_| self.compares_clocks()) {
            self.out.wire(leader.server, Either::First(Message::clock_report(time)));
        }
    }

    pub(super) fn on_clock_report(&mut self, from: Id, time: Option<Duration>) {
        let (replicas, reports) = (self.server.config.replicas, &mut self.state.clocks.reports);
        if L::is_leader(&self.state.log) {
            reports.insert(0, (usize::from(from) % replicas, time));
            reports.truncate(2 * (replicas - 1));
        }
    }

    /// Returns the replicas that have a time, each with its last report, newest first.
    fn reported_times(&self) -> impl Iterator<Item = (usize, Duration)> {
        let reports = &self.state.clocks.reports;
        let is_last = |index: usize| reports[..index].iter().all(|(other, _)| *other != reports[index].0);
        (0..reports.len()).filter(move |index| is_last(*index)).filter_map(|it| Some((reports[it].0, reports[it].1?)))
    }

    fn is_confirmed(&self, time: Duration) -> bool {
        let (lease, clocks) = (self.server.config.lease, &self.state.clocks);
        let is_near = |other: Duration| {
            other <= time.saturating_add(lease) && time <= other.saturating_add(lease.saturating_mul(MAX_LEAD))
        };
        let agreeing = self.reported_times().filter(|(_, other)| is_near(*other)).count();
        match (1 + agreeing).cmp(&(self.reported_times().count() - agreeing)) {
            Ordering::Less => false,
            Ordering::Greater if agreeing > 0 || !self.compares_clocks() => true,
            // The reading with which the lease was last renewed breaks the tie.
            _ if is_near(self.shard().lease.expires().saturating_sub(lease)) => true,
            order => order == Ordering::Greater && clocks.rejected == REPORT_TIMEOUT,
        }
    }

    /// Returns the replica that should lead instead of this one, which has the given time.
    fn successor(&self, time: Option<Duration>) -> Option<usize> {
        let (replica, replicas) = (self.server.replica, self.server.config.replicas);
        let may_guess = time.is_none() && self.state.clocks.reports.is_empty();
        self.reported_times().next().map(|(other, _)| other).or(may_guess.then_some((replica + 1) % replicas))
    }
}
