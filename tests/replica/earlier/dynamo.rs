//! Nodes of Dynamo keep their siblings and their tombstones.

use super::fixtures::{Case, Fixture, MIGRATION};
use serde::{Serialize, de::DeserializeOwned};
use std::time::Duration;
use synod::bytes::Bytes;
use synod::event::Data;
use synod::replication::dynamo::Dynamo;
use synod::runtime::Encoding;
use synod::runtime::dynamo::{Client, Error};

pub async fn open_dynamo(fixture: &Fixture, id: usize, encoding: Option<Encoding>) -> Client<u64, String> {
    let dynamo = Dynamo::new(3, 0..3, (3, 2, 2)).unwrap();
    Client::open(dynamo, fixture.config(id, encoding), fixture.path(id)).await.unwrap()
}

/// Repeats a request until enough replicas respond.
async fn with_quorum<T>(request: impl AsyncFn() -> Result<T, Error>) -> T {
    loop {
        match request().await {
            Err(Error::Failed(_)) => tokio::time::sleep(Duration::from_millis(10)).await,
            response => return response.unwrap(),
        }
    }
}

/// What a cluster must have.
struct Content<K, V> {
    siblings: Vec<(K, Vec<V>)>,
    deleted: Option<K>,
}

/// Checks the content at each start. The second replaces the siblings of the first key with `replacement`.
async fn continues<K, V>(fixture: &Fixture, dynamo: Dynamo<K, V>, mut content: Content<K, V>, replacement: V)
where
    K: Data + Serialize + DeserializeOwned,
    V: Data + Serialize + DeserializeOwned,
{
    for (start, encoding) in MIGRATION.into_iter().enumerate() {
        let mut nodes = Vec::new();
        for id in 0..fixture.addresses.len() {
            nodes.push(Client::open(dynamo.clone(), fixture.config(id, encoding), fixture.path(id)).await.unwrap());
        }
        for node in &nodes {
            for (key, expected) in &content.siblings {
                let (mut values, _) = with_quorum(async || node.get(key.clone()).await).await;
                // A retry of the replacement may store it twice.
                values.dedup();
                assert!(values == *expected, "key {key:?}");
            }
            if let Some(key) = &content.deleted {
                let (values, context) = with_quorum(async || node.get(key.clone()).await).await;
                assert!(values.is_empty());
                assert!(!context.clock().runs().is_empty(), "the tombstone is gone");
            }
        }
        if start == 1 {
            let (key, values) = &mut content.siblings[0];
            let key = &*key;
            with_quorum(async || {
                let (_, context) = nodes[0].get(key.clone()).await?;
                nodes[0].put(key.clone(), replacement.clone(), context).await
            })
            .await;
            *values = vec![replacement.clone()];
        }
        for node in nodes {
            node.shutdown().await.unwrap();
        }
    }
}

/// Three nodes got two concurrent puts of key 1. After 5302dc45, key 2 got three concurrent values of 3,000 bytes, so
/// the last was saved without its siblings, and key 3 was deleted. On the directories of 5302dc45, 11b429ca put key 3
/// and the first of those values before the restarts of its conversion.
pub async fn cluster(case: Case, has_three_keys: bool) {
    let mut content = Content { siblings: vec![(1_u64, vec!["milk".to_string(), "tea".into()])], deleted: None };
    if has_three_keys {
        content.siblings.push((2, ["a", "b", "c"].map(|letter| letter.repeat(3000)).into()));
        content.deleted = Some(3);
    }
    continues(&case.copy(3), Dynamo::new(3, 0..3, (3, 2, 2)).unwrap(), content, "coffee".into()).await
}

/// Two nodes with strict quorums got two concurrent puts of `cart`, and the deletion of `gone`.
pub async fn strict(case: Case) {
    let siblings = vec![("cart".into(), vec!["milk".into(), "tea".into()])];
    let content = Content::<Bytes, Bytes> { siblings, deleted: Some("gone".into()) };
    continues(&case.copy(2), Dynamo::new(2, 0..2, (2, 2, 2)).unwrap().strict(), content, "coffee".into()).await
}
