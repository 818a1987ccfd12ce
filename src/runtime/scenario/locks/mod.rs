//! The service of [`Locks`], alone or beside data.

mod clients;
mod data;
mod exercises;
mod jobs;
mod leases;
mod misuse;

use super::cluster::Cluster;
use super::deployment::{Deployment, OnReplicas, Origin};
use super::mistakes::Mistake;
use super::operator::Target;
use super::outcomes::{Call, Kind};
use super::run::Run;
use super::service::{Exit, Service};
use crate::runtime::env::lock;
use crate::runtime::lock::Locks;
use crate::runtime::node::Config;
use crate::runtime::replica::{self, Engine, Error, Replica, Replicated};
use clients::{Revocation, Tenure};
use data::Data;
use jobs::Job;
use std::collections::BTreeMap;
use std::fmt;
use std::ops::Deref;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex};
use std::time::Duration;

pub(super) struct Holders {
    deployment: Deployment,
    /// Whether the locks are on the log of a state machine.
    has_data: bool,
    /// `None` if the replicas keep all events of a run.
    event_bytes: Option<u64>,
    leases: Mutex<leases::Oracle>,
    job: Mutex<Job>,
    /// The token that all of this cluster's must exceed.
    floor: u64,
    /// Whether the floor must still be set, before any lock is taken.
    needs_floor: AtomicBool,
    /// The backups that began after this cluster had granted a lock.
    backups_with_token: Mutex<Vec<PathBuf>>,
    /// The highest index that a holder's replica had applied.
    seen: AtomicU64,
    /// The last holder of each lock.
    tenures: Mutex<BTreeMap<String, Tenure>>,
    /// The revocations that were attempted, by token.
    revocations: Mutex<BTreeMap<u64, Revocation>>,
}

#[derive(Clone)]
pub(super) struct Handle {
    locks: Locks,
    data: Option<Replicated<Data>>,
}

impl Deref for Handle {
    type Target = Locks;

    fn deref(&self) -> &Locks {
        &self.locks
    }
}

impl Holders {
    pub fn new(run: &Run) -> Self {
        let founders = [2, 3, 3, 3, 3, 5][run.world.below(6)];
        let holders = Self::of(Deployment::new(run, founders), !run.one_in(3));
        Holders { event_bytes: run.one_in(3).then_some(1 << 10), ..holders }
    }

    fn of(deployment: Deployment, has_data: bool) -> Self {
        Holders {
            deployment,
            has_data,
            event_bytes: None,
            leases: Mutex::default(),
            job: Mutex::default(),
            floor: 0,
            needs_floor: false.into(),
            backups_with_token: Mutex::default(),
            seen: 0.into(),
            tenures: Mutex::default(),
            revocations: Mutex::default(),
        }
    }
}

impl OnReplicas for Holders {
    fn deployment(&self) -> &Deployment {
        &self.deployment
    }

    fn replica(locks: &Handle) -> &Replica<impl Send + use<>, impl Send + use<>> {
        locks.replica()
    }

    fn seen(&self) -> u64 {
        self.seen.load(Relaxed)
    }

    async fn catch_up(locks: &Handle) -> Result<(), Error> {
        locks.holder("").await.map(drop)
    }

    async fn call_stopped(cluster: &Cluster<Self>, id: usize, locks: &Handle, reason: Kind) {
        cluster.call_stopped_locks(id, locks, reason).await;
    }
}

impl Service for Holders {
    type Handle = Handle;

    const RECORD: &str = replica::RECORD;
    const ADDRESSES: Option<usize> = None;
    const MIN_MEMBERS: usize = 2;
    const BURST_CALLS: u64 = 64;

    fn founders(&self) -> usize {
        self.deployment.founders
    }

    fn can_change_members(&self) -> bool {
        self.deployment.engine == Engine::Raft
    }

    fn is_orchestrated(&self) -> bool {
        self.deployment.is_orchestrated()
    }

    fn tolerates_loss(cluster: &Cluster<Self>, id: usize) -> bool {
        cluster.tolerates_loss_of(id)
    }

    fn is_leader(locks: &Handle) -> bool {
        locks.replica().leader() == Some(locks.replica().id())
    }

    fn term(locks: &Handle) -> u64 {
        locks.replica().status().borrow().term
    }

    fn unrelated(&self) -> Self {
        Self::of(self.deployment.with(self.founders().max(2), Origin::Empty), self.has_data)
    }

