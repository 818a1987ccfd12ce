//! Physical clocks with bounded uncertainty: a reading is an interval that contains the true time.
//!
//! A handler reads no clock. An actor that needs the time takes a [`Reading`] as one of its requests. On a node the
//! application makes that request, of the machine's clock and [its error](super::ntp). In a system that is checked or
//! simulated, the layer [`Clock`] does.
//!
//! **Guarantees** of the layer: the true time lies within the last reading, until the next one comes.
//!
//! **Model**: a system in [ticks](crate::system::Timing::Ticks), whose time begins at zero; crash-stop processes. The
//! layer counts from its own start, so it tells nothing of the true time on a node, or after a recovery.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 8.2, for readings as intervals.
//!
//! **Bad input**: a clock whose period can be zero, or is no range, is refused when it is built.

#![doc(alias("TrueTime"))]

use crate::event::Data;
use crate::stack::{Either, Layer, Outputs};
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::marker::PhantomData;
use std::ops::Range;
use std::time::Duration;

/// The bounds of the true time, counted from a moment on which all processes agree.
///
/// A deadline before `earliest` has passed for certain, and one after `latest` has not.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
pub struct Reading {
    /// The true time is this, or later.
    pub earliest: Duration,
    /// The true time is this, or earlier.
    pub latest: Duration,
}

/// The requests of an actor that has others besides.
impl<R> From<Reading> for Either<R, Reading> {
    fn from(reading: Reading) -> Self {
        Either::Second(reading)
    }
}

/// The clock of a process, as a layer on an actor whose requests `R` can be made from a [`Reading`]. All other
/// requests, and the indications `I`, pass through. `examples/lease.rs` has one that is exact and one that runs slow.
#[derive(Clone, Debug)]
pub struct Clock<R, I> {
    period: Range<Duration>,
    periods: u32,
    lag: Duration,
    events: PhantomData<fn() -> (R, I)>,
}

impl<R, I> Clock<R, I> {
    /// Creates a clock that gives a reading at the start and after each period. A period takes any time from the start
    /// of its range to the end, so where these differ the clock drifts, and its error grows.
    ///
    /// After so many `periods` the clock stands still, and its `latest` is [`Duration::MAX`]. A system with endless
    /// time has endless states.
    ///
    /// # Panics
    ///
    /// When the range begins at zero, or ends before it begins.
    pub fn new(period: Range<Duration>, periods: u32) -> Self {
        assert!(!period.start.is_zero(), "the period of a clock has to be longer than zero");
        assert!(period.start <= period.end, "the period {period:?} of a clock ends before it begins");
        Clock { period, periods, lag: Duration::ZERO, events: PhantomData }
    }

    /// Lets the clock lag by up to so much from the start: an error that does not grow.
    pub fn lagging(self, lag: Duration) -> Self {
        Clock { lag, ..self }
    }
}

impl<R: Data + From<Reading>, I: Data> Clock<R, I> {
    /// Gives the reading after `passed` periods, and begins the next one, which may take longer by `lag`.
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
