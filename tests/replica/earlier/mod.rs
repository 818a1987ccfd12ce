//! The directories that commit 28eb5bf0 has written open whole. The submodules test later releases.
//!
//! Each belongs to the only replica of a cluster, with `log_bytes(4096)`, so it has a snapshot and a log after it. With
//! Raft, a learner was added and removed. Then the numbers 0 to 41 were pushed, and the process exited without a
//! shutdown. A machine on disk had flushed 40 of them. The files of the directory `log` were dumped with `od`.

/// Runs an `async fn(&str)` on the fixtures of each release that has the same ones.
macro_rules! on_each_release {
    ($($test:ident),* $(,)?) => {$(
        mod $test {
            #[tokio::test]
            async fn of_5302dc45() {
                crate::cluster::bounded(super::$test("5302dc45")).await
            }

            #[tokio::test]
            async fn of_d3515266() {
                crate::cluster::bounded(super::$test("d3515266")).await
            }
        }
    )*};
}

mod cbor;
mod clusters;
mod crdts;
mod fixtures;
mod ledger;
mod locks;
mod pbft;
mod recordings;
mod replicas;
mod storage;
mod systems;
mod wire;

use crate::cluster::{Command, List, free_address, push};
use crate::on_disk::Stored;
use std::fs;
use std::path::Path;
use std::sync::Arc;
use synod::runtime::replica::{Engine, Options, Replica};

on_both_engines!(directories_of_28eb5bf0_open);

async fn directories_of_28eb5bf0_open(engine: Engine) {
    for machine in ["memory", "disk"] {
        let name = format!("{}_{machine}", if engine == Engine::Raft { "raft" } else { "paxos" });
        let fixture = Path::new(env!("CARGO_MANIFEST_DIR")).join("replica/earlier").join(name);
        let directory = tempfile::tempdir().unwrap();
        fs::create_dir(directory.path().join("log")).unwrap();
        fs::copy(fixture.join("replica.json"), directory.path().join("replica.json")).unwrap();
        for file in ["synod.store", "synod.wal", "synod.pieces"] {
            let dump = fs::read_to_string(fixture.join(format!("{file}.od"))).unwrap();
            fs::write(directory.path().join("log").join(file), synod_test_support::od::bytes(&dump)).unwrap();
        }

        let options = Options::new(directory.path(), 0, [free_address()]).engine(engine);
        let replica = match machine {
            "memory" => Replica::open(List::default(), options.clone()).await.unwrap(),
            _ => Replica::open_on_disk(Stored(List((0..40).collect()), Arc::default()), options.clone()).await.unwrap(),
        };
        assert_eq!(replica.read(Command::List).await.unwrap(), Vec::from_iter(0..42));
        assert_eq!(replica.propose(push(42)).await.unwrap(), [43]);
        if engine == Engine::Raft {
            let error = replica.add_learner(1, free_address()).await.unwrap_err();
            assert!(error.to_string().contains("replica 1 was removed"), "{error}");
        }
        replica.shutdown().await.unwrap();
        if machine == "memory" {
            let replica = Replica::open(List::default(), options).await.unwrap();
            assert_eq!(replica.read(Command::List).await.unwrap(), Vec::from_iter(0..43), "after the migration");
        }
    }
}
