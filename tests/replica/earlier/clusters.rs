//! The clusters of three that commits 5302dc45 and d3515266 have written open whole.
//!
//! `replica` uses postcard, which d3515266 was configured to do. With `log_bytes(4096)`, the number 0 was pushed in the
//! session with ID 2, and then 1 to 41. A backup followed. Each replica of `map` set its ID to 7, in its release's
//! default encoding.

use super::fixtures::{Fixture, MIGRATION};
use serde::{Deserialize, Serialize};
use std::time::Duration;
use synod::runtime::crdt::Map;
use synod::runtime::replica::{MemoryStateMachine, Options, Replicated};

on_each_release!(
    replicas_keep_their_commands_and_sessions,
    a_backup_is_restored,
    maps_keep_their_entries_and_reconnect
);

#[derive(Default, Serialize, Deserialize)]
struct List(Vec<u64>);

impl MemoryStateMachine for List {
    type Command = u64;
    type Output = ();
    type Query = ();
    type Answer = Vec<u64>;

    fn apply(&mut self, _: u64, number: u64) {
        self.0.push(number);
    }

    fn query(&self, (): ()) -> Vec<u64> {
        self.0.clone()
    }
}

async fn open(options: Options) -> Replicated<List> {
    Replicated::open(List::default(), options.timeout(Duration::from_secs(300))).await.unwrap()
}

async fn replicas_keep_their_commands_and_sessions(release: &str) {
    let fixture = Fixture::new(release, "replica", 3);
    for (next, encoding) in (42..).zip(MIGRATION) {
        let open = |id| open(Options::from_config(fixture.path(id), fixture.config(id, encoding)));
        let replicas = [open(0).await, open(1).await, open(2).await];
        let mut session = serde_json::from_str(r#"{"id": 2, "serial": 1}"#).unwrap();
        let _ = replicas[0].propose_once(&mut session, 0).await;
        assert_eq!(serde_json::to_value(session).unwrap()["serial"], 2);
        replicas[0].propose(next).await.unwrap();
        for replica in &replicas {
            assert_eq!(replica.read(()).await.unwrap(), Vec::from_iter(0..=next));
        }
        for replica in &replicas {
            replica.shutdown().await.unwrap();
        }
    }
}

async fn a_backup_is_restored(release: &str) {
    let fixture = Fixture::new(release, "replica", 1);
    let options = Options::new(fixture.path("new"), 0, &fixture.addresses).restore(fixture.path("backup"));
    assert_eq!(open(options).await.read(()).await.unwrap(), Vec::from_iter(0..42));
}

async fn maps_keep_their_entries_and_reconnect(release: &str) {
    let fixture = Fixture::new(release, "map", 3);
    for (next, encoding) in (3..).zip(MIGRATION) {
        let open = |id| Map::<u64, u64>::open(Default::default(), fixture.config(id, encoding), fixture.path(id));
        let maps = <[_; 3]>::from(tokio::try_join!(open(0), open(1), open(2)).unwrap());
        maps[0].insert(next, 7).await.unwrap();
        for map in &maps {
            while map.get(&next).await.unwrap().is_none() {
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
            let value = map.read().await.unwrap();
            assert!((0..=next).all(|key| value.get(&key) == Some(&7)));
        }
        for map in &maps {
            map.shutdown().await.unwrap();
        }
    }
}
