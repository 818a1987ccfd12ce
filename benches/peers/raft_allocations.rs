//! Allocations per committed command and server for Raft, compared with omnipaxos, raft-rs and openraft;
//! [`synod_peers`] describes the workload. The counting allocator adds overhead, so a separate program measures time.

use synod_peers::{BATCHES, Cluster, SERVERS, omnipaxos, openraft, raft_rs, synod};

/// The number of measured rounds.
const ROUNDS: u64 = 100;

fn main() {
    println!("{:<8}{:>12}{:>12}{:>12}{:>12}", "batch", "synod", "omnipaxos", "raft-rs", "openraft");
    for batch in BATCHES {
        let synod = allocations::<synod::RaftServers>(batch);
        let omnipaxos = allocations::<omnipaxos::Servers>(batch);
        let raft_rs = allocations::<raft_rs::Servers>(batch);
        let openraft = allocations::<openraft::Servers>(batch);
        println!("{batch:<8}{synod:>12.3}{omnipaxos:>12.3}{raft_rs:>12.3}{openraft:>12.3}");
    }
}

/// Returns the allocations per command and server.
fn allocations<C: Cluster>(batch: usize) -> f64 {
    let mut cluster = C::new();
    let batch = batch as u64;
    cluster.commit(0..batch);
    let counted = allocation_counter::measure(|| {
        for round in 1..=ROUNDS {
            cluster.commit(batch * round..batch * (round + 1));
        }
    });
    cluster.compare(0);
    counted.count_total as f64 / (batch * ROUNDS) as f64 / SERVERS as f64
}
