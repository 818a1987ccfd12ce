//! The disk space of a replica stays within what `docs/use/nodes.md` states.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use synod::runtime::replica::{MemoryStateMachine, Options, Replicated};
use synod_test_support::space::allocated_bytes;

const MIB: usize = 1 << 20;
const LOG_BYTES: usize = MIB;

#[derive(Default, Serialize, Deserialize)]
struct Texts(BTreeMap<usize, String>);

impl MemoryStateMachine for Texts {
    type Command = (usize, String);
    type Output = ();
    type Query = ();
    type Answer = ();

    fn apply(&mut self, _: u64, (key, text): (usize, String)) {
        self.0.insert(key, text);
    }

    fn query(&self, (): ()) {}
}

#[tokio::test]
async fn a_replica_that_is_overwritten_and_restarted_stays_within_the_stated_space() {
    // The longer commands go to the database instead of the write-ahead log.
    for (state_bytes, command_bytes) in [(MIB, 100_000), (MIB, 300_000), (8 * MIB, 100_000)] {
        let directory = tempfile::tempdir().unwrap();
        let keys = state_bytes / command_bytes;
        for _ in 0..2 {
            let options = Options::new(directory.path(), 0, ["127.0.0.1:0"]).log_bytes(LOG_BYTES as u64);
            let replica = Replicated::open(Texts::default(), options).await.unwrap();
            for number in 0..20 * MIB / command_bytes {
                replica.propose((number % keys, "x".repeat(command_bytes))).await.unwrap();
                // The write-ahead log has a limit of its own, and only grows.
                let all = allocated_bytes(directory.path());
                let rest = all.saturating_sub(allocated_bytes(&directory.path().join("log/synod.wal"))) as usize;
                assert!(
                    rest <= state_bytes * 7 / 2 + 10 * LOG_BYTES,
                    "{rest} bytes for a state of {state_bytes}, after command {number} of {command_bytes}"
                );
            }
            replica.shutdown().await.unwrap();
        }
    }
}
