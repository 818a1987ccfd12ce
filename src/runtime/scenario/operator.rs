//! Carries out a plan, and checks that the cluster recovers.

use super::aimed::Protocol;
use super::cluster::{Cluster, MACHINES};
use super::member::Member;
use super::plan::{Action, Exercise, Plan};
use super::run::Run;
use super::service::Service;
use crate::random::Random;
use crate::runtime::env::simulated::{Faults, tuning::any_magnitude};
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::{Instant, sleep, sleep_until};

const CLIENTS: usize = 3;

/// The longest duration of a fault that overlaps with others.
const FAULT: Duration = Duration::from_secs(12);

const MAX_MEMBERS: usize = 5;
const MAX_CLUSTERS: usize = 5;

pub(super) async fn operate<S: Service>(service: S, run: Arc<Run>, plan: Plan) {
    let start = Instant::now();
    let mut cluster = Cluster::found(&run, service, CLIENTS);
    let mut foreign = None;
    for step in plan.steps {
        sleep_until(start + step.time).await;
        let Some(target) = Target::choose(&cluster, step.seed) else { continue };
        match step.kind {
            Action::Rebuild if run.clusters() < MAX_CLUSTERS => {
                let Some(successor) = rebuild(&cluster).await else { continue };
                cluster = successor;
                if let Some(target) = Target::choose(&cluster, step.seed) {
                    cluster.start_step(target.perform(Action::AimAt(Protocol::Restore)));
                }
            }
            Action::ForeignCluster => {
                let foreign = foreign.get_or_insert_with(|| Cluster::found(&run, cluster.service.unrelated(), 1));
                foreign.start_step(target.misdirect(foreign.clone()));
            }
            action => cluster.start_step(target.perform(action)),
        }
    }
    cluster.finish_steps().await;
    run.end_faults();
    let mut verdict = cluster.recover().await;
    // Without that cause, the restarts would hide a cluster that is stuck.
    if verdict.is_err() && !cluster.those(|member| member.was_mistyped).is_empty() {
        cluster.edit_addresses();
        verdict = cluster.recover().await;
    }
    if verdict.is_err()
        && cluster.is_beyond_repair()
        && let Some(successor) = rebuild(&cluster).await
    {
        cluster = successor;
        verdict = cluster.recover().await;
    }
    run.check(verdict.map_err(|error| format!("the cluster does not recover: {error}")));
    if let Some(foreign) = foreign {
        foreign.finish_steps().await;
        run.check(foreign.finish().await.map_err(|error| format!("the foreign cluster does not recover: {error}")));
        foreign.stop().await;
    }
    for step in plan.exercises {
        let Some(mut target) = Target::choose(&cluster, step.seed) else { continue };
        if step.kind == Exercise::Restore {
            cluster = target.restore().await;
        } else {
            target.exercise(step.kind).await;
        }
        run.check(cluster.recover().await.map_err(|error| format!("the cluster does not recover: {error}")));
    }
    run.check(cluster.finish().await.map_err(|error| format!("the cluster does not converge: {error}")));
}

pub(super) async fn rebuild<S: Service>(cluster: &Cluster<S>) -> Option<Arc<Cluster<S>>> {
    let successor = S::successor(cluster)?;
    cluster.stop().await;
    Some(Cluster::found(&cluster.run, successor, CLIENTS))
}

/// The member that a step affects.
pub(super) struct Target<S: Service> {
    pub cluster: Arc<Cluster<S>>,
    pub id: usize,
    pub duration: Duration,
    pub random: Random,
}

impl<S: Service> Target<S> {
    /// Prefers the leader, whose faults have the most consequences.
    fn choose(cluster: &Arc<Cluster<S>>, seed: u64) -> Option<Self> {
        let mut random = Random::new(seed);
        let candidates = cluster.those(|member| !member.is_retired);
        let any = *candidates.get(random.below(candidates.len().max(1)))?;
        let prefers_leader = random.below(3) == 0;
        let id = cluster.leader().filter(|_| prefers_leader).map_or(any, |(id, _)| id);
        let duration = Duration::from_millis(random.below(FAULT.as_millis() as usize) as u64);
        Some(Target { cluster: cluster.clone(), id, duration, random })
    }

    /// Returns the same step for another member.
    pub fn on(&mut self, id: usize) -> Self {
        let random = Random::new(self.random.next_number());
        Target { cluster: self.cluster.clone(), id, duration: self.duration, random }
    }

