//! The workload and the operations of a [`Replica`].

use super::cluster::Cluster;
use super::ledger::Ledger;
use super::member::Mistake;
use super::run::{OPERATOR, Run};
use super::service::{Exit, Service};
use crate::runtime::env::lock;
use crate::runtime::env::simulated::{disk, thread};
use crate::runtime::replica::observed::{self, Command, Observer, Opener, Output};
use crate::runtime::replica::{self, Engine, Error, Options, Outcome, Replica, Session};
use crate::runtime::{Config, Encoding};
use std::collections::BTreeMap;
use std::fmt;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::time::timeout;

/// The file of a machine on disk, beside the replica's directory.
const MACHINE: &str = "machine";

pub(super) type Workload = Arc<dyn Fn(u64, Encoding) -> Vec<u8> + Send + Sync>;

type Handle = Replica<Command, Output>;

/// A version of the application.
#[derive(Clone)]
pub(super) struct Release {
    pub opener: Opener,
    pub command: Workload,
    pub is_on_disk: bool,
    /// Whether it converts its own files, and so cannot be rolled back.
    pub is_final: bool,
}

pub(super) struct Replicas {
    releases: Vec<Release>,
    /// Whether the cluster was founded with the next release.
    starts_upgraded: bool,
    /// Whether all members that were sure to count have been started with it at some time.
    was_deployed: AtomicBool,
    engine: Engine,
    founders: usize,
    log_bytes: u64,
    deployment: Deployment,
    origin: Origin,
    ledger: Arc<Mutex<Ledger>>,
    /// The highest index that each member has acknowledged.
    acknowledged: Mutex<BTreeMap<usize, u64>>,
    /// The last backup, with its index.
    backup: Mutex<Option<(PathBuf, u64)>>,
    /// The sessions that no client is using, each with its command whose outcome is unknown, and its version.
    sessions: Mutex<Vec<(Session, Option<(u32, Command)>)>>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Deployment {
    /// The options do not say whether a start is the first.
    Default,
    /// The options say `found`, and later `never_found`.
    Declared,
    /// The options say `replace_if_wiped`, and never change.
    Orchestrated,
}

enum Origin {
    Empty,
    Backup(PathBuf),
    Survivor(PathBuf),
}

impl Replicas {
    pub fn new(run: &Run, releases: Vec<Release>) -> Self {
        let engine = if run.one_in(4) { Engine::MultiPaxos } else { Engine::Raft };
        let founders = [1, 2, 3, 3, 3, 5][run.world.below(6)];
        let log_bytes = [4 << 10, 4 << 10, 16 << 10, 16 << 20][run.world.below(4)];
        let deployment = [Deployment::Default, Deployment::Declared, Deployment::Orchestrated][run.world.below(3)];
        let (origin, (ledger, acknowledged, backup, sessions)) = (Origin::Empty, Default::default());
        Replicas {
            releases,
            starts_upgraded: false,
            was_deployed: false.into(),
            engine,
            founders,
            log_bytes,
            deployment,
            origin,
            ledger,
            acknowledged,
            backup,
            sessions,
        }
    }

    fn with(&self, founders: usize, origin: Origin, ledger: Ledger) -> Self {
        let (releases, ledger) = (self.releases.clone(), Arc::new(Mutex::new(ledger)));
        let (acknowledged, backup, sessions, was_deployed) = Default::default();
        Replicas { releases, was_deployed, founders, origin, ledger, acknowledged, backup, sessions, ..*self }
    }
}

impl Cluster<Replicas> {
    fn options(&self, config: Config, mistake: Option<Mistake>) -> Options {
        let (Replicas { engine, founders, log_bytes, origin, .. }, id) = (&self.service, config.id);
        let other = if *engine == Engine::Raft { Engine::MultiPaxos } else { Engine::Raft };
        let engine = if mistake == Some(Mistake::Engine) { other } else { *engine };
        let options = Options::from_config(self.directory(id), config).engine(engine).log_bytes(*log_bytes);
        let options = if self.service.is_orchestrated() { options.replace_if_wiped() } else { options };
        match origin {
            _ if id >= *founders && self.service.is_orchestrated() => {
                options.join_through((0..*founders).map(|id| self.address(id)))
            }
            _ if id >= *founders && mistake == Some(Mistake::NoJoin) => options,
            _ if id >= *founders => options.join(*founders),
            Origin::Empty => options,
            Origin::Backup(file) => options.restore(file),
            Origin::Survivor(directory) => options.recover_with_data_loss(directory),
        }
    }

