//! Deployments that replace machines together with their disks.

use super::Release::{Converted, Declared, Later, Old, OtherInitialState, Pruned, Undeclared, Unrelated};
use super::{Cluster, Pod, assert_refused};
use std::time::Duration;
use synod::runtime::replica::{Error, Options, Sandbox};
use tokio::time::sleep;

#[tokio::test(start_paused = true)]
async fn the_next_release_replaces_all_machines_and_can_be_rolled_back_meanwhile() {
    for release in [Declared, Converted] {
        for names in ["", "a"] {
            let mut cluster = Cluster::start([Old; 3]).await;
            if !names.is_empty() {
                cluster.pods[0].submit(names).await.unwrap();
            }
            for (machine, release) in [(2, release), (1, release), (2, Old), (0, release), (2, release)] {
                cluster.replace(machine, release).await;
                assert_eq!(cluster.pods[machine].members().iter().filter(|member| member.is_voter).count(), 3);
            }
            // No founder is left, so the state exists only where it was fetched.
            cluster.stop().await;
            for machine in 0..3 {
                cluster.pods[machine] = cluster.open(machine, release).await.unwrap();
            }
            cluster.pods[1].submit("b").await.unwrap();
            cluster.assert_state(1, &format!("{names}b")).await;
        }
    }
}

#[tokio::test(start_paused = true)]
async fn the_first_proposal_of_a_new_member_gets_its_output() {
    for (release, earlier) in [(Old, ""), (Old, "a"), (Converted, ""), (Converted, "a")] {
        let cluster = Cluster::start([Old; 3]).await;
        if !earlier.is_empty() {
            cluster.pods[0].submit(earlier).await.unwrap();
        }
        let pod = cluster.open_with_id(release).await;
        tokio::try_join!(pod.submit("b"), cluster.pods[0].add_voter(3, cluster.sandbox.address(3))).unwrap();
        assert_eq!(pod.names().await, format!("{earlier}b"));
    }
}

#[tokio::test(start_paused = true)]
async fn a_wrong_program_is_refused_before_the_members_change() {
    let mut cluster = Cluster::start([Old; 3]).await;
    cluster.pods[0].submit("a").await.unwrap();
    let members = cluster.pods[0].members();
    cluster.pods[2].stop().await;
    cluster.sandbox.wipe(2);
    for (release, reason) in [
        (OtherInitialState, "its initial state differs"),
        (Unrelated, "cannot read its initial state"),
        (Undeclared, "add `.upgrade(Upgrade::to(1))`"),
        (Pruned, "keep the upgrades"),
    ] {
        assert_refused(cluster.open(2, release).await, reason);
    }
    assert_eq!(cluster.pods[0].members(), members);
    cluster.restart(2, Old).await;
    cluster.deploy(Converted).await;
    assert_refused(cluster.open(3, Old).await, "run a newer program");
    assert_eq!(cluster.pods[0].members().len(), 3);
}

#[tokio::test(start_paused = true)]
async fn a_replica_whose_machine_does_not_work_gets_no_vote() {
    for release in [Converted, Unrelated] {
        let mut cluster = Cluster::start([Old; 3]).await;
        cluster.pods[0].submit("a").await.unwrap();
        if release == Converted {
            cluster.deploy(Later).await;
        }
        let pod = cluster.open_with_id(release).await;
        let added = cluster.pods[0].add_voter(3, cluster.sandbox.address(3)).await;
        assert!(matches!(added, Err(Error::Unknown(_))) && pod.ready().await.is_err(), "{added:?}");
        assert!(!cluster.pods[0].members()[3].is_voter);

        pod.stop().await;
        let pod = cluster.open_with_id(if release == Converted { Later } else { Old }).await;
        pod.ready().await.unwrap();
        assert!(pod.members()[3].is_voter && pod.names().await == "a");
    }
}

#[tokio::test(start_paused = true)]
async fn a_release_without_the_old_types_replaces_a_machine_once_no_member_needs_them() {
    let mut cluster = Cluster::start([Old; 3]).await;
    for (needed, release) in [(0, Converted), (1, Later), (2, Pruned)] {
        cluster.pods[0].submit("a").await.unwrap();
        cluster.restart(1, release).await;
        sleep(Duration::from_secs(1)).await;
        assert_eq!(cluster.pods[1].status().oldest_needed_version, needed);
        cluster.deploy(release).await;
    }
    cluster.replace(2, Pruned).await;
    cluster.assert_state(2, "aaa").await;
}

#[tokio::test(start_paused = true)]
async fn a_founder_with_the_next_release_takes_part_once_another_runs_it() {
    let mut cluster = Cluster::start([Old, Old, Converted]).await;
    cluster.pods[0].submit("a").await.unwrap();
    assert_refused(cluster.pods[2].ready().await, "founders need the same release");
    cluster.deploy(Converted).await;
    cluster.assert_state(1, "a").await;
}

#[tokio::test(start_paused = true)]
async fn a_replica_is_not_ready_without_a_majority_or_with_a_failed_machine() {
    let cluster = Cluster::start([Converted; 3]).await;
    cluster.sandbox.partition([2]);
    assert!(matches!(cluster.pods[2].ready().await, Err(Error::Unavailable(_))));
    cluster.pods[0].ready().await.unwrap();
    cluster.pods[0].submit("poison").await.unwrap_err();
    assert!(matches!(cluster.pods[0].ready().await, Err(Error::Machine(_))));
}

#[tokio::test(start_paused = true)]
async fn a_restored_replica_restarts_after_a_later_backup_has_replaced_the_file() {
    let files = tempfile::tempdir().unwrap();
    let [nightly, next] = ["nightly", "next"].map(|name| files.path().join(name));
    let back_up = async |pod: &Pod| {
        pod.submit("a").await.unwrap();
        pod.backup(&next).await;
        std::fs::rename(&next, &nightly).unwrap();
        pod.stop().await;
    };
    back_up(&Pod::open(Old, Sandbox::new(1).options(0)).await.unwrap()).await;
    let options: Options = Sandbox::new(1).options(0).restore(&nightly);
    back_up(&Pod::open(Undeclared, options.clone()).await.unwrap()).await;
    let pod = Pod::open(Undeclared, options.clone()).await.unwrap();
    pod.submit("b").await.unwrap();
    pod.stop().await;
    assert_eq!(Pod::open(Undeclared, options).await.unwrap().names().await, "aab");
}
