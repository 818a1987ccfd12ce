//! Snapshots, backups, and the clusters that begin with a backup or a survivor.

use super::{Deployment, OnReplicas, Origin};
use crate::runtime::env::fs::{self, File, Mode};
use crate::runtime::env::lock;
use crate::runtime::replica::Options;
use crate::runtime::scenario::cluster::Cluster;
use crate::runtime::scenario::mistakes::Mistake;
use crate::runtime::scenario::operator::Target;
use std::io::Write;
use std::path::PathBuf;

/// A new cluster, which must begin with all commands up to `index`.
pub struct Successor {
    pub deployment: Deployment,
    pub index: u64,
}

impl<S: OnReplicas> Cluster<S> {
    pub fn plan_successor(&self) -> Successor {
        let deployment = self.service.deployment();
        let survivors = self.those(|member| member.has_served && member.is_intact() && member.wrong_volume.is_none());
        let survivor = self.run.pick(&survivors);
        let backup = lock(&deployment.backup).clone().filter(|_| survivor.is_none() || !self.run.one_in(3));
        let (founders, origin, index) = match (backup, survivor) {
            (Some((file, index)), _) => (1 + self.run.world.below(3), Origin::Backup(file), index),
            (None, Some(id)) => (1, Origin::Survivor(self.directory(id)), deployment.acknowledged_by(id)),
            (None, None) => (deployment.founders, Origin::Empty, 0),
        };
        Successor { deployment: deployment.with(founders, origin), index }
    }

    /// Adds the option with which a founder gets its state. It stays in place for all later starts.
    pub(super) fn with_origin(&self, options: Options, mistake: Option<&Mistake>) -> Options {
        let deployment = self.service.deployment();
        match (&deployment.origin, mistake) {
            (Origin::Empty, Some(Mistake::Restore)) => match lock(&deployment.backup).clone() {
                Some((file, _)) => options.restore(file),
                None => options,
            },
            (Origin::Empty, _) | (_, Some(Mistake::Restore)) => options,
            (Origin::Backup(file), Some(Mistake::DamagedBackup)) => options.restore(self.run.damaged_copy(file)),
            (Origin::Backup(file), _) => options.restore(file),
            (Origin::Survivor(directory), _) => options.recover_with_data_loss(directory),
        }
    }
}

impl<S: OnReplicas> Target<S> {
    pub async fn back_up(&mut self) -> Option<PathBuf> {
        let cluster = self.cluster.clone();
        let run = &cluster.run;
        let handle = self.member(|member| member.handle.clone().filter(|_| !member.is_old_copy))?;
        let seen = cluster.service.seen();
        let (file, index) =
            self.write_backup(|file| async move { S::replica(&handle).backup(file).await.ok() }).await?;
        if index < seen {
            run.fail(format!("a backup misses commands: it has {index} of {seen}"));
        }
        *lock(&cluster.service.deployment().backup) = Some((file.clone(), index));
        Some(file)
    }

    /// Takes a snapshot, moves the leader, or tries to overwrite a backup.
    pub async fn maintain(&mut self) {
        let cluster = self.cluster.clone();
        let Some(handle) = self.handle() else { return };
        let replica = S::replica(&handle);
        let backup = lock(&cluster.service.deployment().backup).clone();
        match (self.random.below(5), backup) {
            (0, Some((file, _))) => {
                self.note("overwrite the backup from");
                if replica.backup(&file).await.is_ok() {
                    cluster.run.fail("a backup has replaced another".into());
                }
            }
            (0..3, _) => {
                self.note("take a snapshot on");
                let _ = replica.snapshot().await;
            }
            _ => {
                let Some((id, leader)) = cluster.leader() else { return };
                self.on(id).note("move the leader from");
                let _ = S::replica(&leader).transfer_leadership(self.random.below(cluster.size() + 1)).await;
            }
        }
    }

    /// A nightly job stores its backup under the name from which the cluster was restored.
    pub(super) async fn replace_restored_backup(&mut self) {
        let cluster = self.cluster.clone();
        let Origin::Backup(restored) = &cluster.service.deployment().origin else { return };
        let Some(file) = self.back_up().await else { return };
        let copied = fs::read(&file).and_then(|bytes| File::open(restored, Mode::Truncate)?.write_all(&bytes));
        copied.expect("the operator's machine has no faults");
        self.on(0).restart().await;
    }
}
