//! The workload and the oracle of a CRDT: replicas converge, and keep every acknowledged edit.

use super::cluster::{Cluster, within};
use super::mistakes::Mistake;
use super::service::{Exit, Service, had_no_effect};
use crate::crdt::or_set::{Edit, OrSet};
use crate::event::Data;
use crate::runtime::crdt::Replica;
use crate::runtime::env::lock;
use crate::runtime::lock::Locks;
use crate::runtime::{Config, Options, host};
use serde::{Serialize, de::DeserializeOwned};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Mutex;
use std::time::Duration;
use tokio::time::timeout;

/// The time that a healthy replica may take for a call, or to get an edit.
const PROBE: Duration = Duration::from_secs(10);

pub(super) struct Set<V> {
    element: fn(u64) -> V,
    /// The last edit of each element.
    edits: Mutex<BTreeMap<V, LastEdit>>,
}

#[derive(Clone, Copy)]
struct LastEdit {
    adds: bool,
    acknowledged: Option<Acknowledgment>,
}

#[derive(Clone, Copy)]
struct Acknowledgment {
    member: usize,
    /// The number of volumes that the member had lost by then.
    losses: usize,
    /// Orders it with the starts of reads.
    number: u64,
}

impl<V> Set<V> {
    pub fn new(element: fn(u64) -> V) -> Self {
        Set { element, edits: Mutex::default() }
    }
}

impl<V: Data + Serialize + DeserializeOwned> Cluster<Set<V>> {
    /// A replica has every edit that it has acknowledged, also after a restart.
    async fn read(&self, id: usize, replica: &Replica<OrSet<V>>, limit: Duration) -> Result<BTreeSet<V>, String> {
        let losses = self.member(id, |member| member.losses);
        let started = self.run.next_number();
        let set = timeout(limit, replica.read()).await.map_err(|error| error.to_string())?;
        let set = BTreeSet::from_iter(set.map_err(|error| error.to_string())?.iter().cloned());
        let edits = lock(&self.service.edits);
        if let Some(foreign) = set.iter().find(|element| !edits.contains_key(element)) {
            self.run.fail(format!("a foreign or refused element was merged: {foreign:?}"));
        }
        let is_own = |it: Acknowledgment| it.member == id && it.losses == losses && it.number < started;
        let is_lost = |(element, edit): (&V, &LastEdit)| {
            edit.acknowledged.is_some_and(is_own) && set.contains(element) != edit.adds
        };
        if edits.iter().any(is_lost) {
            self.run.fail(format!("a replica lacks an edit that it has acknowledged: {}", self.name(id)));
        }
        Ok(set)
    }

    /// Removes an element, or else adds a new one. Returns the element.
    async fn edit(
        &self,
        id: usize,
        replica: &Replica<OrSet<V>>,
        removed: Option<V>,
        limit: Duration,
    ) -> Result<V, String> {
        let losses = self.member(id, |member| member.losses);
        let adds = removed.is_none();
        let element = removed.unwrap_or_else(|| (self.service.element)(self.run.next_number()));
        lock(&self.service.edits).insert(element.clone(), LastEdit { adds, acknowledged: None });
        let edit = if adds { Edit::Add(element.clone()) } else { Edit::Remove(element.clone()) };
        let edited =
            timeout(limit, replica.edit(edit)).await.map_err(|_| format!("{} does not answer", self.name(id)))?;
        if adds && edited.as_ref().is_err_and(had_no_effect) {
            // The element is foreign if it appears anywhere.
            lock(&self.service.edits).remove(&element);
        }
        edited.map_err(|error| format!("{}: {error}", self.name(id)))?;
        self.count_acknowledgment(id);
        if let Some(last) = lock(&self.service.edits).get_mut(&element).filter(|last| last.adds == adds) {
            last.acknowledged = Some(Acknowledgment { member: id, losses, number: self.run.next_number() });
        }
        Ok(element)
    }
}

impl<V: Data + Serialize + DeserializeOwned> Service for Set<V> {
    type Handle = Replica<OrSet<V>>;

