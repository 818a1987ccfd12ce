//! The deployment of the next release, and what the operator knows about its progress.

use super::{Handle, Replicas};
use crate::runtime::env::lock;
use crate::runtime::replica::{Error, Outcome, Role, observed};
use crate::runtime::scenario::cluster::{Cluster, RECOVERY, within};
use crate::runtime::scenario::member::Member;
use crate::runtime::scenario::operator::Target;
use crate::runtime::scenario::outcomes::Call;
use crate::runtime::scenario::service::Service;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};
use std::time::Duration;

/// The time within which a process has introduced itself to its peers, if there are no faults.
const INTRODUCTIONS: Duration = Duration::from_secs(30);

#[derive(Default)]
pub(super) struct Rollout {
    /// Whether the cluster was founded with the next release.
    pub starts_upgraded: bool,
    /// Whether it is left to an exercise, which deploys it on new machines.
    pub is_postponed: AtomicBool,
    /// Whether all members that were sure to count have been started with it at some time.
    was_everywhere: AtomicBool,
    /// Whether that was so while nothing held its version back.
    was_free: AtomicBool,
    /// The number of confirmations, without those that have had no effect.
    confirmations: AtomicUsize,
}

impl Rollout {
    pub fn starting(is_upgraded: bool) -> Self {
        Rollout { starts_upgraded: is_upgraded, ..Rollout::default() }
    }

    /// Returns whether the next version may have taken effect.
    pub fn may_be_active(&self) -> bool {
        self.was_free.load(Relaxed) || self.was_everywhere.load(Relaxed) && self.confirmations.load(Relaxed) > 0
    }
}

impl Cluster<Replicas> {
    pub(super) fn note_deployment(&self) {
        let rollout = &self.service.rollout;
        if self.those(|member| member.is_healthy() && !member.may_support_upgrade).is_empty() {
            // A cluster that the next release has founded has nothing to hold back.
            let has_old_data = lock(&self.service.ledger).begins_in_version(0) && !rollout.starts_upgraded;
            rollout.was_everywhere.store(true, Relaxed);
            rollout.was_free.fetch_or(!(self.is_held() && has_old_data), Relaxed);
        }
    }

    /// A member that serves with the old release has withdrawn its support, and holds the next version back again.
    pub(super) fn note_service(&self, id: usize, replica: &Handle) {
        let stays_old = self.member(id, |member| member.is_healthy() && !member.is_upgraded && !member.is_stale());
        if stays_old && observed::version(replica) == 0 && replica.status().borrow().role != Role::Stopped {
            self.member(id, |member| member.may_support_upgrade = false);
            self.service.rollout.was_everywhere.store(false, Relaxed);
            self.service.rollout.was_free.store(false, Relaxed);
        }
    }

    fn is_held(&self) -> bool {
        self.service.releases.last().is_some_and(|last| last.is_held)
    }

    pub(super) async fn deploy(&self, id: usize, is_next: bool) {
        let rollout = &self.service.rollout;
        let may_change =
            self.service.has_next_release() && !rollout.starts_upgraded && !rollout.is_postponed.load(Relaxed);
        if !may_change || self.member(id, |it| std::mem::replace(&mut it.is_upgraded, is_next)) == is_next {
            return;
        }
        let is_orderly = self.member(id, |member| member.handle.is_some()) && self.run.one_in(2);
        let stop = if is_orderly { "shut down" } else { "kill" };
        let start = if is_next { "upgrade" } else { "roll back" };
        self.run.note(format!("{stop} and {start} {}", self.name(id)));
        if is_orderly {
            self.shut_down(id).await;
        } else {
            self.member(id, Member::kill);
        }
    }

    /// Confirms version 1, which may be too early.
    pub(super) async fn confirm(&self, id: usize, replica: &Handle) -> Result<(), Error> {
        let confirmations = &self.service.rollout.confirmations;
        confirmations.fetch_add(1, Relaxed);
        let may_be_invalid = || !self.is_known_to_be_upgraded();
        let confirmation = replica.confirm_version(1);
        let confirmed = self.judged_unless(id, replica, Call::ConfirmVersion, may_be_invalid, confirmation).await;
        match &confirmed {
            Ok(()) if observed::version_in_effect(replica) == 0 => {
                self.run.fail(format!("a version is confirmed, but not in effect: on {}", self.name(id)));
            }
            Ok(()) if self.service.may_have_next_version() => {}
            Ok(()) => self.run.fail(format!("a version is confirmed that not all members run: {}", self.name(id))),
            Err(error) if error.outcome() == Outcome::NotApplied => _ = confirmations.fetch_sub(1, Relaxed),
            Err(_) => {}
        }
        confirmed
    }

    /// Returns whether all members run the next release, and have had the time to tell one another.
    fn is_known_to_be_upgraded(&self) -> bool {
        let is_doubtful = |member: &Member<Handle>| {
            let has_met_peers = member.handle.is_some() && member.started.elapsed() > INTRODUCTIONS;
            !member.is_removed && !(member.is_upgraded && member.is_healthy() && has_met_peers)
        };
        !self.run.has_faults() && self.those(is_doubtful).is_empty()
    }

    /// Upgrades all members, and fails until the next release has taken effect.
    pub(super) async fn complete_deployment(&self, members: &[(usize, Handle)]) -> Result<(), String> {
        for id in self.those(|member| !member.is_retired) {
            self.deploy(id, true).await;
        }
        let version = self.service.releases.len() as u32 - 1;
        let Some((id, replica)) = members.iter().find(|(_, it)| it.status().borrow().version < version) else {
            return Ok(());
        };
        self.note_deployment();
        // A confirmation would hide that a version which is not held fails to take effect by itself.
        let confirmed = if self.is_held() { self.confirm(*id, replica).await } else { Ok(()) };
        Err(format!("{}: the next release has not taken effect ({confirmed:?})", self.name(*id)))
    }
}

impl Target<Replicas> {
    /// The orchestrator replaces a machine with the old image after the upgrade. Its start must fail.
    pub(super) async fn replace_with_old_release(&mut self) {
        self.note("deploy the old release on a new machine for");
        self.member(|member| member.is_upgraded = false);
        self.wipe();
        let is_refused = || async {
            // Its supervisor follows the error, and may have started the next release since the last attempt.
            if self.member(|member| member.handle.is_some() && !member.is_upgraded) {
                self.cluster.run.fail(format!("an old release has joined: {}", self.cluster.name(self.id)));
            }
            self.member(|member| member.is_upgraded.then_some(()).ok_or(member.last_error.clone()))
        };
        let refused = within(RECOVERY, is_refused).await;
        self.cluster.run.check(refused.map_err(|error| format!("an old release is not refused: {error}")));
    }
}

impl Replicas {
    /// Returns whether a replica may report the next version.
    pub(super) fn may_have_next_version(&self) -> bool {
        self.has_next_release() && (self.rollout.starts_upgraded || self.rollout.may_be_active())
    }
}
