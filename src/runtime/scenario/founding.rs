//! The operator's one-time `init` of a new cluster.

use super::cluster::{Cluster, RETRY};
use super::service::Service;
use crate::runtime::env::fs;
use crate::runtime::host::{PERMIT, Record, Stage};
use crate::runtime::init;
use crate::runtime::node::hosting::blocking;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;
use tokio::time::sleep;

impl<S: Service> Cluster<S> {
    /// Initializes one founder, before or after its start. That is repeated only if its volume is lost before the
    /// permit has had any effect.
    pub(super) async fn initialize(self: Arc<Self>) {
        if self.run.one_in(2) {
            sleep(self.run.world.up_to(Duration::from_secs(5))).await;
        }
        let founders = self.service.founders();
        // The founder that has the permit, and the number of its volume.
        let mut permitted = None;
        loop {
            (0..founders).for_each(|id| self.note_admission(id));
            if self.was_founded.load(Relaxed) {
                return;
            }
            let mut candidates = self.those(|member| member.is_wanted);
            candidates.retain(|id| *id < founders);
            if !(0..founders).any(|id| self.can_invite(id))
                && let Some(id) = self.run.pick(&candidates)
            {
                let is_kept = |(id, volume)| self.member(id, |it| it.is_wanted && it.new_volumes == volume);
                if let Some((id, _)) = permitted.filter(|permitted| is_kept(*permitted)) {
                    self.run.fail(format!("a permit is lost before the founding: on {}", self.name(id)));
                }
                let volume = self.member(id, |member| member.new_volumes);
                permitted = self.init(id).await.then_some((id, volume));
            }
            sleep(RETRY).await;
        }
    }

    /// Must be called before a volume is replaced, since that may destroy the only evidence of the founding.
    pub(super) fn note_admission(&self, id: usize) {
        if self.read_record(id).is_some_and(|record| record.stage > Stage::Waiting) {
            self.was_founded.store(true, Relaxed);
        }
        self.was_split.store(self.has_several_ids(), Relaxed);
    }

    /// Returns whether the loss of a volume has led the founders to derive different IDs for the cluster. They then
    /// refuse each other's sessions, which the host's page lists as a limit.
    pub(super) fn has_several_ids(&self) -> bool {
        let founders = 0..self.service.founders();
        let has_lost_volume = founders.clone().any(|id| self.member(id, |member| member.losses > 0));
        let ids = BTreeSet::from_iter(founders.filter_map(|id| self.read_record(id)?.cluster));
        self.was_split.load(Relaxed) || has_lost_volume && ids.len() > 1 && !self.service.is_orchestrated()
    }

    /// Fails unless the founding has left these members with one ID for the cluster, and without a permit.
    pub(super) fn check_founding(&self, members: &[usize]) -> Result<(), String> {
        let ids = BTreeSet::from_iter(members.iter().filter_map(|id| self.read_record(*id)?.cluster));
        match members.iter().find(|id| self.has_permit(**id)) {
            Some(id) => Err(format!("{} could found another cluster", self.name(*id))),
            None if ids.len() > 1 && !self.has_several_ids() => Err(format!("it has the IDs {ids:?}")),
            None => Ok(()),
        }
    }

    fn has_permit(&self, id: usize) -> bool {
        fs::exists(&self.directory(id).join(PERMIT))
    }

    fn can_invite(&self, id: usize) -> bool {
        self.has_permit(id) || self.read_record(id).is_some_and(|record| !record.stores.is_empty())
    }

    fn read_record(&self, id: usize) -> Option<Record> {
        Record::read(&self.directory(id).join(S::RECORD)).ok()?
    }

    /// A failure is harmless: the permit is then missing, and the operator tries again.
    async fn init(&self, id: usize) -> bool {
        self.run.note(format!("init {}", self.name(id)));
        self.was_initialized.store(true, Relaxed);
        let directory = self.directory(id);
        let process = self.run.start(self.machine(id));
        let result = process.run(Box::pin(blocking(move || init(directory)))).await;
        process.terminate().await;
        matches!(result, Some(Ok(Ok(()))))
    }

    /// The directory of a member must be refused, or it would found a cluster once it has lost its data.
    pub(super) async fn init_again(&self, id: usize) {
        self.run.note(format!("init {} again", self.name(id)));
        let directory = self.directory(id);
        let is_accepted = move || {
            let record = Record::read(&directory.join(S::RECORD)).ok().flatten();
            record.is_some_and(|record| record.stage > Stage::Waiting) && init(directory).is_ok()
        };
        let process = self.run.start(self.machine(id));
        if let Some(Ok(true)) = process.run(Box::pin(blocking(is_accepted))).await {
            self.run.fail(format!("a member is initialized again: {}", self.name(id)));
        }
        process.terminate().await;
    }
}