    const RECORD: &str = host::FILE;
    const ADDRESSES: Option<usize> = Some(6);
    const MIN_MEMBERS: usize = 2;
    const BURST_CALLS: u64 = 256;
    const AWAITS_FOUNDERS: bool = false;

    fn founders(&self) -> usize {
        3
    }

    fn tolerates_loss(cluster: &Cluster<Self>, _: usize) -> bool {
        cluster.those(|member| member.losses > 0 || !member.is_intact()).is_empty()
    }

    fn unrelated(&self) -> Self {
        Set::new(self.element)
    }

    async fn open(
        cluster: &Cluster<Self>,
        id: usize,
        config: Config,
        mistake: Option<Mistake>,
    ) -> Result<Self::Handle, Exit> {
        let directory = cluster.directory(id);
        if mistake == Some(Mistake::Application) {
            return Err(Locks::open(Options::from_config(directory, config)).await?.replica().stopped().await.into());
        }
        // No client adds this element, so it counts as foreign if it is ever read.
        let foreign = (mistake == Some(Mistake::SharedSetting)).then(|| (cluster.service.element)(0));
        let initial = OrSet::from_iter(foreign);
        Ok(Replica::open(initial, config, directory).await?)
    }

    /// The version of a replica never decreases while it runs.
    async fn watch(cluster: &Cluster<Self>, id: usize, replica: &Self::Handle) -> Exit {
        let mut versions = replica.subscribe();
        let mut last = versions.borrow_and_update().clone();
        loop {
            tokio::select! {
                biased;
                error = replica.stopped() => return error.into(),
                Ok(()) = versions.changed() => {}
            }
            let version = versions.borrow_and_update().clone();
            if (0..cluster.size()).any(|author| version.get(author.into()) < last.get(author.into())) {
                cluster
                    .run
                    .fail(format!("a version has decreased: {version:?} follows {last:?} on {}", cluster.name(id)));
            }
            last = version;
        }
    }

    async fn shutdown(replica: &Self::Handle) {
        let _ = replica.shutdown().await;
    }

    /// Every replica lists all addresses from its first start.
    async fn change(_: &Cluster<Self>, _: usize, _: bool) -> Result<(), String> {
        Ok(())
    }

    async fn call(cluster: &Cluster<Self>) {
        let Some((id, replica)) = cluster.pick() else { return };
        let run = &cluster.run;
        let Ok(set) = cluster.read(id, &replica, run.deadline()).await else { return };
        // The set stays small enough to be read at each call.
        let odds = if set.len() < 100 { 3 } else { 1 };
        let removed = run.pick(&Vec::from_iter(set)).filter(|_| run.one_in(odds));
        let _ = cluster.edit(id, &replica, removed, run.deadline()).await;
    }

    /// Each member must also get the edits of the others.
    async fn probe(cluster: &Cluster<Self>, members: &[(usize, Self::Handle)]) -> Result<(), String> {
        let mut added = Vec::new();
        for (id, replica) in members {
            added.push(cluster.edit(*id, replica, None, PROBE).await?);
        }
        let is_kept = |element: &&V| lock(&cluster.service.edits)[*element].adds;
        for (id, replica) in members {
            let has_all = || async {
                let set = cluster.read(*id, replica, PROBE).await?;
                match added.iter().filter(is_kept).all(|element| set.contains(element)) {
                    true => Ok(()),
                    false => Err(format!("{} lacks an edit", cluster.name(*id))),
                }
            };
            within(PROBE, has_all).await?;
        }
        Ok(())
    }

    async fn verify(cluster: &Cluster<Self>, members: &[(usize, Self::Handle)]) -> Result<(), String> {
        let mut sets = BTreeSet::new();
        for (id, replica) in members {
            sets.insert(cluster.read(*id, replica, PROBE).await?);
        }
        let set = sets.first().filter(|_| sets.len() == 1).ok_or("the replicas differ")?;
        // An edit is durable on one replica only, and may be lost with that replica's volume.
        let is_kept =
            |it: Acknowledgment| cluster.member(it.member, |member| member.losses == it.losses && member.is_intact());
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
