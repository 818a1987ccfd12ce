//! The service of a replicated state machine: its releases, and the replicas that report to its oracle.

mod clients;
mod exercises;
mod keys;
mod latency;
mod ledger;
mod misuse;
mod releases;
mod sessions;
mod time;

use super::cluster::Cluster;
use super::deployment::{Deployment, OnReplicas, Origin};
use super::mistakes::Mistake;
use super::operator::Target;
use super::outcomes::{Call, Kind};
use super::run::Run;
use super::service::{Exit, Service};
use crate::bytes::Bytes;
use crate::runtime::codec::Encoding;
use crate::runtime::env::lock;
use crate::runtime::env::simulated::thread;
use crate::runtime::lock::Locks;
use crate::runtime::node::Config;
use crate::runtime::replica::observed::{self, Command, Observer, Opener, Output, Query};
use crate::runtime::replica::{self, Engine, Error, Replica, Status};
use ledger::Ledger;
use releases::Rollout;
use sessions::Client;
use std::collections::{BTreeMap, VecDeque};
use std::fmt;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex};
use std::time::Duration;

/// The file of a machine on disk, beside the replica's directory.
pub(super) const MACHINE: &str = "machine";

pub(super) type Workload = Arc<dyn Fn(u64, Encoding) -> Bytes + Send + Sync>;

type Handle = Replica<Command, Output>;

/// A version of the application.
#[derive(Clone)]
pub(super) struct Release {
    pub opener: Opener,
    pub command: Workload,
    pub is_on_disk: bool,
    /// Whether it converts its own files, and so cannot be rolled back.
    pub is_final: bool,
    /// Whether its version waits for a confirmation.
    pub is_held: bool,
}

pub(super) struct Replicas {
    releases: Vec<Release>,
    rollout: Rollout,
    deployment: Deployment,
    ledger: Arc<Mutex<Ledger>>,
    /// The ledgers of the clusters before this one, by their numbers. Their backups may still be restored.
    earlier_ledgers: BTreeMap<usize, Arc<Mutex<Ledger>>>,
    /// The value of the ledger's `seen` at the last start of each member.
    seen_at_start: Mutex<BTreeMap<usize, u64>>,
    /// The clients with a session that are not in a call.
    clients: Mutex<VecDeque<Client>>,
    /// Whether the replicas use the time, and keys if the machine can.
    uses_envelopes: bool,
    /// The numbers of the requests with a key that may be retried.
    keyed_requests: Mutex<Vec<u64>>,
    /// The index that the stream of applied commands has reached on each running member.
    streamed: Mutex<BTreeMap<usize, u64>>,
}

impl Replicas {
    pub fn new(run: &Run, releases: Vec<Release>) -> Self {
        let founders = [1, 2, 3, 3, 3, 3, 5][run.world.below(7)];
        let uses_envelopes = !run.one_in(3);
        let rollout = Rollout::default();
        rollout.is_postponed.store(releases.len() > 1 && founders >= 3 && run.one_in(3), Relaxed);
        Replicas { rollout, uses_envelopes, ..Self::of(releases, Deployment::new(run, founders), Ledger::default()) }
    }

    fn of(releases: Vec<Release>, deployment: Deployment, ledger: Ledger) -> Self {
        Replicas {
            releases,
            rollout: Rollout::default(),
            deployment,
            ledger: Arc::new(Mutex::new(ledger)),
            earlier_ledgers: BTreeMap::new(),
            seen_at_start: Mutex::default(),
            clients: Mutex::default(),
            uses_envelopes: false,
            keyed_requests: Mutex::default(),
            streamed: Mutex::default(),
        }
    }
}