    /// The machines' dates differ by minutes, so the new cluster's may be the earlier one. The cluster notices that if
    /// its state has a token of the old one. Otherwise the operator sets a floor, as the manual says.
    fn successor(cluster: &Cluster<Self>) -> Option<Self> {
        let service = &cluster.service;
        let successor = cluster.plan_successor();
        let has_token = match &successor.deployment.origin {
            Origin::Empty => false,
            Origin::Backup(file) => lock(&service.backups_with_token).contains(file),
            Origin::Survivor(_) => successor.index > 0,
        };
        // Only a restore or a recovery sets its indices apart, and only from those of a cluster that has not jumped.
        let is_told_apart = matches!(service.deployment.origin, Origin::Empty)
            && !matches!(successor.deployment.origin, Origin::Empty)
            && successor.source == cluster.number;
        let cursor = lock(&service.leases).cursor.clone().filter(|_| is_told_apart);
        let floor = service.floor.max(lock(&service.job).token);
        Some(Holders {
            event_bytes: service.event_bytes,
            leases: leases::Oracle::inheriting(cursor).into(),
            floor: lock(&service.tenures).values().map(|tenure| tenure.token).fold(floor, u64::max),
            needs_floor: (!has_token).into(),
            seen: successor.index.into(),
            ..Self::of(successor.deployment, service.has_data)
        })
    }

    async fn open(
        cluster: &Cluster<Self>,
        id: usize,
        config: Config,
        mistake: Option<Mistake>,
    ) -> Result<Handle, Exit> {
        let mut options = cluster.options(id, config, mistake.as_ref());
        if let Some(bytes) = cluster.service.event_bytes {
            options = options.event_bytes(bytes);
        }
        if cluster.service.has_data {
            let data = cluster.counted(Call::Open, Replicated::open(Data::default(), options).await)?;
            Ok(Handle { locks: data.locks(), data: Some(data) })
        } else {
            Ok(Handle { locks: cluster.counted(Call::Open, Locks::open(options).await)?, data: None })
        }
    }

    async fn watch(cluster: &Arc<Cluster<Self>>, id: usize, locks: &Handle) -> Exit {
        cluster.watch_status(id, locks).await
    }

    async fn shutdown(cluster: &Cluster<Self>, locks: &Handle) {
        let _ = cluster.counted(Call::Shutdown, locks.shutdown().await);
    }

    async fn change(cluster: &Cluster<Self>, id: usize, adds: bool) -> Result<(), String> {
        cluster.change_member(id, adds).await
    }

    async fn maintain(target: &mut Target<Self>) {
        target.maintain().await;
    }

    async fn back_up(target: &mut Target<Self>) {
        let is_after_grant = !lock(&target.cluster.service.tenures).is_empty();
        let file = target.back_up().await;
        lock(&target.cluster.service.backups_with_token).extend(file.filter(|_| is_after_grant));
    }

    async fn set_date_ahead(target: &mut Target<Self>) {
        target.set_date_ahead().await;
    }

    async fn is_ready(cluster: &Cluster<Self>, id: usize) -> Result<(), String> {
        cluster.check_readiness(id).await
    }

    async fn check_at_rest(cluster: &Cluster<Self>) {
        cluster.check_reports_at_rest().await;
    }

    async fn reconfigure(target: &mut Target<Self>) {
        target.reconfigure().await;
    }

    async fn exercise(target: &mut Target<Self>) {
        target.exercise_locks().await;
    }

    async fn call(cluster: &Cluster<Self>) {
        cluster.call().await;
    }

    async fn probe(cluster: &Cluster<Self>, members: &[(usize, Handle)]) -> Result<(), String> {
        for (id, locks) in members {
            let name = format!("probe {}", cluster.run.next_number());
            cluster.take_and_release(*id, locks, &name, Duration::from_secs(5)).await?;
        }
        Ok(())
    }

    async fn is_settled(cluster: &Cluster<Self>, members: &[(usize, Handle)]) -> Result<(), String> {
        cluster.check_members(members)
    }

    /// Every lock that clients have used becomes free, and every lease expires.
    async fn verify(cluster: &Cluster<Self>, members: &[(usize, Handle)]) -> Result<(), String> {
        for (id, locks) in members {
            for name in clients::NAMES {
                cluster.take_and_release(*id, locks, name, Duration::from_secs(20)).await?;
            }
            cluster.verify_leases(*id, locks).await?;
        }
        Ok(())
    }
}

impl fmt::Display for Holders {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "locks{} on {}", if self.has_data { " beside data" } else { "" }, self.deployment)
    }
}
