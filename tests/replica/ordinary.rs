//! An ordinary machine, mostly in a sandbox under a paused clock.

use crate::cluster::{Cluster, bounded, until_some};
use serde::{Deserialize, Serialize};
use std::collections::HashMap;
use std::time::Duration;
use synod::runtime::replica::{Engine, Error, MemoryStateMachine, Options, Replicated, Role, Sandbox, Session};
use tokio::time::{sleep, timeout};

/// The sum of each name, and the indices of all commands.
#[derive(Default, Serialize, Deserialize)]
pub struct Sums(pub HashMap<String, f64>, pub Vec<u64>);

#[derive(Serialize, Deserialize)]
pub struct Add(String, f64);

/// Neither `Clone` nor serializable.
#[derive(Debug, PartialEq)]
pub struct Sum(pub f64);

pub type Query = fn(&Sums) -> f64;

impl MemoryStateMachine for Sums {
    type Command = Add;
    type Output = Sum;
    type Query = Query;
    type Answer = f64;

    fn apply(&mut self, index: u64, Add(name, amount): Add) -> Sum {
        self.1.push(index);
        Sum(*self.0.entry(name).and_modify(|sum| *sum += amount).or_insert(amount))
    }

    fn query(&self, query: Query) -> f64 {
        query(self)
    }
}

pub fn add(amount: f64) -> Add {
    Add("a".into(), amount)
}

pub fn total(sums: &Sums) -> f64 {
    assert!(sums.1.iter().copied().eq(1..=sums.1.len() as u64), "the indices have a gap");
    sums.0.values().sum()
}

pub async fn open(options: Options) -> Replicated<Sums> {
    Replicated::open(Sums::default(), options).await.unwrap()
}

async fn three(options: impl Fn(usize) -> Options) -> [Replicated<Sums>; 3] {
    let replicas: [_; 3] = tokio::join!(open(options(0)), open(options(1)), open(options(2))).into();
    for replica in &replicas {
        settled(replica).await;
    }
    replicas
}

pub async fn settled(replica: &Replicated<Sums>) -> f64 {
    loop {
        match replica.read(total).await {
            Err(Error::Unavailable(_)) => {}
            total => return total.unwrap(),
        }
    }
}

async fn leader(replicas: &[Replicated<Sums>]) -> usize {
    until_some(|| replicas.iter().position(|replica| replica.status().borrow().role == Role::Leader)).await
}

#[tokio::test(start_paused = true)]
async fn a_sandbox_has_partitions_crashes_and_snapshot_transfers() {
    for engine in [Engine::Raft, Engine::MultiPaxos] {
        let sandbox = Sandbox::new(3);
        let options = |id| sandbox.options(id).engine(engine).log_bytes(8192);
        let replicas = three(options).await;
        let (cut, other) = (leader(&replicas).await, (leader(&replicas).await + 1) % 3);
        assert_eq!(replicas[cut].propose_indexed(add(0.5)).await.unwrap(), (1, Sum(0.5)));
        assert!(matches!(Replicated::open(Sums::default(), options(cut)).await, Err(Error::Invalid(_))));

        sandbox.partition([cut]);
        assert!(matches!(replicas[cut].read(total).await, Err(Error::Unavailable(_))));
        for name in 0..400 {
            replicas[other].propose(Add(name.to_string(), 1.0)).await.unwrap();
        }
        assert_eq!(replicas[cut].read_stale(total).await.unwrap(), (1, 0.5));
        let mut stream = replicas[cut].applied();
        sandbox.heal();
        assert_eq!(settled(&replicas[cut]).await, 400.5);
        assert!(stream.next().await.unwrap().is_err(), "a snapshot has replaced the commands");

        replicas[other].propose(add(2.0)).await.unwrap();
        for replica in &replicas {
            sandbox.crash(replica).await;
        }
        for replica in &three(options).await {
            assert_eq!(replica.read_indexed(total).await.unwrap(), (402, 402.5));
        }
    }
}

#[tokio::test(start_paused = true)]
async fn the_status_and_the_metrics_show_roles_indices_and_lag() {
    let recorder = metrics_util::debugging::DebuggingRecorder::new();
    let _guard = metrics::set_default_local_recorder(&recorder);
    let sandbox = Sandbox::new(3);
    let replicas = three(|id| sandbox.options(id)).await;
    let leader = leader(&replicas).await;
    let [current, behind] = [(leader + 1) % 3, (leader + 2) % 3];
    sandbox.partition([behind]);
    for _ in 0..5 {
        replicas[leader].propose(add(1.0)).await.unwrap();
    }
    let status = replicas[leader].status().wait_for(|status| status.applied_index == 5).await.unwrap().clone();
    assert_eq!(status.follower_lag, [(current, 0), (behind, 5)].into());
    assert_eq!((status.leader, status.committed_index), (Some(leader), 5));
    assert!(status.term > 0 && status.last_log_index > 5 && status.committed_log_index == status.last_log_index);
    let gauges = recorder.snapshotter().snapshot().into_vec();
    let lags = gauges.iter().filter(|(key, ..)| key.key().name() == "synod_replica_follower_lag");
    let five = metrics_util::debugging::DebugValue::Gauge(5.0.into());
    assert_eq!(lags.filter(|(.., value)| *value == five).count(), 1);

    replicas[leader].add_learner(current, format!("replica-{current}:1")).await.unwrap_err();
    sandbox.heal();
    replicas[leader].add_learner(current, format!("replica-{current}:1")).await.unwrap();
    replicas[current].status().wait_for(|status| status.role == Role::Learner).await.unwrap();
    replicas[current].shutdown().await.unwrap();
    assert_eq!(replicas[current].status().borrow().role, Role::Stopped);
}

