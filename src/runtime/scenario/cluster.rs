//! The operator's inventory of a cluster.

use super::member::{self, Member};
use super::run::{OPERATOR, Run};
use super::service::Service;
use crate::runtime::env::simulated::{Faults, Process, disk};
use crate::runtime::env::{Tunable, fs, lock};
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::sync::{RwLock, RwLockWriteGuard, watch};
use tokio::time::{Instant, sleep};

/// The largest number of machines in a cluster's lifetime.
pub(super) const MACHINES: usize = 64;

/// The longest delay of a healthy disk or link.
pub(super) const DELAY: Duration = Duration::from_millis(4);

pub(super) const RETRY: Duration = Duration::from_millis(500);

/// The time after the last fault within which a cluster must serve.
pub(super) const RECOVERY: Duration = Duration::from_secs(90);

/// The longest time between the calls of a client.
const THINK_TIME: Tunable<Duration> =
    Tunable::new("clients' pause", Duration::from_secs(1), Duration::from_millis(250)..=Duration::from_secs(4));

pub(super) struct Cluster<S: Service> {
    pub run: Arc<Run>,
    pub service: S,
    pub number: usize,
    members: Mutex<Vec<Member<S::Handle>>>,
    /// Runs the clients, and the operator's work on this cluster.
    pub control: Process,
    /// Whether the operator has called `init`.
    pub was_initialized: AtomicBool,
    /// Whether a member has been admitted, as far as the operator has seen.
    pub was_founded: AtomicBool,
    /// Whether its founders have had [several IDs](Self::has_several_ids) for it, as far as the operator has seen.
    pub was_split: AtomicBool,
    /// Whether no fault could explain a timeout now.
    pub is_calm: AtomicBool,
    /// Whether the workload has ended.
    is_finished: AtomicBool,
    /// Each client holds it for reading during its calls.
    turns: RwLock<()>,
    /// Each running client has a receiver.
    clients: watch::Sender<()>,
    /// Each running step has a receiver.
    steps: watch::Sender<()>,
}

/// Repeats an attempt until it succeeds, or the time is over.
pub(super) async fn within<F: Future<Output = Result<(), String>>>(
    limit: Duration,
    mut attempt: impl FnMut() -> F,
) -> Result<(), String> {
    let deadline = Instant::now() + limit;
    loop {
        match attempt().await {
            Err(_) if Instant::now() < deadline => sleep(RETRY).await,
            verdict => return verdict,
        }
    }
}

impl<S: Service> Cluster<S> {
    pub fn found(run: &Arc<Run>, service: S, clients: usize) -> Arc<Self> {
        let cluster = Arc::new(Cluster {
            run: run.clone(),
            service,
            number: run.count_cluster(),
            members: Mutex::default(),
            control: run.start(OPERATOR),
            was_initialized: false.into(),
            was_founded: false.into(),
            was_split: false.into(),
            is_calm: false.into(),
            is_finished: false.into(),
            turns: RwLock::new(()),
            clients: watch::Sender::new(()),
            steps: watch::Sender::new(()),
        });
        let founders = Vec::from_iter((0..cluster.service.founders()).map(|_| cluster.name(cluster.provision())));
        run.note(format!("found {} on {}", cluster.service, founders.join(", ")));
        cluster.control.spawn(Box::pin(cluster.clone().initialize()));
        for _ in 0..clients {
            cluster.start_client(cluster.clone().run_client());
        }
        cluster
    }

    pub fn name(&self, id: usize) -> String {
        format!("{}{id}", char::from(b'a' + self.number as u8))
    }

    pub fn first_address(&self, id: usize) -> String {
        format!("{}:7400", self.name(id))
    }

    pub fn address(&self, id: usize) -> String {
        let moves = lock(&self.members).get(id).map_or(0, |member| member.moves);
        self.address_after(id, moves)
    }

    pub fn address_after(&self, id: usize, moves: usize) -> String {
        if moves == 0 { self.first_address(id) } else { format!("{}-{moves}:7400", self.name(id)) }
    }

    pub fn machine(&self, id: usize) -> usize {
        (self.number + 1) * MACHINES + id
    }

    pub fn directory(&self, id: usize) -> PathBuf {
        disk::volume(self.machine(id)).join("data")
    }

    pub fn member<T>(&self, id: usize, access: impl FnOnce(&mut Member<S::Handle>) -> T) -> T {
        access(&mut lock(&self.members)[id])
    }

    /// Returns the last incarnation of `peer` that is in the record of member `id`.
    pub fn last_seen(&self, id: usize, peer: usize) -> Option<u64> {
        self.record(id)?["seen"][peer.to_string()]["incarnation"].as_u64()
    }

