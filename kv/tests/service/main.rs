//! End-to-end tests of the service: real processes on loopback, driven over HTTP, killed and partitioned at random.

#![cfg(unix)]

mod access;
mod changes;
mod cluster;
mod conditions;
mod cuts;
mod earlier;
mod environment;
mod exposure;
#[cfg(target_os = "linux")]
mod full;
mod http;
#[cfg(all(target_os = "linux", target_env = "gnu"))]
mod hung;
#[cfg(target_os = "linux")]
mod interrupted;
mod kills;
mod leases;
mod limits;
mod lists;
mod load;
mod members;
#[cfg(target_os = "linux")]
mod memory;
#[cfg(all(target_os = "linux", target_env = "gnu"))]
mod mixed;
mod nodes;
mod proxy;
mod quota;
mod refusals;
mod repeated;
mod requests;
mod restarts;
mod restores;
mod script;
mod space;
mod store;
mod tls;
mod transactions;
mod upgrades;
mod watched;
mod watches;

use nodes::until;
use std::hash::{BuildHasher, RandomState};

/// The program under test.
const PROGRAM: &str = env!("CARGO_BIN_EXE_synod-kv");

/// Returns the seed of a test: a new one for each run, unless `SYNOD_SEED` is set.
fn seed() -> u64 {
    let seed = match std::env::var("SYNOD_SEED") {
        Ok(seed) => seed.parse().expect("SYNOD_SEED is a number"),
        Err(_) => RandomState::new().hash_one(()),
    };
    println!("seed {seed}: with SYNOD_SEED={seed} the test makes the same choices");
    seed
}
