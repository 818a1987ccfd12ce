//! The operator's inventory of a cluster.

use super::member::{self, Member};
use super::run::{OPERATOR, Run};
use super::service::Service;
use crate::runtime::env::simulated::{Faults, Process, disk};
use crate::runtime::env::{fs, lock};
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::time::sleep;

/// The largest number of machines in a cluster's lifetime.
pub(super) const MACHINES: usize = 64;

/// The longest delay of a healthy disk or link.
pub(super) const DELAY: Duration = Duration::from_millis(4);

const RETRY: Duration = Duration::from_millis(500);

pub(super) struct Cluster<S: Service> {
    pub run: Arc<Run>,
    pub service: S,
    number: usize,
    members: Mutex<Vec<Member<S::Handle>>>,
    /// Runs the clients, and the operator's work on this cluster.
    pub control: Process,
    /// Whether the faults and the workload have ended.
    pub is_quiet: AtomicBool,
    /// The number of clients that are still running.
    clients: AtomicUsize,
}

impl<S: Service> Cluster<S> {
    pub fn found(run: &Arc<Run>, service: S, clients: usize) -> Arc<Self> {
        let (number, control) = (run.clusters.fetch_add(1, Relaxed) as usize, run.start(OPERATOR));
        let (members, is_quiet) = Default::default();
        let cluster =
            Cluster { run: run.clone(), service, number, members, control, is_quiet, clients: clients.into() };
        let cluster = Arc::new(cluster);
        let founders = Vec::from_iter((0..cluster.service.founders()).map(|_| cluster.name(cluster.provision())));
        run.note(format!("found {} on {}", cluster.service, founders.join(", ")));
        for _ in 0..clients {
            cluster.control.spawn(Box::pin(cluster.clone().run_client()));
        }
        cluster
    }

    pub fn name(&self, id: usize) -> String {
        format!("{}{id}", char::from(b'a' + self.number as u8))
    }

    pub fn address(&self, id: usize) -> String {
        format!("{}:7400", self.name(id))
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
        let record = fs::read(&self.directory(id).join(S::RECORD)).ok()?;
        serde_json::from_slice::<serde_json::Value>(&record).ok()?["seen"][peer.to_string()]["incarnation"].as_u64()
    }

    pub fn size(&self) -> usize {
        lock(&self.members).len()
    }

    pub fn those(&self, fits: fn(&Member<S::Handle>) -> bool) -> Vec<usize> {
        lock(&self.members).iter().enumerate().filter(|(_, member)| fits(member)).map(|(id, _)| id).collect()
    }

    /// Returns the members that clients may call.
    pub fn serving(&self) -> Vec<(usize, S::Handle)> {
        let ids = self.those(|member| member.is_wanted && member.mistake.is_none() && !member.is_old_copy);
        ids.into_iter().filter_map(|id| Some((id, self.member(id, |member| member.handle.clone())?))).collect()
    }

    pub fn pick(&self) -> Option<(usize, S::Handle)> {
        self.run.pick(&self.serving())
    }

    /// Starts a new member, and adds it to the cluster in the background.
    pub fn provision(self: &Arc<Self>) -> usize {
        let id = self.size();
        lock(&self.members).push(Member::new(id < self.service.founders()));
        self.repair_machine(id);
        self.control.spawn(Box::pin(member::supervise(self.clone(), id)));
        self.control.spawn(Box::pin(self.clone().reconcile(id)));
        id
    }

    pub fn repair_machine(&self, id: usize) {
        let healthy = Faults { disk_delay: DELAY, network_delay: DELAY, ..Faults::default() };
        self.run.world.faults(self.machine(id), |faults| *faults = healthy);
    }

    /// Stops everything permanently.
    pub async fn stop(&self) {
        self.control.terminate().await;
        for id in 0..self.size() {
            if let Some(process) = self.member(id, |member| member.process.take()) {
                process.terminate().await;
            }
        }
    }

    /// Fails unless all changes are complete, and all members serve all data.
    pub async fn verify(&self) -> Result<(), String> {
        let serving = self.serving();
        S::verify(self, &serving).await?;
        for id in 0..self.size() {
            let is_serving = serving.iter().any(|(other, _)| *other == id);
            self.member(id, |member| match member.is_wanted {
                true if !is_serving => Err(format!("{} does not serve", self.name(id))),
                true if !member.is_added => Err(format!("cannot add {}: {}", self.name(id), member.obstacle)),
                false if !member.is_removed => Err(format!("cannot remove {}: {}", self.name(id), member.obstacle)),
                _ => Ok(()),
            })?;
        }
        if self.clients.load(Relaxed) == 0 { Ok(()) } else { Err("a client still waits".into()) }
    }

    /// Returns whether so much is lost that the documented remedy is a new cluster.
    pub fn is_beyond_repair(&self) -> bool {
        let lost = self.those(|member| member.is_damaged && !member.is_removed).len();
        let has_founder = |fits| self.those(fits).first().is_some_and(|id| *id < self.service.founders());
        let is_founding_broken = has_founder(|member| member.is_wanted && !member.is_damaged && !member.has_served)
            && has_founder(|member| member.is_damaged || !member.is_wanted);
        let has_majority = self.those(Member::is_healthy).len() > lost;
        is_founding_broken || lost > 0 && !(has_majority && self.service.can_change_members())
    }

    async fn run_client(self: Arc<Self>) {
        while !self.is_quiet.load(Relaxed) {
            S::call(&self).await;
            sleep(self.run.world.up_to(Duration::from_secs(1))).await;
        }
        self.clients.fetch_sub(1, Relaxed);
    }

    /// Repeats the calls that add or remove a member until they succeed.
    async fn reconcile(self: Arc<Self>, id: usize) {
        while !self.member(id, |member| member.is_removed) {
            sleep(RETRY).await;
            // IDs are assigned in order, so even a member that is no longer wanted must be added first.
            if !self.member(id, |member| member.is_added) && self.change(id, true).await {
                self.member(id, |member| member.is_added = true);
            }
            if !self.member(id, |member| member.is_wanted) && self.change(id, false).await {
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
