//! A member's machine: it restarts the process, and follows the remedy that an error names.

use super::cluster::{Cluster, MACHINES};
use super::mistakes::Mistake;
use super::replica::MACHINE;
use super::service::{Exit, Service};
use super::settings;
use crate::runtime::codec::Encoding;
use crate::runtime::env::simulated::{Faults, Process, disk::Image};
use crate::runtime::env::{fs, lock};
use crate::runtime::node::Config;
use crate::runtime::store::disk::sync_parent;
use std::io::ErrorKind;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::{Instant, sleep};

pub(super) struct Member<H> {
    pub process: Option<Process>,
    pub handle: Option<H>,
    pub is_wanted: bool,
    pub is_added: bool,
    pub is_removed: bool,
    /// Whether the operator has made it a learner or mistyped its address, and does not correct that yet.
    pub is_change_postponed: bool,
    /// Whether such a change may still be in effect, or take effect later.
    pub is_unconfirmed: bool,
    /// Whether the operator has ever mistyped its address while other faults went on.
    pub was_mistyped: bool,
    /// Whether it is no longer restarted.
    pub is_retired: bool,
    /// Whether its restart is postponed.
    pub stays_down: bool,
    /// Whether the operator has asked its present process to shut down.
    pub is_stopping: bool,
    pub has_served: bool,
    /// Whether it has lost its volume, and not served since. Only then may it report lost state.
    pub is_damaged: bool,
    /// The number of volumes that it has lost.
    pub losses: usize,
    pub is_old_copy: bool,
    /// The start during which a file was damaged, until the member has served after a later start.
    pub corrupted_in_start: Option<u64>,
    /// Whether its state was made to differ, and it has not noticed yet.
    pub is_diverged: bool,
    /// Whether it is started with the next release.
    pub is_upgraded: bool,
    pub was_upgraded: bool,
    /// Whether it was started with the next release, and has not served with the old one since.
    pub may_support_upgrade: bool,
    /// The number of times that another volume has taken the place of its own.
    pub new_volumes: usize,
    pub starts: u64,
    /// The time of the last start.
    pub started: Instant,
    /// The number of times that it has moved to another host name.
    pub moves: usize,
    /// Whether the operator has added the later members to the options of this founder.
    pub lists_everyone: bool,
    /// The last error of its addition or removal.
    pub obstacle: String,
    /// The last error with which it has stopped.
    pub last_error: String,
    /// What replaces its volume before the next start.
    next_volume: Option<Image>,
    /// The files that replace their namesakes before the next start.
    pub old_files: Image,
    /// What is mounted instead of its volume, during [`Mistake::Volume`] and [`Mistake::EarlierVolume`].
    pub wrong_volume: Option<Image>,
    pub mistake: Option<Mistake>,
}

impl<H> Member<H> {
    pub fn new(is_founder: bool) -> Self {
        Member {
            process: None,
            handle: None,
            is_wanted: true,
            is_added: is_founder,
            is_removed: false,
            is_change_postponed: false,
            is_unconfirmed: false,
            was_mistyped: false,
            is_retired: false,
            stays_down: false,
            is_stopping: false,
            has_served: false,
            is_damaged: false,
            losses: 0,
            is_old_copy: false,
            corrupted_in_start: None,
            is_diverged: false,
            is_upgraded: false,
            was_upgraded: false,
            may_support_upgrade: false,
            new_volumes: 0,
            starts: 0,
            started: Instant::now(),
            moves: 0,
            lists_everyone: false,
            obstacle: String::new(),
            last_error: String::new(),
            next_volume: None,
            old_files: Image::new(),
            wrong_volume: None,
            mistake: None,
        }
    }

    pub fn is_healthy(&self) -> bool {
        self.is_wanted && self.is_added && !self.is_unconfirmed && self.is_intact()
    }

    /// Returns whether its volume has everything that it has stored.
    pub fn is_intact(&self) -> bool {
        !self.is_damaged && self.corrupted_in_start.is_none()
    }

    /// Returns whether it runs on old data. It may then answer wrongly, until a peer reaches it.
    pub fn is_stale(&self) -> bool {
        self.is_old_copy || self.mistake == Some(Mistake::EarlierVolume)
    }

    pub fn kill(&mut self) {
        self.handle = None;
        if let Some(process) = &self.process {
            process.kill();
        }
    }

    pub fn replace_volume(&mut self, image: Image) {
        self.lose_volume();
        self.next_volume = Some(image);
        self.is_old_copy = false;
        self.kill();
    }

