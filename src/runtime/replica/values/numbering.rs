//! The indices that the application sees, which are never used again after a restore.
//!
//! The log, the journal, transfers and backups count commands without gaps. The application's *index* of a command is
//! that *position* plus an offset, which grows at the first command after a restore or a recovery: its index then
//! follows the date, in microseconds. A cluster that applies less than a million commands per second stays behind the
//! date, so the next cluster starts above all of its indices.

use serde::{Deserialize, Serialize};

/// The field of the member record with the [`Numbering`].
pub(crate) const NUMBERING: &str = "numbering";

/// The latest date that counts, in the year 2223. It leaves 10^15 numbers below 2^53, whatever a clock shows.
const MAX_DATE_MICROS: u64 = 8_000_000_000_000_000;

/// The numbers that a cluster skips if its date is evidently wrong.
pub(crate) const SKIPPED: u64 = 1 << 32;

/// Returns the number that a date stands for.
pub(crate) fn micros(date_millis: u64) -> u64 {
    date_millis.saturating_mul(1000).min(MAX_DATE_MICROS)
}

/// Returns the number after which a new cluster continues, given the `last` one that it knows of the former cluster.
pub(crate) fn continue_after(last: u64, wanted: u64) -> u64 {
    if wanted > last { wanted } else { last + SKIPPED }
}

/// The jumps of the indices. The list only grows, and the log decides each entry.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) struct Numbering(Vec<Jump>);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
struct Jump {
    /// The position of the last command before the jump.
    after: u64,
    /// The difference between the index and the position of each command after it.
    offset: u64,
}

impl Numbering {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns whether this has a jump that the other has not heard of.
    pub fn extends(&self, other: &Numbering) -> bool {
        self.0.len() > other.0.len()
    }

    /// Lets the indices of the commands after this position follow the date.
    pub fn jump(&mut self, after: u64, date_millis: u64) {
        let offset = continue_after(self.index(after), micros(date_millis)) - after;
        self.0.push(Jump { after, offset });
    }

    /// Returns the index of the command at this position.
    pub fn index(&self, position: u64) -> u64 {
        position + self.0.iter().rfind(|jump| jump.after < position).map_or(0, |jump| jump.offset)
    }

    /// Returns whether the cluster has had the state at this index since its last jump. It began with the state before.
    pub fn is_since_last_jump(&self, index: u64) -> bool {
        self.0.last().is_none_or(|jump| index == self.index(jump.after) || index > jump.after + jump.offset)
    }

    /// Returns the position of the command with this index. One that a jump has skipped counts as if there had been no
    /// jump, because a machine on disk may count its commands instead of storing their index.
    pub fn position(&self, index: u64) -> u64 {
        index - self.0.iter().rfind(|jump| jump.after + jump.offset < index).map_or(0, |jump| jump.offset)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const DATE: u64 = 1_800_000_000_000;

    #[test]
    fn indices_follow_the_date_of_each_jump_and_lead_back_to_their_positions() {
        let mut numbering = Numbering::default();
        numbering.jump(2, DATE);
        numbering.jump(4, DATE + 1);
        let indices = [0, 1, 2, DATE * 1000 + 1, DATE * 1000 + 2, DATE * 1000 + 1001];
        for (position, index) in (0..).zip(indices) {
            assert_eq!(numbering.index(position), index);
            assert_eq!(numbering.position(index), position);
        }
        // The counts of machines that have ignored both jumps, or the second one.
        assert_eq!([5, DATE * 1000 + 3].map(|count| numbering.position(count)), [5, 5]);
    }

    #[test]
    fn indices_jump_even_if_the_date_is_behind_them() {
        for date in [0, DATE - 1, DATE] {
            let mut numbering = Numbering::default();
            numbering.jump(DATE * 1000, date);
            assert_eq!(numbering.index(DATE * 1000 + 1), DATE * 1000 + SKIPPED + 1);
        }
    }
}
