//! Peers refuse a new run of a crash-stop process that has no directory.

use std::time::Duration;
use synod::detector::ping::Ping;
use synod::link::perfect::PerfectLinks;
use synod::mutex::{Indication, Request, central::Central};
use synod::runtime::node::Error;
use synod::runtime::{Config, Handle, Node, replica::Sandbox, store::Memory};
use synod::stack::linked;
use tokio::time::{sleep, timeout};

/// Simulated time in which all running nodes connect.
const SETTLE: Duration = Duration::from_secs(30);

fn config(sandbox: &Sandbox, id: usize) -> Config {
    Config::new(id, (0..3).map(|id| sandbox.address(id)))
}

/// Starts a process of a lock, whose server is process 0, on an empty store.
async fn start(sandbox: &Sandbox, id: usize) -> Handle<Request, Indication> {
    let node = Node::builder(linked(Central::new(), PerfectLinks::new())).config(config(sandbox, id));
    sandbox.run(id, node.store(Memory::new()).start()).await.unwrap()
}

async fn enter(node: &Handle<Request, Indication>) -> Option<Result<Indication, Error>> {
    timeout(SETTLE, node.call(Request::Enter, |_, _| true)).await.ok()
}

#[tokio::test(start_paused = true)]
async fn a_new_run_takes_no_step_and_its_peers_go_on() {
    for restarted in 0..3 {
        let sandbox = Sandbox::new(3);
        let mut nodes = vec![start(&sandbox, 0).await, start(&sandbox, 1).await, start(&sandbox, 2).await];
        sleep(SETTLE).await;
        nodes.remove(restarted).shutdown().await.unwrap();
        let again = start(&sandbox, restarted).await;
        let entered = enter(&again).await;
        assert!(matches!(&entered, Some(Err(Error::CrashStop(name))) if name == "central"), "{entered:?}");
        sleep(SETTLE).await;
        assert!(nodes.iter().all(|node| node.status().stopped.is_none()));
    }
}

#[tokio::test(start_paused = true)]
async fn a_new_run_grants_nothing_to_a_peer_that_never_met_the_earlier_one() {
    let sandbox = Sandbox::new(3);
    let server = start(&sandbox, 0).await;
    let holder = start(&sandbox, 1).await;
    enter(&holder).await.unwrap().unwrap();
    server.shutdown().await.unwrap();
    let latecomer = start(&sandbox, 2).await;
    let (entered, _again) = tokio::join!(enter(&latecomer), start(&sandbox, 0));
    assert!(entered.is_none(), "{entered:?}");
}

#[tokio::test(start_paused = true)]
async fn a_new_run_behind_a_partition_stops_when_it_meets_a_peer() {
    let sandbox = Sandbox::new(3);
    let server = start(&sandbox, 0).await;
    let holder = start(&sandbox, 1).await;
    let waiter = start(&sandbox, 2).await;
    enter(&holder).await.unwrap().unwrap();
    sleep(SETTLE).await;
    server.shutdown().await.unwrap();
    sandbox.partition([0]);
    let again = start(&sandbox, 0).await;
    sleep(SETTLE).await;
    sandbox.heal();
    assert!(enter(&waiter).await.is_none());
    assert!(matches!(timeout(SETTLE, again.stopped()).await, Ok(Error::CrashStop(_))));
}

#[tokio::test(start_paused = true)]
async fn a_cluster_starts_again_once_all_its_nodes_have_stopped() {
    let sandbox = Sandbox::new(3);
    for _ in 0..2 {
        let nodes = [start(&sandbox, 0).await, start(&sandbox, 1).await, start(&sandbox, 2).await];
        enter(&nodes[1]).await.unwrap().unwrap();
        for node in nodes {
            node.shutdown().await.unwrap();
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_node_without_a_store_is_refused_too() {
    let sandbox = Sandbox::new(3);
    let start = |id| {
        let node = Node::builder(Ping::new(3, Duration::from_secs(1))).config(config(&sandbox, id));
        sandbox.run(id, node.start())
    };
    let nodes = [start(0).await.unwrap(), start(1).await.unwrap(), start(2).await.unwrap()];
    sleep(SETTLE).await;
    assert!(nodes.iter().all(|node| node.indications().try_next().is_none()), "no process is suspected");
    nodes[1].shutdown().await.unwrap();
    let again = start(1).await.unwrap();
    assert!(matches!(timeout(SETTLE, again.stopped()).await, Ok(Error::CrashStop(_))));
}
