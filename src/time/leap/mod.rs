//! Leap seconds: conversions between atomic time (TAI), UTC, Unix time and smeared time.
//!
//! | timescale | at a positive leap second | measures durations |
//! | --- | --- | --- |
//! | TAI | continues | exactly |
//! | [UTC](LeapSeconds::utc) | shows 23:59:60 | only with the table of leap seconds |
//! | [Unix time](LeapSeconds::unix) | steps back and repeats 23:59:59 | one second short, or even negative |
//! | [smeared time](LeapSeconds::smeared) | runs slowly for some hours | 11.6 ppm short during a 24-hour smear |
//!
//! Every time is a [`Duration`] since 1970. Outside a leap second, TAI is Unix time plus the offset in the table.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 3.1, slides 48 to 51, exercise 6.
//!
//! **Deviations.** The source leaves open what a Unix clock shows during a leap second, and the shape of a smear. Here
//! the clock repeats a second, and a smear is linear and centered on midnight.
//!
//! **Bad input**: leap seconds are announced only months ahead, so there is no built-in table, and a time that the
//! given table does not cover is an error. Most Unix systems have a table in `/usr/share/zoneinfo/leap-seconds.list`.
//!
//! ```
//! use std::time::Duration;
//! use synod::time::leap::LeapSeconds;
//!
//! // The offsets from 1 January 2009 and from 1 July 2012, and an expiry date.
//! let table: LeapSeconds = "3439756800 34\n3550089600 35\n#@ 3565641600".parse()?;
//! let before = table.tai(Duration::from_millis(1_341_100_799_750))?;
//! let after = before + Duration::from_millis(500);
//! assert_eq!(table.utc(after)?, "2012-06-30T23:59:60+00:00");
//! assert!(table.unix(after)? < table.unix(before)?);
//! let day = Duration::from_secs(86_400);
//! assert!(table.smeared(after, day)? > table.smeared(before, day)?);
//! # Ok::<(), synod::time::leap::Error>(())
//! ```

#![doc(alias("leap second", "leap smear", "TAI", "UTC"))]

mod table;
#[cfg(test)]
mod tests;

pub use table::Error;

use crate::time::clock::Reading;
use std::time::Duration;

const SECOND: Duration = Duration::from_secs(1);
const DAY: u64 = 86_400;

/// A table of leap seconds. [Parse](str::parse) it from text in the format of the IERS file `leap-seconds.list`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LeapSeconds {
    /// Not empty. Midnights ascend, and consecutive offsets differ by one second.
    eras: Vec<Era>,
    /// The Unix time from which leap seconds are unknown.
    expires: Duration,
}

/// A period without leap seconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Era {
    /// The Unix time at which the period begins.
    midnight: Duration,
    /// TAI minus UTC.
    offset: Duration,
}

impl LeapSeconds {
    /// Converts Unix time to TAI. The difference of two results is the time that has really elapsed.
    ///
    /// A second that Unix time repeats is converted to its first occurrence.
    ///
    /// # Errors
    ///
    /// Fails if the table does not cover `unix`, or if a negative leap second skipped it.
    pub fn tai(&self, unix: Duration) -> Result<Duration, Error> {
        let unix = self.covered(unix)?;
        let (begun, later) = self.eras.split_at(self.eras.partition_point(|era| era.midnight <= unix));
        let tai = unix + begun[begun.len() - 1].offset;
        match later.first() {
            Some(next) if tai >= next.midnight + next.offset => Err(Error::Skipped { unix }),
            _ => Ok(tai),
        }
    }

    /// Converts TAI to Unix time, which steps back at the start of a positive leap second.
    ///
    /// # Errors
    ///
    /// Fails if the table does not cover `tai`.
    pub fn unix(&self, tai: Duration) -> Result<Duration, Error> {
        self.covered(tai.saturating_sub(self.era(tai).offset))
    }

    /// Returns the second of UTC that contains `tai`, in ISO 8601 format.
    ///
    /// # Errors
    ///
    /// Fails if the table does not cover `tai`.
    pub fn utc(&self, tai: Duration) -> Result<String, Error> {
        let unix = self.unix(tai)?;
        let is_leap_second = unix < self.era(tai).midnight;
        let ((year, month, day), time) = (date(unix.as_secs() / DAY), unix.as_secs() % DAY);
        let (hour, minute, second) = (time / 3600, time / 60 % 60, time % 60 + u64::from(is_leap_second));
        Ok(format!("{year}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}+00:00"))
    }

