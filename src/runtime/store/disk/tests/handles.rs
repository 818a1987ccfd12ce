//! The handles for services on a simulated disk that is full, or nearly so.

use super::START_BYTES;
use crate::runtime::Config;
use crate::runtime::crdt::Map;
use crate::runtime::env::lock;
use crate::runtime::env::simulated::{Process, World, disk};
use crate::runtime::replica::{Engine, MemoryStateMachine, Options, Replicated};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::{sleep, timeout};

const ADDRESSES: [&str; 1] = ["127.0.0.1:1"];

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
struct Texts(BTreeMap<usize, String>);

impl MemoryStateMachine for Texts {
    type Command = (usize, String);
    type Output = ();
    type Query = usize;
    type Answer = Option<String>;

    fn apply(&mut self, _: u64, (key, text): (usize, String)) {
        self.0.insert(key, text);
    }

    fn query(&self, key: usize) -> Option<String> {
        self.0.get(&key).cloned()
    }
}

#[derive(Clone, Copy, Debug)]
enum Kind {
    Replica(Engine),
    Crdt,
}

const KINDS: [Kind; 3] = [Kind::Replica(Engine::Raft), Kind::Replica(Engine::MultiPaxos), Kind::Crdt];

enum Handle {
    Replica(Replicated<Texts>),
    Crdt(Map<usize, String>),
}

/// The only node of a cluster.
struct Service {
    process: Process,
    handle: Handle,
}

impl Service {
    async fn open(world: &Arc<World>, kind: Kind) -> Self {
        let directory = disk::volume(0).join("data");
        let open = async move {
            match kind {
                Kind::Replica(engine) => {
                    let options = Options::new(directory, 0, ADDRESSES).engine(engine);
                    Handle::Replica(Replicated::open(Texts::default(), options).await.expect("it starts"))
                }
                Kind::Crdt => {
                    let opened = Map::open(Default::default(), Config::new(0, ADDRESSES), directory).await;
                    Handle::Crdt(opened.expect("it starts"))
                }
            }
        };
        let process = Process::start(world, 0);
        let handle = process.run(Box::pin(open)).await.expect("it is not killed");
        Service { process, handle }
    }

    /// Returns whether the write was acknowledged.
    async fn put(&self, key: usize, text: &str) -> bool {
        match &self.handle {
            Handle::Replica(replica) => replica.propose((key, text.into())).await.is_ok(),
            Handle::Crdt(map) => map.insert(key, text.into()).await.is_ok(),
        }
    }

    async fn get(&self, key: usize) -> Option<String> {
        match &self.handle {
            Handle::Replica(replica) => replica.read(key).await.expect("it serves"),
            Handle::Crdt(map) => map.get(&key).await.expect("it serves"),
        }
    }

    async fn lose_power(self) {
        self.process.terminate().await;
        self.process.world().lose_power(0);
        assert_eq!(self.process.world().failure.get(), None);
    }
}

fn new_world() -> Arc<World> {
    let world = World::scripted();
    lock(&world.disk).mount(0);
    world
}

#[tokio::test(start_paused = true)]
async fn a_service_resumes_after_its_syncs_have_reported_a_full_disk() {
    for kind in KINDS {
        // The longer text goes to the database instead of the log.
        for text in ["x".repeat(10), "x".repeat(300_000)] {
            let world = new_world();
            let service = Service::open(&world, kind).await;
            assert!(service.put(0, "before").await);

            world.faults(0, |faults| faults.is_full_at_sync = true);
            let acknowledged = timeout(Duration::from_secs(2), service.put(1, &text)).await;
            assert_ne!(acknowledged, Ok(true), "{kind:?}");
            world.faults(0, |faults| faults.is_full_at_sync = false);
            sleep(Duration::from_secs(30)).await;
            assert!(service.put(2, "after").await, "{kind:?}");
            let uncertain = service.get(1).await;

            service.lose_power().await;
            let service = Service::open(&world, kind).await;
            assert_eq!(service.get(0).await.as_deref(), Some("before"), "{kind:?}");
            assert!(service.get(1).await == uncertain, "{kind:?}");
            assert_eq!(service.get(2).await.as_deref(), Some("after"), "{kind:?}");
            service.lose_power().await;
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_service_with_a_long_log_starts_on_a_nearly_full_disk() {
    for kind in KINDS {
        let world = new_world();
        let service = Service::open(&world, kind).await;
        let text = |number: usize| format!("{number:50000}");
        for number in 0..40 {
            assert!(service.put(number, &text(number)).await);
        }
        service.lose_power().await;

        world.faults(0, |faults| faults.free_bytes = Some(START_BYTES));
        let service = Service::open(&world, kind).await;
        assert!(service.get(39).await == Some(text(39)), "{kind:?}");
        assert!(service.put(40, "after").await, "{kind:?}");
        service.lose_power().await;
    }
}
