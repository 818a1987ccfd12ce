//! Parses command-line amounts: counts, sizes and durations. Rejects zero and implausibly large values.

use bytesize::ByteSize;
use std::num::NonZeroUsize;
use std::time::Duration;

/// The largest number of threads: more of them only slow one another down.
const THREADS_MAX: usize = 512;
/// The largest amount of memory, 1 PiB: the search could not address more states.
const MEMORY_MAX: u64 = 1 << 50;
const TIME_MAX: Duration = Duration::from_secs(366 * 24 * 60 * 60);

/// Parses a number of threads.
pub fn threads(text: &str) -> Result<NonZeroUsize, String> {
    let threads = whole(text)?;
    usize::try_from(threads)
        .ok()
        .and_then(NonZeroUsize::new)
        .filter(|threads| threads.get() <= THREADS_MAX)
        .ok_or_else(|| format!("must be between 1 and {THREADS_MAX}"))
}

/// Parses a depth in states, or the length of a run in steps.
pub fn depth(text: &str) -> Result<usize, String> {
    usize::try_from(positive(text)?).map_err(|_| format!("must be at most {}", usize::MAX))
}

/// Parses the length of runs that a search covers, in steps. With zero it covers the initial state.
pub fn reach(text: &str) -> Result<usize, String> {
    usize::try_from(whole(text)?).map_err(|_| format!("must be at most {}", usize::MAX))
}

/// Parses an amount of memory, such as `2GiB` or `500MB`, and returns it in bytes.
pub fn memory(text: &str) -> Result<u64, String> {
    // A bare 512 would be a limit of 512 bytes, which no user means.
    if !text.contains(char::is_alphabetic) {
        return Err("missing unit: use KiB, MiB or GiB".to_string());
    }
    let size = text.parse::<ByteSize>().map_err(|_| "must be a number with a unit, such as KiB, MiB or GiB")?;
    match size.as_u64() {
        0 => Err("must be greater than 0".to_string()),
        bytes if bytes > MEMORY_MAX => Err("must be at most 1048576GiB".to_string()),
        bytes => Ok(bytes),
    }
}

/// Parses a time, in seconds or with its unit.
pub fn time(text: &str) -> Result<Duration, String> {
    let unit = if text.contains(char::is_alphabetic) { "" } else { "s" };
    let time = humantime::parse_duration(&format!("{text}{unit}"));
    match time.map_err(|_| "must be a number with a unit, such as ms, s, min or h")? {
        Duration::ZERO => Err("must be greater than 0".to_string()),
        time if time > TIME_MAX => Err("must be at most 8784h (366 days)".to_string()),
        time => Ok(time),
    }
}

/// Parses a count that must be at least 1.
pub fn positive(text: &str) -> Result<u64, String> {
    match whole(text)? {
        0 => Err("must be at least 1".to_string()),
        number => Ok(number),
    }
}

/// Parses a whole number, whose digits may be grouped: 1_000_000.
pub fn whole(text: &str) -> Result<u64, String> {
    let digits = text.replace('_', "");
    if digits.is_empty() || !digits.bytes().all(|byte| byte.is_ascii_digit()) {
        return Err("must be a non-negative integer".to_string());
    }
    digits.parse().map_err(|_| format!("must be at most {}", u64::MAX))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn amounts_are_read() {
        assert_eq!(threads("8").map(NonZeroUsize::get), Ok(8));
        assert_eq!(positive("1_000_000"), Ok(1_000_000));
        assert_eq!(depth("7"), Ok(7));
        assert_eq!((reach("7"), reach("0")), (Ok(7), Ok(0)));
        assert_eq!((positive("2_000"), depth("50"), whole("0")), (Ok(2_000), Ok(50), Ok(0)));
        assert_eq!(memory("20480KiB"), Ok(20 << 20));
        assert_eq!(memory("150mib"), Ok(150 << 20));
        assert_eq!(memory("1.5 GiB"), Ok(3 << 29));
        assert_eq!(memory("2GB"), Ok(2_000_000_000));
        assert_eq!(time("0.5"), Ok(Duration::from_millis(500)));
        assert_eq!(time("5m"), Ok(Duration::from_secs(300)));
        assert_eq!(time("10 s"), Ok(Duration::from_secs(10)));
        assert_eq!(time("90"), Ok(Duration::from_secs(90)));
        assert_eq!(time("1.5min"), Ok(Duration::from_secs(90)));
        assert_eq!(time("250ms"), Ok(Duration::from_millis(250)));
        assert_eq!(time("2h"), Ok(Duration::from_secs(7200)));
    }

    #[test]
    fn zero_is_refused() {
        assert!(threads("0").is_err());
        assert!(positive("0").is_err());
        assert!(depth("0").is_err());
        assert!(memory("0GiB").is_err());
        assert!(time("0s").is_err());
    }

    #[test]
    fn invalid_amounts_are_refused() {
        for text in ["", "-1", "+1", "1.5", "many", "513", "99999999999999999999999"] {
            assert!(threads(text).is_err(), "{text}");
        }
        for text in ["", "-1", "0x7", "1.5", "dice", "18446744073709551616"] {
            assert!(whole(text).is_err(), "{text}");
        }
        for text in ["", "7", "7 apples", "9999999999GiB", "-4GiB", "nanGiB", "infGiB", "1e9GiB", "GiB", "1.2.3GiB"] {
            assert!(memory(text).is_err(), "{text}");
        }
        for text in ["", "soon", "5x", "1h 30", "-1s", "99999999h", "1e400s"] {
            assert!(time(text).is_err(), "{text}");
        }
        assert!(positive("18446744073709551616").is_err());
    }
}
