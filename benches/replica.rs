//! Proposals per second and latency of `Replica`, with three replicas in this process, on TCP and synced disks.
//!
//! `cargo bench -p synod-benches --bench replica -- [SECONDS]` measures each row for 5 s by default. Clients propose to
//! the leader. A command puts 100 bytes under one of 100,000 keys, so the replicas also take snapshots.
//!
//! With `-- growth`, clients instead fill the state with 100 MB, and then another cluster's with 1 GB.

use std::collections::BTreeMap;
use std::error::Error;
use std::net::TcpListener;
use std::path::Path;
use std::time::{Duration, Instant};
use synod::consensus::raft::StateMachine;
use synod::runtime::Encoding;
use synod::runtime::replica::{self, Engine, Options, Replica};
use tempfile::TempDir;
use tokio::task::JoinSet;

type Fallible<T> = Result<T, Box<dyn Error>>;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize, serde::Deserialize)]
struct Put {
    key: u64,
    value: String,
}

const KEYS: u64 = 100_000;

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Map(BTreeMap<u64, String>);

impl StateMachine for Map {
    type Command = Put;
    type Output = ();
    type Part = Put;

    fn apply(&mut self, Put { key, value }: &Put) {
        self.0.insert(*key, value.clone());
    }

    fn snapshot(&self) -> Vec<Put> {
        self.0.clone().into_iter().map(|(key, value)| Put { key, value }).collect()
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p Put>) {
        self.0 = parts.map(|put| (put.key, put.value.clone())).collect();
    }
}

/// Proposes sequentially, and returns the latencies.
async fn client(leader: Replica<Put, ()>, puts: impl Iterator<Item = Put>) -> Result<Vec<Duration>, replica::Error> {
    let mut latencies = Vec::new();
    for put in puts {
        let start = Instant::now();
        leader.propose(put).await?;
        latencies.push(start.elapsed());
    }
    Ok(latencies)
}

struct Cluster(Vec<Replica<Put, ()>>);

impl Cluster {
    async fn open(directory: &Path, addresses: &[String], engine: Engine, encoding: Encoding) -> Fallible<Self> {
        let mut replicas = Vec::new();
        for id in 0..addresses.len() {
            let options = Options::new(directory.join(id.to_string()), id, addresses).engine(engine);
            replicas.push(Replica::open(Map::default(), options.encoding(encoding)).await?);
        }
        replicas[0].propose(Put { key: 0, value: String::new() }).await?;
        Ok(Cluster(replicas))
    }

    /// Runs a client of the leader for each sequence of puts, and returns all latencies in ascending order.
    async fn run(
        &self,
        clients: impl Iterator<Item: Iterator<Item = Put> + Send + 'static>,
    ) -> Fallible<Vec<Duration>> {
        let leader = &self.0[self.0[0].leader().ok_or("the leader has changed")?];
        let running = JoinSet::from_iter(clients.map(|puts| client(leader.clone(), puts)));
        let mut latencies = running.join_all().await.into_iter().collect::<Result<Vec<_>, _>>()?.concat();
        latencies.sort_unstable();
        Ok(latencies)
    }

    async fn shutdown(self) -> Fallible<()> {
        for replica in self.0 {
            replica.shutdown().await?;
        }
        Ok(())
    }
}

/// Returns a directory and three addresses. The directory is beside the program, so that it is on a disk.
fn site() -> Fallible<(TempDir, Vec<String>)> {
    let directory = tempfile::tempdir_in(std::env::current_exe()?.parent().ok_or("the program has no directory")?)?;
    let mut addresses = Vec::new();
    for port in [(); 3].map(|()| TcpListener::bind("127.0.0.1:0")) {
        addresses.push(port?.local_addr()?.to_string());
    }
    Ok((directory, addresses))
}

async fn measure(engine: Engine, encoding: Encoding, clients: usize, duration: Duration) -> Fallible<()> {
    let (directory, addresses) = site()?;
    let (cluster, start) = (Cluster::open(directory.path(), &addresses, engine, encoding).await?, Instant::now());
    let puts = |first| {
        let keys = (first..).step_by(clients).take_while(move |_| start.elapsed() < duration);
        keys.map(|key| Put { key: key % KEYS, value: "x".repeat(100) })
    };
    let latencies = cluster.run((0..clients as u64).map(puts)).await?;
    let rate = latencies.len() as f64 / start.elapsed().as_secs_f64();
    let [median, p99] = [50, 99].map(|percent| latencies[latencies.len() * percent / 100].as_secs_f64() * 1e3);
    println!("{:<20}{clients:>8}{rate:>14.0}{median:>10.2}{p99:>10.2}", format!("{engine:?}, {encoding:?}"));
    cluster.shutdown().await
}

/// 64 clients put values of 10 kB under new keys.
async fn grow(megabytes: u64) -> Fallible<()> {
    let (directory, addresses) = site()?;
    let open = || Cluster::open(directory.path(), &addresses, Engine::Raft, Encoding::Cbor);
    let (cluster, start) = (open().await?, Instant::now());
    let puts = |first| (first..megabytes * 100).step_by(64).map(|key| Put { key, value: "x".repeat(10_000) });
    let slowest = cluster.run((0..64).map(puts)).await?.pop().unwrap_or_default();
    let filled = start.elapsed();
    cluster.shutdown().await?;
    let (start, cluster) = (Instant::now(), open().await?);
    println!("{megabytes} MB: filled in {filled:.1?}, slowest call {slowest:.2?}, reopened in {:.1?}", start.elapsed());
    cluster.shutdown().await
}

fn main() -> Fallible<()> {
    let seconds = std::env::args().skip(1).find_map(|argument| argument.parse().ok()).unwrap_or(5);
    let runtime = tokio::runtime::Runtime::new()?;
    if std::env::args().any(|argument| argument == "growth") {
        return [100, 1000].into_iter().try_for_each(|megabytes| runtime.block_on(grow(megabytes)));
    }
    println!("{:<20}{:>8}{:>14}{:>10}{:>10}", "engine", "clients", "proposals/s", "p50 ms", "p99 ms");
    for engine in [Engine::Raft, Engine::MultiPaxos] {
        for clients in [1, 64, 1024] {
            for encoding in [Encoding::Cbor, Encoding::Postcard] {
                runtime.block_on(measure(engine, encoding, clients, Duration::from_secs(seconds)))?;
            }
        }
    }
    Ok(())
}
