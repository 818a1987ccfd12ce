//! The options and the operation of a cluster of [`Replica`]s, whatever its state machine.

mod backups;
mod exercises;
mod members;

use super::cluster::Cluster;
use super::mistakes::Mistake;
use super::run::Run;
use super::service::{Exit, Service};
use crate::runtime::env::{Tunable, lock};
use crate::runtime::node::Config;
use crate::runtime::replica::{Engine, Error, Options, Replica, Role};
use std::collections::BTreeMap;
use std::fmt;
use std::path::PathBuf;
use std::sync::Mutex;
use std::time::Duration;

pub(super) const TIMEOUT: Tunable<Duration> =
    Tunable::new("Options::timeout", Duration::from_secs(10), Duration::from_secs(3)..=Duration::from_secs(20));

/// A service that runs on replicas.
pub(super) trait OnReplicas: Service {
    fn deployment(&self) -> &Deployment;

    fn replica(handle: &Self::Handle) -> &Replica<impl Send + use<Self>, impl Send + use<Self>>;

    /// Returns the highest index of a command that a finished call has seen.
    fn seen(&self) -> u64;

    /// Makes a linearizable read.
    fn catch_up(handle: &Self::Handle) -> impl Future<Output = Result<(), Error>> + Send;
}

pub(super) struct Deployment {
    pub engine: Engine,
    pub founders: usize,
    log_bytes: u64,
    /// Whether the options say `replace_if_wiped`, where that is possible.
    replaces_wiped: bool,
    pub origin: Origin,
    /// The highest index that each member has acknowledged.
    acknowledged: Mutex<BTreeMap<usize, u64>>,
    /// The last backup, with its index.
    backup: Mutex<Option<(PathBuf, u64)>>,
    /// The replica that has reported itself as the leader of each term.
    leaders: Mutex<BTreeMap<u64, usize>>,
}

pub(super) enum Origin {
    Empty,
    Backup(PathBuf),
    Survivor(PathBuf),
}

impl Deployment {
    pub fn new(run: &Run, founders: usize) -> Self {
        let engine = if run.one_in(5) { Engine::MultiPaxos } else { Engine::Raft };
        Deployment {
            engine,
            founders,
            log_bytes: [4 << 10, 4 << 10, 16 << 10, 64 << 10, 1 << 20, 16 << 20][run.world.below(6)],
            replaces_wiped: run.one_in(3),
            origin: Origin::Empty,
            acknowledged: Mutex::default(),
            backup: Mutex::default(),
            leaders: Mutex::default(),
        }
    }

    /// Returns the same settings for a new cluster.
    pub fn with(&self, founders: usize, origin: Origin) -> Self {
        Deployment {
            founders,
            origin,
            acknowledged: Mutex::default(),
            backup: Mutex::default(),
            leaders: Mutex::default(),
            ..*self
        }
    }

    pub fn is_orchestrated(&self) -> bool {
        self.replaces_wiped && self.founders > 1 && self.engine == Engine::Raft
    }

    /// Returns the highest index that a member has acknowledged.
    pub fn acknowledged_by(&self, id: usize) -> u64 {
        lock(&self.acknowledged).get(&id).copied().unwrap_or(0)
    }
}

impl<S: OnReplicas> Cluster<S> {
    pub fn options(&self, id: usize, config: Config, mistake: Option<&Mistake>) -> Options {
        let deployment = self.service.deployment();
        let engine = match (deployment.engine, mistake) {
            (Engine::Raft, Some(Mistake::Engine)) => Engine::MultiPaxos,
            (Engine::MultiPaxos, Some(Mistake::Engine)) => Engine::Raft,
            (engine, _) => engine,
        };
        let mut options = Options::from_config(self.directory(id), config)
            .engine(engine)
            .log_bytes(deployment.log_bytes)
            .timeout(TIMEOUT.get());
        if deployment.is_orchestrated() {
            options = options.replace_if_wiped();
        }
        if id < deployment.founders {
            self.with_origin(options, mistake)
        } else if deployment.is_orchestrated() {
            options.join_through((0..deployment.founders).map(|id| self.address(id)))
        } else if mistake == Some(&Mistake::NoJoin) {
            options
        } else {
            options.join(deployment.founders)
        }
    }

    pub fn note_acknowledgment(&self, id: usize, index: u64) {
        self.count_acknowledgment(id);
        let mut acknowledged = lock(&self.service.deployment().acknowledged);
        let highest = acknowledged.entry(id).or_default();
        *highest = index.max(*highest);
    }

    /// Under an orchestrator, a member that is being removed would return from an empty volume.
    pub fn tolerates_loss_of(&self, id: usize) -> bool {
        !self.service.is_orchestrated() || self.member(id, |member| member.is_wanted)
    }

    /// Checks the status of a replica until it stops.
    pub async fn watch_status(&self, id: usize, handle: &S::Handle) -> Exit {
        let replica = S::replica(handle);
        let mut status = replica.status();
        loop {
            tokio::select! {
                biased;
                error = replica.stopped() => return error.into(),
                Ok(()) = status.changed() => {}
            }
            let (role, term, has_leader) = {
                let status = status.borrow_and_update();
                (status.role, status.term, status.leader.is_some())
            };
            if self.member(id, |member| member.is_old_copy) {
                continue;
            }
            if role == Role::Leader {
                let leader = *lock(&self.service.deployment().leaders).entry(term).or_insert(replica.id());
                if leader != replica.id() {
                    self.run.fail(format!("a term has two leaders: {leader} and {} in term {term}", replica.id()));
                }
            }
            if has_leader && self.service.is_orchestrated() && self.member(id, |member| member.is_damaged) {
                self.notice_replacement(id, handle);
            }
        }
    }

    /// Under an orchestrator, a wiped member is whole again once it votes in place of its former self.
    fn notice_replacement(&self, id: usize, handle: &S::Handle) {
        let replica = S::replica(handle);
        let mut members = replica.members();
        members.retain(|member| member.address == self.address(id));
        if matches!(&members[..], [only] if only.id == replica.id() && only.is_voter) {
            self.run.note(format!("{} has returned as replica {}", self.name(id), replica.id()));
            lock(&self.service.deployment().acknowledged).remove(&id);
            self.member(id, |member| member.is_damaged = false);
        }
    }
}

impl fmt::Display for Deployment {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let option = if self.is_orchestrated() { ", replace_if_wiped" } else { "" };
        let origin = match self.origin {
            Origin::Empty => "",
            Origin::Backup(_) => " from a backup",
            Origin::Survivor(_) => " from a survivor",
        };
        write!(f, "{:?} (log_bytes {}{option}){origin}", self.engine, self.log_bytes)
    }
}
