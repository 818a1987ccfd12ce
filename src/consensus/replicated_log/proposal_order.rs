//! Ordering and deduplication of proposals: a log contains each proposal of a process once, in FIFO order.
//!
//! Every process numbers its proposals. A leader appends a proposal only if it directly follows that process's last one
//! in the leader's log, so every log contains a process's proposals consecutively from 1. A proposal is therefore
//! applied once, however often it is retransmitted or duplicated, and never overtakes an earlier one from the same
//! process, even across leader changes.

use crate::rename::Rename;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;

/// The sequence number of a proposal within its process. Later proposals compare greater.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Turn {
    /// The number of times that the process has started. Proposals from an earlier incarnation are dropped once the log
    /// has one from this incarnation.
    pub incarnation: u64,
    /// The number of the proposal within the incarnation, counted from 1.
    pub serial: u64,
}

impl std::fmt::Debug for Turn {
    /// Formats as `incarnation.serial`, to keep states readable.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        if f.sign_minus() {
            return f
                .debug_struct("Turn")
                .field("incarnation", &self.incarnation)
                .field("serial", &self.serial)
                .finish();
        }
        write!(f, "{}.{}", self.incarnation, self.serial)
    }
}

/// The last proposal of each process in a log, or in the applied part of a log.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Sessions {
    /// The last proposal of each process, sorted by process ID.
    #[rename(sorted)]
    last: Vec<(Id, Turn)>,
}

impl Sessions {
    /// Records a proposal if it is the next one expected from `process`. Returns `true` if it was recorded.
    #[inline]
    pub fn admit(&mut self, process: Id, turn: Turn) -> bool {
        self.admit_all(process, turn, 1) == 0
    }

    /// Records `count` consecutive proposals numbered from `first`, starting with the next one expected from `process`.
    /// Returns how many were skipped, which is `count` if the expected one is not among them.
    #[inline(always)]
    pub fn admit_all(&mut self, process: Id, first: Turn, count: usize) -> usize {
        let place = self.last.binary_search_by_key(&process, |(process, _)| *process);
        let next = match place.map(|place| self.last[place].1) {
            Ok(last) if last.incarnation > first.incarnation => return count,
            Ok(last) if last.incarnation == first.incarnation => last.serial + 1,
            _ => 1,
        };
        let known = next.checked_sub(first.serial).map_or(count, |known| count.min(known as usize));
        if known < count {
            let last = Turn { serial: first.serial + (count - 1) as u64, ..first };
            match place {
                Ok(place) => self.last[place].1 = last,
                Err(place) => self.last.insert(place, (process, last)),
            }
        }
        known
    }

    /// Returns the sequence number of the last proposal of `process`.
    pub fn last(&self, process: Id) -> Option<Turn> {
        self.last.iter().find(|(other, _)| *other == process).map(|(_, turn)| *turn)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn turn(incarnation: u64, serial: u64) -> Turn {
        Turn { incarnation, serial }
    }

    #[test]
    fn a_proposal_is_admitted_once_and_in_sequence() {
        let mut sessions = Sessions::default();
        let one = Id::from(1);
        assert!(!sessions.admit(one, turn(3, 2)));
        assert!(sessions.admit(one, turn(3, 1)));
        assert!(!sessions.admit(one, turn(3, 1)));
        assert!(!sessions.admit(one, turn(3, 3)));
        assert!(sessions.admit(one, turn(3, 2)));
        assert_eq!(sessions.last(one), Some(turn(3, 2)));
    }

    #[test]
    fn processes_do_not_wait_for_one_another() {
        let mut sessions = Sessions::default();
        assert!(sessions.admit(Id::from(0), turn(1, 1)));
        assert!(sessions.admit(Id::from(1), turn(1, 1)));
        assert_eq!(sessions.last(Id::from(2)), None);
    }

    #[test]
    fn proposals_of_an_earlier_incarnation_are_rejected() {
        let mut sessions = Sessions::default();
        let one = Id::from(1);
        assert!(sessions.admit(one, turn(1, 1)));
        assert!(!sessions.admit(one, turn(2, 2)));
        assert!(sessions.admit(one, turn(2, 1)));
        assert!(!sessions.admit(one, turn(1, 2)));
    }

    proptest! {
        /// Despite duplication and reordering, admitted proposals ascend, without gaps within an incarnation.
        #[test]
        fn admissions_are_in_sequence(arrivals in proptest::collection::vec((1..4_u64, 1..4_u64), 0..40)) {
            let mut sessions = Sessions::default();
            let admitted: Vec<_> = arrivals
                .into_iter()
                .map(|(incarnation, serial)| turn(incarnation, serial))
                .filter(|turn| sessions.admit(Id::from(0), *turn))
                .collect();
            prop_assert!(admitted.first().is_none_or(|first| first.serial == 1));
            for (one, next) in admitted.iter().zip(admitted.iter().skip(1)) {
                prop_assert!(one < next);
                prop_assert_eq!(next.serial, if one.incarnation == next.incarnation { one.serial + 1 } else { 1 });
            }
        }
    }
}
