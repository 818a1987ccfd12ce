//! The time of a server, which one wrong or unusable clock does not determine.

use crate::time::clock::Reading;

/// Returns the reading to give to a master or a chunk server: the median of its `own`, if that is usable, and those of
/// the other `masters`. Of two it takes the earlier, because the time of the master never moves backward.
pub fn median_time(own: Option<Reading>, masters: &[Reading]) -> Option<Reading> {
    let mut readings = Vec::from_iter(own);
    for reading in masters {
        readings.insert(readings.binary_search(reading).unwrap_or_else(|index| index), *reading);
    }
    Some(readings[readings.len().checked_sub(1)? / 2])
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[test]
    fn the_lower_median_is_chosen() {
        let [a, b, c] = [1, 2, 3].map(Duration::from_secs).map(|time| Reading { earliest: time, latest: time });
        for [own, first, second] in [[a, b, c], [a, c, b], [b, a, c], [b, c, a], [c, a, b], [c, b, a]] {
            assert_eq!(median_time(Some(own), &[first, second]), Some(b));
            assert_eq!(median_time(None, &[first, second]), Some(first.min(second)));
        }
        assert_eq!((median_time(Some(c), &[]), median_time(None, &[])), (Some(c), None));
    }
}
