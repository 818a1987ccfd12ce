//! The tasks that a host runs beside its node: they admit it, keep its peers and its record up to date, and watch its
//! files.

use super::Site;
use super::fallback::Fallback;
use crate::quorum::ProcessSet;
use crate::runtime::env::{self, Tunable, fs, thread::spawn_blocking};
use crate::runtime::host::{Members, Remedy, Stage, lock};
use crate::runtime::node::{Config, Peers};
use crate::runtime::store::disk;
use crate::runtime::transport::Counters;
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use tokio::time::{Instant, sleep, timeout};
use tokio_util::sync::{CancellationToken, DropGuard};

/// The longest time between two saves of the record, and between two checks of the files.
const ROUND: Tunable<Duration> =
    Tunable::new("record interval", Duration::from_secs(1), Duration::from_millis(250)..=Duration::from_secs(1));

/// The longest time between two updates of the peers.
const TICK: Tunable<Duration> =
    Tunable::new("peer interval", Duration::from_millis(200), Duration::from_millis(100)..=Duration::from_millis(400));

/// The timeout for the last save.
const CLOSING: Tunable<Duration> =
    Tunable::new("last save timeout", Duration::from_secs(5), Duration::from_millis(1250)..=Duration::from_secs(10));

/// The time after which a node reports that it is not admitted.
pub(in crate::runtime) const ADMISSION_TIMEOUT: Duration = Duration::from_secs(10);

/// The losses at which the host stops its node. A program that keeps running must report the loss itself.
#[derive(Clone, Copy, Debug)]
pub struct Policy {
    stops_when_refused: bool,
    stops_when_deleted: bool,
    /// `None` if the program gives its own advice.
    remedy: Option<Remedy>,
}

impl Policy {
    /// The server reports both through its health check.
    pub const SERVER: Policy = Policy { stops_when_refused: false, stops_when_deleted: false, remedy: None };
    /// A replica whose files are deleted can still write a backup.
    pub(in crate::runtime) const REPLICA: Policy =
        Policy { stops_when_refused: true, stops_when_deleted: false, remedy: None };

    pub(in crate::runtime) fn node(remedy: Remedy) -> Policy {
        Policy { stops_when_refused: true, stops_when_deleted: true, remedy: Some(remedy) }
    }
}

pub(in crate::runtime) struct Supervisor {
    members: Arc<Members>,
    policy: Policy,
    tasks: DropGuard,
}

impl Supervisor {
    /// Must be called once the transport listens.
    pub fn start(
        members: Arc<Members>,
        policy: Policy,
        config: &Config,
        incarnation: u64,
        peers: &Peers,
        counters: &Arc<Counters>,
    ) -> Self {
        let is_admitted = members.live().is_admitted;
        members.live().is_first_run = incarnation == 1 || !is_admitted;
        // A disconnected peer dials at least that often.
        let interval = config.transport.keep_alive.min(config.transport.backoff_limit);
        let listening = if members.must_listen() { interval + interval / 4 } else { Duration::ZERO };
        let (end, listener) = (CancellationToken::new(), members.clone());
        let listen = async move {
            sleep(listening).await;
            listener.live().has_listened = true;
            listener.notify();
            sleep(ADMISSION_TIMEOUT.saturating_sub(listening)).await;
            if !listener.is_admitted() {
                tracing::warn!(node = listener.id(), "{}", listener.obstacle_to_admission());
            }
        };
        let follow = follow(members.clone(), config.addresses.clone(), peers.clone(), counters.clone());
        env::spawn(end.clone().run_until_cancelled_owned(listen));
        env::spawn(end.clone().run_until_cancelled_owned(follow));
        env::spawn(end.clone().run_until_cancelled_owned(maintain(members.clone())));
        Supervisor { members, policy, tasks: end.drop_guard() }
    }

    /// Waits until the node may take steps.
    pub async fn admitted(&self) {
        self.members.admitted().await;
        self.members.audit("the admission", |saved| saved.stage == Stage::Admitted);
    }

    /// Waits until the node must stop because it has lost data, and returns the evidence with the remedy.
    pub async fn lost(&self) -> String {
        let evidence = self.evidence_of_loss().await;
        self.policy.remedy.map(|remedy| remedy.after(&evidence)).unwrap_or(evidence)
    }

