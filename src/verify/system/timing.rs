//! The passage of time: not at all, in step, in ticks, or in one of these ways from some moment on.

use crate::rename::Rename;
use std::ops::Range;
use std::time::Duration;

/// The meaning of timers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub enum Timing {
    /// A timer may fire at any time, and a message may take any time.
    #[default]
    Asynchronous,
    /// A message takes at most one unit, and a timer fires only when no message can be delivered and no armed timer of
    /// any process is due earlier. Timers whose ranges overlap fire in either order.
    ///
    /// Ranges are kept as intervals, each for itself, so where ranges are not points the system has the runs of every
    /// real clock and perhaps a few more: what always holds in it, holds.
    Synchronous {
        /// The largest time that a message takes; durations of timers are rounded outwards to multiples of it.
        unit: Duration,
    },
    /// The system is asynchronous up to an unknown moment, and synchronous from then on.
    PartiallySynchronous {
        /// The same as for [`Timing::Synchronous`].
        unit: Duration,
    },
    /// Time passes in steps of one unit, the ticks. A message takes at most one unit, so it arrives before the second tick
    /// after it was sent; a timer that is set for three units fires after the third tick, and before the fourth.
    ///
    /// Here a message takes time, while in a [synchronous](Timing::Synchronous) system no timer fires while one is in flight.
    /// So a time-out can be too short: a question and its answer take up to two units, and a process that waits for the
    /// answer has to wait for three, which are more than two. Clocks that differ in speed are ranges, such as 3 to 4 units.
    ///
    /// A timer that is armed again and again changes the state with each tick, so the system never rests: claim what is to
    /// happen by [`eventually`](crate::system::System::eventually) and not by `finally`. States cannot be taken for one
    /// another by [`interchangeable`](crate::system::System::interchangeable) or
    /// [`normalise`](crate::system::System::normalise), and at most 64 messages may be in flight at a tick.
    Ticks {
        /// The time between two ticks, which is also the largest that a message takes; durations of timers are rounded
        /// outwards to multiples of it.
        unit: Duration,
    },
    /// The same, but a message may take any time up to an unknown moment. Messages that are in flight at that moment arrive
    /// before the second tick after it.
    PartialTicks {
        /// The same as for [`Timing::Ticks`].
        unit: Duration,
    },
}

/// The time until an armed timer fires, in units: the earliest and the latest. All zero in an asynchronous system.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Rename)]
pub struct Due {
    /// The least number of units.
    pub earliest: u16,
    /// The largest number of units.
    pub latest: u16,
}

/// Time that passes for every armed timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Tick {
    /// A number of units between these two passes.
    Elapse {
        /// The least number of units.
        least: u16,
        /// The largest number of units.
        most: u16,
    },
    /// An unknown part of each timer's time has passed: the system has just become synchronous.
    Loosen,
}

impl Timing {
    /// Returns the time of a timer that is set for `range`.
    pub(super) fn due(self, range: &Range<Duration>) -> Due {
        self.unit().map_or(Due::default(), |unit| Due {
            earliest: units(range.start.as_nanos() / unit.as_nanos()),
            latest: units(range.end.max(range.start).as_nanos().div_ceil(unit.as_nanos())),
        })
    }

    /// Returns how long a message takes at most; nothing where that is not bounded.
    pub(crate) fn unit(self) -> Option<Duration> {
        match self {
            Timing::Asynchronous => None,
            Timing::Synchronous { unit }
            | Timing::PartiallySynchronous { unit }
            | Timing::Ticks { unit }
            | Timing::PartialTicks { unit } => Some(unit),
        }
    }

    /// Returns whether time passes in steps of its own.
    #[inline]
    pub(crate) fn is_in_ticks(self) -> bool {
        matches!(self, Timing::Ticks { .. } | Timing::PartialTicks { .. })
    }

    /// Returns whether messages may take any time up to an unknown moment.
    pub(crate) fn is_partial(self) -> bool {
        matches!(self, Timing::PartiallySynchronous { .. } | Timing::PartialTicks { .. })
    }

    /// Returns whether messages arrive before the second tick after they were sent.
    pub(super) fn bounds_messages(self, stable: bool) -> bool {
        match self {
            Timing::Ticks { .. } => true,
            Timing::PartialTicks { .. } => stable,
            _ => false,
        }
    }

    /// Returns whether timers wait for messages and for one another.
    #[inline]
    pub(super) fn in_step(self, stable: bool) -> bool {
        match self {
            Timing::Asynchronous | Timing::Ticks { .. } | Timing::PartialTicks { .. } => false,
            Timing::Synchronous { .. } => true,
            Timing::PartiallySynchronous { .. } => stable,
        }
    }

    pub(super) fn refuse_nonsense(self) {
        if let Some(unit) = self.unit() {
            assert!(!unit.is_zero(), "the timing `unit` (the maximum message delay) must be greater than zero");
        }
    }
}

fn units(count: u128) -> u16 {
    u16::try_from(count)
        .unwrap_or_else(|_| panic!("a timer of {count} units exceeds the maximum of {}: use a larger unit", u16::MAX))
}

impl Due {
    pub(crate) fn after(self, tick: Tick) -> Due {
        match tick {
            Tick::Elapse { least, most } => {
                Due { earliest: self.earliest.saturating_sub(most), latest: self.latest.saturating_sub(least) }
            }
            Tick::Loosen => Due { earliest: 0, ..self },
        }
    }
}
