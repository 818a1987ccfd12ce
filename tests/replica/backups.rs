//! Backups, restores, and recovery from a lost majority.

use crate::cluster::{Cluster, Command, List, free_address, push, simulated, until_some};
use crate::on_disk::{Disk, Stored};
use std::fs;
use std::sync::Arc;
use synod::runtime::replica::{Engine, Error, Options, Outcome, Replica};

on_both_engines!(
    simulated;
    a_backup_taken_under_load_founds_a_new_cluster,
    a_survivor_recovers_what_it_has,
    a_machine_on_disk_is_restored_and_recovered,
);

async fn a_backup_taken_under_load_founds_a_new_cluster(engine: Engine) {
    let mut old = Cluster::new(engine).started().await;
    let (file, other) = (old.path(8), old.path(9));
    old.fill(0, 0..100, 0).await;
    let load = old.propose(0, 100..2000, 0);
    let index = old[1].backup(&file).await.unwrap();
    load.join_all().await;
    assert_eq!(old[2].backup(&other).await.unwrap(), 2000);
    assert!(index >= 100 && matches!(old[1].backup(&file).await, Err(Error::Invalid(_))));
    old.stop_all().await;

    let mut new = Cluster::new(engine);
    for (id, backup) in [(0, &file), (1, &file), (2, &other)] {
        let options = new.options(id).restore(backup).timeout(std::time::Duration::from_millis(200));
        new.replicas.insert(id, new.open(options).await.unwrap());
    }
    while !new[0].propose(push(0)).await.unwrap_err().to_string().contains("did not restore the same backup") {}
    new.stop_all().await;
    for id in 0..3 {
        new.replicas.insert(id, new.open(new.options(id).restore(&file)).await.unwrap());
    }
    assert_eq!(new.list(2).await, Vec::from_iter(0..index));
    let (first, output) = new[1].propose_indexed(push(index)).await.unwrap();
    assert!(first > 2000 && output == [index + 1]);

    new.stop(0).await;
    new.open(new.options(0).restore(&other)).await.unwrap().shutdown().await.unwrap();
    assert!(matches!(old.open(old.options(0).restore(&file)).await, Err(Error::Invalid(_))));
    fs::remove_file(&file).unwrap();
    new.replicas.insert(0, new.open(new.options(0).restore(&file)).await.unwrap());
    assert_eq!(new.list(0).await, Vec::from_iter(0..=index));
    if engine == Engine::Raft {
        new.addresses.push(free_address());
        new.start(3).await;
        new[0].add_voter(3, &new.addresses[3]).await.unwrap();
        assert_eq!(new.list(3).await, Vec::from_iter(0..=index));
    }
}

#[tokio::test(start_paused = true)]
async fn a_damaged_backup_is_refused_and_the_start_can_be_repeated() {
    simulated(async {
        let (mut old, new) = (Cluster::of_one(Engine::Raft), Cluster::of_one(Engine::Raft));
        old.start(0).await;
        old[0].ready().await.unwrap();
        old.fill(0, 0..10, 0).await;
        old[0].backup(old.path(8)).await.unwrap();
        let whole = fs::read(old.path(8)).unwrap();
        let mut flipped = whole.clone();
        flipped[whole.len() - 10] ^= 1;
        for (bytes, reason) in
            [(&b""[..], "not a replica's"), (&whole[..whole.len() - 8], "truncated"), (&flipped, "damaged")]
        {
            fs::write(old.path(9), bytes).unwrap();
            let error = new.open(new.options(0).restore(old.path(9))).await.unwrap_err().to_string();
            assert!(error.contains(reason) && error.lines().count() == 1, "{error}");
        }
        let restored = new.open(new.options(0).restore(old.path(8))).await.unwrap();
        assert_eq!(restored.read(Command::List).await.unwrap(), Vec::from_iter(0..10));
    })
    .await
}

