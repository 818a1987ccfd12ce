//! A replica that has forgotten its promises is refused.

use crate::cluster::{Cluster, List, push, simulated};
use std::fs;
use std::path::Path;
use std::time::Duration;
use synod::runtime::replica::{Engine, Error, Outcome, Replica};

on_both_engines!(simulated; a_wiped_directory_is_no_first_start, an_old_copy_is_refused);

fn assert_lost(error: Error) {
    assert!(matches!(error, Error::LostState(_)), "{error}");
    assert!(error.to_string().contains("add a replica with a new ID"), "{error}");
}

fn copy(from: &Path, to: &Path) {
    fs::create_dir(to).unwrap();
    for entry in fs::read_dir(from).unwrap().map(Result::unwrap) {
        match entry.path().is_dir() {
            true => copy(&entry.path(), &to.join(entry.file_name())),
            false => _ = fs::copy(entry.path(), to.join(entry.file_name())).unwrap(),
        }
    }
}

/// Opens a replica, and returns the error with which that fails or the replica stops.
async fn refusal(cluster: &Cluster, id: usize) -> Error {
    match cluster.open(cluster.options(id)).await {
        Ok(replica) => replica.stopped().await,
        Err(error) => error,
    }
}

async fn a_wiped_directory_is_no_first_start(engine: Engine) {
    let mut cluster = Cluster::new(engine).started().await;
    cluster[0].propose(push(7)).await.unwrap();
    cluster.stop(2).await;
    fs::rename(cluster.path(2), cluster.path(9)).unwrap();
    assert_lost(refusal(&cluster, 2).await);

    // No peer is up to ask, and the peers that start later have restarted since.
    cluster.stop_all().await;
    let _ = fs::remove_dir_all(cluster.path(2));
    let wiped = cluster.open(cluster.options(2)).await.unwrap();
    cluster.start(0).await;
    assert_lost(wiped.stopped().await);
    assert_lost(wiped.propose(push(8)).await.unwrap_err());

    // The directory was merely unmounted.
    fs::remove_dir_all(cluster.path(2)).unwrap();
    fs::rename(cluster.path(9), cluster.path(2)).unwrap();
    cluster.start(2).await;
    assert_eq!(cluster.list(2).await, [7]);
}

async fn an_old_copy_is_refused(engine: Engine) {
    let mut cluster = Cluster::new(engine).started().await;
    cluster.stop(1).await;
    cluster.stop(2).await;
    copy(&cluster.path(2), &cluster.path(9));
    // The copy then starts with a lower incarnation than its peer has seen.
    cluster.start(2).await;
    cluster.stop(2).await;
    cluster.start(2).await;
    cluster[2].propose(push(7)).await.unwrap();
    cluster.stop(2).await;
    for peer_restarts in [false, true] {
        if peer_restarts {
            cluster.stop(0).await;
            cluster.start(0).await;
        }
        fs::remove_dir_all(cluster.path(2)).unwrap();
        copy(&cluster.path(9), &cluster.path(2));
        assert_lost(refusal(&cluster, 2).await);
    }
    // A service manager restarts it more often than storage remembers its starts.
    for _ in 0..50 {
        let refused = tokio::time::timeout(Duration::from_secs(30), refusal(&cluster, 2)).await;
        assert_lost(refused.expect("the old copy is accepted"));
    }
    cluster.start(1).await;
    assert_eq!(cluster.list(1).await, [7]);
}

/// Two empty directories of three may be two lost disks, so they must not form a cluster.
#[tokio::test(start_paused = true)]
async fn a_new_cluster_waits_for_all_founders() {
    simulated(async {
        let mut cluster = Cluster::new(Engine::Raft);
        cluster.timeout = Duration::from_secs(2);
        cluster.start(0).await;
        cluster.start(1).await;
        let error = cluster[0].propose(push(1)).await.unwrap_err();
        assert!(error.outcome() == Outcome::NotApplied && error.to_string().contains("2]; start them"), "{error}");
        assert_eq!([cluster[0].leader(), cluster[1].leader()], [None, None]);
        cluster.start(2).await;
        assert!(cluster.list(0).await.is_empty());
    })
    .await
}

#[tokio::test(start_paused = true)]
async fn an_incomplete_directory_is_refused() {
    simulated(async {
        let mut cluster = Cluster::new(Engine::Raft);
        cluster.start(0).await;
        cluster.stop(0).await;
        for name in ["log", "replica.json"] {
            fs::rename(cluster.path(0).join(name), cluster.path(9)).unwrap();
            assert_lost(cluster.open(cluster.options(0)).await.unwrap_err());
            fs::rename(cluster.path(9), cluster.path(0).join(name)).unwrap();
        }
        cluster.start(0).await;
    })
    .await
}

#[tokio::test(start_paused = true)]
async fn a_replica_with_another_initial_state_is_ignored() {
    simulated(async {
        let mut cluster = Cluster::new(Engine::Raft);
        cluster.start(0).await;
        cluster.start(1).await;
        let options = cluster.options(2).timeout(Duration::from_secs(1));
        let other = Replica::open(List(vec![9]), options).await.unwrap();
        assert_eq!(cluster[0].propose(push(1)).await.unwrap(), [1]);
        while !other.propose(push(2)).await.unwrap_err().to_string().contains("initial state") {}
        assert_eq!(cluster.list(1).await, [1]);
    })
    .await
}
