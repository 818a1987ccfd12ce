//! Releases whose types read the old data, and so need no conversions.

use super::Release::{Converted, Declared, Held, HeldUnchanged, Old, Undeclared};
use super::{Cluster, Pod, assert_refused, new};
use std::time::Duration;
use synod::runtime::Encoding;
use synod::runtime::replica::{COMMAND_LIMIT, Sandbox};
use tokio::time::sleep;

fn urgent(name: &str) -> new::Command {
    new::Command::Submit(vec![new::Job { priority: 7, name: name.into(), size: 1 }])
}

#[tokio::test(start_paused = true)]
async fn replicas_that_are_upgraded_together_need_no_version() {
    let mut cluster = Cluster::start([Old; 3]).await;
    cluster.pods[0].submit("a").await.unwrap();
    cluster.stop().await;
    for machine in 0..3 {
        cluster.pods[machine] = cluster.open(machine, Undeclared).await.unwrap();
    }
    cluster.pods[1].propose(urgent("b")).await.unwrap();
    cluster.replace(2, Undeclared).await;
    cluster.assert_state(0, "ab").await;

    cluster.pods[0].stop().await;
    assert_refused(cluster.open(0, Old).await, "priority");
    cluster.restart(0, Undeclared).await;
    cluster.assert_state(0, "ab").await;
}

#[tokio::test(start_paused = true)]
async fn a_founder_that_is_upgraded_before_the_founding_holds_back_a_new_field() {
    for has_met_a_peer in [false, true] {
        let cluster = Cluster { sandbox: Sandbox::new(3), pods: Vec::new() };
        let first = cluster.open(0, Old).await.unwrap();
        cluster.sandbox.partition((!has_met_a_peer).then_some(0));
        let second = cluster.open(1, Old).await.unwrap();
        sleep(Duration::from_secs(5)).await;
        first.stop().await;
        cluster.sandbox.partition([0]);
        let upgraded = cluster.open(0, Declared).await.unwrap();
        let found = async {
            sleep(Duration::from_secs(1)).await;
            cluster.sandbox.heal();
            cluster.open(2, Old).await.unwrap()
        };
        let (proposed, _third) = tokio::join!(upgraded.propose(urgent("a")), found);
        assert_refused(proposed, "needs a version after 0");
        upgraded.submit("b").await.unwrap();
        assert_eq!(second.names().await, "b");
    }
}

#[tokio::test(start_paused = true)]
async fn a_rolling_upgrade_without_a_version_shows_the_line_that_declares_it() {
    let mut cluster = Cluster::start([Old; 3]).await;
    cluster.pods[0].submit("a").await.unwrap();
    cluster.pods[2].stop().await;
    cluster.pods[2] = cluster.open(2, Undeclared).await.unwrap();
    assert_refused(cluster.pods[2].ready().await, "add `.upgrade(Upgrade::to(1))`");
    cluster.restart(2, Old).await;
    cluster.deploy(Declared).await;
    cluster.assert_state(1, "a").await;
}

#[tokio::test(start_paused = true)]
async fn during_a_trial_only_commands_that_use_something_new_wait() {
    let mut cluster = Cluster::start([Old; 3]).await;
    cluster.pods[0].submit("a").await.unwrap();
    cluster.restart(0, Declared).await;
    // The name of a new field is only text here.
    cluster.pods[0].submit("priority").await.unwrap();
    assert_refused(cluster.pods[0].propose(urgent("x")).await, "needs a version after 0");
    assert_refused(cluster.pods[0].propose(new::Command::Clear).await, "`Clear`");
    cluster.assert_state(0, "apriority").await;
    cluster.deploy(Declared).await;
    cluster.pods[0].propose(new::Command::Clear).await.unwrap();
    cluster.pods[1].propose(urgent("b")).await.unwrap();
    cluster.assert_state(1, "b").await;
}

#[tokio::test(start_paused = true)]
async fn a_held_version_can_be_rolled_back_until_it_is_confirmed() {
    let mut cluster = Cluster::start([Old; 3]).await;
    cluster.pods[0].submit("a").await.unwrap();
    // On new machines no record has the old types, and no member runs them.
    for machine in [0, 1, 2, 0] {
        cluster.replace(machine, Held).await;
    }
    cluster.deploy(Held).await;
    cluster.pods[0].submit("b").await.unwrap();
    assert_refused(cluster.pods[0].propose(urgent("x")).await, "call confirm_version");
    // All members have the variant, so the error must not advise upgrading or removing them.
    assert_refused(cluster.pods[0].propose(new::Command::Clear).await, "`Clear` needs a version after 0");
    cluster.assert_state(0, "ab").await;

    cluster.restart(1, Old).await;
    cluster.replace(2, Old).await;
    assert_refused(cluster.pods[0].confirm(1).await, "not known to run it");
    assert_refused(cluster.pods[1].confirm(1).await, "this replica runs version 0");
    cluster.deploy(Held).await;
    cluster.assert_state(0, "ab").await;

    cluster.pods[2].confirm(1).await.unwrap();
    cluster.pods[0].confirm(1).await.unwrap();
    cluster.pods[1].propose(urgent("c")).await.unwrap();
    cluster.assert_state(1, "abc").await;
}

#[tokio::test(start_paused = true)]
async fn a_new_cluster_begins_with_a_held_version() {
    let cluster = Cluster::start([Held; 3]).await;
    cluster.pods[0].propose(urgent("a")).await.unwrap();
    cluster.assert_state(1, "a").await;
}

#[tokio::test(start_paused = true)]
async fn a_version_stays_held_after_the_only_older_founder_has_left() {
    let mut cluster = Cluster::start([Old, HeldUnchanged, HeldUnchanged]).await;
    cluster.pods[0].submit("a").await.unwrap();
    let Pod::Old(replica) = &cluster.pods[1] else { unreachable!("it has the old types") };
    replica.remove(0).await.unwrap();
    cluster.restart(2, HeldUnchanged).await;
    sleep(Duration::from_secs(30)).await;
    assert_eq!(cluster.pods[1].status().version, 0);

    cluster.restart(2, Old).await;
    assert_eq!(cluster.pods[2].names().await, "a");
}

#[tokio::test(start_paused = true)]
async fn postcard_needs_conversions_even_in_a_cluster_that_uses_cbor() {
    // Without its names, the large command just fits.
    for (encoding, name) in [(Encoding::Postcard, "a".into()), (Encoding::Cbor, "a".repeat(COMMAND_LIMIT - 10))] {
        let sandbox = Sandbox::new(1);
        let open = |release| Pod::open(release, sandbox.options(0).encoding(encoding));
        let old = open(Old).await.unwrap();
        old.submit(&name).await.unwrap();
        old.stop().await;
        for release in [Undeclared, Declared] {
            assert_refused(open(release).await, "Upgrade::to(1).commands(up, down)");
        }
        assert_eq!(open(Converted).await.unwrap().names().await, name);
    }
}
