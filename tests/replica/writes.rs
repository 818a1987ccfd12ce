//! What a replica writes for a command, and what its first start waits for.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::time::Duration;
use synod::runtime::replica::{Engine, MemoryStateMachine, Options, Replicated, Sandbox};
use tokio::time::Instant;

#[derive(Default, Serialize, Deserialize)]
struct Map(BTreeMap<u64, String>);

impl MemoryStateMachine for Map {
    type Command = (u64, String);
    type Output = ();
    type Query = u64;
    type Answer = Option<String>;

    fn apply(&mut self, _: u64, (key, value): (u64, String)) {
        self.0.insert(key, value);
    }

    fn query(&self, key: u64) -> Option<String> {
        self.0.get(&key).cloned()
    }
}

async fn open(sandbox: &Sandbox, directory: &Path, engine: Engine) -> Replicated<Map> {
    let options = Options::new(directory, 0, ["127.0.0.1:0"]).engine(engine).log_bytes(1 << 20);
    sandbox.run(0, Replicated::open(Map::default(), options)).await.unwrap()
}

on_both_engines!(
    start_paused = true;
    large_commands_on_a_small_state_stay_out_of_the_journal_and_survive_a_crash,
    a_new_sole_voter_on_any_free_port_serves_at_once,
);

async fn large_commands_on_a_small_state_stay_out_of_the_journal_and_survive_a_crash(engine: Engine) {
    const KEYS: u64 = 16;
    const VALUE: usize = 4000;
    let value = |number: u64| format!("{number:VALUE$}");
    let sandbox = Sandbox::new(0);
    let directory = tempfile::tempdir().unwrap();
    let mut map = open(&sandbox, directory.path(), engine).await;
    // Each round ends at another point between two snapshots of the machine, and of the log.
    for round in 0..4 {
        let numbers = 400 * round..400 * (round + 1);
        for number in numbers.clone() {
            map.propose((number % KEYS, value(number))).await.unwrap();
            let journal = fs::metadata(directory.path().join("replica.state")).unwrap().len();
            assert!(journal < 2 * KEYS * VALUE as u64, "the journal has {journal} bytes after command {number}");
        }
        sandbox.crash(&map).await;
        map = open(&sandbox, directory.path(), engine).await;
        for number in numbers.end - KEYS..numbers.end {
            assert_eq!(map.read(number % KEYS).await.unwrap(), Some(value(number)));
        }
    }
}

async fn a_new_sole_voter_on_any_free_port_serves_at_once(engine: Engine) {
    let directory = tempfile::tempdir().unwrap();
    let started = Instant::now();
    let map = open(&Sandbox::new(0), directory.path(), engine).await;
    map.propose((1, "tea".into())).await.unwrap();
    assert!(started.elapsed() < Duration::from_millis(100), "the first call took {:?}", started.elapsed());
}
