//! Leadership transfer, on request and at shutdown.

use crate::cluster::{Cluster, bounded, push};
use synod::runtime::replica::{Engine, Error};

/// Returns a cluster whose election timeouts are so long that a busy machine causes no election.
async fn stable() -> Cluster {
    let mut cluster = Cluster::simulated(Engine::Raft);
    cluster.scale = 4.0;
    cluster.started().await
}

async fn transfer(cluster: &Cluster, to: usize) {
    cluster[cluster.leader().await].transfer_leadership(to).await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn leadership_moves_to_any_voter_under_load() {
    bounded(async {
        let cluster = stable().await;
        let proposals = cluster.propose(0, 0..500, 100);
        for to in [1, 2, 0, 0] {
            transfer(&cluster, to).await;
            assert_eq!(cluster.leader().await, to);
        }
        assert!(proposals.join_all().await.iter().all(|(_, result)| result.is_ok()));
        assert_eq!(cluster.list(1).await.len(), 500);
    })
    .await
}

#[tokio::test(start_paused = true)]
async fn an_impossible_transfer_is_refused() {
    bounded(async {
        let mut cluster = stable().await;
        transfer(&cluster, 0).await;
        cluster.list(1).await;
        for (at, to, reason) in [(1, 2, "call replica 0"), (0, 7, "voter"), (0, usize::MAX, "voter")] {
            let refused = cluster[at].transfer_leadership(to).await;
            assert!(matches!(&refused, Err(Error::Invalid(why)) if why.contains(reason)), "{refused:?}");
        }
        cluster.stop(2).await;
        cluster[0].propose(push(1)).await.unwrap();
        assert!(matches!(cluster[0].transfer_leadership(2).await, Err(Error::Unavailable(_))));
        cluster[0].propose(push(2)).await.unwrap();

        let mut cluster = Cluster::simulated(Engine::MultiPaxos);
        cluster.start(0).await;
        assert!(matches!(cluster[0].transfer_leadership(1).await, Err(Error::Invalid(_))));
    })
    .await
}

/// The election timers of replicas 1 and 2 outlast the test, so only a transfer can make one of them the leader.
#[tokio::test(start_paused = true)]
async fn a_leader_that_shuts_down_hands_over() {
    bounded(async {
        let mut cluster = Cluster::simulated(Engine::Raft);
        cluster.scale = 4.0;
        cluster.start(0).await;
        cluster.scale = 1000.0;
        cluster.start(1).await;
        cluster.start(2).await;
        for id in 0..3 {
            cluster[id].propose(push(id as u64)).await.unwrap();
        }
        cluster.stop(0).await;
        assert_eq!(cluster[cluster.leader().await].propose(push(3)).await.unwrap(), [4]);
    })
    .await
}
