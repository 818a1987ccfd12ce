//! One table of the host's protections, for each durable handle.
//!
//! The clients of Spanner and GFS need the real clock, so the table runs their servers without writes.

mod admission;
mod items;
mod settings;
mod values;

use crate::chain::Chain;
use items::{Item, Items, detailed, item};
use std::num::NonZeroU16;
use std::time::Duration;
use synod::consensus::pbft::Pbft;
use synod::consensus::replicated_log::{Indication, Request};
use synod::crdt::or_set::OrSet;
use synod::quorum::Byzantine;
use synod::replication::dynamo::{Context, Dynamo};
use synod::runtime::replica::{Engine, Options, Replicated, Sandbox};
use synod::runtime::{Config, clock::ClockSource, commit, crdt, dynamo, gfs, map_reduce, pbft, spanner};
use synod::signature::Ed25519;
use tokio::sync::Mutex;
use tokio::time::{sleep, timeout};

const SETTLE: Duration = Duration::from_secs(5);

#[derive(Clone, Copy, Debug)]
enum Kind {
    Replica(Engine),
    Set,
    Dynamo,
    Pbft,
    Spanner,
    Gfs,
    Commit,
    PaxosCommit,
    MapReduce,
}

const KINDS: [Kind; 9] = [
    Kind::Replica(Engine::Raft),
    Kind::Replica(Engine::MultiPaxos),
    Kind::Set,
    Kind::Dynamo,
    Kind::Pbft,
    Kind::Spanner,
    Kind::Gfs,
    Kind::Commit,
    Kind::MapReduce,
];

/// A difference in the settings on which all nodes must agree.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Change {
    None,
    InitialValue,
    /// The number of founders or replicas.
    Members(usize),
    Quorums(usize, usize, usize),
    Strict,
    Tokens,
    /// The algorithm's own name for the cluster.
    Name,
    /// This replica has another key.
    Key(u8),
    Lease,
    Lifetime,
    /// A setting that may only rise is higher.
    Raised,
}

enum Handle {
    Replica(Replicated<Chain>),
    Set(crdt::Replica<OrSet<Item>>),
    Dynamo(dynamo::Client<Item, Item>),
    Pbft(synod::runtime::Handle<Request<Item>, Indication<(u64, Option<u64>)>>),
    Spanner(spanner::Server),
    Gfs(Mutex<Option<gfs::Server>>),
    Commit(synod::runtime::Handle<synod::commit::Request, synod::commit::Indication>),
    MapReduce(map_reduce::ProcessHandle),
}

macro_rules! on_any {
    ($handle:expr, $inner:ident => $call:expr, $gfs:ident => $on_gfs:expr) => {
        match $handle {
            Handle::Replica($inner) => $call,
            Handle::Set($inner) => $call,
            Handle::Dynamo($inner) => $call,
            Handle::Pbft($inner) => $call,
            Handle::Spanner($inner) => $call,
            Handle::Commit($inner) => $call,
            Handle::MapReduce($inner) => $call,
            Handle::Gfs(server) => {
                let mut $gfs = server.lock().await;
                $on_gfs
            }
        }
    };
}

impl Handle {
    async fn serves(&self, value: u64) -> bool {
        let write = async {
            match self {
                Handle::Replica(replica) => replica.propose((value, String::new())).await.is_ok(),
                Handle::Set(set) => set.add(item(value)).await.is_ok(),
                Handle::Dynamo(node) => node.put(item(0), item(value), Context::default()).await.is_ok(),
                Handle::Pbft(node) => {
                    let request = Request::Propose { number: value, command: item(value) };
                    matches!(node.call(request, Request::is_answered_by).await, Ok(Indication::Applied { .. }))
                }
                _ => self.failure().await.is_none(),
            }
        };
        timeout(SETTLE, write).await.unwrap_or(false)
    }

