//! The workload and the oracle of a CRDT: replicas converge, and keep every acknowledged edit.

mod operations;
mod releases;

use super::cluster::{Cluster, within};
use super::member::Member;
use super::mistakes::Mistake;
use super::node_refusals::OnNodes;
use super::operator::Target;
use super::outcomes::{Call, Kind};
use super::service::{Exit, Service, had_no_effect};
use crate::crdt::Refusal;
use crate::event::Data;
use crate::runtime::env::lock;
use crate::runtime::host;
use crate::runtime::lock::Locks;
use crate::runtime::node::{self, CallError, Config};
use crate::runtime::replica::Options;
use operations::{Backup, HOLDOUT};
use releases::{Element, Handle, on_replica};
use serde::{Serialize, de::DeserializeOwned};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::time::timeout;

/// The time that a healthy replica may take for a call, or to get an edit.
const PROBE: Duration = Duration::from_secs(10);

pub(super) struct Set<V> {
    element: fn(u64) -> V,
    /// The last edit of each element.
    edits: Mutex<BTreeMap<Element<V>, LastEdit>>,
    backup: Mutex<Option<Backup<V>>>,
    restored_from: Option<PathBuf>,
    /// Whether every start is one of the next release.
    is_deployed: AtomicBool,
}

#[derive(Clone, Copy)]
struct LastEdit {
    adds: bool,
    acknowledged: Option<Acknowledgment>,
}

#[derive(Clone, Copy)]
struct Acknowledgment {
    /// The member, and the number of volumes that it had lost by then. An edit in the restored backup has none.
    author: Option<(usize, usize)>,
    /// Orders it with the starts of reads.
    number: u64,
}

impl Acknowledgment {
    fn is_known_to(self, member: usize, losses: usize) -> bool {
        self.author.is_none_or(|author| author == (member, losses))
    }
}

impl<V> Set<V> {
    pub fn new(element: fn(u64) -> V) -> Self {
        Set {
            element,
            edits: Mutex::default(),
            backup: Mutex::default(),
            restored_from: None,
            is_deployed: false.into(),
        }
    }
}

impl<V: Data + Serialize + DeserializeOwned> Cluster<Set<V>> {
    /// A replica has every edit that it has acknowledged, also after a restart.
    async fn read(&self, id: usize, replica: &Handle<V>, limit: Duration) -> Result<BTreeSet<Element<V>>, String> {
        let losses = self.member(id, |member| member.losses);
        let started = self.run.next_number();
        let read = self.judged_on_node(id, replica, Call::CrdtRead, replica.read());
        let set = timeout(limit, read).await.map_err(|error| error.to_string())?;
        let set = set.map_err(|error| error.to_string())?;
        let status = on_replica!(replica, it => it.status());
        if status.cannot_read || status.peers.values().any(|peer| peer.state_differs || peer.cannot_read) {
            self.run.fail(format!("a healthy replica reports a fault: {}: {status:?}", self.name(id)));
        }
        let edits = lock(&self.service.edits);
        if let Some(foreign) = set.iter().find(|element| !edits.contains_key(element)) {
            self.run.fail(format!("a foreign or refused element was merged: {foreign:?}"));
        }
        let is_own = |it: Acknowledgment| it.is_known_to(id, losses) && it.number < started;
        let is_lost = |(element, edit): (&Element<V>, &LastEdit)| {
            edit.acknowledged.is_some_and(is_own) && set.contains(element) != edit.adds
        };
        if edits.iter().any(is_lost) {
            self.run.fail(format!("a replica lacks an edit that it has acknowledged: {}", self.name(id)));
        }
        Ok(set)
    }

    fn new_element(&self) -> Element<V> {
        Element::Plain((self.service.element)(self.run.next_number()))
    }

