//! Spanner's single-shard transactions beside those of the Raft store, its commit wait, and its reads of locked keys.
//!
//! `cargo bench -p synod-benches --bench spanner -- [TRANSACTIONS]`. The default is 100,000; under `cargo test` it is
//! 500. Both systems have three servers on TCP and disks, in this process.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::time::{Duration, Instant};
use synod::bytes::Bytes;
use synod::consensus::raft;
use synod::runtime::clock::ClockSource;
use synod::runtime::spanner::{Client, Error, Options, Server};
use synod::runtime::store::{Disk, Owner, disk::Changes};
use synod::runtime::{self, Node, transport::tcp::Tcp};
use synod::service::key_value::keyspace::{Action, Branch, Change, Transaction};
use synod::service::key_value::{Key, KeyspaceServer, keyspace_server};
use synod::transaction::spanner::Config;
use tokio::task::JoinSet;

const SERVERS: usize = 3;
const CLIENTS: u64 = 64;
/// The clock error of each Spanner client, in milliseconds.
const CLOCK_ERRORS: [u64; 4] = [0, 1, 4, 20];

type Database = Client<Key, Bytes>;

/// Returns the two keys of a transaction.
fn keys(number: u64) -> [Key; 2] {
    [0, 1].map(|key| format!("{:016x}", synod::merkle::digest(&(number, key))).into())
}

fn value() -> Bytes {
    Bytes::from([0; 100])
}

async fn bind(count: usize) -> (Vec<Tcp>, Vec<String>) {
    let mut ports = Vec::new();
    for _ in 0..count {
        ports.push(Tcp::bind("127.0.0.1:0").await.expect("a free port"));
    }
    let addresses = ports.iter().map(|port| port.address().to_string()).collect();
    (ports, addresses)
}

/// Runs the transactions with `CLIENTS` in flight, and returns their number per second.
async fn rate<F: Future<Output = ()> + Send>(count: u64, run: impl Fn(u64) -> F + Clone + Send + 'static) -> f64 {
    run(count).await;
    let (began, mut clients) = (Instant::now(), JoinSet::new());
    for client in 0..CLIENTS {
        let run = run.clone();
        clients.spawn(async move {
            for number in (client..count).step_by(CLIENTS as usize) {
                run(number).await;
            }
        });
    }
    clients.join_all().await;
    count as f64 / began.elapsed().as_secs_f64()
}

/// Returns the median latency of operations that run one after another.
async fn latency(count: u64, run: impl AsyncFn(u64)) -> Duration {
    let mut latencies = Vec::new();
    for number in 0..count {
        let began = Instant::now();
        run(number).await;
        latencies.push(began.elapsed());
    }
    latencies.sort();
    latencies[latencies.len() / 2]
}

/// The actor, the storage and the early messages are those of `synod-kv`. Clients call the leader's node directly.
async fn raft_rate(count: u64, directory: &Path) -> f64 {
    let ((ports, addresses), mut nodes) = (bind(SERVERS).await, Vec::new());
    for (id, port) in ports.into_iter().enumerate() {
        let owner = Owner { cluster: "bench".into(), node: id.into(), algorithm: "raft".into() };
        let store = Disk::<_, Changes>::create(directory.join(format!("raft {id}")), &owner).expect("a new store");
        let node = Node::builder(keyspace_server(SERVERS)).id(id).addresses(addresses.clone()).transport(port);
        nodes.push(node.store(store).sending_early(KeyspaceServer::may_precede_save).start().await.expect("it starts"));
    }
    let (all, leader) = (Arc::new(nodes.clone()), Arc::new(AtomicUsize::new(0)));
    let transact = move |number| {
        let (all, leader) = (all.clone(), leader.clone());
        let changes = keys(number).map(|key| Change { key, value: Some(value()), lease: None }).into();
        let command = Action::Transact(Transaction { then: Branch { changes, gets: vec![] }, ..Default::default() });
        async move {
            loop {
                let (id, request) = (leader.load(Relaxed), raft::Request::Propose { number, command: command.clone() });
                match all[id].call_numbered(request, number, |it| Some(it.number())).await.expect("it runs") {
                    raft::Indication::Applied { .. } => return,
                    response if response.is_too_early() => tokio::time::sleep(Duration::from_millis(1)).await,
                    _ => _ = leader.compare_exchange(id, (id + 1) % SERVERS, Relaxed, Relaxed),
                }
            }
        }
    };
    let rate = rate(count, transact).await;
    for node in nodes {
        node.shutdown().await.expect("the node stops");
    }
    rate
}