    /// The servers of Spanner and GFS have no `ready`, so of those only the leader counts.
    async fn is_admitted(&self) -> bool {
        match self {
            Handle::Spanner(server) => {
                sleep(SETTLE).await;
                server.is_leader()
            }
            Handle::Gfs(server) => {
                sleep(SETTLE).await;
                server.lock().await.as_ref().unwrap().is_leader()
            }
            _ => self.obstacle().await.is_none(),
        }
    }

    async fn obstacle(&self) -> Option<String> {
        match self {
            Handle::Replica(it) => it.ready().await.err().map(|error| error.to_string()),
            Handle::Set(it) => it.ready().await.err().map(|error| error.to_string()),
            Handle::Dynamo(it) => it.ready().await.err().map(|error| error.to_string()),
            Handle::Pbft(it) => it.ready().await.err().map(|error| error.to_string()),
            Handle::Commit(it) => it.ready().await.err().map(|error| error.to_string()),
            Handle::MapReduce(it) => it.ready().await.err().map(|error| error.to_string()),
            Handle::Spanner(_) | Handle::Gfs(_) => None,
        }
    }

    async fn elements(&self) -> Vec<Item> {
        let Handle::Set(set) = self else { panic!("it is no set") };
        set.read().await.unwrap().iter().cloned().collect()
    }

    async fn shutdown(&self) {
        on_any!(self, it => it.shutdown().await.unwrap(), it => it.take().unwrap().shutdown().await.unwrap())
    }

    async fn failure(&self) -> Option<String> {
        let stopped = async {
            on_any!(self, it => it.stopped().await.to_string(), it => it.as_mut().unwrap().stopped().await.to_string())
        };
        timeout(Duration::from_secs(1), stopped).await.ok()
    }
}

fn initial_items(change: Change) -> Vec<Item> {
    if change == Change::InitialValue { vec![detailed(1234, 5678)] } else { Vec::new() }
}

fn dynamo_node(change: Change) -> Dynamo<Item, Item> {
    let processes = if change == Change::Raised { 8 } else { 4 };
    let founders = if let Change::Members(founders) = change { founders } else { 3 };
    let quorums = if let Change::Quorums(n, r, w) = change { (n, r, w) } else { (3, 2, 2) };
    let node = Dynamo::new(processes, 0..founders, quorums).unwrap();
    match change {
        Change::Strict => node.strict(),
        Change::Tokens => node.virtual_nodes(NonZeroU16::MIN),
        Change::Name => node.cluster("other"),
        _ => node,
    }
}

fn pbft_process(id: usize, change: Change) -> Pbft<Items, Ed25519> {
    let secret = |id: u8| [if change == Change::Key(id) { 100 } else { id }; 32];
    let context = if change == Change::Name { "other" } else { "test" };
    let keys = Ed25519::new(context, &secret(id as u8), [0, 1, 2].map(|id| Ed25519::public_key(&secret(id))));
    let replicas = if let Change::Members(replicas) = change { replicas } else { 3 };
    let process = Pbft::new(Byzantine::new(replicas, 0).unwrap(), Items(initial_items(change)), keys);
    process.checkpoint_interval(if change == Change::Raised { 4 } else { 2 })
}

fn layout(change: Change) -> synod::transaction::spanner::Config<Item> {
    let layout = synod::transaction::spanner::Config::new(1, 3, |_: &Item| 0).unwrap();
    match change {
        Change::Lease => layout.clocks(Duration::from_secs(2), Duration::from_millis(250)).unwrap(),
        Change::Lifetime => layout.expiry(Duration::from_secs(20), Duration::from_secs(60)).unwrap(),
        _ => layout,
    }
}

fn clock() -> ClockSource {
    ClockSource::system(Duration::from_millis(2))
}