    async fn edit(
        &self,
        id: usize,
        replica: &Handle<V>,
        element: Element<V>,
        adds: bool,
        limit: Duration,
    ) -> Result<(), String> {
        let losses = self.member(id, |member| member.losses);
        lock(&self.service.edits).insert(element.clone(), LastEdit { adds, acknowledged: None });
        let edit = async {
            match element {
                Element::Plain(_) => {
                    self.judged_on_node(id, replica, Call::CrdtEdit, replica.edit(element.clone(), adds)).await
                }
                // It is refused until this replica knows that all peers run the next release.
                Element::Novel(_) => replica.edit(element.clone(), adds).await,
            }
        };
        let edited = timeout(limit, edit).await;
        let edited = edited.map_err(|_| format!("{} does not answer", self.name(id)))?;
        if adds && edited.as_ref().is_err_and(had_no_effect) {
            // The element is foreign if it appears anywhere.
            lock(&self.service.edits).remove(&element);
        }
        edited.map_err(|error| format!("{}: {error}", self.name(id)))?;
        self.count_acknowledgment(id);
        if let Some(last) = lock(&self.service.edits).get_mut(&element).filter(|last| last.adds == adds) {
            last.acknowledged = Some(Acknowledgment { author: Some((id, losses)), number: self.run.next_number() });
        }
        Ok(())
    }
}

impl<V: Data + Serialize + DeserializeOwned> OnNodes for Set<V> {
    type Refusal = Refusal;

    async fn stopped(replica: &Self::Handle) -> node::Error {
        on_replica!(replica, it => it.stopped().await)
    }

    async fn ask(replica: &Self::Handle) -> Result<(), CallError<Refusal>> {
        replica.read().await.map(drop)
    }

    async fn call_all(cluster: &Cluster<Self>, id: usize, replica: &Self::Handle, reason: Kind) {
        let file = cluster.directory(id).with_file_name("backup");
        let backup = async { on_replica!(replica, it => it.backup(file).await) };
        let ready = async {
            // A replica that is suspended still belongs to its cluster.
            if reason != Kind::Suspended {
                let ready = async { Ok(on_replica!(replica, it => it.ready().await)?) };
                cluster.refused_on_node(id, replica, Call::CrdtReady, reason, ready).await;
            }
        };
        tokio::join!(
            // No client has added this element, so it counts as foreign if it is ever read.
            cluster.refused_on_node(id, replica, Call::CrdtEdit, reason, replica.edit(cluster.new_element(), true)),
            cluster.refused_on_node(id, replica, Call::CrdtRead, reason, replica.read()),
            cluster.refused_on_node(id, replica, Call::CrdtBackup, reason, backup),
            ready,
        );
    }

    /// A set takes every edit.
    fn explain(_: &Cluster<Self>, _: &Refusal) -> Option<Kind> {
        None
    }

    fn mistake(error: &CallError<Refusal>) -> Option<Kind> {
        matches!(error, CallError::Node(node::Error::Encoding(_))).then_some(Kind::Encoding)
    }
}

impl<V: Data + Serialize + DeserializeOwned> Service for Set<V> {
    type Handle = Handle<V>;

    const RECORD: &str = host::FILE;
    const ADDRESSES: Option<usize> = Some(6);
    const MIN_MEMBERS: usize = 2;
    const BURST_CALLS: u64 = 256;
    const AWAITS_FOUNDERS: bool = false;

    fn founders(&self) -> usize {
        3
    }

    /// Until the others have joined, the founder's volume is the whole cluster.
    fn tolerates_loss(cluster: &Cluster<Self>, _: usize) -> bool {
        let is_founded = (0..cluster.service.founders()).all(|id| cluster.has_founded(id));
        is_founded && cluster.those(|member| member.losses > 0 || !member.is_intact()).is_empty()
    }

    fn unrelated(&self) -> Self {
        Set::new(self.element)
    }

    fn successor(cluster: &Cluster<Self>) -> Option<Self> {
        cluster.service.restored()
    }

    async fn open(
        cluster: &Cluster<Self>,
        id: usize,
        mut config: Config,
        mistake: Option<Mistake>,
    ) -> Result<Self::Handle, Exit> {
        let directory = cluster.directory(id);
        if mistake == Some(Mistake::Application) {
            return Err(Locks::open(Options::from_config(directory, config)).await?.replica().stopped().await.into());
        }
        let is_deployed = cluster.service.is_deployed.load(Relaxed);
        for lost in cluster.those(|member| member.is_retired).into_iter().filter(|_| is_deployed) {
            config.addresses[lost].clear();
        }
        let is_next = is_deployed || cluster.member(id, |member| member.is_upgraded);
        Ok(Handle::open(is_next, cluster.start_of(id, mistake.as_ref()), config, directory).await?)
    }

