//! Founders that lose their volumes during the founding, under an orchestrator.

use crate::orchestrator::Orchestrator;
use std::time::Duration;
use synod::runtime::replica::Options;
use tokio::time::sleep;

const LONG: Duration = Duration::from_secs(5);

async fn assert_founded_with_the_first_ids(cluster: &mut Orchestrator) {
    assert!(cluster.settle().await);
    cluster.write_everywhere().await;
    assert!((0..cluster.pods.len()).all(|machine| cluster.pod(machine).id() == machine));
}

#[tokio::test(start_paused = true)]
async fn founders_that_are_wiped_while_another_is_pending_start_over() {
    for (founders, wiped) in [(3, &[0][..]), (3, &[1, 1, 1]), (3, &[0, 1, 0]), (5, &[3, 1, 2, 1])] {
        let mut cluster = Orchestrator::new(founders);
        for machine in 0..founders - 1 {
            cluster.start(machine).await;
        }
        for &machine in wiped {
            sleep(LONG).await;
            cluster.wipe(machine).await;
            cluster.start(machine).await;
        }
        assert_founded_with_the_first_ids(&mut cluster).await;
    }
}

#[tokio::test(start_paused = true)]
async fn all_other_founders_may_be_wiped_before_the_last_one_starts() {
    let mut cluster = Orchestrator::new(5);
    for machine in 0..4 {
        cluster.start(machine).await;
    }
    sleep(LONG).await;
    for machine in 1..4 {
        cluster.wipe(machine).await;
    }
    assert_founded_with_the_first_ids(&mut cluster).await;
}

#[tokio::test(start_paused = true)]
async fn founders_that_have_never_met_each_other_may_both_be_wiped() {
    let mut cluster = Orchestrator::new(3);
    cluster.start(0).await;
    for machine in [1, 2] {
        cluster.start(machine).await;
        sleep(LONG).await;
        cluster.wipe(machine).await;
    }
    assert_founded_with_the_first_ids(&mut cluster).await;
}

#[tokio::test(start_paused = true)]
async fn a_minority_may_be_wiped_at_any_moment() {
    for (founders, wiped) in [(3, &[0][..]), (3, &[2]), (5, &[1, 4])] {
        let mut has_kept_ids = Vec::new();
        for millis in [0, 999, 1000, 1001, 1050, 1100, 1500, 4000] {
            let mut cluster = Orchestrator::new(founders);
            cluster.sandbox.wipe(0);
            for machine in 0..founders {
                cluster.start(machine).await;
            }
            // A founder that keeps its volume notices this after a second.
            sleep(Duration::from_millis(1)).await;
            cluster.sandbox.init((0..founders).find(|machine| !wiped.contains(machine)).unwrap());
            sleep(Duration::from_millis(millis)).await;
            for &machine in wiped {
                cluster.wipe(machine).await;
            }
            assert!(cluster.settle().await, "{wiped:?} of {founders} after {millis} ms");
            cluster.write_everywhere().await;
            has_kept_ids.push(wiped.iter().all(|&machine| cluster.pod(machine).id() == machine));
        }
        assert_eq!((has_kept_ids.first(), has_kept_ids.last()), (Some(&true), Some(&false)));
    }
}

#[tokio::test(start_paused = true)]
async fn a_wiped_majority_does_not_found_the_cluster_again() {
    let mut cluster = Orchestrator::new(3);
    assert_founded_with_the_first_ids(&mut cluster).await;
    cluster.wipe(1).await;
    cluster.wipe(2).await;
    assert!(!cluster.settle().await);
    assert!(cluster.pods[1..].iter().all(Option::is_none));
}

#[tokio::test(start_paused = true)]
async fn founders_with_and_without_the_option_found_a_cluster_together() {
    let mut cluster = Orchestrator::new(3);
    let addresses = (0..3).map(|machine| cluster.sandbox.address(machine));
    cluster.pods[1] = cluster.open(1, Options::new(cluster.sandbox.directory(1), 1, addresses)).await.ok();
    assert_founded_with_the_first_ids(&mut cluster).await;
}
