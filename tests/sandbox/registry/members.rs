use super::*;
use std::assert_matches;

/// Returns the machine of each member, and whether it votes.
async fn members(site: &Site, app: &App) -> Vec<(usize, bool)> {
    ready(app).await;
    let machine = |address: &str| (0..64).find(|machine| site.sandbox.address(*machine) == address).unwrap();
    let mut members = Vec::from_iter(app.members().iter().map(|member| (machine(&member.address), member.is_voter)));
    members.sort();
    members
}

fn heal(options: Options) -> Options {
    options.replace_unreachable(3, secs(30))
}

#[tokio::test(start_paused = true)]
async fn a_replacement_has_the_role_of_the_member_that_has_lost_its_disk() {
    let (site, apps) = Site::found(|options| options).await;
    apps[0].propose(grant(1, 1000)).await.unwrap();
    let mut fourth = site.restart(3).await;
    ready(&fourth).await;
    for is_voter in [true, false, false] {
        if !is_voter {
            apps[0].add_learner(fourth.id(), site.sandbox.address(3)).await.unwrap();
        }
        fourth.shutdown().await.unwrap();
        site.sandbox.wipe(3);
        fourth = site.restart(3).await;
        assert_eq!(live(&fourth).await, [1]);
        sleep(secs(5)).await;
        assert_eq!(members(&site, &apps[0]).await, [(0, true), (1, true), (2, true), (3, is_voter)]);
    }
}

#[tokio::test(start_paused = true)]
async fn a_cluster_outlives_all_of_its_machines_at_new_addresses() {
    let (site, mut apps) = Site::found(heal).await;
    apps[0].propose(grant(1, 10_000)).await.unwrap();
    for old in 0..4 {
        site.sandbox.crash(&apps[old]).await;
        sleep(secs(if old % 2 == 0 { 5 } else { 60 })).await;
        assert_eq!(members(&site, &apps[old + 1]).await.len(), 3, "a voter stays until it is replaced");
        apps.push(site.start(old + 3, &[old + 1, old + 2]).await);
        sleep(secs(40)).await;
        assert_eq!(members(&site, &apps[old + 3]).await, [1, 2, 3].map(|offset| (old + offset, true)));
    }
    assert_eq!(live(&apps[6]).await, [1]);
}

#[tokio::test(start_paused = true)]
async fn only_voters_beyond_the_declared_number_that_stay_silent_are_removed() {
    let (site, mut apps) = Site::found(heal).await;
    for machine in 3..6 {
        apps.push(site.restart(machine).await);
        ready(&apps[machine]).await;
    }
    apps[0].add_learner(apps[5].id(), site.sandbox.address(5)).await.unwrap();
    let all = members(&site, &apps[0]).await;
    site.sandbox.crash(&apps[5]).await;
    for _ in 0..3 {
        site.sandbox.partition([4]);
        sleep(secs(20)).await;
        site.sandbox.heal();
        ready(&apps[4]).await;
        sleep(secs(2)).await;
    }
    assert_eq!(members(&site, &apps[0]).await, all);

    site.sandbox.partition([3, 4]);
    sleep(secs(45)).await;
    site.sandbox.crash(&apps[2]).await;
    sleep(secs(45)).await;
    assert_eq!(members(&site, &apps[0]).await, [(0, true), (1, true), (2, true), (5, false)]);
    site.sandbox.heal();
    assert_matches!(timeout(secs(30), apps[4].stopped()).await, Ok(Error::Removed));
}

#[tokio::test(start_paused = true)]
async fn a_leader_and_a_follower_leave_but_the_last_voter_stays() {
    let (site, mut apps) = Site::found(|options| options).await;
    apps[0].propose(grant(1, 1000)).await.unwrap();
    for is_leader in [true, false] {
        let (leader, follower) = roles(&apps).await;
        let app = apps.remove(if is_leader { leader } else { follower });
        app.leave().await.unwrap();
        assert_matches!(app.stopped().await, Error::Removed);
        app.leave().await.unwrap();
        assert_eq!(members(&site, &apps[0]).await.len(), apps.len());
    }
    assert_matches!(apps[0].leave().await, Err(Error::Invalid(reason)) if reason.contains("last voter"));
    assert_eq!(live(&apps[0]).await, [1]);
}

