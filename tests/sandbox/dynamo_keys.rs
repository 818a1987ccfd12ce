//! The list of Dynamo's keys, and the export of its data.

use std::time::Duration;
use synod::replication::dynamo::{Context, Dynamo, Error};
use synod::runtime::node::CallError;
use synod::runtime::{Config, dynamo::Client, replica::Sandbox};
use tokio::time::sleep;

/// The nodes 0 to 4 found a cluster, and node 5 can join it.
async fn found(sandbox: &Sandbox) -> Vec<Client<String, u32>> {
    let mut nodes = Vec::new();
    for id in 0..6 {
        let config = Config::new(id, (0..6).map(|id| sandbox.address(id)));
        let open = Client::open(Dynamo::new(6, 0..5, (3, 2, 2)).unwrap(), config, sandbox.directory(id));
        nodes.push(sandbox.run(id, open).await.unwrap());
    }
    sleep(Duration::from_secs(5)).await;
    nodes
}

/// A node has several pages of these keys.
fn key(number: u32) -> String {
    format!("{number:03}{}", "x".repeat(2000))
}

async fn fill(node: &Client<String, u32>, numbers: std::ops::Range<u32>) {
    for number in numbers {
        node.put(key(number), number, Context::default()).await.unwrap();
    }
}

#[tokio::test(start_paused = true)]
async fn all_keys_are_listed_while_one_node_is_down_and_while_the_ring_changes() {
    let sandbox = Sandbox::new(6);
    let nodes = found(&sandbox).await;
    assert!(nodes[0].keys().await.unwrap().is_empty());
    fill(&nodes[0], 0..100).await;
    let (_, context) = nodes[0].get(key(0)).await.unwrap();
    nodes[0].delete(key(0), context).await.unwrap();
    sleep(Duration::from_secs(5)).await;

    sandbox.partition([4]);
    fill(&nodes[1], 100..120).await;
    let expected = Vec::from_iter((1..120).map(key));
    assert!(nodes[2].keys().await.unwrap() == expected);
    sandbox.heal();
    nodes[0].join(5).await.unwrap();
    nodes[0].leave(1).await.unwrap();
    for node in &nodes {
        assert!(node.keys().await.unwrap() == expected);
    }
}

#[tokio::test(start_paused = true)]
async fn keys_that_only_hints_hold_are_listed() {
    let sandbox = Sandbox::new(6);
    let nodes = found(&sandbox).await;
    sandbox.partition([0, 1]);
    fill(&nodes[0], 0..60).await;
    assert!(nodes[0].status().await.unwrap().hints > 0);
    let refused = nodes[0].keys().await;
    assert!(matches!(refused, Err(CallError::Failed(Error::Unavailable { responses: 2, quorum: 4 }))));
    sandbox.heal();
    // Hints move to their replicas during these calls.
    let mut listed = nodes[3].keys().await;
    while listed.is_err() {
        listed = nodes[3].keys().await;
    }
    assert!(listed.unwrap() == Vec::from_iter((0..60).map(key)));
}
