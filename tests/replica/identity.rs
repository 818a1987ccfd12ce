//! Clusters that share a name or addresses, and first starts with wrong options.

use crate::cluster::{Cluster, Command, List, free_address, push, simulated};
use std::fs;
use std::time::Duration;
use synod::runtime::replica::{Engine, Error, Options, Replica};

/// Returns options under which a replica of `cluster` has the name of `like`, and these addresses.
fn disguised(cluster: &Cluster, id: usize, like: &Cluster, addresses: &[String]) -> Options {
    let mut config = like.config(id);
    config.addresses = addresses.to_vec();
    Options::from_config(cluster.path(id), config).timeout(Duration::from_millis(200))
}

async fn until_error(replica: &Replica<Command, Vec<u64>>, text: &str) {
    while !replica.read(Command::List).await.is_err_and(|error| error.to_string().contains(text)) {}
}

/// A cluster that has grown from one replica to three.
async fn grown() -> Cluster {
    let mut cluster = Cluster::of_one(Engine::Raft);
    cluster.start(0).await;
    for id in 1..3 {
        cluster.replicas.insert(id, cluster.open(cluster.options(id).join(1)).await.unwrap());
        cluster[0].add_voter(id, &cluster.addresses[id]).await.unwrap();
    }
    cluster[0].propose(push(7)).await.unwrap();
    cluster
}

#[tokio::test(start_paused = true)]
async fn a_wiped_sole_founder_stops_when_a_member_reaches_it() {
    simulated(async {
        let mut cluster = grown().await;
        cluster.stop(0).await;
        fs::remove_dir_all(cluster.path(0)).unwrap();
        for _ in 0..2 {
            let wiped = cluster.open(cluster.options(0)).await.unwrap();
            assert!(matches!(wiped.stopped().await, Error::LostState(_)));
        }

        // This time the members are down until it serves. The evidence survives its restart.
        cluster.stop_all().await;
        fs::remove_dir_all(cluster.path(0)).unwrap();
        cluster.start(0).await;
        assert!(cluster.list(0).await.is_empty());
        cluster.start(1).await;
        cluster.start(2).await;
        assert!(matches!(cluster[0].stopped().await, Error::LostState(_)));
        cluster.start(0).await;
        assert!(matches!(cluster[0].stopped().await, Error::LostState(_)));
        assert_eq!(cluster[1].propose(push(8)).await.unwrap(), [2]);
    })
    .await
}

#[tokio::test(start_paused = true)]
async fn a_replica_of_another_cluster_of_the_same_name_harms_nobody() {
    simulated(async {
        let (mut ours, mut theirs) = (Cluster::new(Engine::Raft), Cluster::new(Engine::Raft));
        for id in 0..3 {
            theirs.replicas.insert(id, theirs.open(disguised(&theirs, id, &ours, &theirs.addresses)).await.unwrap());
        }
        for id in 0..3 {
            theirs.list(id).await;
        }
        theirs.stop(1).await;
        ours = ours.started().await;

        // It dials our replicas, and then also takes the place of one.
        let mut addresses = ours.addresses.clone();
        addresses[1] = free_address();
        for is_in_place in [false, true] {
            if is_in_place {
                ours.stop(1).await;
                addresses = ours.addresses.clone();
            }
            let stray = theirs.open(disguised(&theirs, 1, &ours, &addresses)).await.unwrap();
            until_error(&stray, "another cluster of the same name").await;
            ours[0].propose(push(is_in_place.into())).await.unwrap();
            stray.shutdown().await.unwrap();
        }
        ours.start(1).await;
        assert_eq!(ours.list(1).await, [0, 1]);
        theirs.replicas.insert(1, theirs.open(disguised(&theirs, 1, &ours, &theirs.addresses)).await.unwrap());
        assert!(theirs.list(1).await.is_empty());
    })
    .await
}

#[tokio::test(start_paused = true)]
async fn a_mistyped_address_does_not_stop_a_new_cluster_of_one() {
    simulated(async {
        let (mut theirs, ours) = (grown().await, Cluster::of_one(Engine::Raft));
        theirs.stop_all().await;
        let alone = ours.open(disguised(&ours, 0, &theirs, &ours.addresses[..1])).await.unwrap();
        while alone.propose(push(1)).await.is_err() {}
        let addresses = [ours.addresses[0].clone(), theirs.addresses[1].clone()];
        let stray = theirs.open(disguised(&theirs, 1, &theirs, &addresses)).await.unwrap();
        until_error(&stray, "another cluster of the same name").await;
        assert!(alone.shutdown().await.is_ok());
    })
    .await
}

#[tokio::test(start_paused = true)]
async fn a_first_start_can_be_repeated_with_any_option_corrected() {
    simulated(async {
        let mut cluster = Cluster::new(Engine::Raft);
        cluster.timeout = Duration::from_millis(200);
        cluster.start(0).await;
        cluster.start(1).await;
        let four = [&cluster.addresses[..], &[free_address()]].concat();
        for (wrong, reason) in [
            (cluster.options(2).engine(Engine::MultiPaxos), "raft replica"),
            (Options::new(cluster.path(2), 2, &cluster.addresses).timeout(cluster.timeout), "start them"),
            (disguised(&cluster, 2, &cluster, &four), "founded by 3 nodes"),
        ] {
            let replica = cluster.open(wrong).await.unwrap();
            until_error(&replica, reason).await;
            replica.shutdown().await.unwrap();
        }
        let replica = Replica::open(List(vec![9]), cluster.options(2)).await.unwrap();
        until_error(&replica, "initial state").await;
        replica.shutdown().await.unwrap();
        cluster.start(2).await;
        assert!(cluster.list(2).await.is_empty());
    })
    .await
}
