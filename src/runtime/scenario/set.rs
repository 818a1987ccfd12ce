//! The workload and the oracle of a CRDT: replicas converge, and keep every acknowledged edit.

use super::cluster::Cluster;
use super::member::Mistake;
use super::service::{Exit, Service};
use crate::crdt::or_set::{Edit, OrSet};
use crate::event::Data;
use crate::runtime::crdt::Replica;
use crate::runtime::env::lock;
use crate::runtime::{Config, host};
use serde::{Serialize, de::DeserializeOwned};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Mutex;
use tokio::time::timeout;

pub(super) struct Set<V> {
    element: fn(u64) -> V,
    /// The last edit of each element.
    edits: Mutex<BTreeMap<V, LastEdit>>,
}

#[derive(Clone, Copy)]
struct LastEdit {
    adds: bool,
    /// The member that has acknowledged it, and the number of volumes which that member had lost by then.
    acknowledged: Option<(usize, usize)>,
}

impl<V> Set<V> {
    pub fn new(element: fn(u64) -> V) -> Self {
        Set { element, edits: Mutex::default() }
    }
}

impl<V: Data + Serialize + DeserializeOwned> Cluster<Set<V>> {
    async fn read(&self, replica: &Replica<OrSet<V>>) -> Result<BTreeSet<V>, String> {
        let set = timeout(self.run.deadline(), replica.read()).await.map_err(|error| error.to_string())?;
        let set = BTreeSet::from_iter(set.map_err(|error| error.to_string())?.iter().cloned());
        if let Some(foreign) = set.iter().find(|element| !lock(&self.service.edits).contains_key(element)) {
            self.run.fail(format!("a foreign element was merged: {foreign:?}"));
        }
        Ok(set)
    }
}

impl<V: Data + Serialize + DeserializeOwned> Service for Set<V> {
    type Handle = Replica<OrSet<V>>;

    const RECORD: &str = host::FILE;
    const ADDRESSES: Option<usize> = Some(6);
    const MIN_MEMBERS: usize = 2;

    fn founders(&self) -> usize {
        3
    }

    fn tolerates_loss(cluster: &Cluster<Self>, _: usize) -> bool {
        cluster.those(|member| member.is_damaged).is_empty()
    }

    fn unrelated(&self) -> Self {
        Set::new(self.element)
    }

    async fn open(cluster: &Cluster<Self>, config: Config, _: Option<Mistake>) -> Result<Self::Handle, Exit> {
        let directory = cluster.directory(config.id);
        Ok(Replica::open(OrSet::default(), config, directory).await?)
    }

    async fn stopped(replica: &Self::Handle) -> Exit {
        replica.stopped().await.into()
    }

    async fn shutdown(replica: &Self::Handle) {
        let _ = replica.shutdown().await;
    }

    /// Every replica lists all addresses from its first start.
    async fn change(_: &Cluster<Self>, _: usize, _: bool) -> Result<(), String> {
        Ok(())
    }

    async fn call(cluster: &Cluster<Self>) {
        let (Some((id, replica)), Cluster { run, service, .. }) = (cluster.pick(), cluster) else { return };
        let losses = cluster.member(id, |member| member.is_damaged.into());
        let Ok(set) = cluster.read(&replica).await else { return };
        let removed = run.pick(&Vec::from_iter(set)).filter(|_| run.one_in(3));
        let (adds, element) = (removed.is_none(), removed.unwrap_or_else(|| (service.element)(run.next_number())));
        lock(&service.edits).insert(element.clone(), LastEdit { adds, acknowledged: None });
        let edit = if adds { Edit::Add(element.clone()) } else { Edit::Remove(element.clone()) };
        if let Ok(Ok(())) = timeout(run.deadline(), replica.edit(edit)).await {
            run.count_acknowledgment();
            cluster.member(id, |member| member.has_served = true);
            if let Some(last) = lock(&service.edits).get_mut(&element).filter(|last| last.adds == adds) {
                last.acknowledged = Some((id, losses));
            }
        }
    }

    async fn verify(cluster: &Cluster<Self>, members: &[(usize, Self::Handle)]) -> Result<(), String> {
        let mut sets = BTreeSet::new();
        for (_, replica) in members {
            sets.insert(cluster.read(replica).await?);
        }
        let set = sets.first().filter(|_| sets.len() == 1).ok_or("the replicas differ")?;
        // An edit is durable on one replica only, and may be lost with that replica's volume.
        let is_kept = |(id, losses)| cluster.member(id, |member| usize::from(member.is_damaged) == losses);
        for (element, LastEdit { adds, acknowledged }) in &*lock(&cluster.service.edits) {
            if acknowledged.is_some_and(is_kept) && set.contains(element) != *adds {
                return Err(format!("an acknowledged edit of {element:?} is lost"));
            }
        }
        Ok(())
    }
}

impl<V> fmt::Display for Set<V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a set")
    }
}
