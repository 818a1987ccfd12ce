//! The replicated clock behind [`Context::elapsed`](super::Context::elapsed).
//!
//! Commands carry readings of the leader's monotonic clock, and this clock adds up the differences within each tenure.
//! The time between two tenures is unknown, and does not count.

use crate::runtime::replica::values::reading::{Reading, Tenure};
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Elapsed {
    pub millis: u64,
    /// The greatest reading so far.
    pub last: Option<Reading>,
    /// Whether the last command had a reading of that tenure. Otherwise it may have come long after `last`, and the
    /// time in between must not count towards its timers.
    is_anchored: bool,
}

impl Elapsed {
    /// Takes the reading of the next command.
    pub fn advance(&mut self, reading: Option<Reading>) {
        if let Some(millis) = reading.and_then(|reading| self.at(reading)) {
            self.millis = self.millis.max(millis);
        }
        self.last = self.last.max(reading);
        self.is_anchored = reading.zip(self.last).is_some_and(|(reading, last)| reading.tenure == last.tenure);
    }

    /// Returns the tenure whose readings can be compared with this clock.
    pub fn anchor(&self) -> Option<Tenure> {
        self.last.filter(|_| self.is_anchored).map(|last| last.tenure)
    }

    /// Returns the time at this reading, if the two can be compared.
    pub fn at(&self, reading: Reading) -> Option<u64> {
        let last = self.last.filter(|_| self.anchor() == Some(reading.tenure))?;
        Some(self.millis.saturating_add(reading.millis).saturating_sub(last.millis))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the time after each command, given its term and its reading. The term 0 stands for no reading.
    fn times<const N: usize>(commands: [(u64, u64); N]) -> [u64; N] {
        let mut clock = Elapsed::default();
        commands.map(|(term, millis)| {
            clock.advance((term > 0).then_some(Reading { tenure: Tenure { restores: 0, term, leader: 0 }, millis }));
            clock.millis
        })
    }

    #[test]
    fn readings_of_one_tenure_count_once_in_any_order() {
        assert_eq!(times([(1, 100), (1, 130), (1, 120), (1, 150)]), [0, 30, 30, 50]);
    }

    #[test]
    fn the_time_between_two_tenures_does_not_count() {
        assert_eq!(times([(1, 100), (1, 110), (2, 5000), (2, 5010)]), [0, 10, 10, 20]);
    }

    #[test]
    fn the_time_before_a_command_without_a_current_reading_does_not_count() {
        for late in [(0, 0), (1, 9000)] {
            assert_eq!(times([(2, 100), late, late, (2, 5000), (2, 5010)]), [0, 0, 0, 0, 10]);
        }
    }
}
