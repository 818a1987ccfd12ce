//! Timing models: asynchronous, synchronous, tick-based, and their partially synchronous variants.

use crate::rename::Rename;
use std::ops::Range;
use std::time::Duration;

/// The timing model: how timers relate to message delays.
///
/// There are two synchronous models, each with a partially synchronous variant. [`Timing::Synchronous`] supports
/// symmetry reduction and normal forms, but not simulation in virtual time. [`Timing::Ticks`] supports that, but
/// neither reduction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub enum Timing {
    /// A timer may fire at any time, and a message may take any time.
    #[default]
    Asynchronous,
    /// A message takes at most one unit. A timer fires only when no message can be delivered and no timer of any
    /// process is due earlier. Timers with overlapping ranges fire in either order.
    ///
    /// Each timer's range is tracked as an independent interval. This over-approximates real clocks, so an invariant
    /// that holds in the model holds for them too.
    ///
    /// Unlike [`Timing::Ticks`], this model supports symmetry reduction and normal forms.
    Synchronous {
        /// The maximum message delay. Timer ranges are rounded outward to multiples of it.
        unit: Duration,
    },
    /// Asynchronous until an unknown global stabilization time, and [`Timing::Synchronous`] from then on.
    PartiallySynchronous {
        /// The maximum message delay after stabilization. Timer ranges are rounded outward to multiples of it.
        unit: Duration,
    },
    /// Time advances in ticks of one unit. A message takes at most one unit, so it arrives before the second tick after
    /// it was sent. A timer set for three units fires between the third and fourth ticks.
    ///
    /// Unlike in [`Timing::Synchronous`], a timer can fire while a message is in flight, so a timeout can be too short.
    /// A round trip takes up to two units, so its timeout must be three. Model clock drift with ranges, such as 3 to 4
    /// units.
    ///
    /// A periodic timer changes the state on every tick, so the system is never quiescent: use
    /// [`eventually`](crate::system::System::eventually) instead of `finally`. At most 64 messages may be in flight at
    /// a tick.
    ///
    /// This model does not support [`interchangeable`](crate::system::System::interchangeable) or
    /// [`normalize`](crate::system::System::normalize).
    Ticks {
        /// The tick length and maximum message delay. Timer ranges are rounded outward to multiples of it.
        unit: Duration,
    },
    /// Like [`Timing::Ticks`], but message delays are unbounded until an unknown global stabilization time. Messages in
    /// flight at that time arrive before the second tick after it.
    PartialTicks {
        /// The tick length, and the maximum message delay after stabilization.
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