    fn observer(&self, id: usize) -> Observer {
        let (run, ledger) = (self.run.clone(), self.service.ledger.clone());
        // In an old copy the member may be the only voter, and then commits alone until a peer reaches it.
        let is_checked = !self.member(id, |member| member.is_old_copy);
        let on_apply = Box::new(move |number, output| {
            if is_checked {
                run.check(lock(&ledger).apply(number, output));
            }
            if run.one_in(500) {
                thread::sleep(run.world.up_to(Duration::from_secs(6)));
            }
        });
        let survivor = match &self.service.origin {
            Origin::Survivor(directory) if id == 0 => Some(directory.with_file_name(MACHINE)),
            _ => None,
        };
        Observer { on_apply, file: self.directory(id).with_file_name(MACHINE), survivor }
    }

    fn new_command(&self, replica: &Handle) -> Command {
        let number = self.run.next_number();
        lock(&self.service.ledger).propose(number);
        let release = &self.service.releases[observed::version(replica) as usize];
        (number, (release.command)(number, self.run.encoding().unwrap_or(Encoding::Cbor)))
    }

    /// Returns whether the result says that the command was applied.
    fn on_result(&self, id: usize, number: u64, result: &Result<Output, Error>) -> bool {
        let is_applied = result.as_ref().err().is_none_or(|error| error.outcome() == Outcome::Applied);
        if is_applied {
            self.run.count_acknowledgment();
            self.member(id, |member| member.has_served = true);
            let index = lock(&self.service.ledger).acknowledge(number, result.as_ref().ok().copied());
            self.run.check(index.map(|index| _ = lock(&self.service.acknowledged).insert(id, index)));
        }
        is_applied
    }

    async fn propose(&self, id: usize, replica: &Handle) -> Result<(), Error> {
        let command = self.new_command(replica);
        let (number, result) = (command.0, replica.propose(command).await);
        self.on_result(id, number, &result);
        if result.as_ref().is_err_and(|error| error.outcome() == Outcome::NotApplied) {
            self.run.check(lock(&self.service.ledger).refuse(number));
        }
        result.map(drop)
    }

    async fn read(&self, replica: &Handle) -> Result<(), Error> {
        let seen = lock(&self.service.ledger).seen;
        let output = replica.read(Command::default()).await?;
        self.run.check(lock(&self.service.ledger).read(seen, output));
        Ok(())
    }

    /// After an unknown outcome, a client retries, skips the command, or goes on without skipping it.
    async fn propose_once(&self, id: usize, replica: &Handle) -> Option<()> {
        let (idle, version) = (lock(&self.service.sessions).pop(), observed::version(replica));
        let (mut session, pending) = match idle {
            Some(idle) => idle,
            None => (timeout(self.run.deadline(), replica.open_session()).await.ok()?.ok()?, None),
        };
        let pending = pending.filter(|(of, _)| *of == version && !self.run.one_in(3)).map(|(_, command)| command);
        if pending.is_none() && self.run.one_in(2) {
            session.skip();
        }
        let (command, mut stored) = (pending.unwrap_or_else(|| self.new_command(replica)), session.clone());
        let result = timeout(self.run.deadline(), replica.propose_once(&mut session, command.clone())).await;
        let is_applied = result.as_ref().is_ok_and(|result| self.on_result(id, command.0, result));
        if let Ok(Ok(output)) = result
            && self.run.one_in(4)
        {
            // The response was lost on its way to the client.
            let retry = replica.propose_once(&mut stored, command.clone()).await;
            if self.on_result(id, command.0, &retry) && retry.is_err() && output.has_copy {
                self.run.fail(format!("a retry lost its output: command {} at {}", command.0, self.name(id)));
            }
        }
        if let Ok(Err(Error::NotARetry)) = result {
            self.run.check(lock(&self.service.ledger).refuse(command.0));
        }
        let is_pending = !is_applied && !matches!(result, Ok(Err(Error::NotARetry)));
        lock(&self.service.sessions).push((session, is_pending.then_some((version, command))));
        Some(())
    }

