//! Splits work into shards, across machines or CI runs. Each shard is determined without coordination, and the shards
//! together cover all the work.

use std::fmt;
use std::ops::Range;
use std::str::FromStr;

/// One shard of the work: 2/4 is the second of four.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Share {
    number: u64,
    of: u64,
}

impl Share {
    /// Returns the shard's number, starting at 1.
    pub fn number(self) -> u64 {
        self.number
    }

    /// Returns the total number of shards.
    pub fn of(self) -> u64 {
        self.of
    }

    /// Returns `true` if the item at the zero-based index `place` belongs to this shard. Items are assigned
    /// round-robin, because neighbors often take similar time.
    pub fn has(self, place: usize) -> bool {
        place as u64 % self.of == self.number - 1
    }

    /// Returns this shard's contiguous range of `count` items, such as seeds. The first shard gets the first range.
    pub fn part(self, count: u64) -> Range<u64> {
        let (least, longer) = (count / self.of, count % self.of);
        let begin = |share: u64| share * least + share.min(longer);
        begin(self.number - 1)..begin(self.number)
    }
}

impl fmt::Display for Share {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.number, self.of)
    }
}

impl FromStr for Share {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let number = |text: &str| text.parse::<u64>().ok().filter(|_| text.bytes().all(|byte| byte.is_ascii_digit()));
        let parts = text.split_once('/').and_then(|(one, of)| Some((number(one)?, number(of)?)));
        match parts {
            None => Err("expected NUMBER/TOTAL, such as 2/4 for the second of four shards".to_string()),
            Some((_, 0)) => Err("the total number of shards must be at least 1".to_string()),
            Some((number, of)) if (1..=of).contains(&number) => Ok(Share { number, of }),
            Some((_, of)) => Err(format!("the shard number must be between 1 and {of}")),
        }
    }
}

/// Returns `true` if the slow check at index `place` should run: always, unless `SYNOD_SHARE` selects a shard (such as
/// `2/4`) that excludes it.
///
/// # Panics
///
/// Panics if `SYNOD_SHARE` is malformed.
pub fn is_due(place: usize) -> bool {
    let Ok(share) = std::env::var("SYNOD_SHARE") else { return true };
    match share.parse::<Share>() {
        Ok(share) => share.has(place),
        Err(why) => panic!("invalid SYNOD_SHARE \"{share}\": {why}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shares(of: u64) -> impl Iterator<Item = Share> {
        (1..=of).map(move |number| Share { number, of })
    }

    #[test]
    fn each_item_is_in_exactly_one_shard() {
        for of in 1..6 {
            for place in 0..12 {
                assert_eq!(shares(of).filter(|share| share.has(place)).count(), 1, "{place} of {of}");
            }
        }
        assert!(shares(4).nth(1).is_some_and(|second| second.has(1) && second.has(5)));
    }

    #[test]
    fn shards_split_a_range_into_contiguous_parts() {
        for (count, of) in [(0, 3), (2, 4), (7, 3), (12, 4), (u64::MAX, 7)] {
            let parts: Vec<_> = shares(of).map(|share| share.part(count)).collect();
            assert_eq!((parts[0].start, parts[parts.len() - 1].end), (0, count));
            assert!(parts.windows(2).all(|two| two[0].end == two[1].start), "{parts:?}");
            let lengths = parts.iter().map(|part| part.end - part.start);
            assert!(lengths.clone().max() <= lengths.min().map(|least| least + 1), "{parts:?}");
        }
    }

    #[test]
    fn a_shard_round_trips_through_text() {
        for text in ["1/1", "2/4", "64/64"] {
            assert_eq!(text.parse::<Share>().map(|share| share.to_string()), Ok(text.to_string()));
        }
        for (text, why) in [
            ("0/4", "the shard number must be between 1 and 4"),
            ("5/4", "the shard number must be between 1 and 4"),
            ("3/0", "the total number of shards must be at least 1"),
        ] {
            assert_eq!(text.parse::<Share>(), Err(why.to_string()));
        }
        let malformed = "expected NUMBER/TOTAL, such as 2/4 for the second of four shards";
        for text in ["", "3", "a/b", "/4", "3/", "+1/4", "-1/4", "1/2/4", "1.5/4", "99999999999999999999/4"] {
            assert_eq!(text.parse::<Share>(), Err(malformed.to_string()), "{text}");
        }
    }
}
