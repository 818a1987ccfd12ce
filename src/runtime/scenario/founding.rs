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
                self.init(id).await;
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

    fn can_invite(&self, id: usize) -> bool {
        let has_permit = fs::exists(&self.directory(id).join(PERMIT));
        has_permit || self.read_record(id).is_some_and(|record| !record.stores.is_empty())
    }

    fn read_record(&self, id: usize) -> Option<Record> {
        Record::read(&self.directory(id).join(S::RECORD)).ok()?
    }

    /// A failure is harmless: the permit is then missing, and the operator tries again.
    async fn init(&self, id: usize) {
        self.run.note(format!("init {}", self.name(id)));
        self.was_initialized.store(true, Relaxed);
        let directory = self.directory(id);
        let process = self.run.start(self.machine(id));
        process.run(Box::pin(blocking(move || init(directory)))).await;
        process.terminate().await;
    }
}
