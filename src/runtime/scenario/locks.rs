//! The workload and the oracle of [`Locks`]: a lock has one holder at a time, its tokens grow, and it becomes free.

use super::cluster::Cluster;
use super::member::Mistake;
use super::service::{Exit, Service};
use crate::runtime::env::lock;
use crate::runtime::lock::{LeaseGuard, Locks};
use crate::runtime::{Config, Options, replica};
use std::fmt;
use std::sync::{Arc, Mutex, Weak};
use std::time::Duration;
use tokio::time::{sleep, timeout};

const NAMES: [&str; 2] = ["first", "second"];
const LEASE: Duration = Duration::from_secs(3);
const FOUNDERS: usize = 3;

/// The token and the guard of each lock's last holder.
#[derive(Default)]
pub(super) struct Holders(Mutex<[(u64, Weak<LeaseGuard>); 2]>);

impl Cluster<Holders> {
    async fn acquire(&self, id: usize, locks: &Locks, name: usize, limit: Duration) -> Option<Arc<LeaseGuard>> {
        let guard = timeout(limit, locks.acquire(NAMES[name])).await.ok()?.ok().filter(LeaseGuard::is_held)?;
        let (token, guard) = (guard.token(), Arc::new(guard));
        let (last, holder) = std::mem::replace(&mut lock(&self.service.0)[name], (token, Arc::downgrade(&guard)));
        if holder.upgrade().is_some_and(|holder| holder.is_held()) {
            self.run.fail(format!("a lock has two holders: tokens {last} and {token}"));
        } else if token <= last {
            self.run.fail(format!("a token has not grown: {token} follows {last}"));
        }
        self.run.count_acknowledgment();
        self.member(id, |member| member.has_served = true);
        Some(guard)
    }
}

impl Service for Holders {
    type Handle = Locks;

    const RECORD: &str = replica::RECORD;
    const ADDRESSES: Option<usize> = None;
    const MIN_MEMBERS: usize = 3;

    fn founders(&self) -> usize {
        FOUNDERS
    }

    fn tolerates_loss(_: &Cluster<Self>, _: usize) -> bool {
        true
    }

    fn unrelated(&self) -> Self {
        Holders::default()
    }

    fn successor(_: &Cluster<Self>) -> Option<Self> {
        Some(Holders::default())
    }

    async fn open(cluster: &Cluster<Self>, config: Config, _: Option<Mistake>) -> Result<Locks, Exit> {
        let id = config.id;
        let options = Options::from_config(cluster.directory(id), config).log_bytes(4 << 10);
        Ok(Locks::open(if id < FOUNDERS { options } else { options.join(FOUNDERS) }).await?.lease(LEASE))
    }

    async fn stopped(locks: &Locks) -> Exit {
        locks.replica().stopped().await.into()
    }

    async fn shutdown(locks: &Locks) {
        let _ = locks.shutdown().await;
    }

    async fn change(cluster: &Cluster<Self>, id: usize, adds: bool) -> Result<(), String> {
        let (_, locks) = cluster.pick().ok_or("no member runs")?;
        let replica = locks.replica();
        let changed = if adds { replica.add_voter(id, cluster.address(id)).await } else { replica.remove(id).await };
        changed.map_err(|error| error.to_string())
    }

    /// A holder keeps its guard for a while even if the lock is lost, as a paused one does.
    async fn call(cluster: &Cluster<Self>) {
        let (Some((id, locks)), run) = (cluster.pick(), &cluster.run) else { return };
        let Some(_guard) = cluster.acquire(id, &locks, run.one_in(4).into(), run.deadline()).await else { return };
        sleep(run.deadline() / 2).await;
    }

    async fn verify(cluster: &Cluster<Self>, members: &[(usize, Locks)]) -> Result<(), String> {
        let mut verdict = Ok(());
        for (id, locks) in members {
            for name in 0..NAMES.len() {
                if cluster.acquire(*id, locks, name, 2 * LEASE).await.is_none() {
                    verdict = Err(format!("{} gets no lock", cluster.name(*id)));
                }
            }
        }
        verdict
    }
}

impl fmt::Display for Holders {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("locks")
    }
}
