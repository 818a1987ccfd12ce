//! The steps that begin on a healthy cluster. No other fault overlaps with them, so their oracles can demand progress.

use super::aimed::Protocol;
use super::cluster::{Cluster, MACHINES, RECOVERY, within};
use super::member::{self, Member};
use super::mistakes::Mistake;
use super::operator::{Target, rebuild};
use super::plan::{Exercise, Impairment};
use super::service::Service;
use crate::runtime::env::BoxFuture;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

/// The time within which a healthy majority must serve.
const FAILOVER: Duration = Duration::from_secs(40);

/// The time for which a member stays away. A backoff without a limit would then exceed [`RETURN`].
const ABSENCE: Duration = Duration::from_secs(90);

/// The time within which a member that has missed nothing is ready again, after the end of a partition.
const RETURN: Duration = Duration::from_secs(15);

/// The impairments of a minority that the others must tolerate.
const OUTAGES: [Impairment; 10] = [
    Impairment::Down,
    Impairment::Paused,
    Impairment::Isolated,
    Impairment::Isolated,
    Impairment::ReceivesNothing,
    Impairment::SendsNothing,
    Impairment::FullDisk,
    Impairment::FilesCannotGrow,
    Impairment::HungDisk,
    Impairment::HungApplication,
];

impl<S: Service> Target<S> {
    pub async fn exercise(&mut self, exercise: Exercise) {
        match exercise {
            Exercise::Outage => self.outage().await,
            Exercise::LongAbsence => self.stay_away().await,
            Exercise::RollingRestart => self.restart_in_turn().await,
            Exercise::ReplaceMachines => {
                // Under an orchestrator, the later rounds reuse IDs in most runs.
                let rounds = if self.cluster.service.is_orchestrated() { self.pick(&[1, 2, 4, 24]) } else { 1 };
                self.replace_machines(rounds).await;
            }
            Exercise::StartTwice => self.start_twice().await,
            Exercise::OldCopy => self.return_to_recent_copy().await,
            Exercise::MissedChanges => self.miss_changes().await,
            Exercise::Calm => self.stay_calm().await,
            Exercise::FullVolumes => self.restart_on_full_volumes().await,
            Exercise::EmptyVolumes => self.start_without_volumes().await,
            Exercise::OfService => S::exercise(self).await,
            Exercise::Restore => unreachable!("it replaces the cluster"),
        }
    }

    async fn outage(&mut self) {
        let cluster = self.cluster.clone();
        let mut healthy = cluster.those(Member::is_healthy);
        self.random.shuffle(&mut healthy);
        if let Some((leader, _)) = cluster.leader().filter(|_| self.one_in(2)) {
            healthy.sort_by_key(|id| *id == leader);
        }
        let impaired = healthy.split_off(healthy.len() / 2 + 1);
        if impaired.is_empty() {
            return;
        }
        let (end, ended) = watch::channel(());
        for id in impaired {
            let mut target = self.on(id);
            let impairment = self.pick(&OUTAGES);
            let mut ended = ended.clone();
            cluster.start_step(async move {
                target.impair(impairment, "until the others serve".into(), async { _ = ended.changed().await }).await;
            });
        }
        if self.one_in(2) {
            self.burst();
        }
        // The first round may succeed before the fault has any effect.
        for pause in [Duration::from_secs(1), self.duration / 2] {
            sleep(pause).await;
            self.must_serve(&healthy, "a healthy majority").await;
        }
        if self.one_in(2) {
            // It must rejoin although a peer that it knows is missing.
            let restarted = self.pick(&healthy);
            self.on(restarted).kill();
            sleep(Duration::from_secs(1)).await;
            self.must_serve(&healthy, "a restarted majority").await;
        }
        drop(end);
        cluster.finish_steps().await;
    }

    async fn stay_away(&mut self) {
        let cluster = self.cluster.clone();
        let quiet = cluster.quiet().await;
        self.id = self.pick(&cluster.those(Member::is_healthy));
        self.impair(Impairment::Isolated, format!("for {ABSENCE:?}"), sleep(ABSENCE)).await;
        let returned = timeout(RETURN, self.await_readiness(self.id, "a long partition")).await;
        cluster.run.check(returned.map_err(|_| format!("a member is slow to return: {}", cluster.name(self.id))));
        drop(quiet);
    }

    /// Returns the cluster that has the data afterwards.
    pub async fn restore(&mut self) -> Arc<Cluster<S>> {
        S::back_up(self).await;
        sleep(self.duration / 4).await;
        if let Some(successor) = rebuild(&self.cluster).await {
            self.id = self.random.below(successor.size());
            self.cluster = successor;
            if self.one_in(2) {
                let mistake = self.pick(&[Mistake::Restore, Mistake::OtherBackup, Mistake::DamagedBackup]);
                self.make_mistake(mistake).await;
            } else if self.one_in(2) {
                self.disturb(Protocol::Restore);
                self.cluster.finish_steps().await;
            } else {
                self.must_recover("a restore").await;
                self.mount_earlier_volume().await;
            }
        }
        self.cluster.clone()
    }

    async fn restart_in_turn(&mut self) {
        for id in self.cluster.those(Member::is_healthy) {
            self.on(id).restart().await;
            self.await_readiness(id, "a restart").await;
        }
    }

