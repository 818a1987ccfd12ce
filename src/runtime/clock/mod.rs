//! A node's clock: [`Reading`]s that bound the true time, from NTP servers or from the system clock.
//!
//! A [`ClockSource`] only reads the machine's clocks, and contacts only the servers that it is given. Its times count
//! from 1970: in Unix time, or in TAI if it has a table of leap seconds. All nodes of a cluster must use the same one.
//!
//! With NTP, the clock is unsynchronized until a majority of the servers has agreed, and while they differ from the
//! system clock by 1,000 s or more. It starts over after a suspend, which it recognizes when the system clock and the
//! monotonic clock diverge by 100 ms. The time for display slews a skew below 125 ms at 500 ppm, and steps a larger
//! one.
//!
//! A response of stratum 0, or of 15 and above, is ignored. A server that denies access is not asked again. One that
//! limits the rate is asked half as often after each refusal. Once its table of leap seconds has expired, a running NTP
//! client ignores responses, so its error grows.
//!
//! ```
//! use std::time::Duration;
//! use synod::runtime::clock::ClockSource;
//!
//! let clock = ClockSource::system(Duration::from_millis(5));
//! assert_eq!(clock.now()?.error(), Duration::from_millis(5));
//! let refusal = clock.max_error(Duration::from_millis(1)).now().unwrap_err();
//! assert!(refusal.to_string().starts_with("clock error (5ms) exceeds max_error (1ms)"));
//! # Ok::<(), synod::runtime::clock::Error>(())
//! ```

#![doc(alias("TrueTime", "NTP"))]

mod config;
mod error;
mod machine;
mod packets;
mod synchronizer;
#[cfg(test)]
mod tests;

pub use config::NtpConfig;
pub use error::Error;

use crate::runtime::node::{self, Handle};
use crate::time::clock::Reading;
use crate::time::leap::LeapSeconds;
use machine::Timescale;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;
use synchronizer::Synchronizer;
use tokio::time::sleep;

/// How often a waiting caller polls a clock that refuses to give the time.
const RETRY: Duration = Duration::from_millis(10);
/// The longest sleep. Timers stand still during a suspend, and a new sample may narrow the bounds.
const LONGEST_SLEEP: Duration = Duration::from_secs(1);

/// A clock with an error bound. Clones share their NTP client, which stops when the last one is dropped.
#[derive(Clone, Debug)]
pub struct ClockSource {
    source: Source,
    ahead: Duration,
    behind: Duration,
    max_error: Duration,
}

#[derive(Clone, Debug)]
enum Source {
    System { error: Duration, timescale: Timescale },
    Ntp(Arc<Synchronizer>),
}

/// The state of a synchronized clock.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Status {
    /// The bounds on the true time.
    pub reading: Reading,
    /// The best single estimate, for display and logs. With NTP, small corrections are slewed and large ones stepped.
    pub time: Duration,
    /// The stratum, with NTP.
    pub stratum: Option<u8>,
    /// The NTP servers that the majority has outvoted.
    pub falsetickers: Vec<SocketAddr>,
}

impl ClockSource {
    /// Returns the system clock, which the caller states to be within `error` of the true time. Nothing verifies that.
    pub fn system(error: Duration) -> Self {
        Self::of(Source::System { error, timescale: Timescale::Unix })
    }

    /// Like [`system`](Self::system), but in TAI, so that the bounds hold across leap seconds. `smear` is the window
    /// over which the system clock [smears](LeapSeconds::smeared) a leap second, if it does.
    pub fn system_in_tai(error: Duration, table: LeapSeconds, smear: Option<Duration>) -> Self {
        Self::of(Source::System { error, timescale: Timescale::Tai(Arc::new(table), smear) })
    }

    /// Starts an [NTP client](crate::time::ntp). It has no time until a majority of the servers has responded: await
    /// [`ready`](Self::ready). The same holds after the machine was suspended or its clock was set.
    ///
    /// # Errors
    ///
    /// Returns [`Error::Config`] for an invalid configuration or outside a tokio runtime, and [`Error::LeapSeconds`]
    /// for an expired table or an invalid smear window.
    ///
    /// # Panics
    ///
    /// Its tasks panic unless the runtime has I/O and timers enabled.
    #[inline]
    pub fn ntp(config: NtpConfig) -> Result<Self, Error> {
        Ok(Self::of(Source::Ntp(Synchronizer::start(config, machine::read)?)))
    }

