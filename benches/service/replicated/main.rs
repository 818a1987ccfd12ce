//! Compares `Replicated` with a floor and with raft-rs on raft-engine: throughput, latency, CPU time and bytes written.
//!
//! ```text
//! # On the machine's own disk. The cores must be idle.
//! cargo run --release -p synod-service-bench --bin replicated-bench
//! # The number of syncs that a call waits for in a row. Busy cores hardly change it.
//! cargo run --release -p synod-service-bench --bin replicated-bench -- \
//!     --sync-ms 80 --clients 15 --all-nodes --pause-ms 320
//! ```
//!
//! Each side is three processes on loopback, which sync every command before it is acknowledged. The clients are tasks
//! in those processes. The sides alternate in each round, always on fresh clusters, and the figures are medians.

mod cluster;
mod floor;
mod load;
mod raft_rs;
mod synod;

use clap::{Parser, ValueEnum};
use cluster::{Cluster, Figures};
use load::Plan;
use std::net::SocketAddr;
use std::num::NonZeroUsize;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;
use synod_service_bench::statistics::median;
use synod_service_bench::{Error, machine};

const NODES: usize = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Side {
    /// Only sends, appends and syncs; its clients call the leader in lockstep
    Floor,
    /// raft-rs on raft-engine, without snapshots or recovery
    RaftRs,
    /// The same, with the calls that arrive together in one entry
    RaftRsPacked,
    /// raft-rs with the disk on a thread of its own, so that Raft goes on during a sync
    RaftRsPipelined,
    /// `Replicated` with its default options
    Synod,
}

impl Side {
    fn name(self) -> String {
        self.to_possible_value().map(|value| value.get_name().into()).unwrap_or_default()
    }

    fn supports(self, arguments: &Arguments) -> bool {
        let is_plain = arguments.read_percent == 0 && !arguments.idempotent;
        match self {
            Side::Floor => is_plain && !arguments.all_nodes && arguments.pause_ms == 0,
            Side::RaftRs | Side::RaftRsPacked | Side::RaftRsPipelined => is_plain,
            Side::Synod => true,
        }
    }
}

/// Benchmarks `Replicated` against a floor and raft-rs: three processes on loopback.
#[derive(Debug, Parser)]
struct Arguments {
    /// The sides to measure [default: all that support the load]
    #[arg(long, value_name = "SIDE,…", value_delimiter = ',')]
    sides: Vec<Side>,
    /// Numbers of concurrent clients to measure
    #[arg(long, value_name = "N,…", value_delimiter = ',', default_value = "1,64,1024")]
    clients: Vec<NonZeroUsize>,
    /// Sizes of the values to measure
    #[arg(long, value_name = "BYTES,…", value_delimiter = ',', default_value = "100,1000")]
    value_bytes: Vec<usize>,
    /// Spread the clients over all nodes, instead of calling the leader
    #[arg(long)]
    all_nodes: bool,
    /// Let each client pause for a random time below this between its calls
    #[arg(long, value_name = "MS", default_value_t = 0)]
    pause_ms: u64,
    /// Make this share of the calls linearizable reads, and report the latency of the reads
    #[arg(long, value_name = "PERCENT", default_value_t = 0, value_parser = clap::value_parser!(u8).range(0..=100))]
    read_percent: u8,
    /// Number of keys that the commands overwrite, which decides the size of the state
    #[arg(long, value_name = "N", default_value_t = 1000, value_parser = clap::value_parser!(u64).range(1..))]
    keys: u64,
    /// Give each command an idempotency key
    #[arg(long)]
    idempotent: bool,
    /// Delay each sync by this many milliseconds, and report latency in syncs; needs strace
    #[arg(long, value_name = "MS", value_parser = clap::value_parser!(u64).range(1..=400))]
    sync_ms: Option<u64>,
    /// Seconds to measure each row in each round
    #[arg(long, value_name = "S", default_value_t = 4, value_parser = clap::value_parser!(u64).range(1..))]
    seconds: u64,
    /// Number of rounds; the median is reported
    #[arg(long, value_name = "N", default_value = "3")]
    rounds: NonZeroUsize,
    /// Parent directory for the nodes' temporary data [default: the directory of this executable]
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
}

/// The command line of a node, which the benchmark starts as `replicated-bench node …`.
#[derive(Debug, Parser)]
struct Node {
    side: Side,
    id: usize,
    directory: PathBuf,
    addresses: Vec<SocketAddr>,
}

