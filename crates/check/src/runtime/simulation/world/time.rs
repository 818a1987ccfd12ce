//! Virtual time for systems with tick-based timing. A tick occurs at each multiple of the unit, before any simultaneous
//! event.
//!
//! A timer therefore fires after the number of ticks that the system specifies, and a message that takes at most one
//! unit arrives before the second tick.

use super::*;
use crate::system::Timing;

/// The maximum number of ticks before a partially synchronous system becomes synchronous.
const TICKS_UNTIL_STABLE: usize = 32;

/// The ticks of a run.
pub(super) struct Ticks {
    unit: u64,
    /// The first tick after which messages take at most one unit.
    stable_from: u64,
}

impl Ticks {
    /// Draws the ticks of a run, where the system has any.
    pub fn of(timing: Timing, random: &mut Random) -> Option<Self> {
        let unit = timing.unit().filter(|_| timing.is_in_ticks()).map(nanoseconds)?;
        let stable_from = if timing.is_partial() { 1 + random.below(TICKS_UNTIL_STABLE) as u64 } else { 0 };
        Some(Ticks { unit, stable_from })
    }

    /// The end of the last unit in which the network may take any time.
    fn unstable_until(&self) -> u64 {
        self.unit.saturating_mul(self.stable_from)
    }
}

impl<A: Module, H: Data> World<'_, A, H> {
    pub(super) fn pass_time(&mut self, until: u64) {
        if let (Some(Ticks { unit, stable_from }), Some(mirror)) = (&self.ticks, &mut self.mirror) {
            for tick in self.now / unit + 1..=until / unit {
                mirror.tick();
                if tick == *stable_from {
                    mirror.stabilise();
                }
            }
        }
        self.now = until;
    }

    /// Returns the arrival time of a message that is sent now with the drawn `delay`.
    pub(super) fn arrival(&mut self, delay: u64) -> u64 {
        let Some(ticks) = &self.ticks else { return self.now + delay };
        let latest = self.now.max(ticks.unstable_until()) + ticks.unit;
        if self.now < ticks.unstable_until() && self.random.below(2) == 0 {
            let (moment, _) = halves(&mut self.random);
            return self.now + Span::new(&(Duration::ZERO..Duration::from_nanos(latest - self.now))).at(moment);
        }
        latest.min(self.now + delay)
    }

    /// Returns the arrival time of a duplicate after `delay`. The original may have been sent in the previous unit.
    pub(super) fn return_of_copy(&self, delay: u64) -> u64 {
        let time = self.now + delay;
        self.ticks.as_ref().map_or(time, |Ticks { unit, .. }| time.min((self.now / unit + 1) * unit - 1))
    }
}
