//! Keeps the leader's stopwatch running, and lets a follower estimate it for its commands.
//!
//! A follower extrapolates a reading from the moment of its request. The estimate is therefore never behind, so a timer
//! that the command sets does not fire early.

use super::Driver;
use crate::runtime::env::{Clock, Tunable, lock};
use crate::runtime::replica::log::clock_note::{Asked, ClockNote};
use crate::runtime::replica::log::engine::ELECTION_TIMEOUT;
use crate::runtime::replica::values::reading::Reading;
use stateright::actor::Id;
use std::time::Duration;
use tokio::time::Instant;

/// The age up to which a follower extrapolates a reading. It asks for a new one each round.
const VALIDITY: Duration = Duration::from_secs(3);

/// The time for which commands wait for a reading. Without one they lose some time, but are still correct.
const GRACE: Tunable<Duration> = Tunable::new(
    "leader clock grace",
    Duration::from_millis(500),
    Duration::from_millis(0)..=Duration::from_millis(500),
);

pub(super) struct LeaderClock {
    clock: Clock,
    incarnation: u64,
    started: Instant,
    /// The last reading, and the time of its request.
    last: Option<(Reading, Instant)>,
    /// The first moment at which commands have waited for a reading.
    missing_since: Option<Instant>,
}

/// What the commands of one batch get.
#[derive(Clone, Copy)]
pub(super) enum Measurement {
    Ready(Option<Reading>),
    Awaited,
}

impl LeaderClock {
    pub fn new(incarnation: u64) -> Self {
        let clock = Clock::current();
        LeaderClock { clock, incarnation, started: clock.now(), last: None, missing_since: None }
    }

    fn ask(&self) -> Asked {
        Asked { incarnation: self.incarnation, uptime_millis: (self.clock.now() - self.started).as_millis() as u64 }
    }

    pub fn record(&mut self, asked: Asked, reading: Reading) {
        if asked.incarnation == self.incarnation {
            self.last = Some((reading, self.started + Duration::from_millis(asked.uptime_millis)));
            self.missing_since = None;
        }
    }

    fn estimate(&self, leader: Id, term: u64) -> Option<Reading> {
        let (reading, asked) = self.last?;
        let age = self.clock.now() - asked;
        let is_current = usize::from(reading.tenure.leader) == usize::from(leader) && reading.tenure.term == term;
        // Both the reading and the age are rounded down.
        let millis = reading.millis + age.as_millis() as u64 + 1;
        (is_current && age < VALIDITY).then_some(Reading { millis, ..reading })
    }
}

impl Driver {
    pub(super) fn confirm_stopwatch(&self) {
        let shared = &self.shared;
        let is_saving_slowly = self.submitted_at.is_some_and(|since| since.elapsed() > ELECTION_TIMEOUT.start);
        let works = !self.is_paused && !self.readiness.is_hung && !is_saving_slowly;
        let configuration = shared.log.view.borrow().configuration;
        let leads = shared.leader() == Some(shared.id) && configuration.is_quorum(shared.reachable());
        shared.driver.stopwatch.confirm(leads && works);
    }

    pub(super) fn measure(&mut self) -> Measurement {
        if !self.shared.needs_readings() {
            return Measurement::Ready(None);
        }
        let reading = self.shared.reading_as_leader().or_else(|| self.estimate_leader_clock());
        if reading.is_none() && self.leader_clock.missing_since.get_or_insert_with(Instant::now).elapsed() < GRACE.get()
        {
            return Measurement::Awaited;
        }
        Measurement::Ready(reading)
    }

    pub(super) fn read_missing_leader_clock(&mut self) {
        if self.shared.needs_readings() && self.estimate_leader_clock().is_none() {
            self.read_leader_clock();
        }
    }

    pub(super) fn read_leader_clock(&mut self) {
        if let Some(leader) = self.shared.leader().filter(|leader| *leader != self.shared.id)
            && self.shared.needs_readings()
        {
            self.send_clock_note(leader.into(), ClockNote::LeaderRequest(self.leader_clock.ask()));
        }
    }

    fn estimate_leader_clock(&self) -> Option<Reading> {
        let leader = self.shared.leader()?;
        self.leader_clock.estimate(leader.into(), lock(&self.shared.log.figures).term)
    }
}
