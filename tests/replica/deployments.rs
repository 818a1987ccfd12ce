//! A release with another `apply`, its rollback, and replicas whose states differ.

use serde::{Deserialize, Serialize};
use std::collections::{HashMap, HashSet};
use std::sync::atomic::{AtomicI64, Ordering::Relaxed};
use std::time::Duration;
use synod::runtime::Encoding;
use synod::runtime::replica::{Context, Engine, Error, MemoryStateMachine, Options, Replicated, Sandbox, Upgrade};
use tokio::time::{sleep, timeout};

#[derive(Serialize, Deserialize)]
enum Command {
    Add(i64),
    /// The second release charges a fee of 1.
    Pay(i64),
    /// Likewise, but only once its version is in effect.
    PayVersioned(i64),
    /// Depends on state that a snapshot omits.
    AddCount,
    AddRandom,
}

use Command::*;

#[derive(Default, Serialize, Deserialize)]
struct Old {
    balance: i64,
    history: HashMap<u64, HashSet<u64>>,
    #[serde(skip)]
    count: i64,
}

#[derive(Default, Serialize, Deserialize)]
struct New {
    balance: i64,
    history: HashMap<u64, HashSet<u64>>,
    #[serde(default)]
    operations: i64,
}

impl MemoryStateMachine for Old {
    type Command = Command;
    type Output = i64;
    type Query = ();
    type Answer = i64;

    fn apply(&mut self, index: u64, command: Command) -> i64 {
        static UNIQUE: AtomicI64 = AtomicI64::new(0);
        self.history.entry(index % 7).or_default().insert(index);
        self.count += 1;
        self.balance += match command {
            Add(amount) => amount,
            Pay(amount) | PayVersioned(amount) => -amount,
            AddCount => self.count,
            AddRandom => UNIQUE.fetch_add(1, Relaxed),
        };
        self.balance
    }

    fn query(&self, (): ()) -> i64 {
        self.balance
    }
}

impl MemoryStateMachine for New {
    type Command = Command;
    type Output = i64;
    type Query = ();
    type Answer = (i64, i64);

    fn apply_with(&mut self, context: &Context, command: Command) -> i64 {
        self.operations += 1;
        self.balance += match command {
            Add(amount) => amount,
            Pay(amount) => -amount - 1,
            PayVersioned(amount) => -amount - i64::from(context.version()),
            AddCount | AddRandom => 0,
        };
        self.balance
    }

    fn query(&self, (): ()) -> (i64, i64) {
        (self.balance, self.operations)
    }
}

async fn old(options: Options) -> Replicated<Old> {
    Replicated::open(Old::default(), options).await.unwrap()
}

async fn new(options: Options) -> Replicated<New> {
    let up = |Old { balance, history, .. }| New { balance, history, operations: 0 };
    Replicated::open(New::default(), options.upgrade(Upgrade::to(1).snapshots(up))).await.unwrap()
}

async fn found(options: &dyn Fn(usize) -> Options) -> [Replicated<Old>; 3] {
    let replicas = [old(options(0)).await, old(options(1)).await, old(options(2)).await];
    replicas[0].propose(Add(1000)).await.unwrap();
    replicas
}

async fn read_all<M: MemoryStateMachine<Query = ()>>(replicas: &[Replicated<M>]) -> Vec<M::Answer> {
    let mut answers = Vec::new();
    for replica in replicas {
        answers.push(replica.read(()).await.unwrap());
    }
    answers
}

async fn assert_diverges(replica: &Replicated<Old>) {
    let error = timeout(Duration::from_secs(12), replica.stopped()).await.unwrap();
    assert!(matches!(error, Error::Diverged(_)), "{error}");
}

