//! Counts the syncs that a call of a replica waits for in a row. The clock is simulated, so only syncs take time.

use crate::random::Random;
use crate::runtime::replica::{MemoryStateMachine, Replicated, Sandbox};
use std::time::Duration;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

const SYNC: Duration = Duration::from_millis(80);
const CALLS_PER_CLIENT: usize = 40;

/// Counts the bytes of its commands.
#[derive(serde::Serialize, serde::Deserialize)]
struct Total(usize);

impl MemoryStateMachine for Total {
    type Command = String;
    type Output = ();
    type Query = ();
    type Answer = usize;

    fn apply(&mut self, _: u64, command: String) {
        self.0 += command.len();
    }

    fn query(&self, (): ()) -> usize {
        self.0
    }
}

/// Starts three replicas whose syncs take `sync`, and returns them with the leader first.
async fn start(sync: Duration) -> Vec<Replicated<Total>> {
    let sandbox = Sandbox::new(3);
    let mut replicas = Vec::new();
    for id in 0..3 {
        replicas.push(Replicated::open(Total(0), sandbox.options(id)).await.unwrap());
    }
    replicas[0].propose(String::new()).await.unwrap();
    let leader = replicas[0].leader().unwrap();
    replicas.swap(0, leader);
    sandbox.set_sync_time(sync);
    replicas
}

/// Spreads clients over `replicas`, and returns the median latency in syncs: that of the reads, if there are any.
async fn median_syncs(replicas: &[Replicated<Total>], clients: usize, read_percent: usize) -> f64 {
    let mut tasks = JoinSet::new();
    for client in 0..clients {
        let replica = replicas[client % replicas.len()].clone();
        tasks.spawn(async move {
            let mut random = Random::new(client as u64);
            let mut latencies = Vec::new();
            for _ in 0..CALLS_PER_CLIENT {
                // Without pauses, the clients would call in lockstep.
                sleep(4 * SYNC * random.below(100) as u32 / 100).await;
                let began = Instant::now();
                let is_read = random.below(100) < read_percent;
                if is_read {
                    replica.read(()).await.unwrap();
                } else {
                    replica.propose("x".into()).await.unwrap();
                }
                if is_read || read_percent == 0 {
                    latencies.push(began.elapsed());
                }
            }
            latencies
        });
    }
    let mut latencies = tasks.join_all().await.concat();
    latencies.sort();
    latencies[latencies.len() / 2].div_duration_f64(SYNC)
}

#[tokio::test(start_paused = true)]
async fn a_lone_client_waits_for_one_sync() {
    let syncs = median_syncs(&start(SYNC).await, 1, 0).await;
    assert!((1.0..1.1).contains(&syncs), "{syncs}");
}

#[tokio::test(start_paused = true)]
async fn clients_on_all_nodes_wait_for_at_most_two_syncs() {
    let syncs = median_syncs(&start(SYNC).await, 15, 0).await;
    assert!((1.0..=2.0).contains(&syncs), "{syncs}");
}

#[tokio::test(start_paused = true)]
async fn a_read_among_writes_waits_for_at_most_one_sync() {
    let syncs = median_syncs(&start(SYNC).await, 15, 90).await;
    assert!(syncs <= 1.0, "{syncs}");
}

#[tokio::test(start_paused = true)]
async fn bursts_that_overflow_a_round_are_applied_once() {
    let replicas = start(Duration::from_millis(5)).await;
    let mut total = 0;
    for (calls, bytes) in [(10_000, 1), (90, 64_000)] {
        let mut tasks = JoinSet::new();
        for replica in replicas.iter().cloned().cycle().take(calls) {
            tasks.spawn(async move { replica.propose("x".repeat(bytes)).await.unwrap() });
        }
        tasks.join_all().await;
        total += calls * bytes;
        assert_eq!(replicas[1].read(()).await.unwrap(), total);
    }
}