    /// Checks that a member has added itself, or removes it under the ID that it was assigned.
    async fn change_by_address(&self, replica: &Handle, id: usize, adds: bool) -> Result<(), Error> {
        self.read(replica).await?;
        match (replica.members().into_iter().find(|member| member.address == self.address(id)), adds) {
            (Some(member), true) if member.is_voter => Ok(()),
            (_, true) => Err(Error::Unavailable("it does not vote".into())),
            (Some(member), false) => replica.remove(member.id).await,
            (None, false) => Ok(()),
        }
    }

    fn note_deployment(&self) {
        let is_blocked = !self.those(|member| member.is_healthy() && !member.was_upgraded).is_empty();
        self.service.was_deployed.fetch_or(!is_blocked, Relaxed);
    }

    async fn back_up(&self, replica: &Handle) {
        let file = disk::volume(OPERATOR).join(format!("backup-{}", self.run.next_number()));
        let seen = lock(&self.service.ledger).seen;
        match replica.backup(&file).await {
            Ok(index) if index < seen => self.run.fail(format!("a backup misses commands: it has {index} of {seen}")),
            Ok(index) => *lock(&self.service.backup) = Some((file, index)),
            Err(_) => {}
        }
    }
}

impl Service for Replicas {
    type Handle = Handle;

    const RECORD: &str = replica::RECORD;
    const ADDRESSES: Option<usize> = None;
    const MIN_MEMBERS: usize = 1;

    fn founders(&self) -> usize {
        self.founders
    }

    fn may_need_next_release(&self) -> bool {
        self.releases.get(1).is_some_and(|next| next.is_final || self.was_deployed.load(Relaxed))
    }

    fn can_change_members(&self) -> bool {
        self.engine == Engine::Raft
    }

    fn declares_first_start(&self) -> bool {
        self.deployment != Deployment::Default && !self.is_orchestrated()
    }

    fn is_orchestrated(&self) -> bool {
        self.deployment == Deployment::Orchestrated && self.founders > 1 && self.can_change_members()
    }

    /// Without `never_found`, founders that have all lost their volumes found a second cluster.
    fn tolerates_loss(cluster: &Cluster<Self>, id: usize) -> bool {
        let service = &cluster.service;
        let has_witness =
            cluster.those(|it| !it.is_damaged).iter().any(|other| *other != id && *other < service.founders);
        let would_return = service.is_orchestrated() && !cluster.member(id, |member| member.is_wanted);
        (has_witness || service.declares_first_start()) && !would_return
    }

    fn unrelated(&self) -> Self {
        self.with(self.founders.max(2), Origin::Empty, Ledger::default())
    }

    fn successor(cluster: &Cluster<Self>) -> Option<Self> {
        let (service, run, ledger) = (&cluster.service, &cluster.run, lock(&cluster.service.ledger));
        let survivor = run.pick(&cluster.those(|member| member.has_served && !member.is_damaged));
        let starts_upgraded = service.starts_upgraded || !cluster.those(|member| member.was_upgraded).is_empty();
        let successor = match (lock(&service.backup).clone().filter(|_| survivor.is_none() || !run.one_in(3)), survivor)
        {
            (Some((file, index)), _) => {
                service.with(1 + run.world.below(3), Origin::Backup(file), ledger.fork(index, false))
            }
            (None, Some(id)) => {
                let index = lock(&service.acknowledged).get(&id).copied().unwrap_or(0);
                service.with(1, Origin::Survivor(cluster.directory(id)), ledger.fork(index, true))
            }
            (None, None) => service.unrelated(),
        };
        Some(Replicas { starts_upgraded, ..successor })
    }

    async fn open(cluster: &Cluster<Self>, config: Config, mistake: Option<Mistake>) -> Result<Handle, Exit> {
        let observer = cluster.observer(config.id);
        let is_next = cluster.service.starts_upgraded || cluster.member(config.id, |member| member.is_upgraded);
        cluster.member(config.id, |member| member.was_upgraded |= is_next);
        cluster.note_deployment();
        Ok((cluster.service.releases[usize::from(is_next)].opener)(cluster.options(config, mistake), observer).await?)
    }

    async fn stopped(replica: &Handle) -> Exit {
        replica.stopped().await.into()
    }

    async fn shutdown(replica: &Handle) {
        let _ = replica.shutdown().await;
    }

