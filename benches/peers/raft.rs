//! Commits per second of Raft and Multi-Paxos, compared with omnipaxos, raft-rs and openraft; [`synod_peers`] describes
//! the workload. Every 1,000th round, the three logs are compared outside the timed section.
//!
//! The sides run alternately. The median of five runs is printed, with its ratio to that of omnipaxos.

use std::time::{Duration, Instant};
use synod_peers::{BATCHES, Cluster, median, omnipaxos, openraft, raft_rs, synod};

/// The minimum duration of a measurement.
const TIME: Duration = Duration::from_millis(500);
/// The number of rounds between clock reads.
const LOOK: usize = 16;
/// The number of rounds between log comparisons.
const COMPARED: usize = 1000;
const RUNS: usize = 5;

/// The name and benchmark function of each implementation. The first is the baseline.
const SIDES: [(&str, fn(usize) -> f64); 5] = [
    ("omnipaxos", rate::<omnipaxos::Servers>),
    ("synod raft", rate::<synod::RaftServers>),
    ("multi_paxos", rate::<synod::PaxosServers>),
    ("raft-rs", rate::<raft_rs::Servers>),
    ("openraft", rate::<openraft::Servers>),
];

fn main() {
    print!("{:<8}", "batch");
    SIDES.iter().for_each(|(name, _)| print!("{:>15}{:>7}", format!("{name}/s"), "ratio"));
    println!();
    for batch in BATCHES {
        let mut rates = SIDES.map(|_| Vec::new());
        for _ in 0..RUNS {
            SIDES.iter().zip(&mut rates).for_each(|((_, rate), rates)| rates.push(rate(batch)));
        }
        let rates = rates.map(median);
        print!("{batch:<8}");
        rates.iter().for_each(|rate| print!("{rate:>15.0}{:>7.2}", rate / rates[0]));
        println!();
    }
}

/// Commits per second.
fn rate<C: Cluster>(batch: usize) -> f64 {
    let mut cluster = C::new();
    let (mut committed, mut compared, mut began) = (0, 0, Instant::now());
    for round in 1.. {
        cluster.commit(committed..committed + batch as u64);
        committed += batch as u64;
        if round % COMPARED == 0 {
            // Exclude the comparison from the time: each side reads its logs differently, and that is not commit work.
            let paused = Instant::now();
            cluster.compare(compared);
            (compared, began) = (committed, began + paused.elapsed());
        }
        if round % LOOK == 0 && began.elapsed() >= TIME {
            break;
        }
    }
    let rate = committed as f64 / began.elapsed().as_secs_f64();
    cluster.compare(compared);
    rate
}
