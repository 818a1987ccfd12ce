//! Asynchronous systems, in which scripts supply the clock readings. The unit of time is the least difference between
//! timestamps, so equal timestamps and the edge of the retention occur.

use super::{Behind, Process, Request, TICK};
use crate::runs::placement;
use crate::{Submit, Transaction};
use std::time::Duration;
use synod::event::Data;
use synod::stack::{Either, Stack};
use synod::system::{Script, System};
use synod::time::clock::{Clock, Reading};
use synod::transaction::commit_wait::CommitWait;

/// Processes 0 and 1 are the shards, and the others are coordinators.
pub const SHARDS: usize = 2;

/// The readings and transactions of a system.
#[derive(Clone, Debug)]
pub struct Workload {
    /// How long an overwritten version is kept.
    pub retention: u64,
    /// For each shard, the lower bounds that it reads, in turn.
    pub shards: [&'static [u64]; SHARDS],
    /// For each coordinator, its transactions, which do not wait for one another. Each comes with the upper bound of
    /// its reading, or with `None` if that reading ends before it begins.
    pub coordinators: Vec<Vec<(Option<u64>, Transaction)>>,
}

fn reading(earliest: u64, latest: u64) -> Request {
    Either::Second(Reading { earliest: Duration::from_nanos(earliest), latest: Duration::from_nanos(latest) })
}

impl Workload {
    /// Returns the processes. Their own clocks have stopped at 0.
    pub(super) fn processes(&self) -> Vec<Process> {
        let algorithm = CommitWait::new(placement(), Duration::from_nanos(self.retention));
        let process = Stack::new(Clock::new(TICK..TICK, 0), Stack::new(Behind(Duration::ZERO), algorithm));
        vec![process; SHARDS + self.coordinators.len()]
    }

    /// Adds the scripts to a system of [these processes](Self::processes).
    pub(super) fn drive<H: Data>(self, mut system: System<Process, H>) -> System<Process, H> {
        for (id, bounds) in self.shards.iter().enumerate() {
            system = system.script(id, Script::at_any_time(bounds.iter().map(|earliest| reading(*earliest, 100))));
        }
        for (id, script) in (SHARDS..).zip(&self.coordinators) {
            let requests = (1..).zip(script.clone()).flat_map(|(number, (latest, transaction))| {
                let now = latest.map_or(reading(1, 0), |latest| reading(0, latest));
                [now, Either::First(Submit { number, transaction })]
            });
            system = system.script(id, Script::at_any_time(requests));
        }
        system.explore_while("a transaction begins with a reading that contains the true time").processes(move |all| {
            let asked = |id: usize| usize::from(all.get(id.into()).asked);
            let now = (0..SHARDS).flat_map(|id| &self.shards[id][..asked(id)]).max().copied().unwrap_or(0);
            let is_right = |(id, script): (usize, &Vec<(Option<u64>, Transaction)>)| {
                asked(id) % 2 == 0 || script[asked(id) / 2].0.is_none_or(|latest| now <= latest)
            };
            (SHARDS..).zip(&self.coordinators).all(is_right)
        })
    }
}