    pub fn return_to(&mut self, copy: Image) {
        self.replace_volume(copy);
        self.is_old_copy = true;
    }

    pub fn lose_volume(&mut self) {
        self.is_damaged = true;
        self.losses += 1;
        self.corrupted_in_start = None;
    }
}

pub(super) async fn supervise<S: Service>(cluster: Arc<Cluster<S>>, id: usize) {
    let run = &cluster.run;
    let machine = cluster.machine(id);
    loop {
        sleep(run.world.up_to(Duration::from_secs([1, 1, 2, 8][run.world.below(4)]))).await;
        if run.world.faults(machine, Faults::take_power_loss) {
            run.world.lose_power(machine);
        }
        for (path, bytes) in cluster.member(id, |member| std::mem::take(&mut member.old_files)) {
            lock(&run.world.disk).put(machine, &path, bytes);
        }
        if let Some(image) = cluster.member(id, |member| member.next_volume.take()) {
            cluster.note_admission(id);
            cluster.member(id, |member| member.new_volumes += 1);
            lock(&run.world.disk).replace(machine, image);
        }
        if cluster.member(id, |member| member.is_retired) {
            return;
        }
        if !cluster.member(id, |member| member.stays_down) {
            run_process(&cluster, id).await;
        }
    }
}

async fn run_process<S: Service>(cluster: &Arc<Cluster<S>>, id: usize) {
    let disk = &cluster.run.world.disk;
    let machine = cluster.machine(id);
    let process = cluster.run.start(machine);
    let (mistake, wrong_volume) = cluster.member(id, |member| {
        member.process = Some(process.clone());
        member.starts += 1;
        member.started = Instant::now();
        member.is_stopping = false;
        member.wrong_volume.take_if(|_| !matches!(member.mistake, Some(Mistake::Volume | Mistake::EarlierVolume)));
        (member.mistake.clone(), member.wrong_volume.clone())
    });
    let own_volume = wrong_volume.map(|wrong| lock(disk).swap(machine, wrong));
    let exit = process.run(Box::pin(serve(cluster.clone(), id, mistake.clone()))).await;
    let exit = exit.filter(|_| !process.is_killed());
    if matches!(exit, Some(Exit::Stopped)) && !cluster.member(id, |member| member.is_stopping) {
        cluster.run.fail(format!("a healthy node stopped: {} has shut down by itself", cluster.name(id)));
    }
    let exit = exit.unwrap_or(Exit::Stopped);
    process.terminate().await;
    cluster.member(id, |member| member.handle = None);
    if let Some(own) = own_volume {
        let wrong = lock(disk).swap(machine, own);
        cluster.member(id, |member| member.wrong_volume = Some(wrong));
    }
    // What a process has stored before it reports an error must be durable too.
    if !matches!(exit, Exit::Stopped) && cluster.run.one_in(4) {
        cluster.run.note(format!("reboot {}", cluster.name(id)));
        cluster.run.world.faults(machine, Faults::cut_power);
    }
    on_exit(cluster, id, exit, mistake);
}

async fn serve<S: Service>(cluster: Arc<Cluster<S>>, id: usize, mistake: Option<Mistake>) -> Exit {
    let mut config = config(&cluster, id);
    if let Some(mistake) = &mistake {
        mistake.apply(&mut config);
    }
    match S::open(&cluster, id, config, mistake).await {
        Ok(handle) => {
            cluster.member(id, |member| {
                member.handle = Some(handle.clone());
                member.last_error.clear();
            });
            S::watch(&cluster, id, &handle).await
        }
        Err(exit) => exit,
    }
}

/// A founder keeps its first list. That of a later member may have removed members, and one that is only planned.
pub(super) fn config<S: Service>(cluster: &Cluster<S>, id: usize) -> Config {
    let founders = cluster.service.founders();
    let is_first_list = id < founders && !cluster.member(id, |member| member.lists_everyone);
    let listed = if is_first_list { founders } else { MACHINES.min(cluster.size() + cluster.run.world.below(2)) };
    let address =
        |other| if is_first_list && other != id { cluster.first_address(other) } else { cluster.address(other) };
    let mut config = Config::new(id, (0..S::ADDRESSES.unwrap_or(listed)).map(address));
    if id >= founders && S::ADDRESSES.is_none() && cluster.run.one_in(2) {
        let removed = cluster.those(|member| member.is_removed).into_iter().filter(|other| *other != id);
        removed.for_each(|other| config.addresses[other].clear());
    }
    settings::tune(&mut config);
    config.timers.scale /=
        1.0 + f64::from(cluster.run.world.faults(cluster.machine(id), |it| it.drift_percent)) / 100.0;
    // Later members are left to find out that the cluster uses postcard.
    config.encoding = cluster.run.encoding().filter(|encoding| id < founders || *encoding == Encoding::Cbor);
    config
}

