//! Proposals per second and latency of `Replica`, with three replicas in this process, on TCP and synced disks.
//!
//! `cargo bench -p synod-benches --bench replica -- [SECONDS]` measures each row for 5 s by default. Clients propose to
//! the leader. A command puts 100 bytes under one of 100,000 keys, so the replicas also take snapshots.

use std::collections::BTreeMap;
use std::error::Error;
use std::net::TcpListener;
use std::time::{Duration, Instant};
use synod::consensus::raft::StateMachine;
use synod::runtime::Encoding;
use synod::runtime::replica::{self, Engine, Options, Replica};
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

/// Proposes sequentially until `end`, and returns the latencies.
async fn client(
    leader: Replica<Put, ()>,
    keys: impl Iterator<Item = u64>,
    end: Instant,
) -> Result<Vec<Duration>, replica::Error> {
    let mut latencies = Vec::new();
    for key in keys.take_while(|_| Instant::now() < end) {
        let start = Instant::now();
        leader.propose(Put { key: key % KEYS, value: "x".repeat(100) }).await?;
        latencies.push(start.elapsed());
    }
    Ok(latencies)
}

async fn measure(engine: Engine, encoding: Encoding, clients: usize, duration: Duration) -> Fallible<()> {
    // The directory is beside the program, so that it is on a disk and not in memory.
    let directory = tempfile::tempdir_in(std::env::current_exe()?.parent().ok_or("the program has no directory")?)?;
    let (mut addresses, mut replicas) = (Vec::new(), Vec::new());
    for port in [(); 3].map(|()| TcpListener::bind("127.0.0.1:0")) {
        addresses.push(port?.local_addr()?.to_string());
    }
    for id in 0..3 {
        let options = Options::new(directory.path().join(id.to_string()), id, &addresses).engine(engine);
        replicas.push(Replica::open(Map::default(), options.encoding(encoding)).await?);
    }
    replicas[0].propose(Put { key: 0, value: String::new() }).await?;
    let leader = &replicas[replicas[0].leader().ok_or("the leader has changed")?];

    let start = Instant::now();
    let running = (0..clients as u64).map(|first| client(leader.clone(), (first..).step_by(clients), start + duration));
    let mut latencies =
        JoinSet::from_iter(running).join_all().await.into_iter().collect::<Result<Vec<_>, _>>()?.concat();
    let rate = latencies.len() as f64 / start.elapsed().as_secs_f64();
    latencies.sort_unstable();
    let [median, p99] = [50, 99].map(|percent| latencies[latencies.len() * percent / 100].as_secs_f64() * 1e3);
    println!("{:<20}{clients:>8}{rate:>14.0}{median:>10.2}{p99:>10.2}", format!("{engine:?}, {encoding:?}"));
    for replica in replicas {
        replica.shutdown().await?;
    }
    Ok(())
}

fn main() -> Fallible<()> {
    let seconds = std::env::args().skip(1).find_map(|argument| argument.parse().ok()).unwrap_or(5);
    let runtime = tokio::runtime::Runtime::new()?;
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
