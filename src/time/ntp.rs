//! The arithmetic of the Network Time Protocol (NTP): a clock's skew from a server, the error bound of that estimate,
//! and the correction to apply.
//!
//! **Guarantees.** The skew is wrong by at most half the time that request and answer were under way
//! ([`Estimate::error`]), if neither clock was set meanwhile; drift during the exchange comes on top. A clock that is
//! [slewed] never runs backwards.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 3.2, slides 54 to 57, exercise 7.
//!
//! **Not here**: the protocol's packets, and its choice among several servers. Nothing here reads a clock or sets one.
//!
//! **Bad input**: an exchange that cannot have happened is refused, with the reason.

#![doc(alias("clock synchronization"))]

use std::fmt;
use std::time::Duration;

/// A difference between clocks from which on a clock is stepped, and below which it is slewed.
pub const STEP: Duration = Duration::from_millis(125);
/// A difference between clocks from which on a clock is left as it is: something must be wrong.
pub const PANIC: Duration = Duration::from_secs(1_000);
/// By how many millionths a clock is made faster or slower while it is slewed.
pub const SLEW: u32 = 500;
/// The stratum of a clock that has no source.
pub const UNSYNCHRONISED: u8 = 16;

/// The four readings of an exchange with a server, since one moment for both clocks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Exchange {
    /// When the client asked, by its clock.
    pub asked: Duration,
    /// When the server received the question, by its clock.
    pub received: Duration,
    /// When the server answered, by its clock.
    pub answered: Duration,
    /// When the client heard the answer, by its clock.
    pub heard: Duration,
}

/// How far a clock is from a server's.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Estimate {
    /// By how many nanoseconds the server's clock is ahead; negative where it is behind.
    pub skew: i128,
    /// By how much the true skew may differ.
    pub error: Duration,
}

/// Why an exchange is refused: somebody has answered before being asked, by one of the clocks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Impossible;

impl fmt::Display for Impossible {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the answer took less time than the server needed for it: a clock was set meanwhile, so ask again")
    }
}

impl std::error::Error for Impossible {}

/// Estimates the skew, as if question and answer had taken the same time.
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
/// [`Impossible`] when the readings contradict one another.
pub fn estimate(exchange: Exchange) -> Result<Estimate, Impossible> {
    let Exchange { asked, received, answered, heard } = exchange;
    let server = answered.checked_sub(received).ok_or(Impossible)?;
    let under_way = heard.checked_sub(asked).and_then(|all| all.checked_sub(server)).ok_or(Impossible)?;
    let [least, most] = [difference(answered, heard), difference(received, asked)];
    Ok(Estimate { skew: (least + most).div_euclid(2), error: under_way.saturating_add(Duration::from_nanos(1)) / 2 })
}

/// By how many nanoseconds one reading is later than another.
fn difference(one: Duration, other: Duration) -> i128 {
    one.as_nanos() as i128 - other.as_nanos() as i128
}

/// Returns the stratum of a clock that is set by one of stratum `source`: 0 is an atomic clock or the like, and each
/// clock is one further from it than its source.
pub fn stratum(source: Option<u8>) -> u8 {
    source.map_or(UNSYNCHRONISED, |source| source.saturating_add(1).min(UNSYNCHRONISED))
}

/// What to do about a clock that is wrong.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Correction {
    /// Make the clock run faster or slower until it is right: see [`slewed`].
    Slew,
    /// Set the clock. Programs see time jump, forwards or backwards.
    Step,
    /// Leave the clock as it is, and tell whoever looks after it.
    Refuse,
}

/// Returns what to do about a skew of so many nanoseconds.
pub fn correction(skew: i128) -> Correction {
    match skew.unsigned_abs() {
        skew if skew < STEP.as_nanos() => Correction::Slew,
        skew if skew < PANIC.as_nanos() => Correction::Step,
        _ => Correction::Refuse,
    }
}

/// Returns how much of a skew is corrected, in nanoseconds, when a clock has been slewed for so long by its own
/// reckoning.
pub fn slewed(skew: i128, elapsed: Duration) -> i128 {
    let most = (elapsed.as_nanos() * u128::from(SLEW) / 1_000_000) as i128;
    skew.clamp(-most, most)
}

#[cfg(test)]
mod tests {
    use super::*;

    const MILLISECOND: i128 = 1_000_000;

    /// Exercise 7: the error is half the round trip at most, and is that where one way takes no time.
    #[test]
    fn the_error_is_half_the_round_trip_if_one_way_takes_no_time() {
        let [asked, heard] = [5_000, 5_080].map(Duration::from_millis);
        // The server's clock is ahead by 300 ms. The question takes 80 ms, or the answer does.
        for (server, skew) in [(5_380, 340), (5_300, 260)] {
            let server = Duration::from_millis(server);
            let found = estimate(Exchange { asked, received: server, answered: server, heard });
            assert_eq!(found, Ok(Estimate { skew: skew * MILLISECOND, error: Duration::from_millis(40) }));
        }
    }

    #[test]
    fn what_cannot_have_happened_is_refused() {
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
    }
}
