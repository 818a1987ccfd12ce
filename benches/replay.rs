//! Measures `synod replay` on recordings of three nodes, at two sizes.
//!
//! `cargo bench -p synod-replay --profile dev [-- NAME…]` uses the profile of `cargo run -- replay`. The check of a
//! recording is linear if ten times the operations take ten times as long.

use std::path::Path;
use std::time::{Duration, Instant};
use synod::broadcast::{Broadcast, eager::Eager, sequencer::Sequencer};
use synod::commit::{self, Transaction, Vote, two_phase::TwoPhase};
use synod::consensus::raft::{self, Configuration, Raft};
use synod::event::processes;
use synod::link::{self, perfect::PerfectLinks};
use synod::quorum::Majority;
use synod::register::{self, abd::Abd};
use synod::runtime::{Handle, Node, Runnable, store::Memory, transport::memory::Hub};
use synod::stack::linked;
use synod_replay::{Json, Verdict, raft::Unknown};

/// Each algorithm, with the operations of its longer recording. That of Raft has the whole log in every save.
const ALGORITHMS: [(&str, u64); 6] = [
    ("abd", 15_000),
    ("perfect", 15_000),
    ("eager", 15_000),
    ("sequencer", 15_000),
    ("two_phase", 15_000),
    ("raft", 300),
];

/// Starts three recording nodes, and performs one operation after another.
async fn record<A: Runnable + Clone>(
    (name, operations, directory): (&'static str, u64, &Path),
    actor: A,
    operate: impl AsyncFn(&[Handle<A::Request, A::Indication>], u64),
) {
    let hub = Hub::new();
    let mut nodes = Vec::new();
    for id in 0..3 {
        let node = Node::builder(actor.clone()).id(id).processes(3).transport(hub.transport()).store(Memory::new());
        nodes.push(node.recorded_as(name).record_in(directory).start().await.unwrap());
    }
    for number in 1..=operations {
        operate(&nodes, number).await;
    }
    for node in &nodes {
        node.shutdown().await.unwrap();
    }
}

async fn read_or_write(nodes: &[Handle<register::Request<u64>, register::Indication<u64>>], number: u64) {
    let request = match number % 2 {
        0 => register::Request::Write { number, value: number },
        _ => register::Request::Read { number },
    };
    nodes[number as usize % 3].call(request, register::Request::is_answered_by).await.unwrap();
}

async fn send(nodes: &[Handle<link::Send<u64>, link::Deliver<u64>>], number: u64) {
    let to = (number as usize + 1) % 3;
    nodes[number as usize % 3].request(link::Send { to: to.into(), message: number }).await.unwrap();
    nodes[to].indications().next().await.unwrap();
}

async fn broadcast(nodes: &[Handle<Broadcast<u64>, synod::broadcast::Deliver<u64>>], number: u64) {
    nodes[number as usize % 3].request(Broadcast(number)).await.unwrap();
    for node in nodes {
        node.indications().next().await.unwrap();
    }
}

async fn commit(nodes: &[Handle<commit::Request, commit::Indication>], number: u64) {
    let transaction = Transaction { coordinator: 0.into(), number };
    nodes[0].request(commit::Request::Commit { number, participants: processes(3).skip(1).collect() }).await.unwrap();
    for node in &nodes[1..] {
        node.request(commit::Request::Vote { transaction, vote: Vote::Yes }).await.unwrap();
    }
    for node in nodes {
        while !matches!(node.indications().next().await.unwrap(), commit::Indication::Decided { .. }) {}
        node.request(commit::Request::Applied { transaction }).await.unwrap();
    }
}

async fn propose(nodes: &[Handle<raft::Request<Json>, raft::Indication<()>>], number: u64) {
    for attempt in number * 1_000.. {
        let command = serde_json::from_str(&number.to_string()).unwrap();
        nodes[0].request(raft::Request::Propose { number: attempt, command }).await.unwrap();
        if let raft::Indication::Applied { .. } = nodes[0].indications().next().await.unwrap() {
            return;
        }
        // There is no leader yet.
        tokio::time::sleep(Duration::from_millis(500)).await;
    }
}

async fn record_named(run @ (name, ..): (&'static str, u64, &Path)) {
    let timeout = Duration::from_secs(60);
    match name {
        "abd" => record(run, Abd::many_writers(Majority::new(3)), read_or_write).await,
        "perfect" => record(run, PerfectLinks::new(), send).await,
        "eager" => record(run, linked(Eager::new(3), PerfectLinks::new()), broadcast).await,
        "sequencer" => record(run, linked(Sequencer::new(3), PerfectLinks::new().in_order()), broadcast).await,
        "two_phase" => record(run, TwoPhase::new(timeout, timeout), commit).await,
        _ => record(run, Raft::new(Configuration::new(processes(3).collect()).unwrap(), Unknown), propose).await,
    }
}

fn main() {
    let named = Vec::from_iter(std::env::args().skip(1).filter(|argument| !argument.starts_with('-')));
    let runtime = tokio::runtime::Builder::new_current_thread().enable_time().build().unwrap();
    println!(
        "{:<11}{:>11}  {:<15}{:>9}{:>9}{:>9}",
        "algorithm", "operations", "specification", "checked", "of", "seconds"
    );
    let is_chosen = |name: &str| named.is_empty() || named.iter().any(|chosen| chosen == name);
    for (name, most) in ALGORITHMS.into_iter().filter(|(name, _)| is_chosen(name)) {
        let checker = synod_replay::judges().into_iter().find(|checker| checker.algorithm() == name).unwrap();
        for operations in [most / 10, most] {
            let directory = tempfile::tempdir().unwrap();
            runtime.block_on(record_named((name, operations, directory.path())));
            let start = Instant::now();
            let report = synod_testkit::replay::replay(&*checker, [directory.path()], usize::MAX).unwrap();
            let seconds = start.elapsed().as_secs_f64();
            assert!(!report.is_failed(), "{report}");
            let Verdict::Judged { steps, taken, report, .. } = &report.outcome.spec else { panic!("{report}") };
            println!("{name:<11}{operations:>11}  {:<15}{steps:>9}{taken:>9}{seconds:>9.1}", report.spec);
        }
    }
}
