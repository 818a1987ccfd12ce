//! The clusters of three that commit 5302dc45 has written open whole.
//!
//! With `log_bytes(4096)`, the number 0 was pushed in the session with ID 2, and then 1 to 41. A backup followed. Each
//! replica of a map set its ID to 7. The process then exited without a shutdown.

use crate::cluster::free_address;
use serde::{Deserialize, Serialize};
use std::fs;
use std::path::Path;
use std::time::Duration;
use synod::runtime::replica::{MemoryStateMachine, Options, Replicated};
use synod::runtime::{Config, Encoding, crdt::Map};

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

fn unpack(from: &Path, to: &Path) {
    if from.is_dir() {
        fs::create_dir_all(to).unwrap();
        from.read_dir().unwrap().map(Result::unwrap).for_each(|it| unpack(&it.path(), &to.join(it.file_name())));
    } else if from.extension().is_some_and(|extension| extension == "od") {
        fs::write(to.with_extension(""), synod_test_support::od::bytes(&fs::read_to_string(from).unwrap())).unwrap();
    } else {
        fs::copy(from, to).unwrap();
    }
}

pub fn fixture() -> (tempfile::TempDir, [String; 3]) {
    fixture_of("5302dc45")
}

pub fn fixture_of<const NODES: usize>(name: &str) -> (tempfile::TempDir, [String; NODES]) {
    let directory = tempfile::tempdir().unwrap();
    unpack(&Path::new(env!("CARGO_MANIFEST_DIR")).join("data/earlier").join(name), directory.path());
    (directory, [(); NODES].map(|()| free_address()))
}

/// The configured encoding at successive starts.
pub const MIGRATION: [Option<Encoding>; 3] = [None, Some(Encoding::Cbor), None];

pub fn config(id: usize, addresses: &[String], encoding: Option<Encoding>) -> Config {
    let mut config = Config::new(id, addresses);
    (config.found, config.encoding) = (Some(false), encoding);
    config
}

async fn open(options: Options) -> Replicated<List> {
    Replicated::open(List::default(), options.timeout(Duration::from_secs(300))).await.unwrap()
}

#[tokio::test]
async fn replicas_keep_their_commands_and_sessions() {
    let (directory, addresses) = fixture();
    for (next, encoding) in (42..).zip(MIGRATION) {
        let path = |id| directory.path().join(format!("replica/{id}"));
        let open = |id| open(Options::from_config(path(id), config(id, &addresses, encoding)));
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

#[tokio::test]
async fn a_backup_is_restored() {
    let (directory, addresses) = fixture();
    let options =
        Options::new(directory.path().join("new"), 0, &addresses[..1]).restore(directory.path().join("backup"));
    assert_eq!(open(options).await.read(()).await.unwrap(), Vec::from_iter(0..42));
}

#[tokio::test]
async fn maps_keep_their_entries_and_reconnect() {
    let (directory, addresses) = fixture();
    let path = |id| directory.path().join(format!("map/{id}"));
    for (next, encoding) in (3..).zip(MIGRATION) {
        let open = |id| Map::<u64, u64>::open(Default::default(), config(id, &addresses, encoding), path(id));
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