#[tokio::test(start_paused = true)]
async fn an_idle_leader_shows_the_time_since_the_last_contact() {
    let recorder = metrics_util::debugging::DebuggingRecorder::new();
    let _guard = metrics::set_default_local_recorder(&recorder);
    for engine in [Engine::Raft, Engine::MultiPaxos] {
        let sandbox = Sandbox::new(3);
        let replicas = three(|id| sandbox.options(id).engine(engine)).await;
        let leader = leader(&replicas).await;
        let [live, dead] = [(leader + 1) % 3, (leader + 2) % 3];
        sandbox.crash(&replicas[dead]).await;
        sleep(Duration::from_millis(12_500)).await;
        let contacts = |id: usize| replicas[id].status().borrow().last_contact.clone();
        assert_eq!(contacts(leader), [(live, Duration::ZERO), (dead, Duration::from_secs(12))].into(), "{engine:?}");
        assert_eq!(contacts(live), [(leader, Duration::ZERO)].into());
        assert_eq!((replicas[dead].leader(), replicas[dead].status().borrow().role), (None, Role::Stopped));
        let gauges = recorder.snapshotter().snapshot().into_vec();
        let mut silences = gauges.iter().filter(|(key, ..)| key.key().name() == "synod_replica_last_contact_seconds");
        assert!(silences.any(|(.., value)| *value == metrics_util::debugging::DebugValue::Gauge(12.0.into())));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_sandbox_works_on_the_real_clock_with_a_blocked_machine_and_real_backups() {
    static RELEASED: std::sync::OnceLock<()> = std::sync::OnceLock::new();
    let (sandbox, directory) = (Sandbox::new(3), tempfile::tempdir().unwrap());
    let (file, long) = (directory.path().join("backup"), Duration::from_secs(300));
    let replicas = three(|id| sandbox.options(id).timeout(long)).await;
    let blocked = replicas[0].read_stale(|sums| {
        RELEASED.wait();
        total(sums)
    });
    let others = async {
        replicas[1].propose(add(1.0)).await.unwrap();
        RELEASED.set(()).unwrap();
    };
    assert_eq!(tokio::join!(blocked, others).0.unwrap(), (0, 0.0));
    replicas[0].backup(&file).await.unwrap();
    let restored = Replicated::open(Sums::default(), Sandbox::new(1).options(0).timeout(long).restore(file)).await;
    assert_eq!(restored.unwrap().read(total).await.unwrap(), 1.0);
}

#[tokio::test]
async fn a_blocked_machine_does_not_stall_consensus() {
    static RELEASED: std::sync::OnceLock<()> = std::sync::OnceLock::new();
    bounded(async {
        let cluster = Cluster::new(Engine::Raft);
        let replicas = three(|id| cluster.options(id)).await;
        let leader = leader(&replicas).await;
        let blocked = replicas[leader].read_stale(|sums| {
            RELEASED.wait();
            total(sums)
        });
        let others = async {
            for sum in 1..=20 {
                assert_eq!(replicas[(leader + 1) % 3].propose(add(1.0)).await.unwrap(), Sum(sum.into()));
            }
            assert!(timeout(Duration::from_millis(200), replicas[leader].read(total)).await.is_err());
            RELEASED.set(()).unwrap();
        };
        assert_eq!(tokio::join!(biased; blocked, others).0.unwrap(), (0, 0.0));
        assert!(matches!(replicas[leader].read(|_| panic!("as requested")).await, Err(Error::QueryPanicked(_))));
        assert_eq!(settled(&replicas[leader]).await, 20.0);
    })
    .await
}

#[tokio::test]
async fn the_journal_survives_a_torn_end_and_its_loss_is_detected() {
    bounded(async {
        let mut cluster = Cluster::of_one(Engine::Raft);
        cluster.log_bytes = 4096;
        let (replica, file) = (open(cluster.options(0)).await, cluster.path(0).join("replica.state"));
        // The journal also takes snapshots by itself, so the file may have just shrunk.
        let (mut count, before) = (0, 2 * 4096);
        while count < 105 || file.metadata().unwrap().len() < before {
            replica.propose(add(1.0)).await.unwrap();
            count += 1;
        }
        assert_eq!(replica.snapshot().await.unwrap(), count);
        assert!(file.metadata().unwrap().len() < before, "the snapshot replaces the commands");
        replica.propose(add(1.0)).await.unwrap();
        replica.shutdown().await.unwrap();

        let whole = std::fs::read(&file).unwrap();
        for torn in [whole[..whole.len() - 1].to_vec(), [&whole[..], &[0; 100]].concat()] {
            std::fs::write(&file, torn).unwrap();
            let replica = open(cluster.options(0)).await;
            assert_eq!(settled(&replica).await, count as f64 + 1.0);
            replica.shutdown().await.unwrap();
        }
        std::fs::write(&file, &whole[..100]).unwrap();
        let error = Replicated::open(Sums::default(), cluster.options(0)).await.unwrap_err().to_string();
        assert!(error.contains("replica.state: it is truncated or damaged"), "{error}");
        std::fs::remove_file(&file).unwrap();
        assert!(matches!(open(cluster.options(0)).await.stopped().await, Error::LostState(_)));
    })
    .await
}

/// The futures can be spawned.
const _: () = {
    fn sendable<T: Send>(_: T) {}
    let _ = |replica: Replicated<Sums>, mut session: Session, options: Options| {
        sendable((replica.read(total), replica.propose(add(1.0)), replica.backup("file"), replica.snapshot()));
        sendable((replica.open_session(), replica.propose_once(&mut session, add(1.0))));
        sendable(Replicated::open(Sums::default(), options));
    };
};
