//! NTP's arithmetic: a clock's skew from a server, the error bound of that estimate, and the correction to apply.

use crate::time::clock::Reading;
use std::fmt;
use std::time::Duration;

/// The step threshold: a skew of at least this size is stepped, and a smaller one is slewed.
pub const STEP: Duration = Duration::from_millis(125);
/// The panic threshold: a skew of at least this size indicates a fault, and is not corrected.
pub const PANIC: Duration = Duration::from_secs(1_000);
/// The slew rate, in parts per million.
pub const SLEW: u32 = 500;
/// The stratum of a clock that has no time source.
pub const UNSYNCHRONISED: u8 = 16;

/// The four timestamps of an exchange with a server. Both clocks must use the same epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Exchange {
    /// When the client sent the request, by the client's clock.
    pub asked: Duration,
    /// When the server received the request, by the server's clock.
    pub received: Duration,
    /// When the server sent the response, by the server's clock.
    pub answered: Duration,
    /// When the client received the response, by the client's clock.
    pub heard: Duration,
}

/// The estimated skew (offset) between the local clock and a server's.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Estimate {
    /// How far the server's clock is ahead, in nanoseconds. Negative if it is behind.
    pub skew: i128,
    /// The maximum difference between the estimate and the true skew.
    pub error: Duration,
}

impl Estimate {
    /// Turns a skew from a server's clock into a skew from the true time, by adding the server's own error: half its
    /// round-trip delay to the reference clock, plus its dispersion.
    pub fn with_root(self, root_delay: Duration, root_dispersion: Duration) -> Self {
        Estimate { error: self.error.saturating_add(half(root_delay)).saturating_add(root_dispersion), ..self }
    }

    /// Adds what a clock with a rate error of `drift_ppm` may have drifted in `age`, counted from sending the request.
    pub fn aged(self, age: Duration, drift_ppm: u32) -> Self {
        let drifted = (age.as_nanos() * u128::from(drift_ppm)).div_ceil(1_000_000);
        Estimate { error: self.error.saturating_add(duration(drifted as i128)), ..self }
    }

    /// Returns the bounds on the other clock when the local clock shows `local`.
    pub fn reading(self, local: Duration) -> Reading {
        let time = self.skew.saturating_add(local.as_nanos() as i128);
        let error = self.error.as_nanos() as i128;
        Reading { earliest: duration(time.saturating_sub(error)), latest: duration(time.saturating_add(error)) }
    }
}

/// The error returned when the timestamps of an exchange imply a negative processing time or network delay.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Impossible;

impl fmt::Display for Impossible {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("inconsistent timestamps: a clock was stepped during the exchange; retry the request")
    }
}

impl std::error::Error for Impossible {}

/// Estimates the skew, assuming that the request and the response had the same network delay.
///
/// The error is half the round-trip delay, and bounds only the skew from this server's clock during the exchange. A
/// bound on the true time also needs [`Estimate::with_root`] and [`Estimate::aged`].
///
/// ```
/// use std::time::Duration;
/// use synod::time::ntp::{Correction, Estimate, Exchange, correction, estimate};
///
/// let [asked, received, answered, heard] = [1_000, 1_250, 1_260, 1_110].map(Duration::from_millis);
/// let estimate = estimate(Exchange { asked, received, answered, heard })?;
/// assert_eq!(estimate, Estimate { skew: 200_000_000, error: Duration::from_millis(50) });
/// assert_eq!(correction(estimate.skew), Correction::Step);
/// # Ok::<(), synod::time::ntp::Impossible>(())
/// ```
///
/// # Errors
///
/// Returns [`Impossible`] if the timestamps are inconsistent.
pub fn estimate(exchange: Exchange) -> Result<Estimate, Impossible> {
    let Exchange { asked, received, answered, heard } = exchange;
    let server = answered.checked_sub(received).ok_or(Impossible)?;
    let under_way = heard.checked_sub(asked).and_then(|all| all.checked_sub(server)).ok_or(Impossible)?;
    let [least, most] = [difference(answered, heard), difference(received, asked)];
    Ok(Estimate { skew: (least + most).div_euclid(2), error: half(under_way) })
}

/// Returns half of `whole`, rounded up.
fn half(whole: Duration) -> Duration {
    whole - whole / 2
}

/// Returns the duration that is nearest to a number of nanoseconds.
pub(super) fn duration(nanoseconds: i128) -> Duration {
    let nanoseconds = nanoseconds.clamp(0, Duration::MAX.as_nanos() as i128);
    Duration::new((nanoseconds / 1_000_000_000) as u64, (nanoseconds % 1_000_000_000) as u32)
}

/// By how many nanoseconds one reading is later than another.
pub(super) fn difference(one: Duration, other: Duration) -> i128 {
    one.as_nanos() as i128 - other.as_nanos() as i128
}

/// Returns the stratum of a clock that synchronizes to a clock of stratum `source`. Stratum 0 is a reference clock,
/// such as an atomic clock, and each hop adds 1, up to `UNSYNCHRONISED`.
///
/// A reference clock is attached locally. A stratum that was received from a server must first pass [`is_usable`].
pub fn stratum(source: Option<u8>) -> u8 {
    source.map_or(UNSYNCHRONISED, |source| source.saturating_add(1).min(UNSYNCHRONISED))
}

