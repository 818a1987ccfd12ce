//! State machines on disk. The disk is simulated, so that it can fail, hang, and lose what was not flushed.

use crate::cluster::{Cluster, Command, List, bounded, push, until_some};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::SeqCst};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use synod::consensus::raft::StateMachine;
use synod::runtime::replica::{DiskStateMachine, Engine, Error, MachineError, Outcome, Replica};

on_both_engines!(
    a_follower_catches_up_while_commands_go_on,
    unflushed_commands_survive_compaction_and_a_failure,
    a_slow_machine_does_not_pile_up_commands,
    a_leader_whose_machine_hangs_is_replaced,
    a_machine_that_is_ahead_of_the_cluster_is_refused,
);

#[derive(Default)]
pub struct Disk {
    durable: Mutex<List>,
    is_broken: AtomicBool,
    /// While this is set, `apply` and `restore` block.
    hangs: AtomicBool,
    restores: AtomicU64,
    snapshots: AtomicU64,
    snapshot_time: Mutex<Duration>,
}

impl Disk {
    fn work(&self) -> Result<(), MachineError> {
        while self.hangs.load(SeqCst) && !self.is_broken.load(SeqCst) {
            std::thread::sleep(Duration::from_millis(5));
        }
        self.check()
    }

    fn check(&self) -> Result<(), MachineError> {
        if self.is_broken.load(SeqCst) { Err("the disk is broken".into()) } else { Ok(()) }
    }
}

/// A list whose length is the applied index.
pub struct Stored(pub List, pub Arc<Disk>);

impl DiskStateMachine for Stored {
    type Command = Command;
    type Output = Vec<u64>;
    type Part = (u64, String);

    fn applied(&self) -> Result<u64, MachineError> {
        Ok(self.0.0.len() as u64)
    }

    fn apply(&mut self, index: u64, command: Command) -> Result<Vec<u64>, MachineError> {
        self.1.work()?;
        // The indices jump after a restore.
        assert!(index == self.applied()? + 1 || index > 1 << 32);
        Ok(self.0.apply(&command))
    }

    fn flush(&mut self) -> Result<(), MachineError> {
        self.1.check()?;
        self.1.durable.lock().unwrap().clone_from(&self.0);
        Ok(())
    }

    fn read(&self, query: Command) -> Result<Vec<u64>, MachineError> {
        Ok(self.0.read(&query))
    }

    fn snapshot(&self) -> Result<Box<dyn Iterator<Item = Result<Self::Part, MachineError>>>, MachineError> {
        self.1.snapshots.fetch_add(1, SeqCst);
        std::thread::sleep(*self.1.snapshot_time.lock().unwrap());
        Ok(Box::new(self.0.snapshot().into_iter().map(|number| Ok((number, "x".repeat(100))))))
    }

    fn restore(
        &mut self,
        _: u64,
        parts: impl Iterator<Item = Result<Self::Part, MachineError>>,
    ) -> Result<(), MachineError> {
        self.1.restores.fetch_add(1, SeqCst);
        self.1.work()?;
        self.0 = List(parts.map(|part| Ok(part?.0)).collect::<Result<_, MachineError>>()?);
        Ok(())
    }
}

async fn start(cluster: &mut Cluster, id: usize, disk: &Arc<Disk>) {
    let machine = Stored(disk.durable.lock().unwrap().clone(), disk.clone());
    let replica = Replica::open_on_disk(machine, cluster.options(id)).await.unwrap();
    cluster.replicas.insert(id, replica);
}

async fn started(engine: Engine) -> (Cluster, [Arc<Disk>; 3]) {
    let (mut cluster, disks) = (Cluster::new(engine), <[Arc<Disk>; 3]>::default());
    cluster.log_bytes = 16 << 10;
    for (id, disk) in disks.iter().enumerate() {
        start(&mut cluster, id, disk).await;
    }
    for id in 0..3 {
        cluster.list(id).await;
    }
    (cluster, disks)
}

/// Returns a cluster whose replica 2 is down, and behind the compacted log.
async fn left_behind(engine: Engine) -> (Cluster, [Arc<Disk>; 3]) {
    let (mut cluster, disks) = started(engine).await;
    cluster.stop(2).await;
    cluster.fill(0, 0..200, 1000).await;
    // What the transport has queued for the follower is lost too.
    cluster.stop_all().await;
    start(&mut cluster, 0, &disks[0]).await;
    start(&mut cluster, 1, &disks[1]).await;
    cluster.list(0).await;
    (cluster, disks)
}

/// Returns a cluster whose replica 2 hangs at the beginning of a snapshot.
async fn restoring(engine: Engine) -> (Cluster, [Arc<Disk>; 3]) {
    let (mut cluster, disks) = left_behind(engine).await;
    start(&mut cluster, 2, &disks[2]).await;
    disks[2].hangs.store(true, SeqCst);
    until_some(|| (disks[2].restores.load(SeqCst) > 0).then_some(())).await;
    (cluster, disks)
}

async fn a_follower_catches_up_while_commands_go_on(engine: Engine) {
    let (cluster, disks) = restoring(engine).await;
    // More than the log keeps. A candidate of Multi-Paxos that needs a snapshot would hold these up.
    let proposals = cluster.propose(0, 200..300, 1000);
    if engine == Engine::Raft {
        until_some(|| disks[..2].iter().all(|disk| disk.durable.lock().unwrap().0.len() == 300).then_some(())).await;
    }
    disks[2].hangs.store(false, SeqCst);
    proposals.join_all().await;
    assert_eq!(cluster.list(2).await, Vec::from_iter(0..300));
    assert!(engine != Engine::Raft || disks[2].restores.load(SeqCst) == 1, "the commands follow the snapshot");
    assert_eq!(cluster[2].propose(push(300)).await.unwrap(), [301]);
}

