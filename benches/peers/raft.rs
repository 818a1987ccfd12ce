//! Commits per second of Raft beside omnipaxos, raft-rs and openraft; see [`synod_peers`] for what is measured. Every 1,000th
//! round the three logs are compared.
//!
//! The sides take turns, and the median of five is printed, with the ratio of synod's to each.

use std::time::{Duration, Instant};
use synod_peers::{BATCHES, Cluster, median, omnipaxos, openraft, raft_rs, synod};

/// How long one measurement takes, at least.
const TIME: Duration = Duration::from_millis(500);
/// After so many rounds the clock is looked at.
const LOOK: usize = 16;
/// After so many rounds the logs are compared.
const COMPARED: usize = 1000;
const RUNS: usize = 5;

/// What measures each of the others, by name.
const OTHERS: [(&str, fn(usize) -> f64); 3] = [
    ("omnipaxos", rate::<omnipaxos::Servers>),
    ("raft-rs", rate::<raft_rs::Servers>),
    ("openraft", rate::<openraft::Servers>),
];

fn main() {
    print!("{:<8}{:>14}", "batch", "synod/s");
    OTHERS.iter().for_each(|(name, _)| print!("{:>14}{:>9}", format!("{name}/s"), "ratio"));
    println!();
    for batch in BATCHES {
        let (mut ours, mut theirs) = (Vec::new(), OTHERS.map(|_| Vec::new()));
        for _ in 0..RUNS {
            ours.push(rate::<synod::Servers>(batch));
            OTHERS.iter().zip(&mut theirs).for_each(|((_, rate), rates)| rates.push(rate(batch)));
        }
        let ours = median(ours);
        print!("{batch:<8}{ours:>14.0}");
        theirs.map(median).iter().for_each(|theirs| print!("{theirs:>14.0}{:>8.2}x", ours / theirs));
        println!();
    }
}

/// Commits per second.
fn rate<C: Cluster>(batch: usize) -> f64 {
    let mut cluster = C::new();
    let (mut committed, mut compared, began) = (0, 0, Instant::now());
    for round in 1.. {
        cluster.commit(committed..committed + batch as u64);
        committed += batch as u64;
        if round % COMPARED == 0 {
            cluster.compare(compared);
            compared = committed;
        }
        if round % LOOK == 0 && began.elapsed() >= TIME {
            break;
        }
    }
    let rate = committed as f64 / began.elapsed().as_secs_f64();
    cluster.compare(compared);
    rate
}
