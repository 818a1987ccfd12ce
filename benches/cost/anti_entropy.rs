//! Prints the messages and bytes with which the variants of `state_based` update a replica that differs in 10 of
//! 100,000 keys.
//!
//! `cargo bench -p synod-cost --bench anti_entropy`

use serde::Serialize;
use std::time::Duration;
use synod::by_hand::Cluster;
use synod::crdt::{Put, Request, Versioned, last_writer::LastWriter, state_based::StateBased};
use synod::event::Module;
use synod::runtime::transport::size_on_wire;

const KEYS: u64 = 100_000;
const DIFFERING: u64 = 10;

type Map = LastWriter<String, String>;

fn put(key: u64, value: u64) -> Put<String, String> {
    Put { key: format!("key-{key:06}"), value: Some(format!("{value:032}")) }
}

/// Starts two replicas from `stored`, edits one, and runs one interval of that replica.
fn measure<A>(name: &str, actor: A, stored: &Versioned<Map>)
where
    A: Module<Request = Request<Put<String, String>>, Wire: Serialize, Storage = Versioned<Map>, Timer = ()> + Clone,
{
    let (mut cluster, mut messages, mut bytes) = (Cluster::new(vec![actor; 2]), 0, 0);
    for id in 0..2 {
        cluster.processes[id].storage = Some(stored.clone());
        cluster.restart(id);
    }
    for number in 0..DIFFERING {
        cluster.request(0, Request::Edit { number, edit: put(number * (KEYS / DIFFERING), 1) });
    }
    cluster.timeout(0, ());
    while let Some((_, _, message)) = cluster.in_flight.front() {
        (messages, bytes) = (messages + 1, bytes + size_on_wire(message));
        cluster.deliver(0);
    }
    assert!(cluster.processes[0].storage == cluster.processes[1].storage, "{name}: the replicas must be equal");
    println!("{name:<16}{messages:>10}{bytes:>12}");
}

fn main() {
    let mut stored = Versioned::new(Map::default());
    (0..KEYS).for_each(|key| _ = stored.edit(0.into(), put(key, 0)).expect("no counter overflows"));
    let merged = StateBased::new(2, Map::default(), Duration::from_secs(1));
    println!("{DIFFERING} of {KEYS} keys differ\n\n{:<16}{:>10}{:>12}", "variant", "messages", "bytes");
    measure("whole states", merged.clone(), &stored);
    measure("probing", merged.clone().probing(), &stored);
    measure("merkle", merged.merkle(), &stored);
}
