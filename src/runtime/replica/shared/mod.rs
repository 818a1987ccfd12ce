//! The state that the handles, the driver and the machine's thread share, and the calls that pass between them.
//!
//! - **Thread:** all three. Each part has one writer, and no lock is held across a wait.
//! - **Invariant:** the reason for a stop is published last, once the directory and the port are released.

pub mod applied;
pub mod call;
mod driver;
pub mod feed;
pub mod locks;
mod machine;
mod settings;
pub mod status;
mod stopwatch;

// The links in the documentation of this group name public items through `super`.
#[cfg(doc)]
use super::*;

pub(crate) use driver::Senders;
pub(crate) use settings::Settings;

use call::{Action, Reply, Task};
use driver::DriverState;
use machine::MachineState;

use crate::quorum::ProcessSet;
use crate::runtime::env::Tunable;
use crate::runtime::host::{Admission, Members, lock};
use crate::runtime::node;
use crate::runtime::replica::error::Error;
use crate::runtime::replica::log::engine::View;
use crate::runtime::replica::log::figures::{Figures, Role};
use crate::runtime::replica::packs::Packable;
use crate::runtime::replica::packs::intake::Intake;
use crate::runtime::replica::values::reading::{Reading, Tenure};
use crate::runtime::replica::versions::program::Program;
use crate::runtime::transport::Counters;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::Instant;

/// The time for which a machine in memory may take a snapshot before it counts as hung. The other replicas take theirs
/// at about the same command, so an election would gain nothing.
pub(crate) const HUNG_IN_SNAPSHOT: Tunable<Duration> =
    Tunable::new("hung snapshot", Duration::from_secs(60), Duration::from_secs(6)..=Duration::from_secs(30));

pub(crate) struct Shared {
    pub id: usize,
    pub settings: Settings,
    /// The handles add their calls here.
    pub intake: Arc<Intake>,
    pub driver: DriverState,
    pub log: LogState,
    pub machine: MachineState,
    pub members: Arc<Members>,
    pub counters: Arc<Counters>,
    /// The last noted obstacle, with the time of the note.
    obstacle: Mutex<Option<(Instant, String)>>,
}

/// What the node writes after each batch.
pub(crate) struct LogState {
    pub view: watch::Receiver<View>,
    pub figures: Arc<Mutex<Figures>>,
}

impl Shared {
    /// `stored` is the position of the last command that the machine has.
    pub fn new(
        settings: Settings,
        members: Arc<Members>,
        program: &Program,
        counters: Arc<Counters>,
        stored: u64,
    ) -> (Arc<Self>, Senders, watch::Sender<View>) {
        let id = members.id();
        let intake = Intake::new(settings.limits);
        let (driver, senders) = DriverState::new(id, &settings, program, intake.clone());
        let view = watch::Sender::new(View::new(members.founders()));
        let log = LogState { view: view.subscribe(), figures: Arc::default() };
        let machine = MachineState::new(&members, stored);
        let shared =
            Shared { id, settings, intake, driver, log, machine, members, counters, obstacle: Mutex::new(None) };
        (Arc::new(shared), senders, view)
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
        let has_commands = self.machine.applied.load(Relaxed) > 0 && !self.machine.awaits_state.load(Relaxed);
        if self.machine.has_been_current.load(Relaxed) || has_commands && self.members.is_admitted() {
            Action::Local(task)
        } else {
            Action::Read(task)
        }
    }

    pub fn has_room_for_keys(&self) -> bool {
        self.machine.key_bytes.load(Relaxed) < self.settings.retention.bytes
    }

    /// Returns this replica, and those that it is connected to.
    pub fn reachable(&self) -> ProcessSet {
        let peers = self.counters.reachable().into_iter().filter(|id| usize::from(*id) < ProcessSet::LIMIT);
        peers.chain([self.id.into()]).collect()
    }

    /// Returns the leader, unless the replica has stopped.
    pub fn leader(&self) -> Option<usize> {
        self.driver.end.borrow().is_none().then(|| self.log.view.borrow().leader.map(usize::from))?
    }

    /// Returns whether commands must carry the leader's clock.
    pub fn needs_readings(&self) -> bool {
        self.machine.agenda.borrow().is_some() && self.members.has_timers()
    }

    /// Returns this replica's clock, if it leads.
    pub fn reading_as_leader(&self) -> Option<Reading> {
        let figures = lock(&self.log.figures);
        let tenure = Tenure { restores: figures.restores() as u32, term: figures.term, leader: self.id as u8 };
        (figures.role == Role::Leader).then(|| Reading { tenure, millis: self.driver.stopwatch.millis() })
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
        let awaited = self.members.awaited();
        let view = self.log.view.borrow().clone();
        let obstacle = lock(&self.obstacle).clone().filter(|(noted, _)| noted.elapsed() < self.settings.timeout);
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
        let mut end = self.driver.end.clone();
        let reason = end.wait_for(Option::is_some).await.ok().and_then(|reason| reason.clone());
        reason.unwrap_or(Error::Node(node::Error::RuntimeEnded))
    }
}
