//! The faults of processes, and the part of each budget that a state has used up.

use super::limit::Limit;
use super::process::Envelope;
use stateright::actor::Id;
use std::sync::Arc;

/// The number of times that a fault may strike, and the processes that it may strike.
///
/// `Faults::at_most(2)` strikes any process; [`Faults::among`] and [`Faults::at_once`] narrow it down. A plain number
/// converts into it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Faults {
    pub(crate) total: Limit,
    pub(crate) at_once: Option<u8>,
    pub(super) among: Option<Vec<usize>>,
}

impl Faults {
    /// Allows no fault of this kind.
    pub fn none() -> Self {
        Faults { total: Limit::None, at_once: None, among: None }
    }

    /// Allows at most so many faults in a run, in total.
    pub fn at_most(budget: u8) -> Self {
        Faults { total: budget.into(), ..Faults::none() }
    }

    /// Allows any number of faults.
    pub fn unlimited() -> Self {
        Faults { total: Limit::Unlimited, ..Faults::none() }
    }

    /// Limits the number of processes that are down at the same time.
    pub fn at_once(self, limit: u8) -> Self {
        Faults { at_once: Some(limit), ..self }
    }

    /// Limits the faults to these processes.
    pub fn among(self, processes: impl IntoIterator<Item = usize>) -> Self {
        Faults { among: Some(processes.into_iter().collect()), ..self }
    }

    #[inline]
    pub(crate) fn possible(&self) -> bool {
        self.total != Limit::None
    }

    #[inline]
    pub(crate) fn may_strike(&self, process: usize) -> bool {
        self.possible() && self.among.as_ref().is_none_or(|among| among.contains(&process))
    }

    pub(super) fn refuse_nonsense(&self, what: &str, n: usize) {
        if let Some(process) = self.among.iter().flatten().find(|process| **process >= n) {
            panic!("{what}: `among` names process {process}, but process IDs must be below {n}");
        }
        assert!(
            self.at_once != Some(0),
            "{what}: `at_once` is 0 but must be at least 1: use `Faults::none()` to allow no faults"
        );
    }
}

impl From<u8> for Faults {
    fn from(budget: u8) -> Self {
        Faults::at_most(budget)
    }
}

/// The messages that a Byzantine process may send: for its id, every message and its receiver.
pub type Lies<W> = Arc<dyn Fn(Id) -> Vec<Envelope<W>> + Send + Sync>;

/// The message by which the others hear of a stop, for the id of the process that has stopped.
pub(crate) type Obituaries<W> = Arc<dyn Fn(Id) -> W + Send + Sync>;

/// The end of a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum CrashKind {
    /// The process stops for good.
    Stop,
    /// The process recovers at some time, with what it had stored.
    Recovery,
}

/// A crash in the middle of a step. Messages that were sent stay in flight, but no property may count on them any more.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Death {
    /// The crash comes before anything was durable: the input is gone, and no effect of the step is seen but the messages that
    /// [may leave early](crate::system::System::sending_early).
    BeforeSave(CrashKind),
    /// The crash comes after the step was durable, but the application above saw only so many of its indications.
    AfterSave(CrashKind, u8),
}

impl Death {
    pub(crate) fn kind(self) -> CrashKind {
        match self {
            Death::BeforeSave(kind) | Death::AfterSave(kind, _) => kind,
        }
    }
}

/// The used part of the budgets, and the few facts that concern the system as a whole.
///
/// Unlimited faults are not counted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Spent {
    /// The number of processes that crashed for good.
    pub stops: u8,
    /// The number of crashes from which a process may recover.
    pub crashes: u8,
    /// The number of messages that a faulty process failed to send or to receive.
    pub omissions: u8,
    /// The number of processes that turned Byzantine.
    pub corruptions: u8,
    /// The number of lost messages.
    pub losses: u8,
    /// The number of messages that were delivered and stayed in flight.
    pub duplications: u8,
    /// The number of times that the network was cut.
    pub cuts: u8,
    /// The partition in force.
    pub cut: Option<u8>,
    /// Whether a partially synchronous system has become synchronous.
    pub stable: bool,
    /// Whether the observer panicked.
    pub observer_panicked: bool,
}
