//! Replicas of a list of numbers, which began in postcard.

use super::fixtures::{Case, MIGRATION};
use crate::cluster::{self, Command, free_address, push};
use crate::on_disk::Stored;
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use synod::runtime::replica::{Engine, MemoryStateMachine, Replica, Replicated};

#[derive(Default, Serialize, Deserialize)]
struct List(Vec<u64>);

impl MemoryStateMachine for List {
    type Command = u64;
    type Output = ();
    type Query = ();
    type Answer = Vec<u64>;

    fn apply(&mut self, _: u64, number: u64) {
        self.0.push(number);
    }

    fn query(&self, (): ()) -> Vec<u64> {
        self.0.clone()
    }
}

/// Three replicas in postcard, which d3515266 was configured to use. With `log_bytes(4096)`, the number 0 was pushed in
/// a session, and then 1 to 41. 11b429ca pushed 42 to 47 on the directories of 5302dc45, before, between and after the
/// restarts of its conversion.
pub async fn cluster(case: Case, count: u64) {
    let fixture = case.copy(3);
    for (next, encoding) in (count..).zip(MIGRATION) {
        let mut replicas = Vec::new();
        for id in 0..3 {
            replicas.push(Replicated::open(List::default(), fixture.options(id, encoding)).await.unwrap());
        }
        replicas[0].propose(next).await.unwrap();
        for replica in &replicas {
            assert_eq!(replica.read(()).await.unwrap(), Vec::from_iter(0..=next));
        }
        for replica in &replicas {
            replica.shutdown().await.unwrap();
        }
    }
}

/// The backup of such a cluster, after its last command.
pub async fn backup(case: Case, count: u64) {
    let fixture = case.copy(1);
    for next in count..count + 2 {
        let replica = Replicated::open(List::default(), fixture.restoring()).await.unwrap();
        assert_eq!(replica.read(()).await.unwrap(), Vec::from_iter(0..next));
        replica.propose(next).await.unwrap();
        replica.shutdown().await.unwrap();
    }
}

/// The only replica of a cluster, with `log_bytes(4096)`, so it has a snapshot and a log after it. With Raft, a learner
/// was added and removed. Then the numbers 0 to 41 were pushed. A machine on disk had flushed 40 of them.
pub async fn single(case: Case, engine: Engine, is_on_disk: bool) {
    let fixture = case.copy(1);
    for ((next, flushed), encoding) in [(42, 40), (43, 43), (44, 44)].into_iter().zip(MIGRATION) {
        let options = fixture.options(0, encoding).engine(engine);
        let replica = if is_on_disk {
            let machine = Stored(cluster::List((0..flushed).collect()), Arc::default());
            Replica::open_on_disk(machine, options).await.unwrap()
        } else {
            Replica::open(cluster::List::default(), options).await.unwrap()
        };
        assert_eq!(replica.read(Command::List).await.unwrap(), Vec::from_iter(0..next));
        assert_eq!(replica.propose(push(next)).await.unwrap(), [next + 1]);
        if engine == Engine::Raft {
            let error = replica.add_learner(1, free_address()).await.unwrap_err();
            assert!(error.to_string().contains("replica 1 was removed"), "{error}");
        }
        replica.shutdown().await.unwrap();
    }
}
