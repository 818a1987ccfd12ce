//! The replicated clock on which keys age, and the timer with which a replica advances it.

use serde::{Deserialize, Serialize};
use std::time::Duration;

/// The shortest time between two ticks.
const MIN_INTERVAL: Duration = Duration::from_millis(500);

/// The smallest margin of a key, in milliseconds. A tick at the shortest interval fits into it even if it is late.
const MIN_MARGIN: u64 = 1000;

/// The margin of a key is this fraction of its retention, as a divisor. All replicas must use the same margins.
const RETENTION_PER_MARGIN: u64 = 64;

/// A cluster may lose this fraction of its uptime when all replicas restart, as a divisor.
const UPTIME_PER_TICK: u32 = 8;

/// The clock of a [`Table`](super::Table).
///
/// The first tick after a key was added also counts time from before that key. So a key gets a margin on top of its
/// retention, and no tick advances the clock by more than the smallest margin. All later ticks are measured from
/// readings that did not exist before the key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Clock {
    /// The reading, in milliseconds.
    pub(super) now: u64,
    /// The most that one tick adds.
    pub(super) max_step: u64,
}

impl Clock {
    pub(super) fn new(now: u64, retention_millis: u64) -> Self {
        Clock { now, max_step: margin(retention_millis) }
    }

    /// Returns the reading at which a new key expires, and keeps the next ticks within its margin.
    pub(super) fn expiry(&mut self, retention_millis: u64) -> u64 {
        let margin = margin(retention_millis);
        self.max_step = self.max_step.min(margin);
        self.now.saturating_add(margin).saturating_add(retention_millis)
    }

    pub(super) fn advance(&mut self, tick: Tick) {
        // Otherwise the tick is a duplicate or comes from a former leader, and its time was counted already.
        if tick.from == self.now {
            self.now = self.now.saturating_add(tick.millis.min(self.max_step));
        }
    }
}

fn margin(retention_millis: u64) -> u64 {
    (retention_millis / RETENTION_PER_MARGIN).max(MIN_MARGIN)
}

/// An entry of the log that advances a [`Clock`]. Applying it twice does no harm.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Tick {
    /// The reading that a replica has seen.
    pub(crate) from: u64,
    /// The monotonic time that has passed since it first saw that reading.
    pub(crate) millis: u64,
}

/// What a [`Timer`] must know about a table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Schedule {
    /// The reading of its clock.
    pub(super) now: u64,
    /// The time after which it needs the next tick.
    pub(super) interval: Duration,
}

/// Measures the ticks on one replica, during one run. Followers measure too, so that a new leader loses no time.
#[derive(Clone, Debug, Default)]
pub struct Timer {
    /// The last reading, and the uptime at which it was first seen.
    seen: Option<(u64, Duration)>,
}

impl Timer {
    /// The time between two calls of [`poll`](Self::poll).
    pub const PERIOD: Duration = Duration::from_millis(250);

    /// Returns the tick that a leader must propose, if one is due. It is due until the table shows its effect.
    ///
    /// `uptime` must come from a monotonic clock, and must be read after the schedule.
    pub fn poll(&mut self, schedule: Option<Schedule>, uptime: Duration) -> Option<Tick> {
        self.seen.take_if(|(reading, _)| schedule.is_none_or(|schedule| schedule.now != *reading));
        let schedule = schedule?;
        let (from, since) = *self.seen.get_or_insert((schedule.now, uptime));
        let passed = uptime.saturating_sub(since);
        // A replica that has just started ticks often, so that keys expire even if it never runs for long.
        let interval = schedule.interval.min(uptime / UPTIME_PER_TICK).max(MIN_INTERVAL);
        (passed >= interval).then_some(Tick { from, millis: passed.as_millis() as u64 })
    }
}
