//! PBFT under a changed state machine, and with large commands and outputs.

use std::time::Duration;
use synod::consensus::pbft::Pbft;
use synod::consensus::replicated_log::{Indication, Refusal, Request, StateMachine};
use synod::quorum::Byzantine;
use synod::runtime::node::Error;
use synod::runtime::{Config, Handle, pbft, replica::Sandbox};
use synod::signature::Ed25519;
use tokio::time::{sleep, timeout};

/// A command is an amount, with a document.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Ledger {
    /// A later release charges this for amounts from 100 on.
    fee: u64,
    total: u64,
}

impl StateMachine for Ledger {
    type Command = (u64, String);
    type Output = (u64, String);
    type Part = u64;

    fn apply(&mut self, (amount, _): &(u64, String)) -> (u64, String) {
        self.total += if *amount < 100 { *amount } else { amount - self.fee };
        (self.total, String::new())
    }

    /// Returns a document of the given length.
    fn read(&self, (length, _): &(u64, String)) -> (u64, String) {
        (self.total, "x".repeat(*length as usize))
    }

    fn snapshot(&self) -> Vec<u64> {
        vec![self.total]
    }

    fn restore<'p>(&mut self, mut parts: impl Iterator<Item = &'p u64>) {
        self.total = *parts.next().unwrap();
    }
}

type Node = Handle<Request<(u64, String)>, Indication<(u64, String)>>;

async fn open_with(sandbox: &Sandbox, id: usize, fee: u64, accepted: Option<u64>) -> Result<Node, Error> {
    let keys = Ed25519::new("test", &[id as u8; 32], [0, 1, 2, 3].map(|id| Ed25519::public_key(&[id; 32])));
    let process = Pbft::new(Byzantine::new(4, 1).unwrap(), Ledger { fee, total: 0 }, keys).checkpoint_interval(8);
    let config = Config::new(id, (0..4).map(|id| sandbox.address(id)));
    let directory = sandbox.directory(id);
    match accepted {
        Some(sequence) => sandbox.run(id, pbft::open_with_other_results(process, config, directory, sequence)).await,
        None => sandbox.run(id, pbft::open(process, config, directory)).await,
    }
}

async fn open_all(sandbox: &Sandbox, fees: [u64; 4]) -> Vec<Node> {
    let mut nodes = Vec::new();
    for (id, fee) in fees.into_iter().enumerate() {
        nodes.push(open_with(sandbox, id, fee, None).await.unwrap());
    }
    nodes
}

async fn stop(nodes: Vec<Node>) {
    sleep(Duration::from_secs(1)).await;
    for node in nodes {
        // It may have stopped by itself.
        let _ = node.shutdown().await;
    }
}

/// Returns the total.
async fn deposit(node: &Node, amount: u64) -> Option<u64> {
    let request = Request::Propose { number: 1, command: (amount, String::new()) };
    match timeout(Duration::from_secs(20), node.call(request, Request::is_answered_by)).await {
        Ok(Ok(Indication::Applied { output, .. })) => Some(output.0),
        _ => None,
    }
}

/// Returns the sequence number in the error of a changed program.
#[track_caller]
fn refused_sequence(opened: Result<Node, Error>) -> u64 {
    let error = opened.err().unwrap().to_string();
    assert!(error.contains("other results") && error.contains("open_with_other_results"), "{error}");
    error.split_once("sequence number ").unwrap().1.split_once(';').unwrap().0.parse().unwrap()
}

#[tokio::test(start_paused = true)]
async fn a_program_that_would_change_an_acknowledged_result_is_refused() {
    let sandbox = Sandbox::new(4);
    let nodes = open_all(&sandbox, [0; 4]).await;
    assert_eq!(deposit(&nodes[0], 100).await, Some(100));
    stop(nodes).await;
    for id in 0..4 {
        refused_sequence(open_with(&sandbox, id, 10, None).await);
    }

    // Once a stable checkpoint covers the deposit, it is not executed again.
    let nodes = open_all(&sandbox, [0; 4]).await;
    for total in 101..=108 {
        assert_eq!(deposit(&nodes[0], 1).await, Some(total));
    }
    stop(nodes).await;
    let nodes = open_all(&sandbox, [10; 4]).await;
    assert_eq!(deposit(&nodes[0], 100).await, Some(198));
}

#[tokio::test(start_paused = true)]
async fn a_cluster_that_two_programs_have_split_serves_again_with_either() {
    for fee in [0, 10] {
        let sandbox = Sandbox::new(4);
        let nodes = open_all(&sandbox, [0, 0, 10, 10]).await;
        deposit(&nodes[0], 100).await.unwrap();
        while deposit(&nodes[0], 0).await.is_some() {}
        let reason = tokio::select! { reason = nodes[0].stopped() => reason, reason = nodes[3].stopped() => reason };
        assert!(reason.to_string().contains("must run the same program"), "{reason}");
        stop(nodes).await;

        let mut nodes = Vec::new();
        let mut accepted = Vec::new();
        for id in 0..4 {
            let opened = open_with(&sandbox, id, fee, None).await;
            if (id < 2) == (fee == 0) {
                nodes.push(opened.unwrap());
                continue;
            }
            let sequence = refused_sequence(opened);
            refused_sequence(open_with(&sandbox, id, fee, Some(sequence + 1)).await);
            nodes.push(open_with(&sandbox, id, fee, Some(sequence)).await.unwrap());
            accepted.push((id, sequence));
        }
        for more in 1..=20 {
            assert_eq!(deposit(&nodes[more % 4], 1).await, Some(100 - fee + more as u64));
        }

        // The permission is left in place, and covers no later change.
        deposit(&nodes[0], 100).await.unwrap();
        stop(nodes).await;
        let (id, sequence) = accepted[0];
        refused_sequence(open_with(&sandbox, id, 20, Some(sequence)).await);
        open_with(&sandbox, id, fee, Some(sequence)).await.unwrap();
    }
}

#[tokio::test(start_paused = true)]
async fn a_command_above_the_limit_is_refused_and_the_next_is_applied() {
    let sandbox = Sandbox::new(4);
    let nodes = open_all(&sandbox, [0; 4]).await;
    let request = Request::Propose { number: 7, command: (1, "x".repeat(32 << 20)) };
    let response = nodes[1].call(request, Request::is_answered_by).await.unwrap();
    assert_eq!(response, Indication::Refused { number: 7, reason: Refusal::TooLarge(32 << 20) });
    assert_eq!(deposit(&nodes[1], 1).await, Some(1));
}

#[tokio::test(start_paused = true)]
async fn many_large_outputs_arrive_in_several_replies() {
    let sandbox = Sandbox::new(4);
    let nodes = open_all(&sandbox, [0; 4]).await;
    deposit(&nodes[1], 1).await.unwrap();
    let replies = || nodes[1].status().traffic.peers[&2].received;
    let before = replies();
    let mut reads = tokio::task::JoinSet::new();
    for number in 0..12 {
        let node = nodes[1].clone();
        let request = Request::Read { number, query: (600_000, String::new()) };
        reads.spawn(async move { node.call(request, Request::is_answered_by).await });
    }
    let mut times = std::collections::BTreeSet::new();
    while let Some(response) = reads.join_next().await {
        assert!(matches!(response.unwrap().unwrap(), Indication::Answered { output, .. } if output.1.len() == 600_000));
        times.insert(replies().bytes - before.bytes);
    }
    assert!(times.len() >= 6, "a reply has at most two of these outputs: {times:?}");
}
