//! Swarm testing: each seed draws the kind of its run, the run's length, its time scale and its mix of faults.

use super::chance::nanoseconds;
use super::world::World;
use super::{Conditions, Link, Partitions, RUN_EVENTS, Simulation};
use crate::event::{Data, Module};
use crate::random::Random;
use crate::system::caught;
use std::time::Duration;

/// One run in this many is timed, if the system allows both kinds. Timed runs are longer and slower.
const TIMED_ONE_IN: usize = 16;

/// One stepwise run in this many branches. Those runs are so long that they have most of a large system's events.
const BRANCHING_ONE_IN: usize = 128;

/// The number of events that are simulated to learn the protocol's timeouts.
const PROBED_EVENTS: u64 = 300;

/// The time scale of a protocol without timers, and the largest time scale.
const USUAL_TIMEOUT: Duration = Duration::from_millis(100);
const TIMEOUT_MAX: Duration = Duration::from_secs(3600);

/// How the run of a seed is made.
pub(super) enum Plan {
    /// In virtual time, under these conditions.
    Timed(Box<Conditions>),
    /// By a scheduler that draws from this generator.
    Stepwise(Random),
}

impl<A: Module, H: Data> Simulation<A, H> {
    /// Returns the plan of a seed's run, and the number of events after which a search ends that run.
    pub(super) fn plan(&self, seed: u64) -> (Plan, u64) {
        let can_be_timed = self.system.rules.has_timed_runs();
        if let Some(conditions) = self.conditions.as_ref().filter(|_| can_be_timed) {
            return (Plan::Timed(Box::new(conditions.clone())), RUN_EVENTS);
        }
        // A timed run draws its events from the seed itself, so its plan must use another sequence.
        let mut random = Random::new(Random::new(seed).next_number());
        if self.system.rules.soak && self.requests.is_none() {
            return (Plan::Stepwise(random), u64::MAX);
        }
        // Only timed runs make unlimited requests, and only stepwise runs can avoid a step that leaves the bounds.
        let may_be_timed = can_be_timed && self.behaviour().cuts().is_empty();
        if self.requests.is_some() || (may_be_timed && random.below(TIMED_ONE_IN) == 0) {
            let length = among(&mut random, &[100, 100, 300, 1000]);
            let length = if self.requests.is_some() { RUN_EVENTS } else { length };
            let timeouts = self.timeouts.get_or_init(|| self.probe_timeouts());
            let (unit, processes) = (self.system.rules.timing.unit(), self.system.process_count());
            return (Plan::Timed(Box::new(draw_conditions(&mut random, timeouts, unit, processes))), length);
        }
        let length = if random.below(32) == 0 { 1024 } else { among(&mut random, &[32, 64, 64, 128, 256]) };
        (Plan::Stepwise(random), if is_branching(seed) { RUN_EVENTS } else { length })
    }

    /// Returns the durations of the timers that a short run sets, or a typical one if it sets none.
    fn probe_timeouts(&self) -> Vec<Duration> {
        let conditions = self.usual_conditions();
        let mut world = World::new(self, &conditions, 0, None, false);
        world.timeouts = Some(Default::default());
        // The runs that follow report a panic, with the steps that lead to it.
        let _ = caught(|| world.go(PROBED_EVENTS));
        let timeouts = world.timeouts.into_iter().flatten().filter(|timeout| !timeout.is_zero());
        let timeouts: Vec<_> = timeouts.map(|timeout| timeout.min(TIMEOUT_MAX)).collect();
        if timeouts.is_empty() { vec![USUAL_TIMEOUT] } else { timeouts }
    }

    /// Returns the default conditions, scaled to the system's unit of time if it has one.
    pub(super) fn usual_conditions(&self) -> Conditions {
        self.system.rules.timing.unit().into_iter().fold(Conditions::default(), Conditions::scaled)
    }
}

/// Returns whether the run of a seed branches, if it is stepwise.
pub(super) fn is_branching(seed: u64) -> bool {
    Random::new(!seed).below(BRANCHING_ONE_IN) == 0
}

pub(super) fn among<T: Copy>(random: &mut Random, values: &[T]) -> T {
    values[random.below(values.len())]
}

/// Draws conditions in which messages take from a 128th of one of the `timeouts` to twice that timeout, or one `unit`.
fn draw_conditions(random: &mut Random, timeouts: &[Duration], unit: Option<Duration>, processes: usize) -> Conditions {
    let delay = Duration::from_nanos((2 * nanoseconds(among(random, timeouts))) >> random.below(9));
    let usual = Conditions::default().scaled(unit.unwrap_or(delay.max(Duration::from_micros(1))));
    let mut stretched = |range: &std::ops::Range<Duration>| range.start..range.end * among(random, &[1, 1, 4, 16]);
    let (think, downtime) = (stretched(&usual.think), stretched(&usual.downtime));
    let partitions =
        usual.partitions.as_ref().map(|usual| Partitions { lasts: stretched(&usual.lasts), ..usual.clone() });
    let (loss, duplication) = (among(random, &[0.0, 0.02, 0.1, 0.3]), among(random, &[0.0, 0.05, 0.2]));
    let slow = Link { delay: usual.delay.start..usual.delay.end * 32, loss, duplication };
    let slow_links = if unit.is_some() { 0 } else { among(random, &[0, 0, 1, processes]) };
    Conditions {
        loss,
        duplication,
        links: (0..slow_links).map(|_| (random.below(processes), random.below(processes), slow.clone())).collect(),
        think,
        crash: among(random, &[0.0, 0.002, 0.01, 0.05]),
        downtime,
        partitions: partitions.filter(|_| random.below(3) > 0),
        ..usual
    }
}
