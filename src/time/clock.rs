//! Physical clocks with bounded uncertainty: a reading is an interval that contains the true time.
//!
//! Handlers never read a clock. An actor that needs the time accepts a [`Reading`] as one of its requests. On a node,
//! `runtime::clock::ClockSource` supplies it, from [NTP](super::ntp) or the system clock. In model checking and
//! simulation, the [`Clock`] layer supplies it.
//!
//! **Guarantees** of the layer: the true time lies within the latest reading until the next one arrives.
//!
//! **Model**: crash-stop processes in a system with [discrete time](crate::system::Timing::Ticks) that starts at zero.
//! The layer counts from its own start, so its readings do not reflect the true time on a node or after a recovery.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 8.2, for readings as intervals.
//!
//! **Bad input**: a period that starts at zero, or ends before it starts, panics on construction.

#![doc(alias("TrueTime"))]

use crate::event::Data;
use crate::stack::{Either, Layer, Outputs};
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::marker::PhantomData;
use std::ops::Range;
use std::time::Duration;

/// Bounds on the true time, measured from an epoch that all processes share.
///
/// A deadline before `earliest` has definitely passed, and one after `latest` definitely has not.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
pub struct Reading {
    /// The inclusive lower bound.
    pub earliest: Duration,
    /// The inclusive upper bound.
    pub latest: Duration,
}

impl Reading {
    /// The reading of a clock that does not know the time.
    pub const UNKNOWN: Reading = Reading { earliest: Duration::ZERO, latest: Duration::MAX };

    /// Returns the reading of a clock that shows `time`, and is off by at most `error`.
    pub fn around(time: Duration, error: Duration) -> Self {
        Reading { earliest: time.saturating_sub(error), latest: time.saturating_add(error) }
    }

    /// Returns the middle of the interval, rounded down.
    pub fn midpoint(self) -> Duration {
        self.earliest + self.latest.saturating_sub(self.earliest) / 2
    }

    /// Returns the maximum distance of the true time from the [midpoint](Self::midpoint).
    pub fn error(self) -> Duration {
        self.latest.saturating_sub(self.midpoint())
    }

    /// Returns `true` if `time` is within the bounds.
    pub fn contains(self, time: Duration) -> bool {
        self.earliest <= time && time <= self.latest
    }

    /// Returns `true` if both readings can be right at the same moment.
    pub fn overlaps(self, other: Reading) -> bool {
        self.earliest.max(other.earliest) <= self.latest.min(other.latest)
    }
}

/// Converts a reading into a request for an actor that also accepts other requests.
impl<R> From<Reading> for Either<R, Reading> {
    fn from(reading: Reading) -> Self {
        Either::Second(reading)
    }
}

/// A simulated clock, as a layer on an actor whose requests `R` can be built from a [`Reading`]. All other requests,
/// and the indications `I`, pass through. `examples/lease.rs` uses an exact clock and a slow one.
#[derive(Clone, Debug)]
pub struct Clock<R, I> {
    period: Range<Duration>,
    periods: u32,
    lag: Duration,
    events: PhantomData<fn() -> (R, I)>,
}

impl<R, I> Clock<R, I> {
    /// Creates a clock that emits a reading at startup and after each period. A period lasts any time in the range
    /// `period`, so if its bounds differ, the clock drifts and its uncertainty grows.
    ///
    /// After `periods` periods the clock stops, and its `latest` is [`Duration::MAX`]. This keeps the state space
    /// finite.
    ///
    /// # Panics
    ///
    /// Panics if `period` starts at zero, or ends before it starts.
    pub fn new(period: Range<Duration>, periods: u32) -> Self {
        assert!(!period.start.is_zero(), "the clock's period must be longer than zero");
        assert!(period.start <= period.end, "the clock's period {period:?} must not end before it starts");
        Clock { period, periods, lag: Duration::ZERO, events: PhantomData }
    }

    /// Lets the clock start up to `lag` behind the true time. Unlike drift, this error does not grow.
    pub fn lagging(self, lag: Duration) -> Self {
        Clock { lag, ..self }
    }
}

impl<R: Data + From<Reading>, I: Data> Clock<R, I> {
    /// Emits the reading after `passed` periods, and begins the next period, which may take longer by `lag`.
    fn read(&self, passed: u32, lag: Duration, out: &mut Outputs<Self>) {
        let mut reading = Reading { earliest: self.period.start * passed, latest: Duration::MAX };
        if passed < self.periods {
            reading.latest = self.period.end * (passed + 1) + self.lag;
            out.set_timer((), self.period.start..self.period.end + lag);
        }
        out.request(reading.into());
    }
}

impl<R: Data + From<Reading>, I: Data> Layer for Clock<R, I> {
    type Request = R;
    type Indication = I;
    type RequestBelow = R;
    type IndicationBelow = I;
    /// The number of periods that have passed.
    type State = u32;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, out: &mut Outputs<Self>) -> u32 {
        out.assume_crash_stop("clock");
        self.read(0, self.lag, out);
        0
    }

    fn on_request(&self, _me: Id, _passed: &mut u32, request: R, out: &mut Outputs<Self>) {
        out.request(request);
    }

    fn on_indication(&self, _me: Id, _passed: &mut u32, indication: I, out: &mut Outputs<Self>) {
        out.indicate(indication);
    }

    fn on_timeout(&self, _me: Id, passed: &mut u32, (): &(), out: &mut Outputs<Self>) {
        *passed += 1;
        self.read(*passed, Duration::ZERO, out);
    }
}