    async fn perform(mut self, action: Action) {
        let cluster = self.cluster.clone();
        match action {
            Action::Restart => self.restart().await,
            Action::Kill => self.kill(),
            Action::PowerLoss => self.cut_power(),
            Action::PowerLossEverywhere => {
                for id in cluster.those(|member| !member.is_retired) {
                    self.on(id).cut_power();
                }
            }
            Action::CrashAtWrite => self.crash_at_write(),
            Action::CrashAtPacket => self.crash_at_packet(),
            Action::DiskError => self.fail_disk_operation(),
            Action::Impair(impairment) => self.impair_for_a_while(impairment).await,
            Action::ResetConnections => self.reset_connections(),
            Action::SilenceConnections => self.silence_connections(),
            Action::FlappingLink => self.flap_link().await,
            Action::FlappingDisk => self.flap_disk().await,
            Action::LateName => self.hide_name().await,
            Action::NewAddress => self.readdress().await,
            Action::Burst => self.burst(),
            Action::Grow => _ = self.grow(),
            Action::Shrink => self.shrink(),
            Action::Replace if self.grow() => self.shrink(),
            Action::Wipe if S::tolerates_loss(&cluster, self.id) => self.wipe_and_hide().await,
            Action::OldCopy => self.bring_back_old_copy().await,
            Action::WrongVolume => self.mount_wrong_volume().await,
            Action::Corrupt => self.corrupt(),
            Action::WrongOptions => self.use_wrong_options().await,
            Action::Deploy => S::deploy(&cluster, self.id, true).await,
            Action::RollBack => S::deploy(&cluster, self.id, false).await,
            Action::DeployEverywhere => self.deploy_everywhere().await,
            Action::Confirm => S::confirm(&mut self).await,
            Action::BackUp => S::back_up(&mut self).await,
            Action::InitAgain => cluster.init_again(self.id).await,
            Action::DateAhead => S::set_date_ahead(&mut self).await,
            Action::AimAt(protocol) => self.aim_at(protocol).await,
            Action::Maintain if self.one_in(3) => S::back_up(&mut self).await,
            Action::Maintain => S::maintain(&mut self).await,
            Action::Reconfigure => S::reconfigure(&mut self).await,
            Action::Replace | Action::Wipe | Action::ForeignCluster | Action::Rebuild => {}
        }
    }

    pub fn note(&self, event: &str) {
        self.cluster.run.note(format!("{event} {}", self.cluster.name(self.id)));
    }

    /// Notes the beginning of a fault, and waits for its end.
    pub async fn last(&self, event: &str) {
        self.cluster.run.note(format!("{event} {} for {:.1?}", self.cluster.name(self.id), self.duration));
        sleep(self.duration).await;
    }

    pub fn one_in(&mut self, odds: usize) -> bool {
        self.random.below(odds) == 0
    }

    pub fn pick<T: Clone>(&mut self, items: &[T]) -> T {
        items[self.random.below(items.len())].clone()
    }

    pub fn any_magnitude(&mut self, range: RangeInclusive<u64>) -> usize {
        any_magnitude(range, &mut self.random) as usize
    }

    pub fn machine(&self) -> usize {
        self.cluster.machine(self.id)
    }

    pub fn member<T>(&self, access: impl FnOnce(&mut Member<S::Handle>) -> T) -> T {
        self.cluster.member(self.id, access)
    }

    pub fn handle(&self) -> Option<S::Handle> {
        self.member(|member| member.handle.clone())
    }

    pub fn faults<T>(&self, access: impl FnOnce(&mut Faults) -> T) -> T {
        self.cluster.run.world.faults(self.machine(), access)
    }

    pub async fn restart(&self) {
        if self.handle().is_some() {
            self.note("restart");
            self.cluster.shut_down(self.id).await;
        }
    }

    pub fn burst(&mut self) {
        let wanted = self.any_magnitude(S::BURST_CALLS / 64..=S::BURST_CALLS);
        let calls = self.cluster.run.take_burst(wanted, S::BURST_CALLS as usize);
        if calls > 0 {
            self.cluster.run.note(format!("start {calls} clients at once"));
        }
        for _ in 0..calls {
            let cluster = self.cluster.clone();
            self.cluster.start_client(async move { cluster.take_turn().await });
        }
    }

    pub fn grow(&self) -> bool {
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

    pub fn shrink(&self) {
        let service = &self.cluster.service;
        let remaining = self.cluster.those(Member::is_healthy).into_iter().filter(|id| *id != self.id).count();
        // Under an orchestrator the founders are the contacts, and a member that has yet to join would return.
        let is_settled = self.id >= service.founders() && self.member(|member| member.is_healthy());
        let may_leave = is_settled || !service.is_orchestrated();
        if remaining >= S::MIN_MEMBERS && may_leave && service.can_change_members() {
            self.note("remove");
            self.member(|member| member.is_wanted = false);
        }
    }

    async fn deploy_everywhere(&self) {
        let cluster = &self.cluster;
        for id in cluster.those(|member| !member.is_retired) {
            S::deploy(cluster, id, true).await;
        }
        sleep(self.duration / 2).await;
        for id in (0..cluster.size()).filter(|_| cluster.run.one_in(2)) {
            S::deploy(cluster, id, false).await;
        }
    }
}