    async fn evidence_of_loss(&self) -> String {
        let mut changes = self.members.subscribe();
        loop {
            let (refused_by, path) = (self.members.live().refused_by, self.members.directory.display());
            if let Some(peer) = refused_by.filter(|_| self.policy.stops_when_refused) {
                return format!(
                    "node {peer} has seen it with different or newer storage, so {path} was wiped or is an old copy"
                );
            }
            if let Some(file) = self.members.deleted().filter(|_| self.policy.stops_when_deleted) {
                return format!("{} was deleted while in use", file.display());
            }
            let _ = changes.changed().await;
        }
    }

    /// Saves the record for the last time.
    pub async fn close(self) {
        drop(self.tasks);
        let (members, policy) = (self.members, self.policy);
        let close = move || {
            if policy.stops_when_refused && members.is_refused() {
                members.record().on_refusal(members.id());
            }
            if members.deleted().is_none() {
                members.save().unwrap_or_else(|error| tracing::error!("{error}"));
            }
            *lock(&members.saved) = None;
        };
        let _ = timeout(CLOSING.get(), spawn_blocking(close)).await;
    }
}

/// Lets the node talk to the members, and to removed nodes that may still vote.
async fn follow(members: Arc<Members>, mut current: Vec<String>, peers: Peers, counters: Arc<Counters>) {
    let (mut changes, mut fallback, own) = (members.subscribe(), Fallback::new(Instant::now()), members.owner.node);
    loop {
        let mut wanted = members.peer_addresses();
        let configuration = members.live().configuration;
        let reachable = counters.reachable().into_iter().chain([own]);
        let reachable: ProcessSet = reachable.filter(|id| usize::from(*id) < ProcessSet::LIMIT).collect();
        members.set_reachable(reachable);
        if let Some(configuration) = configuration {
            let has_majority = configuration.is_quorum(reachable);
            wanted = fallback.addresses(wanted, &members.configured(), reachable, has_majority, Instant::now());
        }
        // The application of a node without replicated membership may change the peers itself.
        if wanted != current {
            update(&peers, &members, &wanted);
            current = wanted;
        }
        let _ = timeout(TICK.get(), changes.changed()).await;
    }
}

fn update(peers: &Peers, members: &Members, addresses: &[String]) {
    let own = members.id();
    let known = peers.addresses();
    for (id, address) in addresses.iter().enumerate() {
        let updated = match known.get(&Id::from(id)) {
            Some(before) if before == address || id == own => continue,
            Some(_) if address.is_empty() => peers.remove(id),
            Some(_) => peers.change(id, address.clone()),
            None if id < peers.processes() && (address.is_empty() || members.is_static) => continue,
            None if id < peers.processes() => peers.reuse(id, address.clone()),
            // A node that was added and removed again has still consumed its ID.
            None if address.is_empty() => {
                peers.skip();
                continue;
            }
            None => peers.add(id, address.clone()),
        };
        if let Err(error) = updated {
            tracing::error!("cannot set the address of node {id} to {address}: {error}");
        }
    }
}

/// Saves the record when it changes, until a file of the storage is deleted.
async fn maintain(members: Arc<Members>) {
    let (mut changes, mut files) = (members.subscribe(), Files::new(&members.directory));
    loop {
        let saver = members.clone();
        let round = move || {
            let deleted = files.deleted();
            if deleted.is_none() {
                lock(&saver.saved)
                    .iter_mut()
                    .filter(|saved| !fs::exists(&saved.file))
                    .for_each(|saved| saved.record = None);
                saver.save().unwrap_or_else(|error| tracing::error!("{error}"));
            }
            (files, deleted)
        };
        let Ok((checked, deleted)) = spawn_blocking(round).await else { return };
        if let Some(file) = deleted {
            tracing::error!("{} was deleted or replaced while in use; this node's data is not durable", file.display());
            members.live().deleted = Some(file);
            return members.notify();
        }
        files = checked;
        let _ = timeout(ROUND.get(), changes.changed()).await;
    }
}

/// The files of the storage, with the identity that each had when it was first seen.
struct Files(BTreeMap<PathBuf, Option<u64>>);

impl Files {
    fn new(directory: &Path) -> Self {
        let storage = Site::storage_in(directory);
        Files(disk::FILES.iter().map(|name| (storage.join(name), None)).collect())
    }

    /// Returns a file that is gone or has been replaced.
    fn deleted(&mut self) -> Option<PathBuf> {
        let is_deleted = |(file, known): &mut (&PathBuf, &mut Option<u64>)| match fs::inode(file) {
            Ok(inode) => *known.get_or_insert(inode) != inode,
            Err(error) => error.kind() == ErrorKind::NotFound && (known.is_some() || file.ends_with(disk::FILE)),
        };
        self.0.iter_mut().find_map(|mut entry| is_deleted(&mut entry).then(|| entry.0.clone()))
    }
}
