//! Compares the key-value store with etcd: throughput, latency and resource usage of puts and linearizable gets.
//!
//! ```text
//! # A quick comparison, in about a minute.
//! cargo run --release -p synod-service-bench
//! # The table in docs/assurance/performance.md.
//! cargo run --release -p synod-service-bench -- --seconds 3 --rounds 3 --connections 1,16,64,256
//! # With slow syncs, as on a network volume.
//! cargo run --release -p synod-service-bench -- --sync-ms 80 --keys 100 --connections 1,16,64
//! # The slowest response with 300 MB stored.
//! cargo run --release -p synod-service-bench -- --keys 60000 --value 5000 --connections 16 --seconds 20
//! ```
//!
//! **Both sides do the same work.** Three processes on loopback keep their data on the same disk, and sync everything
//! that they acknowledge. One thread runs all clients, each with one request in flight. Client c of round r uses node
//! (c + r) mod 3, so all three nodes receive requests, and a single client uses a different node in each round. Keys
//! and values come from the same seed. Each client of the store has a keep-alive HTTP connection. The clients of an
//! etcd node share one gRPC connection, as an application's tasks do; their gets are linearizable, which is the
//! default.
//!
//! The sides alternate in each round, always on fresh clusters, and the figures are medians. The client's own maximum
//! throughput is measured first, against a server that responds immediately.

mod arguments;
mod client;
mod cluster;
mod figures;
mod limit;
mod load;
mod meters;
mod session;
mod side;
mod table;

use arguments::Arguments;
use clap::Parser;
use cluster::Cluster;
use figures::{Figures, median};
use load::{Load, Plan};
use side::{Operation, Side};
use std::collections::BTreeMap;
use std::process::ExitCode;
use synod_service_bench::{Error, machine};
use tokio::signal::ctrl_c;
use tokio::signal::unix::{SignalKind, signal};

/// Identifies a row of the result table.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Cell {
    operation: Operation,
    connections: usize,
    side: Side,
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> ExitCode {
    let arguments = Arguments::parse();
    // A signal drops the `measure` future, which kills the nodes, so that none is left running.
    let outcome = tokio::select! {
        outcome = measure(&arguments) => outcome,
        ended = ended() => ended.and(Err("interrupted".into())),
    };
    match outcome {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error}");
            ExitCode::FAILURE
        }
    }
}

/// Waits for Ctrl-C or SIGTERM, which `timeout` sends.
async fn ended() -> Result<(), Error> {
    let mut terminate = signal(SignalKind::terminate())?;
    tokio::select! {
        interrupt = ctrl_c() => Ok(interrupt?),
        _ = terminate.recv() => Ok(()),
    }
}

async fn measure(arguments: &Arguments) -> Result<(), Error> {
    let programs = arguments.programs()?;
    let directory = arguments.directory()?;
    println!("{}", arguments.summary(&directory)?);
    for connections in &arguments.connections {
        let rate = limit::rate(*connections, arguments.value.get(), arguments.warm_up()).await?;
        println!("the HTTP client alone, {connections} connections to a trivial server: {rate:.0} requests/s");
    }
    let mut cells: BTreeMap<Cell, Vec<Figures>> = BTreeMap::new();
    for round in 0..arguments.rounds.get() {
        for program in &programs {
            println!("round {}, {}, load {}", round + 1, program.says, machine::load());
            let cluster = Cluster::start(program, arguments, &directory).await?;
            for (cell, figures) in on(&cluster, arguments, round).await? {
                println!("{}", table::line(&cell, &figures, None));
                cells.entry(cell).or_default().push(figures);
            }
            cluster.stop()?;
        }
    }
    let medians = cells.into_iter().map(|(cell, rounds)| (cell, median(&rounds))).collect();
    print!("{}", table::whole(&medians));
    if let Some(sync_ms) = arguments.sync_ms {
        print!("{}", table::in_syncs(&medians, sync_ms));
    }
    Ok(())
}

/// Runs one round against one cluster.
async fn on(cluster: &Cluster, arguments: &Arguments, round: usize) -> Result<Vec<(Cell, Figures)>, Error> {
    let mut cells = Vec::new();
    let nodes = cluster.endpoints().await?;
    load::fill(&nodes, arguments.keys.get(), arguments.value.get()).await?;
    for &connections in &arguments.connections {
        for operation in [Operation::Put, Operation::Get] {
            let (keys, value) = (arguments.keys.get(), arguments.value.get());
            let plan = Plan { operation, connections, keys, value, round };
            load::run(&nodes, plan, arguments.warm_up()).await?;
            let before = cluster.spent().await?;
            let load: Load = load::run(&nodes, plan, arguments.span()).await?;
            let spent = cluster.spent().await?.since(&before);
            if let Some(error) = &load.first_error {
                println!("{} of {} failed, the first: {error}", load.errors, load.errors + load.latencies.len());
            }
            cells.push((Cell { operation, connections, side: cluster.side }, Figures::new(load, spent)));
        }
    }
    Ok(cells)
}