    /// The version of a replica never decreases while it runs.
    async fn watch(cluster: &Arc<Cluster<Self>>, id: usize, replica: &Self::Handle) -> Exit {
        let mut versions = on_replica!(replica, it => it.subscribe());
        let mut last = versions.borrow_and_update().clone();
        loop {
            tokio::select! {
                biased;
                error = Self::stopped(replica) => {
                    cluster.call_stopped_node(id, replica);
                    return error.into();
                }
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

    async fn shutdown(_: &Cluster<Self>, replica: &Self::Handle) {
        let _ = on_replica!(replica, it => it.shutdown().await);
    }

    /// Every replica lists all addresses from its first start.
    async fn change(_: &Cluster<Self>, _: usize, _: bool) -> Result<(), String> {
        Ok(())
    }

    async fn deploy(cluster: &Cluster<Self>, id: usize, is_next: bool) {
        let may_change = id != HOLDOUT && !cluster.service.is_deployed.load(Relaxed);
        if may_change && cluster.member(id, |member| std::mem::replace(&mut member.is_upgraded, is_next)) != is_next {
            cluster.run.note(format!("{} {}", if is_next { "upgrade" } else { "roll back" }, cluster.name(id)));
            cluster.member(id, Member::kill);
        }
    }

    async fn check_at_rest(cluster: &Cluster<Self>) {
        let checked = cluster.check_late_removal().await;
        cluster.run.check(checked.map_err(|error| format!("a call failed on a healthy cluster: {error}")));
    }

    async fn back_up(target: &mut Target<Self>) {
        target.back_up_set().await;
    }

    async fn exercise(target: &mut Target<Self>) {
        if target.one_in(2) { target.complete_deployment().await } else { target.exercise_refusals().await }
    }

    async fn call(cluster: &Cluster<Self>) {
        let Some((id, replica)) = cluster.pick() else { return };
        let run = &cluster.run;
        if run.one_in(8) {
            let ready = async { on_replica!(&replica, it => it.ready().await) };
            let _ = timeout(run.deadline(), cluster.probe_node(id, &replica, Call::CrdtReady, ready)).await;
        }
        let set = cluster.read(id, &replica, run.deadline()).await.unwrap_or_default();
        // The set stays small enough to be read at each call.
        let odds = if set.len() < 100 { 3 } else { 1 };
        let removed = run.pick(&Vec::from_iter(set)).filter(|_| run.one_in(odds));
        let adds = removed.is_none();
        let element = removed.unwrap_or_else(|| cluster.new_element());
        let _ = cluster.edit(id, &replica, element, adds, run.deadline()).await;
        if run.one_in(4) {
            cluster.try_novel_element(id, &replica).await;
        }
        cluster.check_lacks(id, &replica).await;
    }

    /// Each member must also get the edits of the others.
    async fn probe(cluster: &Cluster<Self>, members: &[(usize, Self::Handle)]) -> Result<(), String> {
        let mut added = Vec::new();
        for (id, replica) in members {
            let element = cluster.new_element();
            cluster.edit(*id, replica, element.clone(), true, PROBE).await?;
            added.push(element);
        }
        let is_kept = |element: &&Element<V>| lock(&cluster.service.edits)[*element].adds;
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
        let has_volume = |(id, losses)| cluster.member(id, |member| member.losses == losses && member.is_intact());
        let is_kept = |it: Acknowledgment| it.author.is_none_or(has_volume);
        for (element, LastEdit { adds, acknowledged }) in &*lock(&cluster.service.edits) {
            if acknowledged.is_some_and(is_kept) && set.contains(element) != *adds {
                return Err(format!("an acknowledged edit of {element:?} is lost"));
            }
        }
        for (id, replica) in members {
            let status = on_replica!(replica, it => it.status());
            let is_current = |peer: &usize| status.peers.get(peer).is_some_and(|peer| peer.lacks == Some(0));
            if !members.iter().all(|(peer, _)| peer == id || is_current(peer)) {
                return Err(format!("{} does not show that its peers have all edits: {status:?}", cluster.name(*id)));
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