    /// Returns the ID of the storage of `owner` that is in the record of member `id`.
    pub fn known_storage(&self, id: usize, owner: usize) -> Option<u64> {
        let record = self.record(id)?;
        if id == owner { record["store"].as_u64() } else { record["stores"][owner.to_string()].as_u64() }
    }

    fn record(&self, id: usize) -> Option<serde_json::Value> {
        serde_json::from_slice(&fs::read(&self.directory(id).join(S::RECORD)).ok()?).ok()
    }

    pub fn size(&self) -> usize {
        lock(&self.members).len()
    }

    pub fn those(&self, fits: fn(&Member<S::Handle>) -> bool) -> Vec<usize> {
        lock(&self.members).iter().enumerate().filter(|(_, member)| fits(member)).map(|(id, _)| id).collect()
    }

    pub fn count_acknowledgment(&self, id: usize) {
        self.run.count_acknowledgment();
        self.member(id, |member| member.has_served = true);
        self.check_initialized(id);
        self.was_founded.store(true, Relaxed);
        let unstarted = self.those(|member| member.starts == 0);
        if let Some(absent) = unstarted.first().filter(|id| S::AWAITS_FOUNDERS && **id < self.service.founders()) {
            self.run.fail(format!("a cluster serves before all founders have started: {}", self.name(*absent)));
        }
    }

    pub fn check_initialized(&self, id: usize) {
        if !self.was_initialized.load(Relaxed) {
            self.run.fail(format!("a cluster serves before init: {}", self.name(id)));
        }
    }

    pub fn is_calm(&self) -> bool {
        self.is_calm.load(Relaxed)
    }

    /// Returns whether this founder has served, so that all founders know its storage.
    pub fn has_founded(&self, id: usize) -> bool {
        id < self.service.founders() && self.member(id, |member| member.has_served)
    }

    /// Returns the members that clients may call.
    pub fn serving(&self) -> Vec<(usize, S::Handle)> {
        let members = lock(&self.members);
        let wanted = members.iter().enumerate().filter(|(_, member)| member.is_wanted && !member.is_stale());
        wanted.filter_map(|(id, member)| Some((id, member.handle.clone()?))).collect()
    }

    pub fn pick(&self) -> Option<(usize, S::Handle)> {
        self.run.pick(&self.serving())
    }

    pub fn leader(&self) -> Option<(usize, S::Handle)> {
        self.serving().into_iter().find(|(_, handle)| S::is_leader(handle))
    }

    pub fn start_client(&self, client: impl Future<Output = ()> + Send + 'static) {
        self.start(&self.clients, client);
    }

    /// Makes the calls of one client.
    pub async fn take_turn(&self) {
        let _turn = self.turns.read().await;
        S::call(self).await;
    }