impl Cluster<Replicas> {
    fn observer(&self, id: usize, release: &Release, mistake: Option<&Mistake>) -> Observer {
        let machine = self.machine(id);
        // In an old copy the member may be the only voter, and then commits alone until a peer reaches it.
        let is_checked = !self.member(id, |member| member.is_stale());
        let run = self.run.clone();
        let ledger = self.service.ledger.clone();
        let on_apply = Box::new(move |number, output: Output| {
            if is_checked {
                run.check_not_ahead(output.time);
                run.check(lock(&ledger).apply(id, number, output));
            }
            if run.has_faults() && run.one_in(500) {
                thread::sleep(run.world.up_to(Duration::from_secs(6)));
            }
            while run.world.faults(machine, |faults| faults.is_application_hung) {
                if !thread::sleep(Duration::from_millis(200)) {
                    break;
                }
            }
        });
        let ledger = self.service.ledger.clone();
        let command = release.command.clone();
        let run = self.run.clone();
        let substitute =
            Box::new(move || lock(&ledger).diverges(id).then(|| command(run.next_number(), Encoding::Cbor)));
        let survivor = match &self.service.deployment.origin {
            Origin::Survivor(directory) if id == 0 => Some(directory.with_file_name(MACHINE)),
            _ => None,
        };
        let uses_envelopes = self.service.uses_envelopes;
        let initial_command = (mistake == Some(&Mistake::SharedSetting))
            .then(|| (release.command)(self.run.next_number(), Encoding::Cbor));
        let file = self.directory(id).with_file_name(MACHINE);
        Observer { on_apply, substitute, initial_command, uses_envelopes, file, survivor }
    }
}

impl OnReplicas for Replicas {
    fn deployment(&self) -> &Deployment {
        &self.deployment
    }

    fn replica(handle: &Handle) -> &Replica<impl Send + use<>, impl Send + use<>> {
        handle
    }

    fn seen(&self) -> u64 {
        lock(&self.ledger).seen
    }

    async fn catch_up(replica: &Handle) -> Result<(), Error> {
        replica.read(Query::Index.into()).await.map(drop)
    }

    async fn call_stopped(cluster: &Cluster<Self>, id: usize, replica: &Handle, reason: Kind) {
        cluster.call_stopped_machine(id, replica, reason).await;
    }

    fn check_status(cluster: &Cluster<Self>, status: &Status) -> Result<(), String> {
        if status.version > 0 && !cluster.service.may_have_next_version() {
            Err("a version has taken effect too early".into())
        } else if !status.state_differs.is_empty() && !lock(&cluster.service.ledger).has_diverged {
            Err("equal states are reported to differ".into())
        } else {
            Ok(())
        }
    }
}

impl Service for Replicas {
    type Handle = Handle;

    const RECORD: &str = replica::RECORD;
    const ADDRESSES: Option<usize> = None;
    const MIN_MEMBERS: usize = 1;
    const BURST_CALLS: u64 = 1500;

    fn founders(&self) -> usize {
        self.deployment.founders
    }

    fn has_next_release(&self) -> bool {
        self.releases.len() > 1
    }

