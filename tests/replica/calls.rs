//! Proposals, reads and the stream of applied commands.

use crate::cluster::{Cluster, Command, List, assert_truthful, bounded, push, until_some};
use std::time::Duration;
use synod::runtime::node;
use synod::runtime::replica::{COMMAND_LIMIT, Engine, Error, Options, Outcome, Replica, Sandbox};
use tokio::time::{Instant, sleep};

on_both_engines!(
    start_paused = true;
    commands_in_flight_survive_their_leader,
    ten_thousand_proposals_and_large_commands,
    calls_that_arrive_together_share_an_entry_and_survive_a_restart,
    a_sole_voter_serves_without_an_election_timeout,
    cancelled_calls_apply_at_most_once,
    without_a_quorum_errors_tell_the_truth,
    snapshots_serve_a_lagging_follower_and_a_restart,
);

async fn commands_in_flight_survive_their_leader(engine: Engine) {
    let mut cluster = Cluster::simulated(engine).started().await;
    let mut results = Vec::new();
    for first in [0, 1000] {
        let leader = cluster.leader().await;
        let follower = (leader + 1) % 3;
        let mut at_follower = cluster.propose(follower, first..first + 500, 4000);
        let at_leader = cluster.propose(leader, first + 500..first + 1000, 4000);
        results.push(at_follower.join_next().await.unwrap().unwrap());
        cluster.stop(leader).await;
        let survivors = at_follower.join_all().await;
        assert!(survivors.iter().all(|(_, result)| result.is_ok()));
        results.extend(survivors.into_iter().chain(at_leader.join_all().await));
        cluster.start(leader).await;
    }
    let list = cluster.list(0).await;
    assert_truthful(&results, &list);
    assert_eq!(cluster.list(1).await[..list.len()], list);
}

async fn ten_thousand_proposals_and_large_commands(engine: Engine) {
    let cluster = Cluster::simulated(engine).started().await;
    let follower = (cluster.leader().await + 1) % 3;
    let mut stream = cluster[follower].applied();
    let _never_read = cluster[0].applied();
    let mut results = cluster.propose(follower, 0..10_000, 0).join_all().await;
    for index in 1..=10_000 {
        let entry = stream.next().await.unwrap().unwrap();
        assert_eq!((entry.index, entry.command), (index, push(index - 1)));
    }
    results.extend(cluster.propose(follower, 10_000..10_200, 64 << 10).join_all().await);
    results.extend(cluster.propose(follower, 10_200..10_202, COMMAND_LIMIT - 8).join_all().await);
    assert!(results.iter().all(|(_, result)| result.is_ok()));
    assert_truthful(&results, &cluster.list((follower + 1) % 3).await);
}

async fn calls_that_arrive_together_share_an_entry_and_survive_a_restart(engine: Engine) {
    let mut cluster = Cluster::simulated(engine).started().await;
    let last_entry = async |cluster: &Cluster| {
        sleep(Duration::from_secs(1)).await;
        cluster[0].status().borrow().last_log_index
    };
    let mut results = Vec::new();
    for id in 0..3 {
        let before = last_entry(&cluster).await;
        let first = 1000 * id as u64;
        results.extend(cluster.propose(id, first..first + 1000, 0).join_all().await);
        let entries = last_entry(&cluster).await - before;
        assert!(entries < 50, "1,000 commands took {entries} entries");
    }
    assert!(results.iter().all(|(_, result)| result.is_ok()));
    let sandbox = cluster.sandbox.clone().unwrap();
    for replica in std::mem::take(&mut cluster.replicas).values() {
        sandbox.crash(replica).await;
    }
    let cluster = cluster.started().await;
    assert_truthful(&results, &cluster.list(2).await);
}

async fn a_sole_voter_serves_without_an_election_timeout(engine: Engine) {
    let sandbox = Sandbox::new(1);
    for number in 0..3 {
        let replica = Replica::open(List::default(), sandbox.options(0).engine(engine)).await.unwrap();
        let opened = Instant::now();
        assert_eq!(replica.propose(push(number)).await.unwrap(), [number + 1]);
        assert!(opened.elapsed() < Duration::from_millis(100), "start {number} took {:?}", opened.elapsed());
        replica.shutdown().await.unwrap();
    }
}

async fn cancelled_calls_apply_at_most_once(engine: Engine) {
    let mut cluster = Cluster::simulated(engine);
    cluster.log_bytes = 64 << 10;
    let cluster = cluster.started().await;
    let mut proposals = cluster.propose(0, 0..2000, 1000);
    let first = proposals.join_next().await.unwrap().unwrap();
    proposals.shutdown().await;
    cluster.fill(0, 2000..2100, 1000).await;
    let list = cluster.list(1).await;
    assert_truthful(&[first], &list);
    assert!(list.len() < 2100, "calls that were not submitted are discarded");
    assert!(list.is_sorted() && list.ends_with(&Vec::from_iter(2000..2100)));
}