async fn a_survivor_recovers_what_it_has(engine: Engine) {
    let mut old = Cluster::new(engine);
    old.log_bytes = 16 << 10;
    let mut old = old.started().await;
    old.fill(2, 0..100, 500).await;
    let mut new = Cluster::of_one(engine);
    let survivor = old.path(2);
    let options = new.options(0).recover_with_data_loss(&survivor);
    assert!(new.open(options.clone()).await.unwrap_err().to_string().contains("in use"));
    old.stop(2).await;
    old[0].propose(push(100)).await.unwrap();
    old.stop_all().await;

    for _ in 0..2 {
        new.replicas.insert(0, new.open(options.clone()).await.unwrap());
        assert_eq!(new.list(0).await, Vec::from_iter(0..100));
        let recovery = new[0].recovery().unwrap();
        assert!(recovery.index == 100 && recovery.to_string().contains("acknowledged without it are lost"));
        new.stop(0).await;
    }
    new.start(0).await;
    if engine == Engine::Raft {
        new.replicas.insert(1, new.open(new.options(1).join(1)).await.unwrap());
        new[0].add_voter(1, &new.addresses[1]).await.unwrap();
        assert_eq!(new[1].propose(push(200)).await.unwrap(), [101]);
    }
}

async fn a_machine_on_disk_is_restored_and_recovered(engine: Engine) {
    let open =
        async |list: List, options: Options| Replica::open_on_disk(Stored(list, Arc::<Disk>::default()), options).await;
    let [mut old, restored, recovered] = [(); 3].map(|()| Cluster::of_one(engine));
    old.replicas.insert(0, open(List::default(), old.options(0)).await.unwrap());
    old[0].ready().await.unwrap();
    // The backup has several chunks.
    old.fill(0, 0..20_000, 0).await;
    old[0].backup(old.path(8)).await.unwrap();
    old.stop(0).await;

    let error = open(List(vec![7]), restored.options(0).restore(old.path(8))).await.unwrap_err();
    assert!(error.to_string().contains("not empty"), "{error}");
    let restored = open(List::default(), restored.options(0).restore(old.path(8))).await.unwrap();
    let unflushed = List((0..19_000).collect());
    let recovered = open(unflushed, recovered.options(0).recover_with_data_loss(old.path(0))).await.unwrap();
    let (ahead, elsewhere) = (List((0..20_001).collect()), Cluster::of_one(engine));
    let ahead = open(ahead, elsewhere.options(0).recover_with_data_loss(old.path(0))).await.unwrap();
    assert_eq!((ahead.recovery().unwrap().index, ahead.propose(push(0)).await.unwrap()), (20_001, vec![20_002]));
    for replica in [restored, recovered] {
        assert_eq!(replica.read(Command::List).await.unwrap(), Vec::from_iter(0..20_000));
    }
}

#[tokio::test(start_paused = true)]
async fn replicas_whose_directories_are_deleted_refuse_commands_and_can_write_a_backup() {
    simulated(async {
        let old = Cluster::new(Engine::Raft).started().await;
        old[0].propose(push(0)).await.unwrap();
        for id in 0..3 {
            // The replica may replace its record meanwhile.
            until_some(|| fs::remove_dir_all(old.path(id)).ok()).await;
        }
        let mut acknowledged = 1;
        let error = loop {
            match old[0].propose(push(acknowledged)).await {
                Ok(_) => acknowledged += 1,
                Err(error) => break error,
            }
            tokio::time::sleep(std::time::Duration::from_millis(100)).await;
        };
        assert!(matches!(&error, Error::LostState(why) if why.contains("deleted while in use")), "{error}");
        assert_eq!((error.outcome(), old[0].backup(old.path(8)).await.unwrap()), (Outcome::NotApplied, acknowledged));
        let new = Cluster::of_one(Engine::Raft);
        let restored = new.open(new.options(0).restore(old.path(8))).await.unwrap();
        assert_eq!(restored.read(Command::List).await.unwrap(), Vec::from_iter(0..acknowledged));
    })
    .await
}
