//! Carries out a plan, whose steps overlap, and then checks that the cluster recovers.

use super::cluster::{Cluster, DELAY, MACHINES};
use super::member::{Member, Mistake};
use super::plan::{Action, Step};
use super::run::Run;
use super::service::Service;
use crate::random::Random;
use crate::runtime::env::lock;
use crate::runtime::env::simulated::Faults;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;
use tokio::time::{Instant, sleep, sleep_until};

const CLIENTS: usize = 3;

/// The longest duration of a fault.
const FAULT: Duration = Duration::from_secs(12);

/// The time after the last fault within which a cluster must serve.
const RECOVERY: Duration = Duration::from_secs(90);

const MAX_MEMBERS: usize = 5;
const MAX_CLUSTERS: u64 = 5;

pub(super) async fn operate<S: Service>(service: S, run: Arc<Run>, plan: Vec<Step>) {
    let (mut cluster, mut foreign, start) = (Cluster::found(&run, service, CLIENTS), None, Instant::now());
    for Step { time, action, seed } in plan {
        sleep_until(start + time).await;
        let (mut random, candidates) = (Random::new(seed), cluster.those(|member| !member.is_retired));
        let Some(&id) = candidates.get(random.below(candidates.len().max(1))) else { continue };
        let duration = Duration::from_millis(random.below(FAULT.as_millis() as usize) as u64);
        let target = Target { cluster: cluster.clone(), id, duration, random };
        match action {
            Action::Rebuild if run.clusters.load(Relaxed) < MAX_CLUSTERS => {
                cluster = rebuild(&cluster).await.unwrap_or(cluster);
            }
            Action::ForeignCluster => {
                let foreign = foreign.get_or_insert_with(|| Cluster::found(&run, cluster.service.unrelated(), 1));
                foreign.control.spawn(Box::pin(target.misdirect(foreign.clone())));
            }
            action => cluster.control.spawn(Box::pin(target.perform(action))),
        }
    }
    sleep(FAULT).await;
    run.note("the faults end");
    let mut verdict = settle(&cluster).await;
    if verdict.is_err()
        && cluster.is_beyond_repair()
        && let Some(successor) = rebuild(&cluster).await
    {
        verdict = settle(&successor).await;
    }
    run.check(verdict.map_err(|error| format!("the cluster does not recover: {error}")));
    if let Some(foreign) = foreign {
        run.check(settle(&foreign).await.map_err(|error| format!("the foreign cluster does not recover: {error}")));
    }
}

async fn rebuild<S: Service>(cluster: &Cluster<S>) -> Option<Arc<Cluster<S>>> {
    let successor = S::successor(cluster)?;
    cluster.stop().await;
    Some(Cluster::found(&cluster.run, successor, CLIENTS))
}

async fn settle<S: Service>(cluster: &Cluster<S>) -> Result<(), String> {
    cluster.is_quiet.store(true, Relaxed);
    (0..cluster.size()).for_each(|id| cluster.repair_machine(id));
    let deadline = Instant::now() + RECOVERY;
    loop {
        match cluster.verify().await {
            Err(_) if Instant::now() < deadline => sleep(Duration::from_secs(1)).await,
            verdict => return verdict,
        }
    }
}

/// The member that a step affects.
struct Target<S: Service> {
    cluster: Arc<Cluster<S>>,
    id: usize,
    duration: Duration,
    random: Random,
}