#[tokio::test(start_paused = true)]
async fn a_rolling_upgrade_keeps_what_the_old_program_acknowledged_also_on_a_later_member() {
    for (engine, encoding) in [(Engine::Raft, Encoding::Cbor), (Engine::MultiPaxos, Encoding::Postcard)] {
        let sandbox = Sandbox::new(3);
        let options = |id| sandbox.options(id).engine(engine).encoding(encoding);
        let (before, mut after) = (found(&options).await, Vec::new());
        for id in 0..3 {
            before[2].propose(Pay(10)).await.unwrap();
            before[id].shutdown().await.unwrap();
            after.push(new(options(id)).await);
        }
        assert_eq!(after[2].propose(Pay(10)).await.unwrap(), 959);
        assert_eq!(read_all(&after).await, [(959, 1); 3]);
        if engine == Engine::Raft {
            let options = Options::new(sandbox.directory(3), 0, [sandbox.address(3)]);
            let later = sandbox.run(3, new(options.join_through([sandbox.address(0)]))).await;
            assert_eq!(later.propose(Add(1)).await.unwrap(), 960);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_versioned_apply_keeps_every_effect_through_crashes() {
    let sandbox = Sandbox::new(3);
    let (before, mut after) = (found(&|id| sandbox.options(id)).await, Vec::new());
    for (id, expected) in [980, 960, 939].into_iter().enumerate() {
        before[id].propose(PayVersioned(10)).await.unwrap();
        sandbox.crash(&before[id]).await;
        after.push(new(sandbox.options(id)).await);
        assert_eq!(after[id].propose(PayVersioned(10)).await.unwrap(), expected);
    }
    sandbox.crash(&after[0]).await;
    after[0] = new(sandbox.options(0)).await;
    let answers = read_all(&after).await;
    assert_eq!(answers, [(939, answers[0].1); 3]);
}

#[tokio::test(start_paused = true)]
async fn an_idle_replica_with_a_small_state_replays_nothing_after_a_crash() {
    let sandbox = Sandbox::new(1);
    let before = old(sandbox.options(0)).await;
    before.propose(Pay(10)).await.unwrap();
    sleep(Duration::from_secs(3)).await;
    sandbox.crash(&before).await;
    assert_eq!(new(sandbox.options(0)).await.read(()).await.unwrap(), (-10, 0));
}

#[tokio::test(start_paused = true)]
async fn a_new_cluster_begins_with_the_version_of_its_founders() {
    let sandbox = Sandbox::new(2);
    let (first, _second) = (new(sandbox.options(0)).await, new(sandbox.options(1)).await);
    assert_eq!(first.propose(PayVersioned(10)).await.unwrap(), -11);
}

#[tokio::test(start_paused = true)]
async fn an_upgraded_majority_serves_an_old_replica_and_is_rolled_back() {
    let sandbox = Sandbox::new(3);
    let options = |id| sandbox.options(id).log_bytes(4096);
    for replica in found(&options).await {
        replica.shutdown().await.unwrap();
    }
    let canaries = [new(options(0)).await, new(options(1)).await];
    for _ in 0..200 {
        canaries[0].propose(Add(1)).await.unwrap();
    }
    let lagging = old(options(2)).await;
    assert_eq!(lagging.read(()).await.unwrap(), 1200);
    canaries[0].shutdown().await.unwrap();
    sandbox.crash(&canaries[1]).await;
    assert_eq!(read_all(&[old(options(0)).await, old(options(1)).await]).await, [1200; 2]);
}

#[tokio::test(start_paused = true)]
async fn an_undeclared_change_that_the_peers_reject_is_rolled_back() {
    let sandbox = Sandbox::new(3);
    let options = |id| sandbox.options(id).log_bytes(4096);
    let replicas = found(&options).await;
    for _ in 0..20 {
        replicas[2].propose(Add(1)).await.unwrap();
    }
    sandbox.crash(&replicas[2]).await;
    let canary = Replicated::open(New::default(), options(2)).await.unwrap();
    assert!(canary.read(()).await.unwrap_err().to_string().contains("encodes version 0 differently"));
    canary.shutdown().await.unwrap();
    assert_eq!(old(options(2)).await.read(()).await.unwrap(), 1020);
}

#[tokio::test(start_paused = true)]
async fn a_replica_that_differs_stops_under_load_and_a_restart_repairs_it() {
    for engine in [Engine::Raft, Engine::MultiPaxos] {
        let sandbox = Sandbox::new(3);
        let options = |id| sandbox.options(id).engine(engine);
        let mut replicas = found(&options).await;
        replicas[0].shutdown().await.unwrap();
        replicas[0] = old(options(0)).await;
        replicas[1].propose(AddCount).await.unwrap();
        let load = async {
            while replicas[1].propose(Add(0)).await.is_ok() {
                sleep(Duration::from_millis(50)).await;
            }
        };
        tokio::select! {
            () = assert_diverges(&replicas[0]) => {}
            () = load => panic!("the majority has stopped"),
        }
        replicas[0] = old(options(0)).await;
        assert_eq!(replicas[0].propose(Add(1)).await.unwrap(), 1003);
        sleep(Duration::from_secs(12)).await;
        assert_eq!(read_all(&replicas).await, [1003; 3]);
        assert!(replicas.iter().all(|replica| replica.status().borrow().state_differs.is_empty()));
    }
}

#[tokio::test(start_paused = true)]
async fn if_all_states_differ_one_counts_unless_the_comparison_is_off() {
    let sandbox = Sandbox::new(3);
    let mut replicas = found(&|id| sandbox.options(id)).await;
    let balance = replicas[0].propose(AddRandom).await.unwrap();
    tokio::join!(assert_diverges(&replicas[1]), assert_diverges(&replicas[2]));
    assert_eq!(replicas[0].status().borrow().state_differs, [1, 2].into());
    replicas[1] = old(sandbox.options(1)).await;
    replicas[2] = old(sandbox.options(2).compare_states(false)).await;
    sleep(Duration::from_secs(12)).await;
    let balances = read_all(&replicas).await;
    assert!(balances[..2] == [balance; 2] && balances[2] != balance, "{balances:?}");
}
