//! Checks the replicated time against the machines' true clocks.

use super::Replicas;
use crate::runtime::env::lock;
use crate::runtime::scenario::cluster::Cluster;
use crate::runtime::scenario::deployment::YEAR;
use crate::runtime::scenario::operator::Target;
use crate::runtime::scenario::run::{MAX_DATE_LAG, Run};
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;
use tokio::time::sleep;

/// The time within which all replicas have read each other's clocks.
const READING: Duration = Duration::from_secs(5);

/// The most by which a reading ages on its way through a healthy cluster.
const TOLERANCE: Duration = Duration::from_millis(500);

impl Run {
    /// Checks the time of a command that is applied now, in milliseconds.
    pub(super) fn check_not_ahead(&self, time: u64) {
        let lead = Duration::from_millis(time).saturating_sub(self.world.date());
        if !lead.is_zero() && !self.may_believe_wrong_date.load(Relaxed) {
            self.fail(format!("the time is ahead of a majority: by {lead:?}"));
        }
    }

    /// Checks the index of a new command in a restored cluster, which must continue from the date in microseconds.
    pub(super) fn check_jump(&self, index: u64) {
        let earliest = self.world.date() - self.world.elapsed() - MAX_DATE_LAG;
        if Duration::from_micros(index) < earliest {
            self.fail(format!("a restored cluster uses an index again: {index}"));
        }
    }
}

impl Cluster<Replicas> {
    /// Returns the latest date that a majority of these members have reached.
    fn date_of_majority(&self, members: &[usize]) -> Duration {
        let mut dates = Vec::from_iter(members.iter().map(|id| self.run.world.unix_time(self.machine(*id))));
        dates.sort();
        dates[(members.len() - 1) / 2]
    }

    /// Returns the time that a command gets on this member.
    async fn time_on(&self, id: usize) -> Option<Duration> {
        let replica = self.member(id, |member| member.handle.clone())?;
        self.propose_until_small(id, &replica).await.ok()?;
        Some(Duration::from_millis(lock(&self.service.ledger).last_time()))
    }
}

impl Target<Replicas> {
    /// Whatever the clocks of a minority show, each command must get the date of the majority.
    pub(super) async fn outvote_clocks(&mut self, mut members: Vec<usize>) {
        let cluster = self.cluster.clone();
        let _quiet = cluster.quiet().await;
        sleep(READING).await;
        let Some(floor) = cluster.time_on(self.id).await else { return };
        self.random.shuffle(&mut members);
        self.change_dates(&members);
        sleep(READING).await;
        let mut running = members.clone();
        // The others must then extrapolate its clock, which is a right one.
        let absent = running.pop_if(|_| members.len() >= 3 && self.one_in(2)).map(|id| self.on(id));
        if let Some(absent) = &absent {
            absent.stay_down();
            self.must_serve(&running, "a majority with a wrong clock").await;
        }
        for id in running {
            let earliest = cluster.date_of_majority(&members) - TOLERANCE;
            let Some(time) = cluster.time_on(id).await else { continue };
            let latest = cluster.date_of_majority(&members);
            if time < earliest.max(floor) || time > latest.max(floor) {
                let name = cluster.name(id);
                cluster.run.fail(format!("a time is not that of a majority: {time:?} on {name}, and not {latest:?}"));
            }
        }
        if let Some(absent) = absent {
            absent.member(|member| member.stays_down = false);
        }
        self.correct_dates(&members).await;
    }

    /// Moves all dates forward, so that the time is not held back by an earlier one. A minority is off by a year.
    fn change_dates(&mut self, members: &[usize]) {
        self.cluster.run.note("change the dates");
        for (position, id) in members.iter().enumerate() {
            let world = &self.cluster.run.world;
            let machine = self.cluster.machine(*id);
            let lag = world.up_to(world.faults(machine, |faults| faults.date_lag));
            let right = world.date() - lag;
            let wrong = if self.cluster.run.one_in(2) { right + YEAR } else { right - YEAR };
            world.set_unix_time(machine, if position < (members.len() - 1) / 2 { wrong } else { right });
        }
    }

    async fn correct_dates(&mut self, members: &[usize]) {
        let world = &self.cluster.run.world;
        for id in &members[..(members.len() - 1) / 2] {
            world.set_unix_time(self.cluster.machine(*id), world.date() - world.up_to(MAX_DATE_LAG));
        }
        self.must_recover("a change of the dates").await;
        sleep(READING).await;
    }
}