async fn without_a_quorum_errors_tell_the_truth(engine: Engine) {
    let mut cluster = Cluster::simulated(engine);
    cluster.timeout = Duration::from_millis(200);
    let mut cluster = cluster.started().await;
    let leader = cluster.leader().await;
    let others = [(leader + 1) % 3, (leader + 2) % 3];
    for id in others {
        cluster.stop(id).await;
    }
    let mut results = cluster.propose(leader, 0..5000, 0).join_all().await;
    assert!(results.iter().all(|(_, result)| result.as_ref().is_err_and(|error| error.outcome() != Outcome::Applied)));
    assert!(matches!(cluster[leader].read(Command::List).await, Err(Error::Unavailable(_))));
    if engine == Engine::Raft {
        until_some(|| cluster[leader].leader().is_none().then_some(())).await;
        let error = cluster[leader].propose(push(5000)).await.unwrap_err();
        assert!(error.outcome() == Outcome::NotApplied && error.to_string().contains("no leader"), "{error}");
        results.push((5000, Err(error)));
    }
    for id in others {
        cluster.start(id).await;
    }
    // A replica's proposals are applied in order, so this one comes after all that ever will.
    for number in 6000.. {
        if cluster[leader].propose(push(number)).await.is_ok() {
            break;
        }
    }
    assert_truthful(&results, &cluster.list(leader).await);
}

async fn snapshots_serve_a_lagging_follower_and_a_restart(engine: Engine) {
    let mut cluster = Cluster::simulated(engine);
    cluster.log_bytes = 16 << 10;
    let mut cluster = cluster.started().await;
    cluster.stop(2).await;
    cluster.fill(0, 0..200, 1000).await;
    // What the transport has queued for the follower is lost too.
    cluster.stop_all().await;
    cluster.start(2).await;
    let mut stream = cluster[2].applied();
    cluster.start(0).await;
    cluster.start(1).await;
    for id in 0..3 {
        assert_eq!(cluster.list(id).await, Vec::from_iter(0..200));
    }
    let skipped = stream.next().await.unwrap().expect_err("a snapshot replaces the first commands").skipped;
    assert_eq!(cluster[2].propose(push(200)).await.unwrap(), [201]);
    assert_eq!(stream.next().await.unwrap().unwrap().index, skipped + 1);
}

#[tokio::test]
async fn bad_input_is_refused_and_has_no_effect() {
    bounded(async {
        let mut cluster = Cluster::new(Engine::Raft).started().await;
        let large = cluster[0].propose(Command::Push(0, "x".repeat(5 << 20))).await.unwrap_err();
        assert!(matches!(large, Error::TooLarge { .. }) && large.outcome() == Outcome::NotApplied);
        assert!(matches!(cluster[0].propose(Command::Unencodable).await, Err(Error::Invalid(_))));
        assert_eq!(cluster[0].propose(push(1)).await.unwrap(), [1]);

        let (stopped, mut stream) = (cluster[0].clone(), cluster[0].applied());
        cluster.stop(0).await;
        assert!(matches!(stopped.propose(push(2)).await, Err(Error::Node(node::Error::ShutDown))));
        assert_eq!((stopped.leader(), stream.next().await), (None, None));

        let elsewhere = |id, addresses: &[&str]| Options::new(cluster.path(9), id, addresses.to_vec());
        let own = cluster.addresses[0].as_str();
        for (options, reason) in [
            (elsewhere(1, &[own]), "has no address"),
            (elsewhere(0, &["nowhere"]), "host:port"),
            (elsewhere(0, &[own, own]), "two replicas"),
            (elsewhere(0, &[own, ""]), "founder 1 has no address"),
            (elsewhere(0, &[own]).join(2), "founders (2)"),
            (elsewhere(0, &[own]).log_bytes(0), "log_bytes"),
            (elsewhere(0, &[&cluster.addresses[1]]), "cannot listen"),
            (Options::new(cluster.path(1), 0, [own]), "in use"),
            (cluster.options(0).engine(Engine::MultiPaxos), "belongs to"),
        ] {
            let error = cluster.open(options).await.unwrap_err().to_string();
            assert!(error.contains(reason), "{error}");
        }
        assert!(!cluster.path(9).exists());
        cluster.start(0).await;
        assert_eq!(cluster.list(0).await, [1]);
    })
    .await
}

#[tokio::test]
async fn dropping_the_last_handle_stops_the_replica() {
    bounded(async {
        let mut cluster = Cluster::new(Engine::Raft);
        cluster.start(0).await;
        let mut stream = cluster.replicas.remove(&0).unwrap().applied();
        assert_eq!(stream.next().await, None);
        cluster.start(0).await;
    })
    .await
}
