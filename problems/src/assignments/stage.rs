//! The stages of an assignment, and their faults.

use synod::event::{Data, Module};
use synod::system::{Limit, Network, System};

/// The most duplicated messages in a run.
const DUPLICATIONS: u8 = 4;
/// The most crashes in a run whose processes restart.
const RESTARTS: u8 = 12;

/// A fault model under which a solution is graded. In every stage, a timer may fire early or late.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Stage {
    /// Messages from one process to another arrive once, and in order.
    NoFaults,
    /// Messages arrive once, in any order.
    Reordering,
    /// Messages are also lost and duplicated.
    Loss,
    /// As in [`Stage::Loss`], and a minority of the processes, or one of two, may crash permanently.
    Crashes,
    /// As in [`Stage::Loss`], and any process may crash and restart with only what it has saved.
    Restarts,
}

impl Stage {
    pub(super) const ALL: &[Stage] =
        &[Stage::NoFaults, Stage::Reordering, Stage::Loss, Stage::Crashes, Stage::Restarts];
    /// The stages of a problem that is defined only for crash-stop processes.
    pub(super) const CRASH_STOP: &[Stage] = &[Stage::NoFaults, Stage::Reordering, Stage::Loss, Stage::Crashes];

    /// Returns the stage's number, starting at 1.
    pub fn number(self) -> usize {
        self as usize + 1
    }

    /// Returns the stage's name, such as "no_faults".
    pub fn name(self) -> &'static str {
        match self {
            Stage::NoFaults => "no_faults",
            Stage::Reordering => "reordering",
            Stage::Loss => "loss",
            Stage::Crashes => "crashes",
            Stage::Restarts => "restarts",
        }
    }

    pub(super) fn add_faults<A: Module, H: Data>(self, system: System<A, H>) -> System<A, H> {
        let minority = (system.process_count() as u8 - 1) / 2;
        let system = system.network(self.network());
        match self {
            Stage::NoFaults | Stage::Reordering | Stage::Loss => system,
            Stage::Crashes => system.crash_stop(minority.max(1)),
            Stage::Restarts => system.crash_recovery(RESTARTS).fair_recovery(),
        }
    }

    fn network(self) -> Network {
        match self {
            Stage::NoFaults => Network::fifo(),
            Stage::Reordering => Network::unordered(),
            // A limit on copies drops messages, so only a lossy network may have one.
            _ => Network::unordered().loss(Limit::Unlimited).duplication(DUPLICATIONS).copies(2),
        }
    }
}