async fn start_spanner(directory: &Path) -> Result<(Vec<Server>, Vec<Database>), Error> {
    let config = Config::new(1, SERVERS, |_: &Key| 0).map_err(Error::Config)?;
    let ((ports, addresses), mut servers, mut clients) = (bind(SERVERS + CLOCK_ERRORS.len()).await, vec![], vec![]);
    for (id, port) in ports.into_iter().enumerate() {
        let clock = ClockSource::system(Duration::from_millis(CLOCK_ERRORS[id.saturating_sub(SERVERS)]));
        let (node, directory) = (runtime::Config::new(id, addresses.clone()), directory.join(format!("spanner {id}")));
        let options = Options::new(node.clone(), clock).listener(port);
        if id < SERVERS {
            Server::create::<Key, Bytes>(&config, &node, &directory)?;
            servers.push(Server::start::<Key, Bytes>(config.clone(), options, directory).await?);
        } else {
            clients.push(Client::start(config.clone(), options).await?);
        }
    }
    Ok((servers, clients))
}

async fn write(database: Database, number: u64, reads_first: bool) {
    let commit = database.run(async |transaction| {
        if reads_first {
            transaction.read(keys(number)[0].clone()).await?;
        }
        for key in keys(number) {
            transaction.write(key, value()).await?;
        }
        Ok::<_, Error>(())
    });
    commit.await.expect("the transaction commits");
}

/// Returns the time that 32 concurrent commits of 0.9 MB take.
async fn large_commits(database: &Database) -> Result<Duration, Error> {
    let (began, value) = (Instant::now(), Bytes::from(vec![0; 900_000]));
    let commits = (0..32).map(|number| {
        let (database, [key, _], value) = (database.clone(), keys(number), value.clone());
        async move { database.run(async |transaction| transaction.write(key.clone(), value.clone()).await).await }
    });
    for result in JoinSet::from_iter(commits).join_all().await {
        result?;
    }
    Ok(began.elapsed())
}

async fn measure(count: u64, directory: &Path) -> Result<(), Error> {
    let raft = raft_rate(count, directory).await;
    println!("transactions per second at {CLIENTS} clients, two writes each: Raft store {raft:.0}");
    let (servers, clients) = start_spanner(directory).await?;
    for (client, reads_first, label) in [(0, false, ""), (1, false, ""), (0, true, ", after a locking read")] {
        let (database, first) = (clients[client].clone(), (1 + client as u64 + 2 * u64::from(reads_first)) << 32);
        let rate = rate(count, move |number| write(database.clone(), first + number, reads_first)).await;
        println!("Spanner, clock error {} ms{label}: {rate:.0}, ratio {:.2}", CLOCK_ERRORS[client], rate / raft);
    }

    let (samples, mut exact) = ((count / 500).max(5), None);
    for (database, error) in clients.iter().zip(CLOCK_ERRORS) {
        let latency = latency(samples, async |number| write(database.clone(), number, false).await).await;
        let more = latency.saturating_sub(*exact.get_or_insert(latency));
        println!("median commit latency, clock error {error} ms: {latency:.2?}, {more:.2?} more than without error");
    }

    let read = async |_| drop(clients[0].read_only(keys(0)).await.expect("the read succeeds"));
    let (unlocked, mut holder) = (latency(samples, read).await, clients[0].begin().await?);
    holder.read(keys(0)[0].clone()).await?;
    let waiter = tokio::spawn(write(clients[0].clone(), 0, false));
    let locked = latency(samples, read).await;
    println!("median read-only latency: {unlocked:.2?}, and {locked:.2?} while a writer waits for a lock on the keys");
    drop(holder);
    waiter.await.expect("the writer commits");
    println!("32 concurrent commits of 0.9 MB: {:.2?}", large_commits(&clients[0]).await?);
    for server in servers {
        server.shutdown().await?;
    }
    Ok(())
}

fn main() -> Result<(), Error> {
    let is_benchmark = std::env::args().any(|argument| argument == "--bench");
    let count = std::env::args().skip(1).find_map(|argument| argument.parse().ok());
    // The directory is beside the program, so that it is on a disk and not in memory.
    let program = std::env::current_exe().expect("the program has a path");
    let directory = tempfile::tempdir_in(program.parent().expect("it is in a directory")).expect("a new directory");
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    runtime.block_on(measure(count.unwrap_or(if is_benchmark { 100_000 } else { 500 }), directory.path()))
}