/// Returns `true` if a client can synchronize to a server that reports this stratum. In a packet, stratum 0 means
/// "unspecified or invalid", and the client of a server of stratum 15 would be unsynchronized itself.
pub fn is_usable(received: u8) -> bool {
    received != 0 && stratum(Some(received)) < UNSYNCHRONISED
}

/// How to correct a clock's skew.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Correction {
    /// Speed up or slow down the clock until it is correct: see [`slewed`].
    Slew,
    /// Set the clock. Programs see time jump forward or backward.
    Step,
    /// Leave the clock unchanged, and alert an operator.
    Refuse,
}

/// Returns the correction for a skew of `skew` nanoseconds.
pub fn correction(skew: i128) -> Correction {
    match skew.unsigned_abs() {
        skew if skew < STEP.as_nanos() => Correction::Slew,
        skew if skew < PANIC.as_nanos() => Correction::Step,
        _ => Correction::Refuse,
    }
}

/// Returns how much of `skew` has been corrected, in nanoseconds, after slewing for `elapsed` as measured by the clock
/// itself.
pub fn slewed(skew: i128, elapsed: Duration) -> i128 {
    let most = (elapsed.as_nanos() * u128::from(SLEW) / 1_000_000) as i128;
    skew.clamp(-most, most)
}

#[cfg(test)]
mod tests {
    use super::*;

    const MILLISECOND: i128 = 1_000_000;

    /// Exercise 7: the error is at most half the round trip, and reaches that bound if one direction has no delay.
    #[test]
    fn the_error_is_half_the_round_trip_if_one_way_takes_no_time() {
        let [asked, heard] = [5_000, 5_080].map(Duration::from_millis);
        // The server's clock is ahead by 300 ms. Either the request or the response takes 80 ms.
        for (server, skew) in [(5_380, 340), (5_300, 260)] {
            let server = Duration::from_millis(server);
            let found = estimate(Exchange { asked, received: server, answered: server, heard });
            assert_eq!(found, Ok(Estimate { skew: skew * MILLISECOND, error: Duration::from_millis(40) }));
        }
    }

    #[test]
    fn an_impossible_exchange_is_rejected() {
        let exchange = |readings: [u64; 4]| {
            let [asked, received, answered, heard] = readings.map(Duration::from_nanos);
            estimate(Exchange { asked, received, answered, heard })
        };
        for readings in [[5, 9, 8, 7], [5, 5, 5, 4], [5, 5, 8, 7]] {
            assert_eq!(exchange(readings), Err(Impossible), "{readings:?}");
        }
        assert_eq!(exchange([5, 5, 7, 7]), Ok(Estimate { skew: 0, error: Duration::ZERO }));
    }

    #[test]
    fn small_errors_are_slewed_large_ones_stepped_and_very_large_ones_refused() {
        let expected = [
            (125 * MILLISECOND - 1, Correction::Slew),
            (125 * MILLISECOND, Correction::Step),
            (1_000_000 * MILLISECOND - 1, Correction::Step),
            (1_000_000 * MILLISECOND, Correction::Refuse),
        ];
        for (skew, what) in expected {
            assert_eq!([skew, -skew].map(correction), [what; 2], "{skew}");
        }
    }

    #[test]
    fn the_largest_error_that_is_slewed_takes_250_seconds() {
        let skew = -(STEP.as_nanos() as i128);
        assert_eq!(slewed(skew, Duration::from_secs(250)), skew);
        assert_eq!(slewed(skew, Duration::from_secs(249)), -124_500_000);
        assert_eq!(slewed(-skew, Duration::from_secs(1_000)), -skew);
    }

    #[test]
    fn a_clock_is_one_stratum_further_than_its_source() {
        let sources = [None, Some(0), Some(1), Some(14), Some(15), Some(16), Some(u8::MAX)];
        assert_eq!(sources.map(stratum), [16, 1, 2, 15, 16, 16, 16]);
        assert_eq!([0, 1, 14, 15, 16].map(is_usable), [false, true, true, false, false]);
    }

    #[test]
    fn the_bound_on_true_time_includes_root_delay_root_dispersion_and_age() {
        let ms = Duration::from_millis;
        let estimate = Estimate { skew: -200 * MILLISECOND, error: ms(50) }.with_root(ms(30), ms(4));
        assert_eq!(estimate.error, ms(50 + 15 + 4));
        // TrueTime's figures: 200 ppm for 30 s.
        assert_eq!(estimate.aged(ms(30_000), 200).reading(ms(1_000)), Reading { earliest: ms(725), latest: ms(875) });
        // Slide 45: 1 ppm is 86 ms a day, and about 32 s a year.
        let drifted = |days: u64| Estimate { skew: 0, error: ms(0) }.aged(ms(days * 86_400_000), 1).error.as_millis();
        assert_eq!([1, 365].map(drifted), [86, 31_536]);
        assert_eq!(estimate.aged(Duration::MAX, u32::MAX).reading(ms(1_000)), Reading::UNKNOWN);
    }
}
