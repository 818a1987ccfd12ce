//! Parses a table of leap seconds.

use super::{DAY, Era, LeapSeconds, SECOND};
use std::fmt;
use std::str::FromStr;
use std::time::Duration;

/// The seconds from 1900, where the table's timestamps start, to 1970.
const UNIX_EPOCH: u64 = 2_208_988_800;
/// The Unix time of the year 10000.
const END: u64 = 253_402_300_800;

impl FromStr for LeapSeconds {
    type Err = Error;

    /// Parses lines of a midnight, in seconds since 1900, and the offset of TAI from then on. `#@` precedes the expiry
    /// time, and any other `#` starts a comment. The file's checksum is not verified.
    fn from_str(text: &str) -> Result<Self, Error> {
        let (mut eras, mut expires) = (Vec::<Era>::new(), None);
        for (line, text) in (1..).zip(text.lines()) {
            let malformed = |expected| Error::Malformed { line, text: text.chars().take(80).collect(), expected };
            let time = |field: &str| {
                let unix = field.parse::<u64>().ok().and_then(|seconds| seconds.checked_sub(UNIX_EPOCH));
                let unix = unix.filter(|unix| *unix < END).map(Duration::from_secs);
                unix.ok_or_else(|| malformed("a time from 1970 to 9999, in seconds since 1900"))
            };
            if let Some(field) = text.strip_prefix("#@") {
                expires = Some(time(field.trim())?);
                continue;
            }
            let (midnight, offset) = match Vec::from_iter(text.split('#').take(1).flat_map(str::split_whitespace))[..] {
                [] => continue,
                [midnight, offset] => (time(midnight)?, offset.parse::<u16>()),
                _ => return Err(malformed("a time and an offset")),
            };
            let offset = SECOND * offset.map_err(|_| malformed("an offset from 0 to 65535 seconds"))?.into();
            if !midnight.as_secs().is_multiple_of(DAY) || eras.last().is_some_and(|last| last.midnight >= midnight) {
                return Err(malformed("a midnight, later than that of the previous entry"));
            }
            if eras.last().is_some_and(|last| last.offset.abs_diff(offset) != SECOND) {
                return Err(malformed("an offset that differs from the previous one by one second"));
            }
            eras.push(Era { midnight, offset });
        }
        let expires = expires.filter(|_| !eras.is_empty()).ok_or(Error::Incomplete)?;
        Ok(LeapSeconds { eras, expires })
    }
}

/// The error for an invalid table, or for a time that cannot be converted.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Error {
    /// A line of the table is invalid.
    Malformed {
        /// The line number, starting at 1.
        line: usize,
        /// The start of the line.
        text: String,
        /// What the line must contain.
        expected: &'static str,
    },
    /// The table has no entry, or no expiry time.
    Incomplete,
    /// The table does not cover a time. All three fields are Unix times.
    NotCovered {
        /// The time that the conversion needs.
        unix: Duration,
        /// The start of the table.
        first: Duration,
        /// The expiry time of the table.
        expires: Duration,
    },
    /// A negative leap second skipped a Unix time.
    Skipped {
        /// The time that never occurred.
        unix: Duration,
    },
    /// The window of a smear is too short or too long.
    Window {
        /// The window.
        window: Duration,
    },
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Error::Malformed { line, text, expected } => {
                write!(f, "line {line} of the leap second table is {text:?}, but must have {expected}")
            }
            Error::Incomplete => {
                f.write_str("the leap second table must have an entry and an expiry line (#@); pass the whole file")
            }
            Error::NotCovered { unix, first, expires } => write!(
                f,
                "Unix time {unix:?} is outside the leap second table ({first:?} to {expires:?}); use a table that \
                 covers it"
            ),
            Error::Skipped { unix } => {
                write!(f, "Unix time {unix:?} never occurred: a negative leap second skipped it")
            }
            Error::Window { window } => write!(f, "smear window ({window:?}) must be between 2 seconds and 24 hours"),
        }
    }
}

impl std::error::Error for Error {}
