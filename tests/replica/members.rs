//! Membership changes.

use crate::cluster::{Cluster, Command, bounded, free_address, push};
use std::time::Duration;
use synod::runtime::replica::{Engine, Error, Outcome};

fn roles(cluster: &Cluster, id: usize) -> Vec<(usize, bool)> {
    let members = cluster[id].members();
    assert!(members.iter().all(|member| member.address == cluster.addresses[member.id]), "{members:?}");
    members.iter().map(|member| (member.id, member.is_voter)).collect()
}

#[tokio::test(start_paused = true)]
async fn members_and_their_addresses_survive_restarts() {
    bounded(async {
        let mut cluster = Cluster::simulated(Engine::Raft);
        cluster.log_bytes = 16 << 10;
        let mut cluster = cluster.started().await;
        cluster.addresses.push(free_address());
        cluster[0].add_learner(3, &cluster.addresses[3]).await.unwrap();
        assert_eq!(roles(&cluster, 0), [(0, true), (1, true), (2, true), (3, false)]);
        cluster.fill(0, 0..100, 1000).await;
        cluster.start(3).await;
        assert_eq!(cluster.list(3).await.len(), 100);
        cluster[3].add_voter(3, &cluster.addresses[3]).await.unwrap();

        let gone = Some(cluster.leader().await).filter(|leader| *leader < 3).unwrap_or(0);
        cluster[3].remove(gone).await.unwrap();
        let kept = (gone + 1) % 3;
        cluster[kept].propose(push(100)).await.unwrap();

        // The founder's options do not name the replica that it now needs for a majority.
        cluster.stop_all().await;
        cluster.start(kept).await;
        cluster.start(3).await;
        assert_eq!(cluster[kept].propose(push(101)).await.unwrap(), [102]);
        assert_eq!(roles(&cluster, kept), Vec::from_iter((0..4).filter(|id| *id != gone).map(|id| (id, true))));
        let error = cluster[kept].add_voter(gone, free_address()).await.unwrap_err();
        assert!(matches!(&error, Error::Invalid(reason) if reason.contains("the next ID is 4")), "{error}");
    })
    .await
}

#[tokio::test(start_paused = true)]
async fn a_replica_that_was_down_finds_a_leader_that_joined_meanwhile() {
    bounded(async {
        let mut cluster = Cluster::simulated(Engine::Raft).started().await;
        cluster.stop(2).await;
        cluster.addresses.push(free_address());
        cluster.start(3).await;
        cluster[0].add_voter(3, &cluster.addresses[3]).await.unwrap();
        for id in [2, 1, 0] {
            cluster[3].add_learner(id, &cluster.addresses[id]).await.unwrap();
        }
        cluster[3].propose(push(1)).await.unwrap();
        cluster.start(2).await;
        assert_eq!((cluster.list(2).await, cluster[2].leader()), (vec![1], Some(3)));
    })
    .await
}

#[tokio::test(start_paused = true)]
async fn a_voter_that_never_starts_blocks_nothing() {
    bounded(async {
        let mut cluster = Cluster::simulated(Engine::Raft).started().await;
        cluster.addresses.push(free_address());
        cluster.stop(0).await;
        cluster.timeout = Duration::from_millis(500);
        cluster.start(0).await;
        loop {
            let error = cluster[0].add_voter(3, &cluster.addresses[3]).await.unwrap_err();
            if error.outcome() == Outcome::Unknown && error.to_string().contains("recorded but not complete") {
                break;
            }
        }
        cluster[1].remove(2).await.unwrap();
        assert_eq!(roles(&cluster, 1), [(0, true), (1, true), (3, false)]);
        for refused in [
            cluster[1].remove(1).await,
            cluster[1].remove(7).await,
            cluster[1].add_voter(4, "nowhere").await,
            cluster[1].add_voter(4, &cluster.addresses[0]).await,
        ] {
            assert!(matches!(refused, Err(Error::Invalid(_))), "{refused:?}");
        }
    })
    .await
}

