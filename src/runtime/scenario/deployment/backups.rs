//! Snapshots, backups, and the clusters that begin with a backup or a survivor.

use super::{Deployment, OnReplicas, Origin};
use crate::runtime::env::fs::{self, File, Mode};
use crate::runtime::env::lock;
use crate::runtime::replica::Options;
use crate::runtime::scenario::cluster::Cluster;
use crate::runtime::scenario::member::Member;
use crate::runtime::scenario::mistakes::Mistake;
use crate::runtime::scenario::operator::Target;
use crate::runtime::scenario::outcomes::{Call, Kind};
use std::io::Write;
use std::path::PathBuf;

#[derive(Clone)]
pub(super) struct Backup {
    file: PathBuf,
    index: u64,
    /// The number of the cluster that has written it.
    cluster: usize,
}

/// A new cluster, which must begin with all commands up to `index` of the cluster with the number `source`.
pub struct Successor {
    pub deployment: Deployment,
    pub source: usize,
    pub index: u64,
}

impl<S: OnReplicas> Cluster<S> {
    pub fn plan_successor(&self) -> Successor {
        let deployment = self.service.deployment();
        let survivors = self.those(|member| member.has_served && member.is_intact() && member.wrong_volume.is_none());
        let survivor = self.run.pick(&survivors);
        let backups = lock(&deployment.backups).clone();
        // An older backup may have been restored before, or be of a cluster that has since been abandoned.
        let backup = if self.run.one_in(2) { backups.last().cloned() } else { self.run.pick(&backups) };
        let backup = backup.filter(|_| survivor.is_none() || !self.run.one_in(3));
        let source = backup.as_ref().map_or(self.number, |backup| backup.cluster);
        let (founders, origin, index) = match (backup, survivor) {
            (Some(Backup { file, index, .. }), _) => (1 + self.run.world.below(3), Origin::Backup(file), index),
            (None, Some(id)) => (1, Origin::Survivor(self.directory(id)), deployment.acknowledged_by(id)),
            (None, None) => (deployment.founders, Origin::Empty, 0),
        };
        let deployment = Deployment { backups: backups.into(), ..deployment.with(founders, origin) };
        Successor { deployment, source, index }
    }

    /// Returns the file of the last backup, other than the one that the cluster was restored from.
    fn last_backup(&self) -> Option<PathBuf> {
        let deployment = self.service.deployment();
        let is_origin = |file: &PathBuf| matches!(&deployment.origin, Origin::Backup(origin) if origin == file);
        lock(&deployment.backups).iter().rev().map(|backup| backup.file.clone()).find(|file| !is_origin(file))
    }

    /// Adds the option with which a founder gets its state. It stays in place for all later starts.
    pub(super) fn with_origin(&self, options: Options, mistake: Option<&Mistake>) -> Options {
        let deployment = self.service.deployment();
        match (&deployment.origin, mistake) {
            (Origin::Empty, Some(Mistake::Restore)) => match self.last_backup() {
                Some(file) => options.restore(file),
                None => options,
            },
            (Origin::Empty, _) | (_, Some(Mistake::Restore)) => options,
            (Origin::Backup(file), Some(Mistake::DamagedBackup)) => options.restore(self.run.damaged_copy(file)),
            (Origin::Backup(file), Some(Mistake::OtherBackup)) => {
                options.restore(self.last_backup().unwrap_or_else(|| file.clone()))
            }
            (Origin::Backup(file), _) => options.restore(file),
            (Origin::Survivor(directory), _) => options.recover_with_data_loss(directory),
        }
    }
}

impl<S: OnReplicas> Target<S> {
    pub async fn back_up(&mut self) -> Option<PathBuf> {
        let cluster = self.cluster.clone();
        let run = &cluster.run;
        let handle = self.member(|member| member.handle.clone().filter(|_| !member.is_stale()))?;
        let seen = cluster.service.seen();
        let caller = cluster.clone();
        let id = self.id;
        let write = |file, machine| async move {
            let has_failed = || caller.run.has_disk_failed(machine);
            caller.judged_unless(id, &handle, Call::Backup, has_failed, S::replica(&handle).backup(file)).await.ok()
        };
        let (file, index) = self.write_backup(write).await?;
        if index < seen {
            run.fail(format!("a backup misses commands: it has {index} of {seen}"));
        }
        lock(&cluster.service.deployment().backups).push(Backup { file: file.clone(), index, cluster: cluster.number });
        Some(file)
    }

    /// Takes a snapshot, moves the leader, or tries to overwrite a backup.
    pub async fn maintain(&mut self) {
        let cluster = self.cluster.clone();
        let Some(handle) = self.handle() else { return };
        let replica = S::replica(&handle);
        match (self.random.below(5), cluster.last_backup()) {
            (0, Some(file)) => {
                self.note("overwrite the backup from");
                cluster.refused(self.id, &handle, Call::Backup, Kind::Invalid, replica.backup(&file)).await;
            }
            (0..3, _) => {
                self.note("take a snapshot on");
                let applied = replica.status().borrow().applied_index;
                let snapshot = cluster.judged(self.id, &handle, Call::Snapshot, replica.snapshot()).await;
                if let Some(index) = snapshot.ok().filter(|index| *index < applied) {
                    cluster.run.fail(format!("a snapshot misses commands: it has {index} of {applied}"));
                }
            }
            _ => self.move_leader().await,
        }
    }

    async fn move_leader(&mut self) {
        let cluster = self.cluster.clone();
        let Some((id, leader)) = cluster.leader() else { return };
        self.on(id).note("move the leader from");
        let replica = S::replica(&leader);
        let successor = self.random.below(cluster.size() + 1);
        let may_be_invalid = || {
            let votes = replica.members().iter().any(|member| member.id == successor && member.is_voter);
            let is_settled = cluster.those(|member| !member.is_removed) == cluster.those(Member::is_healthy);
            !(cluster.service.can_change_members() && S::is_leader(&leader) && votes && is_settled)
        };
        let transfer = replica.transfer_leadership(successor);
        let moved = cluster.judged_unless(id, &leader, Call::TransferLeadership, may_be_invalid, transfer).await;
        if moved.is_ok() && S::is_leader(&leader) && successor != replica.id() {
            cluster.run.fail(format!("a leader has not handed over: {} reports a transfer", cluster.name(id)));
        }
    }

    /// A nightly job stores its backup under the name from which the cluster was restored.
    pub(super) async fn replace_restored_backup(&mut self) {
        let cluster = self.cluster.clone();
        let Origin::Backup(restored) = &cluster.service.deployment().origin else { return };
        let Some(file) = self.back_up().await else { return };
        lock(&cluster.service.deployment().backups).retain(|backup| backup.file != *restored);
        let copied = fs::read(&file).and_then(|bytes| File::open(restored, Mode::Truncate)?.write_all(&bytes));
        copied.expect("the operator's machine has no faults");
        self.on(0).restart().await;
    }
}