impl<S: Service> Target<S> {
    async fn perform(mut self, action: Action) {
        let (cluster, id) = (self.cluster.clone(), self.id);
        let (world, machine) = (&cluster.run.world, cluster.machine(id));
        match action {
            Action::Restart => {
                if let Some(handle) = cluster.member(id, |member| member.handle.clone()) {
                    self.note("restart");
                    S::shutdown(&handle).await;
                }
            }
            Action::Kill => {
                self.note("kill");
                cluster.member(id, Member::kill);
            }
            Action::PowerLoss => self.cut_power(id),
            Action::PowerLossEverywhere => cluster.those(|it| !it.is_retired).iter().for_each(|id| self.cut_power(*id)),
            Action::CrashAtWrite => {
                self.sometimes_kill();
                self.crash_at_write();
            }
            Action::FullDisk => {
                self.sometimes_kill();
                let free = self.scaled(23);
                self.degrade(&format!("leave {free} bytes free on"), |it, on| it.free_bytes = on.then_some(free)).await;
            }
            Action::SlowDisk => {
                let slow = DELAY * self.scaled(10) as u32;
                self.degrade("slow down the disk of", |it, on| it.disk_delay = if on { slow } else { DELAY }).await;
            }
            Action::SlowLink => {
                let slow = DELAY * self.scaled(10) as u32;
                self.degrade("slow down the link of", |it, on| it.network_delay = if on { slow } else { DELAY }).await;
            }
            Action::Pause => {
                let end = Instant::now() + self.duration;
                self.degrade("pause", |it, _| it.paused_until = it.paused_until.max(Some(end))).await;
            }
            Action::Isolate => self.isolate().await,
            Action::CutOneWay => {
                let from = (id + 1 + self.random.below(cluster.size().max(2) - 1)) % cluster.size().max(2);
                let event = format!("drop the packets from {} to", cluster.name(from));
                self.cut(&event, vec![(cluster.machine(from), machine)]).await;
            }
            Action::ResetConnections => {
                self.note("reset the connections of");
                lock(&world.network).reset(|from, _| from == machine);
            }
            Action::LateName => {
                cluster.member(id, Member::kill);
                self.hide_name().await;
            }
            Action::Grow => _ = self.grow(),
            Action::Shrink => self.shrink(),
            Action::Replace if self.grow() => self.shrink(),
            Action::Wipe if S::tolerates_loss(&cluster, id) => self.wipe().await,
            Action::OldCopy | Action::WrongOptions if cluster.service.is_orchestrated() => {}
            Action::OldCopy => self.bring_back_old_copy().await,
            Action::WrongOptions => {
                let mistake = [Mistake::ClusterName, Mistake::Engine, Mistake::NoJoin][self.random.below(3)].clone();
                self.misconfigure(mistake).await;
            }
            Action::Deploy => S::deploy(&cluster, id, true).await,
            Action::RollBack => S::deploy(&cluster, id, false).await,
            Action::DeployEverywhere => {
                for id in cluster.those(|member| !member.is_retired) {
                    S::deploy(&cluster, id, true).await;
                }
                sleep(self.duration / 2).await;
                for id in (0..cluster.size()).filter(|_| cluster.run.one_in(2)) {
                    S::deploy(&cluster, id, false).await;
                }
            }
            Action::Maintain => S::maintain(&cluster).await,
            Action::Replace | Action::Wipe | Action::ForeignCluster | Action::Rebuild => {}
        }
    }

    fn note(&self, event: &str) {
        self.cluster.run.note(format!("{event} {}", self.cluster.name(self.id)));
    }

    /// Notes the beginning of a fault, and waits for its end.
    async fn last(&self, event: &str) {
        self.cluster.run.note(format!("{event} {} for {:.1?}", self.cluster.name(self.id), self.duration));
        sleep(self.duration).await;
    }

    /// Returns a number of up to `bits` bits, with each magnitude equally likely.
    fn scaled(&mut self, bits: usize) -> usize {
        let bound = 2 << self.random.below(bits);
        self.random.below(bound)
    }

    /// Lets the next fault hit the recovery.
    fn sometimes_kill(&mut self) {
        if self.random.below(3) == 0 {
            self.note("kill");
            self.cluster.member(self.id, Member::kill);
        }
    }

    fn cut_power(&self, id: usize) {
        let cluster = &self.cluster;
        cluster.run.note(format!("cut the power of {}", cluster.name(id)));
        cluster
            .run
            .world
            .faults(cluster.machine(id), |faults| (faults.loses_power, faults.crash_after_writes) = (true, None));
        cluster.member(id, Member::kill);
    }

    fn crash_at_write(&mut self) {
        let (writes, loses_power) = (self.scaled(8), self.random.below(3) > 0);
        self.note(&format!("after {writes} writes, {}", if loses_power { "cut the power of" } else { "kill" }));
        let arm = |faults: &mut Faults| (faults.crash_after_writes, faults.loses_power) = (Some(writes), loses_power);
        self.cluster.run.world.faults(self.cluster.machine(self.id), arm);
    }

    async fn degrade(&self, event: &str, switch: impl Fn(&mut Faults, bool)) {
        let (world, machine) = (&self.cluster.run.world, self.cluster.machine(self.id));
        world.faults(machine, |faults| switch(faults, true));
        self.last(event).await;
        world.faults(machine, |faults| switch(faults, false));
    }

    async fn cut(&self, event: &str, routes: Vec<(usize, usize)>) {
        let network = &self.cluster.run.world.network;
        lock(network).change_cuts(|cuts| cuts.extend(&routes));
        self.last(event).await;
        lock(network).change_cuts(|cuts| routes.iter().for_each(|route| _ = cuts.remove(route)));
    }