    fn of(source: Source) -> Self {
        ClockSource { source, ahead: Duration::ZERO, behind: Duration::ZERO, max_error: Duration::MAX }
    }

    /// Shifts all readings forward, for tests. They stay correct only if their error covers the skew.
    pub fn ahead(self, skew: Duration) -> Self {
        ClockSource { ahead: skew, behind: Duration::ZERO, ..self }
    }

    /// Shifts all readings backward, for tests. They stay correct only if their error covers the skew.
    pub fn behind(self, skew: Duration) -> Self {
        ClockSource { ahead: Duration::ZERO, behind: skew, ..self }
    }

    /// Refuses to give the time while [its error](Reading::error) exceeds `limit`. By default there is no limit.
    pub fn max_error(self, limit: Duration) -> Self {
        ClockSource { max_error: limit, ..self }
    }

    /// Returns bounds on the true time at some moment during this call. It does not wait for the network.
    ///
    /// # Errors
    ///
    /// Fails while the clock is unsynchronized or less accurate than [`max_error`](Self::max_error), and when its table
    /// of leap seconds has expired. The caller must then refuse any work that depends on the time.
    pub fn now(&self) -> Result<Reading, Error> {
        Ok(self.status()?.reading)
    }

    /// Returns the reading with details of the synchronization.
    ///
    /// # Errors
    ///
    /// See [`now`](Self::now).
    pub fn status(&self) -> Result<Status, Error> {
        let status = match &self.source {
            Source::System { error, timescale } => {
                let reading = timescale.reading(Reading::around(machine::system_time(), *error))?;
                Status { reading, time: reading.midpoint(), stratum: None, falsetickers: Vec::new() }
            }
            Source::Ntp(synchronizer) => synchronizer.status()?,
        };
        let error = status.reading.error();
        if error > self.max_error {
            let servers = match &self.source {
                Source::System { .. } => Vec::new(),
                Source::Ntp(synchronizer) => synchronizer.problems(),
            };
            return Err(Error::Inaccurate { error, limit: self.max_error, servers });
        }
        let shift = |time: Duration| time.saturating_add(self.ahead).saturating_sub(self.behind);
        let reading = Reading { earliest: shift(status.reading.earliest), latest: shift(status.reading.latest) };
        Ok(Status { reading, time: shift(status.time), ..status })
    }

    /// Waits until [`now`](Self::now) succeeds, which may be never.
    pub async fn ready(&self) -> Reading {
        loop {
            match self.now() {
                Ok(now) => return now,
                Err(_) => sleep(RETRY).await,
            }
        }
    }

    /// Waits until `time` has certainly passed, and returns a reading whose `earliest` is later.
    pub async fn wait_until_past(&self, time: Duration) -> Reading {
        loop {
            let now = self.ready().await;
            match time.checked_sub(now.earliest) {
                None => return now,
                Some(left) => sleep(left.min(LONGEST_SLEEP)).await,
            }
        }
    }

    /// Submits a reading to `node` after each `period`, until the node stops, and returns the reason. While the clock
    /// refuses to give the time, it logs why and submits [`Reading::UNKNOWN`].
    ///
    /// When the actor handles a reading, its `earliest` is still true, but its `latest` may have passed. An operation
    /// that needs an upper bound must bring a reading that was taken after the operation began.
    pub async fn supply<R: From<Reading>, I>(&self, node: &Handle<R, I>, period: Duration) -> node::Error {
        let mut was_refused = false;
        loop {
            let now = self.now();
            match &now {
                Err(why) if !was_refused => tracing::warn!("refusing work that depends on the time: {why}"),
                Ok(_) if was_refused => tracing::info!("the clock is synchronized; accepting work that depends on it"),
                _ => {}
            }
            was_refused = now.is_err();
            match node.request(now.unwrap_or(Reading::UNKNOWN).into()).await {
                Ok(()) | Err(node::Error::Suspended { .. }) => sleep(period).await,
                Err(error) => return error,
            }
        }
    }
}
