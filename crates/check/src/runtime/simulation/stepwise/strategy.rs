//! The scheduling strategy of one run, drawn from its seed (swarm testing).
//!
//! All preferences are *penalties*: each point halves the probability that a step is taken next. A small penalty acts
//! as a rate. A large one acts as a priority, because the step then waits until nothing else is enabled.

use super::event::{CLASSES, Class};
use crate::random::Random;
use crate::runtime::simulation::Conditions;
use crate::runtime::simulation::swarm::among;
use std::ops::RangeInclusive;

/// The penalty of a message that is held back, or of a slow link.
pub(super) const HELD: i32 = 16;

/// How processes and links differ in speed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Speeds {
    Equal,
    /// Processes have distinct priorities, as in probabilistic concurrency testing (PCT).
    Priorities,
    /// Links between two groups of processes are slow.
    SlowPartition,
    /// Some links are slow, each in one direction.
    SlowLinks,
}

#[derive(Clone, Debug)]
pub(super) struct Strategy {
    /// The penalty of each class of steps, or `None` for a fault that does not occur in this run.
    classes: [Option<i32>; CLASSES],
    pub speeds: Speeds,
    /// The mean number of steps between two draws of the speeds, or 0 if they do not change at random.
    pub phase: usize,
    /// Whether timeouts, requests and recoveries may start a new phase.
    pub phases_follow_inputs: bool,
    /// Whether a new phase draws the penalties of timeouts, requests and crashes again.
    pub phases_change_rates: bool,
    /// Whether a message stays as slow as its link was when it was sent. Otherwise a new phase can release it.
    pub delays_persist: bool,
    /// The penalty of a request that sends no message, such as one that only a leader can serve.
    pub silence: i32,
    /// The penalty of a step that its process ignores.
    pub ignored: i32,
    /// The share of the values of requests, timers and choices that all processes avoid, in sixteenths.
    pub avoided: usize,
    /// The share of events that are held back, in sixteenths.
    pub held: usize,
    /// The largest random penalty of a single event.
    pub spread: i32,
    /// Whether an event's penalty is drawn again after each step of its process (partial order sampling).
    pub redraws: bool,
    /// The penalty for each step that an event has waited. It favors new events if positive, and old ones if negative.
    pub ageing: i32,
    /// The penalty for each time that a process has taken the same step in the same local state.
    pub repetition: i32,
}

pub(super) fn within(random: &mut Random, range: RangeInclusive<i32>) -> i32 {
    range.start() + random.below((range.end() - range.start() + 1) as usize) as i32
}

impl Strategy {
    pub fn draw(random: &mut Random) -> Self {
        let mut classes = [Some(0); CLASSES];
        for (class, range) in [
            // The ratio of timeouts to deliveries is the time scale of the run.
            (Class::Timeout, -1..=11),
            (Class::Request, -2..=8),
            (Class::Recovery, -4..=8),
            (Class::Lie, -2..=8),
            (Class::Heal, 0..=10),
            (Class::Stabilization, 0..=10),
            (Class::Tick, -2..=4),
        ] {
            classes[class as usize] = Some(within(random, range));
        }
        for (class, range) in [
            (Class::Loss, 0..=6),
            (Class::Duplication, 0..=6),
            (Class::Stop, 2..=12),
            (Class::Crash, 3..=12),
            (Class::Corruption, -2..=6),
            (Class::Partition, 0..=8),
        ] {
            let drawn = within(random, range);
            classes[class as usize] = (random.below(4) > 0).then_some(drawn);
        }
        use Speeds::{Equal, Priorities, SlowLinks, SlowPartition};
        Strategy {
            classes,
            speeds: among(random, &[Equal, Equal, Priorities, SlowPartition, SlowPartition, SlowLinks]),
            phase: among(random, &[0, 4, 8, 16, 32]),
            phases_follow_inputs: random.below(2) == 0,
            phases_change_rates: random.below(2) == 0,
            delays_persist: random.below(2) == 0,
            silence: among(random, &[0, 0, 6, 20]),
            ignored: 0,
            avoided: among(random, &[0, 0, 4, 8]),
            held: among(random, &[0, 0, 1, 3, 6]),
            spread: among(random, &[0, 0, 4, 12]),
            redraws: random.below(2) == 0,
            ageing: among(random, &[0, 0, 1, -1]),
            repetition: among(random, &[1, 2, 4]),
        }
    }

    /// Draws the strategy for one period of a soak run, which decides by itself when a fault occurs.
    pub fn for_soak(random: &mut Random) -> Self {
        let mut classes = [Some(0); CLASSES];
        for (class, range) in [
            (Class::Timeout, 2..=8),
            (Class::Request, 1..=10),
            (Class::Choice, 0..=6),
            (Class::Recovery, -2..=8),
            (Class::Heal, 2..=8),
            (Class::Stabilization, 2..=10),
            (Class::Tick, -2..=6),
        ] {
            classes[class as usize] = Some(within(random, range));
        }
        Strategy {
            classes,
            phase: among(random, &[0, 0, 8, 32]),
            phases_follow_inputs: random.below(4) == 0,
            phases_change_rates: false,
            silence: 0,
            ..Strategy::draw(random)
        }
    }

    /// Returns a strategy that starves no step, and in which messages are much faster than timers.
    pub fn fair() -> Self {
        let mut classes = [Some(0); CLASSES];
        for (class, penalty) in [(Class::Choice, 2), (Class::Request, 4), (Class::Timeout, 7), (Class::Tick, 7)] {
            classes[class as usize] = Some(penalty);
        }
        Strategy {
            classes,
            speeds: Speeds::Equal,
            phase: 0,
            phases_follow_inputs: false,
            phases_change_rates: false,
            delays_persist: false,
            silence: 0,
            ignored: 0,
            avoided: 0,
            held: 0,
            spread: 0,
            redraws: false,
            ageing: 0,
            repetition: 0,
        }
    }

    /// Replaces the drawn rates of loss, duplication and crashes by the given ones, rounded down to powers of two.
    pub fn with_rates(mut self, conditions: &Conditions) -> Self {
        let penalty = |rate: f64| {
            assert!((0.0..=1.0).contains(&rate), "rate ({rate}) must be between 0 and 1");
            (0..64).find(|penalty| weight(*penalty) <= rate)
        };
        self.phases_change_rates = false;
        self.classes[Class::Loss as usize] = penalty(conditions.loss);
        self.classes[Class::Duplication as usize] = penalty(conditions.duplication);
        self.classes[Class::Stop as usize] = penalty(conditions.crash);
        self.classes[Class::Crash as usize] = penalty(conditions.crash);
        self
    }

    /// Postpones the steps that use up a message or a request to no effect, which would waste a short branch.
    pub fn postpone_idle_steps(&mut self) {
        self.ignored += 8;
        self.silence += 4;
    }

    /// Draws the rates of timeouts, requests, crashes and recoveries again.
    pub fn change_rates(&mut self, random: &mut Random) {
        let other = Strategy::draw(random);
        for class in [Class::Timeout, Class::Request, Class::Crash, Class::Recovery] {
            self.classes[class as usize] = other.penalty(class);
        }
    }

    pub fn penalty(&self, class: Class) -> Option<i32> {
        self.classes[class as usize]
    }
}

/// Returns 2 to the power of `-penalty`, exactly, so that a seed gives the same run on every platform.
pub(super) fn weight(penalty: i32) -> f64 {
    f64::from_bits(((1023 - penalty.clamp(-500, 500)) as u64) << 52)
}
