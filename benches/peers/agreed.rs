//! Messages per second that `broadcast::raft_broadcast` (total order broadcast) delivers, compared with puts to the
//! key-value store.
//!
//! `cargo bench -p synod-peers --bench agreed`
//!
//! Each side runs three nodes in this process, with TCP and on-disk storage, and without HTTP. Every node has the same
//! number of clients, so it does not matter which is the leader. A client sends 100 bytes, and waits until its node has
//! delivered or applied them.

use std::time::{Duration, Instant};
use synod::broadcast::raft_broadcast::{self, RaftBroadcast};
use synod::broadcast::{Broadcast, Deliver};
use synod::consensus::raft::{Indication, Request};
use synod::runtime::store::disk::Changes;
use synod::runtime::store::{Disk, Owner};
use synod::runtime::transport::tcp::Tcp;
use synod::runtime::{Handle, Node, Runnable};
use synod::service::key_value::{Bytes, Command, Condition, server};
use synod::stateright::actor::Id;
use synod_peers::{SERVERS, median};
use tokio::task::JoinSet;

const TIME: Duration = Duration::from_secs(2);
const RUNS: usize = 3;

type Nodes<A> = Vec<Handle<<A as synod::event::Module>::Request, <A as synod::event::Module>::Indication>>;

async fn start<A: Runnable<Storage: synod::patch::Patch> + Clone>(actor: A, directory: &std::path::Path) -> Nodes<A> {
    let mut ports = Vec::new();
    for _ in 0..SERVERS {
        ports.push(Tcp::bind("127.0.0.1:0").await.expect("a free port"));
    }
    let addresses: Vec<String> = ports.iter().map(|port| port.address().to_string()).collect();
    let mut nodes = Vec::new();
    for (id, port) in ports.into_iter().enumerate() {
        let owner = Owner { cluster: "bench".into(), node: Id::from(id), algorithm: "bench".into() };
        let store = Disk::<A::Storage, Changes>::create(directory.join(id.to_string()), &owner).expect("a new store");
        let node = Node::builder(actor.clone()).id(id).addresses(&addresses).transport(port).store(store);
        nodes.push(node.start().await.expect("a node starts"));
    }
    nodes
}

/// Returns the operations per second with `clients` clients per node. `operate` runs the operation with a given number.
async fn rate<A, F>(actor: A, clients: usize, operate: fn(Handle<A::Request, A::Indication>, u64) -> F) -> f64
where
    A: Runnable<Storage: synod::patch::Patch> + Clone,
    F: Future<Output = ()> + Send + 'static,
{
    let directory = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).expect("a directory on the disk");
    let nodes = start(actor, directory.path()).await;
    for (node, number) in nodes.iter().zip(0..) {
        let mut of_others = node.indications();
        tokio::spawn(async move { while of_others.next().await.is_some() {} });
        // The first operation waits for the election.
        operate(node.clone(), number).await;
    }
    let (mut running, began) = (JoinSet::new(), Instant::now());
    for (node, client) in nodes.iter().cycle().take(SERVERS * clients).cloned().zip(1u64..) {
        running.spawn(async move {
            let mut done = 0;
            while began.elapsed() < TIME {
                operate(node.clone(), client << 32 | done).await;
                done += 1;
            }
            done
        });
    }
    let rate = running.join_all().await.iter().sum::<u64>() as f64 / began.elapsed().as_secs_f64();
    for node in nodes {
        node.shutdown().await.expect("a node stops");
    }
    rate
}

fn value() -> Bytes {
    Bytes::from(vec![7; 100])
}

async fn deliveries(clients: usize) -> f64 {
    // The election timeout equals that of the store's servers, and the log is about as long.
    let actor = RaftBroadcast::forgetting(SERVERS, 100_000, 100_000)
        .election_timeout(Duration::from_secs(1)..Duration::from_secs(2))
        .heartbeat_interval(Duration::from_millis(100));
    rate(actor, clients, |node, number| async move {
        let delivered = node.call(Broadcast((number, value())), move |_, told| {
            matches!(told, raft_broadcast::Indication::Deliver(Deliver { payload: (it, _), .. }) if *it == number)
        });
        delivered.await.expect("the node is up");
    })
    .await
}

async fn puts(clients: usize) -> f64 {
    rate(server(SERVERS), clients, |node, number| async move {
        let key = (number % 1000).to_string().as_str().into();
        let put =
            Request::Propose { number, command: Command::Put { key, value: value(), condition: Condition::Always } };
        let answer = node.call_with_retry(put, Request::is_answered_by, Indication::is_too_early).await;
        assert!(matches!(answer, Ok(Indication::Applied { .. })), "{answer:?}");
    })
    .await
}

#[tokio::main(flavor = "current_thread")]
async fn main() {
    println!("clients  delivered/s  puts/s  ratio");
    for clients in [1, 16, 64] {
        let (mut delivered, mut put) = (Vec::new(), Vec::new());
        for _ in 0..RUNS {
            delivered.push(deliveries(clients).await);
            put.push(puts(clients).await);
        }
        let (delivered, put) = (median(delivered), median(put));
        println!("{:7}  {delivered:11.0}  {put:6.0}  {:5.2}", SERVERS * clients, delivered / put);
    }
}
