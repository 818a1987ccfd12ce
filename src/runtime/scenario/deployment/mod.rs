//! The options and the operation of a cluster of [`Replica`]s, whatever its state machine.

mod backups;
mod dates;
mod exercises;
mod healing;
mod members;
mod refusals;
mod status;

pub(super) use dates::YEAR;
pub(super) use refusals::FEW_KEY_BYTES;

use super::cluster::Cluster;
use super::mistakes::Mistake;
use super::outcomes::Kind;
use super::run::Run;
use super::service::Service;
use crate::runtime::env::{Tunable, lock};
use crate::runtime::node::Config;
use crate::runtime::replica::{Engine, Error, Options, Replica, Status};
use backups::Backup;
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

    /// Makes each of the service's own calls on a replica that has stopped for this reason.
    fn call_stopped(
        cluster: &Cluster<Self>,
        id: usize,
        handle: &Self::Handle,
        reason: Kind,
    ) -> impl Future<Output = ()> + Send;

    /// Checks the part of a status that depends on the service.
    fn check_status(_cluster: &Cluster<Self>, _status: &Status) -> Result<(), String> {
        Ok(())
    }
}

pub(super) struct Deployment {
    pub engine: Engine,
    pub founders: usize,
    /// `None` in a run with the default options.
    log_bytes: Option<u64>,
    /// Whether the options say `replace_if_wiped`, where that is possible.
    replaces_wiped: bool,
    /// The number of voters that the options declare, from the next start on.
    declared_voters: Mutex<Option<usize>>,
    pub origin: Origin,
    /// The highest index that each member has acknowledged.
    acknowledged: Mutex<BTreeMap<usize, u64>>,
    /// The backups of this cluster and of those before it, from the oldest on.
    backups: Mutex<Vec<Backup>>,
    /// The member whose date is or was far ahead.
    misdated: Mutex<Option<usize>>,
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
        let log_bytes = [4 << 10, 4 << 10, 16 << 10, 64 << 10, 1 << 20, 16 << 20][run.world.below(6)];
        Deployment {
            engine,
            founders,
            log_bytes: (!run.world.tuning.is_production()).then_some(log_bytes),
            replaces_wiped: run.one_in(3),
            declared_voters: Mutex::default(),
            origin: Origin::Empty,
            acknowledged: Mutex::default(),
            backups: Mutex::default(),
            misdated: Mutex::default(),
            leaders: Mutex::default(),
        }
    }

    /// Returns the same settings for a new cluster.
    pub fn with(&self, founders: usize, origin: Origin) -> Self {
        Deployment {
            founders,
            declared_voters: Mutex::default(),
            origin,
            acknowledged: Mutex::default(),
            backups: Mutex::default(),
            misdated: Mutex::default(),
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
        let mut options = Options::from_config(self.directory(id), config).engine(engine).timeout(TIMEOUT.get());
        if let Some(bytes) = deployment.log_bytes {
            options = options.log_bytes(bytes);
        }
        if deployment.is_orchestrated() {
            options = options.replace_if_wiped();
        }
        if let Some(voters) = *lock(&deployment.declared_voters) {
            options = options.replace_unreachable(voters, healing::SILENCE);
        }
        if self.member(id, |member| member.lists_everyone) && id < deployment.founders {
            // A recovery is refused with several addresses, and has long been made.
            options
        } else if id < deployment.founders {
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

    /// Under an orchestrator, a member that is being removed would return from an empty volume. One with wrong options
    /// could join under a wrong address, which the cluster cannot detect.
    pub fn tolerates_loss_of(&self, id: usize) -> bool {
        !self.service.is_orchestrated() || self.member(id, |member| member.is_wanted && member.mistake.is_none())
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
        let log = self.log_bytes.map_or("default log_bytes".into(), |bytes| format!("log_bytes {bytes}"));
        write!(f, "{:?} ({log}{option}){origin}", self.engine)
    }
}
