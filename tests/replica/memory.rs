//! Idempotency keys in a process with little memory.

#[path = "../engine_memory/ulimit.rs"]
mod ulimit;

use serde::{Deserialize, Serialize};
use std::time::Duration;
use synod::consensus::replicated_log::StateMachine;
use synod::random::Random;
use synod::runtime::replica::{Error, OutputCodec};
use synod::runtime::{MemoryStateMachine, Options, Replicated};
use synod::service::idempotency::Retention;
use synod::service::key_value::keyspace::{Action, Identity, Keyspace, Reply, Transaction};
use ulimit::under_ulimits;

const OUTPUT_BYTES: usize = 256 << 10;

/// Answers each command with a large output.
#[derive(Serialize, Deserialize)]
struct Verbose;

impl MemoryStateMachine for Verbose {
    type Command = char;
    type Output = String;
    type Query = ();
    type Answer = ();

    const OUTPUTS: OutputCodec<String> = OutputCodec::serde();

    fn apply(&mut self, _: u64, letter: char) -> String {
        letter.to_string().repeat(OUTPUT_BYTES)
    }

    fn query(&self, (): ()) {}
}

#[test]
fn the_default_limit_refuses_keys_before_the_memory_runs_out_and_the_replica_starts_again() {
    let directory = tempfile::tempdir().unwrap();
    let options = Options::new(directory.path(), 0, ["127.0.0.1:0"]).timeout(Duration::from_secs(600));
    let test = async {
        for letter in ['a', 'b'] {
            let replica = Replicated::open(Verbose, options.clone()).await.unwrap();
            let mut keys = 0;
            let refusal = loop {
                match replica.propose_with_key(keys.to_string(), letter).await {
                    Ok(output) => assert!(output.starts_with('a'), "key {keys} was applied again"),
                    Err(error) => break error,
                }
                keys += 1;
            };
            assert!(matches!(refusal, Error::TooManyKeys), "{refusal}");
            assert!((32 << 20..64 << 20).contains(&(keys * OUTPUT_BYTES)), "{keys} keys");
            replica.shutdown().await.unwrap();
        }
    };
    under_ulimits(600, || tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap().block_on(test));
}

/// The store and `Replicated` have the same table, and the store's outputs are larger than a number.
#[test]
#[ignore = "slow; .ci/long runs it"]
fn a_million_keys_fit_into_100_mib() {
    under_ulimits(100, || {
        let retention = Retention::new(Retention::DEFAULT_TIME, 100 << 20);
        let mut random = Random::new(1);
        let mut store = Keyspace::default();
        for _ in 0..1_000_000 {
            // As long as a UUID.
            let name = format!("{:016x}{:020}", random.next_number(), random.next_number()).into();
            let identity = Some(Identity { name, checksum: u32::MAX, since: None });
            let action = Action::Transact(Transaction { identity, ..Transaction::default() });
            assert!(matches!(store.apply(&action.with_retention(retention)), Reply::Transacted(_)));
        }
    });
}
