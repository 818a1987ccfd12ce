//! The state that the handles, the driver and the machine's thread share, and the calls that pass between them.
//!
//! - **Thread:** all three. Each value has one writer, and no lock is held across a wait.
//! - **Invariant:** the reason for a stop is published last, once the directory and the port are released.

pub mod applied;
pub mod call;
pub mod locks;
pub mod status;

// The links in the documentation of this group name public items through `super`.
#[cfg(doc)]
use super::*;

use applied::Subscribers;
use call::{Action, Reply, Task};
use locks::LockView;
use status::{Reporter, Status};

use crate::quorum::ProcessSet;
use crate::runtime::codec::Format;
use crate::runtime::env::{self, Tunable, simulated::Process};
use crate::runtime::host::{Admission, Comparison, Members, lock};
use crate::runtime::node;
use crate::runtime::replica::error::Error;
use crate::runtime::replica::limits::Limits;
use crate::runtime::replica::log::engine::{Engine, View};
use crate::runtime::replica::log::figures::Figures;
use crate::runtime::replica::machine::application::Declared;
use crate::runtime::replica::packs::intake::Intake;
use crate::runtime::replica::storage::last_snapshot::LastSnapshot;
use crate::runtime::replica::values::numbering::{NUMBERING, Numbering};
use crate::runtime::replica::values::upgrade::Upgrades;
use crate::runtime::replica::versions::activation::Participant;
use crate::runtime::replica::versions::program::{AWAITS_STATE, Program, Restrictions};
use crate::runtime::transport::Counters;
use crate::runtime::transport::tcp::Fingerprints;
use crate::service::idempotency::Retention;
use crate::service::idempotency::Schedule;
use std::collections::BTreeMap;
use std::ops::Deref;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, AtomicU32, AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::Instant;

/// The bytes of commands that may wait in a stream of applied commands.
const STREAM_BYTES: Tunable<u32> = Tunable::new("applied stream", 16 << 20, 1 << 10..=64 << 10);

/// The time for which a machine in memory may take a snapshot before it counts as hung. The other replicas take theirs
/// at about the same command, so an election would gain nothing.
pub(crate) const HUNG_IN_SNAPSHOT: Tunable<Duration> =
    Tunable::new("hung snapshot", Duration::from_secs(60), Duration::from_secs(6)..=Duration::from_secs(30));

/// The options that a running replica needs.
pub(crate) struct Settings {
    pub cluster: String,
    pub transport: crate::runtime::transport::tcp::Settings,
    pub engine: Engine,
    pub timeout: Duration,
    pub limits: Limits,
    pub upgrades: Upgrades,
    pub compares_states: bool,
    pub retention: Retention,
    pub declared: Declared,
}

pub(crate) struct Shared {
    pub id: usize,
    pub transport: crate::runtime::transport::tcp::Settings,
    pub engine: Engine,
    pub timeout: Duration,
    pub limits: Limits,
    pub directory: PathBuf,
    pub upgrades: Upgrades,
    pub formats: BTreeMap<u32, Format>,
    /// The replica's process, in a sandbox.
    pub process: Option<Process>,
    pub members: Arc<Members>,
    pub counters: Arc<Counters>,
    pub subscribers: Isolated<Subscribers>,
    pub intake: Arc<Intake>,
    pub view: watch::Receiver<View>,
    pub figures: Arc<Mutex<Figures>>,
    pub status: watch::Receiver<Status>,
    /// The version in which commands are written.
    pub version: watch::Receiver<u32>,
    /// The replica's part in activations, as it was at the start.
    pub participant: Participant,
    /// Whether all members were last seen with this program's version, which has not taken effect and is not held.
    pub is_deployed: AtomicBool,
    /// The version of the machine's journal, or the program's if there is none.
    pub journal_version: AtomicU32,
    /// Whether the machine waits for a peer's state, which would cover new commands without their outputs.
    pub is_replacing: AtomicBool,
    pub compares_states: bool,
    pub retention: Retention,
    pub declared: Declared,
    /// The bytes of the keys and outputs that the machine has.
    pub key_bytes: AtomicU64,
    /// When those keys need their next tick.
    pub key_schedule: watch::Sender<Option<Schedule>>,
    pub fingerprints: Fingerprints,
    pub comparison: Mutex<Comparison>,
    pub restrictions: watch::Receiver<Restrictions>,
    /// Whether the machine of a later member has no state of the cluster yet. It gets no calls until then.
    pub awaits_state: AtomicBool,
    /// Whether a linearizable read has shown such a machine that the cluster has no commands.
    pub is_cluster_empty: AtomicBool,
    /// Whether the machine has answered a linearizable read since the start.
    pub has_been_current: AtomicBool,
    /// The numbering that the machine uses.
    pub numbering: Mutex<Numbering>,
    /// The position of the last command that the machine has applied.
    pub applied: Isolated<AtomicU64>,
    /// The index of the last command that a completed flush has stored. Only invariants read it.
    pub stored: AtomicU64,
    /// Whether the machine's last two flushes have found the disk full.
    pub is_out_of_space: AtomicBool,
    /// Whether a machine in memory may be taking a snapshot.
    pub is_saving: AtomicBool,
    pub last_snapshot: LastSnapshot,
    /// The reason why the replica has stopped, once it has.
    pub end: watch::Receiver<Option<Error>>,
    pub locks: LockView,
    /// The last noted obstacle, with the time of the note.
    obstacle: Mutex<Option<(Instant, String)>>,
}