    async fn replace_machines(&mut self, rounds: usize) {
        for _ in 0..rounds {
            let members = self.cluster.those(Member::is_healthy);
            for id in &members {
                self.on(*id).replace_as_orchestrator(members.len(), |_| {}).await;
            }
            self.must_recover("a replacement").await;
        }
    }

    /// Replaces the machine of one of `count` members, and goes on as soon as the product reports that it may. Returns
    /// the member that runs in its place, which `prepare` gets before its first start.
    pub async fn replace_as_orchestrator(&self, count: usize, prepare: impl FnOnce(&mut Member<S::Handle>)) -> usize {
        let cluster = &self.cluster;
        let is_orchestrated = cluster.service.is_orchestrated();
        if is_orchestrated && count >= 3 {
            self.member(prepare);
            self.wipe();
            self.await_readiness(self.id, "a replacement").await;
        } else if !is_orchestrated && self.grow() {
            let new = cluster.size() - 1;
            cluster.member(new, prepare);
            self.await_readiness(new, "an addition").await;
            // The call that has added it may have timed out.
            cluster.member(new, |member| member.is_added = true);
            self.note("remove");
            self.member(|member| member.is_wanted = false);
            let is_removed = || async { self.member(|it| it.is_removed.then_some(()).ok_or(it.obstacle.clone())) };
            cluster.run.check(within(RECOVERY, is_removed).await.map_err(|error| format!("a removal fails: {error}")));
            return new;
        }
        self.id
    }

    pub async fn await_readiness(&self, id: usize, event: &str) {
        let ready = within(RECOVERY, || S::is_ready(&self.cluster, id)).await;
        self.cluster.run.check(ready.map_err(|error| format!("the cluster does not survive {event}: {error}")));
    }

    /// The second process has its own port, so only the lock of the directory can stop it.
    async fn start_twice(&mut self) {
        let cluster = self.cluster.clone();
        let id = self.pick(&cluster.those(Member::is_healthy));
        self.on(id).note("start a second process on");
        let mut config = member::config(&cluster, id);
        config.listen = Some(format!("{}:7401", cluster.name(id)));
        let process = cluster.run.start(cluster.machine(id));
        let open: BoxFuture<bool> = Box::pin(async move { S::open(&cluster, id, config, None).await.is_ok() });
        if process.run(open).await == Some(true) {
            self.cluster.run.fail(format!("two processes share a directory: on {}", self.cluster.name(id)));
        }
        process.terminate().await;
    }

    /// The copy is from the same incarnation. All peers were connected when the member went on.
    async fn return_to_recent_copy(&mut self) {
        let cluster = self.cluster.clone();
        let members = cluster.those(Member::is_healthy);
        self.id = self.pick(&members);
        // In a larger ring of Dynamo, a node need not store anything of its writes.
        let is_replaceable = members.len() == 3 && cluster.size() < S::ADDRESSES.unwrap_or(MACHINES / 4);
        if !is_replaceable || !cluster.service.can_change_members() || !S::tolerates_loss(&cluster, self.id) {
            return;
        }
        let copy = self.copy_volume(self.id);
        self.must_serve(&members, "a healthy cluster").await;
        // Peers hear of its position with each keepalive, and record it once a second.
        sleep(Duration::from_secs(3)).await;
        self.note("bring back a recent copy of");
        self.member(|member| member.return_to(copy));
        if self.one_in(2) {
            members.iter().for_each(|id| self.on(*id).cut_power());
        }
    }

    /// One of three members is down while another is replaced. It returns when only the new one is left.
    async fn miss_changes(&mut self) {
        let cluster = self.cluster.clone();
        let mut members = cluster.those(Member::is_healthy);
        self.random.shuffle(&mut members);
        let [absent, replaced, last] = members[..] else { return };
        let [absent, replaced, last] = [absent, replaced, last].map(|id| self.on(id));
        let new = cluster.size();
        if S::ADDRESSES.is_some() || cluster.service.is_orchestrated() || !self.grow() {
            return;
        }
        absent.stay_down();
        let has_happened = |id, event: fn(&mut Member<S::Handle>) -> bool| {
            let result = cluster.member(id, |member| if event(member) { Ok(()) } else { Err(member.obstacle.clone()) });
            async { result }
        };
        let added = within(FAILOVER, || has_happened(new, |member| member.is_added)).await;
        replaced.shrink();
        let removed = within(FAILOVER, || has_happened(replaced.id, |member| member.is_removed)).await;
        cluster.run.check(added.and(removed).map_err(|error| format!("a majority cannot change the members: {error}")));
        self.must_serve(&[last.id, new], "a new majority").await;
        replaced.stay_down();
        last.stay_down();
        absent.member(|member| member.stays_down = false);
        self.must_serve(&[absent.id, new], "a member that has missed changes").await;
        last.member(|member| member.stays_down = false);
    }

    pub async fn must_serve(&self, members: &[usize], subject: &str) {
        let served = within(FAILOVER, || self.cluster.probe(members)).await;
        self.cluster.run.check(served.map_err(|error| format!("{subject} does not serve: {error}")));
    }

    pub async fn must_recover(&self, event: &str) {
        let recovered = self.cluster.recover().await;
        self.cluster.run.check(recovered.map_err(|error| format!("the cluster does not survive {event}: {error}")));
    }
}
