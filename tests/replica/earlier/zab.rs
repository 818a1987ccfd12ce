//! Nodes of Zab, from `Builder::open`, deliver their history again.

use super::fixtures::{Case, Fixture};
use std::path::PathBuf;
use synod::broadcast::{Broadcast, zab::Zab};
use synod::runtime::Node;

async fn continues(fixture: &Fixture, directories: &[PathBuf], mut history: Vec<String>) {
    for next in ["coffee", "juice"] {
        let mut nodes = Vec::new();
        for (id, directory) in directories.iter().enumerate() {
            let builder = Node::builder(Zab::<String>::new(directories.len())).config(fixture.config(id, None));
            nodes.push(builder.open(directory, "zab").await.unwrap());
        }
        nodes.last().unwrap().request(Broadcast(next.into())).await.unwrap();
        history.push(next.into());
        for node in &nodes {
            for payload in &history {
                assert!(node.indications().next().await.unwrap().payload == *payload, "{payload:.10}");
            }
        }
        for node in nodes {
            node.shutdown().await.unwrap();
        }
    }
}

/// Three nodes delivered `milk` and `tea`.
pub async fn history(case: Case) {
    let fixture = case.copy(3);
    continues(&fixture, &[0, 1, 2].map(|id| fixture.path(id)), vec!["milk".into(), "tea".into()]).await
}

/// A cluster of one delivered 5,000 times `x`, and then `milk` and `tea`. Its large value was saved as deltas.
pub async fn deltas(case: Case) {
    let fixture = case.copy(1);
    continues(&fixture, &[fixture.path("")], vec!["x".repeat(5000), "milk".into(), "tea".into()]).await
}