    /// Converts TAI to the time of a clock that spreads each leap second over `window`, half before midnight and half
    /// after it. Such a clock never steps. It equals Unix time outside the window, and is about half a
    /// second off at midnight.
    ///
    /// # Errors
    ///
    /// Fails unless `window` is between 2 seconds and 24 hours, and the table covers `tai` and half a window after it.
    pub fn smeared(&self, tai: Duration, window: Duration) -> Result<Duration, Error> {
        check_window(window)?;
        let unix = self.unix(tai)?;
        self.covered(unix + window / 2)?;
        let smeared = self.eras.windows(2).find_map(|pair| {
            let start = pair[1].midnight - window / 2;
            let (elapsed, length) =
                (tai.checked_sub(start + pair[0].offset)?, window + pair[1].offset - pair[0].offset);
            let shown = || Duration::from_nanos((elapsed.as_nanos() * window.as_nanos() / length.as_nanos()) as u64);
            (elapsed < length).then(|| start + shown())
        });
        Ok(smeared.unwrap_or(unix))
    }

    /// Returns the bounds on TAI at the moment when an exact clock shows `shown`. The clock shows Unix time, or
    /// [smeared time](Self::smeared) if `smear` is a window. A second that Unix time repeats has bounds a second apart.
    ///
    /// # Errors
    ///
    /// Fails as [`tai`](Self::tai) does, or with a window as [`smeared`](Self::smeared) does.
    pub fn reading(&self, shown: Duration, smear: Option<Duration>) -> Result<Reading, Error> {
        if let Some(window) = smear {
            check_window(window)?;
            self.covered(shown.saturating_add(window / 2))?;
        }
        for pair in self.eras.windows(2) {
            let (before, Era { midnight, offset: after }) = (pair[0].offset, pair[1]);
            match smear {
                Some(window) if (midnight - window / 2..midnight + window / 2).contains(&shown) => {
                    let (start, length) = (midnight - window / 2, window + after - before);
                    let elapsed = (shown - start).as_nanos() * length.as_nanos() / window.as_nanos();
                    let tai = start + before + Duration::from_nanos(elapsed as u64);
                    // Each direction of the conversion rounds.
                    return Ok(Reading::around(tai, Duration::from_nanos(2)));
                }
                None if before < after && (midnight - SECOND..midnight).contains(&shown) => {
                    return Ok(Reading { earliest: shown + before, latest: shown + after });
                }
                _ => {}
            }
        }
        Ok(Reading::around(self.tai(shown)?, Duration::ZERO))
    }

    /// Returns the era whose offset applies at `tai`. A positive leap second has the offset of the era after it.
    fn era(&self, tai: Duration) -> Era {
        let has_begun = |pair: &&[Era]| pair[1].midnight + pair[0].offset.min(pair[1].offset) <= tai;
        self.eras.windows(2).rfind(has_begun).map_or(self.eras[0], |pair| pair[1])
    }

    fn covered(&self, unix: Duration) -> Result<Duration, Error> {
        let (first, expires) = (self.eras[0].midnight, self.expires);
        if (first..expires).contains(&unix) { Ok(unix) } else { Err(Error::NotCovered { unix, first, expires }) }
    }
}

fn check_window(window: Duration) -> Result<(), Error> {
    if (2 * SECOND..=Duration::from_secs(DAY)).contains(&window) { Ok(()) } else { Err(Error::Window { window }) }
}

/// Returns the Gregorian year, month and day that is `days` days after 1 January 1970.
fn date(mut days: u64) -> (u64, usize, u64) {
    let mut year: u64 = 1970;
    loop {
        let is_leap_year = year.is_multiple_of(4) && (!year.is_multiple_of(100) || year.is_multiple_of(400));
        let months = [31, 28 + u64::from(is_leap_year), 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];
        for (month, length) in months.into_iter().enumerate() {
            if days < length {
                return (year, month + 1, days + 1);
            }
            days -= length;
        }
        year += 1;
    }
}
