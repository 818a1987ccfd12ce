//! A backup that succeeds is whole, and has changed no other file.

use crate::chain::Chain;
use std::fs;
use std::path::Path;
use synod::crdt::or_set::OrSet;
use synod::runtime::replica::{Replica, Replicated, Sandbox};
use synod::runtime::{Config, crdt};

/// Returns a chain that keeps its texts, so that a snapshot has several chunks, between which backups take turns.
fn chain() -> Chain {
    let mut chain = Chain::default();
    chain.capacity = 1 << 30;
    chain
}

/// Takes overlapping backups to the name `backup`, beside other files. Returns the result of the one that succeeds.
async fn race<T, E: ToString>(directory: &Path, backup: impl AsyncFn(&Path) -> Result<T, E>) -> T {
    let neighbors = ["backup.new", "backup.tmp"];
    for name in neighbors {
        fs::write(directory.join(name), name).unwrap();
    }
    let file = directory.join("backup");
    let results: [_; 3] = tokio::join!(backup(&file), backup(&file), backup(&file)).into();
    let mut successes = Vec::new();
    for result in results {
        match result.map_err(|error| error.to_string()) {
            Ok(success) => successes.push(success),
            Err(error) => assert!(error.contains("already exists"), "{error}"),
        }
    }
    assert_eq!(successes.len(), 1);
    for name in neighbors {
        assert_eq!(fs::read_to_string(directory.join(name)).unwrap(), name);
    }
    assert_eq!(fs::read_dir(directory).unwrap().count(), neighbors.len() + 1, "a draft is left");
    successes.remove(0)
}

#[tokio::test(start_paused = true)]
async fn of_overlapping_backups_of_a_replica_one_succeeds_and_can_be_restored() {
    for is_on_disk in [false, true] {
        let open = async |options| match is_on_disk {
            true => Replica::open_on_disk(chain(), options).await.unwrap(),
            false => Replica::clone(&Replicated::open(chain(), options).await.unwrap()),
        };
        let files = tempfile::tempdir().unwrap();
        let replica = open(Sandbox::new(1).options(0)).await;
        replica.propose((0, "x".repeat(900_000))).await.unwrap();
        let propose_and_back_up = async |file: &Path| {
            replica.propose((1, "y".repeat(900_000))).await?;
            replica.backup(file).await
        };
        let index = race(files.path(), propose_and_back_up).await;
        let restored = open(Sandbox::new(1).options(0).restore(files.path().join("backup"))).await;
        restored.ready().await.unwrap();
        assert_eq!(restored.snapshot().await.unwrap(), index);
    }
}

#[tokio::test(start_paused = true)]
async fn of_overlapping_backups_of_a_crdt_one_succeeds_and_can_be_restored() {
    let files = tempfile::tempdir().unwrap();
    let sandbox = Sandbox::new(2);
    let config = |machine| Config::new(0, [sandbox.address(machine)]);
    let set = sandbox.run(0, crdt::Replica::open(OrSet::<u8>::default(), config(0), sandbox.directory(0))).await;
    let set = set.unwrap();
    set.add(7).await.unwrap();
    race(files.path(), async |file| set.backup(file).await).await;
    sandbox.init(1);
    let restore = crdt::Replica::<OrSet<u8>>::restore(files.path().join("backup"), config(1), sandbox.directory(1));
    let restored = sandbox.run(1, restore).await.unwrap();
    assert!(restored.read().await.unwrap().iter().eq(&[7]));
}
