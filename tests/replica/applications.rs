//! Applications with mistakes.

use crate::cluster::{Cluster, Command, bounded, push, simulated};
use serde::{Deserialize, Serialize};
use std::time::Duration;
use synod::consensus::raft::StateMachine;
use synod::runtime::replica::{Engine, Error, Replica};

on_both_engines!(simulated; a_query_that_panics_fails_only_that_call);

async fn a_query_that_panics_fails_only_that_call(engine: Engine) {
    let cluster = Cluster::new(engine).started().await;
    for id in 0..3 {
        let error = cluster[id].read(Command::Panic).await.unwrap_err();
        assert!(matches!(&error, Error::QueryPanicked(message) if message == "as requested"), "{error}");
        assert_eq!(cluster[id].propose(push(7)).await.unwrap(), [id as u64 + 1]);
    }
}

/// A counter whose snapshots take a second.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Large(u64);

impl StateMachine for Large {
    type Command = ();
    type Output = ();
    type Part = u64;

    fn apply(&mut self, (): &()) {
        self.0 += 1;
    }

    fn snapshot(&self) -> Vec<u64> {
        std::thread::sleep(Duration::from_secs(self.0.min(1)));
        vec![self.0]
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p u64>) {
        self.0 = parts.sum();
    }
}

/// On a loaded machine some attempts time out, but without the extension all would.
#[tokio::test]
async fn a_snapshot_may_take_longer_than_the_timeout() {
    bounded(async {
        let cluster = Cluster::of_one(Engine::Raft);
        let options = cluster.options(0).timeout(Duration::from_millis(400));
        let replica = Replica::open(Large(0), options).await.unwrap();
        while replica.propose(()).await.is_err() {}
        let index = loop {
            if let Ok(index) = replica.snapshot().await {
                break index;
            }
        };
        assert_eq!(index, replica.read_stale(()).await.unwrap().0);
    })
    .await
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
struct Unreadable {
    #[serde(skip_deserializing)]
    count: u64,
}

impl StateMachine for Unreadable {
    type Command = String;
    type Output = u64;
    type Part = Self;

    fn apply(&mut self, _: &String) -> u64 {
        self.count += 1;
        self.count
    }

    fn snapshot(&self) -> Vec<Self> {
        vec![self.clone()]
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p Self>) {
        parts.for_each(|part| self.clone_from(part));
    }
}

#[tokio::test(start_paused = true)]
async fn a_state_that_cannot_be_read_back_fails_its_snapshots_and_loses_nothing() {
    simulated(async {
        let cluster = Cluster::of_one(Engine::Raft);
        for counts in [1..50, 50..100] {
            let replica = Replica::open(Unreadable::default(), cluster.options(0).log_bytes(4096)).await.unwrap();
            for count in counts {
                assert_eq!(replica.propose("x".repeat(500)).await.unwrap(), count);
            }
            for result in [replica.snapshot().await, replica.backup(cluster.path(9)).await] {
                assert!(result.unwrap_err().to_string().contains("would deserialize to a different value"));
            }
            replica.shutdown().await.unwrap();
        }
    })
    .await
}
