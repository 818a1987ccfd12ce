//! The current code reads all files written by nodes built from commit 2b2d7bf.
//!
//! Each directory belongs to node 0 of three. Its store was created by `synod init` and run by `synod serve`, with
//! `cluster = "kitchen"`, a `[record]` directory, and the directory's name as `engine`. In the first incarnation,
//! clients ran
//!
//! ```sh
//! curl -X PUT -d hello $NODE_0/kv/greeting
//! curl -X PUT -d milk $NODE_1/kv/breakfast
//! curl -X PUT -d gone $NODE_0/kv/dinner
//! ```
//!
//! and the nodes were stopped with SIGINT. In the second, they ran
//!
//! ```sh
//! curl -X PUT -d hello $NODE_0/kv/greeting
//! curl -X DELETE $NODE_0/kv/dinner
//! curl -X PUT -d tea $NODE_0/kv/breakfast
//! ```
//!
//! and the nodes were stopped with SIGINT (`raft`) or SIGKILL (`abd`). The stores, which are mostly repeated lines,
//! were dumped with `od -A x -t x1 -w64 synod.store`. The recordings are unmodified.

mod wire;

use std::path::{Path, PathBuf};
use synod::consensus::raft::{Operation, Payload, StateMachine};
use synod::patch::Patch;
use synod::quorum::Majority;
use synod::runtime::record::Saving;
use synod::runtime::replay::{Records, replay_with};
use synod::runtime::store::disk::{Changes, Disk, Owner};
use synod::runtime::{Runnable, Store};
use synod::service::key_value::keyspace::{Action, Keyspace, Reply};
use synod::service::key_value::{Command, KeyValue, Output, keyspace_server, replica, server};
use synod::stateright::actor::Id;

fn directory(engine: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("node/earlier").join(engine)
}

/// Returns the storage that the actor finds in its third incarnation.
fn found<A: Runnable<Storage: Patch>>(_: &A, engine: &str, algorithm: &str) -> A::Storage {
    let place = tempfile::tempdir().unwrap();
    let printed = std::fs::read_to_string(directory(engine).join("synod.store.od")).unwrap();
    std::fs::write(place.path().join("synod.store"), synod_test_support::od::bytes(&printed)).unwrap();
    let owner = Owner { cluster: "kitchen".to_string(), node: Id::from(0), algorithm: algorithm.to_string() };
    let mut store: Disk<A::Storage, Changes> = Disk::open(place.path(), &owner).unwrap();
    let (incarnation, value) = store.start().unwrap();
    assert_eq!(incarnation, 3);
    let value = value.unwrap();
    store.save(&value).unwrap();
    value
}

/// Replays both incarnations.
fn replays<A: Runnable<Storage: Patch>>(engine: &str, actor: impl Fn(usize) -> A) {
    let records = Records::open([directory(engine)]).unwrap();
    assert_eq!((records.cluster.as_str(), records.nodes.len()), ("kitchen", 1));
    let replayed = replay_with(&records.nodes[0], actor, Saving::changes()).unwrap();
    assert_eq!((replayed.lives, replayed.unjudged, replayed.difference), (2, 0, None));
    assert!(replayed.steps > 10, "{} steps", replayed.steps);
}

#[test]
fn an_old_raft_store_keeps_its_values() {
    let durable = found(&server(3), "raft", "raft_key_value");
    assert_eq!(durable.incarnation, 2);
    let mut store = KeyValue::default();
    for entry in durable.log.iter() {
        if let Payload::Command(proposal) = &entry.payload
            && let Operation::Apply(command) = &proposal.operation
        {
            store.apply(command);
        }
    }
    let read = |key: &str| match store.read(&Command::Get { key: key.into() }) {
        Output::Holds(held) => held.map(|held| String::from_utf8(held.value.to_vec()).unwrap()),
        other => panic!("{other:?}"),
    };
    let values = ["greeting", "breakfast", "dinner"].map(read);
    assert_eq!(values, [Some("hello".to_string()), Some("tea".to_string()), None]);
}

/// `synod serve` now runs this state machine.
#[test]
fn an_old_raft_store_is_readable_by_the_transactional_keyspace() {
    let durable = found(&keyspace_server(3), "raft", "raft_key_value");
    let mut store = Keyspace::default();
    for entry in durable.log.iter() {
        if let Payload::Command(proposal) = &entry.payload
            && let Operation::Apply(action) = &proposal.operation
        {
            assert!(matches!(store.apply(action), Reply::Done { .. }), "{action:?}");
        }
    }
    let read = |key: &str| match store.read(&Action::Get { key: key.into() }) {
        Reply::Holds(held) => held.map(|held| String::from_utf8(held.value.to_vec()).unwrap()),
        other => panic!("{other:?}"),
    };
    let values = ["greeting", "breakfast", "dinner"].map(read);
    assert_eq!(values, [Some("hello".to_string()), Some("tea".to_string()), None]);
}

#[test]
fn an_old_abd_store_keeps_its_values() {
    let stored = found(&replica(Majority::new(3)), "abd", "key_value");
    assert_eq!(stored.incarnation, 2);
    let read = |key: &str| {
        let version = stored.instances.get(key).unwrap().version.clone().unwrap();
        version.value.value.map(|value| String::from_utf8(value.to_vec()).unwrap())
    };
    let values = ["greeting", "breakfast", "dinner"].map(read);
    assert_eq!(values, [Some("hello".to_string()), Some("tea".to_string()), None]);
}

#[test]
fn old_recordings_replay() {
    replays("raft", server);
    replays("raft", keyspace_server);
    replays("abd", |processes| replica(Majority::new(processes)));
}
