//! The steps of the runtime's protocols, at which a simulation aims faults.
//!
//! A fault at a random time rarely falls between two steps that take a millisecond.

use super::simulated::Process;

/// A point between two steps of a protocol. Its name says what has just happened.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Milestone {
    // A first start, and the founding.
    StorageCreated,
    FoundersConfirmed,
    AdmissionDecided,
    AdmissionSaved,
    // Any start.
    LogOpened,
    MachineLoaded,
    // A restore or a recovery.
    MachineSeeded,
    FirstLogSaved,
    JumpSaved,
    // A join by address.
    ProgramChecked,
    JoinRequested,
    JoinCommitted,
    IdAssigned,
    // A change of the members.
    FirstStateObtained,
    ConfigurationProposed,
    ConfigurationAnswered,
    // An upgrade.
    VersionReported,
    ReportWithdrawn,
    VersionLearned,
    JournalConverted,
    // A state transfer.
    TransferServed,
    TransferBegun,
    SnapshotRestored,
}

impl Milestone {
    /// Lets a fault strike that waits for this point. Production does nothing.
    #[inline]
    pub fn reach(self) {
        if super::invariant::is_checked()
            && let Some(process) = Process::current()
        {
            process.world().traps.spring(self, &process);
        }
    }
}
