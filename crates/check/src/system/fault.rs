//! The faults of processes, and the part of each budget that a state has used up.

use super::limit::Limit;
use super::process::Envelope;
use stateright::actor::Id;
use std::sync::Arc;

/// A fault budget: how many faults may occur, and at which processes.
///
/// `Faults::at_most(2)` applies to any process; narrow it with [`Faults::among`] and [`Faults::at_once`]. A `u8`
/// converts into a budget.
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

    /// Allows at most `budget` faults per run.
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

/// Maps the ID of a Byzantine process to the messages that it may send.
pub type Lies<W> = Arc<dyn Fn(Id) -> Vec<Envelope<W>> + Send + Sync>;

/// Builds the crash notification that other processes receive, given the ID of the stopped process.
pub(crate) type Obituaries<W> = Arc<dyn Fn(Id) -> W + Send + Sync>;

/// The kind of a crash.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum CrashKind {
    /// Crash-stop: the process never recovers.
    Stop,
    /// Crash-recovery: the process may restart from its stored state.
    Recovery,
}

/// A crash during a step. Messages already sent stay in flight, but their delivery is no longer guaranteed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Death {
    /// The crash precedes the durable write. The input is lost, and the only visible effects are messages that [may be
    /// sent early](crate::system::System::sending_early).
    BeforeSave(CrashKind),
    /// The crash follows the durable write. The application received only the given number of indications.
    AfterSave(CrashKind, u8),
}

impl Death {
    pub(crate) fn kind(self) -> CrashKind {
        match self {
            Death::BeforeSave(kind) | Death::AfterSave(kind, _) => kind,
        }
    }
}

/// The fault budgets used so far, and other system-wide state. Unlimited faults are not counted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Spent {
    /// The number of crash-stop faults.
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
    /// The number of partitions that have occurred.
    pub cuts: u8,
    /// The index of the active partition.
    pub cut: Option<u8>,
    /// Whether a partially synchronous system has become synchronous.
    pub stable: bool,
    /// Whether the observer panicked.
    pub observer_panicked: bool,
}