#[tokio::test]
async fn an_interrupted_snapshot_transfer_restarts() {
    bounded(async {
        let (mut cluster, disks) = restoring(Engine::Raft).await;
        for id in [0, 1] {
            cluster.stop(id).await;
            start(&mut cluster, id, &disks[id]).await;
        }
        disks[2].hangs.store(false, SeqCst);
        assert_eq!(cluster.list(2).await, Vec::from_iter(0..200));
        assert!(disks[2].restores.load(SeqCst) > 1);
    })
    .await
}

/// All machines fail before they flush, so only the logs have the last commands.
async fn unflushed_commands_survive_compaction_and_a_failure(engine: Engine) {
    let (mut cluster, disks) = started(engine).await;
    for round in 0..4 {
        let end = (round + 1) * 100;
        cluster.fill(0, end - 100..end - 1, 30).await;
        // The others must stay up until replica 0 has learned that the command is committed.
        disks[0].is_broken.store(true, SeqCst);
        let error = cluster[0].propose(push(end - 1)).await.unwrap_err();
        disks.iter().for_each(|disk| disk.is_broken.store(true, SeqCst));
        assert!(error.to_string().contains("the disk is broken"), "{error}");
        for replica in std::mem::take(&mut cluster.replicas).into_values() {
            assert!(matches!(replica.shutdown().await, Err(Error::Machine(_))));
        }
        for (id, disk) in disks.iter().enumerate() {
            disk.is_broken.store(false, SeqCst);
            start(&mut cluster, id, disk).await;
        }
        if !cluster.list(0).await.contains(&(end - 1)) {
            cluster[0].propose(push(end - 1)).await.unwrap();
        } else {
            assert_eq!(error.outcome(), Outcome::Unknown);
        }
        for id in 0..3 {
            assert_eq!(cluster.list(id).await, Vec::from_iter(0..end));
        }
    }
}

async fn a_slow_machine_does_not_pile_up_commands(engine: Engine) {
    let (cluster, disks) = started(engine).await;
    let leader = cluster.leader().await;
    let slow = (leader + 1) % 3;
    disks[slow].hangs.store(true, SeqCst);
    let mut proposals = cluster.propose(leader, 0..300, 1000);
    // The slow replica could win an election, and would then hold up the others.
    until_some(|| {
        while proposals.try_join_next().is_some() {}
        (proposals.is_empty() || cluster[leader].leader() != Some(leader)).then_some(())
    })
    .await;
    let was_left_behind = proposals.is_empty();
    disks[slow].hangs.store(false, SeqCst);
    proposals.join_all().await;
    assert_eq!(cluster.list(slow).await, Vec::from_iter(0..300));
    assert!(!was_left_behind || disks[slow].restores.load(SeqCst) > 0, "it kept all commands in memory");
}

#[tokio::test]
async fn a_machine_without_its_log_or_a_log_without_its_machine_is_refused() {
    bounded(async {
        let (mut cluster, disks) = started(Engine::Raft).await;
        cluster.fill(0, 0..100, 1000).await;
        cluster.stop_all().await;
        start(&mut cluster, 0, &Arc::default()).await;
        assert!(matches!(cluster[0].stopped().await, Error::LostState(_)));
        std::fs::remove_dir_all(cluster.path(0)).unwrap();
        let machine = Stored(disks[0].durable.lock().unwrap().clone(), disks[0].clone());
        assert!(matches!(Replica::open_on_disk(machine, cluster.options(0)).await, Err(Error::LostState(_))));
    })
    .await
}

async fn a_leader_whose_machine_hangs_is_replaced(engine: Engine) {
    let (cluster, disks) = started(engine).await;
    let hung = cluster.leader().await;
    disks[hung].hangs.store(true, SeqCst);
    cluster.fill((hung + 1) % 3, 0..100, 1000).await;
    disks[hung].hangs.store(false, SeqCst);
    assert_eq!(cluster.list(hung).await, Vec::from_iter(0..100));
}

/// The logs have gone back to a backup, and the machines have not.
async fn a_machine_that_is_ahead_of_the_cluster_is_refused(engine: Engine) {
    let mut cluster = Cluster::of_one(engine);
    let disk = Arc::<Disk>::default();
    start(&mut cluster, 0, &disk).await;
    cluster.fill(0, 0..3, 0).await;
    cluster.stop(0).await;
    disk.durable.lock().unwrap().0.push(3);
    start(&mut cluster, 0, &disk).await;
    let error = cluster[0].propose(push(4)).await.unwrap_err();
    assert!(matches!(&error, Error::LostState(why) if why.contains("applied 4 commands")), "{error}");
}

#[tokio::test]
async fn a_query_that_panics_fails_only_that_call() {
    let mut cluster = Cluster::of_one(Engine::Raft);
    start(&mut cluster, 0, &Arc::default()).await;
    assert!(matches!(cluster[0].read(Command::Panic).await, Err(Error::QueryPanicked(_))));
    assert_eq!(cluster[0].propose(push(7)).await.unwrap(), [1]);
}

#[tokio::test]
async fn a_slow_snapshot_is_awaited() {
    bounded(async {
        let (mut cluster, disks) = left_behind(Engine::Raft).await;
        disks.iter().for_each(|disk| *disk.snapshot_time.lock().unwrap() = Duration::from_secs(16));
        start(&mut cluster, 2, &disks[2]).await;
        assert_eq!(cluster.list(2).await, Vec::from_iter(0..200));
        assert!(disks.iter().all(|disk| disk.snapshots.load(SeqCst) <= 1));
    })
    .await
}
