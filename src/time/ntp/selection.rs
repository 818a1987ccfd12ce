//! The intersection of intervals, after Marzullo.

use crate::time::clock::Reading;

/// Returns the smallest interval that contains every time on which at least `votes` of the readings agree, or `None`
/// if there is no such time. So if `votes` of the readings contain the true time, and at least one, the result does.
///
/// ```
/// use std::time::Duration;
/// use synod::time::{clock::Reading, ntp::intersection};
///
/// let reading = |(from, to)| Reading { earliest: Duration::from_secs(from), latest: Duration::from_secs(to) };
/// let readings = [(8, 12), (11, 13), (14, 15)].map(reading);
/// assert_eq!(intersection(&readings, 2), Some(reading((11, 12))));
/// assert_eq!(intersection(&readings, 3), None);
/// ```
pub fn intersection(readings: &[Reading], votes: usize) -> Option<Reading> {
    let is_agreed = |time: &_| readings.iter().filter(|reading| reading.contains(*time)).count() >= votes;
    let earliest = readings.iter().map(|reading| reading.earliest).filter(is_agreed).min()?;
    let latest = readings.iter().map(|reading| reading.latest).filter(is_agreed).max()?;
    Some(Reading { earliest, latest })
}
