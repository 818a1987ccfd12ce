//! A monotonic clock that drifts in a simulation. Code whose safety depends on the rate of a clock must use it.

use super::simulated::Process;
use std::time::Duration;
use tokio::time::{Instant, Sleep};

/// The clock of the machine on which it was created. Its readings must not be mixed with those of `Instant::now`.
#[derive(Clone, Copy, Debug)]
pub struct Clock(Option<Drift>);

#[derive(Clone, Copy, Debug)]
struct Drift {
    /// The instant at which the clock was right.
    origin: Instant,
    /// The percentage by which it runs fast.
    percent: u32,
}

impl Clock {
    pub fn current() -> Self {
        let drift = |process: Process| Drift {
            origin: process.world().started(),
            percent: process.faults(|faults| faults.drift_percent),
        };
        Clock(Process::current().map(drift).filter(|drift| drift.percent > 0))
    }

    pub fn now(self) -> Instant {
        match self.0 {
            None => Instant::now(),
            Some(Drift { origin, percent }) => origin + origin.elapsed() * (100 + percent) / 100,
        }
    }

    /// Waits until this clock shows `deadline`.
    pub fn sleep_until(self, deadline: Instant) -> Sleep {
        tokio::time::sleep_until(match self.0 {
            None => deadline,
            // The division rounds down, and the sleep must not end early.
            Some(Drift { origin, percent }) => {
                origin + (deadline - origin) * 100 / (100 + percent) + Duration::from_nanos(1)
            }
        })
    }
}
