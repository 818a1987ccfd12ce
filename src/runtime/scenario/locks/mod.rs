//! The service of [`Locks`].

mod clients;
mod exercises;

use super::cluster::Cluster;
use super::defect::Defect;
use super::deployment::{Deployment, OnReplicas, Origin};
use super::mistakes::Mistake;
use super::operator::Target;
use super::run::Run;
use super::service::{Exit, Service};
use crate::runtime::Config;
use crate::runtime::env::lock;
use crate::runtime::lock::Locks;
use crate::runtime::replica::{self, Engine, Error, Replica};
use clients::Tenure;
use std::collections::BTreeMap;
use std::fmt;
use std::sync::Mutex;
use std::time::Duration;

pub(super) struct Holders {
    deployment: Deployment,
    /// The token that all of this cluster's must exceed.
    floor: u64,
    /// The last holder of each lock.
    tenures: Mutex<BTreeMap<String, Tenure>>,
}

impl Holders {
    pub fn new(run: &Run) -> Self {
        let founders = [2, 3, 3, 3, 3, 5][run.world.below(6)];
        Self::of(Deployment::new(run, founders), 0)
    }

    fn of(deployment: Deployment, floor: u64) -> Self {
        Holders { deployment, floor, tenures: Mutex::default() }
    }
}

impl OnReplicas for Holders {
    fn deployment(&self) -> &Deployment {
        &self.deployment
    }

    fn replica(locks: &Locks) -> &Replica<impl Send + use<>, impl Send + use<>> {
        locks.replica()
    }

    /// A token is the index of a command.
    fn seen(&self) -> u64 {
        lock(&self.tenures).values().map(|tenure| tenure.token).fold(self.floor, u64::max)
    }

    async fn catch_up(locks: &Locks) -> Result<(), Error> {
        locks.holder("").await.map(drop)
    }
}

impl Service for Holders {
    type Handle = Locks;

    const RECORD: &str = replica::RECORD;
    const ADDRESSES: Option<usize> = None;
    const MIN_MEMBERS: usize = 2;
    const BURST_CALLS: u64 = 64;
    const DEFECTS: &[Defect] = &[Defect::TokensRepeat, Defect::LockOutlivesRestarts];

    fn founders(&self) -> usize {
        self.deployment.founders
    }

    fn can_change_members(&self) -> bool {
        self.deployment.engine == Engine::Raft
    }

    fn found(&self, is_first_start: bool) -> Option<bool> {
        self.deployment.found(is_first_start)
    }

    fn is_orchestrated(&self) -> bool {
        self.deployment.is_orchestrated()
    }

    fn tolerates_loss(cluster: &Cluster<Self>, id: usize) -> bool {
        cluster.tolerates_loss_of(id)
    }

    fn is_leader(locks: &Locks) -> bool {
        locks.replica().leader() == Some(locks.replica().id())
    }

    fn unrelated(&self) -> Self {
        Self::of(self.deployment.with(self.founders().max(2), Origin::Empty), 0)
    }

    fn successor(cluster: &Cluster<Self>) -> Option<Self> {
        let successor = cluster.plan_successor();
        let has_data = !matches!(successor.deployment.origin, Origin::Empty);
        let keeps_tokens = has_data && cluster.run.exposes(Defect::TokensRepeat);
        Some(Self::of(successor.deployment, if keeps_tokens { cluster.service.seen() } else { successor.index }))
    }

    async fn open(cluster: &Cluster<Self>, id: usize, config: Config, mistake: Option<Mistake>) -> Result<Locks, Exit> {
        Ok(Locks::open(cluster.options(id, config, mistake.as_ref())).await?)
    }

    async fn watch(cluster: &Cluster<Self>, id: usize, locks: &Locks) -> Exit {
        cluster.watch_status(id, locks).await
    }

    async fn shutdown(locks: &Locks) {
        let _ = locks.shutdown().await;
    }

    async fn change(cluster: &Cluster<Self>, id: usize, adds: bool) -> Result<(), String> {
        cluster.change_member(id, adds).await
    }

    async fn maintain(target: &mut Target<Self>) {
        target.maintain().await;
    }

    async fn back_up(target: &mut Target<Self>) {
        target.back_up().await;
    }

    async fn reconfigure(target: &mut Target<Self>) {
        target.reconfigure().await;
    }

    async fn exercise(target: &mut Target<Self>, defect: Option<Defect>) {
        target.exercise_locks(defect).await;
    }

    async fn call(cluster: &Cluster<Self>) {
        cluster.call().await;
    }

    async fn probe(cluster: &Cluster<Self>, members: &[(usize, Locks)]) -> Result<(), String> {
        for (id, locks) in members {
            let name = format!("probe {}", cluster.run.next_number());
            cluster.take_and_release(*id, locks, &name, Duration::from_secs(5)).await?;
        }
        Ok(())
    }

    async fn is_settled(cluster: &Cluster<Self>, members: &[(usize, Locks)]) -> Result<(), String> {
        cluster.check_members(members)
    }

    /// Every lock that clients have used becomes free.
    async fn verify(cluster: &Cluster<Self>, members: &[(usize, Locks)]) -> Result<(), String> {
        for (id, locks) in members {
            for name in clients::NAMES {
                cluster.take_and_release(*id, locks, name, Duration::from_secs(20)).await?;
            }
        }
        Ok(())
    }
}

impl fmt::Display for Holders {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "locks on {}", self.deployment)
    }
}
