//! Dynamo's anti-entropy traffic, its clock size, its puts per second, and large siblings.
//!
//! `cargo bench -p synod-benches --bench dynamo -- [KEYS [PUTS]]`. The defaults are 1,000,000 and 200,000; under
//! `cargo test` they are 2,000.

use std::net::TcpListener;
use std::path::Path;
use std::time::Instant;
use synod::by_hand::Cluster;
use synod::bytes::Bytes;
use synod::replication::dynamo::{Context, Dynamo, Indication, Message, Request, Timer};
use synod::runtime::transport::size_on_wire;
use synod::runtime::{Config, dynamo::Client};
use synod::service::key_value::Key;
use tokio::task::JoinSet;

const NODES: usize = 5;
/// The number of puts in flight.
const CLIENTS: u64 = 1_000;

fn dynamo(nodes: usize) -> Dynamo<Key, Bytes> {
    Dynamo::new(nodes, 0..nodes, (3, 2, 2)).expect("the quorums are possible")
}

fn key(number: u64) -> Key {
    format!("{:016x}", synod::merkle::digest(&number)).into()
}

fn put(number: u64, context: Context, value: &Bytes) -> Request<Key, Bytes> {
    Request::Put { number, key: key(number), value: value.clone(), context }
}

/// Runs anti-entropy between all pairs of nodes, and returns the bytes of its messages.
fn anti_entropy(cluster: &mut Cluster<Dynamo<Key, Bytes>>) -> u64 {
    let mut bytes = 0;
    for node in (1..NODES).flat_map(|_| 0..NODES) {
        cluster.timeout(node, Timer::AntiEntropy);
        while let Some((_, _, message)) = cluster.in_flight.front() {
            bytes += size_on_wire(message);
            cluster.deliver(0);
        }
    }
    bytes
}

fn traffic(keys: u64) {
    let (mut cluster, value) = (Cluster::new(vec![dynamo(NODES); NODES]), Bytes::from([0; 100]));
    for number in 0..keys {
        cluster.request(0, put(number, Context::default(), &value));
        cluster.settle();
        cluster.told[0].clear();
    }
    let idle = anti_entropy(&mut cluster);
    // Each of ten more writes reaches only its coordinator.
    for number in 0..10 {
        cluster.request(0, put(number, Context::default(), &value));
        cluster.in_flight.retain(|(_, _, message)| matches!(message, Message::Coordinate(..)));
        cluster.deliver(0);
        cluster.in_flight.clear();
    }
    let repair = anti_entropy(&mut cluster);
    let copies = cluster.processes.iter().flat_map(|node| node.storage.iter().flat_map(|saved| saved.data.values()));
    assert_eq!(copies.filter(|versions| versions.siblings().len() == 2).count(), 30, "all replicas are repaired");
    assert!(repair < 1_000_000);
    println!(
        "anti-entropy among all pairs of {NODES} nodes, {keys} keys: {idle} bytes, and {repair} if 10 keys differ"
    );
}

fn clock_size(clients: u64) {
    let (mut cluster, value) = (Cluster::new(vec![dynamo(NODES); NODES]), Bytes::from([0; 100]));
    for client in 1..=clients {
        let node = client as usize % NODES;
        cluster.request(node, Request::Get { number: 0, key: key(0) });
        cluster.settle();
        let Some(Indication::Values(_, _, context)) = cluster.told[node].pop() else { panic!("the read fails") };
        if [10, clients].contains(&client) {
            let (entries, bytes) = (context.clock().runs().len(), size_on_wire(context.clock()));
            assert!(entries <= 3);
            println!("the clock of a key that {client} clients update: {entries} entries, {bytes} bytes");
        }
        cluster.request(node, put(0, context, &value));
        cluster.settle();
    }
}

fn addresses(nodes: usize) -> Vec<String> {
    let ports = Vec::from_iter((0..nodes).map(|_| TcpListener::bind("127.0.0.1:0").expect("a free port")));
    ports.iter().map(|port| port.local_addr().expect("it is bound").to_string()).collect()
}

/// Starts nodes on TCP and disks, and waits until they serve requests.
async fn start_dynamo(nodes: usize, directory: &Path) -> Vec<Client<Key, Bytes>> {
    let (addresses, mut clients) = (addresses(nodes), Vec::new());
    for id in 0..nodes {
        let client = Client::open(dynamo(nodes), Config::new(id, &addresses), directory.join(id.to_string()));
        clients.push(client.await.expect("the node starts"));
    }
    for client in &clients {
        client.status().await.expect("the node runs");
    }
    clients
}

async fn stop_dynamo(clients: &[Client<Key, Bytes>]) {
    for client in clients {
        client.shutdown().await.expect("the node stops");
    }
}

/// Makes the puts with `CLIENTS` in flight, and returns their number per second.
async fn rate<F: Future<Output = ()> + Send>(puts: u64, put: impl Fn(u64) -> F + Clone + Send + 'static) -> f64 {
    let (began, mut clients) = (Instant::now(), JoinSet::new());
    for client in 0..CLIENTS {
        let put = put.clone();
        clients.spawn(async move {
            for number in (client..puts).step_by(CLIENTS as usize) {
                put(number).await;
            }
        });
    }
    clients.join_all().await;
    puts as f64 / began.elapsed().as_secs_f64()
}

/// Clients spread their puts over the nodes.
async fn dynamo_rate(nodes: usize, puts: u64, directory: &Path) -> f64 {
    let (nodes, value) = (start_dynamo(nodes, directory).await, Bytes::from([0; 100]));
    let all = nodes.clone();
    let put = move |number| {
        let (node, value) = (all[number as usize % all.len()].clone(), value.clone());
        async move { node.put(key(number), value, Context::default()).await.expect("the put succeeds") }
    };
    let rate = rate(puts, put).await;
    stop_dynamo(&nodes).await;
    rate
}

async fn large_siblings(directory: &Path) {
    let (nodes, began) = (start_dynamo(3, directory).await, Instant::now());
    for sibling in 0..40 {
        nodes[0].put(key(0), vec![sibling; 1_000_000].into(), Context::default()).await.expect("the put succeeds");
    }
    let puts = began.elapsed();
    assert_eq!(nodes[0].get(key(0)).await.expect("the read succeeds").0.len(), 40);
    println!("40 siblings of 1 MB: the puts take {puts:.2?}, and a read {:.2?}", began.elapsed() - puts);
    stop_dynamo(&nodes).await;
}

fn main() {
    let is_benchmark = std::env::args().any(|argument| argument == "--bench");
    let mut sizes = std::env::args().skip(1).filter_map(|argument| argument.parse().ok());
    let [keys, puts] = [1_000_000, 200_000].map(|full| sizes.next().unwrap_or(if is_benchmark { full } else { 2_000 }));
    traffic(keys);
    clock_size(keys / 100);
    // The directory is beside the program, so that it is on a disk and not in memory.
    let program = std::env::current_exe().expect("the program has a path");
    let directory = || tempfile::tempdir_in(program.parent().expect("it is in a directory")).expect("a new directory");
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    for nodes in [3, NODES] {
        let rate = runtime.block_on(dynamo_rate(nodes, puts, directory().path()));
        println!("puts per second on {nodes} nodes: {rate:.0}");
    }
    if is_benchmark {
        runtime.block_on(large_siblings(directory().path()));
    }
}