/// A value on its own cache lines, because the machine's thread writes it for each command.
#[repr(align(128))]
pub(crate) struct Isolated<T>(T);

impl<T> Deref for Isolated<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.0
    }
}

/// The driver's ends of the channels in [`Shared`].
pub(crate) struct Senders {
    pub version: watch::Sender<u32>,
    pub restrictions: watch::Sender<Restrictions>,
    pub status: Reporter,
    end: watch::Sender<Option<Error>>,
    intake: Arc<Intake>,
}

impl Senders {
    /// Publishes the reason for a stop. A caller that sees it may open the directory again at once.
    pub fn report_stop(&self, reason: Error) {
        self.status.report_stop();
        self.end.send_replace(Some(reason.clone()));
        self.intake.close(reason);
    }
}

/// The handles of a replica outlive its runtime, and its simulated process.
impl Drop for Senders {
    fn drop(&mut self) {
        if env::is_killed() {
            self.report_stop(node::Error::ShutDown.into());
        } else {
            self.intake.close(node::Error::RuntimeEnded.into());
        }
    }
}

impl Shared {
    pub fn new(
        settings: Settings,
        members: Arc<Members>,
        program: &Program,
        counters: Arc<Counters>,
    ) -> (Arc<Self>, Senders, watch::Sender<View>) {
        let view = watch::Sender::new(View::new(members.founders()));
        let status = watch::Sender::new(Status::default());
        let version = watch::Sender::new(program.common_version);
        let restrictions = watch::Sender::new(program.restrictions(&settings.upgrades));
        let awaits_state = AtomicBool::new(members.get(AWAITS_STATE) == Some(true));
        let end = watch::Sender::new(None);
        let participant = program.participant(&members);
        let shared = Shared {
            id: members.id(),
            transport: settings.transport,
            engine: settings.engine,
            timeout: settings.timeout,
            limits: settings.limits,
            directory: members.directory().into(),
            upgrades: settings.upgrades,
            formats: program.formats.clone(),
            process: Process::current(),
            numbering: Mutex::new(members.get(NUMBERING).unwrap_or_default()),
            members,
            counters,
            subscribers: Isolated(Subscribers::new(STREAM_BYTES.get())),
            intake: Intake::new(settings.limits),
            view: view.subscribe(),
            figures: Arc::default(),
            status: status.subscribe(),
            version: version.subscribe(),
            participant,
            is_deployed: AtomicBool::new(false),
            journal_version: AtomicU32::new(0),
            is_replacing: AtomicBool::new(false),
            compares_states: settings.compares_states,
            retention: settings.retention,
            declared: settings.declared,
            key_bytes: AtomicU64::new(0),
            key_schedule: watch::Sender::new(None),
            fingerprints: Fingerprints::default(),
            comparison: Mutex::default(),
            restrictions: restrictions.subscribe(),
            awaits_state,
            is_cluster_empty: AtomicBool::new(false),
            has_been_current: AtomicBool::new(false),
            applied: Isolated(AtomicU64::new(0)),
            stored: AtomicU64::new(0),
            is_out_of_space: AtomicBool::new(false),
            is_saving: AtomicBool::new(false),
            last_snapshot: LastSnapshot::default(),
            end: end.subscribe(),
            locks: LockView::new(),
            obstacle: Mutex::new(None),
        };
        let status = Reporter::new(status, &settings.cluster, shared.id);
        let intake = shared.intake.clone();
        (Arc::new(shared), Senders { version, restrictions, status, end, intake }, view)
    }

