//! Carries out this replica's steps in the [activation](crate::runtime::replica::versions::activation) of a version.

use super::{IDLE, Thread};
use crate::runtime::env::Milestone;
use crate::runtime::replica::error::Error;
use crate::runtime::replica::log::command::Command;
use crate::runtime::replica::machine::application::Application;
use crate::runtime::replica::shared::call::Input;
use crate::runtime::replica::versions::activation::{Participant, Step, Versions};
use crate::runtime::replica::versions::program::REPORTED;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use tokio::time::Instant;

pub(super) struct Progress {
    participant: Participant,
    pub versions: Arc<Versions>,
    /// The last step, and the time from which it may be repeated.
    last: Option<(Step, Instant)>,
    /// The length that the journal must reach before a snapshot in the old version is tried again.
    pub retry_length: u64,
}

impl Progress {
    pub fn new(participant: Participant) -> Self {
        Progress { participant, versions: Arc::default(), last: None, retry_length: 0 }
    }

    pub fn has_reported(&self) -> bool {
        self.participant.reported.is_some()
    }
}

impl<A: Application> Thread<A> {
    pub(super) fn is_upgrading(&self) -> bool {
        self.upgrade.participant.is_withdrawing()
            || *self.shared.driver.version.borrow() < self.shared.settings.upgrades.version()
    }

    pub(super) fn is_on_trial(&self) -> bool {
        self.state_version() < self.shared.settings.upgrades.version()
    }

    /// Returns a checksum that is equal on replicas whose states must be equal.
    pub(super) fn state_format(&self) -> u32 {
        let version = self.state_version();
        let upgrades = &self.shared.settings.upgrades;
        let base = self.machine.journal().map(|journal| journal.base);
        let conversion = upgrades.converts_parts_of(version).then_some((upgrades.version(), base));
        let format = (&self.shared.settings.formats[&upgrades.version()].part, version, conversion);
        crc32fast::hash(&postcard::to_vec(&format).expect("it is plain data"))
    }

    fn state_version(&self) -> u32 {
        self.machine.journal().map_or_else(|| *self.shared.driver.version.borrow(), |journal| journal.version)
    }

    /// Returns the version that governs the next command, which has this one. Commit 5302dc45 writes a new version
    /// without an activation.
    pub(super) fn version_for(&mut self, written: u32) -> u32 {
        match self.machine.journal_mut() {
            None => self.upgrade.versions.at(self.applied).map_or(0, |it| it.version).max(written),
            Some(journal) => {
                if written > journal.version {
                    journal
                        .restart(journal.index, if journal.index == 0 { written } else { journal.upgrades.version() });
                }
                journal.version
            }
        }
    }

    /// Converts the journal, if a new version governs the next command.
    pub(super) fn activate(&mut self) -> Result<(), Error> {
        let Some(activation) = self.upgrade.versions.at(self.applied) else { return Ok(()) };
        let (mut version, participant) = (activation.version, self.upgrade.participant);
        if version > participant.version {
            return Err(Error::machine(format!("version {version} has taken effect; run a newer program")));
        }
        if self.awaits_state() {
            return Ok(());
        }
        let Some(journal) = self.machine.journal().filter(|journal| journal.version < version) else { return Ok(()) };
        if !participant.may_convert(activation, journal.base, journal.index) {
            if self.replace_state(version, "that version has taken effect without it")? {
                return self.activate();
            }
            version = participant.version;
        }
        tracing::info!(replica = participant.id, "version {version} takes effect after command {}", self.applied);
        self.machine.journal_mut().expect("it has one").restart(self.applied, version);
        Milestone::JournalConverted.reach();
        self.flush().map_err(Error::machine)
    }

    pub(super) fn poll_upgrade(&mut self) -> Result<(), Error> {
        let view = self.shared.log.view.borrow().clone();
        // The versions and the base are current only once all committed work is done.
        if view.leader.is_none() || self.awaits_state() || !self.mailbox.deferred.is_empty() {
            return Ok(());
        }
        let base = self.machine.journal().filter(|_| self.is_on_trial()).map(|journal| journal.base);
        let Progress { participant, versions, last, .. } = &self.upgrade;
        let step =
            participant.next_step(versions, view.roster.version, base, self.shared.driver.is_deployed.load(Relaxed));
        if let Some(step) = step.filter(|step| last.is_none_or(|(last, due)| last != *step || due <= Instant::now())) {
            self.take_step(step)?;
        }
        if let Some(journal) = self.machine.journal_mut() {
            journal.is_held &= self.upgrade.participant.is_withdrawing();
        }
        Ok(())
    }

    fn take_step(&mut self, step: Step) -> Result<(), Error> {
        let (members, reported) = (&self.shared.members, &mut self.upgrade.participant.reported);
        match step {
            Step::Propose(report) => {
                members.set(REPORTED, *reported.get_or_insert(report.version));
                if !members.is_durable(REPORTED) {
                    return Ok(());
                }
                members.audit_field(REPORTED);
                self.mailbox.send(Input::Propose(Command::Report(report.into())));
                Milestone::VersionReported.reach();
            }
            Step::Forget => {
                *reported = None;
                members.set(REPORTED, *reported);
                self.mailbox.send(Input::Withdrawn);
                Milestone::ReportWithdrawn.reach();
            }
            Step::Rebase(peers) => {
                for peer in peers.iter() {
                    if self.adopt(peer, self.state_version()).map_err(Error::machine)? {
                        self.next_poll = Instant::now();
                        break;
                    }
                }
            }
        }
        self.upgrade.last = Some((step, Instant::now() + IDLE.get()));
        Ok(())
    }
}