#[tokio::test(start_paused = true)]
async fn a_replica_does_not_leave_a_cluster_without_a_majority() {
    let (site, apps) = Site::found(|options| options).await;
    site.sandbox.crash(&apps[2]).await;
    ready(&apps[0]).await;
    assert_matches!(apps[0].leave().await, Err(Error::Invalid(reason)) if reason.contains("no majority"));
    ready(&apps[0]).await;
}

#[tokio::test(start_paused = true)]
async fn a_single_founder_grows_to_three_and_is_replaced() {
    let site = Site::new(|options| options);
    let mut apps = vec![site.start(0, &[0]).await];
    apps[0].propose(grant(1, 1000)).await.unwrap();
    for machine in 1..3 {
        apps.push(site.restart(machine).await);
        ready(&apps[machine]).await;
    }
    for is_wiped in [false, true] {
        apps[0].shutdown().await.unwrap();
        if is_wiped {
            site.sandbox.wipe(0);
        }
        apps[0] = site.restart(0).await;
        assert_eq!(members(&site, &apps[0]).await, [(0, true), (1, true), (2, true)]);
        assert_eq!(live(&apps[0]).await, [1]);
    }
}

#[tokio::test(start_paused = true)]
async fn a_wiped_founder_that_lists_only_itself_serves_no_empty_state() {
    let site = Site::new(|options| options);
    let founder = site.start(0, &[0]).await;
    founder.propose(grant(1, 1000)).await.unwrap();
    let others = [site.start(1, &[0]).await, site.start(2, &[0]).await];
    for other in &others {
        ready(other).await;
    }
    founder.shutdown().await.unwrap();
    site.sandbox.wipe(0);
    for _ in 0..3 {
        if let Ok(app) = site.open(0, Leases::default(), site.options(0, &[0])).await {
            assert!(app.ready().await.is_err());
            _ = app.shutdown().await;
        }
    }
    assert_eq!(live(&others[0]).await, [1]);
    assert_eq!(live(&site.restart(0).await).await, [1]);
}

#[tokio::test(start_paused = true)]
async fn an_impossible_declaration_is_refused() {
    let site = Site::new(|options| options);
    for (voters, seconds, reason) in [(0, 60, "between 1 and 63"), (64, 60, "between 1 and 63"), (3, 9, "at least 10s")]
    {
        let options = site.options(0, &[0]).replace_unreachable(voters, secs(seconds));
        let opened = site.open(0, Leases::default(), options).await;
        assert_matches!(opened, Err(Error::Invalid(why)) if why.contains(reason));
    }
}

#[tokio::test(start_paused = true)]
async fn the_list_of_founders_may_later_name_the_current_members_in_any_order() {
    let (site, apps) = Site::found(|options| options).await;
    let fourth = site.restart(3).await;
    ready(&fourth).await;
    apps[1].leave().await.unwrap();
    shut_down(&[apps[0].clone(), apps[2].clone(), fourth]).await;
    for list in [[0, 2, 3], [3, 0, 2]] {
        let apps = [site.start(0, &list).await, site.start(2, &list).await, site.start(3, &list).await];
        for app in &apps {
            assert_eq!(members(&site, app).await, [(0, true), (2, true), (3, true)]);
        }
        shut_down(&apps).await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_founder_refuses_a_restore_into_its_directory() {
    let (site, apps) = Site::found(|options| options).await;
    let directory = tempfile::tempdir().unwrap();
    let backup = directory.path().join("backup");
    apps[0].backup(&backup).await.unwrap();
    apps[0].shutdown().await.unwrap();
    for list in [[0, 1, 2], [2, 1, 0]] {
        let opened = site.open(0, Leases::default(), site.options(0, &list).restore(&backup)).await;
        assert_matches!(opened.map(drop), Err(Error::Invalid(reason)) if reason.contains("another cluster's data"));
    }
}
