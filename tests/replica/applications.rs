//! Applications with mistakes.

use crate::cluster::{Cluster, Command, bounded, push};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use std::marker::PhantomData;
use std::time::Duration;
use synod::consensus::raft::StateMachine;
use synod::event::Data;
use synod::runtime::replica::{Engine, Error, Replica};

on_both_engines!(a_query_that_panics_fails_only_that_call);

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

/// Counts commands of type `C`. Its snapshot has a default `P` for each.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Count<C, P>(usize, PhantomData<(C, P)>);

impl<C: Data, P: Data + Default> StateMachine for Count<C, P> {
    type Command = C;
    type Output = usize;
    type Part = P;

    fn apply(&mut self, _: &C) -> usize {
        self.0 += 1;
        self.0
    }

    fn snapshot(&self) -> Vec<P> {
        vec![P::default(); self.0]
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p P>) {
        self.0 = parts.count();
    }
}

async fn open<C, P>(cluster: &Cluster) -> Result<Replica<C, usize>, Error>
where
    C: Data + Default + Serialize + DeserializeOwned,
    P: Data + Default + Serialize + DeserializeOwned,
{
    Replica::open(Count::<C, P>::default(), cluster.options(0)).await
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
struct Unreadable {
    #[serde(default, skip_serializing_if = "Option::is_none")]
    email: Option<String>,
}

#[tokio::test]
async fn a_replica_stops_before_it_writes_an_unreadable_snapshot_or_ignores_a_field() {
    bounded(async {
        let mut cluster = Cluster::of_one(Engine::Raft);
        cluster.log_bytes = 4096;
        let mistaken = open::<(u8, u8), Unreadable>(&cluster).await.unwrap();
        let mut acknowledged = 0;
        let error = loop {
            match mistaken.propose((1, 2)).await {
                Ok(count) => acknowledged = count,
                Err(error) => break error,
            }
        };
        assert!(acknowledged > 0 && error.to_string().contains("skip_serializing_if"), "{error}");
        mistaken.shutdown().await.unwrap_err();

        let error = match open::<u8, Option<String>>(&cluster).await {
            Ok(older) => older.stopped().await,
            Err(error) => error,
        };
        assert!(error.to_string().contains("the encoding of version 0 has changed"), "{error}");

        let corrected = open::<(u8, u8), Option<String>>(&cluster).await.unwrap();
        assert!(corrected.propose((1, 2)).await.unwrap() > acknowledged);
    })
    .await
}