    async fn isolate(&self) {
        let (cluster, machine) = (&self.cluster, self.cluster.machine(self.id));
        let others = (0..MACHINES).map(|other| cluster.machine(other));
        self.cut("isolate", others.flat_map(|other| [(machine, other), (other, machine)]).collect()).await;
    }

    async fn hide_name(&self) {
        let (network, address) = (&self.cluster.run.world.network, self.cluster.address(self.id));
        lock(network).unresolved.insert(address.clone());
        self.last("restart, and do not resolve the name of").await;
        lock(network).unresolved.remove(&address);
    }

    fn grow(&self) -> bool {
        let cluster = &self.cluster;
        // One address is kept for a replacement.
        let has_room = cluster.those(|member| member.is_wanted).len() < MAX_MEMBERS
            && cluster.size() + 1 < S::ADDRESSES.unwrap_or(MACHINES / 4);
        let grows = has_room && cluster.service.can_change_members();
        if grows {
            cluster.run.note(format!("add {}", cluster.name(cluster.provision())));
        }
        grows
    }

    fn shrink(&self) {
        let remaining = self.cluster.those(Member::is_healthy).into_iter().filter(|id| *id != self.id).count();
        // Under an orchestrator the founders are the contacts, and a member that has yet to join would return.
        let is_settled =
            self.id >= self.cluster.service.founders() && self.cluster.member(self.id, |it| it.is_healthy());
        let may_leave = is_settled || !self.cluster.service.is_orchestrated();
        if remaining >= S::MIN_MEMBERS && may_leave && self.cluster.service.can_change_members() {
            self.note("remove");
            self.cluster.member(self.id, |member| member.is_wanted = false);
        }
    }

    /// A machine that returns with a new volume is often unreachable at first.
    async fn wipe(&mut self) {
        self.note("wipe the volume of");
        self.cluster.member(self.id, |member| {
            (member.next_volume, member.is_damaged, member.is_old_copy) = (Some(Vec::new()), true, false);
            member.kill();
        });
        match self.random.below(3) {
            0 => self.hide_name().await,
            1 => self.isolate().await,
            _ => {}
        }
    }

    /// Only a peer that has recorded a later state can detect an old copy, so it returns only if all peers have.
    async fn bring_back_old_copy(&self) {
        let (cluster, id) = (&self.cluster, self.id);
        let copy = lock(&cluster.run.world.disk).copy(cluster.machine(id));
        let starts = cluster.member(id, |member| member.starts);
        cluster.member(id, Member::kill);
        self.last("restart, and keep a copy of").await;
        let has_seen_later = |peer: &usize| cluster.last_seen(*peer, id) > Some(starts);
        let peers = Vec::from_iter(cluster.those(|member| !member.is_retired).into_iter().filter(|peer| *peer != id));
        if !peers.is_empty() && peers.iter().all(has_seen_later) && S::tolerates_loss(cluster, id) {
            self.note("bring back the old copy of");
            cluster.member(id, |member| {
                (member.next_volume, member.is_damaged, member.is_old_copy) = (Some(copy), true, true);
                member.kill();
            });
        }
    }

    async fn misconfigure(&self, mistake: Mistake) {
        let restart_with = |mistake| {
            self.cluster.member(self.id, |member| member.mistake = mistake);
            self.cluster.member(self.id, Member::kill);
        };
        let (cluster, id) = (&self.cluster, self.id);
        let is_new = !cluster.member(id, |member| member.has_served && !member.is_damaged);
        // A node that is admitted without its peers would permanently found a cluster with those options.
        let is_alone = cluster.service.founders() == 1 && id == 0 || S::ADDRESSES.is_some();
        // So would founders that all have the wrong engine. The first one keeps the right engine to prevent that.
        let is_witness = id == 0 && mistake == Mistake::Engine;
        if is_new && (is_alone || is_witness) && !matches!(mistake, Mistake::Address(..)) {
            return;
        }
        restart_with(Some(mistake.clone()));
        self.last(&format!("make the mistake {mistake:?} in the options of")).await;
        restart_with(None);
    }

    /// Gives a node of a running foreign cluster the address of this member.
    async fn misdirect(mut self, foreign: Arc<Cluster<S>>) {
        let (count, peer) = (foreign.size(), self.id);
        let id = self.random.below(count);
        // At a spare address, the two clusters can be told apart once both have used one ID.
        let is_spare = S::ADDRESSES.is_some() && peer >= count && self.cluster.last_seen(peer, id).is_some();
        if foreign.last_seen(id, if is_spare { (id + 1) % count } else { peer }).is_some() {
            let mistake = Mistake::Address(peer, self.cluster.address(peer));
            Target { cluster: foreign, id, ..self }.misconfigure(mistake).await;
        }
    }
}
