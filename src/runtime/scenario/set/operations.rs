//! The deployments and the backups of a set.
//!
//! Until the operator completes a deployment, [`HOLDOUT`] stays on the first release. So each replica that knows it
//! must refuse the elements of the next release, and any replica can be rolled back.

use super::releases::{Element, Handle, Start, on_replica};
use super::{Acknowledgment, LastEdit, PROBE, Set};
use crate::event::Data;
use crate::runtime::env::lock;
use crate::runtime::node::{self, CallError};
use crate::runtime::scenario::cluster::{Cluster, within};
use crate::runtime::scenario::member::Member;
use crate::runtime::scenario::mistakes::Mistake;
use crate::runtime::scenario::operator::Target;
use crate::runtime::scenario::outcomes::{Call, Kind};
use serde::{Serialize, de::DeserializeOwned};
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::atomic::Ordering::Relaxed;
use tokio::time::timeout;

pub const HOLDOUT: usize = 1;

/// A file, with the elements that it must have, and those that it must lack.
#[derive(Clone)]
pub struct Backup<V> {
    pub file: PathBuf,
    pub has: BTreeMap<Element<V>, bool>,
}

impl<V: Data + Serialize + DeserializeOwned> Cluster<Set<V>> {
    pub(super) fn start_of(&self, id: usize, mistake: Option<&Mistake>) -> Start<V> {
        let service = &self.service;
        let has_copy = self.member(id, |member| member.has_served && member.is_intact());
        match (&service.restored_from, mistake) {
            // No client adds this element, so it counts as foreign if it is ever read.
            (None, Some(Mistake::SharedSetting)) => Start::Open(Some((service.element)(0))),
            (None, Some(Mistake::Restore)) => {
                lock(&service.backup).as_ref().map_or(Start::Open(None), |backup| Start::Restore(backup.file.clone()))
            }
            (None, _) | (Some(_), Some(Mistake::Restore)) => Start::Open(None),
            (Some(file), Some(Mistake::DamagedBackup)) => Start::Restore(self.run.damaged_copy(file)),
            (Some(_), None) if has_copy && self.run.one_in(2) => Start::Open(None),
            (Some(file), _) => Start::Restore(file.clone()),
        }
    }

    /// A peer lacks at most as many of a replica's edits as the status says. At 0, the replica's disk may be lost.
    pub(super) async fn check_lacks(&self, id: usize, replica: &Handle<V>) {
        let status = on_replica!(replica, it => it.status());
        let Some((peer, other)) = self.pick() else { return };
        let Some(lacks) = status.peers.get(&peer).and_then(|peer| peer.lacks) else { return };
        let has_read = self.read(peer, &other, PROBE).await.is_ok();
        let theirs = on_replica!(&other, it => it.status()).version;
        let missing = status.version.events() - status.version.meet(&theirs).events();
        let is_sound = |id| self.member(id, |it| it.losses == 0 && it.is_intact() && it.mistake.is_none());
        if has_read && missing > lacks && is_sound(id) && is_sound(peer) {
            let name = self.name(peer);
            self.run.fail(format!("a status is wrong: {name} lacks {missing} edits of {}, not {lacks}", self.name(id)));
        }
    }

    /// A removal takes only the additions that its read has seen. No other client may be running.
    pub(super) async fn check_late_removal(&self) -> Result<(), String> {
        let (id, replica) = self.pick().ok_or("no replica runs")?;
        let value = (self.service.element)(self.run.next_number());
        self.edit(id, &replica, Element::Plain(value.clone()), true, PROBE).await?;
        replica.remove_too_late(value).await.map_err(|error| error.to_string())?;
        // The read checks that the replica has the element, whose addition it has acknowledged.
        self.read(id, &replica, PROBE).await.map(drop)
    }

    /// Tries to add an element that the holdout could not read.
    pub(super) async fn try_novel_element(&self, id: usize, replica: &Handle<V>) {
        let knows_holdout = on_replica!(replica, it => it.status().peers.contains_key(&HOLDOUT));
        if matches!(replica, Handle::First(_)) || !knows_holdout || self.service.is_deployed.load(Relaxed) {
            return;
        }
        let element = Element::Novel((self.service.element)(self.run.next_number()));
        // If it is accepted, the element is foreign.
        let edit = self.refused_on_node(id, replica, Call::CrdtEdit, Kind::Encoding, replica.edit(element, true));
        let _ = timeout(self.run.deadline(), edit).await;
    }
}

impl<V: Data + Serialize + DeserializeOwned> Target<Set<V>> {
    /// Upgrades all replicas. Their options then leave out those that are lost, as the refusal of an edit advises.
    pub(super) async fn complete_deployment(&mut self) {
        let cluster = self.cluster.clone();
        cluster.run.note("complete the deployment");
        cluster.service.is_deployed.store(true, Relaxed);
        // They stop together, so that no call from before can be accepted.
        for id in 0..cluster.size() {
            cluster.member(id, Member::kill);
        }
        let attempt = || async {
            let (id, replica) = cluster.pick().ok_or("no replica runs")?;
            let element = Element::Novel((cluster.service.element)(cluster.run.next_number()));
            cluster.edit(id, &replica, element, true, PROBE).await
        };
        cluster.run.check(cluster.recover().await.map_err(|error| format!("the next release does not serve: {error}")));
        cluster
            .run
            .check(within(6 * PROBE, attempt).await.map_err(|error| format!("a new variant is refused: {error}")));
    }

    pub(super) async fn back_up_set(&mut self) {
        let cluster = self.cluster.clone();
        let id = self.id;
        let Some(replica) = self.member(|member| member.handle.clone().filter(|_| !member.is_stale())) else { return };
        // A mistaken replica may have started from another value.
        if self.member(|member| member.mistake.is_some()) {
            return;
        }
        let losses = self.member(|member| member.losses);
        let started = cluster.run.next_number();
        let caller = cluster.clone();
        let write = |file, machine| async move {
            let backup = async { on_replica!(&replica, it => it.backup(file).await) };
            let result = caller.judged_on_node(id, &replica, Call::CrdtBackup, backup).await;
            if let Err(error @ CallError::Node(node::Error::Backup(_))) = &result
                && !caller.run.has_disk_failed(machine)
            {
                caller.run.fail(format!("an error has no cause: a backup of {}: {error}", caller.name(id)));
            }
            result.ok()
        };
        let Some((file, _)) = self.write_backup(write).await else { return };
        let is_included = |it: Acknowledgment| it.is_known_to(id, losses) && it.number < started;
        let edits = lock(&cluster.service.edits);
        let included = edits.iter().filter(|(_, edit)| edit.acknowledged.is_some_and(is_included));
        let has = included.map(|(element, edit)| (element.clone(), edit.adds)).collect();
        *lock(&cluster.service.backup) = Some(Backup { file, has });
    }
}

impl<V: Data> Set<V> {
    /// Returns the cluster that begins with the last backup.
    pub(super) fn restored(&self) -> Option<Self> {
        let Backup { file, has } = lock(&self.backup).clone()?;
        let mut edits = lock(&self.edits).clone();
        for (element, edit) in &mut edits {
            *edit = match has.get(element) {
                Some(&adds) => LastEdit { adds, acknowledged: Some(Acknowledgment { author: None, number: 0 }) },
                None => LastEdit { adds: edit.adds, acknowledged: None },
            };
        }
        Some(Set {
            edits: edits.into(),
            restored_from: Some(file),
            is_deployed: self.is_deployed.load(Relaxed).into(),
            ..Set::new(self.element)
        })
    }
}
