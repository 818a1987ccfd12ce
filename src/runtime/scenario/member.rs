//! A member's machine: it restarts the process, and follows the remedy that an error names.

use super::cluster::{Cluster, MACHINES};
use super::service::{Exit, Service};
use super::settings;
use crate::runtime::env::lock;
use crate::runtime::env::simulated::{Process, disk::Image};
use crate::runtime::{Config, Encoding};
use std::io::ErrorKind;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::sleep;

pub(super) struct Member<H> {
    pub process: Option<Process>,
    pub handle: Option<H>,
    pub is_wanted: bool,
    pub is_added: bool,
    pub is_removed: bool,
    /// Whether it is no longer restarted.
    pub is_retired: bool,
    has_opened: bool,
    pub has_served: bool,
    /// Whether its volume was wiped or replaced. Only then may it report lost state.
    pub is_damaged: bool,
    pub is_old_copy: bool,
    /// Whether it is started with the next release.
    pub is_upgraded: bool,
    pub was_upgraded: bool,
    pub starts: u64,
    /// The last error of its addition or removal.
    pub obstacle: String,
    /// What replaces its volume before the next start.
    pub next_volume: Option<Image>,
    pub mistake: Option<Mistake>,
}

/// A mistake in the options, until the operator corrects it.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Mistake {
    ClusterName,
    Engine,
    /// A later member is started like a founder.
    NoJoin,
    /// The peer with this ID has the address of another cluster's node.
    Address(usize, String),
}

impl<H> Member<H> {
    pub fn new(is_founder: bool) -> Self {
        Member {
            process: None,
            handle: None,
            is_wanted: true,
            is_added: is_founder,
            is_removed: false,
            is_retired: false,
            has_opened: false,
            has_served: false,
            is_damaged: false,
            is_old_copy: false,
            is_upgraded: false,
            was_upgraded: false,
            starts: 0,
            obstacle: String::new(),
            next_volume: None,
            mistake: None,
        }
    }

    pub fn is_healthy(&self) -> bool {
        self.is_wanted && self.is_added && !self.is_damaged
    }

    pub fn kill(&mut self) {
        self.process.iter().for_each(Process::kill);
    }
}

pub(super) async fn supervise<S: Service>(cluster: Arc<Cluster<S>>, id: usize) {
    let (run, machine) = (&cluster.run, cluster.machine(id));
    loop {
        sleep(run.world.up_to(Duration::from_secs([1, 1, 2, 8][run.world.below(4)]))).await;
        if run.world.faults(machine, |it| it.crash_after_writes.is_none() && std::mem::take(&mut it.loses_power)) {
            run.world.lose_power(machine);
        }
        if let Some(image) = cluster.member(id, |member| member.next_volume.take()) {
            lock(&run.world.disk).replace(machine, image);
        }
        if cluster.member(id, |member| member.is_retired) {
            return;
        }
        let (process, mistake) = (run.start(machine), cluster.member(id, |member| member.mistake.clone()));
        cluster.member(id, |member| (member.process, member.starts) = (Some(process.clone()), member.starts + 1));
        let exit = process.run(Box::pin(serve(cluster.clone(), id, mistake.clone()))).await;
        let exit = exit.filter(|_| !process.is_killed()).unwrap_or(Exit::Stopped);
        process.terminate().await;
        cluster.member(id, |member| member.handle = None);
        on_exit(&cluster, id, exit, mistake);
    }
}

async fn serve<S: Service>(cluster: Arc<Cluster<S>>, id: usize, mistake: Option<Mistake>) -> Exit {
    match S::open(&cluster, config(&cluster, id, mistake.as_ref()), mistake).await {
        Ok(handle) => {
            cluster.member(id, |member| (member.handle, member.has_opened) = (Some(handle.clone()), true));
            S::stopped(&handle).await
        }
        Err(exit) => exit,
    }
}

/// A founder keeps its first list. That of a later member may have removed members, and one that is only planned.
fn config<S: Service>(cluster: &Cluster<S>, id: usize, mistake: Option<&Mistake>) -> Config {
    let founders = cluster.service.founders();
    let listed = if id < founders { founders } else { MACHINES.min(cluster.size() + cluster.run.world.below(2)) };
    let mut config = Config::new(id, (0..S::ADDRESSES.unwrap_or(listed)).map(|id| cluster.address(id)));
    if id >= founders && S::ADDRESSES.is_none() && cluster.run.one_in(2) {
        let removed = cluster.those(|member| member.is_removed).into_iter().filter(|other| *other != id);
        removed.for_each(|other| config.addresses[other].clear());
    }
    settings::tune(&mut config);
    config.found = cluster.service.declares_first_start().then(|| !cluster.member(id, |member| member.has_opened));
    // Later members are left to find out that the cluster uses postcard.
    config.encoding = cluster.run.encoding().filter(|encoding| id < founders || *encoding == Encoding::Cbor);
    match mistake {
        Some(Mistake::ClusterName) => config.cluster = format!("mistyped-{id}"),
        Some(Mistake::Address(peer, address)) => config.addresses[*peer].clone_from(address),
        _ => {}
    }
    config
}

fn on_exit<S: Service>(cluster: &Arc<Cluster<S>>, id: usize, exit: Exit, mistake: Option<Mistake>) {
    let (run, name) = (&cluster.run, cluster.name(id));
    let (is_wanted, is_damaged) = cluster.member(id, |member| (member.is_wanted, member.is_damaged));
    match exit {
        Exit::Stopped => {}
        Exit::Removed | Exit::LostState(_) if is_damaged && cluster.service.is_orchestrated() => {}
        Exit::Removed if is_wanted => run.fail(format!("a healthy node stopped: {name} reports its removal")),
        Exit::Removed => cluster.member(id, |member| member.is_retired = true),
        Exit::Failed(error) if mistake.is_some() || error.contains(&ErrorKind::StorageFull.to_string()) => {}
        Exit::Outdated(_) if cluster.service.may_need_next_release() => cluster.member(id, |it| it.is_upgraded = true),
        Exit::Outdated(error) => run.fail(format!("a rollback failed: {name}: {error}")),
        Exit::Failed(error) => run.fail(format!("a node failed: {name}: {error}")),
        Exit::LostState(evidence) if !is_damaged => run.fail(format!("a healthy node stopped: {name}: {evidence}")),
        Exit::LostState(_) => {
            run.note(format!("{name} reports lost state"));
            cluster.member(id, |member| (member.is_wanted, member.is_retired) = (false, true));
            if is_wanted && cluster.service.can_change_members() && cluster.size() < S::ADDRESSES.unwrap_or(MACHINES) {
                run.note(format!("replace {name} with {}", cluster.name(cluster.provision())));
            }
        }
    }
}
