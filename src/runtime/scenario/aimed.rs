//! The faults that strike at a named step of a protocol.

use super::cluster::MACHINES;
use super::member::Member;
use super::operator::Target;
use super::outcomes::Outcome;
use super::plan::Impairment;
use super::service::Service;
use crate::runtime::env::Milestone::{self, *};
use crate::runtime::env::simulated::Faults;
use crate::runtime::env::simulated::traps::Strike;
use std::time::Duration;
use tokio::time::{Instant, sleep, timeout};

/// The longest wait for a step.
const WAIT: Duration = Duration::from_secs(20);

/// The number of times that a crash is repeated at the same step.
const REPETITIONS: usize = 3;

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Protocol {
    Founding,
    Restore,
    Start,
    /// A join by address, after which the replica is added like any other.
    Join,
    Replacement,
    Upgrade,
    Transfer,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Fault {
    Kill,
    PowerLoss,
    /// The power fails during one of the next few writes or syncs.
    TornWrite,
    /// The process is killed again whenever it comes that far.
    CrashLoop,
    Delay,
    Isolation,
    /// The process goes on, and all other members lose their power.
    PowerLossElsewhere,
    /// The machine returns with the previous release.
    RollBack,
    /// The machine returns with an empty volume.
    Wipe,
}

/// The faults that lose nothing.
const HARMLESS: [Fault; 7] = [
    Fault::Kill,
    Fault::PowerLoss,
    Fault::TornWrite,
    Fault::CrashLoop,
    Fault::Delay,
    Fault::Isolation,
    Fault::PowerLossElsewhere,
];

impl Protocol {
    pub const ALL: [Protocol; 7] = [
        Protocol::Founding,
        Protocol::Restore,
        Protocol::Start,
        Protocol::Join,
        Protocol::Replacement,
        Protocol::Upgrade,
        Protocol::Transfer,
    ];

    pub fn steps(self) -> &'static [Milestone] {
        match self {
            Protocol::Founding => &[StorageCreated, FoundersConfirmed, AdmissionDecided, AdmissionSaved],
            Protocol::Restore => &[StorageCreated, MachineSeeded, FirstLogSaved, AdmissionSaved, JumpSaved],
            Protocol::Start => &[LogOpened, MachineLoaded],
            Protocol::Join => &[ProgramChecked, JoinRequested, JoinCommitted, IdAssigned],
            Protocol::Replacement => &[
                StorageCreated,
                AdmissionDecided,
                AdmissionSaved,
                FirstStateObtained,
                ConfigurationProposed,
                ConfigurationAnswered,
            ],
            Protocol::Upgrade => &[MachineLoaded, VersionReported, ReportWithdrawn, VersionLearned, JournalConverted],
            Protocol::Transfer => &[TransferServed, TransferBegun, SnapshotRestored],
        }
    }
}

impl<S: Service> Target<S> {
    /// Sets faults at some steps of a protocol, and then does what makes the cluster run it.
    pub async fn aim_at(&mut self, protocol: Protocol) {
        let mut faults = HARMLESS.to_vec();
        faults.extend(if protocol == Protocol::Upgrade { [Fault::RollBack; 5].as_slice() } else { &[Fault::Wipe; 2] });
        self.set_traps(protocol, &faults);
        if protocol == Protocol::Replacement && self.cluster.service.is_orchestrated() {
            // Few runs come here, and a join reaches each of its steps only once.
            for milestone in Protocol::Join.steps() {
                let fault = self.pick(&faults);
                self.set_trap(*milestone, 0, fault);
            }
        }
        match protocol {
            Protocol::Founding | Protocol::Restore => {}
            Protocol::Start => self.kill(),
            Protocol::Join | Protocol::Replacement => self.replace_machine(),
            Protocol::Upgrade => self.upgrade().await,
            Protocol::Transfer if self.one_in(2) => _ = self.grow(),
            Protocol::Transfer => {
                self.burst();
                self.impair_for_a_while(Impairment::Down).await;
            }
        }
    }