    /// Waits for the end of the clients' calls, and holds further ones back until the guard is dropped.
    pub async fn quiet(&self) -> RwLockWriteGuard<'_, ()> {
        self.turns.write().await
    }

    pub async fn shut_down(&self, id: usize) {
        let Some(handle) = self.member(id, |member| member.handle.clone()) else { return };
        self.member(id, |member| member.is_stopping = true);
        S::shutdown(self, &handle).await;
    }

    pub fn start_step(&self, step: impl Future<Output = ()> + Send + 'static) {
        self.start(&self.steps, step);
    }

    fn start(&self, group: &watch::Sender<()>, task: impl Future<Output = ()> + Send + 'static) {
        let membership = group.subscribe();
        self.control.spawn(Box::pin(async move {
            task.await;
            drop(membership);
        }));
    }

    /// Waits for the end of all steps, and disarms the faults that have not struck yet.
    pub async fn finish_steps(&self) {
        self.steps.closed().await;
        for id in 0..self.size() {
            self.run.world.faults(self.machine(id), Faults::disarm);
        }
    }

    /// Starts a new member, and adds it to the cluster in the background.
    pub fn provision(self: &Arc<Self>) -> usize {
        let id = self.size();
        lock(&self.members).push(Member::new(id < self.service.founders()));
        self.run.world.faults(self.machine(id), |faults| *faults = self.run.new_machine());
        self.control.spawn(Box::pin(member::supervise(self.clone(), id)));
        self.control.spawn(Box::pin(self.clone().reconcile(id)));
        id
    }

    /// Stops everything permanently.
    pub async fn stop(&self) {
        self.control.terminate().await;
        for id in 0..self.size() {
            if let Some(process) = self.member(id, |member| member.process.take()) {
                process.terminate().await;
            }
            if self.run.world.faults(self.machine(id), |faults| faults.take_power_loss() || faults.failed_at.is_some())
            {
                self.run.world.lose_power(self.machine(id));
            }
        }
    }

    /// Fails unless each of these members takes a write.
    pub async fn probe(&self, ids: &[usize]) -> Result<(), String> {
        let mut members = self.serving();
        members.retain(|(id, _)| ids.contains(id));
        // A member that is missing may need the others to make progress.
        S::probe(self, &members).await?;
        match ids.iter().find(|id| members.iter().all(|(serving, _)| serving != *id)) {
            Some(&id) => {
                Err(format!("{} does not run: {}", self.name(id), self.member(id, |it| it.last_error.clone())))
            }
            None => Ok(()),
        }
    }

    /// Waits until all changes are complete, and all members serve.
    pub async fn recover(&self) -> Result<(), String> {
        // A start verifies the whole directory.
        for id in self.those(|member| member.corrupted_in_start.is_some()) {
            self.member(id, Member::kill);
        }
        within(RECOVERY, || self.check_recovery()).await?;
        for id in self.those(|member| member.is_wanted) {
            self.run.world.faults(self.machine(id), |faults| faults.has_damaged_file = false);
            self.member(id, |member| {
                member.is_damaged = false;
                member.is_unconfirmed = false;
                member.corrupted_in_start = None;
            });
        }
        Ok(())
    }

    pub async fn check_recovery(&self) -> Result<(), String> {
        let wanted = self.those(|member| member.is_wanted);
        let served = self.probe(&wanted).await;
        S::is_settled(self, &self.serving()).await.and(served)?;
        self.check_founding(&wanted)?;
        for id in 0..self.size() {
            let name = self.name(id);
            self.member(id, |member| match member.is_wanted {
                true if !wanted.contains(&id) || member.handle.is_none() => Err(format!("{name} does not run")),
                true if !member.is_added => Err(format!("cannot add {name}: {}", member.obstacle)),
                false if !member.is_removed => Err(format!("cannot remove {name}: {}", member.obstacle)),
                _ => Ok(()),
            })?;
        }
        Ok(())
    }

    /// Ends the workload, and waits until all members have all data.
    pub async fn finish(&self) -> Result<(), String> {
        self.is_finished.store(true, Relaxed);
        self.recover().await?;
        tokio::time::timeout(RECOVERY, self.clients.closed()).await.map_err(|_| "a client still waits")?;
        within(RECOVERY, || async { S::verify(self, &self.serving()).await }).await
    }

    /// Follows the manual for a cluster that has lost its majority to a mistyped address: all members are restarted
    /// with the right addresses in their options.
    pub fn edit_addresses(&self) {
        self.run.note("write all addresses into the options");
        for id in self.those(|member| member.has_served && member.is_wanted && member.is_intact()) {
            self.member(id, |member| {
                member.lists_everyone = true;
                member.kill();
            });
        }
    }

    /// Returns whether so much is lost that the documented remedy is a new cluster.
    pub fn is_beyond_repair(&self) -> bool {
        let lost = self.those(|member| member.is_damaged && !member.is_removed).len();
        let has_founder = |fits| self.those(fits).first().is_some_and(|id| *id < self.service.founders());
        let is_founding_broken = has_founder(|member| member.is_wanted && !member.is_damaged && !member.has_served)
            && has_founder(|member| member.is_damaged || !member.is_wanted);
        // Under an orchestrator the founding starts over, but only with all founders.
        let is_founding_broken =
            is_founding_broken && (!self.service.is_orchestrated() || has_founder(|member| !member.is_wanted));
        let has_majority = self.those(Member::is_healthy).len() > lost;
        is_founding_broken || lost > 0 && !(has_majority && self.service.can_change_members())
    }

    async fn run_client(self: Arc<Self>) {
        while !self.is_finished.load(Relaxed) {
            self.take_turn().await;
            sleep(self.run.world.up_to(THINK_TIME.get())).await;
        }
    }

    /// Repeats the calls that add or remove a member until they succeed.
    async fn reconcile(self: Arc<Self>, id: usize) {
        while !self.member(id, |member| member.is_removed) {
            sleep(RETRY).await;
            // IDs are assigned in order, so even a member that is no longer wanted must be added first.
            if !self.member(id, |member| member.is_added || member.is_change_postponed) && self.change(id, true).await {
                self.member(id, |member| member.is_added = true);
            }
            if !self.member(id, |member| member.is_wanted || member.is_removed) && self.change(id, false).await {
                self.member(id, |member| member.is_removed = true);
            }
        }
    }

    async fn change(&self, id: usize, adds: bool) -> bool {
        let changed = S::change(self, id, adds).await;
        let note = |()| self.run.note(format!("{} is {}", self.name(id), if adds { "added" } else { "removed" }));
        changed.map(note).map_err(|error| self.member(id, |member| member.obstacle = error)).is_ok()
    }
}