/// Machines 0 to 2 have one cluster, and 3 to 5 another of the same name.
async fn open(
    sandbox: &Sandbox,
    kind: Kind,
    machine: usize,
    adjust: impl FnOnce(&mut Config),
) -> Result<Handle, String> {
    open_changed(sandbox, kind, machine, Change::None, adjust).await
}

async fn open_changed(
    sandbox: &Sandbox,
    kind: Kind,
    machine: usize,
    change: Change,
    adjust: impl FnOnce(&mut Config),
) -> Result<Handle, String> {
    let mut config = Config::new(machine % 3, (0..3).map(|id| sandbox.address(machine / 3 * 3 + id)));
    adjust(&mut config);
    open_configured(sandbox, kind, machine, change, config).await
}

/// It is not generic, so that each handle's `open` is compiled once.
async fn open_configured(
    sandbox: &Sandbox,
    kind: Kind,
    machine: usize,
    change: Change,
    mut config: Config,
) -> Result<Handle, String> {
    let (directory, spare) = (sandbox.directory(machine), sandbox.address(9));
    let open = async move {
        Ok::<_, Box<dyn std::error::Error + Send + Sync>>(match kind {
            Kind::Replica(engine) => {
                let options = Options::from_config(directory, config).engine(engine);
                Handle::Replica(Replicated::open(Chain::default(), options).await?)
            }
            Kind::Set => {
                Handle::Set(crdt::Replica::open(OrSet::from_iter(initial_items(change)), config, directory).await?)
            }
            Kind::Dynamo => Handle::Dynamo(dynamo::Client::open(dynamo_node(change), config, directory).await?),
            Kind::Pbft => Handle::Pbft(pbft::open(pbft_process(config.id, change), config, directory).await?),
            Kind::Spanner => {
                let options = spanner::Options::new(config, clock());
                Handle::Spanner(spanner::Server::open::<Item, Item>(layout(change), options, directory).await?)
            }
            Kind::Gfs => {
                // The sandbox does not choose a free port, so each machine gets a data address of its own.
                let data = format!("127.0.0.{}:0", machine + 1);
                let address = |control| gfs::Address::new(control, &data);
                let mut settings = synod::replication::gfs::Settings::default();
                (settings.replicas, settings.min_replicas) = (1, 1);
                let cluster = gfs::Cluster::new(config.cluster, settings).masters(config.addresses.iter().map(address));
                let cluster = cluster.chunk_servers([address(&spare)]);
                Handle::Gfs(Some(cluster.open_server(config.id, None, directory, clock()).await?).into())
            }
            Kind::Commit => Handle::Commit(commit::open_two_phase(config, directory).await?),
            Kind::PaxosCommit => {
                if let Change::Members(members) = change {
                    config.addresses.resize(members, spare);
                }
                Handle::Commit(commit::open_paxos_commit(config, directory).await?)
            }
            Kind::MapReduce => Handle::MapReduce(map_reduce::Options::default().open(config, directory).await?),
        })
    };
    sandbox.run(machine, open).await.map_err(|error| error.to_string())
}

async fn start(kind: Kind, machines: impl IntoIterator<Item = usize>) -> (Sandbox, Vec<Handle>) {
    let (sandbox, mut handles) = (Sandbox::new(3), Vec::new());
    let machines = Vec::from_iter(machines);
    if let Some(founder) = machines.iter().find(|machine| **machine >= 3) {
        sandbox.init(*founder);
    }
    for machine in machines {
        handles.push(open(&sandbox, kind, machine, |_| {}).await.unwrap());
    }
    for (value, handle) in (0..).zip(&handles) {
        assert!(handle.serves(value).await, "{kind:?}");
    }
    sleep(SETTLE).await;
    (sandbox, handles)
}