#[tokio::test(start_paused = true)]
async fn multi_paxos_refuses_membership_changes() {
    let mut cluster = Cluster::simulated(Engine::MultiPaxos);
    cluster.start(0).await;
    assert!(matches!(cluster[0].remove(1).await, Err(Error::Invalid(_))));
    assert_eq!(roles(&cluster, 0), [(0, true), (1, true), (2, true)]);
}

#[tokio::test(start_paused = true)]
async fn a_replica_that_was_down_forms_a_majority_with_one_that_joined_meanwhile() {
    bounded(async {
        let mut cluster = Cluster::simulated(Engine::Raft).started().await;
        cluster.stop(2).await;
        cluster.addresses.push(free_address());
        cluster.start(3).await;
        cluster[0].add_voter(3, &cluster.addresses[3]).await.unwrap();
        cluster[3].remove(0).await.unwrap();
        cluster[3].propose(push(1)).await.unwrap();
        cluster.stop_all().await;
        cluster.start(2).await;
        cluster.start(3).await;
        assert_eq!(cluster.list(2).await, [1]);

        cluster.start(0).await;
        assert!(matches!(cluster[0].read(Command::List).await, Err(Error::Removed)));
    })
    .await
}

#[tokio::test(start_paused = true)]
async fn a_removed_follower_and_a_removed_leader_stop() {
    bounded(async {
        let mut cluster = Cluster::simulated(Engine::Raft).started().await;
        let leader = cluster.leader().await;
        let [follower, last] = [(leader + 1) % 3, (leader + 2) % 3];
        for gone in [follower, leader] {
            cluster[last].remove(gone).await.unwrap();
            assert!(matches!(cluster[gone].stopped().await, Error::Removed));
            assert_eq!(cluster[gone].propose(push(1)).await.unwrap_err().outcome(), Outcome::NotApplied);
            cluster.stop(gone).await;
        }
        assert_eq!(cluster[last].propose(push(2)).await.unwrap(), [1]);
    })
    .await
}

#[tokio::test(start_paused = true)]
async fn a_forgotten_or_wrong_join_can_be_corrected() {
    bounded(async {
        let mut cluster = Cluster::simulated(Engine::Raft).started().await;
        cluster[0].propose(push(1)).await.unwrap();
        cluster.addresses.push(free_address());
        cluster[0].add_learner(3, &cluster.addresses[3]).await.unwrap();
        for wrong in [cluster.options(3), cluster.options(3).join(2)] {
            let replica = cluster.open(wrong.timeout(Duration::from_millis(100))).await.unwrap();
            while !replica.read(Command::List).await.unwrap_err().to_string().contains("Options::join") {}
            replica.shutdown().await.unwrap();
        }
        cluster.start(3).await;
        assert_eq!(cluster.list(3).await, [1]);

        cluster.stop(3).await;
        let replica = cluster.open(cluster.options(3).join(2)).await.unwrap();
        assert_eq!(replica.read(Command::List).await.unwrap(), [1], "the setting is ignored from now on");
    })
    .await
}

#[tokio::test(start_paused = true)]
async fn a_removal_that_leaves_no_majority_is_refused_and_waits_if_it_is_forced() {
    bounded(async {
        let mut cluster = Cluster::simulated(Engine::Raft).started().await;
        cluster.stop(2).await;
        cluster[0].propose(push(1)).await.unwrap();
        let (removed, demoted) = tokio::join!(cluster[0].remove(1), cluster[0].add_learner(1, &cluster.addresses[1]));
        for refused in [removed, demoted] {
            assert!(matches!(&refused, Err(Error::Invalid(why)) if why.contains("[2] are unreachable")), "{refused:?}");
        }
        let first = cluster[0].clone();
        let forced = tokio::spawn(async move { first.force_remove(1).await });
        for number in 2..20 {
            cluster[0].propose(push(number)).await.unwrap();
        }
        assert_eq!(roles(&cluster, 0), [(0, true), (1, true), (2, true)]);
        cluster.start(2).await;
        forced.await.unwrap().unwrap();
        assert_eq!(roles(&cluster, 0), [(0, true), (2, true)]);
    })
    .await
}