    async fn change(cluster: &Cluster<Self>, id: usize, adds: bool) -> Result<(), String> {
        cluster.note_deployment();
        let mut others = cluster.serving();
        others.retain(|(other, _)| cluster.member(*other, |member| member.is_added));
        let (_, replica) = cluster.run.pick(&others).ok_or("no member runs")?;
        let changed = match (cluster.service.is_orchestrated(), adds) {
            (true, _) => cluster.change_by_address(&replica, id, adds).await,
            (false, true) => replica.add_voter(id, cluster.address(id)).await,
            (false, false) => replica.remove(id).await,
        };
        if changed.is_ok() && !adds && cluster.run.one_in(2) {
            cluster.member(id, |member| member.is_retired = true);
            cluster.member(id, |member| member.kill());
        }
        changed.map_err(|error| error.to_string())
    }

    /// Founders must have the same program until the cluster has served.
    async fn deploy(cluster: &Cluster<Self>, id: usize, is_next: bool) {
        let service = &cluster.service;
        let may_change =
            service.releases.len() > 1 && !service.starts_upgraded && !lock(&service.acknowledged).is_empty();
        if !may_change || cluster.member(id, |it| std::mem::replace(&mut it.is_upgraded, is_next)) == is_next {
            return;
        }
        let handle = cluster.member(id, |member| member.handle.clone()).filter(|_| cluster.run.one_in(2));
        let (stop, start) =
            (if handle.is_some() { "shut down" } else { "kill" }, if is_next { "upgrade" } else { "roll back" });
        cluster.run.note(format!("{stop} and {start} {}", cluster.name(id)));
        match handle {
            Some(replica) => Self::shutdown(&replica).await,
            None => cluster.member(id, |member| member.kill()),
        }
    }

    async fn maintain(cluster: &Cluster<Self>) {
        let Some((id, replica)) = cluster.pick() else { return };
        let kind = cluster.run.world.below(3);
        cluster.run.note(format!(
            "{} {}",
            ["back up", "take a snapshot on", "move the leader from"][kind],
            cluster.name(id)
        ));
        match kind {
            0 => cluster.back_up(&replica).await,
            1 => _ = replica.snapshot().await,
            _ => _ = replica.transfer_leadership(cluster.run.world.below(cluster.size())).await,
        }
    }

    async fn call(cluster: &Cluster<Self>) {
        let Some((id, replica)) = cluster.pick() else { return };
        let propose = || timeout(cluster.run.deadline(), cluster.propose(id, &replica));
        match cluster.run.world.below(4) {
            0 => _ = timeout(cluster.run.deadline(), cluster.read(&replica)).await,
            1 => _ = cluster.propose_once(id, &replica).await,
            2 => _ = tokio::join!(propose(), propose(), propose(), propose()),
            _ => _ = propose().await,
        }
    }

    async fn verify(cluster: &Cluster<Self>, members: &[(usize, Handle)]) -> Result<(), String> {
        let mut verdict = Ok(());
        for (id, replica) in members {
            let served = async { cluster.propose(*id, replica).await.and(cluster.read(replica).await) };
            verdict = verdict.and(served.await.map_err(|error| format!("{}: {error}", cluster.name(*id))));
            if replica.status().borrow().version as usize + 1 < cluster.service.releases.len() {
                verdict = verdict.and(Err(format!("{}: the next release has not taken effect", cluster.name(*id))));
            }
        }
        for id in cluster.those(|member| !member.is_retired) {
            Self::deploy(cluster, id, true).await;
        }
        verdict
    }
}

impl From<Error> for Exit {
    fn from(error: Error) -> Self {
        match error {
            Error::Node(error) => error.into(),
            Error::Unavailable(_) => Exit::Stopped,
            Error::Removed => Exit::Removed,
            Error::LostState(evidence) => Exit::LostState(evidence),
            error if error.to_string().contains("run a newer") => Exit::Outdated(error.to_string()),
            error => Exit::Failed(error.to_string()),
        }
    }
}

impl fmt::Display for Replicas {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let origin = match self.origin {
            Origin::Empty => "",
            Origin::Backup(_) => " from a backup",
            Origin::Survivor(_) => " from a survivor",
        };
        let declared = if self.declares_first_start() { ", never_found" } else { "" };
        let options = if self.is_orchestrated() { ", replace_if_wiped" } else { declared };
        write!(f, "{:?} (log_bytes {}{options}){origin}", self.engine, self.log_bytes)
    }
}