    /// Notes an obstacle, which explains the timeouts of the calls that it holds up.
    pub fn note(&self, obstacle: String) {
        let mut noted = lock(&self.obstacle);
        if noted.as_ref().is_none_or(|(_, before)| *before != obstacle) {
            tracing::warn!(replica = self.id, "{obstacle}");
        }
        *noted = Some((Instant::now(), obstacle));
    }

    /// Returns the action for a stale read. It is linearizable until the machine has once held the cluster's state.
    ///
    /// An initial state proves nothing, since every empty directory has one. Nor does a restored state before the
    /// admission, at which the peers compare their backups.
    pub fn stale_read(&self, task: Task) -> Action {
        let has_commands = self.applied.load(Relaxed) > 0 && !self.awaits_state.load(Relaxed);
        if self.has_been_current.load(Relaxed) || has_commands && self.members.is_admitted() {
            Action::Local(task)
        } else {
            Action::Read(task)
        }
    }

    pub fn has_room_for_keys(&self) -> bool {
        self.key_bytes.load(Relaxed) < self.retention.bytes
    }

    /// Returns this replica, and those that it is connected to.
    pub fn reachable(&self) -> ProcessSet {
        let peers = self.counters.reachable().into_iter().filter(|id| usize::from(*id) < ProcessSet::LIMIT);
        peers.chain([self.id.into()]).collect()
    }

    /// Returns the leader, unless the replica has stopped.
    pub fn leader(&self) -> Option<usize> {
        self.end.borrow().is_none().then(|| self.view.borrow().leader.map(usize::from))?
    }

    /// Fails if the replica can no longer store anything.
    pub fn check_files(&self) -> Result<(), Error> {
        let Some(file) = self.members.deleted() else { return Ok(()) };
        let advice = "reads and Replica::backup work until it stops";
        Err(Error::LostState(format!("{} was deleted while in use ({advice})", file.display())))
    }

    /// Adds a call to a pack, and waits for its reply.
    pub async fn call(&self, action: Action) -> Reply {
        if !action.kind().is_read() {
            self.check_files()?;
        }
        let Some(answer) = self.intake.add(action) else { return Err(Box::pin(self.stopped()).await) };
        answer.await
    }

    /// Returns the error of a call that has timed out.
    pub fn unavailable(&self) -> Error {
        let (awaited, view) = (self.members.awaited(), self.view.borrow().clone());
        let obstacle = lock(&self.obstacle).clone().filter(|(noted, _)| noted.elapsed() < self.timeout);
        Error::Unavailable(if self.members.is_removed(self.id) {
            Error::Removed.to_string()
        } else if let Some(rejection) = self.members.rejection().filter(|_| view.leader.is_none()) {
            format!("{rejection} (a replica that is added later needs Options::join)")
        } else if self.members.admission() == Admission::Uninitialized {
            self.members.obstacle_to_admission()
        } else if !awaited.is_empty() {
            let remedy = match self.members.is_founder() {
                true => " (if one is lost or removed, replace this replica too, or found the cluster again)",
                false => ", and add this replica on a member",
            };
            format!(
                "this replica is new and waits for its first contact with the replicas {awaited:?}; start them{remedy}"
            )
        } else if !self.members.is_admitted() && !self.members.is_founder() {
            "this replica is not a member yet; add it on a member".to_string()
        } else if let Some((_, obstacle)) = obstacle {
            obstacle
        } else if let Some(leader) = view.leader {
            format!("no answer from replica {}, the leader; check that a majority is reachable", usize::from(leader))
        } else {
            "no leader is known; check that a majority of the replicas is running and reachable".to_string()
        })
    }

    pub async fn stopped(&self) -> Error {
        let mut end = self.end.clone();
        let reason = end.wait_for(Option::is_some).await.ok().and_then(|reason| reason.clone());
        reason.unwrap_or(Error::Node(node::Error::RuntimeEnded))
    }
}
