//! A machine whose date is far ahead. All others lag, so the replicated time must never pass the true date.

use super::OnReplicas;
use crate::runtime::env::lock;
use crate::runtime::scenario::cluster::Cluster;
use crate::runtime::scenario::member::Member;
use crate::runtime::scenario::operator::Target;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

pub const YEAR: Duration = Duration::from_secs(365 * 86_400);

impl<S: OnReplicas> Target<S> {
    /// Peers remember the clock of a member that is down, so only one member of a cluster ever gets a wrong one.
    pub async fn set_date_ahead(&mut self) {
        self.id = *lock(&self.cluster.service.deployment().misdated).get_or_insert(self.id);
        self.cluster.note_voters();
        self.faults(|faults| faults.date_lead = YEAR);
        self.last("set the date a year ahead on").await;
        self.faults(|faults| faults.date_lead = Duration::ZERO);
    }
}

impl<S: OnReplicas> Cluster<S> {
    /// Notes whether the member with the wrong date may become the only voter, whose clock is believed.
    pub(super) fn note_voters(&self) {
        let Some(misdated) = *lock(&self.service.deployment().misdated) else { return };
        if self.those(Member::is_healthy).iter().all(|id| *id == misdated) {
            self.run.may_believe_wrong_date.store(true, Relaxed);
        }
    }
}