/// The error must name the remedy of its own handle, and no other.
#[track_caller]
fn assert_lost(kind: Kind, error: Option<String>) {
    let error = error.unwrap_or_default();
    assert!(error.contains("has lost"), "{kind:?}: {error:?}");
    let own = match kind {
        Kind::Replica(_) | Kind::Dynamo => "new ID",
        Kind::Set => "spare ID",
        Kind::Pbft => "open_replacement",
        Kind::Spanner | Kind::Gfs => "export_replica",
        Kind::Commit | Kind::PaxosCommit | Kind::MapReduce => "leave it down",
    };
    for remedy in ["new ID", "spare ID", "open_replacement", "export_replica", "leave it down"] {
        assert_eq!(error.matches(remedy).count(), usize::from(remedy == own), "{kind:?}: {error}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_wiped_node_is_refused_by_its_peers_and_does_not_serve_before() {
    // A node of MapReduce has promised nothing, and may return empty.
    for kind in KINDS.into_iter().filter(|kind| !matches!(kind, Kind::MapReduce)) {
        let (sandbox, handles) = start(kind, 0..3).await;
        handles[0].shutdown().await;
        sandbox.wipe(0);
        assert_lost(kind, open(&sandbox, kind, 0, |_| {}).await.err());
        sandbox.partition([0]);
        let wiped = open(&sandbox, kind, 0, |_| {}).await.unwrap();
        assert!(!wiped.is_admitted().await, "{kind:?}");
        sandbox.heal();
        sleep(SETTLE).await;
        assert_lost(kind, wiped.failure().await);
        assert!(handles[1].serves(9).await, "{kind:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_wiped_replica_of_pbft_returns_by_the_remedy_in_its_error() {
    let (sandbox, handles) = start(Kind::Pbft, 0..3).await;
    handles[1].shutdown().await;
    sandbox.wipe(1);
    assert_lost(Kind::Pbft, open(&sandbox, Kind::Pbft, 1, |_| {}).await.err());
    // It must keep its key.
    for (change, serves) in [(Change::Key(1), false), (Change::None, true)] {
        let config = Config::new(1, (0..3).map(|id| sandbox.address(id)));
        let replacement = pbft::open_replacement(pbft_process(1, change), config, sandbox.directory(1));
        let replacement = Handle::Pbft(sandbox.run(1, replacement).await.unwrap());
        sleep(SETTLE).await;
        assert_eq!(replacement.serves(9).await, serves);
        replacement.shutdown().await;
    }
}

#[tokio::test(start_paused = true)]
async fn nothing_is_acknowledged_into_deleted_files() {
    for kind in KINDS {
        let (sandbox, handles) = start(kind, 0..3).await;
        sandbox.wipe(0);
        sleep(Duration::from_secs(2)).await;
        assert!(!handles[0].serves(9).await, "{kind:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_mistyped_address_stops_neither_a_running_cluster_nor_a_new_node() {
    for (kind, is_new) in KINDS.into_iter().flat_map(|kind| [(kind, false), (kind, true)]) {
        if is_new && matches!(kind, Kind::MapReduce) {
            // That is how a node of MapReduce is replaced.
            continue;
        }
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
        assert_eq!(handle.elements().await, elements.map(item));
    }
}

#[tokio::test(start_paused = true)]
async fn a_founder_that_restarts_under_a_wrong_name_before_its_admission_can_be_corrected() {
    for kind in KINDS.into_iter().filter(|kind| !matches!(kind, Kind::Set | Kind::MapReduce)) {
        let sandbox = Sandbox::new(3);
        let mut handles = vec![open(&sandbox, kind, 0, |_| {}).await.unwrap()];
        for name in ["synod", "synod", "mistyped"] {
            let waiting = open(&sandbox, kind, 1, |config| config.cluster = name.into()).await.unwrap();
            sleep(SETTLE).await;
            waiting.shutdown().await;
        }
        for machine in [1, 2] {
            handles.push(open(&sandbox, kind, machine, |_| {}).await.unwrap());
        }
        sleep(SETTLE).await;
        for handle in &handles {
            assert!(handle.serves(9).await, "{kind:?}");
        }
    }
}