    fn may_need_next_release(&self) -> bool {
        self.releases.get(1).is_some_and(|next| next.is_final || self.rollout.may_be_active())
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

    fn is_leader(replica: &Handle) -> bool {
        replica.leader() == Some(replica.id())
    }

    fn term(replica: &Handle) -> u64 {
        replica.status().borrow().term
    }

    fn unrelated(&self) -> Self {
        let deployment = self.deployment.with(self.founders().max(2), Origin::Empty);
        Replicas {
            rollout: Rollout::starting(self.rollout.starts_upgraded),
            ..Self::of(self.releases.clone(), deployment, Ledger::default())
        }
    }

    /// The clients keep their sessions.
    fn successor(cluster: &Cluster<Self>) -> Option<Self> {
        let service = &cluster.service;
        let successor = cluster.plan_successor();
        let may_have_more = matches!(successor.deployment.origin, Origin::Survivor(_));
        let mut earlier_ledgers = service.earlier_ledgers.clone();
        earlier_ledgers.insert(cluster.number, service.ledger.clone());
        let ledger = match successor.deployment.origin {
            Origin::Empty => Ledger::default(),
            _ => lock(&earlier_ledgers[&successor.source]).fork(successor.index, may_have_more),
        };
        let clients = std::mem::take(&mut *lock(&service.clients));
        let is_upgraded = service.rollout.starts_upgraded || !cluster.those(|member| member.was_upgraded).is_empty();
        Some(Replicas {
            rollout: Rollout::starting(is_upgraded),
            earlier_ledgers,
            clients: Mutex::new(clients),
            uses_envelopes: service.uses_envelopes,
            keyed_requests: Mutex::new(lock(&service.keyed_requests).clone()),
            ..Self::of(service.releases.clone(), successor.deployment, ledger)
        })
    }

    async fn open(
        cluster: &Cluster<Self>,
        id: usize,
        config: Config,
        mistake: Option<Mistake>,
    ) -> Result<Handle, Exit> {
        let options = cluster.options(id, config, mistake.as_ref());
        if mistake == Some(Mistake::Application) {
            return Err(Locks::open(options).await?.replica().stopped().await.into());
        }
        let is_next = cluster.service.rollout.starts_upgraded || cluster.member(id, |member| member.is_upgraded);
        let release = &cluster.service.releases[usize::from(is_next)];
        cluster.member(id, |member| {
            member.was_upgraded |= is_next;
            member.may_support_upgrade |= is_next;
        });
        cluster.note_deployment();
        lock(&cluster.service.seen_at_start).insert(id, cluster.service.seen());
        let observer = cluster.observer(id, release, mistake.as_ref());
        Ok(cluster.counted(Call::Open, (release.opener)(cluster.with_key_options(options), observer).await)?)
    }

    async fn watch(cluster: &Arc<Cluster<Self>>, id: usize, replica: &Handle) -> Exit {
        let (exit, ()) = tokio::join!(cluster.watch_status(id, replica), cluster.watch_stream(id, replica));
        exit
    }

    async fn shutdown(cluster: &Cluster<Self>, replica: &Handle) {
        let _ = cluster.counted(Call::Shutdown, replica.shutdown().await);
    }

    async fn change(cluster: &Cluster<Self>, id: usize, adds: bool) -> Result<(), String> {
        cluster.note_deployment();
        cluster.change_member(id, adds).await
    }

    async fn deploy(cluster: &Cluster<Self>, id: usize, is_next: bool) {
        cluster.deploy(id, is_next).await;
    }

    async fn confirm(target: &mut Target<Self>) {
        if let Some(replica) = target.member(|member| member.handle.clone().filter(|_| !member.is_stale())) {
            target.note("confirm the next version on");
            let _ = target.cluster.confirm(target.id, &replica).await;
        }
    }

    async fn set_date_ahead(target: &mut Target<Self>) {
        target.set_date_ahead().await;
    }

    async fn is_ready(cluster: &Cluster<Self>, id: usize) -> Result<(), String> {
        cluster.check_readiness(id).await
    }

    async fn check_at_rest(cluster: &Cluster<Self>) {
        cluster.check_reports_at_rest().await;
        cluster.check_latency().await;
    }

    async fn maintain(target: &mut Target<Self>) {
        target.maintain().await;
    }

    async fn back_up(target: &mut Target<Self>) {
        target.back_up().await;
        // The backup then lacks a session.
        if let Some(replica) = target.member(|member| member.handle.clone().filter(|_| !member.is_stale()))
            && observed::has_sessions(&replica)
            && let Some(client) = target.cluster.open_session(target.id, &replica).await
        {
            lock(&target.cluster.service.clients).push_back(client);
        }
    }

    async fn reconfigure(target: &mut Target<Self>) {
        target.reconfigure().await;
    }

    async fn exercise(target: &mut Target<Self>) {
        target.exercise_replicas().await;
    }

    async fn call(cluster: &Cluster<Self>) {
        cluster.call().await;
    }

    async fn probe(cluster: &Cluster<Self>, members: &[(usize, Handle)]) -> Result<(), String> {
        for (id, replica) in members {
            let named = |error| format!("{}: {error}", cluster.name(*id));
            cluster.propose_until_small(*id, replica).await.map_err(named)?;
            cluster.read(*id, replica, Query::Index).await.map_err(named)?;
        }
        Ok(())
    }

    /// Completes the deployment of the next release.
    async fn is_settled(cluster: &Cluster<Self>, members: &[(usize, Handle)]) -> Result<(), String> {
        if !cluster.service.rollout.is_postponed.load(Relaxed) {
            cluster.complete_deployment(members).await?;
        }
        cluster.check_members(members)?;
        for id in cluster.those(|member| member.is_wanted) {
            cluster.check_readiness(id).await?;
        }
        Ok(())
    }

    async fn verify(cluster: &Cluster<Self>, members: &[(usize, Handle)]) -> Result<(), String> {
        for (id, replica) in members {
            let index = cluster.read_state(*id, replica).await?.index;
            let is_behind = |streamed: &&u64| lock(&cluster.service.ledger).has_command_between(**streamed, index + 1);
            if let Some(streamed) = lock(&cluster.service.streamed).get(id).filter(is_behind) {
                return Err(format!("the stream of {} has reached {streamed} of {index}", cluster.name(*id)));
            }
        }
        Ok(())
    }
}

impl fmt::Display for Replicas {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.deployment.fmt(f)
    }
}
