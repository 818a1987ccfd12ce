//! The source of fencing tokens, which keep growing after a restore.
//!
//! Tokens are consecutive numbers. Each cluster starts them at the date, in microseconds. No cluster grants a million
//! leases in a second, so its tokens stay behind the date, and the next cluster starts above all of them.

use crate::runtime::replica::values::numbering::{continue_after, micros};
use serde::{Deserialize, Serialize};

/// The largest floor. The tokens above it still fit into an `i64`.
pub const MAX_FLOOR: u64 = 1 << 62;

#[derive(Clone, Debug, Default, PartialEq, Hash, Serialize, Deserialize)]
pub struct Tokens {
    last: u64,
    /// The distance by which a floor has put the tokens ahead of the date. Later clusters keep that distance.
    lead: u64,
}

impl Tokens {
    pub fn next(&self) -> u64 {
        self.last + 1
    }

    /// Notes that no token up to this one may be used again.
    pub fn use_up(&mut self, token: u64) {
        self.last = self.last.max(token);
    }

    /// Starts the tokens of a new cluster.
    pub fn begin(&mut self, date_millis: u64) {
        self.last = continue_after(self.last, micros(date_millis) + self.lead);
    }

    pub fn set_floor(&mut self, floor: u64, date_millis: u64) {
        let floor = floor.min(MAX_FLOOR);
        if floor > self.last {
            self.last = floor;
            self.lead = self.lead.max(floor.saturating_sub(micros(date_millis)));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runtime::replica::values::numbering::SKIPPED;

    const DATE: u64 = 1_800_000_000_000;

    fn begun(mut tokens: Tokens, date_millis: u64) -> Tokens {
        tokens.begin(date_millis);
        tokens
    }

    #[test]
    fn a_restore_with_an_earlier_date_skips_tokens() {
        let backup = begun(Tokens::default(), DATE);
        for date in [0, DATE - 1, DATE] {
            assert_eq!(begun(backup.clone(), date).next(), backup.next() + SKIPPED);
        }
    }

    #[test]
    fn no_date_pushes_tokens_out_of_the_range_of_a_double() {
        assert!(begun(Tokens::default(), u64::MAX).next() < 1 << 53);
    }

    #[test]
    fn tokens_above_the_largest_floor_keep_growing_with_the_date() {
        let mut backup = begun(Tokens::default(), DATE);
        backup.set_floor(u64::MAX, DATE);
        assert_eq!(begun(backup.clone(), DATE + 1).next(), MAX_FLOOR + 1001);
        assert!(i64::try_from(begun(backup, u64::MAX).next()).is_ok());
    }
}
