//! The machine's clocks, and the timescale of readings.

use crate::time::clock::Reading;
use crate::time::leap::{self, LeapSeconds};
use std::sync::Arc;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

/// The tolerated divergence of the two clocks between two reads, where only the system clock is slewed.
const DIVERGENCE: Duration = Duration::from_millis(100);

/// Returns the Unix time on the system clock.
pub(super) fn system_time() -> Duration {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default()
}

/// The machine's clocks at one moment.
#[derive(Clone, Copy, Debug)]
pub(super) struct Clocks {
    pub monotonic: Instant,
    /// The time since an arbitrary origin, on a clock that no time daemon slews if the system has one.
    pub raw: Duration,
    pub system: Duration,
}

/// A time daemon slews Linux's monotonic clock, chrony by up to 83,333 ppm.
#[cfg(target_os = "linux")]
fn raw_time() -> Duration {
    let now = rustix::time::clock_gettime(rustix::time::ClockId::MonotonicRaw);
    Duration::new(now.tv_sec as u64, now.tv_nsec as u32)
}

#[cfg(not(target_os = "linux"))]
fn raw_time() -> Duration {
    static ORIGIN: std::sync::LazyLock<Instant> = std::sync::LazyLock::new(Instant::now);
    ORIGIN.elapsed()
}

/// Reads the monotonic clock first, so that a suspend just before it shows in the system clock.
pub(super) fn read() -> Clocks {
    loop {
        let clocks = Clocks { monotonic: Instant::now(), raw: raw_time(), system: system_time() };
        // A thread that was preempted between the two would see a suspend that did not happen.
        if clocks.monotonic.elapsed() < DIVERGENCE / 10 {
            return clocks;
        }
    }
}

impl Clocks {
    /// Returns `true` if both clocks have advanced equally since `earlier`. Otherwise the system clock was set, or the
    /// machine was suspended: the monotonic clock then stands still on Linux and macOS.
    pub fn continue_from(self, earlier: Clocks) -> bool {
        (earlier.system + (self.monotonic - earlier.monotonic)).abs_diff(self.system) < DIVERGENCE
    }
}

/// The timescale of readings.
#[derive(Clone, Debug)]
pub(super) enum Timescale {
    /// Whatever the source shows.
    Unix,
    /// TAI, with the window over which the source smears leap seconds.
    Tai(Arc<LeapSeconds>, Option<Duration>),
}

impl Timescale {
    /// Converts bounds on what an exact source shows.
    pub fn reading(&self, shown: Reading) -> Result<Reading, leap::Error> {
        let Timescale::Tai(table, smear) = self else { return Ok(shown) };
        Ok(Reading {
            earliest: table.reading(shown.earliest, *smear)?.earliest,
            latest: table.reading(shown.latest, *smear)?.latest,
        })
    }
}
