//! The transactions that each process has yet to acknowledge to a coordinator.

use crate::quorum::ProcessSet;
use crate::rename::Rename;
use stateright::actor::Id;
use std::collections::BTreeSet;

/// The unacknowledged decisions, as pairs of a process and a transaction number.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Rename)]
pub(super) struct Backlog {
    open: BTreeSet<(Id, u64)>,
    /// The open pairs whose decision is not retransmitted until the process acknowledges something.
    pub(super) parked: BTreeSet<(Id, u64)>,
}

impl Backlog {
    pub(super) fn add(&mut self, processes: ProcessSet, number: u64) {
        self.open.extend(processes.iter().map(|process| (process, number)));
    }

    /// Returns the oldest transaction that a process has not acknowledged, or `number` if that is older.
    pub(super) fn oldest(&self, process: Id, number: u64) -> u64 {
        self.open.range((process, 0)..(process, number)).next().map_or(number, |(_, oldest)| *oldest)
    }

    /// Parks a transaction unless it is among the `window` oldest of the process. Returns whether it is parked.
    pub(super) fn park(&mut self, process: Id, number: u64, window: usize) -> bool {
        if self.open.range((process, 0)..(process, number)).nth(window - 1).is_some() {
            self.parked.insert((process, number));
        }
        self.parked.contains(&(process, number))
    }

    /// Records an acknowledgement. Unparks and returns the oldest parked transaction of the process, so that its oldest
    /// open transaction is never parked.
    pub(super) fn acknowledge(&mut self, process: Id, number: u64) -> Option<u64> {
        self.open.take(&(process, number))?;
        self.parked.remove(&(process, number));
        let oldest = *self.parked.range((process, 0)..=(process, u64::MAX)).next()?;
        self.parked.take(&oldest).map(|(_, number)| number)
    }
}
