//! Commands per second of PBFT (four replicas, Ed25519) and Raft (three), which both tolerate one fault.
//!
//! `cargo bench -p synod-benches --bench pbft -- [SECONDS] [pbft|flood]` measures each row for 3 s; `pbft` runs
//! only its row with 256 commands, for a profiler. All nodes are in this process, on TCP and without disks. Commands
//! have 100 bytes, and are proposed at the leader. `flood` instead measures PBFT while a backup floods the others.

mod flood;

use flood::Flood;
use std::error::Error;
use std::time::{Duration, Instant};
use synod::consensus::pbft::Pbft;
use synod::consensus::raft::{Configuration, Indication, Raft, Request, StateMachine};
use synod::quorum::{Byzantine, ProcessSet};
use synod::runtime::{Handle, Node, Runnable, store::Memory, transport::tcp::Tcp};
use synod::signature::Ed25519;
use tokio::task::JoinSet;

type Fallible<T> = Result<T, Box<dyn Error>>;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Bytes(usize);

impl StateMachine for Bytes {
    type Command = String;
    type Output = usize;
    type Part = usize;

    fn apply(&mut self, command: &String) -> usize {
        self.0 += command.len();
        self.0
    }

    fn snapshot(&self) -> Vec<usize> {
        vec![self.0]
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p usize>) {
        self.0 = parts.sum();
    }
}

fn keys(id: u8) -> Ed25519 {
    Ed25519::new("benchmark", &[id; 32], [0, 1, 2, 3].map(|id| Ed25519::public_key(&[id; 32])))
}

fn pbft(id: u8) -> Pbft<Bytes, Ed25519> {
    Pbft::new(Byzantine::new(4, 1).expect("four replicas tolerate one"), Bytes(0), keys(id))
}

/// Server 0 times out first, and so leads.
fn raft(id: u32) -> Raft<Bytes> {
    let timeout = Duration::from_millis(200) * (1 + 20 * id);
    let voters = Configuration::new(ProcessSet::all(3)).expect("there are voters");
    Raft::new(voters, Bytes(0)).election_timeout(timeout..timeout).snapshots(10_000, 5_000)
}

fn propose(number: u64) -> Request<String> {
    Request::Propose { number, command: "x".repeat(100) }
}

/// Proposes sequentially until `end`, and returns the number of commands.
async fn client(
    node: Handle<Request<String>, Indication<usize>>,
    numbers: impl Iterator<Item = u64>,
    end: Instant,
) -> Option<u64> {
    let mut applied = 0;
    for number in numbers.take_while(|_| Instant::now() < end) {
        let response = node.call_numbered(propose(number), number, |response| Some(response.number())).await;
        let Ok(Indication::Applied { .. }) = response else { return None };
        applied += 1;
    }
    Some(applied)
}

async fn bind(nodes: usize) -> Fallible<(Vec<Tcp>, Vec<String>)> {
    let mut ports = Vec::new();
    for _ in 0..nodes {
        ports.push(Tcp::bind("127.0.0.1:0").await?);
    }
    let addresses = Vec::from_iter(ports.iter().map(|port| port.address().to_string()));
    Ok((ports, addresses))
}

async fn rate<A>(actors: Vec<A>, concurrent: u64, duration: Duration) -> Fallible<f64>
where
    A: Runnable<Request = Request<String>, Indication = Indication<usize>>,
{
    let ((ports, addresses), mut nodes) = (bind(actors.len()).await?, Vec::new());
    for (id, (actor, port)) in actors.into_iter().zip(ports).enumerate() {
        nodes.push(
            Node::builder(actor).id(id).addresses(&addresses).transport(port).store(Memory::new()).start().await?,
        );
    }
    measure(&nodes[0], concurrent, duration).await
}

/// With `None`, all replicas are correct.
async fn flooded(flood: Option<Flood>, throttles: bool, concurrent: u64, duration: Duration) -> Fallible<f64> {
    let ((mut ports, addresses), mut nodes) = (bind(4).await?, Vec::new());
    if let Some(flood) = flood {
        let builder = Node::builder(flood).id(3).addresses(&addresses);
        nodes.push(builder.transport(ports.remove(3)).store(Memory::new()).start().await?);
    }
    for (id, port) in ports.into_iter().enumerate() {
        let builder = Node::builder(pbft(id as u8).durable()).id(id).addresses(&addresses);
        let builder = if throttles { builder.throttle_peers() } else { builder };
        nodes.insert(id, builder.transport(port).store(Memory::new()).start().await?);
    }
    measure(&nodes[0], concurrent, duration).await
}

fn floods(duration: Duration) -> Fallible<()> {
    println!("{:<26}{:>10}{:>12}{:>12}", "flood", "concurrent", "throttled", "unthrottled");
    let floods = [Flood::Nothing, Flood::InvalidVotes, Flood::InvalidViewChanges, Flood::Fetches, Flood::OldRequests];
    for concurrent in [1, 256] {
        for flood in [None].into_iter().chain(floods.map(Some)) {
            let run =
                |throttles| tokio::runtime::Runtime::new()?.block_on(flooded(flood, throttles, concurrent, duration));
            let name = flood.map_or("no faulty replica".into(), |flood| format!("{flood:?}"));
            println!("{name:<26}{concurrent:>10}{:>12.0}{:>12.0}", run(true)?, run(false)?);
        }
    }
    Ok(())
}

async fn measure(
    leader: &Handle<Request<String>, Indication<usize>>,
    concurrent: u64,
    duration: Duration,
) -> Fallible<f64> {
    while leader.call(propose(0), Request::is_answered_by).await?.is_too_early() {
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    let (start, mut clients, mut applied) = (Instant::now(), JoinSet::new(), 0);
    for first in 1..=concurrent {
        clients.spawn(client(leader.clone(), (first..).step_by(concurrent as usize), start + duration));
    }
    for count in clients.join_all().await {
        applied += count.ok_or("a command has failed")?;
    }
    Ok(applied as f64 / start.elapsed().as_secs_f64())
}

fn main() -> Fallible<()> {
    let duration = Duration::from_secs(std::env::args().find_map(|argument| argument.parse().ok()).unwrap_or(3));
    let runtime = tokio::runtime::Runtime::new;
    let of_pbft = |concurrent| runtime()?.block_on(rate((0..4).map(pbft).collect(), concurrent, duration));
    if std::env::args().any(|argument| argument == "pbft") {
        return of_pbft(256).map(|rate| println!("{rate:.0}"));
    }
    if std::env::args().any(|argument| argument == "flood") {
        return floods(duration);
    }
    println!("{:>10}{:>12}{:>12}{:>8}", "concurrent", "PBFT", "Raft", "ratio");
    for concurrent in [1, 16, 256] {
        let raft = runtime()?.block_on(rate((0..3).map(raft).collect(), concurrent, duration))?;
        let pbft = of_pbft(concurrent)?;
        println!("{concurrent:>10}{pbft:>12.0}{raft:>12.0}{:>8.2}", pbft / raft);
    }
    Ok(())
}