    /// Sets faults that lose nothing, at some steps of a protocol that is about to run.
    pub fn disturb(&mut self, protocol: Protocol) {
        self.set_traps(protocol, &HARMLESS);
    }

    fn replace_machine(&mut self) {
        if self.cluster.service.is_orchestrated() && S::tolerates_loss(&self.cluster, self.id) {
            self.wipe();
        } else if self.grow() {
            self.shrink();
        }
    }

    async fn upgrade(&mut self) {
        let cluster = self.cluster.clone();
        for id in cluster.those(|member| !member.is_retired) {
            S::deploy(&cluster, id, true).await;
        }
        for _ in 0..2 {
            sleep(WAIT / 4).await;
            S::confirm(self).await;
        }
    }

    /// Not every service and every option has each step, so a single trap would often stay unused.
    fn set_traps(&mut self, protocol: Protocol, faults: &[Fault]) {
        for _ in 0..protocol.steps().len().div_ceil(2) {
            let milestone = self.pick(protocol.steps());
            let fault = self.pick(faults);
            let passes = self.pick(&[0, 0, 0, 1, 2]);
            self.set_trap(milestone, passes, fault);
        }
    }

    fn set_trap(&mut self, milestone: Milestone, passes: usize, fault: Fault) {
        let target = self.on(self.id);
        self.cluster.start_step(target.strike(milestone, passes, fault));
    }

    async fn strike(mut self, milestone: Milestone, passes: usize, fault: Fault) {
        let Some(id) = self.await_trap(milestone, passes, fault).await else { return };
        self.id = id;
        let cluster = self.cluster.clone();
        match fault {
            Fault::Kill | Fault::PowerLoss | Fault::TornWrite => {}
            Fault::CrashLoop => {
                for _ in 1..REPETITIONS {
                    if self.await_trap(milestone, 0, fault).await.is_none() {
                        break;
                    }
                }
            }
            Fault::Delay => self.impair_for_a_while(Impairment::Paused).await,
            Fault::Isolation => self.impair_for_a_while(Impairment::Isolated).await,
            Fault::PowerLossElsewhere => {
                for other in cluster.those(|member| !member.is_retired).into_iter().filter(|other| *other != id) {
                    self.on(other).cut_power();
                }
            }
            Fault::RollBack => {
                self.member(Member::kill);
                S::deploy(&cluster, id, false).await;
            }
            Fault::Wipe if S::tolerates_loss(&cluster, id) => self.wipe(),
            Fault::Wipe => {}
        }
    }

    /// Returns the member that has reached the step.
    async fn await_trap(&mut self, milestone: Milestone, passes: usize, fault: Fault) -> Option<usize> {
        let writes = self.random.below(4);
        let run = &self.cluster.run;
        let first = self.cluster.machine(0);
        let sprung = run.world.traps.set(milestone, first..first + MACHINES, passes, at_once(fault, writes));
        let id = timeout(WAIT, sprung).await.ok()?.ok()? - first;
        run.note(format!("{fault:?} on {} at the step {milestone:?}", self.cluster.name(id)));
        run.count(Outcome::Fault(milestone));
        Some(id)
    }
}

/// Returns the part of a fault that must precede the process's next step.
fn at_once(fault: Fault, writes: usize) -> Strike {
    Box::new(move |process| match fault {
        Fault::Kill | Fault::CrashLoop | Fault::RollBack | Fault::Wipe => process.kill(),
        Fault::PowerLoss => {
            process.faults(Faults::cut_power);
            process.kill();
        }
        Fault::TornWrite => process.faults(|faults| {
            faults.path_suffix = "";
            faults.crash_after_writes = Some(writes);
            faults.loses_power = true;
        }),
        // The operator takes over at the same instant.
        Fault::Delay => process.faults(|faults| faults.paused_until = Some(Instant::now() + Duration::from_millis(1))),
        Fault::Isolation | Fault::PowerLossElsewhere => {}
    })
}
