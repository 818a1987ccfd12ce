//! Clusters that have used all their IDs, and assign those of removed replicas again.

use crate::orchestrator::Orchestrator;
use std::time::Duration;
use synod::runtime::replica::Error;
use tokio::time::{sleep, timeout};

const IDS: usize = 64;

async fn replace(cluster: &mut Orchestrator, machine: usize) {
    cluster.wipe(machine).await;
    assert!(cluster.settle().await, "the replacement of machine {machine} fails");
}

/// Returns a cluster of three that has used every ID. The removed ones never had a replica, which is much faster.
async fn exhausted() -> Orchestrator {
    let mut cluster = Orchestrator::new(3);
    assert!(cluster.settle().await);
    cluster.write_everywhere().await;
    for machine in 0..2 {
        replace(&mut cluster, machine).await;
    }
    for id in 5..IDS {
        cluster.pod(2).add_learner(id, "nowhere:1").await.unwrap();
        cluster.pod(2).remove(id).await.unwrap();
    }
    cluster
}

#[tokio::test(start_paused = true)]
async fn machines_are_replaced_more_often_than_there_are_ids() {
    let mut cluster = Orchestrator::new(3);
    assert!(cluster.settle().await);
    let mut ids = Vec::new();
    for count in 0..2 * IDS + 6 {
        replace(&mut cluster, count % 3).await;
        cluster.write_everywhere().await;
        ids.push(cluster.pod(count % 3).id());
    }
    assert!(ids.iter().copied().eq((3..).map(|id| id % IDS).take(ids.len())), "{ids:?}");
}

#[tokio::test(start_paused = true)]
async fn later_holders_survive_restarts_and_snapshots() {
    let mut cluster = exhausted().await;
    for machine in 0..3 {
        replace(&mut cluster, machine).await;
    }
    // The first two have their founders' IDs again.
    assert_eq!([0, 1, 2].map(|machine| cluster.pod(machine).id()), [0, 1, 5]);
    for takes_snapshots in [false, true] {
        for machine in 0..3 {
            if takes_snapshots {
                cluster.pod(machine).snapshot().await.unwrap();
            }
        }
        for machine in 0..3 {
            cluster.crash(machine).await;
        }
        assert!(cluster.settle().await);
        cluster.write_everywhere().await;
    }
    replace(&mut cluster, 0).await;
    cluster.write_everywhere().await;
}

#[tokio::test(start_paused = true)]
async fn a_member_that_has_missed_a_removal_and_a_reuse_follows_the_new_holder() {
    let mut cluster = Orchestrator::new(5);
    assert!(cluster.settle().await);
    cluster.write_everywhere().await;
    cluster.crash(4).await;
    cluster.wipe(0).await;
    cluster.write_everywhere().await;
    cluster.pod(1).remove(0).await.unwrap();
    for id in 5..IDS {
        cluster.pod(1).add_learner(id, "nowhere:1").await.unwrap();
        cluster.pod(1).remove(id).await.unwrap();
    }
    cluster.start(0).await;
    assert_eq!(cluster.pod(0).id(), 0);
    cluster.pod(1).add_voter(0, cluster.sandbox.address(0)).await.unwrap();
    // The new holder and the member that returns are both needed for a majority.
    cluster.crash(1).await;
    cluster.crash(2).await;
    cluster.start(4).await;
    sleep(Duration::from_secs(20)).await;
    cluster.write_everywhere().await;
}

#[tokio::test(start_paused = true)]
async fn the_volume_of_a_former_holder_stops_and_harms_nobody() {
    let mut cluster = Orchestrator::new(3);
    assert!(cluster.settle().await);
    cluster.write_everywhere().await;
    // Machine 0 gets another volume, and the first is kept.
    let first = cluster.options(0);
    cluster.crash(0).await;
    cluster.volumes[0].set_file_name("second");
    assert!(cluster.settle().await);
    for id in 4..IDS {
        cluster.pod(1).add_learner(id, "nowhere:1").await.unwrap();
        cluster.pod(1).remove(id).await.unwrap();
    }
    // First a founder that knew it is left, and then none.
    for replaced in [1, 2] {
        replace(&mut cluster, replaced).await;
        assert_eq!(cluster.pod(1).id(), 0);
        cluster.crash(0).await;
        let former = cluster.open(0, first.clone()).await.unwrap();
        let error = timeout(Duration::from_secs(20), former.stopped()).await.unwrap();
        assert!(matches!(error, Error::Removed), "{error}");
        cluster.write_everywhere().await;
        assert!(cluster.settle().await);
    }
    replace(&mut cluster, 0).await;
    cluster.write_everywhere().await;
}

#[tokio::test(start_paused = true)]
async fn a_chosen_id_is_never_reused_but_a_later_holder_can_be_changed() {
    let mut cluster = exhausted().await;
    for id in [0, IDS] {
        let error = cluster.pod(2).add_voter(id, "elsewhere:1").await.unwrap_err().to_string();
        assert!(error.contains("all 64 IDs were used") && error.contains("join_through"), "{error}");
    }
    replace(&mut cluster, 0).await;
    assert_eq!(cluster.pod(0).id(), 0);
    cluster.pod(2).add_learner(0, cluster.sandbox.address(0)).await.unwrap();
    cluster.pod(2).remove(0).await.unwrap();
    assert!(matches!(cluster.pod(0).stopped().await, Error::Removed));
}

#[tokio::test(start_paused = true)]
async fn a_cluster_of_64_members_refuses_a_join_at_once() {
    let mut cluster = Orchestrator::new(3);
    assert!(cluster.settle().await);
    for id in 3..IDS {
        cluster.pod(0).add_learner(id, format!("nowhere-{id}:1")).await.unwrap();
    }
    cluster.wipe(2).await;
    cluster.write_everywhere().await;
    let error = cluster.open(2, cluster.options(2)).await.unwrap_err();
    assert!(matches!(&error, Error::Invalid(reason) if reason.contains("remove a member first")), "{error}");
    cluster.pod(0).remove(2).await.unwrap();
    let second = cluster.open(2, cluster.options(2)).await.unwrap();
    assert_eq!(second.id(), 2);
    cluster.pods[2] = Some(second);
    cluster.write_everywhere().await;
}
