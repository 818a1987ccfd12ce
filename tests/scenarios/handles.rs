//! One table of the host's protections, for each handle that runs in a sandbox.

use crate::machines::Chain;
use std::time::Duration;
use synod::crdt::or_set::{Edit, OrSet};
use synod::replication::dynamo::{Context, Dynamo};
use synod::runtime::replica::{Engine, Options, Replicated, Sandbox};
use synod::runtime::{Config, crdt, dynamo};
use tokio::time::{sleep, timeout};

const SETTLE: Duration = Duration::from_secs(5);

#[derive(Clone, Copy, Debug)]
enum Kind {
    Replica(Engine),
    Set,
    Dynamo,
}

const KINDS: [Kind; 4] = [Kind::Replica(Engine::Raft), Kind::Replica(Engine::MultiPaxos), Kind::Set, Kind::Dynamo];

enum Handle {
    Replica(Replicated<Chain>),
    Set(crdt::Replica<OrSet<u64>>),
    Dynamo(dynamo::Client<usize, u64>),
}

macro_rules! on_any {
    ($handle:expr, $inner:ident => $call:expr) => {
        match $handle {
            Handle::Replica($inner) => $call,
            Handle::Set($inner) => $call,
            Handle::Dynamo($inner) => $call,
        }
    };
}

impl Handle {
    async fn writes(&self, value: u64) -> bool {
        let write = async {
            match self {
                Handle::Replica(replica) => replica.propose((value, String::new())).await.is_ok(),
                Handle::Set(set) => set.edit(Edit::Add(value)).await.is_ok(),
                Handle::Dynamo(node) => node.put(0, value, Context::default()).await.is_ok(),
            }
        };
        timeout(SETTLE, write).await.unwrap_or(false)
    }

    async fn shutdown(&self) {
        on_any!(self, it => it.shutdown().await.unwrap())
    }

    async fn failure(&self) -> Option<String> {
        timeout(Duration::from_secs(1), async { on_any!(self, it => it.stopped().await.to_string()) }).await.ok()
    }
}

/// Machines 0 to 2 have one cluster, and 3 to 5 another of the same name.
async fn open(
    sandbox: &Sandbox,
    kind: Kind,
    machine: usize,
    adjust: impl FnOnce(&mut Config),
) -> Result<Handle, String> {
    let mut config = Config::new(machine % 3, (0..3).map(|id| sandbox.address(machine / 3 * 3 + id)));
    adjust(&mut config);
    let directory = sandbox.directory(machine);
    let open = async move {
        Ok::<_, Box<dyn std::error::Error + Send + Sync>>(match kind {
            Kind::Replica(engine) => {
                let options = Options::from_config(directory, config).engine(engine);
                Handle::Replica(Replicated::open(Chain::default(), options).await?)
            }
            Kind::Set => Handle::Set(crdt::Replica::open(OrSet::default(), config, directory).await?),
            Kind::Dynamo => {
                Handle::Dynamo(dynamo::Client::open(Dynamo::new(3, 0..3, (3, 2, 2))?, config, directory).await?)
            }
        })
    };
    sandbox.run(machine, open).await.map_err(|error| error.to_string())
}

async fn start(kind: Kind, machines: impl IntoIterator<Item = usize>) -> (Sandbox, Vec<Handle>) {
    let (sandbox, mut handles) = (Sandbox::new(3), Vec::new());
    for machine in machines {
        handles.push(open(&sandbox, kind, machine, |config| config.found = Some(true)).await.unwrap());
    }
    for (value, handle) in (0..).zip(&handles) {
        assert!(handle.writes(value).await, "{kind:?}");
    }
    sleep(SETTLE).await;
    (sandbox, handles)
}

#[track_caller]
fn assert_lost(kind: Kind, error: Option<String>) {
    assert!(error.as_ref().is_some_and(|error| error.contains("has lost")), "{kind:?}: {error:?}");
}

#[tokio::test(start_paused = true)]
async fn a_wiped_node_is_refused_by_its_peers_or_by_its_options() {
    for kind in KINDS {
        let (sandbox, handles) = start(kind, 0..3).await;
        let never_found = |config: &mut Config| config.found = Some(false);
        handles[0].shutdown().await;
        open(&sandbox, kind, 0, never_found).await.unwrap().shutdown().await;
        sandbox.wipe(0);
        assert_lost(kind, open(&sandbox, kind, 0, |_| {}).await.err());
        sandbox.partition([0]);
        assert_lost(kind, open(&sandbox, kind, 0, never_found).await.err());
        let wiped = open(&sandbox, kind, 0, |_| {}).await.unwrap();
        sandbox.heal();
        sleep(SETTLE).await;
        assert_lost(kind, wiped.failure().await);
        assert!(handles[1].writes(9).await, "{kind:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn nothing_is_acknowledged_into_deleted_files() {
    for kind in KINDS {
        let (sandbox, handles) = start(kind, 0..3).await;
        sandbox.wipe(0);
        sleep(Duration::from_secs(2)).await;
        assert!(!handles[0].writes(9).await, "{kind:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_mistyped_address_stops_neither_a_running_cluster_nor_a_new_node() {
    for (kind, is_new) in KINDS.into_iter().flat_map(|kind| [(kind, false), (kind, true)]) {
        let (sandbox, mut handles) = start(kind, 0..if is_new { 3 } else { 6 }).await;
        if is_new {
            handles.push(open(&sandbox, kind, 4, |_| {}).await.unwrap());
        }
        handles[0].shutdown().await;
        handles[0] = open(&sandbox, kind, 0, |config| config.addresses[1] = sandbox.address(4)).await.unwrap();
        sleep(SETTLE).await;
        for handle in &handles {
            assert_eq!(handle.failure().await, None, "{kind:?}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_foreign_set_at_a_spare_address_is_not_merged() {
    let (sandbox, mut handles) = start(Kind::Set, [0, 1, 4, 5]).await;
    handles[3].shutdown().await;
    handles[3] = open(&sandbox, Kind::Set, 5, |config| config.addresses[2] = sandbox.address(2)).await.unwrap();
    sleep(SETTLE).await;
    for (handle, elements) in handles.iter().zip([[0, 1], [0, 1], [2, 3], [2, 3]]) {
        assert_eq!(handle.failure().await, None);
        let Handle::Set(set) = handle else { unreachable!() };
        assert!(set.read().await.unwrap().iter().eq(&elements));
    }
}