fn on_exit<S: Service>(cluster: &Arc<Cluster<S>>, id: usize, exit: Exit, mistake: Option<Mistake>) {
    let run = &cluster.run;
    let name = cluster.name(id);
    let machine = cluster.machine(id);
    let (is_wanted, is_damaged, is_corrupt) =
        cluster.member(id, |member| (member.is_wanted, member.is_damaged, member.corrupted_in_start.is_some()));
    // A fault explains only the end of the process that it has hit.
    let started = cluster.member(id, |member| member.started);
    let has_failed = run.world.faults(machine, |faults| faults.failed_at >= Some(started));
    let was_full = run.world.faults(machine, |faults| faults.full_at >= Some(started));
    if let Exit::Failed(error) | Exit::LostState(error) | Exit::Unavailable(error) = &exit {
        cluster.member(id, |member| member.last_error.clone_from(error));
    }
    match exit {
        Exit::Stopped | Exit::Unavailable(_) => {}
        _ if mistake.as_ref().is_some_and(Mistake::may_be_refused) => {}
        Exit::Failed(error) if error.contains("if its ID was a mistake, empty") => {
            run.note(format!("empty the volume of {name}, as its error advises"));
            cluster.member(id, |member| member.replace_volume(Image::new()));
        }
        Exit::Failed(error) if error.contains("if an earlier attempt has filled it, delete its files") => {
            run.note(format!("delete the state machine of {name}, as its error advises"));
            let file = cluster.directory(id).with_file_name(MACHINE);
            fs::remove_file(&file).and_then(|()| sync_parent(&file)).expect("the operator's machine has no faults");
        }
        Exit::Removed if is_damaged && cluster.service.is_orchestrated() => {
            // The copy is of a replica that has been replaced since. Its error asks for an empty directory.
            if cluster.member(id, |member| member.is_old_copy) {
                replace(cluster, id, true);
            }
        }
        Exit::Removed if is_wanted => run.fail(format!("a healthy node stopped: {name} reports its removal")),
        Exit::Removed => cluster.member(id, |member| member.is_retired = true),
        Exit::Diverged(_) if cluster.member(id, |member| std::mem::take(&mut member.is_diverged)) => {
            run.note(format!("{name} reports that its state differs"));
        }
        Exit::Diverged(evidence) => run.fail(format!("a healthy node stopped: {name}: {evidence}")),
        Exit::Outdated(_) if cluster.service.may_need_next_release() => cluster.member(id, |it| it.is_upgraded = true),
        Exit::Failed(error) if was_full && error.contains(&ErrorKind::StorageFull.to_string()) => {}
        Exit::Failed(error) if has_failed && error.contains(Faults::DISK_ERROR) => {}
        Exit::Failed(error) | Exit::LostState(error) | Exit::Outdated(error) if is_corrupt => {
            run.note(format!("{name} reports the damage: {error}"));
            cluster.member(id, Member::lose_volume);
            replace(cluster, id, true);
        }
        Exit::Outdated(error) => run.fail(format!("a rollback failed: {name}: {error}")),
        Exit::Failed(error) => run.fail(format!("a node failed: {name}: {error}")),
        Exit::LostState(evidence) if !is_damaged => run.fail(format!("a healthy node stopped: {name}: {evidence}")),
        Exit::LostState(_) => {
            run.note(format!("{name} reports lost state"));
            replace(cluster, id, cluster.member(id, |member| member.is_old_copy));
        }
    }
}

/// Follows the manual for a member that has lost its storage.
fn replace<S: Service>(cluster: &Arc<Cluster<S>>, id: usize, has_data: bool) {
    let is_wanted = cluster.member(id, |member| member.is_wanted);
    if is_wanted && cluster.service.is_orchestrated() {
        if has_data {
            cluster.run.note(format!("empty the volume of {}", cluster.name(id)));
            cluster.member(id, |member| member.replace_volume(Image::new()));
        }
        return;
    }
    cluster.member(id, |member| {
        member.is_wanted = false;
        member.is_retired = true;
    });
    if is_wanted && cluster.service.can_change_members() && cluster.size() < S::ADDRESSES.unwrap_or(MACHINES) {
        cluster.run.note(format!("replace {} with {}", cluster.name(id), cluster.name(cluster.provision())));
    }
}