fn main() -> ExitCode {
    let outcome = if std::env::args_os().nth(1).is_some_and(|argument| argument == "node") {
        serve(Node::parse_from(std::env::args_os().skip(1)))
    } else {
        compare(&Arguments::parse())
    };
    match outcome {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error}");
            ExitCode::FAILURE
        }
    }
}

fn serve(node: Node) -> Result<(), Error> {
    // One thread, as in the README.
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    match node.side {
        Side::Floor => floor::serve(&node),
        Side::RaftRs | Side::RaftRsPacked | Side::RaftRsPipelined => runtime.block_on(raft_rs::serve(node)),
        Side::Synod => runtime.block_on(synod::serve(&node)),
    }
}

fn compare(arguments: &Arguments) -> Result<(), Error> {
    let mut sides = arguments.sides.clone();
    if let Some(side) = sides.iter().find(|side| !side.supports(arguments)) {
        return Err(format!("{} does not support this load; leave it out of --sides", side.name()).into());
    }
    if sides.is_empty() {
        sides.extend(Side::value_variants().iter().filter(|side| side.supports(arguments)));
    }
    let program = std::env::current_exe()?;
    let data = arguments.data.as_deref().or(program.parent()).ok_or("this program has no directory")?;
    if machine::is_in_memory(data)? {
        return Err(format!("{} is in memory, where syncs cost nothing; set --data", data.display()).into());
    }
    let unit = if arguments.sync_ms.is_some() { "syncs" } else { "ms" };
    println!("load {}; CPU time and bytes are for each call, of the three nodes together", machine::load());
    println!("  value  clients  side               per second  p50 {unit:<5}  p99 {unit:<5}     CPU µs      bytes");
    let loads = arguments.value_bytes.iter().flat_map(|bytes| arguments.clients.iter().map(move |it| (*bytes, it)));
    for (value_bytes, clients) in loads {
        let plan = Plan {
            clients: clients.get(),
            duration: Duration::from_secs(arguments.seconds),
            pause: Duration::from_millis(arguments.pause_ms),
            read_percent: arguments.read_percent,
            keys: arguments.keys,
            value_bytes,
            is_idempotent: arguments.idempotent,
        };
        let mut results = vec![Vec::new(); sides.len()];
        for _ in 0..arguments.rounds.get() {
            for (side, rounds) in sides.iter().zip(&mut results) {
                rounds.push(Cluster::start(*side, data, arguments.sync_ms)?.measure(plan, arguments.all_nodes)?);
            }
        }
        for (side, rounds) in sides.iter().zip(&results) {
            let figures = row(rounds, arguments.sync_ms.unwrap_or(1));
            println!("{value_bytes:>7}  {clients:>7}  {:<18}{figures}", side.name());
        }
        let rounds_of = |side| sides.iter().position(|it| *it == side).map(|position| &results[position]);
        for peer in [Side::RaftRs, Side::RaftRsPacked] {
            if let Some((ours, theirs)) = rounds_of(Side::Synod).zip(rounds_of(peer)) {
                println!("{:18}{:<18}{}", "", format!("÷ {}", peer.name()), ratios(ours, theirs));
            }
        }
    }
    Ok(())
}

/// Formats the medians, with latencies in multiples of `unit_ms`.
fn row(rounds: &[Figures], unit_ms: u64) -> String {
    let of = |figure: fn(&Figures) -> f64| median(rounds.iter().map(figure));
    let rate = of(|figures| figures.rate);
    let p50 = of(|figures| figures.p50.as_secs_f64()) * 1e3 / unit_ms as f64;
    let p99 = of(|figures| figures.p99.as_secs_f64()) * 1e3 / unit_ms as f64;
    let processor = of(|figures| figures.processor_seconds) * 1e6;
    let bytes = of(|figures| figures.bytes);
    format!("{rate:>11.0}{p50:>11.2}{p99:>11.2}{processor:>11.1}{bytes:>11.0}")
}

/// Formats our medians as multiples of the peer's.
fn ratios(ours: &[Figures], theirs: &[Figures]) -> String {
    let columns: [fn(&Figures) -> f64; 5] = [
        |figures| figures.rate,
        |figures| figures.p50.as_secs_f64(),
        |figures| figures.p99.as_secs_f64(),
        |figures| figures.processor_seconds,
        |figures| figures.bytes,
    ];
    let ratio = |figure| median(ours.iter().map(figure)) / median(theirs.iter().map(figure));
    String::from_iter(columns.map(|figure| format!("{:>11.2}", ratio(figure))))
}
