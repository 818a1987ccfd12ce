//! Scheduled faults, which are injected in addition to the random ones.

use std::time::Duration;

/// A fault to inject. It is ignored if the system does not allow it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
#[doc(alias = "fault injection")]
pub enum Incident {
    /// A process crashes and loses its uncommitted steps. It restarts after `downtime` if the system allows recovery.
    Crash {
        /// The process.
        process: usize,
        /// The time that the process stays down.
        downtime: Duration,
    },
    /// A process crashes permanently (crash-stop).
    Stop {
        /// The process.
        process: usize,
    },
    /// A one-way partition: messages from `from` to `to` are held until the next heal. A two-way partition takes two
    /// incidents.
    Cut {
        /// The senders.
        from: Vec<usize>,
        /// The recipients.
        to: Vec<usize>,
    },
    /// All partitions heal.
    Heal,
    /// A process's disk becomes full.
    FillDisk {
        /// The process.
        process: usize,
        /// The time that the disk stays full.
        lasts: Duration,
    },
}

impl Incident {
    /// The processes that it names.
    pub(super) fn processes(&self) -> Vec<usize> {
        match self {
            Incident::Crash { process, .. } | Incident::Stop { process } | Incident::FillDisk { process, .. } => {
                vec![*process]
            }
            Incident::Cut { from, to } => [from.as_slice(), to].concat(),
            Incident::Heal => Vec::new(),
        }
    }
}

/// A crash point within a batch.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Point {
    /// Nothing of the batch is durable.
    BeforeCommit,
    /// The batch is durable, and its first `departures` outputs have been released.
    AfterCommit {
        /// The number of messages and indications released.
        departures: usize,
    },
}

/// A schedule of faults to inject, in addition to the random ones.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Schedule {
    pub(super) incidents: Vec<(Duration, Incident)>,
    pub(super) crashes: Vec<(u64, Point)>,
}

impl Schedule {
    /// Creates an empty schedule.
    pub fn new() -> Self {
        Self::default()
    }

    /// Schedules `incident` at `time` after the start.
    pub fn at(mut self, time: Duration, incident: Incident) -> Self {
        self.incidents.push((time, incident));
        self
    }

    /// Schedules a crash at `point` in batch number `batch` of the run, counted from 0 across all processes.
    pub fn crash_in_batch(mut self, batch: u64, point: Point) -> Self {
        self.crashes.push((batch, point));
        self
    }
}
