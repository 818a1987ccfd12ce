//! The replicated clock behind [`Context::elapsed`](super::Context::elapsed).
//!
//! Commands carry readings of the leader's monotonic clock, and this clock adds up the differences within each tenure.
//! The time between two tenures is unknown, and does not count.
//!
//! A command whose reading is missing, or is of another tenure, may have been proposed long after the last reading. The
//! clock then stops, or that time would count towards the command's timers. It starts again at a reading that the
//! leader has taken after it has applied that command.

use crate::runtime::replica::values::reading::{Reading, Tenure};
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Elapsed {
    pub millis: u64,
    /// The greatest reading so far.
    pub last: Option<Reading>,
    /// The index of the last entry that the clock has seen.
    pub index: u64,
    /// The index of the last entry without a reading of that tenure, until the clock is started again.
    stopped_by: Option<u64>,
}

impl Elapsed {
    /// Takes the reading of the entry with this index.
    pub fn advance(&mut self, index: u64, reading: Option<Reading>) {
        let tenure = |reading: Option<Reading>| reading.map(|reading| reading.tenure);
        if reading.is_none() || tenure(reading) < tenure(self.last) {
            self.stopped_by = Some(index);
        } else if tenure(reading) > tenure(self.last) {
            self.stopped_by = Some(self.index);
        } else if let Some(millis) = reading.and_then(|reading| self.at(reading)) {
            self.millis = self.millis.max(millis);
        }
        self.last = self.last.max(reading);
        self.index = index;
    }

    /// Takes a reading of the leader itself, from a moment at which it had applied the entry `seen`.
    pub fn record(&mut self, index: u64, reading: Reading, seen: u64) {
        self.advance(index, Some(reading));
        self.stopped_by.take_if(|stopped_by| *stopped_by <= seen);
    }

    /// Returns the tenure whose readings advance this clock, unless it is stopped.
    pub fn running_in(&self) -> Option<Tenure> {
        self.last.filter(|_| self.stopped_by.is_none()).map(|last| last.tenure)
    }

    /// Returns the time at this reading, if the two can be compared.
    pub fn at(&self, reading: Reading) -> Option<u64> {
        let last = self.last.filter(|_| self.running_in() == Some(reading.tenure))?;
        Some(self.millis.saturating_add(reading.millis).saturating_sub(last.millis))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use Entry::{Command, Record, Unmeasured};

    enum Entry {
        /// A term, and a reading.
        Command(u64, u64),
        Unmeasured,
        /// A term, a reading, and the index that the leader had applied.
        Record(u64, u64, u64),
    }

    /// Returns the time after each entry. They have the indices from 1 on.
    fn times(entries: &[Entry]) -> Vec<u64> {
        let reading = |term, millis| Reading { tenure: Tenure { restores: 0, term, leader: 0 }, millis };
        let mut clock = Elapsed::default();
        let apply = |(index, entry): (u64, &Entry)| {
            match *entry {
                Command(term, millis) => clock.advance(index, Some(reading(term, millis))),
                Unmeasured => clock.advance(index, None),
                Record(term, millis, seen) => clock.record(index, reading(term, millis), seen),
            }
            clock.millis
        };
        (1..).zip(entries).map(apply).collect()
    }

    #[test]
    fn readings_of_one_tenure_count_once_in_any_order() {
        assert_eq!(times(&[Record(1, 100, 0), Command(1, 130), Command(1, 120), Command(1, 150)]), [0, 30, 30, 50]);
    }

    #[test]
    fn a_new_leader_starts_the_clock_although_commands_of_its_tenure_keep_arriving() {
        let entries = [Record(1, 100, 0), Command(1, 110), Command(2, 5020), Record(2, 5000, 2), Command(2, 5030)];
        assert_eq!(times(&entries), [0, 10, 10, 10, 20]);
    }

    #[test]
    fn a_reading_that_may_precede_an_unmeasured_command_does_not_start_the_clock() {
        for late in [Unmeasured, Command(1, 9000)] {
            let entries =
                [Record(2, 100, 0), late, Command(2, 200), Record(2, 300, 1), Record(2, 5000, 4), Command(2, 5010)];
            assert_eq!(times(&entries), [0, 0, 0, 0, 0, 10]);
        }
    }
}
